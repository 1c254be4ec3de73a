/** The disk space that the files of the state take. Measured on demand, at most once a second. */
import { join } from 'node:path';
import { type Disk, systemDisk } from '@understudy/store';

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

  look(): Promise<number> {
    if (this.#measuring === null && performance.now() - this.#measuredAtMs < FRESH_MS)
      return Promise.resolve(this.bytes);
    this.#measuring ??= sizeOf(this.#directory())
      .then((bytes) => {
        this.bytes = bytes;
        this.#measuredAtMs = performance.now();
        return bytes;
      })
      .finally(() => {
        this.#measuring = null;
      });
    return this.#measuring;
  }

  /** Files were written or deleted: the next call measures again. */
  changed(): void {
    this.#measuredAtMs = Number.NEGATIVE_INFINITY;
  }
}

/** LevelDB may delete files meanwhile: those count as 0 bytes. */
async function sizeOf({ current, disk }: Place): Promise<number> {
  const measuring = disk.sizeOf === undefined ? systemDisk : disk;
  const names = await measuring.list(current).catch(() => []);
  const sizes = await Promise.all(names.map((name) => measuring.sizeOf?.(join(current, name)).catch(() => null)));
  return sizes.reduce((sum: number, size) => sum + (size ?? 0), 0);
}
