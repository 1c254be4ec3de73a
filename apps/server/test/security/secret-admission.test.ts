/** Whole servers with a cluster secret and without authentication. */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { Client } from '@understudy/client';
import { LadderService } from '@understudy/protocol';
import { lacks, waitUntil } from '@understudy/testbed';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { type Machine, Machines, QUICK_POLICY } from '../machines.js';

const MISMATCH = /--cluster-secret-file differs from the leader's; give all machines one secret/;

let machines: Machines;
let client: Client;
let ours: string;
let theirs: string;

const secretFlag = (name: string): string => `--cluster-secret-file=${machines.directory}/${name}`;
const status = () => client.call(LadderService.methods.clusterStatus, {});
const hasVoters = (count: number) => waitUntil(`${count} vote`, async () => (await status()).voters === count);

beforeEach(async () => {
  machines = await Machines.open();
  await machines.file('cluster-secret', 'the secret of this cluster,\nin two lines\n');
  await machines.file('other', 'the secret of another cluster');
  [ours, theirs] = [secretFlag('cluster-secret'), secretFlag('other')];
});
afterEach(async () => {
  await client.close();
  await machines.end();
});

async function startLeader(size: number): Promise<{ leader: Machine; join: string }> {
  const leader = await machines.start('n1', `--policy=activeSize=${size} ${QUICK_POLICY}`, ours);
  client = new Client({ endpoints: [leader.clientUrl] }, { timeoutMs: 20_000 });
  await leader.server.joined;
  return { leader, join: `--join=${leader.peerUrl}` };
}

/** Resolves with the reason why the restarted standby is not trusted. */
async function distrustAfterRestart(standby: Machine, ...flags: string[]): Promise<string | undefined> {
  await standby.stop();
  await (await standby.start(...flags)).server.joined;
  return (await client.ladder.standbyList()).standbys[0]?.untrusted;
}

describe('a cluster secret', { timeout: 60_000 }, () => {
  it('is checked on each connection, and both sides log a mismatch', async () => {
    const { leader, join } = await startLeader(1);
    const standby = await machines.add('s');
    expect(await distrustAfterRestart(standby, join, ours)).toBeUndefined();
    expect(await distrustAfterRestart(standby, join, theirs)).toMatch(MISMATCH);
    await Promise.all([leader.logs(MISMATCH), standby.logs(MISMATCH)]);
    expect(await distrustAfterRestart(standby, join, ours)).toBeUndefined();
    expect(await distrustAfterRestart(standby, join)).toMatch(/neither --cluster-secret-file nor/);
  });

  it('is not needed after an approval, which outlasts the leader and a change of flags', async () => {
    const { leader, join } = await startLeader(1);
    const standby = await machines.add('s');
    expect(await distrustAfterRestart(standby, join, theirs)).toMatch(MISMATCH);
    await client.ladder.standbyApprove('s');
    await leader.stop();
    await leader.start(ours);
    expect(await distrustAfterRestart(standby, join, ours, '--zone=b')).toBeUndefined();
    expect(await distrustAfterRestart(standby, join)).toBeUndefined();
  });

  it("is needed to take a lost member's place", { tags: ['slow'] }, async () => {
    const { join } = await startLeader(3);
    await machines.start('n2', join, ours);
    const lost = await machines.start('n3', join, ours);
    await hasVoters(3);
    await lost.wipe();
    await lost.start(join, theirs);
    expect(await lost.logs(/has its peer URLs/)).toMatch(MISMATCH);
  });

  it('is needed to take part in a bootstrap', { tags: ['slow'] }, async () => {
    const [a, b] = [await machines.add('a'), await machines.add('b')];
    const flags = ['--bootstrap-expect=2', `--join=${a.peerUrl},${b.peerUrl}`];
    client = new Client({ endpoints: [a.clientUrl] }, { timeoutMs: 20_000 });
    await Promise.all([a.start(...flags, ours), b.start(...flags, theirs)]);
    expect(await a.logs(/shares no cluster secret/)).toContain(b.peerUrl);
    expect(await b.logs(/shares no cluster secret/)).toContain(a.peerUrl);
    await b.stop();
    await b.start(...flags, ours);
    await hasVoters(2);
  });
});

describe.skipIf(lacks('openssl'))('the rotation in the manual', { tags: ['slow'], timeout: 180_000 }, () => {
  /** Runs the manual's commands, and returns the flag for each rollout. */
  function rollouts(): string[] {
    const page = readFileSync(new URL('../../../../docs/reference/security.md', import.meta.url), 'utf8');
    const [, script = ''] = /### Rotate the secret.*?```sh\n(.*?)```/s.exec(page) ?? [];
    execFileSync('sh', ['-ec', script], { cwd: machines.directory });
    return [secretFlag('both-secrets'), secretFlag('new-secret')];
  }

  it('keeps a standby trusted while machines restart, and retires the old secret', async () => {
    const { leader, join } = await startLeader(1);
    const standby = await machines.add('s');
    for (const secret of rollouts()) {
      expect(await distrustAfterRestart(standby, join, secret)).toBeUndefined();
      await leader.stop();
      await leader.start(secret);
      expect(await distrustAfterRestart(standby, join, secret)).toBeUndefined();
    }
    expect(await distrustAfterRestart(standby, join, ours)).toMatch(MISMATCH);
  });

  it('keeps the data and three voters while machines are replaced one by one', async () => {
    const { leader, join } = await startLeader(3);
    await leader.stop();
    const fleet = [await leader.start(ours, '--leave-on-stop')];
    for (const name of ['n2', 'n3']) fleet.push(await machines.start(name, join, ours, '--leave-on-stop'));
    await hasVoters(3);
    const written: string[] = [];
    for (const secret of rollouts().flatMap((flag) => [flag, flag, flag])) {
      const name = `new${written.length}`;
      await client.put(name, 'value');
      written.push(name);
      const next = await machines.start(name, `--join=${fleet.map((one) => one.peerUrl)}`, secret, '--leave-on-stop');
      await waitUntil(`${name} is ready`, async () => (await fetch(`${next.clientUrl}/readyz`)).ok);
      fleet.push(next);
      await fleet.shift()?.wipe();
      client.setEndpoints(fleet.map((one) => one.clientUrl));
      await waitUntil(`${name} is a member`, () => next.server.mode === 'peer');
      await hasVoters(3);
    }
    for (const key of written) expect((await client.get(key)).kv?.version).toBe(1);
  });
});
