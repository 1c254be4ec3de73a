/** What `join` returns. It checks the arguments; the parts in `coordination` do the work. */
import { AsyncLocalStorage } from 'node:async_hooks';
import { once, setMaxListeners } from 'node:events';
import { Client } from '@understudy/client';
import { atMost, linkSignals, sleep, unlessAborted } from '@understudy/waiting';
import {
  checkFunction,
  checkName,
  checkOptions,
  checkSignal,
  checkType,
  checkWhole,
  wrong,
} from './contracts/arguments.js';
import { ClusterError } from './contracts/cluster-error.js';
import type { GenerationEvent } from './contracts/generation.js';
import { DEFAULT_GONE_AFTER_MS, type ResolvedOptions } from './contracts/join-options.js';
import type { ClusterStatus } from './contracts/status.js';
import { type Context, GRACE_MS, PREFIX, RETRY_MS } from './coordination/context.js';
import {
  CronJob,
  type CronOptions,
  type Job,
  type JobRun,
  type RunCoordinator,
  runCoordinator,
} from './coordination/jobs.js';
import { encode } from './coordination/json.js';
import { type Leader, type LeadOptions, lead } from './coordination/leader.js';
import { LeasePool } from './coordination/lease-pool.js';
import { outsideLocks } from './coordination/lock-scopes.js';
import { type Hold, type LockOptions, Locks } from './coordination/locks.js';
import { NamedLocks, type TryLockResult } from './coordination/named-locks.js';
import { type SharedValue, WatchedValue } from './coordination/shared-value.js';
import { Tokens } from './coordination/tokens.js';
import { MemberLink } from './link/member-link.js';

export interface ValueOptions {
  /** Ends the wait for the first read. */
  readonly signal?: AbortSignal | undefined;
}

export interface LeaveOptions {
  /** This copy will not come back, so it hands over its vote. With temporary data it always does. */
  readonly forGood?: boolean | undefined;
  /** How long running jobs may take to finish before their signals are aborted. Default 5,000. */
  readonly jobTimeoutMs?: number | undefined;
}

export interface RecoverOptions {
  /** If the cluster of this copy waits beside another, it gives up all its data and joins that one. Default false. */
  readonly yield?: boolean | undefined;
  /** Withdraws the request, and ends the wait with its reason. Without it, the call fails after `goneAfterMs` plus 60 s. */
  readonly signal?: AbortSignal | undefined;
}

const RECOVER_MS = 60_000;
const DEFAULT_JOB_TIMEOUT_MS = 5000;
const MAX_JOB_TIMEOUT_MS = 86_400_000;

export class Cluster implements AsyncDisposable {
  /** The whole client, through this copy's member. `leave` closes it. The keys under `embedded/` are this package's. */
  readonly client: Client;
  /** Makes node-cron's `distributed` tasks run on one copy: `cron.setRunCoordinator(cluster.runCoordinator)`. */
  readonly runCoordinator: RunCoordinator;
  readonly #link: MemberLink;
  readonly #context: Context;
  readonly #leases: LeasePool;
  readonly #locks: Locks;
  readonly #namedLocks: NamedLocks;
  readonly #jobs = new Map<string, CronJob>();
  readonly #values = new Map<string, WatchedValue<unknown>>();
  /** What `leave` waits for. */
  readonly #work = new Set<Promise<unknown>>();
  readonly #draining = new AbortController();
  readonly #leaving = new AbortController();
  readonly #recoverMs: number;
  /** Changes of the cluster whose tokens may still be above those of the present one. */
  #unsettled = 0;
  #left: Promise<void> | undefined;

  /** For `join`. */
  static async start(program: string, options: ResolvedOptions): Promise<Cluster> {
    const link = new MemberLink(program, options);
    await link.start();
    return new Cluster(link, options);
  }

