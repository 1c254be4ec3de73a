// The job queue under a writer, between the last release and this code.
import { setTimeout } from 'node:timers/promises';
import { LAST_RELEASE, lacksReleases, releasedPackage, waitUntil } from '@understudy/testbed';
import { expect, it } from 'vitest';
import type { Explanation, MachineInfo } from '../../src/index.js';
import { NEWEST_CLUSTER_VERSION } from '../../src/records/cluster-version.js';
import { filesIn } from '../files.js';
import { type Environment, Fleet, type FleetMachine, installApps, statusOf, TIMEOUT_MS } from './fleet.js';
import { call } from './job-queue.js';
import { expectAgreement, verify, Writer } from './queue-writer.js';

/** Members are compared every three seconds, and a slow restart replaces no voter. */
const OPTIONS = {
  heartbeatIntervalMs: 30,
  electionTimeoutMs: 2000,
  snapshotEntries: 200,
  policy: { failoverAfterMs: 120_000, stabilizationTimeMs: 1000 },
};
const FAILOVER_MS = 5000;
const JOB = { id: 'with an id', task: 'send mail' };
const LONG = { timeout: TIMEOUT_MS, skip: lacksReleases() };

const current = (options: object = {}) => ({ OPTIONS: JSON.stringify({ ...OPTIONS, ...options }) });

async function planSays({ port }: FleetMachine, text: string): Promise<void> {
  const says = async () => (await call<Explanation>(port, 'GET /plan')).plan.join('\n').includes(text);
  await waitUntil(`the plan says "${text}"`, says);
}

async function startReleased() {
  const released = { ...current(), LIBRARY: await releasedPackage(LAST_RELEASE, 'cluster') };
  const fleet = new Fleet(await installApps(), 'queue-app.js', released);
  const { leader, voter } = await fleet.bootstrap();
  const standby = await fleet.addStandby();
  const writer = new Writer(fleet);
  async function deploy(machines: Iterable<FleetMachine>, code: Environment): Promise<void> {
    fleet.env = code;
    for (const machine of machines) {
      await fleet.restart([machine], 'SIGTERM');
      await fleet.settle();
      await writer.progress();
    }
  }
  return { released, fleet, writer, deploy, leader, voter, standby };
}

it('a cluster is upgraded and rolled back, and its members are compared and share ids meanwhile', LONG, async () => {
  const { released, fleet, writer, deploy, leader: last, voter, standby } = await startReleased();
  const first = voter.filter((machine) => machine !== last);
  await deploy([standby, ...first], current({ clusterVersionDelayMs: 0 }));
  for (const { port } of fleet.machines)
    expect(await call(port, 'POST /jobs-with-id', JOB)).toMatchObject({ isNew: true });
  await expectAgreement(voter);

  // Only an upgraded leader could raise the version.
  while ((await fleet.settle()).leader === last) await deploy([last], released);
  await planSays(standby, 'runs an earlier release');
  await expectAgreement(voter);

  await deploy([...first, last], current());
  await planSays(standby, 'members can be downgraded for another');
  for (const machine of voter) expect(await statusOf(machine)).toMatchObject({ clusterVersion: LAST_RELEASE.version });
  await deploy(fleet.machines, released);
  await writer.stop();
  expect((await verify(fleet, [writer])).filter(({ id }) => id === JOB.id)).toHaveLength(1);
});

it(
  'after the cluster version has risen, the release refuses the directory, and its standby replaces no voter',
  LONG,
  async () => {
    const { released, fleet, writer, deploy, voter, standby } = await startReleased();
    const [survivor, downgraded] = voter as [FleetMachine, FleetMachine];
    // Only without encryption can a standby of the release stay connected.
    const plain = { clusterVersionDelayMs: 0, tls: false };
    await deploy(voter, current({ ...plain, maxClusterVersion: LAST_RELEASE.version }));
    await planSays(survivor, `has maxClusterVersion: ${LAST_RELEASE.version}`);
    await deploy(voter, current(plain));
    const hasRisen = async () => (await statusOf(downgraded)).clusterVersion === NEWEST_CLUSTER_VERSION;
    await waitUntil('the cluster version has risen', hasRisen);
    await call(survivor.port, 'POST /policy', { failoverAfterMs: FAILOVER_MS });

    await downgraded.process.stop();
    const before = await filesIn(downgraded.directory);
    fleet.start(downgraded, released);
    await waitUntil('the release exits', () => !downgraded.process.running);
    expect(downgraded.process.output).toContain(`has format ${NEWEST_CLUSTER_VERSION}, and this release opens up to`);
    expect(await filesIn(downgraded.directory)).toEqual(before);
    await planSays(survivor, 'runs older code');
    // No event marks an activation that does not happen.
    await setTimeout(3 * FAILOVER_MS);
    const listed = await call<MachineInfo[]>(survivor.port, 'GET /members');
    expect(listed.find(({ url }) => url === standby.url)).toMatchObject({ role: 'standby', isReachable: true });
    await call(standby.port, 'POST /jobs', { ...JOB, id: 'forwarded' });

    await fleet.restart([standby], 'SIGTERM');
    await waitUntil('the upgraded standby votes', async () => (await statusOf(standby)).role === 'voter');
    fleet.start(downgraded);
    await writer.stop();
    await verify(fleet, [writer]);
  },
);

it('a new machine joins the release, and plain text ends when the cluster version has risen', LONG, async () => {
  const { fleet, writer, deploy, voter, standby } = await startReleased();
  const plainStatus = async ({ url }: FleetMachine) => (await fetch(`${url}/members`)).status;
  fleet.env = current();
  const added = await fleet.addStandby();
  await call(added.port, 'POST /jobs', { ...JOB, id: 'forwarded to the release' });
  await deploy(voter, current({ maxClusterVersion: LAST_RELEASE.version }));
  for (const machine of voter) expect(await plainStatus(machine)).toBe(200);
  await call(standby.port, 'POST /jobs', { ...JOB, id: 'forwarded by the release' });

  await deploy(voter, current({ clusterVersionDelayMs: 0 }));
  for (const machine of [...voter, added])
    await waitUntil('plain text is refused', async () => (await plainStatus(machine)) === 426);
  await waitUntil('the standby of the release is cut off', async () => (await statusOf(standby)).waitsFor !== null);
  await deploy([standby], current());
  await writer.stop();
  await verify(fleet, [writer]);
});
