/**
 * Reads the entries at the end of etcd's WAL. They are only compared with the database and never applied, so their
 * checksums are not verified.
 */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { damaged } from '../etcd-data-error.js';
import { Fields } from '../schema/protobuf-fields.js';

/** The sequence number, and the index of the first entry. */
const WAL_NAME = /^[0-9a-f]{16}-([0-9a-f]{16})\.wal$/;
const FRAME_BYTES = 8;
const RecordField = { type: 1, data: 3 } as const;
const ENTRY_RECORD = 2n;
const EntryField = { type: 1, index: 3, data: 4 } as const;
const NORMAL_ENTRY = 0n;

export interface WalEntry {
  readonly index: number;
  /** Empty for a change of members, and for the first entry of a leader. */
  readonly request: Buffer;
}

export function isWalFile(name: string): boolean {
  return WAL_NAME.test(name);
}

/**
 * The entries in the order in which they were written, from the file that has the entry after `index`. An entry replaces
 * earlier ones from its own index on.
 */
export async function* walEntries(folder: string, names: readonly string[], index: number): AsyncGenerator<WalEntry> {
  const files = names.filter(isWalFile).sort();
  const first = files.findLastIndex((name) => Number.parseInt(WAL_NAME.exec(name)?.[1] ?? '', 16) <= index + 1);
  for (const name of files.slice(Math.max(0, first))) yield* entriesOf(await readFile(join(folder, name)), name);
}

function* entriesOf(file: Buffer, name: string): Generator<WalEntry> {
  for (let at = 0; at < file.length;) {
    const where = `the record at byte ${at} of ${name}`;
    if (at + FRAME_BYTES > file.length) throw damaged(`${where} is incomplete`);
    const frame = file.readBigUInt64LE(at);
    // The rest of the file is allocated ahead.
    if (frame === 0n) return;
    const end = at + FRAME_BYTES + Number(BigInt.asUintN(56, frame));
    if (end > file.length) throw damaged(`${where} is incomplete`);
    const record = new Fields(file.subarray(at + FRAME_BYTES, end), where);
    at = end + Number((frame >> 56n) & 7n);
    if (record.integer(RecordField.type) !== ENTRY_RECORD) continue;
    const entry = new Fields(record.bytes(RecordField.data), where);
    const isNormal = entry.integer(EntryField.type) === NORMAL_ENTRY;
    const request = isNormal ? entry.bytes(EntryField.data) : Buffer.alloc(0);
    yield { index: Number(entry.integer(EntryField.index)), request };
  }
}
