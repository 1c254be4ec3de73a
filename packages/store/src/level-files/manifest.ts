/**
 * Reads a LevelDB's manifest, a log of changes, to find out which tables and which log of writes are in use. Other
 * tables in the directory are leftovers of interrupted compactions, and may be in any state.
 */
import { open } from 'node:fs/promises';
import { ByteReader } from './byte-reader.js';
import { BLOCK_BYTES, readLogRecords } from './log-records.js';

const READ_BYTES = 32 * BLOCK_BYTES;

const Tag = {
  Comparator: 1,
  LogNumber: 2,
  NextFileNumber: 3,
  LastSequence: 4,
  CompactPointer: 5,
  DeletedFile: 6,
  NewFile: 7,
  PreviousLogNumber: 9,
} as const;

export interface Manifest {
  /** Sizes by file number. */
  readonly tables: ReadonlyMap<number, number>;
  /** File number of the log of writes whose records may be in no table yet; 0 for none. */
  readonly log: number;
}

/** Null if the manifest does not parse; LevelDB detects that itself when it opens. */
export function readManifest(bytes: Uint8Array): Manifest | null {
  const manifest = { tables: new Map<number, number>(), log: 0 };
  return applyEdits(readLogRecords(bytes), manifest) ? manifest : null;
}

/** The same, in pieces: the file grows for as long as the store is open, and may have gigabytes. */
export async function readManifestFile(path: string): Promise<Manifest | null> {
  const manifest = { tables: new Map<number, number>(), log: 0 };
  const parts: Uint8Array[] = [];
  const file = await open(path);
  try {
    const { size } = await file.stat();
    for (let at = 0; at < size; at += READ_BYTES) {
      const length = Math.min(READ_BYTES, size - at);
      const { buffer, bytesRead } = await file.read(new Uint8Array(length), 0, length, at);
      if (!applyEdits(readLogRecords(buffer.subarray(0, bytesRead), parts), manifest)) return null;
    }
    return manifest;
  } finally {
    await file.close();
  }
}

interface GrowingManifest {
  readonly tables: Map<number, number>;
  log: number;
}

function applyEdits(records: Iterable<Uint8Array | number>, manifest: GrowingManifest): boolean {
  for (const record of records) {
    if (typeof record === 'number' || !applyEdit(new ByteReader(record), manifest)) return false;
  }
  return true;
}

function applyEdit(edit: ByteReader, manifest: GrowingManifest): boolean {
  const { tables } = manifest;
  while (!edit.done) {
    switch (edit.varint()) {
      case Tag.Comparator:
        edit.skip(edit.varint());
        break;
      case Tag.LogNumber:
        manifest.log = edit.varint();
        break;
      case Tag.NextFileNumber:
      case Tag.LastSequence:
      case Tag.PreviousLogNumber:
        edit.varint();
        break;
      case Tag.CompactPointer:
        edit.varint();
        edit.skip(edit.varint());
        break;
      case Tag.DeletedFile:
        edit.varint();
        tables.delete(edit.varint());
        break;
      case Tag.NewFile: {
        edit.varint();
        const file = edit.varint();
        tables.set(file, edit.varint());
        edit.skip(edit.varint());
        edit.skip(edit.varint());
        break;
      }
      default:
        return false;
    }
  }
  return !edit.overrun;
}
