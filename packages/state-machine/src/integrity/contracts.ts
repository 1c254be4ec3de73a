/** What the host of a state sees of verification and repair, and what it provides for them. */
import type { EventEmitter } from 'node:events';
import type { StoreRecord } from '@understudy/store';

/**
 * The intact records of a state, local or remote. Corrupt records are left out, except for rows of the host's tables,
 * which only their sum can verify. Methods reject if the source cannot be asked.
 */
export interface RecordSource {
  /** Those records with these store keys that the source has. It may stop after about a megabyte, but not before one. */
  get(keys: readonly Uint8Array[]): Promise<readonly StoreRecord[]>;
  /** The next records in key order from `gte` on, about a megabyte. An empty list is the end. */
  scan(gte: Uint8Array): Promise<readonly StoreRecord[]>;
}

/** Another member of the same cluster. */
export interface RepairPeer extends RecordSource {
  readonly name: string;
}

/** Corruption that is not repaired yet. */
export interface Corruption {
  /** When it was found, in milliseconds since the epoch. */
  readonly sinceMs: number;
  /** The first finding, for people. */
  readonly detail: string;
  /** The records that are known to need a copy from a peer; 0 if only local work is left. */
  readonly records: number;
  /** The last attempt found no copy of some records on any peer that answered. */
  readonly lacksCopies: boolean;
  /** The clients' keys of the first few of those records. */
  readonly lackingKeys: readonly Uint8Array[];
  /** So much is corrupt that a snapshot from a healthy member would be faster. */
  readonly isWide: boolean;
  /** The free disk space that a rebuild of the store waits for; 0 if it waits for none. */
  readonly missingBytes: number;
  /** A committed entry waits for one of the records, and all later entries with it. */
  readonly blocksApply: boolean;
}

export interface IntegrityStatus {
  /** Null if none is known. */
  readonly corruption: Corruption | null;
  /** When the last complete pass ended, in milliseconds since the epoch; null if none has. */
  readonly verifiedAtMs: number | null;
  /** The share of the running pass that is done, from 0 to 1; null if none runs. */
  readonly passProgress: number | null;
  /** Totals since the state was opened. */
  readonly failedChecks: number;
  readonly repairedRecords: number;
  readonly verifiedBytes: number;
}

export interface IntegrityEvents {
  /** Corruption was found, and none was known before. */
  corrupt: [Corruption];
  /** No known corruption is left. */
  repaired: [{ readonly records: number; readonly tookMs: number }];
}

/** Lasts as long as its `ReplicatedState`, also across installs of snapshots. */
export interface Integrity extends EventEmitter<IntegrityEvents>, RecordSource {
  status(): IntegrityStatus;
  /** Sets where copies come from. `peers` is called for each attempt, and they are asked in order. */
  repairFrom(peers: () => readonly RepairPeer[]): void;
  /** Starts a fast pass over all records. Resolves at its end, whatever it found; rejects if the state closes. */
  verify(): Promise<void>;
}
