/** What a cluster remembers about its backups. Ids have sixteen hexadecimal digits. */

export interface BackupsRow {
  /** Random; null until the cluster makes backups. */
  readonly ownerId: string | null;
  /** The owner of the backups from which the cluster was restored; null if it was not. */
  readonly restoredFrom: string | null;
  /** How the last restore or recovery raised the revision. No result depends on it, and every release keeps it. */
  readonly bump?: { readonly from: number; readonly to: number };
  /** Since version 5. Absent before the first backup, and null after a reset. */
  readonly location?: BackupLocation | null;
  /** Since version 5: the random ids of the latest processes that may write backups, oldest first. */
  readonly writers?: readonly string[];
}

export interface BackupLocation {
  readonly url: string;
  /** The store's endpoint; absent if it has none, or if it is unknown. */
  readonly endpoint?: string;
  readonly clusterId: string;
  /** 0 if an operator allows the cluster to start the next timeline, whoever owns the others. */
  readonly timeline: number;
  /** The last good backup; null until there is one. `@understudy/backup` defines the fields. */
  readonly head: {
    readonly name: string;
    readonly index: number;
    readonly revision: number;
    readonly digest: string;
    readonly settings: string;
    readonly fullName: string;
  } | null;
}