  private constructor(link: MemberLink, { member, timeoutMs, logger }: ResolvedOptions) {
    this.#link = link;
    // There is one endpoint, which passes calls on in every role.
    const options = { timeoutMs, excludeLearners: false, followLeader: false, backoffMaxMs: 500, keepAliveMs: 2000 };
    this.client = new Client({ endpoints: [link.folder.clientUrl] }, options);
    setMaxListeners(0, this.#leaving.signal);
    this.#context = {
      keys: this.client.namespace(PREFIX),
      logger,
      timeoutMs,
      draining: this.#draining.signal,
      leaving: this.#leaving.signal,
      track: (work) => this.#track(work),
      explain: (what, error) => this.#explain(what, error),
    };
    const tokens = new Tokens(this.#context);
    this.#leases = new LeasePool(this.#context, tokens, (id, ttlSeconds) => link.noteLease(id, ttlSeconds));
    this.#locks = new Locks(this.#context, this.#leases, tokens);
    this.#namedLocks = new NamedLocks(this.#locks, this.#leaving.signal);
    this.runCoordinator = runCoordinator(this.#context);
    this.#recoverMs = (member.goneAfterMs ?? DEFAULT_GONE_AFTER_MS) + RECOVER_MS;
    link.on('generation', ({ cause, clusterId, formerClusterId }) => {
      if (cause === 'clusters-met') tokens.leaveRival();
      if (clusterId === formerClusterId) tokens.leaveClone();
      // The other copies do not know this one's tokens.
      void this.#settle(tokens);
      for (const value of this.#values.values()) value.readAgain();
    });
  }

  /** The cluster works from this copy, and a rollout may stop the next one: the answer for a readiness probe. */
  get ready(): boolean {
    return this.status().ready;
  }

  /** From memory. */
  status(): ClusterStatus {
    const { status } = this.#link;
    if (this.#draining.signal.aborted) return { ...status, ready: false, reason: 'this copy leaves' };
    if (!status.ready || this.#unsettled === 0) return status;
    return { ...status, ready: false, reason: 'this copy is raising the tokens above those of its former cluster' };
  }

  /** Resolves when `ready` is true. @throws ClusterError `stopped`, or the reason of the signal */
  async whenReady(options: { readonly signal?: AbortSignal | undefined } = {}): Promise<void> {
    checkSignal(checkOptions('whenReady', options, ['signal']).signal);
    const { signal, unlink } = linkSignals(this.#leaving.signal, options.signal);
    while (!this.ready && !signal.aborted) await once(this.#link, 'status', { signal }).catch(() => undefined);
    unlink();
    signal.throwIfAborted();
  }

  /**
   * Calls back when this copy begins to work with another cluster, which may lack data; and once for the last such event,
   * if there was one. Returns a function that ends this.
   */
  onGeneration(listener: (event: GenerationEvent) => unknown): () => void {
    checkFunction('the argument of onGeneration', listener);
    const bound = AsyncLocalStorage.bind(listener);
    const tell = (event: GenerationEvent): void => {
      Promise.resolve(event)
        .then(bound)
        .catch((err: unknown) => this.#context.logger.error({ err }, 'the listener of onGeneration has thrown'));
    };
    const { generation } = this.#link.status;
    if (generation !== undefined) tell(generation);
    this.#link.on('generation', tell);
    return () => void this.#link.off('generation', tell);
  }

  /**
   * While this call waits, the copies may start a new generation, which may lose data. If the cluster of this copy waits
   * beside another that takes precedence, the call is refused unless it has `yield`. Resolves when this copy is ready.
   *
   * @throws ClusterError `unavailable`, which says what is missing, or `stopped`; or the reason of the signal
   */
  async recover(options: RecoverOptions = {}): Promise<void> {
    checkSignal(checkOptions('recover', options, ['signal', 'yield']).signal);
    checkType('yield', options.yield, 'boolean');
    options.signal?.throwIfAborted();
    const wait = linkSignals(options.signal ?? AbortSignal.timeout(this.#recoverMs));
    const { signal } = wait;
    let refusal: ClusterError | undefined;
    const refuse = (reason: string): void => {
      refusal = new ClusterError('unavailable', `recover() has changed nothing: ${reason}`);
      wait.abort();
    };
    const withdraw = this.#link.requestRecovery({ mayYield: options.yield ?? false, refuse });
    try {
      // `ready` may be from before the failure.
      do await this.whenReady({ signal });
      while (!(await this.#hasMajority(signal)));
    } catch (error) {
      throw refusal ?? (options.signal?.aborted ? error : this.#explain('the cluster has not recovered', error));
    } finally {
      withdraw();
      wait.unlink();
    }
  }

  /**
   * Waits for the lock, calls `work`, and releases the lock when that has settled. The callers of one process are served
   * in order. A request that has waited a whole TTL behind the callback that started it gets `invalid-argument`.
   *
   * Writes of values and of `client` from `work`, and from what it starts, take effect only while the lock is held. After
   * a confirmed release they are ordinary writes.
   *
   * @throws ClusterError `unavailable`, `stopped` or `invalid-argument`; the reason of the signal; or what `work` throws
   */
  async lock<T>(name: string, work: (hold: Hold) => T, options: LockOptions = {}): Promise<Awaited<T>> {
    this.#checkLock('lock', name, work, options);
    return await this.#track(this.#namedLocks.run(name, work, options));
  }

  /** Like `lock`, but does not call `work` if another caller holds the lock or waits for it. */
  async tryLock<T>(
    name: string,
    work: (hold: Hold) => T,
    options: LockOptions = {},
  ): Promise<TryLockResult<Awaited<T>>> {
    this.#checkLock('tryLock', name, work, options);
    return await this.#track(this.#namedLocks.runIfFree(name, work, options));
  }

  /**
   * Calls `work` each time that this copy becomes the leader of `name`. It leads until the signal is aborted, also if
   * `work` returns. If `work` throws, the error is logged, and the copy steps down and stands again. Its writes are
   * guarded as those under a lock are, and stay refused after the end of that term.
   */
  lead(name: string, work: (hold: Hold) => unknown, options: LeadOptions = {}): Leader {
    this.#checkCall('lead', name, work);
    checkWhole('ttlSeconds', checkOptions('lead', options, ['ttlSeconds']).ttlSeconds, 2, 3600);
    return outsideLocks(() => lead(this.#context, this.#locks, name, work, options));
  }

  /**
   * Calls `work` on one of the copies at each time of the expression, which may begin with a field for seconds. Each time
   * is claimed once: if the copy dies or `work` throws, that run is not repeated. After an outage, the latest time runs.
   * A job that was made under a lock or a leadership stops when that ends, except by a lock's confirmed release.
   */
  cron(name: string, expression: string, work: (run: JobRun) => unknown, options: CronOptions = {}): Job {
    this.#checkCall('cron', name, work);
    checkType('timezone', checkOptions('cron', options, ['timezone', 'retryOnLeave']).timezone, 'string');
    checkType('retryOnLeave', options.retryOnLeave, 'boolean');
    if (this.#jobs.get(name)?.next) throw wrong('the name of a job', name, 'one that no other job of this copy has');
    const job = outsideLocks(() => new CronJob(this.#context, name, expression, work, options));
    this.#jobs.set(name, job);
    const forget = (): void => {
      if (this.#jobs.get(name) === job) this.#jobs.delete(name);
    };
    job.ended.then(forget, forget);
    return job;
  }

  /**
   * Resolves when the value was read, unless `signal` ends the wait. It is `initial` until a copy changes it. A second call
   * with the same name returns the same object.
   */
  async value<T>(name: string, initial: T, options: ValueOptions = {}): Promise<SharedValue<T>> {
    checkSignal(checkOptions('value', options, ['signal']).signal);
    checkName('the name of a value', name);
    const text = encode(`the initial state of the value ${JSON.stringify(name)}`, initial);
    this.#leaving.signal.throwIfAborted();
    const value = this.#values.get(name) ?? new WatchedValue(this.#context, name, text);
    this.#values.set(name, value);
    return (await unlessAborted(
      outsideLocks(() => value.open()),
      options.signal,
    )) as SharedValue<T>;
  }

  /** This process stops following the value, and its object refuses updates. The stored value stays. */
  closeValue(name: string): void {
    checkName('the name of a value', name);
    this.#values.get(name)?.close();
    this.#values.delete(name);
  }

  /**
   * Lets running jobs finish. Then aborts the signals of all callbacks, waits up to 5 s for them, and ends the member. The lock
   * of a callback that still runs is kept until its TTL is over.
   *
   * With temporary data, the member first hands its vote and data over. Afterwards nothing of this package keeps the
   * process alive.
   */
  leave(options: LeaveOptions = {}): Promise<void> {
    const { forGood = false, jobTimeoutMs } = checkOptions('leave', options, ['forGood', 'jobTimeoutMs']);
    checkWhole('jobTimeoutMs', jobTimeoutMs, 0, MAX_JOB_TIMEOUT_MS);
    checkType('forGood', forGood, 'boolean');
    this.#left ??= this.#leave(forGood, jobTimeoutMs ?? DEFAULT_JOB_TIMEOUT_MS);
    return this.#left;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.leave();
  }

  async #leave(forGood: boolean, jobTimeoutMs: number): Promise<void> {
    this.#draining.abort();
    // Locks and values keep working meanwhile, since the jobs may need them.
    const runs = [...this.#jobs.values()].flatMap((job) => job.current ?? []);
    if (runs.length > 0) await atMost(jobTimeoutMs, Promise.allSettled(runs));
    this.#leaving.abort(new ClusterError('stopped', 'this copy has left the cluster'));
    await atMost(GRACE_MS, this.#idle());
    await this.#leases.close();
    await this.client.close();
    await this.#link.leave(forGood);
  }

  async #settle(tokens: Tokens): Promise<void> {
    this.#unsettled += 1;
    await tokens.settle();
    this.#unsettled -= 1;
    // Wakes `whenReady`.
    this.#link.emit('status');
  }

  async #hasMajority(signal: AbortSignal): Promise<boolean> {
    try {
      await this.client.get(PREFIX, { signal });
      return this.ready;
    } catch {
      await sleep(RETRY_MS, signal);
      return false;
    }
  }

  async #idle(): Promise<void> {
    while (this.#work.size > 0) await Promise.allSettled(this.#work);
  }

  #checkCall(call: string, name: string, work: unknown): void {
    checkName(`the name for ${call}`, name);
    checkFunction(`the callback of ${call}`, work);
    this.#leaving.signal.throwIfAborted();
  }

  #checkLock(call: string, name: string, work: unknown, options: LockOptions): void {
    this.#checkCall(call, name, work);
    checkSignal(checkOptions(call, options, ['ttlSeconds', 'signal']).signal);
    checkWhole('ttlSeconds', options.ttlSeconds, 2, 3600);
  }

  #track<T>(work: Promise<T>): Promise<T> {
    const forget = (): void => void this.#work.delete(work);
    this.#work.add(work);
    work.then(forget, forget);
    return work;
  }

  #explain(what: string, error: unknown): ClusterError {
    if (this.#leaving.signal.aborted)
      return new ClusterError('stopped', `${what}: this copy has left the cluster`, error);
    const { reason } = this.#link.status;
    const state = reason === null ? '' : `; this copy is not ready: ${reason}`;
    return new ClusterError('unavailable', `${what}: ${(error as Error).message}${state}`, error);
  }
}
