/**
 * A small synced write, which shows whether the disk of a folder works while the member writes nothing else. Its file
 * is deleted as soon as it is open, so no start, copy or backup sees it.
 */
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { Disk, LogFile } from '@understudy/store';
import type { DiskFault } from './faults.js';

const FILE = 'probe';
const SECTOR = new Uint8Array(512);
/** With less free space, the next flush of the state or the next file of the log does not fit. */
const MIN_FREE_BYTES = 1024 * 1024;
/** Other errors, such as too many open files, say nothing about the disk. */
const FAULT_BY_CODE: ReadonlyMap<unknown, DiskFault> = new Map([
  ['ENOSPC', 'disk-full'],
  ['EDQUOT', 'disk-full'],
  ['EIO', 'disk-failed'],
  ['EROFS', 'disk-failed'],
]);

export class DiskProbe {
  readonly #disk: Disk;
  readonly folder: string;
  #file: LogFile | null = null;
  /** What the last probe found. */
  fault: DiskFault | null = null;

  constructor(disk: Disk, folder: string) {
    this.#disk = disk;
    this.folder = folder;
  }

  /** Checks the free space, and writes if `write` is set. One at a time. Never rejects, but hangs if the disk does. */
  async run(write: boolean): Promise<void> {
    try {
      const free = (await this.#disk.freeBytes?.(this.folder)) ?? Number.POSITIVE_INFINITY;
      // Clearing the fault takes more free space than avoiding it, so that it does not flap with every file.
      const isFull = free < (this.fault === 'disk-full' ? 2 : 1) * MIN_FREE_BYTES;
      if (write && !isFull) await this.#write();
      this.fault = isFull ? 'disk-full' : null;
    } catch (error) {
      this.fault = FAULT_BY_CODE.get((error as NodeJS.ErrnoException).code) ?? this.fault;
      this.close();
    }
  }

  /** Must not be called while a probe runs. */
  close(): void {
    // Nothing that was written is needed.
    this.#file?.close(() => undefined);
    this.#file = null;
  }

  async #write(): Promise<void> {
    if (this.#file === null) {
      const path = join(this.folder, FILE);
      try {
        await this.#disk.write(path, SECTOR, { sync: false });
        this.#file = await this.#disk.openLog(path);
      } finally {
        await this.#disk.remove(path);
      }
    }
    await promisify(this.#file.write.bind(this.#file))(0, SECTOR);
  }
}
