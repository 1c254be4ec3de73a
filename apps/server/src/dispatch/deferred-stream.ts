/** A stream whose caller is not identified yet: meanwhile the client's messages wait, up to a limit. */
import { etcdErrors, RpcError } from '@understudy/protocol';
import { runInBackground } from '@understudy/protocol/internal';
import type { StreamHandler, StreamSink } from '@understudy/rpc-server';

/** Most clients send few messages before the first answer; one with many leases renews all of them at once. */
const MAX_WAITING = 100_000;

export class DeferredStream implements StreamHandler {
  readonly #sink: StreamSink;
  #handler: StreamHandler | null = null;
  /** Null once the handler has all of them. */
  #waiting: object[] | null = [];
  #halfClosed = false;
  #over = false;

  constructor(sink: StreamSink, opening: Promise<StreamHandler>) {
    this.#sink = sink;
    // Also if the handler cannot take a message that has waited.
    opening.then((handler) => this.#opened(handler)).catch((error: unknown) => this.#fail(error));
  }

  onMessage(message: object): void {
    if (this.#over) return;
    if (this.#waiting === null) this.#handler?.onMessage(message);
    else if (this.#handler === null && this.#waiting.length >= MAX_WAITING) {
      this.#fail(RpcError.from(etcdErrors.tooManyRequests));
    } else this.#waiting.push(message);
  }

  onDrain(): void {
    this.#handler?.onDrain();
  }

  onHalfClose(): void {
    if (this.#waiting === null) this.#handler?.onHalfClose();
    else this.#halfClosed = true;
  }

  onClose(): void {
    this.#over = true;
    this.#waiting = null;
    this.#handler?.onClose();
  }

  async #opened(handler: StreamHandler): Promise<void> {
    if (this.#over) {
      handler.onClose();
      return;
    }
    this.#handler = handler;
    // More may be added meanwhile.
    const waiting = this.#waiting ?? [];
    let at = 0;
    // Not in a lane: they may be renewals.
    await runInBackground(() => {
      if (this.#over) return false;
      if (at < waiting.length) {
        handler.onMessage(waiting[at++] as object);
        return true;
      }
      this.#waiting = null;
      if (this.#halfClosed) handler.onHalfClose();
      return false;
    });
  }

  #fail(error: unknown): void {
    if (this.#over) return;
    this.#over = true;
    this.#waiting = null;
    this.#sink.end(error);
  }
}
