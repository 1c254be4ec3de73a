/**
 * Gives the space of deleted values back. It finds out from the pointers how much of each value file is in use, writes
 * those values again, and deletes the file. If the free space is too small for a whole file, it moves the last
 * values and truncates the file, step by step. A crash or an error at any moment leaves only unused bytes.
 */
import { setTimeout as delay } from 'node:timers/promises';
import { type Store, StoreError, type StoreRange, type StoreRecord } from '@understudy/store';
import { decodePointer, type Place } from './pointer.js';
import { nextRecords } from './store-calls.js';
import { readValues } from './value-cursor.js';
import { MIN_FILE_BYTES, type ValueFiles } from './value-files.js';

const MIB = 1024 * 1024;
const RECORDS_A_STEP = 1024;
/** A collection is due when this much is unused, in bytes and as a part of what is in use. */
const DUE_BYTES = 32 * MIB;
const DUE_PART = 1 / 2;
/** It then takes the sparsest files, until the unused bytes are at most this part of what is in use. */
const LEFT_PART = 1 / 3;
/** It also takes every file of which no more than this part is in use. */
const SPARSE_PART = 1 / 4;
/** Smaller files are joined, so that their number does not grow with that of defragmentations. */
const SMALL_FILE_BYTES = MIN_FILE_BYTES / 8;
/** Files are deleted at the end of a round, which moves at most this part of all bytes, or `DUE_BYTES`. */
const ROUND_PART = 1 / 8;
/** For what is written meanwhile. */
const SPARE_BYTES = 4 * MIB;
/** Values are gathered up to this size, since each rewrite takes two syncs. */
const REWRITE_BYTES = MIB;
const SKIPPED_CALLS = 16;
/** A file is truncated by whole segments. A value belongs to the segment in which it starts. */
const SEGMENT_BYTES = MIB;
/** Short of space, a collection waits this long for views of retired bytes: enough for a read, not for a snapshot. */
const VIEW_WAIT_MS = 2000;
const VIEW_POLL_MS = 20;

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

/** Some values that are in use: their size, where the last one ends, and the first and the last of their keys. */
interface Values {
  bytes: number;
  end: number;
  first: Uint8Array | null;
  last: Uint8Array | null;
}

const NO_VALUES: Readonly<Values> = { bytes: 0, end: 0, first: null, last: null };

/** All such values of a file. */
interface Use extends Values {
  readonly file: number;
  readonly fileBytes: number;
}

/** Its methods reject with StoreError: `full` if the disk has too little room, and then the store stays usable. */
export class ValueCollector {
  #last: Promise<void> | null = null;
  /** Unused bytes that the last collection has found, and left. */
  #leftBytes = 0;
  /** Calls of `collectIfDue` that do nothing, after a collection that had no room. */
  #skippedCalls = 0;
  /** The files from which this collection could not move a value, since it is corrupt. They stay until its repair. */
  readonly #kept = new Set<number>();

  constructor(private readonly deps: ValueCollectorDeps) {}

