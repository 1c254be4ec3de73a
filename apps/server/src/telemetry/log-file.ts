/**
 * A regular file as a destination of the log. A write to a file cannot be made non-blocking, and waits while its disk is
 * busy. So while the program serves, lines are queued and written by another thread. Before and after, they are written
 * at once, in order with the program's other output.
 */
import { writeSync } from 'node:fs';
import { WriteThread } from './write-thread.js';

const MAX_QUEUED_BYTES = 256 * 1024;
/** Lets a write that is in progress land before the lines behind it. */
const SETTLE_MS = 20;

const files = new Map<number, LogFile>();
let isInBackground = false;

/** Lasts until the returned function is called, or the process exits. */
export function writeLogFilesInBackground(): () => void {
  const end = (): void => {
    isInBackground = false;
    process.off('exit', end);
    for (const file of files.values()) file.drain();
  };
  isInBackground = true;
  process.on('exit', end);
  return end;
}

/** The returned function behaves like a non-blocking `writeSync`. */
export function logFileAt(descriptor: number): (bytes: Uint8Array) => number {
  const file = files.get(descriptor) ?? new LogFile(descriptor);
  files.set(descriptor, file);
  return (bytes) => (isInBackground ? file.add(bytes) : writeSync(descriptor, bytes));
}

class LogFile {
  readonly #descriptor: number;
  readonly #thread: WriteThread;
  #queue: Uint8Array[] = [];
  #queuedBytes = 0;
  #isWriting = false;
  /** The error of the last write. Its bytes are queued again, and no more are taken until they are written. */
  #failure: Error | null = null;

  constructor(descriptor: number) {
    this.#descriptor = descriptor;
    this.#thread = new WriteThread(descriptor);
  }

  add(bytes: Uint8Array): number {
    const refusal = this.#failure ?? (this.#queuedBytes > MAX_QUEUED_BYTES ? busy() : null);
    if (refusal === null) {
      this.#queue.push(bytes);
      this.#queuedBytes += bytes.length;
    }
    this.#writeQueue();
    if (refusal !== null) throw refusal;
    return bytes.length;
  }

  drain(): void {
    const unwritten = this.#thread.takeBack(SETTLE_MS);
    if (unwritten !== null) this.#putBack(unwritten);
    try {
      if (this.#queuedBytes > 0) writeSync(this.#descriptor, this.#take());
    } catch {
      // A failed write of the log never changes how the process ends.
    }
  }

  #writeQueue(): void {
    if (this.#isWriting || this.#queuedBytes === 0) return;
    this.#isWriting = true;
    const bytes = this.#take();
    this.#thread.write(bytes, (error, written) => {
      this.#putBack(bytes.subarray(written));
      this.#failure = error;
      if (error === null) this.#writeQueue();
    });
  }

  /** Ends the write in progress. */
  #putBack(unwritten: Uint8Array): void {
    this.#isWriting = false;
    this.#queue.unshift(unwritten);
    this.#queuedBytes += unwritten.length;
  }

  #take(): Buffer {
    const bytes = Buffer.concat(this.#queue);
    this.#queue = [];
    this.#queuedBytes = 0;
    return bytes;
  }
}

function busy(): Error {
  return Object.assign(new Error('the disk is busy'), { code: 'EAGAIN' });
}
