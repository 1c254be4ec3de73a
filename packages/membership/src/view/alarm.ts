/**
 * Conditions that need an operator's attention. An alarm stands until its cause is gone; the executor keeps the list.
 */

export type AlarmKind =
  /** A member keeps becoming unreachable. It is not removed for that, but a voter may be swapped with a learner. */
  | 'flapping'
  /** A voter has been unreachable for `failoverAfterMs`, and nothing can take its place. */
  | 'no-replacement'
  /** A learner or reader has made no progress for `learnerStallMs`, or a voter is `not-acknowledging`. */
  | 'stalled'
  /** A member was added and has never started. */
  | 'never-started'
  /** A member answers, but its disk stores no entries: see `MemberFault`. */
  | 'cannot-write'
  /** A member never votes again under its id. */
  | 'vote-lost';

export interface RaisedAlarm {
  readonly alarm: AlarmKind;
  readonly memberId: number;
}
