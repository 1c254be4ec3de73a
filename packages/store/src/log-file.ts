/**
 * Files for logs on the system's disk. With O_DSYNC, a write and its sync are one call. In a file that has its place on
 * the disk already, a write changes no metadata, so it takes half the time of an append.
 */
import { close, constants, fdatasync, ftruncate, open, read, readSync, write, writeSync } from 'node:fs';
import { open as openHandle, rm } from 'node:fs/promises';
import { promisify } from 'node:util';
import type { LogFile } from './disk.js';
import type { Done } from './store.js';

/**
 * A new file is written page by page: in the page cache, Linux keeps what is written at once in one piece, and then
 * counts, and visits, the whole piece for every small write in it.
 */
const PAGE = new Uint8Array(4096);
/** The event loop is free after so many. */
const PAGES_A_TURN = 32;
/** So that little is left for the next sync of any other file. */
const SYNCED_BYTES = 1024 * 1024;

const openDescriptor = promisify(open);
const nextTurn = promisify(setImmediate);

/** Elsewhere, the flag has no effect or does not reach the disk. */
const SYNCS_WRITES = process.platform === 'linux';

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
    for (let at = 0; at < length; at += PAGE.length) {
      writeSync(file.fd, PAGE, 0, Math.min(PAGE.length, length - at), at);
      const written = at + PAGE.length;
      if (written % SYNCED_BYTES === 0) await file.datasync();
      else if (written % (PAGES_A_TURN * PAGE.length) === 0) await nextTurn();
    }
    await file.sync();
  } finally {
    await file.close();
  }
}

export async function openLogFile(
  path: string,
  { readOnly = false }: { readonly readOnly?: boolean } = {},
): Promise<LogFile> {
  const writing = constants.O_RDWR | (SYNCS_WRITES ? constants.O_DSYNC : 0);
  const descriptor = await openDescriptor(path, readOnly ? constants.O_RDONLY : writing);
  return {
    write: (position, bytes, done) => writeAll(descriptor, position, bytes, done),
    readSync(position, length) {
      const bytes = Buffer.allocUnsafe(length);
      return new Uint8Array(bytes.buffer, bytes.byteOffset, readSync(descriptor, bytes, 0, length, position));
    },
    read(position, length, done) {
      read(descriptor, new Uint8Array(length), 0, length, position, (error, count, bytes) => {
        if (error === null) done(null, bytes.subarray(0, count));
        else done(error, null);
      });
    },
    truncate(length, done) {
      ftruncate(descriptor, length, (error) => (error === null ? fdatasync(descriptor, done) : done(error)));
    },
    close: (done) => close(descriptor, (error) => done(error ?? null)),
  };
}

function writeAll(descriptor: number, position: number, bytes: Uint8Array, done: Done): void {
  write(descriptor, bytes, 0, bytes.length, position, (error, written) => {
    if (error !== null) done(error);
    // The system may write a part, for example of a very large batch, or if the disk is nearly full.
    else if (written < bytes.length) writeAll(descriptor, position + written, bytes.subarray(written), done);
    else if (SYNCS_WRITES) done(null);
    else fdatasync(descriptor, done);
  });
}
