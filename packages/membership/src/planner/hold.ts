/** Why the planner is holding an action back. */
import type { RefusalReason } from '../rules/member-check.js';

export type HoldReason =
  | RefusalReason
  /** The automation is paused by policy. */
  | 'paused'
  /** The learner is promoted only by an operator's command. */
  | 'manual'
  /** The learner is kept as a spare for a voter that becomes unreachable. */
  | 'spare'
  /** No quorum has answered this leader recently, or it is transferring leadership. */
  | 'leadership-unconfirmed'
  /** The leader has committed nothing in its own term yet. */
  | 'nothing-committed'
  /** Another change of the configuration is under way. */
  | 'config-in-flight'
  /** The learner has not stayed within `promoteMaxLag` for `stabilizationTimeMs`. */
  | 'not-stable'
  /** The learner's last round of catching up took longer than an election timeout, or no round has finished yet. */
  | 'slow'
  /** The learner does not support the cluster's protocol version. */
  | 'protocol'
  /** The cluster has as many voters as it wants, or `activeSize` is `auto` and forbids it. */
  | 'size'
  /** The change is possible, but another one goes first. */
  | 'next'
  /** The removal would leave too little failure tolerance. */
  | 'slack'
  /** A voter is unreachable, but not yet for `failoverAfterMs`. */
  | 'suspect'
  /** A member is unreachable, but not yet for `removeDelayMs` or `learnerStallMs`. */
  | 'silent-delay'
  /** The member keeps becoming unreachable. */
  | 'flapping'
  /** The promotion trigger that the change needs is turned off. */
  | 'trigger-off'
  /** The member is waiting for its replacement to become a voter. */
  | 'replacing'
  /** The automation has reached `maxAutoRemovals` within `removalWindowMs`. */
  | 'removal-limit'
  /** No other voter can lead. */
  | 'no-successor';

export interface Hold {
  /** The member that is held back; 0 when it is a standby, or the whole plan. */
  readonly memberId: number;
  /** The standby that is held back; 0 otherwise. */
  readonly registrationId: number;
  readonly reason: HoldReason;
  readonly text: string;
  /** The time at which the hold may expire, in milliseconds; null if only a change in the cluster can end it. */
  readonly untilMs: number | null;
}
