/**
 * The value files of a store: values one after the other, with nothing in between. Only the newest file grows, and no
 * byte is written twice. Bytes that no pointer leads to are unused, such as those that a crash has left at the end.
 * Bytes are deleted only after `retireFrom` was called for them, and every view from before that call is closed.
 */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { type Disk, type LogFile, StoreError } from '@understudy/store';
import { writeParts } from '@understudy/store/internal';
import { isMediaError } from './finding.js';
import type { Place } from './pointer.js';
import { readAt } from './store-calls.js';

const NAME = /^(\d{6,15})\.values$/;
const MIB = 1024 * 1024;
/** All files stay open. So a file ends at a part of the size of all, and there are some 90 for 10 GB. */
const FILES_OF_ONE_SIZE = 16;
export const MIN_FILE_BYTES = 8 * MIB;
const MAX_FILE_BYTES = 1024 * MIB;
/** Each run is one write with a sync. This is more than most flushes have. */
const RUN_BYTES = 3 * MIB;
const NO_BYTES = new Uint8Array(0);

export function fileName(number: number): string {
  return `${String(number).padStart(6, '0')}.values`;
}

export function isValueFile(name: string): boolean {
  return NAME.test(name);
}

class ValueFile {
  /** Runs whose pointers are not stored yet. */
  unsettled = 0;
  /** Views and reads, each with the end of the bytes that it may need. */
  readonly holds = new Set<{ readonly end: number }>();
  /** No stored pointer leads to the bytes from here on. At 0, the whole file is retired. */
  retiredFrom = Number.POSITIVE_INFINITY;
  /** Settles after its truncations and its removal, which must not overtake each other. Never rejects. */
  trimmed: Promise<unknown> = Promise.resolve();

  constructor(
    readonly number: number,
    /** With the runs that are not written yet. */
    public bytes: number,
    /** Null until the first run is written. */
    public log: LogFile | null,
  ) {}

  get isRetired(): boolean {
    return this.retiredFrom === 0;
  }

  get activeBytes(): number {
    return Math.min(this.bytes, this.retiredFrom);
  }
}

/** Values that follow each other in a file. */
export interface Run {
  readonly file: ValueFile;
  readonly at: number;
  /** Where the values are in memory. Neighbours share a span, which begins with the `first` of them. */
  readonly spans: { readonly first: Uint8Array; to: number }[];
  length: number;
}

function bytesOf({ first, to }: Run['spans'][number]): Uint8Array {
  const length = to - first.byteOffset;
  return length === first.length ? first : new Uint8Array(first.buffer, first.byteOffset, length);
}

export class ValueFiles {
  readonly #files = new Map<number, ValueFile>();
  /** Takes new values; null if the next one begins a file. */
  #growing: ValueFile | null = null;
  #lastNumber = 0;
  /** Reads and removals, which `close` waits for. They never reject. */
  readonly #running = new Set<Promise<unknown>>();
  #isClosed = false;

  static async open(disk: Disk, folder: string): Promise<ValueFiles> {
    const files = new ValueFiles(disk, folder);
    const numbers = (await disk.list(folder)).flatMap((name) => NAME.exec(name)?.[1] ?? []).map(Number);
    try {
      for (const number of numbers.sort((a, b) => a - b)) await files.#openFile(number);
      return files;
    } catch (error) {
      await files.close();
      throw error;
    }
  }

  private constructor(
    private readonly disk: Disk,
    public folder: string,
  ) {}

