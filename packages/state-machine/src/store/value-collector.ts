/**
 * Gives the space of deleted values back. It finds out from the pointers how much of each value file is in use, writes
 * those values again, and deletes the file. A crash at any moment leaves only unused bytes.
 */
import { type Store, StoreError, type StoreRange, type StoreRecord } from '@understudy/store';
import { decodePointer } from './pointer.js';
import { batchesOf } from './store-calls.js';
import { readValues } from './value-cursor.js';
import { MIN_FILE_BYTES, type ValueFiles } from './value-files.js';

const MIB = 1024 * 1024;
const RECORDS_A_STEP = 1024;
/** A collection is due when this much is unused, in bytes and as a part of what is in use. */
const DUE_BYTES = 32 * MIB;
const DUE_PART = 1 / 2;
/** It then takes the files of which this part is unused. So it leaves a third of what is in use at most. */
const UNUSED_PART = 1 / 4;
/** Smaller files are joined, so that their number does not grow with that of defragmentations. */
const SMALL_FILE_BYTES = MIN_FILE_BYTES / 8;
/** Files are deleted at the end of a round, which moves at most this part of all bytes. */
const ROUND_PART = 1 / 8;
/** For what is written meanwhile. */
const SPARE_BYTES = 4 * MIB;
const SKIPPED_CALLS = 16;

export interface ValueCollectorDeps {
  readonly ordered: Store;
  readonly files: ValueFiles;
  readonly prefix: number;
  readonly mayUseFiles: () => boolean;
  readonly isLong: (record: StoreRecord) => boolean;
  /** Resolves when the writes that have begun are over. Rejects if the outcome of one is unknown. */
  readonly written: () => Promise<void>;
  readonly rewrite: (records: readonly StoreRecord[], stored: readonly StoreRecord[]) => Promise<void>;
}

/** The values of a file that are in use, and the first and the last of their keys. */
interface Use {
  readonly file: number;
  readonly fileBytes: number;
  bytes: number;
  first: Uint8Array | null;
  last: Uint8Array | null;
}

/** Its methods reject with StoreError: `full` if the disk has too little room, and then the store stays usable. */
export class ValueCollector {
  #last: Promise<void> | null = null;
  /** Unused bytes that the last collection has found, and left. */
  #leftBytes = 0;
  /** Calls of `collectIfDue` that do nothing, after a collection that had no room. */
  #skippedCalls = 0;

  constructor(private readonly deps: ValueCollectorDeps) {}

