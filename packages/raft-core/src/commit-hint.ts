/**
 * A member that is no longer a voter may be the only one to know that. The others then still ask for its vote; if its
 * log is longer, it must refuse, and it cannot campaign itself. So its refusal names a committed entry, from which the
 * candidate learns the new configuration. Logs that share an entry agree up to it (dissertation, section 3.5), so the
 * hint is valid in every term.
 */
import type { Message } from './message.js';
import type { Raft } from './raft.js';
import { UNKNOWN_TERM } from './raft-log.js';
import { StateType } from './ready.js';
import { becomeFollower } from './role.js';

export function addCommitHint(raft: Raft, request: Message, refusal: Message): void {
  if (raft.tracker.isVoter(raft.id)) return;
  const index = Math.min(raft.log.committed, request.index);
  const term = raft.log.term(index);
  if (term === UNKNOWN_TERM) return;
  refusal.commit = index;
  refusal.logTerm = term;
}

export function takeCommitHint(raft: Raft, { commit, logTerm }: Message): void {
  if (raft.lead !== 0 || commit <= raft.log.committed || !raft.log.matches(commit, logTerm)) return;
  raft.log.commitTo(commit);
  // The campaign counts votes in a configuration that may be about to change.
  if (raft.state !== StateType.Follower) becomeFollower(raft, raft.term, 0);
}
