/**
 * Stores a `MemoryState` in one file. Numbers are little-endian.
 *
 *   crc32c of the rest u32 | length of the checkpoint u32 | checkpoint | state
 */

import { join } from 'node:path';
import { crc32c, type Disk, systemDisk } from '@understudy/store';
import type { DatabaseState, LoggedCommand, MemoryState } from './contracts.js';

const LENGTH_AT = 4;
const HEADER_BYTES = 8;

export class MemoryDatabase implements DatabaseState {
  /** The size of the file. */
  savedBytes = 0;
  readonly #state: MemoryState;
  readonly #file: string;
  readonly #disk: Disk;
  #checkpoint: Uint8Array | null = null;

  private constructor(state: MemoryState, file: string, disk: Disk) {
    this.#state = state;
    this.#file = file;
    this.#disk = disk;
  }

  /** A damaged file counts as an empty state, and a copy of it is kept. */
  static async open(state: MemoryState, directory: string, disk: Disk = systemDisk): Promise<MemoryDatabase> {
    const file = join(directory, 'memory');
    const database = new MemoryDatabase(state, file, disk);
    const image = await disk.read(file);
    if (image !== null && !database.#load(Buffer.from(image)))
      await disk.write(`${file}.damaged`, image, { sync: true });
    return database;
  }

  apply(command: LoggedCommand): unknown {
    return this.#state.apply(command);
  }

  async commit(checkpoint: Uint8Array): Promise<void> {
    const state = this.#state.serialize();
    if (!(state instanceof Uint8Array)) throw new TypeError(`serialize must return bytes, not ${typeof state}`);
    const image = Buffer.concat([Buffer.alloc(HEADER_BYTES), checkpoint, state]);
    image.writeUInt32LE(checkpoint.length, LENGTH_AT);
    image.writeUInt32LE(crc32c(image.subarray(LENGTH_AT)));
    await this.#disk.write(this.#file, image, { sync: true });
    this.#checkpoint = checkpoint;
    this.savedBytes = image.length;
  }

  checkpoint(): Uint8Array | null {
    return this.#checkpoint;
  }

  async backup(file: string): Promise<void> {
    await this.#disk.write(file, await this.#read(this.#file), { sync: true });
  }

  async install(file: string): Promise<void> {
    if (!this.#load(await this.#read(file))) throw new Error(`the snapshot ${file} is damaged`);
    await this.#disk.rename(file, this.#file);
  }

  close(): void {
    // No file stays open.
  }

  async #read(file: string): Promise<Buffer> {
    const image = await this.#disk.read(file);
    if (image === null) throw new Error(`the file ${file} is missing`);
    return Buffer.from(image.buffer, image.byteOffset, image.length);
  }

  /** Returns false if the image is damaged. */
  #load(image: Buffer): boolean {
    if (image.length < HEADER_BYTES || image.readUInt32LE() !== crc32c(image.subarray(LENGTH_AT))) return false;
    const end = HEADER_BYTES + image.readUInt32LE(LENGTH_AT);
    this.#state.restore(image.subarray(end));
    this.#checkpoint = Buffer.from(image.subarray(HEADER_BYTES, end));
    this.savedBytes = image.length;
    return true;
  }
}
