/** The ladder's input from an orchestrator that numbers its machines. */
import type { Replicas } from '@understudy/membership';

/**
 * A set of numbered replicas. With one, the number of voters follows the number of replicas, and
 * votes move to low ordinals.
 */
export interface ReplicaSet {
  /**
   * How many machines are wanted, as read within the last few seconds; null if that is unknown, and then nothing
   * changes. It is called often, and must not wait.
   */
  wanted(): number | null;
  /** Reads the number now. Called when the machine is stopped; it must end within a few seconds. */
  refresh?(): Promise<void>;
  /**
   * The machine's ordinal, from 0; null for a machine that is not in the set. `name` is empty until a member has
   * started.
   */
  ordinalOf(machine: { readonly name: string; readonly peerUrls: readonly string[] }): number | null;
  /** The most voters, 1 to 9. Default: 3. */
  readonly maxVoters?: number;
}

const DEFAULT_MAX_VOTERS = 3;

/** Null if the number is unknown. With 0 replicas all machines stop, and nobody is left to take a vote. */
export function replicasOf(set: ReplicaSet | undefined): Replicas | null {
  const count = set?.wanted() ?? 0;
  return Number.isSafeInteger(count) && count > 0 ? { count, maxVoters: set?.maxVoters ?? DEFAULT_MAX_VOTERS } : null;
}
