/** A stream whose caller is not identified yet: meanwhile the client's messages wait, and count in the memory budget. */
import type { MethodDescriptor } from '@understudy/protocol';
import { runInBackground } from '@understudy/protocol/internal';
import type { Call, StreamHandler, StreamSink } from '@understudy/rpc-server';

/** What a decoded message takes beside its encoded length. */
const MESSAGE_BYTES = 400;

/** The stream as its transport has opened it. */
export interface OpenedStream {
  readonly method: MethodDescriptor;
  readonly sink: StreamSink;
  readonly call: Pick<Call, 'memory'>;
}

export class DeferredStream implements StreamHandler {
  readonly #stream: OpenedStream;
  #handler: StreamHandler | null = null;
  /** Null once the handler has all of them. */
  #waiting: object[] | null = [];
  #waitingBytes = 0;
  #halfClosed = false;
  #over = false;

  constructor(stream: OpenedStream, opening: Promise<StreamHandler>) {
    this.#stream = stream;
    // Also if the handler cannot take a message that has waited.
    opening.then((handler) => this.#opened(handler)).catch((error: unknown) => this.#fail(error));
  }

  onMessage(message: object): void {
    if (this.#over) return;
    if (this.#waiting === null) {
      this.#handler?.onMessage(message);
      return;
    }
    const { method, call } = this.#stream;
    const bytes = MESSAGE_BYTES + method.input.sizeOf(message);
    this.#waiting.push(message);
    this.#waitingBytes += bytes;
    call.memory?.queue(bytes);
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
      this.#stream.call.memory?.queue(-this.#waitingBytes);
      if (this.#halfClosed) handler.onHalfClose();
      return false;
    });
  }

  #fail(error: unknown): void {
    if (this.#over) return;
    this.#over = true;
    this.#waiting = null;
    this.#stream.sink.end(error);
  }
}
