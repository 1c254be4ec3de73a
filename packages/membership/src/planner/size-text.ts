/**
 * The number of voters and the wanted number, for an operator: which voters leave, who set the size, and what changes
 * it.
 */
import { describeMember } from '../view/cluster-view.js';
import { thereAre } from '../view/counted.js';
import type { Situation } from './situation.js';

export function describeSize({ view, voters, leaving, policy }: Situation): string {
  const { activeSize, activeSizeBy } = policy;
  const away = leaving.length === 0 ? '' : ` (${leaving.map(describeMember).join(', ')} to leave)`;
  const there = thereAre(voters.length, 'voter');
  if (voters.some(({ ordinal }) => ordinal != null)) {
    const unknown = view.replicas == null ? ', whose number is unknown now' : '';
    return `${there}${away}, and activeSize is ${activeSize} (it follows the replicas${unknown})`;
  }
  const own = activeSizeBy === 'automation' ? ' (it follows the voters that you add and remove)' : '';
  return `${there}${away}, and activeSize is ${activeSize}${own}`;
}
