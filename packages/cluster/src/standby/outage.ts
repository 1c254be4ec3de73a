/** What a standby tells clients and its log while no member answers. */

import type { MemberView } from '../records/member-view.js';
import { type Advice, DEFAULT_ADVICE } from '../runtime/advice.js';

export interface StandbyAdvice extends Partial<Pick<Advice, 'recovery'>> {
  /** Replaces the whole advice for an outage. */
  readonly votersUnreachable?: string;
  readonly otherCluster?: string;
}

/** Null if it knows no voter. The text is short, since clients truncate the reason of a refused handshake. */
export function describeOutage(members: readonly MemberView[], advice: StandbyAdvice = {}): string | null {
  const voters = members.filter(({ isLearner }) => !isLearner).map(({ name, id }) => name || id);
  if (voters.length === 0) return null;
  const [noun, pronoun] = voters.length === 1 ? ['voter', 'it'] : ['voters', 'them'];
  const remedy = advice.votersUnreachable ?? `start ${pronoun}, or see ${advice.recovery ?? DEFAULT_ADVICE.recovery}`;
  return `this standby waits for the unreachable ${noun} ${voters.sort().join(', ')}; ${remedy}`;
}

export function describeFailedSearch(outage: string | null, failures: readonly string[]): string {
  const causes = failures.toSorted().join('; ');
  return outage === null ? `waiting for a cluster: ${causes}` : `${outage} (${causes})`;
}
