// The installed job queue under a writer, in rounds of faults. UNDERSTUDY_DRILL_MINUTES sets the time; one round always runs.
import { randomUUID } from 'node:crypto';
import { readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { seededRandom, sized, waitUntil } from '@understudy/testbed';
import { expect, it, onTestFinished } from 'vitest';
import type { MachineInfo, ReplicaStatus } from '../../src/index.js';
import { call, type Job } from './job-queue.js';
import { installQueue, QueueFleet, type QueueMachine, type Roles } from './queue-fleet.js';

const DURATION_MS = Number(process.env['UNDERSTUDY_DRILL_MINUTES'] ?? sized({ smallest: 0, full: 10 })) * 60_000;
/** For the install, and for the round that is under way when the time is over. */
const EXTRA_MS = 15 * 60_000;
const WRITE_PAUSE_MS = 50;
const JOBS_BETWEEN_EVENTS = 40;
const JOBS_FOR_COMPACTION = 300;
const WRONG_SECRET = 'another secret of the tests';

const random = seededRandom();
const anyOf = (machines: readonly QueueMachine[]) => machines[Math.floor(random() * machines.length)] as QueueMachine;

/** Adds, takes and finishes jobs at each machine in turn. It never retries, since that could hide a loss. */
class Writer {
  readonly added: string[] = [];
  readonly finished: string[] = [];
  readonly notApplied: string[] = [];
  readonly #running: Promise<void>;
  #isStopped = false;

  constructor(fleet: QueueFleet) {
    this.#running = this.#run(fleet);
  }

  async progress(jobs: number): Promise<void> {
    const goal = this.added.length + jobs;
    await waitUntil(`${jobs} more jobs are acknowledged`, () => this.added.length >= goal);
  }

  stop(): Promise<void> {
    this.#isStopped = true;
    return this.#running;
  }

  /** A machine that does not answer must not hold up the writes at the others. */
  async #run({ machines }: QueueFleet): Promise<void> {
    const pending = new Map<number, Promise<unknown>>();
    for (let n = 0; !this.#isStopped; n += 1) {
      const { port } = [...machines][n % machines.size] as QueueMachine;
      if (!pending.has(port)) {
        const calls = Promise.allSettled([this.#add(port, randomUUID()), n % 7 === 0 && this.#finishOne(port)]);
        pending.set(
          port,
          calls.then(() => pending.delete(port)),
        );
      }
      await setTimeout(WRITE_PAUSE_MS);
    }
    await Promise.all(pending.values());
  }

  async #add(port: number, id: string): Promise<void> {
    await call(port, 'POST /jobs', { id, task: `task of ${id}` }).then(
      () => this.added.push(id),
      ({ outcome }) => outcome === 'not-applied' && this.notApplied.push(id),
    );
  }

  async #finishOne(port: number): Promise<void> {
    const job = await call<Job | null>(port, 'POST /take');
    if (job === null) return;
    await call(port, 'POST /finish', job);
    this.finished.push(job.id);
  }
}

async function restart(fleet: QueueFleet, machines: readonly QueueMachine[], signal: NodeJS.Signals): Promise<void> {
  await Promise.all(machines.map(({ process }) => process.end(signal)));
  for (const machine of machines) fleet.start(machine);
}

async function addStandby(fleet: QueueFleet): Promise<QueueMachine> {
  const machine = await fleet.add();
  fleet.start(machine);
  await fleet.settle(({ standby }) => standby.includes(machine));
  return machine;
}

