// Members whose processes answer, but whose disks hang or whose votes are lost. No client writes meanwhile.
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { cp, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { Client } from '@understudy/client';
import { TestCluster, type TestMember, waitUntil } from '@understudy/testbed';
import { afterAll, afterEach, describe, expect, it } from 'vitest';
import { ladderStatus, seen, setPolicy, voted } from './ladder-status.js';

const scratch = await mkdtemp(join(tmpdir(), 'member-faults-'));
const [shim, hang] = [join(scratch, 'hanging-sync.so'), join(scratch, 'hang')];
const source = fileURLToPath(new URL('./hanging-sync.c', import.meta.url));
const canHang = await promisify(execFile)('cc', ['-shared', '-fPIC', '-o', shim, source]).then(
  () => process.platform === 'linux',
  () => false,
);

let cluster: TestCluster;
let client: Client;
afterEach(async () => {
  await rm(hang, { force: true });
  await client.close();
  await cluster.stop();
});
afterAll(() => rm(scratch, { recursive: true, force: true }));

const FLAGS = ['--policy=failoverAfter=10m stabilizationTime=500ms standbySyncInterval=500ms'];

async function startOnDisksThatHang(voters: number, env: Record<string, string> = {}): Promise<void> {
  cluster = await TestCluster.prepare({ voters, flags: FLAGS });
  for (const { process } of cluster.members) process.start([], { LD_PRELOAD: shim, SYNC_HANG: hang, ...env });
  for (const { process, clientUrl } of cluster.members) await process.answers(`${clientUrl}/health`, 60_000);
  client = new Client({ endpoints: cluster.endpoints }, { timeoutMs: 20_000 });
}

const hangDisk = ({ dataDir }: TestMember, folder: string) => writeFile(hang, join(dataDir, 'member', folder));
const text = async ({ clientUrl }: TestMember, path: string) => (await fetch(`${clientUrl}${path}`)).text();

/** The status, once it shows this alarm for the member. */
function alarmed({ name }: TestMember, alarm: string) {
  return seen(`${name} has the alarm ${alarm}`, async () => {
    const status = await ladderStatus(client);
    return status.members.some((member) => member.name === name && member.alarms?.includes(alarm)) && status;
  });
}

it.skipIf(!canHang)('disks that are all slow show in the status and in a forecast', { timeout: 240_000 }, async () => {
  await startOnDisksThatHang(3);
  const hasWaited = async (member: TestMember) =>
    Number(/^understudy_disk_sync_seconds (.*)$/m.exec(await text(member, '/metrics'))?.[1]) > 1.2;
  // Any quick sync ends the finding, so each attempt makes a slow one.
  const election = await seen('all disks are slow', async () => {
    await writeFile(hang, join('member', 'wal'));
    const written = client.put('key', 'value');
    // If the leader was in an earlier sync, the write may reach no other member, and the attempt is repeated.
    const late = cluster.members.map((member) => waitUntil('its sync is late', () => hasWaited(member), 5000));
    const attempt = [written, Promise.all(late).finally(() => rm(hang))];
    // A write that is still pending would spoil the next attempt too.
    await Promise.allSettled(attempt);
    await Promise.all(attempt);
    const { steps } = await client.ladder.whatIf({ fail: [(await cluster.leader()).name] });
    const { problems } = (await client.ladder.picture()).state;
    const slow = problems?.items.filter(({ code }) => code === 'disk-slow');
    return slow?.length === 3 && steps.find(({ type }) => type === 'election');
  });
  expect(election?.text).toMatch(/waits for .* slow/);
});

describe.skipIf(!canHang)('a hung disk', { timeout: 240_000 }, () => {
  it('makes the only member unready, which says so, and says when it is over', async () => {
    await startOnDisksThatHang(1);
    const member = cluster.member('n1');
    await hangDisk(member, 'state');
    await seen('it is not ready', async () => (await text(member, '/readyz?verbose')).includes('[-]disk_writable'));
    expect(await text(member, '/health')).toContain('DISK STALLED');
    expect(await text(member, '/metrics')).toMatch(/^understudy_disk_writable 0$/m);
    expect((await ladderStatus(client)).members[0]?.fault).toBe('disk-stalled');
    await seen('it says so', async () => member.process.output.includes('cannot write: its disk hangs'));
    await rm(hang);
    await member.process.answers(`${member.clientUrl}/readyz`, 60_000);
    await seen('it says that it is over', async () => member.process.output.includes('works again'));
  });

  it('shows in the metrics and in a log file while it blocks every thread for file operations', async () => {
    const log = join(scratch, 'log');
    await startOnDisksThatHang(1, { UV_THREADPOOL_SIZE: '1', UNDERSTUDY_LOG_OUTPUTS: `stderr,${log}` });
    const member = cluster.member('n1');
    await hangDisk(member, 'wal');
    // Every call must be answered, also before the member has noticed the fault.
    for (let metrics = ''; !/^understudy_disk_writable 0$/m.test(metrics);) {
      const [answer] = await Promise.all([
        fetch(`${member.clientUrl}/metrics`, { signal: AbortSignal.timeout(20_000) }),
        client.maintenance.status(member.clientUrl),
      ]);
      metrics = await answer.text();
      expect(metrics).toMatch(/^os_fd_used [1-9]/m);
    }
    await seen('the log file says so', async () => readFileSync(log, 'utf8').includes('cannot write: its disk hangs'));
  });

  it('makes a leader hand over and lowers the tolerance, until a standby has taken its place', async () => {
    await startOnDisksThatHang(3);
    (await cluster.prepareMachine('s1')).process.start();
    await seen('it stands by', async () => (await ladderStatus(client)).standbys === 1);
    const sick = await cluster.leader();
    const others = ['n1', 'n2', 'n3'].filter((name) => name !== sick.name);
    await client.close();
    client = new Client({ endpoints: others.map((name) => cluster.member(name).clientUrl) }, { timeoutMs: 20_000 });
    await hangDisk(sick, 'wal');
    expect((await alarmed(sick, 'cannot-write')).failureTolerance).toBe(0);
    await seen('another leads', async () => (await ladderStatus(client)).members.some(isLeaderAmong(others)));
    await setPolicy(client, { failoverAfter: '3s' });
    await voted(client, [...others, 's1']);
    await seen('one may fail again', async () => (await ladderStatus(client)).failureTolerance === 1);
  });
});

function isLeaderAmong(names: readonly string[]) {
  return ({ name, isLeader }: { name: string; isLeader: boolean }) => isLeader && names.includes(name);
}

it('a voter on an older copy of its data raises an alarm, and comes back under a new id', async () => {
  cluster = await TestCluster.start({ voters: 3, flags: FLAGS });
  const victim = cluster.member('n3');
  client = new Client({ endpoints: [cluster.member('n1').clientUrl] }, { timeoutMs: 20_000 });
  const older = join(cluster.directory, 'older');
  await victim.process.stop();
  await cp(victim.dataDir, older, { recursive: true });
  victim.process.start();
  await victim.process.answers(`${victim.clientUrl}/health`, 60_000);
  await client.put('later', 'x');
  await victim.process.stop();
  await rm(victim.dataDir, { recursive: true });
  await cp(older, victim.dataDir, { recursive: true });
  victim.process.start();
  const { failureTolerance, members } = await alarmed(victim, 'vote-lost');
  expect(failureTolerance).toBe(0);
  await setPolicy(client, { failoverAfter: '3s' });
  const healed = await seen('one may fail again', async () => {
    const status = await ladderStatus(client);
    return status.failureTolerance === 1 && status;
  });
  expect(healed.members.filter(({ id }) => !members.some((old) => old.id === id))).toMatchObject([{ role: 'voter' }]);
}, 240_000);
