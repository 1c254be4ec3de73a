// The voters move, nobody edits the cluster folder, and machines are reinstalled. The only right outcomes are the old data,
// or a wait that says why.
import { mkdirSync, renameSync } from 'node:fs';
import { setTimeout } from 'node:timers/promises';
import {
  LAST_RELEASE,
  lacksReleases,
  releasedServer,
  seededRandom,
  shuffled,
  sized,
  waitUntil,
  whyNoMachines,
} from '@understudy/testbed';
import { describe, expect, it } from 'vitest';
import { FolderHosts } from './folder-hosts.js';

const FIRST = [1, 2, 3];
const LATER = [4, 5, 6];
const BY_ADDRESS = FIRST.map((n) => `10.0.0.${n}`);
const BY_NAME = FIRST.map((n) => `n${n}`);

const BOOTSTRAPS = /bootstrapping a new cluster/;
const READY = /ready to serve client requests/;
const CALLED = /n\d at https:\S+ has called as a member of cluster \w{16}.*correct \S+machines.*--start-over/;
const WAITS =
  /has called as a member|remembers cluster|this machine is empty|no member of a cluster answers|waiting for (a )?cluster|this standby waits/;
/** Longer than any machine listens for calls, and than a request of `ctl bootstrap` lasts. */
const FIRST_START_MS = 6000;
const OUTAGE_MS = 20_000;

const MISHAPS = ['lost disk', 'new name', 'outage', 'nothing'] as const;
type Mishap = (typeof MISHAPS)[number];

const lineIn = (output: string): string => /machines: \[.*\]/.exec(output)?.[0] ?? expect.fail(output);

/** No event shows that something does not happen, so this lets the time of a bootstrap pass. */
async function expectNoBootstrap(hosts: FolderHosts, machines: readonly number[], dueMs: number): Promise<void> {
  await setTimeout(dueMs + 2000);
  for (const n of machines) expect(hosts.server(n).output, `n${n}`).not.toMatch(BOOTSTRAPS);
}

/** The first machines are down, and n4, n5 and n6 vote. */
async function replaceFirstMachines(hosts: FolderHosts): Promise<void> {
  await hosts.deploy();
  for (const n of FIRST) await hosts.failOver(n, 4);
}

const lacksMachines = (await whyNoMachines()) !== undefined;

