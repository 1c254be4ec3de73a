/** The disk space that the files of the state take. Measured on demand, at most once a second. */
import { join } from 'node:path';
import { type Disk, systemDisk } from '@understudy/store';
import { isValueFile } from '../store/value-files.js';
import { headroomBytes } from './headroom.js';

const FRESH_MS = 1000;

interface Place {
  /** The folder of the database. */
  readonly current: string;
  readonly disk: Disk;
}

export class DiskUsage {
  readonly #directory: () => Place;
  /** The last measurement; 0 before the first one. */
  bytes = 0;
  #measuredAtMs = Number.NEGATIVE_INFINITY;
  #measuring: Promise<number> | null = null;

  /** `directory` is called for each measurement, since an installed snapshot has a directory of its own. */
  constructor(directory: () => Place) {
    this.#directory = directory;
  }

  /** Never rejects: if a measurement fails, the last one stays. */
  look(): Promise<number> {
    if (this.#measuring === null && performance.now() - this.#measuredAtMs < FRESH_MS)
      return Promise.resolve(this.bytes);
    this.#measuring ??= sizeOf(this.#directory())
      .then((bytes) => {
        this.bytes = bytes;
        this.#measuredAtMs = performance.now();
        return bytes;
      })
      .catch(() => this.bytes)
      .finally(() => {
        this.#measuring = null;
      });
    return this.#measuring;
  }

  /**
   * The free space that it takes to shrink a state of `keys` keys; null if `availableBytes` are enough. Rejects if the
   * files cannot be measured.
   */
  async headroomAbove(availableBytes: number, keys: number): Promise<number | null> {
    // With ample space, no file is measured.
    if (headroomBytes(Number.POSITIVE_INFINITY, keys) <= availableBytes) return null;
    const bytes = headroomBytes(await sizeOf(this.#directory(), (name) => !isValueFile(name)), keys);
    return bytes > availableBytes ? bytes : null;
  }

  /** Files were written or deleted: the next call measures again. */
  changed(): void {
    this.#measuredAtMs = Number.NEGATIVE_INFINITY;
  }
}

/** LevelDB may delete files meanwhile: those count as 0 bytes. */
async function sizeOf({ current, disk }: Place, isCounted: (name: string) => boolean = () => true): Promise<number> {
  const measuring = disk.sizeOf === undefined ? systemDisk : disk;
  const names = (await measuring.list(current)).filter(isCounted);
  const sizes = await Promise.all(names.map((name) => measuring.sizeOf?.(join(current, name))));
  return sizes.reduce((sum: number, size) => sum + (size ?? 0), 0);
}
