/** Checks a LevelDB's tables before LevelDB reads them. */
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { endOfLog } from './log-records.js';
import { type Manifest, readManifest, readManifestFile } from './manifest.js';
import { findTableFault } from './table.js';
import { numberOf } from './table-list.js';

/** Any other content of CURRENT is damage, and may not even be a file name. */
const MANIFEST_NAME = /^MANIFEST-\d+$/;
const MISSING = Symbol('missing');

/**
 * Describes the first fault found, with the file's name; null if there is none, or no LevelDB. Rejects on I/O errors.
 */
export async function findLevelFault(directory: string): Promise<string | null> {
  const manifest = await findManifest(directory);
  if (manifest === 'no-current') return findOrphans(directory);
  if (manifest === 'no-name') return 'CURRENT does not name a manifest';
  // LevelDB detects faults of these files itself, and refuses to open.
  if (manifest === null) return null;
  for (const [file, size] of manifest.tables) {
    // LevelDB detects a missing table. A process that has the store open may also have deleted it just now.
    const fault = await checkTable(directory, file, size);
    if (fault !== null && fault !== MISSING) return fault;
  }
  return null;
}

/**
 * Like `findLevelFault`, for a store that is open and in use. It also finds what LevelDB would notice only at its next
 * start: a broken manifest or log, and files that are gone. `pause` is awaited between two tables.
 */
export async function findOpenLevelFault(directory: string, pause: () => Promise<void>): Promise<string | null> {
  const manifest = await findManifest(directory);
  if (manifest === null || typeof manifest === 'string') return 'CURRENT or the manifest is missing or broken';
  const missing: number[] = [];
  for (const [file, size] of manifest.tables) {
    const fault = await checkTable(directory, file, size);
    if (fault === MISSING) missing.push(file);
    else if (fault !== null) return fault;
    await pause();
  }
  const logName = `${numberOf(manifest.log)}.log`;
  const log = await readIfAny(join(directory, logName));
  // The last record may be incomplete, since it is being written.
  if (log !== null && endOfLog(log).how === 'broken') return `${logName}: ${findRecordFault(log)}`;
  // LevelDB deletes a file only after the manifest has dropped it.
  const later = await findManifest(directory);
  if (later === null || typeof later === 'string') return null;
  if (log === null && manifest.log > 0 && later.log === manifest.log) return `${logName} is missing`;
  const lost = missing.find((file) => later.tables.has(file));
  return lost === undefined ? null : `table ${numberOf(lost)} is missing`;
}

async function checkTable(directory: string, file: number, size: number): Promise<string | typeof MISSING | null> {
  const number = numberOf(file);
  const table =
    (await readIfAny(join(directory, `${number}.ldb`))) ?? (await readIfAny(join(directory, `${number}.sst`)));
  if (table === null) return MISSING;
  if (table.length !== size) return `table ${number} has ${table.length} bytes in place of ${size}`;
  const fault = findTableFault(table);
  return fault === null ? null : `table ${number}: ${fault}`;
}

/** Null if it is missing or broken. */
async function findManifest(directory: string): Promise<Manifest | 'no-current' | 'no-name' | null> {
  const current = await readIfAny(join(directory, 'CURRENT'));
  if (current === null) return 'no-current';
  const name = manifestName(current);
  if (name === null) return 'no-name';
  return ifAny(readManifestFile(join(directory, name)));
}

function manifestName(current: Uint8Array): string | null {
  const name = Buffer.from(current).toString('latin1').trim();
  return MANIFEST_NAME.test(name) ? name : null;
}

/** Describes a fault of the manifest, since LevelDB refuses to open without naming the file; null if none is found. */
export async function findManifestFault(directory: string): Promise<string | null> {
  const current = await readIfAny(join(directory, 'CURRENT'));
  const name = current && manifestName(current);
  if (name === null) return null;
  const bytes = await readIfAny(join(directory, name));
  if (bytes === null) return `CURRENT names ${name}, which is not there`;
  const fault = findRecordFault(bytes);
  if (fault !== null) return `${name}: ${fault}`;
  return readManifest(bytes) === null ? `${name} does not parse` : null;
}

/**
 * Without CURRENT, LevelDB makes a new store over the old one's files and deletes them. A crash during the first steps
 * of a new store leaves no more than its first manifest.
 */
async function findOrphans(directory: string): Promise<string | null> {
  const names = (await ifAny(readdir(directory))) ?? [];
  const orphan = names.find((name) => /\.(ldb|sst|log)$/.test(name) || /^MANIFEST-(?!000001$)/.test(name));
  return orphan === undefined ? null : `CURRENT is missing, and ${orphan} is there`;
}

/**
 * Looks for a fault in LevelDB's own logs of writes: a missing log, a broken record, or an incomplete last record.
 * Returns a text that names the file and the byte, or null. A fault alone is not damage, since a crash leaves an
 * incomplete record; it explains a loss that was found by other means. Must be called before the store is opened, which
 * turns those logs into tables.
 */
export async function findLogFault(directory: string): Promise<string | null> {
  const names = await readdir(directory).catch(() => []);
  const logs = names
    .filter((file) => file.endsWith('.log'))
    .sort((a, b) => Number.parseInt(a, 10) - Number.parseInt(b, 10));
  const manifest = await findManifest(directory).catch(() => null);
  if (typeof manifest === 'object' && manifest !== null && manifest.log > 0) {
    const name = `${numberOf(manifest.log)}.log`;
    if (!logs.includes(name)) return `${name} is missing`;
  }
  for (const name of logs) {
    const log = await readIfAny(join(directory, name));
    const fault = log === null ? null : findRecordFault(log);
    if (fault !== null) return `${name}: ${fault}`;
  }
  return null;
}

function findRecordFault(log: Uint8Array): string | null {
  const { at, how } = endOfLog(log);
  if (how === 'broken') return `the record at byte ${at} fails its checksum`;
  return how === 'torn' ? `it ends within the record at byte ${at}` : null;
}

function readIfAny(path: string): Promise<Uint8Array | null> {
  return ifAny(readFile(path));
}

async function ifAny<Content>(reading: Promise<Content>): Promise<Content | null> {
  try {
    return await reading;
  } catch (error) {
    // Under Jest, Node's errors are not instances of `Error`.
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'ENOENT' || code === 'EISDIR') return null;
    throw error;
  }
}
