// Five copies under load and faults, for SOAK_SECONDS; at least for one of each fault. They begin as the last release,
// and are upgraded, partly rolled back and upgraded again. Nothing but a restart of ended copies helps them recover.

import { appendFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  LAST_RELEASE,
  lacksReleases,
  releasedPackage,
  reportLack,
  seededRandom,
  sized,
  waitUntil,
  whyNoMachines,
} from '@understudy/testbed';
import { expect, it, onTestFinished } from 'vitest';
import { type Copy, Fleet, RECOVERY_MS } from './fleet.js';
import { install } from './installed.js';
import { journalTime } from './journal.js';

const random = seededRandom();
const RUN_MS = Number(process.env['SOAK_SECONDS'] ?? sized({ smallest: 60, full: 180 })) * 1000;
const LONGER_THAN_GONE_MS = 50_000;
const BETWEEN_FAULTS_MS = 3000;

const noMachines = await whyNoMachines();
if (noMachines !== undefined) reportLack(`five copies on machines of their own: ${noMachines}`);
const cannotRun = noMachines !== undefined || lacksReleases();

/** Some are shorter than a lease and the failover, and some longer. */
const someMs = (): number => 1000 + Math.round(random() * 9000);

type Fault = (fleet: Fleet, copy: Copy, other: Copy) => Promise<unknown>;

const killing =
  (whom: 'app' | 'machine'): Fault =>
  async (fleet, copy) => {
    await fleet.end(copy, 'SIGKILL', whom);
    fleet.start(random() < 0.5 ? copy.machine : fleet.machineAfter(copy.machine), copy.entry);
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

/** Ends these copies together, and starts each again as soon as it has ended. */
function restart(fleet: Fleet, copies: Iterable<Copy>, signal: NodeJS.Signals): Promise<unknown> {
  const one = async (copy: Copy): Promise<void> => {
    await fleet.end(copy, signal, signal === 'SIGKILL' ? 'machine' : 'app');
    fleet.start(copy.machine);
  };
  return Promise.all([...copies].map(one));
}

async function twoVoters(fleet: Fleet): Promise<Copy[]> {
  const addresses = await fleet.voters();
  return victims(fleet)
    .filter(({ machine }) => addresses.includes(`10.0.0.${machine}`))
    .slice(0, 2);
}

async function hideMinority(fleet: Fleet): Promise<void> {
  const voters = await fleet.voters();
  const standbys = [...fleet.copies].filter(({ machine }) => !voters.includes(`10.0.0.${machine}`));
  await fleet.hide(standbys, () => sleep(LONGER_THAN_GONE_MS));
}

/** The three other copies start a generation, and have to give it up. */
async function hideQuorum(fleet: Fleet): Promise<void> {
  const { journal } = fleet;
  const kept = journal.all('updated').at(-1)?.generation;
  const known = journal.generations().length;
  const from = journalTime();
  await fleet.hide(await twoVoters(fleet), async () => {
    await waitUntil('there is a second cluster', () => journal.generations().length > known, RECOVERY_MS);
    await fleet.working();
  });
  const hasRejoined = ({ name }: Copy): boolean => journal.last('updated', name)?.generation === kept;
  await waitUntil('all copies are in the cluster that kept its quorum', () => [...fleet.copies].every(hasRejoined));
  await fleet.working();
  journal.splits.push({ from, to: journalTime() });
}

/** Only these may start a new generation. */
const OUTAGES: Readonly<Record<string, Fault>> = {
  'restart all at once': (fleet) => restart(fleet, fleet.copies, 'SIGTERM'),
  'lose two voters': async (fleet) => restart(fleet, await twoVoters(fleet), 'SIGKILL'),
  'hide the quorum': hideQuorum,
  'kill all at once': (fleet) => restart(fleet, fleet.copies, 'SIGKILL'),
  'lose two voters and their addresses': async (fleet) => {
    const lost = await twoVoters(fleet);
    const ended = lost.map((copy) => fleet.end(copy, 'SIGKILL', 'machine'));
    for (const { machine } of lost) fleet.start(fleet.machineAfter(machine));
    await Promise.all(ended);
  },
};

/** Replaces the oldest copies. Each step waits for `ready` of the new copy, and for nothing else. */
const deploying =
  (order: 'start first' | 'stop first', count: number, entry?: string): Fault =>
  async (fleet) => {
    for (const old of [...fleet.copies].slice(0, count)) {
      if (order === 'start first') await fleet.ready(fleet.start(fleet.machineAfter(old.machine), entry));
      await fleet.end(old, 'SIGTERM', 'app');
      if (order === 'stop first') await fleet.ready(fleet.start(old.machine, entry));
    }
  };

/** Members first, since most faults do little to a standby. */
function victims(fleet: Fleet): [Copy, Copy, ...Copy[]] {
  const rank = ({ name }: Copy): number => random() + (fleet.journal.last('status', name)?.role === 'member' ? 0 : 0.4);
  const ranked = [...fleet.copies].map((copy) => ({ copy, rank: rank(copy) })).sort((a, b) => a.rank - b.rank);
  return ranked.map(({ copy }) => copy) as [Copy, Copy];
}

it.skipIf(cannotRun)('five copies keep their promises', { timeout: RUN_MS + 1_200_000 }, async () => {
  const released = await releasedPackage(LAST_RELEASE, 'embedded');
  const folder = await install();
  console.log(`the journal is in ${folder}, which stays if the test fails`);
  const fleet = await Fleet.create(folder);
  onTestFinished(() => fleet.close());
  const { journal } = fleet;
  const made: Record<string, number> = {};
  const make = async (name: string, fault: Fault): Promise<void> => {
    const [copy, other] = victims(fleet);
    const entry = { event: 'fault', at: journalTime(), name, copies: [copy.name, other.name] };
    appendFileSync(join(folder, 'journal'), `${JSON.stringify(entry)}\n`);
    made[name] = (made[name] ?? 0) + 1;
    const generations = journal.generations();
    await fault(fleet, copy, other);
    await fleet.working();
    expect(journal.violations(), name).toEqual([]);
    if (!(name in OUTAGES)) expect(journal.generations(), name).toEqual(generations);
    await sleep(BETWEEN_FAULTS_MS);
  };

  for (const machine of [1, 2, 3, 4, 5]) fleet.start(machine, released);
  await fleet.working();
  const startedAt = performance.now();
  const faults = Object.entries(FAULTS);
  const outages = Object.entries(OUTAGES);
  let turn = 0;
  const makeFault = () => make(...(faults[turn++ % faults.length] as [string, Fault]));
  const makeFaults = async (part: number): Promise<void> => {
    while (performance.now() - startedAt < part * RUN_MS || turn < part * faults.length) await makeFault();
  };
  await make('upgrade three copies', deploying('start first', 3));
  await makeFaults(0.3);
  await make('deploy', deploying('stop first', 5));
  await make('hide two standbys', hideMinority);
  for (let n = 0; n < outages.length || performance.now() - startedAt < 0.8 * RUN_MS; n += 1) {
    await make(...(outages[n % outages.length] as [string, Fault]));
    await makeFault();
  }
  await make('roll back two copies', deploying('start first', 2, released));
  await makeFaults(1);
  await make(...(outages[0] as [string, Fault]));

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
    generations: journal.generations().length,
    ...work,
    failures: failures.length,
    unknown: failures.filter((code) => code === 'outcome-unknown').length,
  });
  // A cluster that did nothing would break no promise.
  for (const count of [work.jobs, work.locks, work.updates]) expect(count).toBeGreaterThan(seconds / 3);
  await fleet.close();
  rmSync(folder, { recursive: true });
});
