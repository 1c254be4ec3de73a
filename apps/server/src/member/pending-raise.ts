/**
 * After a restore on several members, their first leader raises the revision through the log. A member serves no keys
 * before it has applied that entry. Its callers wait, since that normally takes no longer than an election.
 */
import { once } from 'node:events';
import { StatusCode } from '@understudy/protocol';
import type { ReplicatedState } from '@understudy/state-machine';

const MAX_WAIT_MS = 5000;

export const REVISION_PENDING = {
  code: StatusCode.UNAVAILABLE,
  text: 'understudy: this member was restored, and waits for a leader to raise the revision; start the other restored members',
  retryable: true,
  outcome: 'not-applied',
} as const;

export function isRaisePending({ state }: { readonly state: ReplicatedState }): boolean {
  return state.ladder.pendingRaise !== null;
}

/** Resolves when the revision is raised, or after a few seconds, but within `timeoutMs`. Never rejects. */
export async function untilRaised(member: { readonly state: ReplicatedState }, timeoutMs = MAX_WAIT_MS): Promise<void> {
  const signal = AbortSignal.timeout(Math.ceil(Math.min(timeoutMs, MAX_WAIT_MS)));
  while (isRaisePending(member) && !signal.aborted) {
    await once(member.state, 'ladder', { signal }).catch(() => undefined);
  }
}
