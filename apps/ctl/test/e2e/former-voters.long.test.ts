// Voters that were taken for lost return with their data, after the cluster was recovered or restored without them.
import { existsSync, renameSync, rmSync } from 'node:fs';
import { LAST_RELEASE, lacksReleases, releasedServer, whyNoMachines } from '@understudy/testbed';
import { describe, expect, it } from 'vitest';
import { FolderHosts } from './folder-hosts.js';

const LISTED = [1, 2, 3].map((n) => `10.0.0.${n}`);
const LOST = [2, 3];
const FOLDER = '--cluster-dir=cluster';
const BOTH_WAYS_OUT = /was replaced.*To join the new cluster.*To go back to the old cluster.*delete (\S+) on each/;

const dataOf = (hosts: FolderHosts, n: number): string => hosts.pathOn(n, `n${n}.understudy`);

async function order(hosts: FolderHosts, n: number, line: string): Promise<void> {
  expect(await hosts.ctl(n, line)).toMatchObject({ code: 0 });
}

async function deployed(): Promise<FolderHosts> {
  const hosts = await FolderHosts.create(3, LISTED);
  await hosts.deploy();
  return hosts;
}

async function recover(hosts: FolderHosts): Promise<void> {
  await order(hosts, 1, 'recover n1.understudy --yes');
  hosts.start(1);
}

async function restore(hosts: FolderHosts, line: string): Promise<void> {
  rmSync(dataOf(hosts, 1), { recursive: true });
  await order(hosts, 1, line);
  hosts.start(1);
}

/** Returns the file that the message says to delete. */
async function expectRefused(hosts: FolderHosts, n: number): Promise<string> {
  await hosts.logs(n, BOTH_WAYS_OUT);
  expect(await hosts.server(n).exited()).toMatchObject({ code: 1 });
  expect(hosts.server(n).output).not.toContain('leader changed');
  return BOTH_WAYS_OUT.exec(hosts.server(n).output)?.[1] as string;
}

async function returnAndBeRefused(hosts: FolderHosts): Promise<string[]> {
  for (const n of LOST) hosts.start(n);
  return Promise.all(LOST.map((n) => expectRefused(hosts, n)));
}

/** The machine's packets to that one vanish, until the route is deleted. */
async function blackHole(hosts: FolderHosts, from: number, to: number, verb: 'add' | 'del'): Promise<void> {
  const route = ['ip', 'route', verb, 'blackhole', `10.0.0.${to}/32`];
  expect(await hosts.run(from, ...route)).toMatchObject({ code: 0 });
}

