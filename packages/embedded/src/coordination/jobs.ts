/** Jobs that run on one copy: every copy wakes at the due time, and the one whose claim succeeds runs it. */
import { AsyncLocalStorage } from 'node:async_hooks';
import { type ClientError, compare, op } from '@understudy/client';
import { atMost, linkSignals, onAbort, sleep, unlessAborted } from '@understudy/waiting';
import { wrong } from '../contracts/arguments.js';
import { ClusterError } from '../contracts/cluster-error.js';
import { Claim } from './claims.js';
import { type Context, endedBy, GRACE_MS, keyOf, REPEATABLE, RETRY_MS, stopped, UNGUARDED } from './context.js';
import { CutRuns } from './cut-runs.js';
import { Schedule } from './schedule.js';

export interface JobRun {
  /** The time for which the job runs; after an outage it is in the past. */
  readonly due: Date;
  /** Aborted when the job is stopped, or when `leave` has waited for `jobTimeoutMs`. */
  readonly signal: AbortSignal;
}

export interface CronOptions {
  /** Such as `Europe/Berlin`. Default `UTC`, and not the machine's, in which copies may differ. */
  readonly timezone?: string | undefined;
  /** If `leave` aborts a run, another copy runs it again with the same `due`. Default false. */
  readonly retryOnLeave?: boolean | undefined;
}

export interface Job {
  /** The next due time; null after `stop` or the end of the hold under which the job was made, or if there is none. */
  readonly next: Date | null;
  /** This copy claims no more times. Aborts the signal of a run, and waits up to 5 s for its end. */
  stop(): Promise<void>;
}

/** For `setRunCoordinator` of node-cron, or the option `runCoordinator` of a task. */
export interface RunCoordinator {
  shouldRun(key: string, ttlMs?: number): Promise<boolean>;
}

/** Timers do not follow a change of the system's time, so it is read again this often. */
const MAX_SLEEP_MS = 10_000;
/** How long an aborted run may take to end before it is handed over, so that `leave` still waits for the write. */
const HAND_OVER_MS = GRACE_MS - 2000;

export class CronJob implements Job {
  /** Resolves when the job claims no more times, and its last run has ended. */
  readonly ended: Promise<void>;
  readonly #context: Context;
  readonly #name: string;
  readonly #schedule: Schedule;
  readonly #work: (run: JobRun) => unknown;
  readonly #stop: ReturnType<typeof linkSignals>;
  readonly #cutRuns: CutRuns | undefined;
  #current: Promise<void> | undefined;