describe.skipIf(lacksMachines)('a cluster whose folder is outdated', { timeout: 600_000 }, () => {
  it('holds its reinstalled first machines through faults, and they join by the printed line', async () => {
    const hosts = await FolderHosts.create(6, BY_NAME);
    await replaceFirstMachines(hosts);
    await hosts.wipe(...FIRST);
    for (const n of [3, 1, 2]) {
      hosts.start(n);
      await hosts.logs(n, CALLED);
    }
    await hosts.sees(1, 'status', /has called as a member of cluster/);
    const line = lineIn(await hosts.sees(4, 'status', /names no majority/));
    expect(line).toBe('machines: ["10.0.0.4", "10.0.0.5", "10.0.0.6"]');

    // The empty machines are paused, while the cluster loses its leader and its quorum.
    const leader = Number(/n(\d) leads/.exec(await hosts.sees(4, 'status', /n\d leads/))?.[1]);
    const [survivor = 0, other = 0] = LATER.filter((n) => n !== leader);
    for (const n of FIRST) hosts.server(n).signal('SIGSTOP');
    await hosts.kill(leader, other);
    const loggedBefore = hosts.server(survivor).output.length;
    await setTimeout(OUTAGE_MS);
    for (const n of FIRST) hosts.server(n).signal('SIGCONT');
    await hosts.sees(survivor, 'status', /NO QUORUM/);
    await expectNoBootstrap(hosts, FIRST, OUTAGE_MS);
    expect(hosts.server(survivor).output.slice(loggedBefore).split('\n').length).toBeLessThan(30);
    for (const n of FIRST) expect(hosts.server(n).output.match(new RegExp(CALLED, 'g'))).toHaveLength(1);

    for (const n of [leader, other]) hosts.start(n);
    hosts.writeList(line);
    await hosts.expectOldData(hosts.all);
    await hosts.sees(1, 'status', /^(?!.*no majority).*Healthy/s);
  });

  it('notes the list at a drain, starts a new cluster only on purpose, and then reports both', async () => {
    const hosts = await FolderHosts.create(6, BY_ADDRESS);
    await hosts.deploy();
    const notes = [];
    for (const n of FIRST) {
      notes.push(/no majority.*\nmachines: \[/.test(await hosts.sees(4, `drain n${n}`, /is drained/)));
      await hosts.sees(4, 'status', new RegExp(`n${n} +standby`));
    }
    expect(notes).toEqual([false, true, true]);
    await hosts.sees(4, 'status', /Healthy.*names no majority/s);
    // Each copy is checked where it is used.
    hosts.writeList('machines: [n4, n5, n6]', LATER);
    await hosts.sees(4, 'status', /^(?!.*no majority).*Healthy/s);
    await hosts.sees(1, 'status', /Healthy.*no majority of the voters: see cluster\/understudy.yaml/s);

    await hosts.wipe(...FIRST);
    for (const n of FIRST) hosts.start(n);
    for (const n of FIRST) await hosts.logs(n, CALLED);
    await hosts.kill(...LATER);
    await expectNoBootstrap(hosts, FIRST, OUTAGE_MS);
    const refused = await hosts.ctl(1, 'bootstrap');
    expect(refused).toMatchObject({ code: 1, stderr: expect.stringContaining('has called') });
    expect(await hosts.ctl(1, /bootstrap --\S+/.exec(refused.stderr)?.[0] ?? '')).toMatchObject({ code: 0 });
    await hosts.sees(1, 'put new cluster', /OK/);

    hosts.writeList(`machines: [${BY_ADDRESS}]`, LATER);
    for (const n of LATER) hosts.start(n);
    await hosts.expectOldData(LATER);
    const status = await hosts.sees(4, 'status', /belong to 2 clusters.*n[456] leads/s);
    expect(status).not.toContain('Healthy');
    expect(JSON.parse((await hosts.ctl(4, 'status -w json')).stdout)).toMatchObject({ health: 'Degraded' });
    await hosts.sees(1, '--endpoints=10.0.0.1:2379,10.0.0.5:2379 status', /Degraded.*belong to 2 clusters/s);
    // Other commands go to the listed machines only.
    expect((await hosts.ctl(4, 'get new')).stdout).toBe('new\ncluster\n');
  });

  it('holds its only listed machine, and ignores a local server of another cluster', async () => {
    const hosts = await FolderHosts.create(4, ['10.0.0.1']);
    await hosts.deploy(FIRST);
    const line = lineIn(await hosts.sees(2, 'status', /Healthy.*names no majority/s));
    await hosts.wipe(1);
    hosts.start(1);
    await hosts.logs(1, CALLED);
    await expectNoBootstrap(hosts, [1], FIRST_START_MS);
    hosts.writeList(line);
    await hosts.expectOldData([1]);

    hosts.start(4, []);
    await hosts.logs(4, READY);
    await hosts.sees(4, 'status', /Healthy.*3 of 3 voters/s);
  });

  it('is shown and recovered on its last voter, which is not listed', async () => {
    const hosts = await FolderHosts.create(4, BY_ADDRESS);
    await hosts.deploy();
    await hosts.failOver(3, 4);
    await hosts.wipe(...FIRST);
    for (const n of [1, 2]) hosts.start(n);
    await hosts.sees(4, 'status', /NO QUORUM.*n4 +voter +up/s);

    await hosts.kill(1, 2, 4);
    const { stdout } = await hosts.ctl(4, 'recover n4.understudy --yes');
    expect(stdout).toContain('start this machine first');
    expect(lineIn(stdout)).toBe('machines: ["10.0.0.4", "10.0.0.1", "10.0.0.2", "10.0.0.3"]');
    hosts.start(4);
    await hosts.logs(4, READY);
    for (const n of FIRST) hosts.start(n);
    await hosts.logs(1, CALLED);
    await expectNoBootstrap(hosts, FIRST, FIRST_START_MS);
    hosts.writeList(lineIn(stdout));
    await hosts.expectOldData(hosts.all);

    await hosts.kill(4);
    expect((await hosts.ctl(4, 'recover n4.understudy --yes')).stdout).not.toContain('machines:');
  });

  it('refuses to start beside data that was moved too deep, and starts after the remedy', async () => {
    const hosts = await FolderHosts.create(1, ['10.0.0.1']);
    hosts.start(1);
    await hosts.ctl(1, 'bootstrap');
    await hosts.sees(1, 'put hello world', /OK/);
    await hosts.kill(1);
    mkdirSync(hosts.pathOn(1, 'state', 'lost+found'), { recursive: true });
    renameSync(hosts.pathOn(1, 'n1.understudy'), hosts.pathOn(1, 'state', 'n1.understudy'));
    const flags = ['--cluster-dir=cluster', '--data-dir=state'];
    hosts.start(1, flags);
    expect(await hosts.server(1).exited()).toMatchObject({ code: 1 });
    expect(hosts.server(1).output).toMatch(/contains the data directory \S+state\/n1.understudy/);

    await hosts.run(1, 'sh', '-c', 'mv state/n1.understudy/* state/');
    hosts.start(1, flags);
    await hosts.expectOldData([1]);
  });

  it.skipIf(lacksReleases())('holds its first machines during an upgrade from the last release', async () => {
    const hosts = await FolderHosts.create(6, BY_ADDRESS);
    const former = await releasedServer(LAST_RELEASE);
    for (const n of [1, 2, 4, 5]) hosts.installed.set(n, former);
    await replaceFirstMachines(hosts);
    await hosts.sees(4, 'move-leader n4', /./);
    await hosts.wipe(...FIRST);
    for (const n of FIRST) hosts.start(n);
    await hosts.logs(3, CALLED);
    await expectNoBootstrap(hosts, FIRST, FIRST_START_MS);

    hosts.writeList(lineIn(await hosts.sees(4, 'status', /n4 leads.*names no majority/s)));
    await hosts.expectOldData([3]);
    await hosts.expectOldData([1, 2]);
  });

  const random = seededRandom();
  const runs = Array.from({ length: sized({ smallest: 2, full: 12 }) }, () => ({
    listed: (random() < 0.5 ? BY_ADDRESS : BY_NAME).slice(0, random() < 0.3 ? 1 : 3),
    failovers: Math.floor(4 * random()),
    // The listed machines are the dangerous ones, so they fail first and are reinstalled more often.
    failing: [...shuffled(FIRST, random), ...shuffled(LATER, random)],
    reinstalled: shuffled([...FIRST.filter(() => random() < 0.8), ...LATER.filter(() => random() < 0.3)], random),
    delaysMs: [...FIRST, ...LATER].map(() => (random() < 0.5 ? 0 : 5000 * random())),
  }));

  it.for(runs)('with $listed and $failovers failovers, survives the reinstall of $reinstalled', async (run) => {
    const hosts = await FolderHosts.create(6, run.listed);
    await hosts.deploy();
    let voters = await hosts.voters(1);
    for (let done = 0; done < run.failovers; done++) {
      const [victim = 0, observer = 0] = run.failing.filter((n) => voters.includes(n));
      voters = await hosts.failOver(victim, observer);
    }
    // A cluster whose every voter is wiped cannot be reached.
    const survivor = voters.find((n) => !run.reinstalled.includes(n)) ?? (voters[0] as number);
    const reinstalled = run.reinstalled.filter((n) => n !== survivor);
    await hosts.wipe(...reinstalled);
    for (const n of reinstalled) {
      await setTimeout(run.delaysMs[n - 1]);
      hosts.start(n);
    }
    for (const n of reinstalled) {
      await waitUntil(`n${n} serves, or says why it waits`, () =>
        [READY, WAITS].some((pattern) => pattern.test(hosts.server(n).output)),
      );
    }
    await expectNoBootstrap(hosts, reinstalled, FIRST_START_MS);

    // The operator does what the status and the recovery print.
    const hasQuorum = voters.filter((n) => !reinstalled.includes(n)).length >= 2;
    if (!hasQuorum) await hosts.kill(survivor);
    const printed = await (hasQuorum
      ? hosts.sees(survivor, 'status', /n\d leads/)
      : hosts.sees(survivor, `recover n${survivor}.understudy --yes`, /done/));
    if (printed.includes('machines: [')) hosts.writeList(lineIn(printed));
    if (!hasQuorum) hosts.start(survivor);
    await hosts.expectOldData([survivor]);
    // Only the listed machines that wait read the list again.
    for (const n of reinstalled.filter((one) => ![READY, CALLED].some((it) => it.test(hosts.server(one).output)))) {
      await hosts.kill(n);
      hosts.start(n);
    }
    await hosts.expectOldData(reinstalled);
    for (const n of reinstalled) expect(hosts.server(n).output, `n${n}`).not.toMatch(BOOTSTRAPS);
  });

  const mishaps = Array.from({ length: sized({ smallest: 3, full: 16 }) }, (_, round) =>
    // The first rounds strike all voters.
    [...FIRST, 4].map((n) => MISHAPS[round < 2 && n < 4 ? round : Math.floor(MISHAPS.length * random())] as Mishap),
  );

  it.for(mishaps.map((fates) => ({ fates })))(
    'serves the old data or says why not, after $fates',
    async ({ fates }) => {
      const hosts = await FolderHosts.create(4, BY_ADDRESS);
      const struck = (...kinds: Mishap[]): number[] => hosts.all.filter((n) => kinds.includes(fates[n - 1] as Mishap));
      await hosts.deploy();
      await hosts.sees(1, 'pause', /./);
      await hosts.kill(...struck('new name', 'outage'));
      await hosts.wipe(...struck('lost disk'));
      for (const n of struck('new name')) await hosts.rename(n, `n${n}.example.internal`);
      for (const n of struck('new name', 'lost disk')) hosts.start(n);
      for (const n of struck('new name')) {
        expect(await hosts.server(n).exited()).toMatchObject({ code: 1 });
        expect(hosts.server(n).output).toContain(`--data-dir ${hosts.pathOn(n, `n${n}.understudy`)}`);
      }
      for (const n of struck('lost disk')) await hosts.logs(n, new RegExp(`${READY.source}|${WAITS.source}`));
      await expectNoBootstrap(hosts, struck('lost disk'), OUTAGE_MS);

      for (const n of struck('outage')) hosts.start(n);
      for (const n of struck('new name')) hosts.start(n, ['--cluster-dir=cluster', `--data-dir=n${n}.understudy`]);
      // If nothing is left of the cluster, a playbook cannot be told from a first day.
      if (struck('lost disk').length === hosts.all.length) return;
      const hasQuorum = struck('lost disk').filter((n) => FIRST.includes(n)).length < 2;
      if (hasQuorum) await hosts.expectOldData(hosts.all);
      else await hosts.logs(4, WAITS);
      expect(await hosts.ctl(1, 'bootstrap')).toMatchObject({ code: hasQuorum ? 0 : 1 });
      for (const n of struck('lost disk')) expect(hosts.server(n).output, `n${n}`).not.toMatch(BOOTSTRAPS);
    },
  );
});
