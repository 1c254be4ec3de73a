/**
 * Takes this member's renewals to the leader, which may be this member: those of one turn as one set of ids. A renewal
 * never joins a batch that is already sent, whose confirmation may be older than the request. In a new term it is sent
 * again without waiting for the former leader, and the first answer counts.
 */
import { etcdErrors, type LeaseKeepAliveResponse, RpcError } from '@understudy/protocol';
import { type LeaderCalls, leaderWaitMs, mayRetry } from '../dispatch/leader-calls.js';
import { errorForReason } from '../member/errors.js';
import { FORWARDED_RENEWAL, Outcome, type WithBatch } from './forwarded-renewal.js';
import { type RenewalDeps, renewBatch } from './renew-batch.js';

/** How often renewals are retried, and dropped if their caller has gone. */
const SWEEP_MS = 50;
/** Beyond this many unanswered batches, one is sent per sweep: a long link makes batches larger, not the queue longer. */
const EAGER_BATCHES = 4;
const MAX_BATCH_RENEWALS = 10_000;
const MAX_RENEWALS = 500_000;
const UNSENT = -1;
// Shared, since a stack trace for each renewal would add load just when the member is overloaded.
const CANCELED = RpcError.from(etcdErrors.canceled);
const TIMED_OUT = RpcError.from(etcdErrors.timeout);

interface Renewal {
  readonly id: bigint;
  readonly signal: AbortSignal | undefined;
  readonly retryUntilMs: number;
  readonly resolve: (response: LeaseKeepAliveResponse) => void;
  readonly reject: (error: unknown) => void;
  /** The term of its latest attempt; UNSENT if there is none, or if that has failed. */
  term: number;
}

export class RenewalQueue {
  readonly #deps: RenewalDeps;
  readonly #calls: LeaderCalls;
  /** All renewals without an answer. */
  readonly #open = new Set<Renewal>();
  /** Those of them that go into the next batches. */
  readonly #due = new Set<Renewal>();
  #batchesInFlight = 0;
  #isScheduled = false;
  /** Runs while any renewal is open. */
  #sweeper: NodeJS.Timeout | undefined;

  constructor(deps: RenewalDeps, calls: LeaderCalls) {
    this.#deps = deps;
    this.#calls = calls;
  }

  /** The TTL is 0 if the lease does not exist, as in etcd. Throws RpcError. */
  renew(id: bigint, signal?: AbortSignal): Promise<LeaseKeepAliveResponse> {
    return new Promise((resolve, reject) => {
      if (this.#open.size >= MAX_RENEWALS) throw RpcError.from(etcdErrors.tooManyRequests);
      const retryUntilMs = performance.now() + leaderWaitMs(this.#deps.member);
      const renewal = { id, signal, retryUntilMs, resolve, reject, term: UNSENT };
      this.#open.add(renewal);
      this.#due.add(renewal);
      this.#sweeper ??= setInterval(() => this.#sweep(), SWEEP_MS);
      this.#schedule();
    });
  }

  #schedule(): void {
    if (this.#isScheduled || this.#due.size === 0 || this.#batchesInFlight >= EAGER_BATCHES) return;
    this.#isScheduled = true;
    setImmediate(() => {
      this.#isScheduled = false;
      this.#flush();
    });
  }

  #sweep(): void {
    const { term } = this.#deps.member.node;
    for (const renewal of this.#open) {
      if (!this.#dropIfAbandoned(renewal) && renewal.term !== term) this.#due.add(renewal);
    }
    this.#flush();
  }

  #flush(): void {
    const { term } = this.#deps.member.node;
    const renewals: Renewal[] = [];
    for (const renewal of this.#due) {
      if (this.#dropIfAbandoned(renewal)) continue;
      this.#due.delete(renewal);
      renewal.term = term;
      if (renewals.push(renewal) === MAX_BATCH_RENEWALS) break;
    }
    if (renewals.length > 0) void this.#sendBatch(renewals, term);
    this.#schedule();
  }

  async #sendBatch(renewals: readonly Renewal[], term: number): Promise<void> {
    const positions = new Map<bigint, number>();
    for (const { id } of renewals) if (!positions.has(id)) positions.set(id, positions.size);
    this.#batchesInFlight += 1;
    try {
      const { header, batch } = await this.#askLeader(BigInt64Array.from(positions.keys()));
      for (const renewal of renewals) {
        const ttl = Number(batch[positions.get(renewal.id) as number]);
        if (ttl >= Outcome.gone) this.#answer(renewal, { header, id: renewal.id, ttl });
        else this.#retryOrFail(renewal, term, ttl === Outcome.corrupt ? errorForReason('corrupt') : TIMED_OUT);
      }
    } catch (error) {
      for (const renewal of renewals) this.#retryOrFail(renewal, term, error);
    } finally {
      this.#batchesInFlight -= 1;
      this.#schedule();
    }
  }

  #askLeader(batch: BigInt64Array): Promise<WithBatch<LeaseKeepAliveResponse>> {
    const { member } = this.#deps;
    if (member.node.isLeader) return renewBatch(this.#deps, batch);
    if (member.node.leader === 0) throw RpcError.from(etcdErrors.noLeader);
    return this.#calls.ask(member.node.leader, FORWARDED_RENEWAL, { id: 0n, batch }, leaderWaitMs(member));
  }

  #answer(renewal: Renewal, response: LeaseKeepAliveResponse): void {
    this.#close(renewal);
    renewal.resolve(response);
  }

  #retryOrFail(renewal: Renewal, term: number, error: unknown): void {
    // A later attempt is under way.
    if (renewal.term !== term) return;
    renewal.term = UNSENT;
    if (performance.now() < renewal.retryUntilMs && mayRetry(error, true)) return;
    this.#close(renewal);
    renewal.reject(error);
  }

  #dropIfAbandoned(renewal: Renewal): boolean {
    if (!renewal.signal?.aborted) return false;
    this.#close(renewal);
    renewal.reject(CANCELED);
    return true;
  }

  #close(renewal: Renewal): void {
    this.#open.delete(renewal);
    this.#due.delete(renewal);
    if (this.#open.size > 0) return;
    clearInterval(this.#sweeper);
    this.#sweeper = undefined;
  }
}
