/** A load on the job queue, and the checks of what it leaves. */
import { randomUUID } from 'node:crypto';
import { setTimeout } from 'node:timers/promises';
import { waitUntil } from '@understudy/testbed';
import { expect, onTestFinished } from 'vitest';
import { type Fleet, type FleetMachine, statusOf } from './fleet.js';
import { call, type Job } from './job-queue.js';

const WRITE_PAUSE_MS = 50;
const JOBS_BETWEEN_EVENTS = 40;

/** Adds, takes and finishes jobs at each machine in turn. It never retries, since that could hide a loss. */
export class Writer {
  readonly added: string[] = [];
  readonly finished: string[] = [];
  readonly notApplied: string[] = [];
  readonly #running: Promise<void>;
  #isStopped = false;

  constructor(fleet: Fleet) {
    this.#running = this.#run(fleet);
    onTestFinished(() => this.stop());
  }

  async progress(jobs = JOBS_BETWEEN_EVENTS): Promise<void> {
    const goal = this.added.length + jobs;
    await waitUntil(`${jobs} more jobs are acknowledged`, () => this.added.length >= goal);
  }

  stop(): Promise<void> {
    this.#isStopped = true;
    return this.#running;
  }

  /** A machine that does not answer must not hold up the writes at the others. */
  async #run({ machines }: Fleet): Promise<void> {
    const pending = new Map<number, Promise<unknown>>();
    for (let n = 0; !this.#isStopped; n += 1) {
      const { port } = [...machines][n % machines.size] as FleetMachine;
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

/** Resolves with the jobs, which all members must have. */
export async function verify(fleet: Fleet, writers: readonly Writer[]): Promise<Job[]> {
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
  return jobs;
}

/** Waits for a whole comparison, which is over when the next begins. The members must run `queue-app.js`. */
export async function expectAgreement(members: readonly FleetMachine[]): Promise<void> {
  await Promise.all(
    members.map(async (member) => {
      const comparisons = () => call<number>(member.port, 'GET /comparisons');
      const goal = (await comparisons()) + 2;
      await waitUntil('the states are compared', async () => (await comparisons()) >= goal);
      expect((await statusOf(member)).difference).toBeNull();
    }),
  );
}
