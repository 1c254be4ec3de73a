/**
 * Decides from the members' answers which of them have other keys. The majority rules are those of `Comparison`, which
 * replicas use too. An answer that proves nothing, as from a member that lags, counts for neither side. Pure.
 */
import { Comparison } from '@understudy/cluster/internal/machine';
import type { StatePosition } from '@understudy/protocol';
import type { MemberHash } from '../maintenance/compare-hashes.js';

export type Verdict = Comparison['differing'][number]['verdict'];

export interface Answer extends MemberHash {
  /** The newest peer protocol of its release. Members of a newer release outvote no member of an older one. */
  readonly protocol: number;
  /** Its position proves that it differs from the member that compares, whatever the hashes are. */
  readonly isElsewhere: boolean;
}

/** The same log never leads to a lower revision or compaction at a later index. */
export function contradict(a: StatePosition, b: StatePosition): boolean {
  const falls = (from: StatePosition, to: StatePosition): boolean =>
    from.index <= to.index && (from.revision > to.revision || from.compactRevision > to.compactRevision);
  return falls(a, b) || falls(b, a);
}

/** The verdicts by member id. A member has none if it equals all that could be compared, and those are no majority. */
export function verdictsOf(own: Answer, peers: readonly Answer[], voters: readonly number[]): Map<number, Verdict> {
  const answers = [own, ...peers.filter((peer) => peer.isElsewhere || spanOf(peer) === spanOf(own))];
  const ids = answers.map(({ member }) => member);
  const comparison = new Comparison();
  comparison.begin(1, voters);
  for (const answer of answers) {
    const hash = `${answer.isElsewhere} ${spanOf(answer)} ${answer.hash}`;
    const anyCode = { basis: '', version: answer.protocol };
    comparison.report(1, { memberId: answer.member, hash, isExact: true, basis: '', anyCode }, ids);
  }
  return new Map(comparison.save().standings.map(({ memberId, verdict }) => [memberId, verdict]));
}

function spanOf({ hashRevision, compactRevision }: MemberHash): string {
  return `${hashRevision} ${compactRevision}`;
}
