/** The disk of this machine: the system's files, and stores on LevelDB. */
import { close as closeFile, fdatasync, open as openFile, write, writeSync } from 'node:fs';
import { link, mkdir, readdir, readFile, rename, rm, stat, writeFile } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import { promisify } from 'node:util';
import type { Disk, OpenFile } from './disk.js';
import { readDamagedLevel } from './level-files/salvage.js';
import { findLogFault, findOpenLevelFault } from './level-files/verify.js';
import { lockLevel } from './level-lock.js';
import { openLevelStore } from './level-store.js';
import { allocateFile, openLogFile } from './log-file.js';
import { syncFolder } from './sync.js';
import { freeBytes, reserveFile } from './volume.js';
import { writeFileAtomic } from './write-file-atomic.js';

const FILE_MODE = 0o600;
const openDescriptor = promisify(openFile);

export const systemDisk: Disk = {
  read: (path) => unlessMissing(readFile(path), null),

  async write(path, content, { sync }) {
    if (!sync) return writeFile(path, content);
    await writeFileAtomic(path, (file) => file.writeFile(content), { mode: FILE_MODE, temporaryPath: `${path}.tmp` });
  },

  async open(path) {
    return openFileAt(await openDescriptor(path, 'r+'));
  },

  async allocate(path, length) {
    await allocateFile(path, length, FILE_MODE);
    await syncFolder(dirname(path));
  },

  openLog: openLogFile,
  list: (folder) => unlessMissing(readdir(folder), []),

  async makeFolder(path, mode) {
    const made = await mkdir(path, { recursive: true, ...(mode === undefined ? {} : { mode }) });
    if (made !== undefined) await syncAbove(path, made);
  },

  async link(from, to) {
    await link(from, to);
    await syncFolder(dirname(to));
  },

  rename: renameDurably,
  remove: (path) => rm(path, { recursive: true, force: true }),
  openStore: openLevelStore,
  lockStore: lockLevel,
  findStoreFault: findLogFault,
  readDamagedStore: readDamagedLevel,
  verifyOpenStore: findOpenLevelFault,
  freeBytes,
  sizeOf: async (path) => (await unlessMissing(stat(path), null))?.size ?? null,
  reserve: (path, length, signal) => reserveFile(path, length, FILE_MODE, signal),
};

function openFileAt(descriptor: number): OpenFile {
  return {
    write: (bytes) => {
      const written = writeSync(descriptor, bytes, 0, bytes.length, 0);
      if (written !== bytes.length) throw shortWrite(written, bytes);
    },
    writeAsync: (bytes, done) => {
      write(descriptor, bytes, 0, bytes.length, 0, (error, written) =>
        done(error ?? (written === bytes.length ? null : shortWrite(written, bytes))),
      );
    },
    sync: (done) => fdatasync(descriptor, done),
    close: (done) => closeFile(descriptor, (error) => done(error ?? null)),
  };
}

function shortWrite(written: number, { length }: Uint8Array): Error {
  return new Error(`wrote ${written} of ${length} bytes`);
}

async function renameDurably(from: string, to: string): Promise<void> {
  await rename(from, to);
  await syncFolder(dirname(to));
}

/** The folders from `path` up to `first` are new. The one above an older folder may not be open to this process. */
async function syncAbove(path: string, first: string): Promise<void> {
  const top = resolve(first);
  for (let made = resolve(path); made.length >= top.length; made = dirname(made)) await syncFolder(dirname(made));
}

async function unlessMissing<Found, Else>(work: Promise<Found>, otherwise: Else): Promise<Found | Else> {
  try {
    return await work;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return otherwise;
    throw error;
  }
}
