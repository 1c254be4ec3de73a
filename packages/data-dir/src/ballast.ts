/**
 * The ballast is a file that reserves room on the disk. When the disk is full, it is deleted, so that the process can
 * start again, open its log and its state, and compact. While it is missing, writes that need space are refused. It is
 * made again when there is room for two of it.
 */
import { join } from 'node:path';
import { type Disk, systemDisk } from '@understudy/store';
import type { Logger } from './logger.js';

const FILE = 'ballast';
const CHECK_INTERVAL_MS = 5000;

export class Ballast {
  readonly #path: string;
  readonly #directory: string;
  readonly #bytes: number;
  readonly #logger: Logger;
  readonly #disk: Required<Disk>;
  readonly #stopping = new AbortController();
  #timer: NodeJS.Timeout | null = null;
  #present = true;
  #checking: Promise<void> | null = null;

  /**
   * If `bytes` is 0, there is no ballast, and `missing` is never true. If `disk` cannot reserve room, the system's disk
   * is used.
   */
  constructor(directory: string, bytes: number, logger: Logger, disk: Disk = systemDisk) {
    this.#disk = (disk.reserve === undefined ? systemDisk : disk) as Required<Disk>;
    this.#directory = directory;
    this.#path = join(directory, FILE);
    this.#bytes = bytes;
    this.#logger = logger;
  }

  /** The disk was full, and there is still no room for the ballast. */
  get missing(): boolean {
    return !this.#present;
  }

  /** Makes the file if it is missing and there is room, and checks that again every few seconds. */
  async keep(): Promise<void> {
    if (this.#bytes === 0) return;
    this.#timer = setInterval(() => void this.#checkOnce(), CHECK_INTERVAL_MS);
    this.#timer.unref();
    await this.#checkOnce();
  }

  /** Resolves when the file does not change any more; an incomplete one is deleted. Never rejects. */
  async stop(): Promise<void> {
    this.#stopping.abort();
    if (this.#timer !== null) clearInterval(this.#timer);
    this.#timer = null;
    await this.#checking;
  }

  /** Deletes the file; false if there was none. Precondition: a write has failed because the disk is full. */
  async release(): Promise<boolean> {
    // A file that cannot be measured is deleted too.
    const bytes = await this.#disk.sizeOf(this.#path).catch(() => this.#bytes);
    await this.stop();
    await this.#disk.remove(this.#path);
    return bytes !== null && bytes > 0;
  }

  #checkOnce(): Promise<void> {
    if (this.#stopping.signal.aborted) return Promise.resolve();
    this.#checking ??= this.#check();
    return this.#checking;
  }

  async #check(): Promise<void> {
    try {
      const present = (await this.#disk.sizeOf(this.#path)) === this.#bytes || (await this.#make());
      if (present !== this.#present) this.#logChange(present);
      this.#present = present;
    } catch (error) {
      if (!this.#stopping.signal.aborted) this.#logger.warn({ err: error }, 'could not check or make the ballast');
    } finally {
      this.#checking = null;
    }
  }

  /** False if there is no room for it. */
  async #make(): Promise<boolean> {
    if ((await this.#disk.freeBytes(this.#directory)) < 2 * this.#bytes) return false;
    try {
      await this.#disk.reserve(this.#path, this.#bytes, this.#stopping.signal);
      return true;
    } catch (error) {
      if (isDiskFull(error)) return false;
      throw error;
    }
  }

  #logChange(present: boolean): void {
    const bytes = this.#bytes;
    if (present)
      this.#logger.info({ bytes }, 'the disk has free space again: the ballast is restored, and writes are accepted');
    else
      this.#logger.error(
        { bytes },
        'the disk has too little free space for the ballast: writes that need space are refused',
      );
  }
}

/** Whether the error or one of its causes is a full disk or quota. */
export function isDiskFull(error: unknown): boolean {
  for (let cause = error; cause instanceof Error; cause = cause.cause) {
    const code = (cause as { code?: unknown }).code;
    if (code === 'full' || code === 'ENOSPC' || code === 'EDQUOT') return true;
  }
  return false;
}

export class DiskFullError extends Error {
  override readonly name = 'DiskFullError';
}

/** The error to report for a failure. If the disk is full, the ballast is released first. */
export async function explainDiskFull(error: unknown, dataDir: string, ballast: Ballast): Promise<unknown> {
  if (!isDiskFull(error)) return error;
  const advice = await ballast.release().then(
    (released) =>
      released
        ? 'the ballast is released: start again, and compact, or free disk space; until the ballast fits, writes are refused'
        : 'there is no ballast to release: free disk space before the next start',
    (failure: Error) => `the ballast could not be released (${failure.message}): free some space before the next start`,
  );
  return new DiskFullError(`the disk of ${dataDir} is full, and this member stops; ${advice}`, { cause: error });
}
