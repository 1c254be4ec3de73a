/**
 * Files for logs on the system's disk. With O_DSYNC, a write and its sync are one call. In a file that has its place on
 * the disk already, a write changes no metadata, so it takes half the time of an append.
 */
import { close, constants, fdatasync, ftruncate, open, read, readSync, write, writev } from 'node:fs';
import { type FileHandle, open as openHandle, rm } from 'node:fs/promises';
import { promisify } from 'node:util';
import type { LogFile } from './disk.js';
import type { Done } from './store.js';

/**
 * A new file is written in small pieces: in the page cache, Linux keeps what is written at once in one piece, and then
 * counts, and visits, the whole piece for every small write in it.
 */
const PIECE = new Uint8Array(16 * 1024);
/** Written together, since each round takes a turn of the event loop. */
const ROUND_BYTES = 8 * PIECE.length;
/** So that little is left for the next sync of any other file. */
const SYNCED_BYTES = 1024 * 1024;

/** The system's limit for one call. More parts would take several calls, each with a sync. */
const MAX_PARTS = 1024;

const openDescriptor = promisify(open);

/** Elsewhere, the flag has no effect or does not reach the disk. */
const SYNCS_WRITES = process.platform === 'linux';

/** The descriptor behind each `write` that `openLogFile` has made. A wrapper that replaces `write` is not found here. */
const descriptors = new WeakMap<LogFile['write'], number>();

/** If the disk has no room for the file, nothing of it stays: others may need the last free blocks. */
export async function allocateFile(path: string, length: number, mode: number): Promise<void> {
  try {
    await writeZeros(path, length, mode);
  } catch (error) {
    await rm(path, { force: true });
    throw error;
  }
}

async function writeZeros(path: string, length: number, mode: number): Promise<void> {
  const file = await openHandle(path, 'w', mode);
  try {
    for (let at = 0; at < length;) {
      const round: Promise<void>[] = [];
      for (const end = Math.min(at + ROUND_BYTES, length); at < end; at += PIECE.length)
        round.push(writePiece(file, at, Math.min(at + PIECE.length, length)));
      await Promise.all(round);
      if (at % SYNCED_BYTES === 0) await file.datasync();
    }
    await file.sync();
  } finally {
    await file.close();
  }
}

/** A nearly full disk takes a part, and reports the error only for the rest. */
async function writePiece(file: FileHandle, from: number, to: number): Promise<void> {
  for (let at = from; at < to;) at += (await file.write(PIECE, 0, to - at, at)).bytesWritten;
}

export async function openLogFile(
  path: string,
  { readOnly = false }: { readonly readOnly?: boolean } = {},
): Promise<LogFile> {
  const writing = constants.O_RDWR | (SYNCS_WRITES ? constants.O_DSYNC : 0);
  const descriptor = await openDescriptor(path, readOnly ? constants.O_RDONLY : writing);
  const file: LogFile = {
    write: (position, bytes, done) => writeAll(descriptor, position, bytes, done),
    readSync(position, length) {
      const bytes = Buffer.allocUnsafe(length);
      return new Uint8Array(bytes.buffer, bytes.byteOffset, readSync(descriptor, bytes, 0, length, position));
    },
    // Zeros in new memory would be overwritten at once.
    read(position, length, done, memory = Buffer.allocUnsafeSlow(length)) {
      read(descriptor, memory, 0, length, position, (error, count) => {
        if (error === null) done(null, new Uint8Array(memory.fill(0, count, length).buffer, memory.byteOffset, count));
        else done(error, null);
      });
    },
    truncate(length, done) {
      ftruncate(descriptor, length, (error) => (error === null ? fdatasync(descriptor, done) : done(error)));
    },
    close: (done) => close(descriptor, (error) => done(error ?? null)),
  };
  descriptors.set(file.write, descriptor);
  return file;
}

/** Like `file.write`, for bytes in several parts. A file of the system takes them without a copy. */
export function writeParts(file: LogFile, position: number, parts: readonly Uint8Array[], done: Done): void {
  const descriptor = descriptors.get(file.write);
  if (parts.length === 1) file.write(position, parts[0] as Uint8Array, done);
  else if (descriptor === undefined || parts.length > MAX_PARTS) file.write(position, Buffer.concat(parts), done);
  else writeVector(descriptor, position, parts, done);
}

function writeVector(descriptor: number, position: number, parts: readonly Uint8Array[], done: Done): void {
  const length = parts.reduce((sum, part) => sum + part.length, 0);
  writev(descriptor, parts, position, (error, written) => {
    if (error !== null) done(error);
    else if (written < length) writeAll(descriptor, position + written, Buffer.concat(parts).subarray(written), done);
    else finishWrite(descriptor, done);
  });
}

function writeAll(descriptor: number, position: number, bytes: Uint8Array, done: Done): void {
  write(descriptor, bytes, 0, bytes.length, position, (error, written) => {
    if (error !== null) done(error);
    // The system may write a part, for example of a very large batch, or if the disk is nearly full.
    else if (written < bytes.length) writeAll(descriptor, position + written, bytes.subarray(written), done);
    else finishWrite(descriptor, done);
  });
}

function finishWrite(descriptor: number, done: Done): void {
  if (SYNCS_WRITES) done(null);
  else fdatasync(descriptor, done);
}
