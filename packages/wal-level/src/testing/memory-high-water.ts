/**
 * The high-water record in memory, for simulators and tests. Written content survives a crash of the process, and
 * synced content also a power cut. Nothing is synced in the background: the owner decides when that happens.
 */
import type { Done } from '@understudy/store';
import { type Dispatch, runNow } from '@understudy/store/testing';
import type { HighWaterDevice } from '../contracts/high-water-device.js';
import { type HighWaterSlot, newHighWaterFile, SLOT_BYTES } from '../records/high-water.js';

/** The simulated disk of a high-water record. It outlives a simulated process. */
export class HighWaterMedium {
  /** The content including unsynced writes; null if the file is lost. */
  content: Uint8Array | null = newHighWaterFile();
  #synced: Uint8Array | null = newHighWaterFile();

  sync(): void {
    this.#synced = this.content?.slice() ?? null;
  }

  /** Simulates a power cut: unsynced content is lost. */
  crash(): void {
    this.content = this.#synced?.slice() ?? null;
  }

  /** An independent copy, like an image of the disk. */
  clone(): HighWaterMedium {
    const copy = new HighWaterMedium();
    copy.content = this.content?.slice() ?? null;
    copy.#synced = this.#synced?.slice() ?? null;
    return copy;
  }
}

export class MemoryHighWater implements HighWaterDevice {
  readonly initial: Uint8Array | null;
  readonly #medium: HighWaterMedium;
  readonly #dispatch: Dispatch;

  constructor(medium: HighWaterMedium, dispatch: Dispatch = runNow) {
    this.#medium = medium;
    this.#dispatch = dispatch;
    this.initial = medium.content?.slice() ?? null;
  }

  write(slot: HighWaterSlot, bytes: Uint8Array, durable: boolean, done: Done): void {
    const copy = bytes.slice();
    this.#dispatch(() => {
      this.#medium.content ??= new Uint8Array(2 * SLOT_BYTES);
      this.#medium.content.set(copy, slot * SLOT_BYTES);
      if (durable) this.#medium.sync();
      this.#dispatch(() => done(null));
    });
  }

  onFailure(): void {}

  close(done: Done): void {
    this.#dispatch(() => {
      this.#medium.sync();
      done(null);
    });
  }
}
