/**
 * Limits the calls that a member has forwarded and that have no answer yet. Further calls are queued, since refused ones
 * would all retry at the same time. A call whose caller has gone leaves the queue and is never forwarded.
 */
import { etcdErrors, RpcError } from '@understudy/protocol';
import type { Call } from '@understudy/rpc-server';

/** A leader answers 1024 calls at a time, of all members. */
const SLOTS = 200;
const MAX_QUEUED = 500_000;
/** Signals are polled: many calls may share one, and adding a listener takes time linear in their number. */
const SWEEP_MS = 100;

interface QueuedCall {
  readonly signal: AbortSignal | undefined;
  readonly deadlineMs: number;
  readonly resolve: () => void;
  readonly reject: (error: RpcError) => void;
}

export class CallSlots {
  #used = 0;
  /** In order of arrival. Empty unless all slots are used. */
  readonly #queue = new Set<QueuedCall>();
  #sweeper: NodeJS.Timeout | undefined;

  constructor(private readonly slots = SLOTS) {}

  /** If it resolves, call `release` afterwards. Throws RpcError. */
  async acquire(call: Call): Promise<void> {
    if (this.#used < this.slots) {
      this.#used += 1;
      return;
    }
    if (this.#queue.size >= MAX_QUEUED) throw RpcError.from(etcdErrors.tooManyRequests);
    this.#sweeper ??= setInterval(() => {
      const nowMs = performance.now();
      for (const queued of this.#queue) this.#dropIfAbandoned(queued, nowMs);
    }, SWEEP_MS);
    const deadlineMs = performance.now() + (call.timeoutMs ?? Number.POSITIVE_INFINITY);
    return new Promise((resolve, reject) => this.#queue.add({ signal: call.signal, deadlineMs, resolve, reject }));
  }

  release(): void {
    for (const queued of this.#queue) {
      if (this.#dropIfAbandoned(queued, performance.now())) continue;
      this.#queue.delete(queued);
      queued.resolve();
      return;
    }
    this.#used -= 1;
    clearInterval(this.#sweeper);
    this.#sweeper = undefined;
  }

  #dropIfAbandoned(queued: QueuedCall, nowMs: number): boolean {
    const isLate = nowMs >= queued.deadlineMs;
    if (!isLate && !queued.signal?.aborted) return false;
    this.#queue.delete(queued);
    queued.reject(RpcError.from(isLate ? etcdErrors.deadlineExceeded : etcdErrors.canceled));
    return true;
  }
}
