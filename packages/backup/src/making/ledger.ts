/** What a cluster remembers about its backups, in its replicated state. The store is checked against it. */
import type { HistoryPoint } from '../format/digest.js';

/** A backup that the cluster knows to be part of its own history. */
export interface KnownHead extends HistoryPoint {
  readonly name: string;
  readonly index: number;
  /** A digest of the version of its settings; empty if it is not known. */
  readonly settings: string;
  /** The name of the verified full backup that its chain starts with. */
  readonly fullName: string;
}

/** The `timeline` of a location that has none yet. */
export const NEXT_TIMELINE = 0;

export interface BackupLocation {
  readonly url: string;
  /** The store's endpoint; absent if it has none, or if it is unknown. */
  readonly endpoint?: string;
  readonly clusterId: string;
  /** 0 if an operator allows the cluster to start the next timeline, whoever owns the others. */
  readonly timeline: number;
  /** The last good backup; null until there is one. */
  readonly head: KnownHead | null;
}

/** Each change resolves when it is committed and applied on this member. */
export interface BackupLedger {
  /** Null before the first backup, and after a reset. */
  readonly location: BackupLocation | null;
  /** Random, and new at each start. So a copy of a disk writes under an id that the original does not know. */
  readonly writerId: string;
  hasWriter(id: string): boolean;
  /** Adds `writerId`, unless the ledger has it. */
  register(): Promise<void>;
  /** Replaces the location. */
  move(location: BackupLocation): Promise<void>;
  /** Replaces only an older head of the same URL and timeline. */
  advance(location: BackupLocation): Promise<void>;
}
