/**
 * Outcomes of requests, as values. A refused request changes nothing and has one of these reasons. Every member refuses
 * the same requests for the same reasons.
 */

export type Reason =
  /** The revision is below the compacted revision; for a compaction, at or below it. */
  | 'compacted'
  | 'future-revision'
  | 'lease-not-found'
  | 'lease-exists'
  | 'lease-ttl-too-large'
  /** `ignoreValue` or `ignoreLease` for a key that does not exist. */
  | 'key-not-found'
  /** A transaction may write a key twice. */
  | 'duplicate-key'
  | 'empty-key'
  | 'value-provided'
  | 'lease-provided'
  | 'too-many-ops'
  /** The order or the target of a range is unknown. */
  | 'invalid-sort-option'
  /** The range of a watch ends before it begins. */
  | 'empty-watch-range'
  /** An operation of a transaction has no request; etcd answers `key not found`. */
  | 'empty-op'
  | AuthReason;

/** Why a request about users, roles or permissions is refused. */
export type AuthReason =
  /** Authentication cannot be enabled without a user root, or if it does not have the role root. */
  | 'root-user-missing'
  | 'root-role-missing'
  /** The name is empty, or the caller did not authenticate. */
  | 'user-empty'
  | 'user-exists'
  | 'user-not-found'
  | 'role-empty'
  | 'role-exists'
  | 'role-not-found'
  | 'role-not-granted'
  | 'permission-not-given'
  | 'permission-not-granted'
  /** The change would leave no user with the role root, or a permission has an invalid range. */
  | 'auth-management'
  | 'auth-not-enabled'
  /** Users or roles have changed since the caller authenticated. */
  | 'auth-old-revision'
  | 'permission-denied';

export interface Refusal {
  readonly ok: false;
  readonly reason: Reason;
}

export type Outcome<Success> = (Success & { readonly ok: true }) | Refusal;

export function refuse(reason: Reason): Refusal {
  return { ok: false, reason };
}
