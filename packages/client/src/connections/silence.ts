// Decides from the received bytes whether the server still answers. Pure: it is called at a fixed interval and counts
// the calls, so that a pause of this process does not count as silence. Every byte counts, also one of a long answer
// that is still arriving.

/** The state of a connection at one call. */
export interface Signs {
  /** Bytes received so far. */
  readonly bytesRead: number;
  readonly pendingCalls: number;
  /** Calls wait for an answer, so a silence is detected sooner. */
  readonly waiting: boolean;
}

export type Verdict = 'alive' | 'ping' | 'dead';

/** The time between two calls, or less if `keepAliveMs` is less. */
export const CHECK_INTERVAL_MS = 500;
// The allowed silence while calls wait for an answer, before a ping and again after it.
const WAITING_MS = 1000;
// A large request must arrive before an answer can come. The link's speed is unknown, so a slow one is assumed for
// everything beyond this size.
const FREE_BYTES = 256 * 1024;
const SLOW_BYTES_PER_MS = 150;
// A ping also queues behind the calls that were sent before it.
const FREE_CALLS = 64;
const SLOW_CALL_MS = 10;

export class Silence {
  private readonly keepAliveMs: number;
  private readonly intervalMs: number;
  private readonly timeoutMs: number;
  private bytesRead = -1;
  private silentMs = 0;
  // since the ping; undefined if there was none since the last byte
  private pingedMs: number | undefined = undefined;

  /** Large requests may be on their way for `timeoutMs`, if that is more than two `keepAliveMs`. */
  constructor(keepAliveMs: number, timeoutMs: number) {
    this.timeoutMs = timeoutMs;
    this.keepAliveMs = keepAliveMs;
    this.intervalMs = Math.min(CHECK_INTERVAL_MS, keepAliveMs);
  }

  /** `pendingBytes` is the size of the requests that have no answer. */
  check({ bytesRead, pendingBytes, pendingCalls, waiting }: Signs & { readonly pendingBytes: number }): Verdict {
    if (bytesRead !== this.bytesRead) {
      this.bytesRead = bytesRead;
      this.silentMs = 0;
      this.pingedMs = undefined;
      return 'alive';
    }
    this.silentMs += this.intervalMs;
    const patienceMs = waiting ? Math.min(WAITING_MS, this.keepAliveMs) : this.keepAliveMs;
    if (this.pingedMs === undefined) {
      if (this.silentMs < patienceMs) return 'alive';
      this.pingedMs = 0;
      return 'ping';
    }
    this.pingedMs += this.intervalMs;
    const travelMs = Math.max(0, pendingBytes - FREE_BYTES) / SLOW_BYTES_PER_MS;
    const queuedMs = Math.max(0, pendingCalls - FREE_CALLS) * SLOW_CALL_MS;
    const longestMs = Math.max(2 * this.keepAliveMs, Math.min(travelMs, this.timeoutMs));
    return this.pingedMs < Math.min(patienceMs + travelMs + queuedMs, longestMs) ? 'alive' : 'dead';
  }
}
