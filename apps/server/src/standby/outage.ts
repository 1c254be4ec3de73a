/** What a standby tells clients and its log while no member answers. */
import type { MemberView } from '@understudy/state-machine';

/** Null if it knows no voter. The text is short, since clients truncate the reason of a refused handshake. */
export function describeOutage(members: readonly MemberView[], advice?: string): string | null {
  const voters = members.filter(({ isLearner }) => !isLearner).map(({ name, id }) => name || id);
  if (voters.length === 0) return null;
  const [noun, pronoun] = voters.length === 1 ? ['voter', 'it'] : ['voters', 'them'];
  const remedy =
    advice ?? `start ${pronoun}, or see "understudyctl recover DATA-DIR --dry-run --bump-revision 1000000000"`;
  return `this standby waits for the unreachable ${noun} ${voters.sort().join(', ')}; ${remedy}`;
}

export function describeFailedSearch(outage: string | null, failures: readonly string[]): string {
  const causes = failures.toSorted().join('; ');
  return outage === null ? `waiting for a cluster: ${causes}` : `${outage} (${causes})`;
}
