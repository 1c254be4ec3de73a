/**
 * Shares the event loop of a server. It runs work in steps and reads the clock after each, so no burst delays a heartbeat.
 * Work for clients has two lanes, each with a share of every turn: one for the first step of a call, and one for
 * the rest. So a small call never waits for large ones. Within a lane, connections take turns.
 *
 * The member's own work waits in no lane: each of its few tasks gets one slice per turn.
 */
import { etcdErrors } from '../errors/etcd-errors.js';
import { RpcError } from '../errors/rpc-error.js';
import { FairQueue } from './fair-queue.js';

/** What the lanes may use of a turn. A step that has begun is finished. A write takes several turns, and pays in each. */
const FIRST_LANE_MS = 4;
const REST_LANE_MS = 1;
const SLICE_MS = 4;
/** A signal is costly to create, so only a call that has run this long checks it. */
const CANCEL_AFTER_MS = 100;
/** A call that is done by then counts as small. */
const FIRST_SLICE_MS = 0.1;
/** Further large calls of a connection wait, so that a flood is not all half done, and in memory, at once. */
const LARGE_CALLS = 8;

/** Whom a step is run for. */
export interface Requester {
  /** Identifies the connection. All requesters without one share a turn. */
  readonly client?: string | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** Each `yield` ends a step, which should take well under a millisecond. */
export type Task<Result> = Generator<undefined, Result>;

class Lane {
  readonly #waiting = new FairQueue<() => void>();
  /** Reset only after it has reached the limit, so that light load needs no extra turns. */
  #spentMs = 0;
  readonly #limitMs: number;

  constructor(limitMs: number) {
    this.#limitMs = limitMs;
  }

  run<Result>(client: string, step: () => Result): Result | Promise<Result> {
    if (this.#spentMs < this.#limitMs) return this.#measure(step);
    return new Promise((resolve, reject) => {
      this.#waiting.add(client, () => {
        try {
          resolve(this.#measure(step));
        } catch (error) {
          reject(error);
        }
      });
    });
  }

  spend(ms: number): void {
    const hadTime = this.#spentMs < this.#limitMs;
    this.#spentMs += ms;
    if (hadTime && this.#spentMs >= this.#limitMs) setImmediate(() => this.#resume());
  }

  #measure<Result>(step: () => Result): Result {
    const beganMs = performance.now();
    try {
      return step();
    } finally {
      this.spend(performance.now() - beganMs);
    }
  }

  #resume(): void {
    this.#spentMs = 0;
    while (this.#spentMs < this.#limitMs && this.#waiting.size > 0) this.#waiting.take()?.();
  }
}

/** Admits the large calls of each connection in the order of their arrival. */
class Admission {
  readonly #clients = new Map<string, { running: number; readonly waiting: Set<() => void> }>();

  async enter(client: string): Promise<() => void> {
    const calls = this.#clients.get(client) ?? { running: 0, waiting: new Set() };
    this.#clients.set(client, calls);
    if (calls.running < LARGE_CALLS) calls.running += 1;
    else await new Promise<void>((resolve) => calls.waiting.add(resolve));
    return () => {
      const [next] = calls.waiting;
      if (next !== undefined) {
        calls.waiting.delete(next);
        next();
      } else if (--calls.running === 0) this.#clients.delete(client);
    };
  }
}

interface Lanes {
  readonly first: Lane;
  readonly rest: Lane;
  readonly admission: Admission;
}

/** A global, so that all copies of this module share it, and a simulator can give each of its processes its own. */
const LANES = Symbol.for('understudy.scheduler');
const ofProcess = globalThis as { [LANES]?: Lanes };

function lanes(): Lanes {
  ofProcess[LANES] ??= { first: new Lane(FIRST_LANE_MS), rest: new Lane(REST_LANE_MS), admission: new Admission() };
  return ofProcess[LANES];
}

/** Runs the first or only step of a call: at once, unless the lane has used its time. */
export function runFirstStep<Result>({ client = '' }: Requester, step: () => Result): Result | Promise<Result> {
  return lanes().first.run(client, step);
}

/** Runs a further step of a large call. */
export function runStep<Result>({ client = '' }: Requester, step: () => Result): Result | Promise<Result> {
  return lanes().rest.run(client, step);
}

/** Charges the first lane for work that the current step has only begun, and that cannot be measured later. */
export function chargeAhead(ms: number): void {
  lanes().first.spend(ms);
}

/** For a step that the caller runs afterwards. It cannot be measured, so it is charged a whole turn. */
export function reserveTurn(): Promise<void> | undefined {
  const { rest } = lanes();
  return rest.run('', () => void rest.spend(REST_LANE_MS));
}

/** Runs a task to its end. If the requester has gone, an RpcError is thrown in the task, so that it can clean up. */
export async function runTask<Result>(requester: Requester, task: Task<Result>): Promise<Result> {
  let last = await runFirstStep(requester, () => advance(task, FIRST_SLICE_MS));
  if (last.done === true) return last.value;
  const cancelFromMs = performance.now() + CANCEL_AFTER_MS;
  const hasGone = () => performance.now() >= cancelFromMs && requester.signal?.aborted;
  const leave = await lanes().admission.enter(requester.client ?? '');
  try {
    while (last.done !== true) {
      last = await runStep(requester, () =>
        hasGone() ? task.throw(RpcError.from(etcdErrors.canceled)) : advance(task, REST_LANE_MS),
      );
    }
    return last.value;
  } finally {
    leave();
  }
}

function advance<Result>(task: Task<Result>, forMs: number): IteratorResult<undefined, Result> {
  const untilMs = performance.now() + forMs;
  for (;;) {
    const step = task.next();
    if (step.done === true || performance.now() >= untilMs) return step;
  }
}

/** Repeats `step` for one slice of time, while it returns true. Returns whether there is more to do. */
export function forSlice(step: () => boolean): boolean {
  const untilMs = performance.now() + SLICE_MS;
  while (step()) if (performance.now() >= untilMs) return true;
  return false;
}

/** Repeats a step of the member's own work while it returns true, for one slice in each turn. */
export async function runInBackground(step: () => boolean): Promise<void> {
  while (forSlice(step)) await new Promise((resolve) => setImmediate(resolve));
}
