/** What a snapshot file contains, as plain data, for conversions from and to other formats. */
import type { Permission, UserRecord } from '../auth/auth-record.js';
import type { KeyValue } from '../contracts/key-value.js';

/** A put or a deletion of one key. */
export interface SnapshotChange extends KeyValue {
  /** The position among the changes of its revision, from 0. */
  readonly sub: number;
  /** If true, only `key` and `modRevision` of the other fields count. */
  readonly deleted: boolean;
}

/** Everything but the history and the alarms. */
export interface SnapshotContent {
  readonly revision: number;
  /** -1 before the first compaction. The history has every change after it, and may have more than a compaction keeps. */
  readonly compactRevision: number;
  /** In seconds. `remainingTtl` is 0 if there is no checkpoint. */
  readonly leases: readonly { readonly id: bigint; readonly ttl: number; readonly remainingTtl: number }[];
  readonly authEnabled: boolean;
  readonly authRevision: number;
  readonly users: readonly Omit<UserRecord, 'since'>[];
  readonly roles: readonly { readonly name: string; readonly permissions: readonly Permission[] }[];
}
