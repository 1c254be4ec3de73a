// Five copies under load and faults, for SOAK_SECONDS; at least for one of each fault and three rolling deployments.
import { appendFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { reportLack, seededRandom, waitUntil } from '@understudy/testbed';
import { expect, it, onTestFinished } from 'vitest';
import { obstacle } from '../../../../apps/ctl/test/e2e/machines.js';
import { type Copy, Fleet } from './fleet.js';
import { install } from './installed.js';

const random = seededRandom();
const RUN_MS = Number(process.env['SOAK_SECONDS'] ?? 180) * 1000;
const BETWEEN_FAULTS_MS = 3000;

const noMachines = await obstacle();
if (noMachines !== undefined) reportLack(`five copies on machines of their own: ${noMachines}`);

/** Some are shorter than a lease and the failover, and some longer. */
const someMs = (): number => 1000 + Math.round(random() * 9000);

type Fault = (fleet: Fleet, copy: Copy, other: Copy) => Promise<unknown>;

const killing =
  (whom: 'app' | 'machine'): Fault =>
  async (fleet, copy) => {
    await fleet.end(copy, 'SIGKILL', whom);
    fleet.start(random() < 0.5 ? copy.machine : fleet.machineAfter(copy.machine));
  };

const freezing =
  (whom: 'app' | 'machine'): Fault =>
  async (fleet, copy) => {
    fleet.signal(copy, 'SIGSTOP', whom);
    await sleep(someMs());
    fleet.signal(copy, 'SIGCONT', whom);
  };

const inAllApps =
  (fault: string): Fault =>
  (fleet) => {
    const ms = someMs();
    for (const { app } of fleet.copies) app.stdin?.write(`${fault} ${ms}\n`);
    return sleep(ms);
  };

async function partition(fleet: Fleet, ...copies: readonly Copy[]): Promise<void> {
  await fleet.connect(copies, 'island');
  await sleep(someMs());
  await fleet.connect(copies, 'hub');
}

const FAULTS: Readonly<Record<string, Fault>> = {
  'kill an app': killing('app'),
  'kill a machine': killing('machine'),
  'kill a member': async (fleet, copy) => fleet.signal(copy, 'SIGKILL', 'member'),
  'freeze an app': freezing('app'),
  'freeze a machine': freezing('machine'),
  'block all event loops': inAllApps('block'),
  'fill all thread pools': inAllApps('pool'),
  'block the holder of the lock': (fleet, { app }) => {
    const before = fleet.journal.all('unblocked').length;
    app.stdin?.write('blockHolder 5000\n');
    return waitUntil('the holder continues', () => fleet.journal.all('unblocked').length > before);
  },
  'cut off one copy': (fleet, copy) => partition(fleet, copy),
  'cut off two copies': partition,
};

/** Each step waits for `ready` of the new copy, and for nothing else. */
async function deploy(fleet: Fleet, order: 'start first' | 'stop first'): Promise<void> {
  for (const old of [...fleet.copies]) {
    if (order === 'start first') await fleet.ready(fleet.start(fleet.machineAfter(old.machine)));
    await fleet.end(old, 'SIGTERM', 'app');
    if (order === 'stop first') await fleet.ready(fleet.start(old.machine));
  }
}

/** Members first, since most faults do little to a standby. */
function victims(fleet: Fleet): [Copy, Copy] {
  const rank = ({ name }: Copy): number => random() + (fleet.journal.last('status', name)?.role === 'member' ? 0 : 0.4);
  const ranked = [...fleet.copies].map((copy) => ({ copy, rank: rank(copy) })).sort((a, b) => a.rank - b.rank);
  return ranked.map(({ copy }) => copy) as [Copy, Copy];
}

it.skipIf(noMachines)('five copies keep their promises', { timeout: RUN_MS + 1_200_000 }, async () => {
  const folder = await install();
  console.log(`the journal is in ${folder}, which stays if the test fails`);
  const fleet = await Fleet.create(folder);
  onTestFinished(() => fleet.close());
  const { journal } = fleet;
  const made: Record<string, number> = {};
  const make = async (name: string, fault: Fault): Promise<void> => {
    const [copy, other] = victims(fleet);
    const entry = { event: 'fault', at: Number(process.hrtime.bigint()) / 1e6, name, copies: [copy.name, other.name] };
    appendFileSync(join(folder, 'journal'), `${JSON.stringify(entry)}\n`);
    made[name] = (made[name] ?? 0) + 1;
    await fault(fleet, copy, other);
    await fleet.working();
    expect(journal.violations()).toEqual([]);
    await sleep(BETWEEN_FAULTS_MS);
  };

  for (const machine of [1, 2, 3, 4, 5]) fleet.start(machine);
  await fleet.working();
  const startedAt = performance.now();
  const faults = Object.entries(FAULTS);
  let turn = 0;
  const makeFaults = async (part: number): Promise<void> => {
    while (performance.now() - startedAt < part * RUN_MS || turn < part * faults.length) {
      await make(...(faults[turn++ % faults.length] as [string, Fault]));
    }
  };
  for (const [index, order] of (['start first', 'stop first', 'start first'] as const).entries()) {
    await makeFaults((index + 1) / 4);
    await make(`deploy, ${order}`, () => deploy(fleet, order));
  }
  await makeFaults(1);

  const seconds = Math.round((performance.now() - startedAt) / 1000);
  const tokens = (what: string) =>
    new Set(journal.all('held').flatMap((hold) => (hold.what === what ? hold.token : []))).size;
  const failures = journal.all('failed').map(({ code }) => code);
  const work = {
    jobs: journal.all('job').length,
    locks: tokens('lock'),
    leaders: tokens('leader'),
    updates: journal.all('updated').length,
  };
  console.log({
    seconds,
    made,
    ...work,
    failures: failures.length,
    unknown: failures.filter((code) => code === 'outcome-unknown').length,
  });
  // A cluster that did nothing would break no promise.
  for (const count of [work.jobs, work.locks, work.updates]) expect(count).toBeGreaterThan(seconds / 2);
  await fleet.close();
  rmSync(folder, { recursive: true });
});