const EVENTS: Record<string, (fleet: QueueFleet, roles: Roles) => Promise<void>> = {
  async 'only three voters are kept'(fleet, { leader, learner, standby }) {
    for (const machine of [...learner, ...standby]) await fleet.lose(machine);
    await waitUntil('the learners are removed', async () => {
      const listed = await call<MachineInfo[]>(leader.port, 'GET /members');
      for (const { url, role } of listed) if (role === 'learner') await call(leader.port, 'DELETE /members', { url });
      return true;
    });
  },
  async 'a voter is lost for good, and the standby replaces it from a snapshot'(fleet, roles) {
    const standby = await addStandby(fleet);
    await fleet.lose(anyOf(roles.voter));
    await fleet.settle(({ voter }) => voter.includes(standby));
    expect(standby.process.output).toContain('snapshot installed');
  },
  async 'the disk of a voter is wiped'(fleet, { voter }) {
    const machine = anyOf(voter);
    await machine.process.end('SIGKILL');
    await rm(machine.directory, { recursive: true });
    fleet.start(machine);
  },
  async 'a learner is added by hand'(fleet) {
    const machine = await addStandby(fleet);
    await call(machine.port, 'POST /members', { url: machine.url });
    await fleet.settle(({ learner }) => learner.includes(machine));
  },
  async 'a voter has a wrong secret'(fleet, { voter }) {
    const machine = anyOf(voter);
    await machine.process.stop();
    fleet.start(machine, WRONG_SECRET);
    await waitUntil('its status names the secret', async () =>
      /secret/.test((await call<ReplicaStatus>(machine.port, 'GET /status')).waitsFor ?? ''),
    );
    await expect(call(machine.port, 'POST /take')).rejects.toMatchObject({ outcome: 'not-applied' });
    await restart(fleet, [machine], 'SIGTERM');
  },
  async 'a new machine has a wrong secret, and then the right one'(fleet) {
    const machine = await fleet.add();
    fleet.start(machine, WRONG_SECRET);
    await waitUntil('it exits', () => !machine.process.running);
    expect(await machine.process.exited()).toMatchObject({ code: 1 });
    expect(machine.process.output).toContain('wrong-secret');
    fleet.start(machine);
  },
  'the leader is killed': (fleet, { leader }) => restart(fleet, [leader], 'SIGKILL'),
  'any machine is killed': (fleet) => restart(fleet, [anyOf([...fleet.machines])], 'SIGKILL'),
  'all are restarted': (fleet) => restart(fleet, [...fleet.machines], 'SIGTERM'),
  'all are killed': (fleet) => restart(fleet, [...fleet.machines], 'SIGKILL'),
};

async function verify(fleet: QueueFleet, writers: readonly Writer[]): Promise<void> {
  const { voter, learner } = await fleet.settle();
  const [jobs = [], ...others] = await Promise.all(
    [...voter, ...learner].map(({ port }) => waitUntil('the jobs are listed', () => call<Job[]>(port, 'GET /jobs'))),
  );
  for (const other of others) expect(other).toEqual(jobs);
  const byId = new Map(jobs.map((job) => [job.id, job]));
  for (const { added, finished, notApplied } of writers) {
    expect(added.filter((id) => byId.get(id)?.task !== `task of ${id}`)).toEqual([]);
    expect(finished.filter((id) => byId.get(id)?.done !== 1)).toEqual([]);
    expect(notApplied.filter((id) => byId.has(id))).toEqual([]);
  }
  const acknowledged = writers.flatMap(({ added }) => added).length;
  console.log(
    `${others.length + 1} equal replicas have ${jobs.length} jobs, with all ${acknowledged} acknowledged ones`,
  );
}

it('the job queue loses no acknowledged job, and its replicas stay equal', {
  timeout: DURATION_MS + EXTRA_MS,
}, async () => {
  const folder = await installQueue();
  const installed = await readdir(join(folder, 'node_modules/@understudy'));
  for (const name of ['mvcc', 'server']) expect(installed).not.toContain(name);

  const fleet = new QueueFleet(folder);
  for (const machine of [await fleet.add(), await fleet.add(), await fleet.add()]) fleet.start(machine);
  await fleet.settle();
  const writers: Writer[] = [];
  const untilMs = performance.now() + DURATION_MS;
  do {
    const writer = new Writer(fleet);
    writers.push(writer);
    onTestFinished(() => writer.stop());
    if (writers.length === 1) await writer.progress(JOBS_FOR_COMPACTION);
    for (const [name, event] of Object.entries(EVENTS)) {
      console.log(`round ${writers.length}: ${name}`);
      await event(fleet, await fleet.settle());
      await writer.progress(JOBS_BETWEEN_EVENTS);
    }
    await writer.stop();
    await verify(fleet, writers);
  } while (performance.now() < untilMs);
});
