/** Finds out, before the log is applied, whether a member would elect itself. A disk image may be taken at any moment. */
import { promisify } from 'node:util';
import { type ConfState, decodeConfChange, isConfChange, nextConfState } from '@understudy/raft-core';
import type { WalLevel } from '@understudy/wal-level';
import type { MemberState } from '../../tables/member-state.js';

const READ_BYTES = 1024 * 1024;

/** Whether the owner of the log is a voter at its end, and no other member is one in the state or in any later entry. */
export async function votesAlone(log: WalLevel, state: Pick<MemberState, 'applied' | 'confState'>): Promise<boolean> {
  const hasOtherVoter = ({ voters, votersOutgoing }: ConfState): boolean =>
    [...voters, ...votersOutgoing].some((id) => id !== log.identity.memberId);
  let { confState } = state;
  if (hasOtherVoter(confState)) return false;
  const end = log.lastIndex() + 1;
  for (let next = state.applied.index + 1; next < end; ) {
    const entries = log.entries(next, end, READ_BYTES);
    if (entries === 'pending') {
      await promisify(log.fetch).call(log, next, end, READ_BYTES);
      continue;
    }
    if (typeof entries === 'string') return false;
    for (const entry of entries.filter(isConfChange)) {
      const outcome = nextConfState(confState, decodeConfChange(entry));
      if (outcome.ok) confState = outcome.confState;
      if (hasOtherVoter(confState)) return false;
    }
    next += entries.length;
  }
  return confState.voters.length === 1;
}
