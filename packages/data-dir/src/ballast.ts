/**
 * The ballast is a file that reserves room on the disk. When the disk is full, it is deleted, so that the process can
 * start again, open its log and its state, and compact. While it is missing, writes that need space are refused. It is
 * made again when there is room for two of it.
 */
import { randomFillSync } from 'node:crypto';
import { open, rm, stat, statfs } from 'node:fs/promises';
import { join } from 'node:path';
import type { Logger } from './logger.js';

const FILE = 'ballast';
/** Small: once glibc has freed a large block, it keeps more unused memory. */
const CHUNK_BYTES = 64 * 1024;
const CHECK_INTERVAL_MS = 5000;

export class Ballast {
  readonly #path: string;
  readonly #directory: string;
  readonly #bytes: number;
  readonly #logger: Logger;
  #timer: NodeJS.Timeout | null = null;
  #present = true;
  #checking: Promise<void> | null = null;
  #stopped = false;
  #released = false;

  /** If `bytes` is 0, there is no ballast, and `missing` is never true. */
  constructor(directory: string, bytes: number, logger: Logger) {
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

  /** Resolves when the file does not change any more; an incomplete one stays as it is. Never rejects. */
  async stop(): Promise<void> {
    this.#stopped = true;
    if (this.#timer !== null) clearInterval(this.#timer);
    this.#timer = null;
    await this.#checking;
  }

  /** Deletes the file; true if that made room. */
  async release(): Promise<boolean> {
    this.#released = true;
    void this.stop();
    const found = await stat(this.#path).catch(() => null);
    await rm(this.#path, { force: true });
    return found !== null && found.size > 0;
  }

  #checkOnce(): Promise<void> {
    if (this.#stopped) return Promise.resolve();
    this.#checking ??= this.#check();
    return this.#checking;
  }

  async #check(): Promise<void> {
    try {
      const found = await stat(this.#path).catch(() => null);
      const there = found?.size === this.#bytes;
      const present = there || ((await this.#hasRoom()) && (await this.#make()));
      if (present !== this.#present) this.#logChange(present);
      this.#present = present;
    } catch (error) {
      this.#logger.warn({ err: error }, 'could not check or make the ballast');
    } finally {
      this.#checking = null;
    }
  }

  async #hasRoom(): Promise<boolean> {
    const { bavail, bsize } = await statfs(this.#directory);
    return bavail * bsize >= 2 * this.#bytes;
  }

  /** Writes the whole file, since a sparse one reserves no room. False if the disk is full after all. */
  async #make(): Promise<boolean> {
    const file = await open(this.#path, 'w', 0o600);
    try {
      const chunk = Buffer.allocUnsafe(CHUNK_BYTES);
      for (let left = this.#bytes; left > 0 && !this.#stopped; left -= chunk.length) {
        // Random, since some file systems compress files, or store equal blocks once.
        await file.write(randomFillSync(chunk), 0, Math.min(left, chunk.length));
      }
      if (!this.#stopped) await file.sync();
      return !this.#released;
    } catch (error) {
      await rm(this.#path, { force: true });
      if (isDiskFull(error)) return false;
      throw error;
    } finally {
      await file.close();
      if (this.#released) await rm(this.#path, { force: true });
    }
  }

  #logChange(present: boolean): void {
    const bytes = this.#bytes;
    if (present)
      this.#logger.info({ bytes }, 'the disk has room again: the ballast is restored, and writes are accepted');
    else this.#logger.error({ bytes }, 'the disk has no room for the ballast: writes that need space are refused');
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
  const released = await ballast.release().catch(() => false);
  const room = released
    ? 'the ballast is released: start again, and compact, or make room; until there is room for the ballast, writes are refused'
    : 'there is no ballast to release: make room before the next start';
  return new DiskFullError(`the disk of ${dataDir} is full, and this member stops; ${room}`, { cause: error });
}
