import type { GenerationEvent } from './generation.js';

/** What a copy knows of itself. */
export interface ClusterStatus {
  /** The cluster works from this copy, and a rollout may stop the next one. */
  readonly ready: boolean;
  /** Why it is not ready; null if it is. */
  readonly reason: string | null;
  /** A `member` has the data, and votes once it has caught up. Null while it looks for the others. */
  readonly role: 'member' | 'standby' | null;
  /** `host:port`, at which the other copies reach this one; null for `peers: 'alone'`. */
  readonly address: string | null;
  /** Where `ctl` and the console connect, with the port that the system chose; null without the option. */
  readonly clientUrl: string | null;
  /** The process of the member; null while there is none. */
  readonly pid: number | null;
  /** The last event of `onGeneration`; missing if there was none. */
  readonly generation?: GenerationEvent;
}
