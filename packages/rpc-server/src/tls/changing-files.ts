/** What was read from some files, and is read again when one of them has changed. */
import { statSync } from 'node:fs';

export class ChangingFiles<T> {
  readonly #files: readonly string[];
  readonly #read: () => T;
  #stamp: string;
  #value: T;

  /** Empty names are left out. Throws what `read` throws. */
  constructor(files: readonly string[], read: () => T) {
    this.#files = files.filter((file) => file !== '');
    this.#read = read;
    this.#stamp = this.#stampNow();
    this.#value = read();
  }

  get value(): T {
    return this.#value;
  }

  /**
   * Whether there is a new value. If `read` throws, the old value stays, and the files are read again only after their
   * next change: a certificate and its key may be replaced one after the other.
   */
  refresh(): boolean {
    const stamp = this.#stampNow();
    if (stamp === this.#stamp) return false;
    this.#stamp = stamp;
    this.#value = this.#read();
    return true;
  }

  /** Replaces the value until the files next change. */
  replace(value: T): void {
    this.#value = value;
  }

  #stampNow(): string {
    return this.#files.map(stampOf).join();
  }
}

function stampOf(file: string): string {
  try {
    const { mtimeMs, ctimeMs, ino, size } = statSync(file);
    return `${mtimeMs}/${ctimeMs}/${ino}/${size}`;
  } catch (error) {
    // Reported once, by the reading that follows a change.
    return String((error as NodeJS.ErrnoException).code);
  }
}
