/** Remembers whether the full backup under the head is intact. A writer reads one that it did not upload, once. */
import { findFault } from '../archive/archive.js';
import type { Backup } from '../format/names.js';
import type { WriterDeps } from './find-head.js';

export class FullCheck {
  readonly #deps: WriterDeps;
  #last: { readonly name: string; readonly fault: Promise<Error | null> } | null = null;

  constructor(deps: WriterDeps) {
    this.#deps = deps;
  }

  /** Resolves with null if the backup is intact. Rejects if the store fails; the next call then starts over. */
  faultOf(full: Backup): Promise<Error | null> {
    if (this.#last?.name === full.name) return this.#last.fault;
    const check = { name: full.name, fault: findFault(this.#deps.archive, full, this.#deps.signal) };
    this.#last = check;
    check.fault.catch(() => {
      if (this.#last === check) this.#last = null;
    });
    return check.fault;
  }

  /** For a backup that was just read back. */
  pass({ name }: Backup): void {
    this.#last = { name, fault: Promise.resolve(null) };
  }

  async ended(): Promise<void> {
    await this.#last?.fault.catch(() => undefined);
  }
}
