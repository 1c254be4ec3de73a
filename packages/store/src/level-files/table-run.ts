/**
 * Reads the writes of tables that follow each other in key order, a piece of a file at a time. It verifies each block
 * before it parses it. A file is open only during a read, so a reader that stalls holds no descriptor.
 */
import { open } from 'node:fs/promises';
import { join } from 'node:path';
import { StoreError } from '../store-error.js';
import { BlockEntries } from './block-entries.js';
import {
  type BlockHandle,
  entriesOf,
  FOOTER_BYTES,
  findBlockFault,
  readFooter,
  readHandles,
  TRAILER_BYTES,
} from './table.js';
import { numberOf, type TableFile } from './table-list.js';

const NO_BYTES = new Uint8Array(0);

/** Its methods throw StoreError `corrupted`, or an error of the file system. */
export class TableRun {
  /** The current write, and its key. Valid after `step` or `read` has returned true. */
  entries = new BlockEntries(new Uint8Array(4));
  key: Uint8Array = NO_BYTES;
  // The tables that were not begun, and the path of the current one.
  readonly #tables: Iterator<TableFile>;
  #path = '';
  // The data blocks of the current table; #parsed <= #loaded <= #blocks.length.
  #blocks: readonly BlockHandle[] = [];
  #parsed = 0;
  #loaded = 0;
  // The bytes of the blocks from `#parsed` to `#loaded`, and their offset in the table.
  #piece: Uint8Array = NO_BYTES;
  #pieceAt = 0;

  constructor(
    private readonly directory: string,
    tables: readonly TableFile[],
    private readonly pieceBytes: number,
  ) {
    this.#tables = tables.values();
  }

  /** Moves to the next write. False if that is not in memory: call `read` then. */
  step(): boolean {
    while (!this.entries.next()) {
      if (this.entries.isBroken) throw this.#corrupted(`its block number ${this.#parsed} does not parse`);
      if (this.#parsed === this.#loaded) return false;
      this.entries = this.#verified(this.#piece, this.#blocks[this.#parsed++] as BlockHandle, this.#pieceAt);
    }
    this.key = this.entries.key();
    return true;
  }

  /** Moves to the next write after `step` has failed to. False at the end of the run. */
  async read(): Promise<boolean> {
    for (;;) {
      if (this.#loaded < this.#blocks.length) {
        await this.#loadPiece();
        if (this.step()) return true;
        continue;
      }
      const { done, value: table } = this.#tables.next();
      if (done === true) return false;
      await this.#loadIndex(table);
    }
  }

  async #loadIndex({ number, size }: TableFile): Promise<void> {
    this.#path = join(this.directory, `${numberOf(number)}.ldb`);
    const { index, isBroken } = readFooter(await this.#readBytes(size - FOOTER_BYTES, size));
    if (isBroken || endOf(index) > size) throw this.#corrupted('the footer is broken');
    const blocks = readHandles(this.#verified(await this.#readBytes(index.offset, endOf(index)), index, index.offset));
    if (blocks === null) throw this.#corrupted('the index does not parse');
    this.#blocks = blocks;
    this.#parsed = 0;
    this.#loaded = 0;
  }

  /** Loads at least one block. */
  async #loadPiece(): Promise<void> {
    const from = (this.#blocks[this.#loaded] as BlockHandle).offset;
    let to = from;
    while (this.#loaded < this.#blocks.length && to - from < this.pieceBytes) {
      to = endOf(this.#blocks[this.#loaded++] as BlockHandle);
    }
    this.#piece = await this.#readBytes(from, to);
    this.#pieceAt = from;
  }

  /** Each call takes new memory, since the values that were returned are views of it. */
  async #readBytes(from: number, to: number): Promise<Uint8Array> {
    const bytes = new Uint8Array(Buffer.allocUnsafeSlow(to - from).buffer);
    const file = await open(this.#path).catch((error: NodeJS.ErrnoException) => {
      throw error.code === 'ENOENT' ? this.#corrupted('it is missing') : error;
    });
    try {
      for (let at = 0; at < bytes.length;) {
        const { bytesRead } = await file.read(bytes, at, bytes.length - at, from + at);
        if (bytesRead === 0) throw this.#corrupted(`it ends before byte ${to}`);
        at += bytesRead;
      }
      return bytes;
    } finally {
      await file.close();
    }
  }

  #verified(bytes: Uint8Array, block: BlockHandle, start: number): BlockEntries {
    const fault = findBlockFault(bytes, block, start);
    if (fault !== null) throw this.#corrupted(fault);
    return entriesOf(bytes, block, start);
  }

  #corrupted(fault: string): StoreError {
    return new StoreError('corrupted', `read table ${this.#path}: ${fault}`);
  }
}

function endOf({ offset, size }: BlockHandle): number {
  return offset + size + TRAILER_BYTES;
}
