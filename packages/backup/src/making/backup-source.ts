/** What a backup writer needs from the member on which it runs. */
import type { Mvcc } from '@understudy/mvcc';
import type { RevisionBump } from '../format/notes.js';
import type { Policy } from '../format/records.js';
import type { BackupLedger } from './ledger.js';

export interface BackupSource {
  /**
   * It may be replaced by a later state of the same cluster, with `moveWatchesTo`. Call its `endApply` before
   * a change of users or of the policy, so that the change is backed up in order with those of keys.
   */
  readonly mvcc: Mvcc;
  /** Of the last applied entry. It grows with every change, and is the same for the same state on every member. */
  readonly index: number;
  /** Another object after each change. */
  readonly policy: Policy | null;
  /** Without one, the store alone says where the backups continue, and an emptied store is filled again. */
  readonly ledger?: BackupLedger | null;
  /** The last one, if any. With it, a restore can warn of writes that only the previous timeline has. */
  readonly bump?: RevisionBump | undefined;
  /** True while it may apply changes noticeably later than the cluster commits them. Default false. */
  readonly isLagging?: boolean;
  /** Resolves when the state has everything that was acknowledged before the call. */
  catchUp(): Promise<void>;
  /** Calls `read` when no change is between two of its steps. */
  whenWhole<T>(read: () => T): Promise<T>;
  /** The same on every member. */
  owner(): Promise<Owner>;
  /** The present state. */
  openSnapshot(): Promise<OpenSnapshot>;
}

/** Ids have 16 hexadecimal digits. */
export interface Owner {
  /** Random, and made once for the data of a cluster. */
  readonly ownerId: string;
  readonly clusterId: string;
  /** The `ownerId` of the timeline from which the cluster was restored; null if it was not. */
  readonly restoredFrom: string | null;
}

export interface OpenSnapshot {
  readonly index: number;
  readonly revision: number;
  /** A snapshot file of `@understudy/mvcc`. */
  readonly chunks: AsyncIterable<Uint8Array>;
  close(): void;
}
