/** The outcomes of proposals and messages. Refusals are values: no mistake of a user throws here. */

/** Why a config change was refused. The log has an empty entry in its place. */
export type ConfChangeRefusal =
  /** An earlier change may be in the log and not yet applied. */
  | 'conf-change-pending'
  /** The configuration is joint: it must be left first. */
  | 'joint'
  /** There is no joint configuration to leave. */
  | 'not-joint'
  /** `requireOwnTermCommit`: this leader has not committed an entry of its term yet. */
  | 'no-own-term-commit'
  /** The resulting configuration would be illegal, for example without voters. */
  | 'invalid-conf-change';

/** Why a proposal was dropped. Nothing was appended. */
export type ProposalRefusal =
  | 'no-leader'
  | 'forwarding-disabled'
  | 'transferring'
  | 'uncommitted-limit'
  | 'not-member'
  /** The list was empty. */
  | 'empty-proposal'
  /** The old format holds one change without a transition. */
  | 'conf-change-format';

export type ProposeResult =
  /** `index` is that of the last entry appended here, in `term`; 0 if the proposal was forwarded to the leader. */
  | { readonly ok: true; readonly index: number; readonly term: number }
  | { readonly ok: false; readonly reason: ProposalRefusal | ConfChangeRefusal };

export type StepRefusal =
  /** A peer sent a message that only local threads may send. */
  | 'local-message'
  /** An answer came from a member that is not in the configuration. */
  | 'unknown-peer'
  /** The proposal was forwarded in another term: the member that forwarded it may have given it up. */
  | 'stale-proposal';

export type StepResult =
  { readonly ok: true } | { readonly ok: false; readonly reason: StepRefusal | ProposalRefusal | ConfChangeRefusal };

export type ReadIndexResult =
  | { readonly ok: true }
  /** `read-limit`: too many reads are waiting. */
  | { readonly ok: false; readonly reason: 'no-leader' | 'read-limit' };
