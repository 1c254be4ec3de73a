/**
 * What an operator can do about a cluster without a leader. Survivors are ranked as in an election (Raft dissertation,
 * section 3.6.1): by the term of the last entry, then by its index. The index alone would favour a deposed leader with a
 * long tail that was never committed. A log whose last term is unknown is never ranked.
 */
import { quorumSize } from '../rules/quorum.js';

/** The last entry that a member has, in its log or already in its state. */
interface LogEnd {
  readonly term: number;
  readonly index: number;
  /** The member has no usable state to apply its log to. */
  readonly stateLost: boolean;
}

/** A member as the observer sees it. Learners and readers count too: they may have the most recent log. */
export interface RecoveryCandidate {
  readonly name: string;
  readonly isVoter: boolean;
  readonly answers: boolean;
  /**
   * The end of the member's log; undefined if the member does not report it. Ignored unless the member answers, since
   * it may be outdated.
   */
  readonly logEnd: LogEnd | undefined;
  /** Whether the member reports that its syncs are slow. */
  readonly hasSlowDisk?: boolean;
  /** Whether the member reports that one of its certificates has expired. */
  readonly hasExpiredCertificate?: boolean;
}

const CHECK_PEERS = 'check that the members reach each other at their peer URLs, and read their logs.';
const ORDER = 'the highest last term, and among those the highest last index';

/**
 * The steps, in order, that an operator should take for a cluster without a leader. `members` are all members of the
 * cluster.
 */
export function recoveryAdvice(members: readonly RecoveryCandidate[]): string[] {
  const expired = members.filter(({ hasExpiredCertificate }) => hasExpiredCertificate);
  if (expired.length > 0) {
    return [
      `Replace the expired certificates of ${namesOf(expired)}, and check those of the other machines. That needs no restart.`,
    ];
  }
  const voters = members.filter(({ isVoter }) => isVoter);
  if (voters.length === 0) return [`If it stays so, ${CHECK_PEERS}`];
  const down = voters.filter(({ answers }) => !answers);
  const missing = quorumSize(voters.length) - (voters.length - down.length);
  if (missing <= 0) return electionAdvice(voters);
  const which =
    missing === down.length ? namesOf(down) : missing === 1 ? namesOf(down, 'or') : `${missing} of ${namesOf(down)}`;
  return [
    `Start ${which} again with the same data directory, or fix the network. That loses nothing, but does not help after a restore from an old disk snapshot.`,
    `Only if they are gone for good or have lost data, and are not just unreachable: stop all members, and ${survivorAdvice(members)} Or restore a backup.`,
  ];
}

function electionAdvice(voters: readonly RecoveryCandidate[]): string[] {
  const up = voters.filter(({ answers }) => answers);
  const slow = up.filter(({ hasSlowDisk }) => hasSlowDisk);
  if (up.length - slow.length >= quorumSize(voters.length))
    return ['Wait: an election takes a few seconds.', `If it stays so, ${CHECK_PEERS}`];
  const down = voters.filter(({ answers }) => !answers);
  const restart = down.length === 0 ? '' : `, or start ${namesOf(down)} again`;
  return [
    `Wait: the election needs several syncs on the slow storage of ${namesOf(slow)}.`,
    `To speed it up, move other work off that storage${restart}.`,
  ];
}

function survivorAdvice(members: readonly RecoveryCandidate[]): string {
  const [best] = members
    .flatMap(({ name, answers, logEnd }) => (answers && logEnd !== undefined ? [{ name, ...logEnd }] : []))
    .sort(
      (a, b) =>
        b.term - a.term || b.index - a.index || Number(a.stateLost) - Number(b.stateLost) || (a.name < b.name ? -1 : 1),
    );
  const unknown = members.filter(({ answers, logEnd }) => !answers || logEnd === undefined);
  const notRanked = `The last term of ${namesOf(unknown)} is unknown`;
  const compareAll = `run "ctl recover DATA-DIR --dry-run" on every data directory that is left. Recover the one with ${ORDER}.`;
  if (best === undefined || unknown.some(({ answers }) => answers)) return `${compareAll} ${notRanked}.`;
  if (best.stateLost) return `${compareAll} ${best.name} has the most recent log, but its state is damaged.`;
  return [
    `run "ctl recover DATA-DIR" on ${best.name}, which has the most recent log of those that answer (last term ${best.term}, last index ${best.index}).`,
    'It says what may be lost, and asks first.',
    `${notRanked}: if such a data directory is left, first try the command on it with --dry-run, and choose ${ORDER}.`,
  ].join(' ');
}

function namesOf(members: readonly RecoveryCandidate[], conjunction = 'and'): string {
  const names = members.map(({ name }) => name).sort();
  return names.length < 2 ? names.join('') : `${names.slice(0, -1).join(', ')} ${conjunction} ${names.at(-1)}`;
}
