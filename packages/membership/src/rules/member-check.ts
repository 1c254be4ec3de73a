/**
 * The result of checking an operator's command. A refusal has a closed reason and a text for the operator; the server
 * turns the reason into the error that etcd's clients know.
 */

export type RefusalReason =
  /** No member has this id. */
  | 'not-found'
  /** A member with this id exists. */
  | 'id-exists'
  /** A peer URL is missing or given twice. */
  | 'peer-urls-invalid'
  /** Another member has this peer URL. */
  | 'peer-url-exists'
  | 'too-many-learners'
  | 'too-many-readers'
  /** Too few voters have ever started to be a quorum after the change. */
  | 'not-enough-started'
  /** Too few voters answer. */
  | 'unhealthy'
  /** No voter would be left. */
  | 'last-voter'
  /** The other voters are no quorum without this one, and no machine could take its place. */
  | 'needed'
  /** The member leaves because its machine stops, which no command can undo. */
  | 'stopping'
  /** The request was withdrawn while the leader checked it. */
  | 'withdrawn'
  /** Only learners can be promoted. */
  | 'not-learner'
  /** The learner does not answer. */
  | 'silent'
  /** The learner is being sent a snapshot. */
  | 'in-snapshot'
  /** The leader does not know yet where the learner's log ends. */
  | 'probing'
  /** The learner is too far behind. */
  | 'lagging'
  /** The learner lost a part of its log and has not refetched it yet. */
  | 'recovering'
  /** Only a voter can be replaced. */
  | 'not-voter'
  /** Another member is already replacing the voter. */
  | 'replacing'
  /** No standby or learner can replace the voter. */
  | 'no-standby'
  /** Two voters would be left, and the failure of either would stop the cluster. */
  | 'two-voters';

export type CheckResult =
  { readonly ok: true } | { readonly ok: false; readonly reason: RefusalReason; readonly text: string };

export interface CheckOptions {
  /** etcd's `--strict-reconfig-check`: refuses changes that would endanger the quorum. Default true. */
  readonly strict: boolean;
}

export const STRICT: CheckOptions = { strict: true };

export const ALLOWED: CheckResult = { ok: true };

export function refuse(reason: RefusalReason, text: string): CheckResult {
  return { ok: false, reason, text };
}
