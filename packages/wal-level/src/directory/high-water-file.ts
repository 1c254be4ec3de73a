/**
 * The high-water record in two files, one for each slot, so that the loss of one file does not take both. It is
 * overwritten in place in a file of fixed size, which must precede the acknowledgement.
 * The sync follows later, or with each write.
 */
import { type Disk, type Done, type OpenFile, systemDisk } from '@understudy/store';
import type { HighWaterDevice, Scheduler } from '../contracts/high-water-device.js';
import { type HighWaterSlot, joinSlots, newHighWaterFile, SLOT_BYTES } from '../records/high-water.js';

const SLOTS = [0, 1] as const;

/** The file of a slot. */
export function highWaterPath(path: string, slot: HighWaterSlot): string {
  return `${path}.${slot}`;
}

/** The content of both files, one slot after the other; null if neither exists. */
export async function readHighWaterFiles(path: string, disk = systemDisk): Promise<Uint8Array | null> {
  return joinSlots(await Promise.all(SLOTS.map((slot) => disk.read(highWaterPath(path, slot)))));
}

/**
 * Missing files are made only if the log is new (`create`). Otherwise their absence is a sign of damage, and they are
 * made only after the log was checked and writes its first record.
 */
export async function openHighWaterFile(
  { scheduler, disk = systemDisk }: { readonly scheduler: Scheduler; readonly disk?: Disk },
  options: { readonly path: string; readonly lagMs: number; readonly create: boolean },
): Promise<HighWaterFile> {
  let initial = await readHighWaterFiles(options.path, disk);
  if (initial === null && options.create) {
    initial = newHighWaterFile();
    for (const slot of SLOTS) {
      const bytes = initial.subarray(slot * SLOT_BYTES, (slot + 1) * SLOT_BYTES);
      await disk.write(highWaterPath(options.path, slot), bytes, { sync: true });
    }
  }
  return new HighWaterFile({ scheduler, disk }, options, initial);
}

/** A slot's file while it is open. */
interface OpenSlot {
  readonly file: OpenFile;
  /** Written since the last sync began. */
  dirty: boolean;
}

export class HighWaterFile implements HighWaterDevice {
  readonly initial: Uint8Array | null;
  readonly #scheduler: Scheduler;
  readonly #disk: Disk;
  readonly #path: string;
  readonly #lagMs: number;
  readonly #slots: [OpenSlot | null, OpenSlot | null] = [null, null];
  #report: (error: Error) => void = () => {};
  #cancelSync: (() => void) | null = null;

  constructor(
    { scheduler, disk }: { readonly scheduler: Scheduler; readonly disk: Disk },
    options: { readonly path: string; readonly lagMs: number },
    initial: Uint8Array | null,
  ) {
    this.#scheduler = scheduler;
    this.#disk = disk;
    this.#path = options.path;
    this.#lagMs = options.lagMs;
    this.initial = initial;
  }

  onFailure(report: (error: Error) => void): void {
    this.#report = report;
  }

  write(slot: HighWaterSlot, bytes: Uint8Array, durable: boolean, done: Done): void {
    const open = this.#slots[slot];
    if (open === null) {
      this.#openSlot(slot).then(
        () => this.write(slot, bytes, durable, done),
        (error: Error) => done(error),
      );
      return;
    }
    overwrite(open.file, bytes, (error) => {
      if (error !== null) return done(error);
      open.dirty = true;
      if (durable) return this.#sync(done);
      this.#syncLater();
      done(null);
    });
  }

  close(done: Done): void {
    this.#cancelSync?.();
    this.#cancelSync = null;
    this.#sync((syncError) => {
      const open = this.#slots.filter((slot) => slot !== null);
      let left = open.length;
      let failure = syncError;
      if (left === 0) done(failure);
      for (const { file } of open) {
        file.close((error) => {
          failure ??= error;
          left -= 1;
          if (left === 0) done(failure);
        });
      }
    });
  }

  /** Once for each opening: a lost or truncated file is made again completely before it is opened. */
  async #openSlot(slot: HighWaterSlot): Promise<void> {
    const path = highWaterPath(this.#path, slot);
    const found = await this.#disk.read(path);
    if (found?.length !== SLOT_BYTES) await this.#disk.write(path, new Uint8Array(SLOT_BYTES), { sync: true });
    this.#slots[slot] = { file: await this.#disk.open(path), dirty: false };
  }

  #syncLater(): void {
    this.#cancelSync ??= this.#scheduler.after(this.#lagMs, () => {
      this.#cancelSync = null;
      this.#sync((error) => {
        if (error !== null) this.#report(error);
      });
    });
  }

  #sync(done: Done): void {
    const dirty = this.#slots.filter((slot) => slot?.dirty === true) as OpenSlot[];
    let left = dirty.length;
    let failure: Error | null = null;
    if (left === 0) {
      done(null);
      return;
    }
    for (const slot of dirty) {
      slot.dirty = false;
      slot.file.sync((error) => {
        failure ??= error;
        left -= 1;
        if (left === 0) done(failure);
      });
    }
  }
}

function overwrite(file: OpenFile, bytes: Uint8Array, done: Done): void {
  if (file.writeAsync !== undefined) {
    file.writeAsync(bytes, done);
    return;
  }
  let failure: Error | null = null;
  try {
    file.write(bytes);
  } catch (error) {
    failure = error as Error;
  }
  done(failure);
}
