/** A server stream: one request, and answers as fast as the client takes them. */

import type { TypedStreamHandler } from '@understudy/rpc-server';
import { withTimeout } from '@understudy/waiting';

export interface AnswerSink<Answer> {
  send(message: Answer): boolean;
  end(error?: unknown): void;
}

export class AnswerStream<Request extends object, Answer> implements TypedStreamHandler<Request> {
  readonly #sink: AnswerSink<Answer>;
  readonly #answer: (request: Request, stream: AnswerStream<Request, Answer>) => Promise<void>;
  #begun = false;
  #closed = false;
  /** Resolves the promise of `drained`; null if nothing waits. */
  #resume: (() => void) | null = null;

  /** `answer` sends all answers; the stream ends when it resolves, or with the error that it rejects with. */
  constructor(
    sink: AnswerSink<Answer>,
    answer: (request: Request, stream: AnswerStream<Request, Answer>) => Promise<void>,
  ) {
    this.#sink = sink;
    this.#answer = answer;
  }

  /** The client has gone, or the stream has ended: nothing is sent any more. */
  get closed(): boolean {
    return this.#closed;
  }

  /** False if the client must first read what was already sent: see `drained`. */
  send(message: Answer): boolean {
    return this.#closed || this.#sink.send(message);
  }

  /** Resolves when more may be sent, or the stream is closed; with false if that takes longer than `timeoutMs`. */
  async drained(timeoutMs?: number): Promise<boolean> {
    if (this.#closed) return true;
    const resumed = new Promise<boolean>((resolve) => {
      this.#resume = () => resolve(true);
    });
    return withTimeout(resumed, timeoutMs, () => false);
  }

  onMessage(request: Request): void {
    if (this.#begun) return;
    this.#begun = true;
    this.#answer(request, this).then(
      () => this.#end(undefined),
      (error: unknown) => this.#end(error),
    );
  }

  onDrain(): void {
    this.#wake();
  }

  onHalfClose(): void {
    // A client sends one request and no more.
  }

  onClose(): void {
    this.#closed = true;
    this.#wake();
  }

  #wake(): void {
    const resume = this.#resume;
    this.#resume = null;
    resume?.();
  }

  #end(error: unknown): void {
    if (this.#closed) return;
    this.#closed = true;
    this.#sink.end(error);
  }
}