  /** `usedBytes` is the size of all records. Does nothing while a collection runs. */
  async collectIfDue(usedBytes: number): Promise<void> {
    if (this.#last !== null || this.#skippedCalls-- > 0) return;
    const unusedBytes = Math.max(0, this.deps.files.bytes - usedBytes);
    this.#leftBytes = Math.min(this.#leftBytes, unusedBytes);
    if (unusedBytes < Math.max(this.#leftBytes + DUE_BYTES, usedBytes * DUE_PART)) return;
    await this.#inTurn(async () => {
      this.#skippedCalls = SKIPPED_CALLS;
      this.#leftBytes = Math.max(0, unusedBytes - (await this.#collect(UNUSED_PART)));
      this.#skippedCalls = 0;
    });
  }

  /** Leaves no unused byte. Also moves the long values out of the ordered store, if the disk has ample room. */
  collectAll(): Promise<void> {
    return this.#inTurn(async () => {
      this.deps.files.seal();
      await this.deps.written();
      await this.#collect(0);
      if (this.deps.mayUseFiles()) await this.#moveToFiles();
    });
  }

  /** Resolves with the bytes that it has given back. */
  async #collect(unusedPart: number): Promise<number> {
    const { files, written } = this.deps;
    const isWorthIt = ({ bytes, fileBytes }: Use): boolean =>
      fileBytes - bytes > fileBytes * unusedPart || fileBytes < SMALL_FILE_BYTES;
    // The emptiest first: they make room for the others.
    const uses = (await this.#uses()).filter(isWorthIt).sort((a, b) => a.bytes - b.bytes);
    for (let waiting = uses; waiting.length > 0; ) {
      const round = await this.#roundOf(waiting);
      await this.#moveOut(round);
      await written();
      for (const { file } of round) await files.retire(file);
      waiting = waiting.slice(round.length);
    }
    return sum(uses.map(({ bytes, fileBytes }) => fileBytes - bytes));
  }

  async #moveToFiles(): Promise<void> {
    const { files, prefix, isLong } = this.deps;
    const range = { gte: Uint8Array.of(prefix) };
    let bytes = 0;
    for await (const stored of this.#stored(range))
      bytes += sum(stored.filter(isLong).map(({ value }) => value.length));
    // The ordered store has them compressed, and may give little back.
    if (bytes > 0 && 2 * bytes + SPARE_BYTES <= (await files.freeBytes())) await this.#move(range, isLong);
  }

  /** Of the files that get no more pointers, so that their use can only shrink. */
  async #uses(): Promise<Use[]> {
    const { files, prefix } = this.deps;
    const uses = new Map<number | undefined, Use>();
    for (const [file, fileBytes] of files.sealed())
      uses.set(file, { file, fileBytes, bytes: 0, first: null, last: null });
    if (uses.size === 0) return [];
    for await (const stored of this.#stored({ gte: Uint8Array.of(prefix) })) {
      for (const { key, value } of stored) {
        const place = key[0] === prefix ? decodePointer(value) : null;
        const use = uses.get(place?.file);
        if (place === null || use === undefined) continue;
        use.bytes += place.length;
        use.first ??= key;
        use.last = key;
      }
    }
    return [...uses.values()];
  }

  /** The first files, at least one. Those without a value in use are a round of their own, which needs no room. */
  async #roundOf(waiting: readonly Use[]): Promise<readonly Use[]> {
    const { files } = this.deps;
    const { bytes: least } = waiting[0] as Use;
    if (least === 0) return waiting.filter(({ bytes }) => bytes === 0);
    const free = await files.freeBytes();
    // While a view keeps the old files, a round makes no room for the next, and the disk must not end up full.
    const needed = SPARE_BYTES + (files.areHeld ? 2 * sum(waiting.map(({ bytes }) => bytes)) : least);
    if (needed > free) {
      const sizes = `${Math.ceil(needed / MIB)} MiB are needed, and ${Math.floor(free / MIB)} MiB are free`;
      throw new StoreError('full', `the disk of ${files.folder} has too little room to rewrite its files: ${sizes}`);
    }
    let room = Math.max(least, Math.min((free - SPARE_BYTES) / 2, files.bytes * ROUND_PART));
    return waiting.filter(({ bytes }) => {
      room -= bytes;
      return room >= 0;
    });
  }

  async #moveOut(round: readonly Use[]): Promise<void> {
    const keys = round.flatMap(({ first, last }) => (first === null || last === null ? [] : [first, last]));
    const [gte, last] = [keys.sort(Buffer.compare)[0], keys.at(-1)];
    if (gte === undefined || last === undefined) return;
    const numbers = new Set<number | undefined>(round.map(({ file }) => file));
    const lt = Buffer.concat([last, Uint8Array.of(0)]);
    await this.#move({ gte, lt }, ({ value }) => numbers.has(decodePointer(value)?.file));
  }

  async #move(range: StoreRange, isMoved: (stored: StoreRecord) => boolean): Promise<void> {
    const { files, prefix, rewrite } = this.deps;
    for await (const stored of this.#stored(range)) {
      for (let rest = stored.filter(isMoved); rest.length > 0; ) {
        const records = await readValues(files, prefix, rest);
        await rewrite(records, rest);
        rest = rest.slice(records.length);
      }
    }
  }

  #stored(range: StoreRange): AsyncIterable<readonly StoreRecord[]> {
    return batchesOf(this.deps.ordered.cursor(range), RECORDS_A_STEP);
  }

  #inTurn(work: () => Promise<void>): Promise<void> {
    const done = (this.#last ?? Promise.resolve()).then(work);
    const over = (): void => {
      if (this.#last === last) this.#last = null;
    };
    const last = done.then(over, over);
    this.#last = last;
    return done;
  }
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, number) => total + number, 0);
}
