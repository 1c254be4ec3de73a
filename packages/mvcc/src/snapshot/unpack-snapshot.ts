/** Reads a snapshot file as plain data. */
import type { StoreRecord } from '@understudy/store';
import { type AuthRecord, permissionOf, type RoleRecord, type UserRecord } from '../auth/auth-record.js';
import { kindOfKey } from '../records/record-key.js';
import { RecordKind } from '../records/records-sum.js';
import { decodeLease, decodeMeta, decodeRow, type LeaseRecord } from '../records/state-record.js';
import { isTombstone, keyValueOf, mainOf, subOf } from '../records/version-record.js';
import type { SnapshotChange, SnapshotContent } from './snapshot-content.js';
import { ALL_CHECKS, SnapshotParser } from './snapshot-parser.js';
import { readSnapshot, type SnapshotStatus } from './snapshot-reader.js';

const ANY_PREFIX = 0;

export interface UnpackedSnapshot {
  readonly status: SnapshotStatus;
  readonly content: SnapshotContent;
  /** How many were raised. */
  readonly alarms: number;
}

/**
 * Passes the history to `onChanges` in order, and awaits each call. The changes are known to be right only when this
 * has resolved. Rejects as `readSnapshot` does.
 */
export async function unpackSnapshot(
  chunks: AsyncIterable<Uint8Array>,
  onChanges: (changes: readonly SnapshotChange[]) => Promise<void> | void,
): Promise<UnpackedSnapshot> {
  const tables = new Tables();
  const status = await readSnapshot(chunks, ANY_PREFIX, {
    records: (records) => {
      const changes: SnapshotChange[] = [];
      for (const record of records) {
        if (kindOfKey(record.key) === RecordKind.revision) changes.push(changeOf(record.value));
        else tables.add(record);
      }
      return onChanges(changes);
    },
  });
  return { status, alarms: tables.alarms, content: tables.content(status.revision) };
}

/**
 * Yields the records of the versions up to `lastRevision`, and returns the rest of the file. It counts no keys. Throws as
 * `readSnapshot` rejects. If the caller has read the same bytes before, `isChecked` leaves out their checks.
 */
export async function* unpackVersions(
  chunks: AsyncIterable<Uint8Array>,
  { lastRevision, isChecked }: { readonly lastRevision: number; readonly isChecked: boolean },
): AsyncGenerator<readonly Uint8Array[], SnapshotContent> {
  const parser = new SnapshotParser(ANY_PREFIX, isChecked ? { hash: 'skip', records: false } : ALL_CHECKS);
  const tables = new Tables();
  for await (const chunk of chunks) {
    const versions: Uint8Array[] = [];
    for (const record of parser.push(chunk)) {
      if (kindOfKey(record.key) !== RecordKind.revision) tables.add(record);
      else if (mainOf(record.value) <= lastRevision) versions.push(record.value);
    }
    yield versions;
  }
  return tables.content(parser.end().revision);
}

function changeOf(record: Uint8Array): SnapshotChange {
  const { key, value, createRevision, modRevision, version, lease } = keyValueOf(record, false);
  return { key, value, createRevision, modRevision, version, lease, sub: subOf(record), deleted: isTombstone(record) };
}

/** All records but versions. The first values are those of a state that has no such record. */
class Tables {
  compactRevision = -1;
  auth: AuthRecord = { enabled: false, revision: 1, enabledSince: 0 };
  alarms = 0;
  readonly leases: LeaseRecord[] = [];
  readonly users: SnapshotContent['users'][number][] = [];
  readonly roles: SnapshotContent['roles'][number][] = [];

  content(revision: number): SnapshotContent {
    const { compactRevision, leases, auth, users, roles } = this;
    return { revision, compactRevision, leases, authEnabled: auth.enabled, authRevision: auth.revision, users, roles };
  }

  // The casts are sound: the kind of a record says what its row is.
  add({ key, value }: StoreRecord): void {
    const kind = kindOfKey(key);
    if (kind === RecordKind.meta) {
      this.compactRevision = decodeMeta(value).compacted;
    } else if (kind === RecordKind.lease) {
      this.leases.push(decodeLease(value));
    } else if (kind === RecordKind.auth) {
      this.auth = decodeRow(value).value as AuthRecord;
    } else if (kind === RecordKind.user) {
      const { name, passwordHash, noPassword, roles } = decodeRow(value).value as UserRecord;
      this.users.push({ name, passwordHash, noPassword, roles });
    } else if (kind === RecordKind.role) {
      const { name, permissions } = decodeRow(value).value as RoleRecord;
      this.roles.push({ name, permissions: permissions.map(permissionOf) });
    } else {
      this.alarms++;
    }
  }
}
