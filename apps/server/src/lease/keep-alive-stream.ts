/**
 * The stream of Lease.LeaseKeepAlive. Answers are sent in the order of the requests. One renewal always runs; further ones
 * run beside it while the budget has memory for them, and otherwise wait as bare requests.
 */
import type { LeaseKeepAliveRequest, LeaseKeepAliveResponse } from '@understudy/protocol';
import { FairQueue } from '@understudy/protocol/internal';
import type { CallMemory, TypedStreamHandler } from '@understudy/rpc-server';

/** The promises and frames of a running renewal. */
const RUNNING_BYTES = 2000;
const WAITING_BYTES = 80;

type KeepAlive = (request: LeaseKeepAliveRequest, signal: AbortSignal) => Promise<LeaseKeepAliveResponse>;

interface Sink {
  send(message: LeaseKeepAliveResponse): boolean;
  end(error?: unknown): void;
}

export class KeepAliveStream implements TypedStreamHandler<LeaseKeepAliveRequest> {
  readonly #sink: Sink;
  readonly #memory: CallMemory | undefined;
  readonly #keepAlive: KeepAlive;
  /** Aborted when the stream has ended. */
  readonly #gone = new AbortController();
  /** It has one owner, and is empty unless a renewal runs. */
  readonly #waiting = new FairQueue<LeaseKeepAliveRequest>();
  #running = 0;
  #answers: Promise<void> = Promise.resolve();
  #isHalfClosed = false;

  constructor(sink: Sink, memory: CallMemory | undefined, keepAlive: KeepAlive) {
    this.#sink = sink;
    this.#memory = memory;
    this.#keepAlive = keepAlive;
  }

  onMessage(request: LeaseKeepAliveRequest): void {
    if (this.#waiting.size === 0 && this.#takeMemory()) {
      this.#start(request);
      return;
    }
    this.#waiting.add('', request);
    this.#memory?.queue(WAITING_BYTES);
  }

  onDrain(): void {
    // Answers are small, and there is one per request, so no back-pressure is needed.
  }

  onHalfClose(): void {
    this.#isHalfClosed = true;
    if (this.#running === 0) this.#finish(undefined);
  }

  onClose(): void {
    this.#gone.abort();
  }

  #takeMemory(): boolean {
    return this.#running === 0 || this.#memory?.take(RUNNING_BYTES) !== false;
  }

  #start(request: LeaseKeepAliveRequest): void {
    this.#running += 1;
    const asked = this.#keepAlive(request, this.#gone.signal);
    // Awaited below, in order; until then a refusal must not count as unhandled.
    asked.catch(() => undefined);
    this.#answers = this.#answers.then(async () => {
      try {
        this.#answered(await asked);
      } catch (error) {
        this.#finish(error);
      }
    });
  }

  #answered(answer: LeaseKeepAliveResponse): void {
    if (this.#gone.signal.aborted) return;
    this.#sink.send(answer);
    this.#running -= 1;
    if (this.#running > 0) this.#memory?.give(RUNNING_BYTES);
    while (this.#waiting.size > 0 && this.#takeMemory()) {
      this.#start(this.#waiting.take() as LeaseKeepAliveRequest);
      this.#memory?.queue(-WAITING_BYTES);
    }
    if (this.#isHalfClosed && this.#running === 0) this.#finish(undefined);
  }

  #finish(error: unknown): void {
    if (this.#gone.signal.aborted) return;
    this.onClose();
    this.#sink.end(error);
  }
}