  /** `usedBytes` is the size of all records. Does nothing while a collection runs. */
  async collectIfDue(usedBytes: number): Promise<void> {
    if (this.#last !== null || this.#skippedCalls-- > 0) return;
    const unusedBytes = Math.max(0, this.deps.files.bytes - usedBytes);
    this.#leftBytes = Math.min(this.#leftBytes, unusedBytes);
    if (unusedBytes < Math.max(this.#leftBytes + DUE_BYTES, usedBytes * DUE_PART)) return;
    await this.#inTurn(async () => {
      this.#skippedCalls = SKIPPED_CALLS;
      this.#leftBytes = Math.max(0, unusedBytes - (await this.#collect(usedBytes * LEFT_PART)));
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
  async #collect(maxLeftBytes: number): Promise<number> {
    this.#kept.clear();
    // The emptiest first: they make room for the others.
    const uses = worthEmptying(await this.#uses(), maxLeftBytes).sort((a, b) => a.bytes - b.bytes);
    for (let waiting = uses; waiting.length > 0;) {
      const emptied = await this.#emptySome(waiting);
      waiting = waiting.filter((use) => !emptied.includes(use));
    }
    return sum(uses.filter(({ file }) => !this.#kept.has(file)).map(unusedBytesOf));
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
    const uses = new Map([...files.sealed()].map(([file, fileBytes]) => [file, { ...NO_VALUES, file, fileBytes }]));
    if (uses.size > 0) await this.#count({ gte: Uint8Array.of(prefix) }, ({ file }) => uses.get(file));
    return [...uses.values()];
  }

  /** The segments that have values in use, from the end of the file to its start. */
  async #segmentsOf(use: Use): Promise<(Values & { readonly start: number })[]> {
    const segments = new Map<number, Values & { readonly start: number }>();
    await this.#count(keyRangeOf([use]), ({ file, at }) => {
      if (file !== use.file) return undefined;
      const start = at - (at % SEGMENT_BYTES);
      if (!segments.has(start)) segments.set(start, { ...NO_VALUES, start });
      return segments.get(start);
    });
    return [...segments.values()].sort((a, b) => b.start - a.start);
  }

  /** Adds each pointer of the range to its group, if it has one. */
  async #count(range: StoreRange, groupOf: (place: Place) => Values | undefined): Promise<void> {
    for await (const stored of this.#stored(range)) {
      for (const { key, value } of stored) {
        const place = key[0] === this.deps.prefix ? decodePointer(value) : null;
        const group = place && groupOf(place);
        if (!place || !group) continue;
        group.bytes += place.length;
        group.end = Math.max(group.end, place.at + place.length);
        group.first ??= key;
        group.last = key;
      }
    }
  }

  /** Retires at least one of the files, and resolves with those. Unused files go first, since that needs no space. */
  async #emptySome(waiting: readonly Use[]): Promise<readonly Use[]> {
    const { files } = this.deps;
    let round = waiting.filter(({ bytes }) => bytes === 0);
    if (round.length === 0) {
      const smallest = waiting[0] as Use;
      const usable = await this.#usableBytes(waiting);
      if (smallest.bytes > usable && files.canTruncate(smallest.file)) {
        for (const use of waiting) await this.#retire([use], use.end);
        // New pointers take space too, so the file with the best yield goes first.
        const sparsest = waiting.reduce((a, b) => (b.bytes / b.end < a.bytes / a.end ? b : a));
        await this.#emptyFromEnd(sparsest);
        return [sparsest];
      }
      this.#demand(smallest.bytes, usable);
      round = firstWithin(waiting, Math.min(usable / 2, Math.max(files.bytes * ROUND_PART, DUE_BYTES)));
      const numbers = new Set(round.map(({ file }) => file));
      await this.#moveOut(round, ({ file }) => numbers.has(file));
    }
    await this.#retire(round, 0);
    return round;
  }

  /** Each step frees at least what it has written to other files, so the space needed is independent of the file's size. */
  async #emptyFromEnd(use: Use): Promise<void> {
    for (let left = await this.#segmentsOf(use); ;) {
      await this.#retire([use], Math.max(0, ...left.map(({ end }) => end)));
      if (left.length === 0 || this.#kept.has(use.file)) return;
      const usable = await this.#usableBytes(left);
      // Half, so that a crash during the step leaves enough to continue.
      const step = firstWithin(left, usable / 2);
      this.#demand(bytesOf(step), usable);
      const from = Math.min(...step.map(({ start }) => start));
      await this.#moveOut(step, ({ file, at }) => file === use.file && at >= from);
      left = left.slice(step.length);
    }
  }

  /** The only call that deletes values. Precondition: `#moveOut` has resolved for all counted values beyond `length`. */
  async #retire(uses: readonly Use[], length: number): Promise<void> {
    // A value may have been skipped for a deletion that is visible, but not durable yet.
    await this.deps.written();
    for (const { file } of uses) if (!this.#kept.has(file)) await this.deps.files.retireFrom(file, length);
  }

  /** The free space that the next move may take. `waiting` is all that is still to be moved. */
  async #usableBytes(waiting: readonly Values[]): Promise<number> {
    const { files } = this.deps;
    // While a view keeps the old bytes, a move frees nothing for the next, and the disk must not end up full.
    const neededIfHeld = 2 * bytesOf(waiting);
    for (let waitedMs = 0; ; waitedMs += VIEW_POLL_MS) {
      const { areHeld } = files;
      const usable = (await files.freeBytes()) - SPARE_BYTES;
      if (!areHeld || usable >= neededIfHeld) return usable;
      if (waitedMs >= VIEW_WAIT_MS) this.#demand(neededIfHeld, usable, '; retry after the running snapshot or backup');
      await delay(VIEW_POLL_MS);
    }
  }

