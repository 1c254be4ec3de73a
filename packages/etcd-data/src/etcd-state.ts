/** What an etcd stores, as plain data. The reader returns it, and the writer takes it. */

/** A put or a deletion of one key. The history is all changes, ascending by `modRevision` and `sub`. */
export interface Change {
  /** Never empty. */
  readonly key: Uint8Array;
  readonly modRevision: number;
  /** The position among the changes of its revision, from 0. */
  readonly sub: number;
  /** If true, the fields below are empty or 0. */
  readonly deleted: boolean;
  readonly value: Uint8Array;
  /** 1 <= createRevision <= modRevision */
  readonly createRevision: number;
  /** 1 for the put that created the key. */
  readonly version: number;
  /** 0n if the key has none. The lease may have ended. */
  readonly lease: bigint;
}

export interface Lease {
  /** A signed 64-bit number, never 0n. */
  readonly id: bigint;
  /** The seconds that were granted. */
  readonly ttl: number;
  /** The seconds that were left at the last checkpoint; 0 if there is none. */
  readonly remainingTtl: number;
}

export interface User {
  readonly name: string;
  /** By bcrypt, such as `$2a$10$…`. If it is empty, no password is accepted. */
  readonly passwordHash: string;
  /** The user can authenticate only by a client certificate. */
  readonly noPassword: boolean;
  readonly roles: readonly string[];
}

export interface Permission {
  /** 0: read; 1: write; 2: both. */
  readonly permType: number;
  readonly key: Uint8Array;
  /** As in a range request. */
  readonly rangeEnd: Uint8Array;
}

export interface Role {
  readonly name: string;
  readonly permissions: readonly Permission[];
}

/** Everything but the history. */
export interface EtcdState {
  /** 1 in a store that was never written to. */
  readonly revision: number;
  /** -1 before the first compaction. The history has every change after it, and any of the others. */
  readonly compactRevision: number;
  readonly leases: readonly Lease[];
  readonly authEnabled: boolean;
  /** Counts the changes of users and roles, from 1. */
  readonly authRevision: number;
  readonly users: readonly User[];
  readonly roles: readonly Role[];
}
