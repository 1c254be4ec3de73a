/**
 * Segments as files of a folder. A name has the number of the segment and the mark of the log, so that both are known
 * whatever the content is.
 */
import { join } from 'node:path';
import { type Disk, type Done, type LogFile, StoreError } from '@understudy/store';
import { writeParts } from '@understudy/store/internal';
import type { ReadDone, SegmentDevice } from './segment-device.js';
import { SpareFiles } from './spare-files.js';

const NAME = /^(\d{10,16})-([0-9a-f]{16})\.segment$/;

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
  /** The usual size of a segment. Much smaller files are not kept for later segments. */
  readonly spareBytes: number;
  readonly readOnly: boolean;
}

export class DiskSegments implements SegmentDevice {
  readonly #disk: Disk;
  readonly #options: DiskSegmentsOptions;
  readonly #open = new Map<number, OpenSegment>();
  readonly spares: SpareFiles;

  constructor({ disk }: DiskSegmentsDeps, options: DiskSegmentsOptions) {
    this.#disk = disk;
    this.#options = options;
    this.spares = new SpareFiles(disk, options.folder, options.spareBytes);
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
    settle(this.#make(segment, bytes, bytes), done);
  }

  makeGrowing(segment: number, bytes: number, done: Done): void {
    settle(this.#make(segment, bytes, 0), done);
  }

  remove(segment: number, done: Done): void {
    settle(this.#remove(segment), done);
  }

  close(done: Done): void {
    settle(this.closeFiles(), done);
  }

  async #make(segment: number, bytes: number, zeroBytes: number): Promise<void> {
    const path = this.#path(segment);
    // Zeros are for small frames, which need no large files.
    if (zeroBytes > 0) await this.spares.deleteLarge();
    if (await this.spares.take(path, bytes)) return this.open(segment, bytes);
    await this.#disk.allocate(path, zeroBytes);
    return this.open(segment, zeroBytes);
  }

  async #remove(segment: number): Promise<void> {
    const open = this.#get(segment);
    this.#open.delete(segment);
    await closed(open);
    await this.spares.offer(this.#path(segment), segment, open.bytes);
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
