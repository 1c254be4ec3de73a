/**
 * The files of removed segments that are kept for later ones. Writing into such a file needs neither zeros nor new
 * blocks. Spares have one of two sizes: that of usual segments, and that of large ones.
 */
import { join } from 'node:path';
import type { Disk } from '@understudy/store';
import { LARGE_SEGMENT_FACTOR } from './segment-sequence.js';

const SPARE = /^spare-\d+$/;
/** With less free space than this, only a few files are kept. */
const AMPLE_BYTES = 1024 ** 3;

/** The spares for segments of one size. */
interface Pool {
  readonly bytes: number;
  readonly paths: string[];
  /** How many files are kept with little free space, and with ample. */
  readonly few: number;
  readonly most: number;
}

export class SpareFiles {
  readonly #usual: Pool;
  readonly #large: Pool;

  constructor(
    private readonly disk: Disk,
    private readonly folder: string,
    usualBytes: number,
  ) {
    // A compaction removes many segments at once: some 17 for 10,000 of Kubernetes' writes, or half of a full log.
    this.#usual = { bytes: usualBytes, paths: [], few: 4, most: 32 };
    this.#large = { bytes: LARGE_SEGMENT_FACTOR * usualBytes, paths: [], few: 0, most: 8 };
  }

  /** Finds the files that were kept before the log was opened. It deletes the large ones, since a start may need space. */
  async load(): Promise<void> {
    for (const name of await this.disk.list(this.folder)) {
      if (!SPARE.test(name)) continue;
      const path = join(this.folder, name);
      this.#poolOf((await this.disk.sizeOf?.(path)) ?? 0).paths.push(path);
    }
    await this.deleteLarge();
  }

  /** Renames a spare for a segment of `bytes` to `path`. False if there is none. */
  async take(path: string, bytes: number): Promise<boolean> {
    const pool = this.#poolOf(bytes);
    const spare = bytes === pool.bytes ? pool.paths.pop() : undefined;
    if (spare !== undefined) await this.disk.rename(spare, path);
    return spare !== undefined;
  }

  /** Keeps the file of a removed segment, or deletes it. A file that began empty may be shorter than its segment. */
  async offer(path: string, segment: number, fileBytes: number): Promise<void> {
    if (this.#large.paths.length > 0 && !(await this.#hasAmpleSpace())) await this.deleteLarge();
    const pool = this.#poolOf(fileBytes);
    const fits = fileBytes > pool.bytes / 2 && fileBytes <= pool.bytes;
    if (!fits || !(await this.#wantsMore(pool))) return this.disk.remove(path);
    const spare = join(this.folder, `spare-${segment}`);
    await this.disk.rename(path, spare);
    pool.paths.push(spare);
  }

  async deleteLarge(): Promise<void> {
    for (const path of this.#large.paths.splice(0)) await this.disk.remove(path);
  }

  #poolOf(bytes: number): Pool {
    return bytes > this.#usual.bytes ? this.#large : this.#usual;
  }

  async #wantsMore({ paths, few, most }: Pool): Promise<boolean> {
    return paths.length < few || (paths.length < most && (await this.#hasAmpleSpace()));
  }

  async #hasAmpleSpace(): Promise<boolean> {
    const freeBytes = await this.disk.freeBytes?.(this.folder).catch(() => 0);
    return (freeBytes ?? 0) >= AMPLE_BYTES;
  }
}
