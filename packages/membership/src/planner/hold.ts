/** Why something is not done: a closed reason and a text for the operator. */
import type { RefusalReason } from '../rules/member-check.js';

export type HoldReason =
  | RefusalReason
  /** The automation is paused by policy. */
  | 'paused'
  /** No trigger of the learner allows it: it waits for an operator's command. */
  | 'manual'
  /** It is kept for a voter that may fall silent. */
  | 'spare'
  /** No quorum has answered this leader recently, or it is transferring leadership. */
  | 'leadership-unconfirmed'
  /** The leader has committed nothing in its own term yet. */
  | 'nothing-committed'
  /** Another change of the configuration is under way. */
  | 'config-in-flight'
  /** It has not been close for the stabilization time. */
  | 'not-stable'
  /** Its last round of catching up took longer than an election timeout, or no round has finished yet. */
  | 'slow'
  /** It does not support the cluster's protocol version. */
  | 'protocol'
  /** The cluster has as many voters as it wants, or `activeSize` is `auto` and forbids it. */
  | 'size'
  /** It could go, but another change goes first. */
  | 'next'
  /** It would lower the slack below what the rules allow. */
  | 'slack'
  /** A voter is silent, but not yet for `failoverAfterMs`. */
  | 'suspect'
  /** A member is silent, but not yet for `removeDelayMs` or `learnerStallMs`. */
  | 'silent-delay'
  /** A voter keeps falling silent. */
  | 'flapping'
  /** The policy has switched off the trigger that this needs. */
  | 'trigger-off'
  /** Its replacement is on its way. */
  | 'replacing'
  /** The automation has removed as many members within the window as it may. */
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
  /** When it may end by time alone, milliseconds; null if something must happen first. */
  readonly untilMs: number | null;
}
