// Members on the engine `level`: they keep it, are converted both ways, and recover like those on segments.
import { readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { TestCluster, type TestMember } from '@understudy/testbed';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { capture } from '../capture.js';

const KEPT = 'the log keeps its engine';

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await TestCluster.prepare({ voters: 3, flags: ['--election-timeout=3000'] });
  await Promise.all(cluster.members.map((member) => start(member, member.name === 'n3' ? [] : ['--wal-engine=level'])));
  expect(await ctl(cluster.member('n1'), 'put', 'role', 'Ophelia')).toMatchObject({ code: 0 });
}, 180_000);
afterAll(() => cluster?.stop());

const ctl = ({ clientUrl }: TestMember, ...args: string[]) =>
  capture(['--endpoints', clientUrl, '--command-timeout=30s', ...args]);
const walOf = ({ dataDir }: TestMember): string => join(dataDir, 'member', 'wal');
const hasSegments = async (member: TestMember): Promise<boolean> => (await readdir(walOf(member))).includes('segments');

function start({ process, clientUrl }: TestMember, flags: readonly string[] = []): Promise<void> {
  process.start(flags);
  return process.answers(`${clientUrl}/health`);
}

async function serveAgain(member: TestMember): Promise<void> {
  await start(member);
  expect((await ctl(member, 'get', 'role')).stdout).toBe('role\nOphelia\n');
}

it('the flag chooses the engine of a new member, and segments are the default', async () => {
  expect(await Promise.all(cluster.members.map(hasSegments))).toEqual([false, false, true]);
  for (const { process } of cluster.members) expect(process.output).not.toContain(KEPT);
});

it('wal convert moves the log of a killed member, which then keeps that engine and says so', async () => {
  const member = cluster.member('n3');
  const convert = (...flags: string[]) => capture(['wal', 'convert', member.dataDir, ...flags]);
  await member.process.end('SIGKILL');
  expect((await convert('--to=bolt')).stderr).toContain('segments, level');
  expect((await convert('--to=level')).stdout).toMatch(/: the log is in LevelDB, up to entry \d+\n$/);
  await serveAgain(member);
  expect([await hasSegments(member), member.process.output.includes(KEPT)]).toEqual([false, true]);
  await member.process.end('SIGKILL');
  expect((await convert()).stdout).toMatch(/: the log is in segments, up to entry \d+\n$/);
  await serveAgain(member);
  expect(await hasSegments(member)).toBe(true);
});

it('a member that has lost its LevelDB refetches the log, on the same engine', async () => {
  const member = cluster.member('n2');
  await member.process.end('SIGKILL');
  await rm(join(walOf(member), 'log'), { recursive: true });
  await serveAgain(member);
  expect(member.process.output).toContain('the log is damaged');
  expect(await hasSegments(member)).toBe(false);
});

it('recover makes a cluster of the last member, on the same engine', async () => {
  const survivor = cluster.member('n1');
  await Promise.all(cluster.members.map(({ process }) => process.end('SIGKILL')));
  expect(await capture(['recover', survivor.dataDir, '--yes'])).toMatchObject({ code: 0 });
  await serveAgain(survivor);
  expect(await hasSegments(survivor)).toBe(false);
});
