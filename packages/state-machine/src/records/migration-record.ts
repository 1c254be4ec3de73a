/** How far a migration from etcd is, as the ladder table stores it. */

/**
 * copying → following → fenced → proven → open. A cutover that begins again goes back to fenced. Every phase but open
 * may become aborted, and from there the migration may go on.
 */
export type MigrationPhase = 'copying' | 'following' | 'fenced' | 'proven' | 'open' | 'aborted';

export interface MigrationRecord {
  readonly phase: MigrationPhase;
  /** In hexadecimal. */
  readonly sourceClusterId: string;
  readonly sourceEndpoints: readonly string[];
  /** As last reported. */
  readonly sourceRevision: number;
  /** The last whole revision. The state is at this one, or at the next if `nextSub` is not 0. */
  readonly revision: number;
  /** The lowest position in the next revision that a change may have. */
  readonly nextSub: number;
  /** Of etcd's entry without a key, which its hash includes; 0 if it has none. */
  readonly bumpRevision: number;
  /** The ctl that claimed the migration last. Its `driver` is empty once it has ended. */
  readonly session: string;
  readonly intent: string;
  readonly driver: string;
  /** Of its last step. Milliseconds since 1970, by the clock of the member that proposed it. */
  readonly sequence: number;
  readonly atMs: number;
}
