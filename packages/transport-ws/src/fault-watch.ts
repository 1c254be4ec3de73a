/**
 * Tracks why there is no connection to a peer, from the first failed dial to the next stream. Each cause is reported
 * once: when it has lasted longer than a restart takes, or at once if waiting cannot help. Pure; one for each peer.
 */

export interface PeerFault {
  /** The cause, in human-readable form. */
  readonly cause: string;
  /** Set if an HTTP server has answered with this status instead of an upgrade. */
  readonly httpStatus?: number;
  /** The time of the first failure, on the transport's clock. */
  readonly sinceMs: number;
}

type Failure = Omit<PeerFault, 'sinceMs'>;

/** The most causes reported for one fault: each URL of a peer may fail differently. */
const MAX_CAUSES = 4;

export class FaultWatch {
  readonly #patienceMs: number;
  #sinceMs: number | null = null;
  readonly #reported = new Set<string>();
  #failure: Failure = { cause: '' };

  constructor(patienceMs: number) {
    this.#patienceMs = patienceMs;
  }

  /** The current fault; null until one has been reported. */
  get fault(): PeerFault | null {
    return this.#sinceMs === null || this.#reported.size === 0 ? null : { ...this.#failure, sinceMs: this.#sinceMs };
  }

  /** Records a failure, and returns whether to report it now. `lasts` means that waiting cannot help. */
  failed(failure: Failure, nowMs: number, lasts: boolean): boolean {
    this.#sinceMs ??= nowMs;
    if (!lasts && nowMs - this.#sinceMs < this.#patienceMs) return false;
    this.#failure = failure;
    const { cause } = failure;
    if (this.#reported.has(cause) || this.#reported.size >= MAX_CAUSES) return false;
    this.#reported.add(cause);
    return true;
  }

  /** A stream has opened. Returns the reported fault that is over; null if none was reported. */
  connected(): PeerFault | null {
    const { fault } = this;
    this.#sinceMs = null;
    this.#reported.clear();
    return fault;
  }
}

/** The text of a dial's error. */
export function causeOf(error: unknown): string {
  if (error instanceof AggregateError) return [...new Set(error.errors.map(causeOf))].join('; ');
  if (!(error instanceof Error)) return String(error);
  // OpenSSL puts its text into `reason`; its message begins with an address that differs each time.
  return 'reason' in error && typeof error.reason === 'string' ? error.reason : error.message;
}
