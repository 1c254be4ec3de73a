/** Makes a snapshot file from plain data. Equal data gives equal bytes, so that members can each make their own. */
import { crc32c, type StoreRecord } from '@understudy/store';
import type { AuthRecord, RoleRecord, UserRecord } from '../auth/auth-record.js';
import { roleRecord, userRecord } from '../auth/foreign-auth.js';
import { leaseKey, metaKey, namedKey, readUint32, revisionKey } from '../records/record-key.js';
import { type NamedKind, RecordKind, type RecordsSum, RunningSum } from '../records/records-sum.js';
import { encodeLease, encodeMeta, encodeRow, stateChecksumOf } from '../records/state-record.js';
import {
  checksumOf,
  encodePut,
  encodeTombstone,
  type KeySource,
  mainOf,
  putSize,
  subOf,
  tombstoneSize,
} from '../records/version-record.js';
import type { SnapshotChange, SnapshotContent } from './snapshot-content.js';
import { writeSnapshot } from './snapshot-writer.js';

/** A file has its keys without the prefix. */
const ANY_PREFIX = 0;
/** The row in which `AuthState` has its settings. */
const SETTINGS = 'settings';
const NO_ID = '0'.repeat(16);

/**
 * `history` returns all changes, ascending by revision and position. It is called twice, since the header has the sum
 * over all records: no chunk is yielded before the first pass has ended. The data is not checked.
 */
export async function* packSnapshot(
  content: SnapshotContent,
  history: () => AsyncIterable<readonly SnapshotChange[]>,
): AsyncGenerator<Uint8Array> {
  const sum = new RunningSum();
  for await (const changes of history()) {
    for (const change of changes) {
      sum.add(RecordKind.revision, change.modRevision, change.sub, checksumOf(encodeVersion(change)));
    }
  }
  async function* versions(): AsyncGenerator<readonly Uint8Array[]> {
    for await (const changes of history()) yield changes.map(encodeVersion);
  }
  yield* packVersions(content, versions(), sum.value());
}

/** Like `packSnapshot`, in one pass over the records of the versions, whose sum is known. */
export function packVersions(
  content: SnapshotContent,
  versions: AsyncIterable<readonly Uint8Array[]>,
  versionsSum: RecordsSum,
): AsyncGenerator<Uint8Array> {
  const sum = new RunningSum(versionsSum);
  const first = [metaRecord(content, sum), ...leaseRecords(content, sum)];
  const last = authRecords(content, sum);
  async function* records(): AsyncGenerator<readonly StoreRecord[]> {
    yield first.sort(byKey);
    for await (const values of versions) {
      yield values.map((value) => ({ key: revisionKey(ANY_PREFIX, mainOf(value), subOf(value)), value }));
    }
    yield last.sort(byKey);
  }
  const origin = { clusterId: NO_ID, memberId: NO_ID, index: 0, term: 0 };
  return writeSnapshot({ ...origin, revision: content.revision, sum: sum.value() }, records());
}

export function encodeVersion(change: SnapshotChange): Buffer {
  const { key, value, modRevision, sub, deleted } = change;
  const source: KeySource = { keyLength: key.length, copyKey: (target, at) => target.set(key, at) };
  const record = Buffer.allocUnsafe(deleted ? tombstoneSize(source) : putSize(key, value));
  if (deleted) encodeTombstone(record, 0, modRevision, sub, source);
  else encodePut(record, 0, modRevision, sub, change.createRevision, change.version, change.lease, key, value);
  return record;
}

function metaRecord({ revision, compactRevision }: SnapshotContent, sum: RunningSum): StoreRecord {
  // Not scrubbed: the opened state removes the compacted versions that are left.
  const value = encodeMeta({ revision, compacted: compactRevision, scrubbed: -1 });
  sum.add(RecordKind.meta, 0, 0, stateChecksumOf(value));
  return { key: metaKey(ANY_PREFIX), value };
}

function leaseRecords({ leases }: SnapshotContent, sum: RunningSum): StoreRecord[] {
  return leases.map((lease) => {
    const [key, value] = [leaseKey(ANY_PREFIX, lease.id), encodeLease(lease)];
    sum.add(RecordKind.lease, readUint32(key, 2), readUint32(key, 6), stateChecksumOf(value));
    return { key, value };
  });
}

function authRecords({ authEnabled, authRevision, users, roles }: SnapshotContent, sum: RunningSum): StoreRecord[] {
  const row = (kind: NamedKind, name: string, fields: AuthRecord | UserRecord | RoleRecord): StoreRecord => {
    const value = encodeRow(name, fields);
    sum.add(kind, crc32c(Buffer.from(name)), 0, stateChecksumOf(value));
    return { key: namedKey(ANY_PREFIX, kind, name), value };
  };
  // It is unknown when a password was set, so all earlier authentications are void.
  const since = authRevision;
  return [
    row(RecordKind.auth, SETTINGS, { enabled: authEnabled, revision: since, enabledSince: authEnabled ? since : 0 }),
    ...users.map((user) => row(RecordKind.user, user.name, userRecord(user, since))),
    ...roles.map((role) => row(RecordKind.role, role.name, roleRecord(role))),
  ];
}

function byKey(a: StoreRecord, b: StoreRecord): number {
  return Buffer.compare(a.key, b.key);
}
