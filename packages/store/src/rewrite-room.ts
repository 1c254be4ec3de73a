/**
 * Whether a volume has room for LevelDB to rewrite a range. It writes new tables before it deletes the old ones, and if
 * that fails, it refuses every later write. So a rewrite must not begin unless it can end.
 */
import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { StoreError } from './store-error.js';
import { freeBytes } from './volume.js';

const MIB = 1024 * 1024;

/** The newest levels are merged as a whole, and tables at the ends of the range reach beyond it. */
const NEIGHBOUR_BYTES = 48 * MIB;
/** For what is written meanwhile, by this store and others. */
const SPARE_BYTES = 4 * MIB;
const MIN_PIECE_BYTES = 4 * MIB;

export interface RewriteSizes {
  /** The bytes of the tables in the range. */
  readonly rangeBytes: number;
  /** The bytes of all records that a rewrite keeps. It may return any larger number once it is beyond `limit`. */
  readonly keptBytes: (limit: number) => Promise<number>;
}

/** How many bytes of tables to rewrite at a time, given the free space. */
export async function pieceBytes(directory: string): Promise<number> {
  const otherBytes = SPARE_BYTES + NEIGHBOUR_BYTES + (await sizeOfFiles(directory, '.log'));
  return Math.max(MIN_PIECE_BYTES, ((await freeBytes(directory)) - otherBytes) / 2);
}

/** Rejects with StoreError `full`. */
export async function demandRoom(directory: string, { rangeBytes, keptBytes }: RewriteSizes): Promise<void> {
  const free = await freeBytes(directory);
  const room = free - SPARE_BYTES;
  // The writes in LevelDB's log become a table first.
  const logBytes = await sizeOfFiles(directory, '.log');
  let needed = logBytes + Math.min(await sizeOfFiles(directory, '.ldb'), rangeBytes + NEIGHBOUR_BYTES);
  // If most was deleted, little is written. That takes longer to find out.
  if (needed > room) needed = Math.min(needed, Math.max(logBytes, await keptBytes(needed)));
  if (needed <= room) return;
  const sizes = `up to ${Math.ceil((needed + SPARE_BYTES) / MIB)} MiB are needed, and ${Math.floor(free / MIB)} MiB are free`;
  throw new StoreError('full', `the disk of ${directory} has too little free space to rewrite its files: ${sizes}`);
}

/** True if LevelDB has exactly one log, without a write. Otherwise it may have records in memory that no table has. */
export async function isLogEmpty(directory: string): Promise<boolean> {
  const logs = (await readdir(directory)).filter((name) => name.endsWith('.log'));
  return logs.length === 1 && (await stat(join(directory, logs[0] as string))).size === 0;
}

/** LevelDB may delete files meanwhile. */
async function sizeOfFiles(directory: string, ending: string): Promise<number> {
  let bytes = 0;
  for (const name of await readdir(directory)) {
    if (name.endsWith(ending)) bytes += (await stat(join(directory, name)).catch(() => null))?.size ?? 0;
  }
  return bytes;
}
