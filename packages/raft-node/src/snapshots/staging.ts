/** The staging of one received snapshot. A newer offer can end it while it waits for a sender that has gone silent. */
import { RaftNodeError } from '../contracts/errors.js';

export class Staging<Staged> {
  readonly result: Promise<Staged>;
  #failure: Error | null = null;
  /** Ends the present wait for a chunk. */
  #interrupt: (error: Error) => void = () => undefined;

  constructor(chunks: AsyncIterable<Uint8Array>, stage: (chunks: AsyncIterable<Uint8Array>) => Promise<Staged>) {
    this.result = stage(this.#read(chunks[Symbol.asyncIterator]()));
  }

  /** `result` then rejects, unless the last chunk has arrived. */
  abandon(): void {
    this.#failure = new RaftNodeError('snapshot-refused', 'a newer snapshot replaces this one');
    this.#interrupt(this.#failure);
  }

  async *#read(source: AsyncIterator<Uint8Array>): AsyncGenerator<Uint8Array> {
    try {
      for (;;) {
        const next = await new Promise<IteratorResult<Uint8Array>>((resolve, reject) => {
          if (this.#failure !== null) return reject(this.#failure);
          this.#interrupt = reject;
          source.next().then(resolve, reject);
        });
        if (next.done === true) return;
        yield next.value;
      }
    } finally {
      // Not awaited: a source that hangs in next() would hang in return() too.
      source.return?.().catch(() => undefined);
    }
  }
}