  #demand(bytes: number, usableBytes: number, advice = ''): void {
    if (bytes <= usableBytes) return;
    const [needed, free] = [Math.ceil((bytes + SPARE_BYTES) / MIB), Math.floor((usableBytes + SPARE_BYTES) / MIB)];
    const sizes = `${needed} MiB are needed, and ${free} MiB are free${advice}`;
    throw new StoreError(
      'full',
      `the disk of ${this.deps.files.folder} has too little free space to rewrite its files: ${sizes}`,
    );
  }

  async #moveOut(groups: readonly Values[], isMoved: (place: Place) => boolean): Promise<void> {
    const range = keyRangeOf(groups);
    await this.#move(range, ({ value }) => {
      const place = decodePointer(value);
      return place !== null && isMoved(place);
    });
    await this.#count(range, (place) => {
      if (isMoved(place)) this.#kept.add(place.file);
      return undefined;
    });
  }

  async #move(range: StoreRange, isMoved: (stored: StoreRecord) => boolean): Promise<void> {
    const { files, prefix, rewrite } = this.deps;
    for await (const stored of this.#stored(range)) {
      for (let rest = stored.filter(isMoved); rest.length > 0;) {
        let records: readonly StoreRecord[] = [];
        for (let bytes = 0; bytes < REWRITE_BYTES && records.length < rest.length;) {
          const read = await readValues(files, prefix, rest.slice(records.length));
          bytes += sum(read.map(({ value }) => value.length));
          records = records.concat(read);
        }
        await rewrite(records, rest);
        rest = rest.slice(records.length);
      }
    }
  }

  /** Opens a cursor for each batch: an open one keeps all tables on disk that LevelDB replaces meanwhile. */
  async *#stored(range: StoreRange): AsyncIterable<readonly StoreRecord[]> {
    const [last] = await this.#read({ ...range, reverse: true }, 1);
    if (last === undefined) return;
    // The end is fixed, or the scan could follow new writes forever.
    for (let rest = { ...range, lt: keyAfter(last.key) }; ;) {
      const records = await this.#read(rest, RECORDS_A_STEP);
      if (records.length === 0) return;
      rest = { ...rest, gte: keyAfter((records.at(-1) as StoreRecord).key) };
      yield records;
    }
  }

  #read(range: StoreRange, maxRecords: number): Promise<readonly StoreRecord[]> {
    const cursor = this.deps.ordered.cursor(range);
    return nextRecords(cursor, maxRecords).finally(() => cursor.close());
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

/** Prefers sparse files, since they free the most for each byte that is moved. */
function worthEmptying(uses: readonly Use[], maxLeftBytes: number): Use[] {
  const density = ({ bytes, fileBytes }: Use): number => bytes / Math.max(1, fileBytes);
  let leftBytes = sum(uses.map(unusedBytesOf));
  return uses
    .toSorted((a, b) => density(a) - density(b))
    .filter((use) => {
      const isWorthIt = leftBytes > maxLeftBytes || density(use) <= SPARSE_PART || use.fileBytes < SMALL_FILE_BYTES;
      if (isWorthIt) leftBytes -= unusedBytesOf(use);
      return isWorthIt;
    });
}

/** A corrupt pointer may claim more bytes than the file has. */
function unusedBytesOf({ bytes, fileBytes }: Use): number {
  return Math.max(0, fileBytes - bytes);
}

/** At least one of the groups must have a value. */
function keyRangeOf(groups: readonly Values[]): StoreRange {
  const keys = groups.flatMap(({ first, last }) => (first === null || last === null ? [] : [first, last]));
  keys.sort(Buffer.compare);
  return { gte: keys[0] as Uint8Array, lt: keyAfter(keys.at(-1) as Uint8Array) };
}

function keyAfter(key: Uint8Array): Uint8Array {
  return Buffer.concat([key, Uint8Array.of(0)]);
}

/** The first groups that fit into `maxBytes`, at least one. */
function firstWithin<Group extends Values>(groups: readonly Group[], maxBytes: number): Group[] {
  let total = 0;
  return groups.filter(({ bytes }, position) => {
    total += bytes;
    return position === 0 || total <= maxBytes;
  });
}

function bytesOf(groups: readonly Values[]): number {
  return sum(groups.map(({ bytes }) => bytes));
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, number) => total + number, 0);
}
