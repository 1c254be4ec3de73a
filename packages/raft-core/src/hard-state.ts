/** The state that must be durable before any message that depends on it is sent. Dissertation, figure 3.1. */

export interface HardState {
  /** The latest term that this member has seen. Never decreases. */
  readonly term: number;
  /** The candidate that this member voted for in `term`; 0 for none. Does not change within a term once it is set. */
  readonly vote: number;
  /**
   * The highest index known to be committed, at most the last index. May be older than the commit index in memory;
   * losing it is safe.
   */
  readonly commit: number;
}

export const EMPTY_HARD_STATE: HardState = Object.freeze({ term: 0, vote: 0, commit: 0 });
