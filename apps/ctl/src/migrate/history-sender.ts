// Sends changes to the target in steps of a limited size, and leaves out those that it has. The next step is filled
// while the last one is under way.
import type { MigratedChange } from '@understudy/protocol';
import type { Target } from './target.js';

/** A step is applied in one turn of a member's event loop. */
const MAX_CHANGES = 2000;
const MAX_BYTES = 512 * 1024;
/** Of a change, beside its key and its value. */
const CHANGE_BYTES = 64;

export class HistorySender {
  /** Sent with each step; see `MigratedHistory`. */
  compactRevision = 0;
  bumpRevision = 0;
  readonly #target: Target;
  readonly #maxBytes: number;
  /** The lowest position that is neither in the target nor on its way. */
  #next: { readonly revision: number; readonly sub: number };
  #changes: MigratedChange[] = [];
  #bytes = 0;
  #sending: Promise<void> = Promise.resolve();

  constructor(target: Target) {
    this.#target = target;
    this.#maxBytes = Math.min(MAX_BYTES, target.maxRequestBytes / 2);
    this.#next = { revision: target.position.revision + 1, sub: target.position.nextSub };
  }

  async add(changes: Iterable<MigratedChange>): Promise<void> {
    for (const change of changes) {
      const { modRevision: revision, sub, key, value } = change;
      if (revision < this.#next.revision || (revision === this.#next.revision && sub < this.#next.sub)) continue;
      const bytes = CHANGE_BYTES + key.length + value.length;
      const isFull = this.#changes.length === MAX_CHANGES || this.#bytes + bytes > this.#maxBytes;
      if (isFull && this.#changes.length > 0) await this.#send(0);
      this.#changes.push(change);
      this.#bytes += bytes;
      this.#next = { revision, sub: sub + 1 };
    }
  }

  /** Resolves when the target has all that was added, which makes every revision up to `wholeRevision` whole. */
  async finish(wholeRevision: number): Promise<void> {
    await this.#send(wholeRevision);
    await this.#sending;
  }

  async #send(wholeRevision: number): Promise<void> {
    const { compactRevision, bumpRevision } = this;
    const history = { changes: this.#changes, wholeRevision, compactRevision, bumpRevision };
    [this.#changes, this.#bytes] = [[], 0];
    await this.#sending;
    this.#sending = this.#target.step({ history });
    // It is awaited before the next step.
    this.#sending.catch(() => undefined);
  }
}
