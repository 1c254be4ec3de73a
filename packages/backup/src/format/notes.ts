/** Notes are JSON after the time in a time record, where readers that do not know them skip them. */

/** Why a time, or the settings at that time, may not be exact. It holds until the next time record. */
export interface Caveats {
  /** The time is only an upper bound: the writer did not see the records when the cluster committed them. */
  readonly late?: true;
  /** The clock was stepped since the previous time. */
  readonly stepped?: true;
  /** The settings may have changed anywhere among these changes. The next settings are those after them. */
  readonly unordered?: true;
}

/** A restore or recovery raised the revision without any write. */
export interface RevisionBump {
  readonly from: number;
  readonly to: number;
}

/** What an object says about its origin, in its first record and, for changes, its last. */
export interface Provenance {
  /** The digest of the history at the revision that changes follow. */
  readonly start?: string;
  /** The digest of the history at the object's revision. */
  readonly end?: string;
  /** A digest of the version of the settings at the end. */
  readonly settings?: string;
  /** The random id of the process that wrote it, if its cluster records such ids. */
  readonly writer?: string | undefined;
  /** Only in a full backup: the last bump of its cluster. */
  readonly bump?: RevisionBump | undefined;
  /** The changes follow a full backup that was still being uploaded. */
  readonly provisional?: true;
  /** No leader confirmed that the writer had every write. */
  readonly unconfirmed?: true;
}
