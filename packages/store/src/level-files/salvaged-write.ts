/** A write as LevelDB's tables and logs have it. */

export const WriteType = { Deletion: 0, Put: 1 } as const;

export interface SalvagedWrite {
  /** In latin-1, which compares in byte order. */
  readonly key: string;
  /** Null for a deletion. */
  readonly value: Uint8Array | null;
  readonly sequence: number;
  /** False if its block fails the checksum: any field may then be wrong. */
  readonly isIntact: boolean;
}
