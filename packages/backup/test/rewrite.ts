// Damages the content of stored backups and seals them again, as a writer with bad data would have made them.
import { createHash } from 'node:crypto';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { snapshotIn } from '../src/format/content.js';
import { seal, unseal } from '../src/format/envelope.js';
import { RecordWriter, readRecords } from '../src/format/records.js';
import type { Archive, Backup } from '../src/index.js';

/** The value that the functions here corrupt. */
export const VALUE = 'a precious value';

/** The snapshot with a corrupt record, and with a hash that matches. */
export async function* withCorruptRecord(snapshot: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  const body = (await buffer(snapshot)).subarray(0, -32);
  body.write('A', body.indexOf(VALUE));
  yield* [body, createHash('sha256').update(body).digest()];
}

export async function corruptFull({ store }: Archive, { name }: Backup): Promise<void> {
  const snapshot = snapshotIn(readRecords(name, unseal(name, store.get(name), [])));
  const writer = new RecordWriter();
  writer.snapshot(await buffer(withCorruptRecord(snapshot)));
  await store.put(name, seal(name, Readable.from(writer.take()), undefined));
}

/** Gives `to` the content of `from`. */
export function copyContent({ store }: Archive, from: string, to: string): Promise<void> {
  return store.put(to, seal(to, unseal(from, store.get(from), []), undefined));
}

/** Leaves the object as the release of cluster version 4 writes it: without digests and caveats. */
export async function stripNotes({ store }: Archive, { name }: Backup): Promise<void> {
  const content = await buffer(unseal(name, store.get(name), []));
  const writer = new RecordWriter();
  for (let at = 0, end = 0; at < content.length; at = end) {
    end = at + 5 + content.readUInt32LE(at + 1);
    if (content[at] !== 1) writer.append(content.subarray(at, end));
    else if (content.readDoubleLE(at + 5) > 0) writer.time(content.readDoubleLE(at + 5));
  }
  await store.put(name, seal(name, Readable.from(writer.take()), undefined));
}