  constructor(
    context: Context,
    name: string,
    expression: string,
    work: (run: JobRun) => unknown,
    { timezone = 'UTC', retryOnLeave }: CronOptions,
  ) {
    this.#context = context;
    this.#name = name;
    this.#schedule = new Schedule(expression, timezone);
    this.#work = work;
    this.#stop = linkSignals(context.leaving);
    this.#cutRuns = retryOnLeave ? new CutRuns(context, name) : undefined;
    const holdSignal = context.keys.holdSignal();
    // Bound, so that the listeners of a run's signal stay guarded.
    const stop = AsyncLocalStorage.bind(() => this.#abort());
    const unlisten = onAbort(holdSignal, stop);
    if (holdSignal.aborted) stop();
    const close = (): void => {
      unlisten();
      this.#stop.unlink();
      this.#cutRuns?.close();
    };
    this.ended = context.track(this.#loop().finally(close));
  }

  get next(): Date | null {
    return this.#stop.signal.aborted ? null : this.#schedule.after(new Date());
  }

  /** The claim or run that is in progress. */
  get current(): Promise<void> | undefined {
    return this.#current;
  }

  stop(): Promise<void> {
    this.#abort();
    return atMost(GRACE_MS, this.ended);
  }

  #abort(): void {
    this.#stop.abort(stopped(`the job ${JSON.stringify(this.#name)}`));
  }

  async #loop(): Promise<void> {
    const { keys, logger, explain, draining } = this.#context;
    const { signal } = this.#stop;
    const startedAt = new Date();
    // All times up to this one are dealt with.
    let done: Date | undefined;
    // A claim whose outcome is not known stays, since it may have succeeded.
    let open: { due: Date; claim: Claim } | undefined;
    while (!signal.aborted && !draining.aborted) {
      try {
        if (this.#cutRuns?.isEmpty === false) {
          await this.#runIfClaimed(this.#cutRuns.take());
          continue;
        }
        done ??= await this.#scheduledSince(startedAt);
        const due = this.#schedule.latest(done, new Date());
        if (due === null) {
          const next = this.#schedule.after(done);
          if (next === null) return;
          await this.#sleepUntil(next);
          continue;
        }
        if (open?.due.getTime() !== due.getTime())
          open = { due, claim: new Claim(keys, keyOf('jobs', this.#name), due) };
        if (signal.aborted || draining.aborted) return;
        await this.#runIfClaimed(open.claim.make().then((isClaimed) => (isClaimed ? due : undefined)));
        done = due;
      } catch (error) {
        if (!signal.aborted) logger.warn({}, explain(`the job ${JSON.stringify(this.#name)} waits`, error).message);
        await sleep(RETRY_MS, signal);
      }
    }
  }

  async #sleepUntil(time: Date): Promise<void> {
    const ms = Math.min(MAX_SLEEP_MS, Math.max(1, time.getTime() - Date.now()));
    if (this.#cutRuns === undefined) await sleep(ms, this.#stop.signal);
    else if (this.#cutRuns.isEmpty) await this.#cutRuns.pause(ms, this.#stop.signal);
  }

  #runIfClaimed(claim: Promise<Date | undefined>): Promise<void> {
    this.#current = claim.then((due) => due && this.#run(due));
    return this.#current.finally(() => {
      this.#current = undefined;
    });
  }

  /** When this schedule last came into force. Earlier times were not missed. */
  async #scheduledSince(now: Date): Promise<Date> {
    const { keys } = this.#context;
    const { signal } = this.#stop;
    const prefix = `${keyOf('schedules', this.#name)}/`;
    const key = `${prefix}${this.#schedule.id}`;
    for (;;) {
      // The schedule in force is the one that was written last.
      const { kvs } = await keys.getAll(prefix, { sortBy: 'modify', order: 'descend', signal });
      const own = kvs.find((kv) => Buffer.from(kv.key).toString() === key);
      if (own !== undefined && own === kvs[0]) return new Date(own.text());
      const { succeeded } = await keys.txn(
        { compare: [compare.modRevision(key, '=', own?.modRevision ?? 0)], success: [op.put(key, now.toISOString())] },
        { ...REPEATABLE, ...UNGUARDED, signal },
      );
      if (succeeded) return now;
    }
  }

  async #run(due: Date): Promise<void> {
    // A signal for each run, so that the listeners of one end with it.
    const { signal, unlink } = linkSignals(this.#stop.signal);
    const { leaving, logger } = this.#context;
    const call = async (): Promise<unknown> => this.#work({ due: new Date(due), signal });
    const running = call().catch((err: unknown) => {
      if (!endedBy(signal, err)) logger.error({ err, name: this.#name, due }, 'a job has thrown');
    });
    await unlessAborted(running, signal).catch(() => (leaving.aborted ? this.#reportCut(due, running) : undefined));
    await running;
    unlink();
  }

  async #reportCut(due: Date, running: Promise<unknown>): Promise<void> {
    const { logger } = this.#context;
    const fields = { name: this.#name, due };
    const cut = `the job ${JSON.stringify(this.#name)}, due at ${due.toISOString()}, was aborted by leave()`;
    if (this.#cutRuns === undefined) {
      logger.warn(fields, `${cut} and is not repeated; raise jobTimeoutMs, or set retryOnLeave`);
      return;
    }
    await atMost(HAND_OVER_MS, running);
    await this.#cutRuns.add(due).then(
      () => logger.warn(fields, `${cut}; another copy will run it again`),
      (err: unknown) => logger.warn({ ...fields, err }, `${cut}, and could not be handed to another copy`),
    );
  }
}

/** It has no `onComplete`, since a claim is never released. */
export function runCoordinator({ keys, draining, explain }: Context): RunCoordinator {
  return {
    async shouldRun(key) {
      const [, name = '', time = ''] = /^(.*):(\d{4}-[\d-]+T[\d:.]+Z)$/s.exec(key) ?? [];
      const due = new Date(time);
      if (Number.isNaN(due.getTime()))
        throw wrong('the key', key, "as node-cron makes it: the task's name, ':', a time");
      if (draining.aborted) return false;
      return new Claim(keys, keyOf('node-cron', name), due).make().catch((error: ClientError) => {
        const what = `the task ${JSON.stringify(name)} was not claimed`;
        if (error.lostHold === undefined) throw explain(what, error);
        throw new ClusterError('lost', `${what}: the lock or leadership under which it was made has ended`, error);
      });
    },
  };
}
