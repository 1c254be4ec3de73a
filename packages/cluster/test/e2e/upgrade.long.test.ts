// The job queue under a writer, between the last release without versions and this code.
import { setTimeout } from 'node:timers/promises';
import { lacksReleases, RELEASES, releasedPackage, waitUntil } from '@understudy/testbed';
import { expect, it } from 'vitest';
import type { Explanation, MachineInfo } from '../../src/index.js';
import { type Environment, Fleet, type FleetMachine, installApps, statusOf, TIMEOUT_MS } from './fleet.js';
import { call } from './job-queue.js';
import { expectAgreement, verify, Writer } from './queue-writer.js';

const RELEASE = RELEASES.find(({ commit }) => commit === '8026985c')!;
/** Members are compared every three seconds, and a slow restart replaces no voter. */
const OPTIONS = {
  heartbeatIntervalMs: 30,
  electionTimeoutMs: 2000,
  snapshotEntries: 200,
  policy: { failoverAfterMs: 120_000, stabilizationTimeMs: 1000 },
};
const FAILOVER_MS = 5000;
const JOB = { id: 'with an id', task: 'send mail' };

const current = (version: number) => ({ OPTIONS: JSON.stringify({ ...OPTIONS, version }) });
const planAt = async ({ port }: FleetMachine) => (await call<Explanation>(port, 'GET /plan')).plan.join('\n');

async function startReleased() {
  const released = { LIBRARY: await releasedPackage(RELEASE, 'cluster'), OPTIONS: JSON.stringify(OPTIONS) };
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

async function expectHeldBack(upgraded: readonly FleetMachine[]): Promise<void> {
  for (const machine of upgraded) {
    const refusal = {
      code: 'refused',
      outcome: 'not-applied',
      error: expect.stringContaining('needs all members upgraded'),
    };
    await expect(call(machine.port, 'POST /jobs-with-id', JOB)).rejects.toMatchObject(refusal);
    expect(await statusOf(machine)).toMatchObject({ version: 0, difference: null });
  }
}

const LONG = { timeout: TIMEOUT_MS, skip: lacksReleases() };

it('a cluster is upgraded and rolled back, and has no ids or version while it is mixed', LONG, async () => {
  const { released, fleet, writer, deploy, leader: last, voter, standby } = await startReleased();
  const first = voter.filter((machine) => machine !== last);
  await deploy([standby, ...first], current(1));
  await expectHeldBack([...first, standby]);

  // Only an upgraded leader begins comparisons, and could raise the version.
  while ((await fleet.settle()).leader === last) await deploy([last], released);
  await expectAgreement(first);
  await expectHeldBack([...first, standby]);
  expect(await planAt(standby)).toContain('runs an earlier release');

  await deploy([last, ...first], current(0));
  await expectAgreement(voter);
  await deploy(fleet.machines, released);
  await writer.stop();
  expect((await verify(fleet, [writer])).map(({ id }) => id)).not.toContain(JOB.id);
});

it(
  'after a version has risen, the release refuses the directory, and its standby replaces no voter',
  LONG,
  async () => {
    const { released, fleet, writer, deploy, voter, standby } = await startReleased();
    const [survivor, downgraded] = voter as [FleetMachine, FleetMachine];
    await deploy(voter, current(1));
    await waitUntil('the version has risen', async () => (await statusOf(downgraded)).version === 1);
    for (const { port } of voter) expect(await call(port, 'POST /jobs-with-id', JOB)).toMatchObject({ isNew: true });
    await call(survivor.port, 'POST /policy', { failoverAfterMs: FAILOVER_MS });

    await downgraded.process.stop();
    fleet.start(downgraded, released);
    await waitUntil('the release exits', () => !downgraded.process.running);
    expect(downgraded.process.output).toContain('the checkpoint has version 2; this release supports 1');
    await waitUntil('the plan names the standby', async () => (await planAt(survivor)).includes('runs older code'));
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