describe.skipIf((await whyNoMachines()) !== undefined)('former voters', { timeout: 300_000 }, () => {
  it('stay down while the recovered member restarts, and both printed ways out work', async () => {
    const hosts = await deployed();
    await hosts.kill(1, 2, 3);
    await recover(hosts);
    await hosts.sees(1, 'put hello new', /OK/);
    await returnAndBeRefused(hosts);
    await hosts.kill(1);
    const marks = await returnAndBeRefused(hosts);

    for (const mark of marks) rmSync(mark);
    for (const n of LOST) hosts.start(n);
    await hosts.expectOldData(LOST);

    await hosts.kill(...LOST);
    hosts.start(1);
    await hosts.sees(1, 'get hello', /new/);
    await returnAndBeRefused(hosts);
    for (const n of LOST) renameSync(dataOf(hosts, n), `${dataOf(hosts, n)}.old`);
    for (const n of LOST) hosts.start(n);
    await hosts.sees(3, '--endpoints=127.0.0.1:2379 get hello', /new/);
  });

  it('are refused after --force-new-cluster, and one of them can still be recovered', async () => {
    const hosts = await deployed();
    await hosts.expectOldData(LOST);
    await hosts.kill(1, 2, 3);
    hosts.start(1, [FOLDER, '--force-new-cluster']);
    await hosts.expectOldData([1]);
    await returnAndBeRefused(hosts);

    await hosts.kill(1);
    await order(hosts, 2, 'recover n2.understudy --yes');
    hosts.start(2);
    await hosts.expectOldData([2]);
  });

  it('are refused after a snapshot restore, and after a second one of the same file', async () => {
    const hosts = await deployed();
    await order(hosts, 1, 'snapshot save file.db');
    await hosts.kill(1, 2, 3);
    await restore(hosts, 'snapshot restore file.db');
    await hosts.expectOldData([1]);
    await returnAndBeRefused(hosts);

    await hosts.wipe(...LOST);
    for (const n of LOST) hosts.start(n);
    await hosts.sees(1, 'policy set activeSize=3 stabilizationTime=1s', /activeSize=3/);
    await hosts.sees(1, 'status', /3 of 3 voters/);
    await hosts.kill(1, 2, 3);
    await restore(hosts, 'snapshot restore file.db');
    await hosts.expectOldData([1]);
    await returnAndBeRefused(hosts);
  });

  it('are refused after a backup restore, also without a folder to trust', async () => {
    const hosts = await FolderHosts.create(3, LISTED);
    const backups = `--backup-url=file://${hosts.pathOn(1, 'backups')}`;
    const peers = LISTED.map((host) => `http://${host}:2380`);
    const start = (n: number): void =>
      hosts.start(n, [`--name=n${n}`, `--join=${peers}`, '--bootstrap-expect=3', backups]);
    for (const n of hosts.all) start(n);
    await hosts.seesWithoutFolder(1, 'backup now', /has uploaded/);
    await hosts.wipe(1);
    await hosts.kill(...LOST);
    const member = `--name=n1 --initial-advertise-peer-urls=${peers[0]} --initial-cluster=n1=${peers[0]}`;
    await hosts.seesWithoutFolder(1, `backup restore ${backups} ${member}`, /Restored/);
    start(1);
    await hosts.logs(1, /ready to serve/);
    for (const n of LOST) start(n);
    for (const n of LOST) await expectRefused(hosts, n);
  });

  it('do not vote if their network comes up after their start', async () => {
    const hosts = await deployed();
    await hosts.kill(1, 2, 3);
    await recover(hosts);
    await hosts.sees(1, 'put hello new', /OK/);
    const cuts = [
      [2, 1],
      [3, 1],
      [2, 3],
    ] as const;
    for (const [from, to] of cuts) await blackHole(hosts, from, to, 'add');
    for (const n of LOST) hosts.start(n);
    for (const n of LOST) await hosts.logs(n, /"serving"/);
    for (const [from, to] of cuts) await blackHole(hosts, from, to, 'del');

    // The one that stops first may take the other's reason to ask again with it.
    await Promise.any(LOST.map((n) => expectRefused(hosts, n)));
    for (const n of LOST) expect(hosts.server(n).output).not.toContain('leader changed');
  });

  it.skipIf(lacksReleases())(
    'give no quorum to one of the last release, beside a survivor of that release',
    async () => {
      const hosts = await FolderHosts.create(3, LISTED);
      const former = await releasedServer(LAST_RELEASE);
      for (const n of hosts.all) hosts.installed.set(n, former);
      await hosts.deploy();
      await hosts.kill(1, 2, 3);
      hosts.start(1, [FOLDER, '--force-new-cluster']);
      await hosts.sees(1, 'put hello new', /OK/);
      hosts.start(2);
      await hosts.logs(2, /was recovered from/);
      hosts.installed.delete(3);
      hosts.start(3);
      await expectRefused(hosts, 3);
    },
  );

  it('that have kept their quorum go on, and a marked member rejoins them', async () => {
    const hosts = await FolderHosts.create(5, [...LISTED, '10.0.0.4', '10.0.0.5']);
    await hosts.deploy([1, 2, 3, 4, 5], 5);
    await order(hosts, 2, 'pause');
    await hosts.kill(1);
    await recover(hosts);
    await hosts.logs(1, /ready to serve/);
    await hosts.sees(2, '--endpoints=127.0.0.1:2379 put other key', /OK/);

    await hosts.kill(5);
    for (const to of [2, 3, 4]) await blackHole(hosts, 5, to, 'add');
    hosts.start(5);
    const mark = await expectRefused(hosts, 5);
    for (const to of [2, 3, 4]) await blackHole(hosts, 5, to, 'del');
    await hosts.expectOldData([2, 3, 4]);
    hosts.start(5);
    await hosts.sees(5, '--endpoints=127.0.0.1:2379 get other', /key/);
    expect(existsSync(mark)).toBe(false);
  });

  it('restart as usual while a peer hangs, or runs an unrelated cluster', async () => {
    const hosts = await deployed();
    hosts.server(1).signal('SIGSTOP');
    await hosts.kill(...LOST);
    for (const n of LOST) hosts.start(n);
    await hosts.expectOldData(LOST);

    await hosts.kill(...LOST);
    await hosts.wipe(1);
    hosts.start(1, [FOLDER, '--initial-cluster=n1=https://10.0.0.1:2380']);
    await hosts.logs(1, /ready to serve/);
    for (const n of LOST) hosts.start(n);
    await hosts.expectOldData(LOST);
  });
});
