/** The error of this package. Match on `code`, since two copies of a package may be loaded. */

export type ClusterErrorCode =
  /** An option or an argument is invalid; the message names it. */
  | 'invalid-argument'
  /** Another process has the directory or the port. */
  | 'in-use'
  /** The directory is damaged, is a copy, or cannot be read. Its data is left as it is. */
  | 'unusable-directory'
  /** The peers belong to different clusters. */
  | 'several-clusters'
  /** The other machines have a different secret. */
  | 'wrong-secret'
  /** A standby has no state to read; see `voters`. */
  | 'standby'
  /** No leader could be reached, or the connection to it was lost. */
  | 'unavailable'
  | 'timeout'
  | 'aborted'
  /** Too many calls are waiting. */
  | 'overloaded'
  | 'too-large'
  | 'unknown-member'
  /** A typed command has thrown or is not deployed, or a change of members is unsafe; the message says why. */
  | 'refused'
  /** The work of `whileLeader` has proposed after the end of its leadership. */
  | 'not-leader'
  | 'stopped'
  /** The disk or the state has failed; see `cause`. */
  | 'failed';

interface ErrorDetails extends ErrorOptions {
  readonly outcome?: 'not-applied' | 'unknown';
  readonly voters?: readonly string[];
  readonly reason?: 'not-deployed' | undefined;
}

export class ClusterError extends Error {
  override readonly name = 'ClusterError';
  readonly code: ClusterErrorCode;
  /**
   * `not-applied`: nothing has changed, so a retry is safe; but a typed command that has thrown keeps what it changed
   * before. `unknown`: the call may have taken effect, or still may.
   */
  readonly outcome: 'not-applied' | 'unknown';
  /** With the code `standby`, the URLs of the voters; otherwise empty. */
  readonly voters: readonly string[];
  /** With the code `refused`: a member cannot apply this command yet, so retry it when the deploy is complete. */
  declare readonly reason?: 'not-deployed';

  constructor(code: ClusterErrorCode, message: string, details: ErrorDetails = {}) {
    super(message, details);
    this.code = code;
    this.outcome = details.outcome ?? 'not-applied';
    this.voters = details.voters ?? [];
    if (details.reason !== undefined) this.reason = details.reason;
  }
}

interface DirectoryDetails extends ErrorOptions {
  readonly code?: 'in-use';
  readonly finding?: string;
  readonly mustJoin?: boolean;
}

export class DirectoryError extends ClusterError {
  /** Why the stored data cannot be used, without the advice. */
  readonly finding: string | undefined;
  /** The advice makes the machine forget its cluster, so its next start must name one. */
  readonly mustJoin: boolean;

  constructor(message: string, details: DirectoryDetails = {}) {
    super(details.code ?? 'unusable-directory', message, details);
    this.finding = details.finding;
    this.mustJoin = details.mustJoin ?? false;
  }
}

export function invalidArgument(name: string, problem: string): ClusterError {
  return new ClusterError('invalid-argument', `${name}: ${problem}`);
}

export function unknownMember(idOrUrl: string): ClusterError {
  return new ClusterError('unknown-member', `the cluster has no member ${idOrUrl}`);
}
