/** Writes a snapshot that etcd restores. The file gets its name only when it is complete and on disk. */
import type { FileHandle } from 'node:fs/promises';
import { writeFileAtomic } from '@understudy/store';
import { BoltWriter, byKey, writeAt } from './bolt/bolt-writer.js';
import { EtcdDataError } from './etcd-data-error.js';
import type { Change, EtcdState } from './etcd-state.js';
import { encodeState, HISTORY_BUCKET } from './schema/database.js';
import { encodeChange, HistoryCheck } from './schema/history.js';
import { quoted } from './schema/tables.js';
import { hashOf } from './snapshot-hash.js';

/** Passes the whole history to `add`, in order, and awaits each call. Then it resolves to the rest of the state. */
export type SnapshotSource = (add: (changes: readonly Change[]) => Promise<void>) => Promise<EtcdState>;

/**
 * Replaces the file at `path`, and resolves to its size. If it rejects, nothing has changed: with an EtcdDataError, or
 * the error of `source` or of the file system.
 */
export function writeEtcdSnapshot(path: string, source: SnapshotSource): Promise<number> {
  return writeFileAtomic(path, (file) => fill(file, source));
}

async function fill(file: FileHandle, source: SnapshotSource): Promise<number> {
  const bolt = new BoltWriter(file);
  const check = new HistoryCheck();
  const state = await source(async (changes) => {
    for (const change of changes) refuse(check.next(change));
    await bolt.add(changes.map(encodeChange));
  });
  refuse(check.end(state));
  bolt.endBucket(HISTORY_BUCKET);
  for (const [name, entries] of Object.entries(encodeState(state, check.revision))) {
    const twice = entries.sort(byKey).find(({ key }, at) => entries[at + 1]?.key.equals(key));
    if (twice !== undefined) refuse(`the bucket "${name}" would have ${quoted(twice.key)} twice`);
    await bolt.add(entries);
    bolt.endBucket(name);
  }
  const bytes = await bolt.finish();
  // Read again, since the first pages are written last.
  const hash = await hashOf(file, bytes);
  await writeAt(file, hash, bytes);
  return bytes + hash.length;
}

function refuse(fault: string | null): void {
  if (fault !== null) throw new EtcdDataError('invalid', `no snapshot of etcd can be made: ${fault}`);
}