  /** The size of all files, without retired bytes. */
  get bytes(): number {
    let bytes = 0;
    for (const file of this.#files.values()) bytes += file.activeBytes;
    return bytes;
  }

  /** Whether retired bytes still take their space. */
  get areHeld(): boolean {
    return [...this.#files.values()].some(({ retiredFrom, bytes }) => retiredFrom < bytes);
  }

  canTruncate(number: number): boolean {
    return this.#files.get(number)?.log?.truncate !== undefined;
  }

  /** Measures after the deletions that have begun. */
  async freeBytes(): Promise<number> {
    await Promise.all(this.#running);
    return this.disk.freeBytes?.(this.folder) ?? Number.POSITIVE_INFINITY;
  }

  /** Gives the value a place, in the last of `runs` or in a new one. It must not change until that run is written. */
  append(value: Uint8Array, runs: Run[]): Place {
    const { byteOffset, length } = value;
    let run = runs[runs.length - 1];
    const isAtEnd = run?.file === this.#growing && run.at + run.length === run.file.bytes;
    if (run === undefined || !isAtEnd || run.length + length > RUN_BYTES) {
      run = this.#beginRun();
      runs.push(run);
    }
    const span = run.spans.at(-1);
    if (span?.to === byteOffset && span.first.buffer === value.buffer) span.to += length;
    else run.spans.push({ first: value, to: byteOffset + length });
    run.length += length;
    run.file.bytes += length;
    return { file: run.file.number, at: run.file.bytes - length, length };
  }

  /** Makes the runs durable, and then calls `storePointers`. One call at a time. */
  async write(runs: readonly Run[], storePointers: () => Promise<void>): Promise<void> {
    try {
      for (const run of runs) await this.#writeRun(run);
      await storePointers();
    } finally {
      this.abandon(runs);
    }
  }

  /** No more pointers to these runs will be stored. */
  abandon(runs: readonly Run[]): void {
    for (const { file } of runs) file.unsettled -= 1;
  }

  /** Fewer bytes, or none, if the place is not in a file, or on a bad sector. */
  readSync(place: Place): Uint8Array {
    const file = this.#fileWith(place);
    try {
      return file?.log?.readSync(place.at, place.length) ?? NO_BYTES;
    } catch (error) {
      if (isMediaError(error)) return NO_BYTES;
      throw this.#failure('read', place.file, error);
    }
  }

  /** Like `readSync`. The result may be a view of `memory`. */
  async read(place: Place, memory?: Uint8Array): Promise<Uint8Array> {
    const file = this.#fileWith(place);
    if (file?.log == null) return NO_BYTES;
    const release = this.#hold(file, place.at + place.length);
    try {
      return (await this.#track(readAt(file.log, place, memory))) ?? NO_BYTES;
    } catch (error) {
      if (isMediaError(error)) return NO_BYTES;
      throw this.#failure('read', place.file, error);
    } finally {
      release();
    }
  }

  /** False if the place is not in a file. */
  has(place: Place): boolean {
    return this.#fileWith(place) !== undefined;
  }

  /** Keeps the files that the store has pointers to now, until the returned function is called. */
  hold(): () => void {
    const active = [...this.#files.values()].filter(({ isRetired }) => !isRetired);
    const releases = active.map((file) => this.#hold(file, file.activeBytes));
    return () => {
      for (const release of releases) release();
    };
  }

  /** The next value begins a new file. */
  seal(): void {
    this.#growing = null;
  }

  /** The sizes of the files that will get no more pointers, by their numbers. */
  sealed(): ReadonlyMap<number, number> {
    const isSealed = (file: ValueFile): boolean => file !== this.#growing && file.unsettled === 0 && !file.isRetired;
    return new Map([...this.#files.values()].filter(isSealed).map(({ number, activeBytes }) => [number, activeBytes]));
  }

  /**
   * Truncates a file to `length`; 0 deletes it. Precondition: the file is sealed, and no pointer leads to those bytes,
   * also after a crash. Resolves when they are deleted, or left to the views that hold them.
   */
  async retireFrom(number: number, length: number): Promise<void> {
    this.#assertOpen();
    assert(this.sealed().has(number), `value file ${number} is not sealed`);
    const file = this.#files.get(number) as ValueFile;
    file.retiredFrom = Math.min(file.retiredFrom, length);
    await this.#trim(file);
  }

  /** The name of a file that is open but gone from the folder, so that the next start would lack it; null if none is. */
  async findUnlinked(): Promise<string | null> {
    const written = [...this.#files.values()].filter(({ log }) => log !== null);
    const names = new Set(await this.disk.list(this.folder));
    const lost = written.find(({ number, isRetired }) => !isRetired && !names.has(fileName(number)));
    return lost === undefined ? null : fileName(lost.number);
  }

  /** Makes the files part of another folder too, and goes on there. No write may be running. */
  async moveTo(folder: string): Promise<void> {
    for (const file of [...this.#files.values()]) {
      if (file.log === null || file.isRetired) continue;
      const path = join(folder, fileName(file.number));
      const isLinked = await this.disk.link?.(this.#pathOf(file.number), path).then(
        () => true,
        () => false,
      );
      if (isLinked !== true) await this.#copy(file, file.log, path);
    }
    this.folder = folder;
  }

  /** No write may be running. */
  async close(): Promise<void> {
    this.#isClosed = true;
    await Promise.all(this.#running);
    const files = [...this.#files.values()];
    this.#files.clear();
    for (const { log } of files) if (log !== null) await promisify(log.close)();
  }

  /** Reads through the open descriptor, which also works if the file has lost its name. */
  async #copy(file: ValueFile, source: LogFile, path: string): Promise<void> {
    await this.disk.allocate(path, 0);
    const copy = await this.disk.openLog(path);
    for (let at = 0; at < file.activeBytes; at += RUN_BYTES) {
      const bytes = await this.read({ file: file.number, at, length: Math.min(RUN_BYTES, file.activeBytes - at) });
      await promisify(copy.write)(at, bytes);
    }
    file.log = copy;
    await Promise.all(this.#running);
    await promisify(source.close)();
  }

  async #openFile(number: number): Promise<void> {
    const { disk } = this;
    const path = this.#pathOf(number);
    const bytes = await (disk.sizeOf?.(path) ?? disk.read(path).then((content) => content?.length));
    this.#growing = new ValueFile(number, bytes ?? 0, await disk.openLog(path));
    this.#files.set(number, this.#growing);
    this.#lastNumber = number;
  }

  #beginRun(): Run {
    const fileBytes = Math.min(MAX_FILE_BYTES, Math.max(MIN_FILE_BYTES, this.bytes / FILES_OF_ONE_SIZE));
    if (this.#growing === null || this.#growing.bytes >= fileBytes) {
      this.#lastNumber += 1;
      this.#growing = new ValueFile(this.#lastNumber, 0, null);
      this.#files.set(this.#lastNumber, this.#growing);
    }
    const file = this.#growing;
    file.unsettled += 1;
    return { file, at: file.bytes, spans: [], length: 0 };
  }

  async #writeRun({ file, at, spans }: Run): Promise<void> {
    try {
      if (file.log === null) {
        await this.disk.allocate(this.#pathOf(file.number), 0);
        file.log = await this.disk.openLog(this.#pathOf(file.number));
      }
      const parts = spans.map(bytesOf);
      await promisify(writeParts)(file.log, at, parts);
    } catch (error) {
      throw this.#failure('write', file.number, error);
    }
  }

  /** A damaged pointer may have any length, and no memory must be taken for that. */
  #fileWith({ file, at, length }: Place): ValueFile | undefined {
    this.#assertOpen();
    const found = this.#files.get(file);
    return found !== undefined && at + length <= found.bytes ? found : undefined;
  }

  #assertOpen(): void {
    if (this.#isClosed) throw new StoreError('closed', `the value files of ${this.folder} are closed`);
  }

  #hold(file: ValueFile, end: number): () => void {
    const hold = { end };
    file.holds.add(hold);
    return () => {
      // If that fails, the next start finds the bytes unused.
      if (file.holds.delete(hold) && end >= file.retiredFrom) this.#trim(file).catch(() => undefined);
    };
  }

  /** Deletes the retired bytes, unless a view or a read may need some of them. */
  async #trim(file: ValueFile): Promise<void> {
    const { number, log, holds, retiredFrom } = file;
    if (this.#isClosed || !this.#files.has(number) || [...holds].some(({ end }) => end > retiredFrom)) return;
    if (file.isRetired) {
      this.#files.delete(number);
      await this.#afterTrims(file, async () => {
        if (log !== null) await promisify(log.close)();
        await this.disk.remove(this.#pathOf(number));
      });
    } else if (retiredFrom < file.bytes && log?.truncate !== undefined) {
      file.bytes = retiredFrom;
      await this.#afterTrims(file, promisify(log.truncate).bind(log, retiredFrom));
    }
  }

  #afterTrims(file: ValueFile, trim: () => Promise<void>): Promise<void> {
    const done = file.trimmed
      .then(() => trim())
      .catch((error: unknown) => {
        throw this.#failure('shrink', file.number, error);
      });
    file.trimmed = done.catch(() => undefined);
    return this.#track(done);
  }

  #track<T>(work: Promise<T>): Promise<T> {
    const ended: Promise<unknown> = work.catch(() => undefined).finally(() => this.#running.delete(ended));
    this.#running.add(ended);
    return work;
  }

  #pathOf(number: number): string {
    return join(this.folder, fileName(number));
  }

  #failure(doing: 'read' | 'write' | 'shrink', number: number, cause: unknown): StoreError {
    const { code, message } = cause as NodeJS.ErrnoException;
    const isFull = code === 'ENOSPC' || code === 'EDQUOT';
    return new StoreError(isFull ? 'full' : 'io', `${doing} ${this.#pathOf(number)}: ${message}`, { cause });
  }
}
