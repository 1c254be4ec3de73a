/** The content of a backup, inside its envelope. An intact envelope does not show that its writer had intact records. */
import { verifySnapshot } from '@understudy/mvcc';
import { damaged } from '../backup-error.js';
import type { Backup } from './names.js';
import { type BackupRecord, type Policy, readRecords } from './records.js';

export type BackupIdentity = Pick<Backup, 'name' | 'kind' | 'revision'>;

/**
 * Reads the content to its end, in constant memory. For a full backup, it verifies every record of the snapshot and
 * their sum; changes have no checksums but the envelope's. Throws BackupError `damaged`.
 */
export async function verifyContent(backup: BackupIdentity, content: AsyncIterable<Uint8Array>): Promise<void> {
  if (backup.kind === 'full') {
    const snapshot = snapshotIn(readRecords(backup.name, content));
    checkRevision(backup, await verifySnapshot(snapshot).catch((error: Error) => blame(backup, error)));
  } else for await (const _chunk of content);
}

/** Passes on a read of the snapshot in a full backup. Throws BackupError `damaged` if it is corrupt, or another state. */
export async function* readingSnapshot<Piece, Read extends { readonly revision: number }>(
  backup: BackupIdentity,
  reading: AsyncGenerator<Piece, Read>,
): AsyncGenerator<Piece, Read> {
  try {
    return checkRevision(backup, yield* reading);
  } catch (error) {
    return blame(backup, error as Error);
  }
}

function checkRevision<Read extends { readonly revision: number }>(backup: BackupIdentity, read: Read): Read {
  if (read.revision !== backup.revision) throw damaged(backup.name, `it has revision ${read.revision}`);
  return read;
}

function blame({ name }: BackupIdentity, error: Error): never {
  throw error.name === 'MvccError' ? damaged(name, error.message) : error;
}

/** The bytes of the snapshot file in the records of a full backup. */
export async function* snapshotIn(
  batches: AsyncIterable<BackupRecord[]>,
  onPolicy?: (policy: Policy | null) => void,
): AsyncGenerator<Uint8Array> {
  for await (const records of batches) {
    for (const record of records) {
      if (record.kind === 'snapshot') yield record.bytes;
      else if (record.kind === 'policy') onPolicy?.(record.policy);
    }
  }
}
