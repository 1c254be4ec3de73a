/**
 * One destination of the log. A line is written at once if the destination takes it. The process never waits for a
 * reader, and never exits because of a failed write: the newest lines are kept for a while, the others are dropped and
 * counted, and a line in their place says how many.
 */

import { closeSync, constants, fstatSync, openSync, statSync, writeSync } from 'node:fs';
import { logFileAt } from './log-file.js';

/** What is kept for a reader that pauses. */
const MAX_WAITING_BYTES = 256 * 1024;
const RETRY_MS = 100;
/** How long an exiting process waits for its reader; the second half is for the last line alone. */
const EXIT_WAIT_MS = 1000;
const EXIT_RETRY_MS = 10;
const NOTHING: Buffer = Buffer.alloc(0);

let droppedInProcess = 0;

/** Lines that any output has dropped since the process started. */
export function droppedLogLines(): number {
  return droppedInProcess;
}

/** Writes without waiting, and returns how many bytes were taken. Throws the system's errors. */
export type WriteBytes = (bytes: Uint8Array) => number;

export class LogOutput {
  readonly #write: WriteBytes;
  readonly #notice: (dropped: number) => string;
  /** The rest of a line that is partly written. It is never dropped, so that the next line begins on its own. */
  #begun = NOTHING;
  /** Lines that were dropped between that one and those that wait. */
  #dropped = 0;
  /** Oldest first. */
  readonly #waiting: Buffer[] = [];
  #waitingBytes = 0;
  /** Set while anything is left to write. */
  #retries: NodeJS.Timeout | null = null;

  /** `notice` makes the line that stands for dropped ones. */
  constructor(write: WriteBytes, notice: (dropped: number) => string) {
    this.#write = write;
    this.#notice = notice;
  }

  write(line: string): void {
    const bytes = Buffer.from(line);
    this.#waiting.push(bytes);
    this.#waitingBytes += bytes.length;
    this.#flush();
    while (this.#waitingBytes > MAX_WAITING_BYTES && this.#waiting.length > 1) this.#dropOldest();
  }

  /** The last line says why the process exits. */
  readonly #atExit = (): void => {
    const sleeper = new Int32Array(new SharedArrayBuffer(4));
    for (let waitedMs = 0; waitedMs < EXIT_WAIT_MS && this.#flush() === 'busy'; waitedMs += EXIT_RETRY_MS) {
      if (waitedMs >= EXIT_WAIT_MS / 2) while (this.#waiting.length > 1) this.#dropOldest();
      Atomics.wait(sleeper, 0, 0, EXIT_RETRY_MS);
    }
  };

  #flush(): 'done' | 'busy' | 'failed' {
    try {
      this.#writeAll();
      this.#endRetries();
      return 'done';
    } catch (error) {
      this.#beginRetries();
      if ((error as NodeJS.ErrnoException).code === 'EAGAIN') return 'busy';
      // A full disk, or a reader that is gone: that lasts.
      while (this.#waiting.length > 0) this.#dropOldest();
      return 'failed';
    }
  }

  /** Throws if something is left. */
  #writeAll(): void {
    for (;;) {
      if (this.#begun.length > 0) this.#begin(this.#begun);
      else if (this.#dropped > 0) {
        this.#begin(Buffer.from(this.#notice(this.#dropped)));
        this.#dropped = 0;
      } else if (this.#waiting.length > 0) {
        this.#begin(this.#waiting[0] as Buffer);
        this.#takeOldest();
      } else return;
    }
  }

  #begin(bytes: Buffer): void {
    this.#begun = bytes.subarray(this.#write(bytes));
  }

  #takeOldest(): void {
    this.#waitingBytes -= (this.#waiting.shift() as Buffer).length;
  }

  #dropOldest(): void {
    this.#takeOldest();
    this.#dropped += 1;
    droppedInProcess += 1;
  }

  #beginRetries(): void {
    if (this.#retries !== null) return;
    this.#retries = setInterval(() => this.#flush(), RETRY_MS).unref();
    process.on('exit', this.#atExit);
  }

  #endRetries(): void {
    if (this.#retries === null) return;
    clearInterval(this.#retries);
    this.#retries = null;
    process.off('exit', this.#atExit);
  }
}

const { O_APPEND, O_CREAT, O_NOCTTY = 0, O_NONBLOCK = 0, O_RDWR, O_WRONLY } = constants;

/**
 * Without `bigint`, the result of a synchronous `stat` stays in a buffer that `realpathSync` reads. If it describes a pipe
 * or a socket, Node stops resolving symbolic links, and later imports load linked packages twice.
 */
const STAT = { bigint: true } as const;

/** Descriptors that all loggers of the process share. */
const standard: { stdout?: number; stderr?: number } = {};
/** The log files by device and inode. They stay open, since a server may still log after its shutdown. */
const files = new Map<string, number>();

/** `output` is one of `--log-outputs`. Throws if it cannot be opened. */
export function openLogDestination(output: string): WriteBytes {
  const isStandard = output === 'stdout' || output === 'stderr';
  if (isStandard) standard[output] ??= openStandard(output);
  const descriptor = isStandard ? (standard[output] as number) : openPath(output);
  return fstatSync(descriptor, STAT).isFile() ? logFileAt(descriptor) : (bytes) => writeSync(descriptor, bytes);
}

function openPath(path: string): number {
  // A named pipe cannot be opened for writing alone before its reader is there.
  const access = statSync(path, { ...STAT, throwIfNoEntry: false })?.isFIFO() ? O_RDWR : O_WRONLY;
  const opened = openSync(path, access | O_APPEND | O_CREAT | O_NONBLOCK | O_NOCTTY, 0o600);
  const { dev, ino } = fstatSync(opened, STAT);
  const descriptor = files.get(`${dev}:${ino}`) ?? opened;
  if (descriptor === opened) files.set(`${dev}:${ino}`, opened);
  else closeSync(opened);
  return descriptor;
}

/**
 * Whether a write waits is shared with every process that has inherited the descriptor, and any of them may change it.
 * So a pipe or a terminal is opened once more, if the system can do that.
 */
function openStandard(name: 'stdout' | 'stderr'): number {
  const descriptor = name === 'stdout' ? 1 : 2;
  try {
    const kind = fstatSync(descriptor, STAT);
    if (kind.isFile()) return descriptor;
    return openSync(`/proc/self/fd/${descriptor}`, O_WRONLY | O_NONBLOCK | O_NOCTTY);
  } catch {
    // Node makes a pipe or a socket non-blocking when it creates the stream.
    return process[name].fd ?? descriptor;
  }
}
