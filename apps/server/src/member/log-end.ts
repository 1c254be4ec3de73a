/** The last entry that a recovery from this member would keep. */
import type { LogEnd } from '@understudy/protocol';
import type { Member } from './member.js';

export function logEndOf({ node, state }: Member): LogEnd | undefined {
  const { lastIndex, lastTerm, stateLost } = node.status();
  const { index, term } = state.durable;
  // A damaged log may have lost entries that the state contains.
  if (index > lastIndex) return { term, index, stateLost };
  return lastTerm === undefined ? undefined : { term: lastTerm, index: lastIndex, stateLost };
}
