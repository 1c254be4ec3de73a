/**
 * Segments as files of a folder. A name has the number of the segment and the mark of the log, so that both are known
 * whatever the content is. Some removed files are kept for later segments, which saves writing zeros.
 */
import { join } from 'node:path';
import { type Disk, type Done, type LogFile, StoreError } from '@understudy/store';
import { writeParts } from '@understudy/store/internal';
import type { ReadDone, SegmentDevice } from './segment-device.js';

const NAME = /^(\d{10,16})-([0-9a-f]{16})\.segment$/;
const SPARE = /^spare-\d+$/;
/** A compaction removes many segments at once: some 17 for 10,000 of Kubernetes' writes. */
const MAX_SPARES = 32;
/** With less free space than this, only `FEW_SPARES` files are kept for reuse. */
const AMPLE_BYTES = 1024 ** 3;
const FEW_SPARES = 4;

export interface SegmentName {
  readonly segment: number;
  /** 16 hex digits. */
  readonly mark: string;
}

export function segmentFile(segment: number, mark: string): string {
  return `${String(segment).padStart(10, '0')}-${mark}.segment`;
}

/** Null for a file that is no segment. */
export function readSegmentName(name: string): SegmentName | null {
  const [, segment, mark] = NAME.exec(name) ?? [];
  return segment === undefined || mark === undefined ? null : { segment: Number(segment), mark };
}

interface OpenSegment {
  readonly file: LogFile;
  /** The length of the file. A file that is used again may be shorter. */
  bytes: number;
  reads: number;
  /** Closes the file after the last running read. Once it is set, no read begins. */
  close: (() => void) | null;
}

export interface DiskSegmentsDeps {
  readonly disk: Disk;
}

export interface DiskSegmentsOptions {
  readonly folder: string;
  readonly mark: string;
  /** Only files of this size, or of more than half of it, are kept for later segments. */
  readonly spareBytes: number;
  readonly readOnly: boolean;
}

export class DiskSegments implements SegmentDevice {
  readonly #disk: Disk;
  readonly #options: DiskSegmentsOptions;
  readonly #open = new Map<number, OpenSegment>();
  // Names of files that are kept for later segments.
  #spares: string[] = [];

  constructor({ disk }: DiskSegmentsDeps, options: DiskSegmentsOptions) {
    this.#disk = disk;
    this.#options = options;
  }

  /** Uses the files that were kept before the log was opened. */
  keepSpares(names: readonly string[]): void {
    this.#spares = names.filter((name) => SPARE.test(name));
  }

  /** An existing segment, with the size of its file. */
  async open(segment: number, bytes: number): Promise<void> {
    const file = await this.#disk.openLog(this.#path(segment), { readOnly: this.#options.readOnly });
    this.#open.set(segment, { file, bytes, reads: 0, close: null });
  }

  nameOf(segment: number): string {
    return segmentFile(segment, this.#options.mark);
  }

  write(segment: number, position: number, bytes: Uint8Array, done: Done): void {
    this.writeParts(segment, position, [bytes], done);
  }

  writeParts(segment: number, position: number, parts: readonly Uint8Array[], done: Done): void {
    const open = this.#get(segment);
    let end = position;
    for (const part of parts) end += part.length;
    open.bytes = Math.max(open.bytes, end);
    writeParts(open.file, position, parts, done);
  }

  readSync(segment: number, position: number, length: number): Uint8Array {
    return this.#get(segment).file.readSync(position, length);
  }

  read(segment: number, position: number, length: number, done: ReadDone): void {
    const open = this.#open.get(segment);
    if (open === undefined || open.close !== null) {
      queueMicrotask(() => done(new StoreError('closed', `read from ${this.nameOf(segment)}, which is closed`), null));
      return;
    }
    open.reads += 1;
    open.file.read(position, length, (error, bytes) => {
      open.reads -= 1;
      if (open.reads === 0) open.close?.();
      done(error, bytes);
    });
  }

  make(segment: number, bytes: number, done: Done): void {
    settle(this.#make(segment, bytes), done);
  }

  remove(segment: number, done: Done): void {
    settle(this.#remove(segment), done);
  }

  close(done: Done): void {
    settle(this.closeFiles(), done);
  }

  async #make(segment: number, bytes: number): Promise<void> {
    const path = this.#path(segment);
    const { folder, spareBytes } = this.#options;
    const spare = bytes === 0 || bytes === spareBytes ? this.#spares.pop() : undefined;
    if (spare === undefined) await this.#disk.allocate(path, bytes);
    else await this.#disk.rename(join(folder, spare), path);
    return this.open(segment, spare === undefined ? bytes : spareBytes);
  }

  async #remove(segment: number): Promise<void> {
    const open = this.#get(segment);
    this.#open.delete(segment);
    await closed(open);
    const path = this.#path(segment);
    const { folder, spareBytes } = this.#options;
    const isReusable = open.bytes > spareBytes / 2 && open.bytes <= spareBytes;
    if (!isReusable || !(await this.#wantsSpare())) return this.#disk.remove(path);
    const spare = `spare-${segment}`;
    await this.#disk.rename(path, join(folder, spare));
    this.#spares.push(spare);
  }

  async #wantsSpare(): Promise<boolean> {
    if (this.#spares.length < FEW_SPARES) return true;
    if (this.#spares.length >= MAX_SPARES) return false;
    const freeBytes = await this.#disk.freeBytes?.(this.#options.folder).catch(() => 0);
    return (freeBytes ?? 0) >= AMPLE_BYTES;
  }

  async closeFiles(): Promise<void> {
    await Promise.all([...this.#open.values()].map(closed));
    this.#open.clear();
  }

  #get(segment: number): OpenSegment {
    const open = this.#open.get(segment);
    if (open === undefined) throw new Error(`segment ${segment} is not open`);
    return open;
  }

  #path(segment: number): string {
    return join(this.#options.folder, this.nameOf(segment));
  }
}

function closed(open: OpenSegment): Promise<void> {
  return new Promise((resolve, reject) => {
    open.close = () => open.file.close((error) => (error === null ? resolve() : reject(error)));
    if (open.reads === 0) open.close();
  });
}

function settle(work: Promise<void>, done: Done): void {
  work.then(
    () => done(null),
    (error: Error) => done(error),
  );
}
