/** Keeps the pins on disk. Synchronous, as `admit` is; the file is written about once for each peer that is ever met. */
import { closeSync, existsSync, fsyncSync, openSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { invalid } from './options.js';
import { type PeerPins, parsePins } from './peer-pins.js';

export interface StoredPins extends PeerPins {
  /** Enough peers have pinned this member's directory: see `PinnedAdmission`. */
  readonly accepted: boolean;
}

/** Null if there is no file. Throws `invalid-options` if it has no pins. */
export function readPinFile(file: string): StoredPins | null {
  if (!existsSync(file)) return null;
  const pins = parsePins(readFileSync(file, 'utf8'));
  if (pins === null) throw invalid(`file ${file} is damaged; replace this member by one with a new id`);
  return { ...pins, accepted: pins.accepted === true };
}

export function writePinFile(file: string, pins: StoredPins): void {
  writeFileSync(`${file}.new`, JSON.stringify(pins), { flush: true });
  renameSync(`${file}.new`, file);
  // Windows cannot sync a directory.
  if (process.platform === 'win32') return;
  const folder = openSync(dirname(file), 'r');
  try {
    fsyncSync(folder);
  } finally {
    closeSync(folder);
  }
}
