/**
 * Checks a configuration change before it is proposed; returns the reason for a refusal as a text. What Raft itself
 * forbids (another change under way, no own-term commit) the core refuses.
 */
import { type ConfChange, ConfChangeType, type ConfState } from '@understudy/raft-core';

/** The core keeps the two highest safe integers for itself. */
const MAX_MEMBER_ID = Number.MAX_SAFE_INTEGER - 2;
/** Larger contexts belong in the state machine. */
const MAX_CONTEXT_BYTES = 64 * 1024;

/**
 * Null if the change is valid; otherwise the error. `recovers`: whether the member's log is known to have lost entries.
 */
export function checkConfChange(change: ConfChange, conf: ConfState, recovers: (id: number) => boolean): string | null {
  const joint = conf.votersOutgoing.length > 0;
  if (change.changes.length === 0)
    return joint ? null : 'it has no changes, and there is no joint configuration to leave';
  if (joint) return 'the configuration is joint; it must be left first';
  if (change.context.length > MAX_CONTEXT_BYTES) {
    return `its context has ${change.context.length} bytes; the limit is ${MAX_CONTEXT_BYTES}`;
  }
  const voters = new Set(conf.voters);
  const learners = new Set(conf.learners);
  const seen = new Set<number>();
  for (const { type, nodeId } of change.changes) {
    if (!Number.isSafeInteger(nodeId) || nodeId < 1 || nodeId > MAX_MEMBER_ID) return `${nodeId} is not a member id`;
    if (seen.has(nodeId)) return `it changes member ${nodeId} twice`;
    seen.add(nodeId);
    const member = voters.has(nodeId) || learners.has(nodeId);
    switch (type) {
      case ConfChangeType.AddNode:
        if (voters.has(nodeId)) return `member ${nodeId} is a voter already`;
        // The member would count in the quorum's size, but could not be part of a quorum.
        if (recovers(nodeId)) return `member ${nodeId} recovers what its log lost, and cannot vote`;
        learners.delete(nodeId);
        voters.add(nodeId);
        break;
      case ConfChangeType.AddLearnerNode:
        if (learners.has(nodeId)) return `member ${nodeId} is a learner already`;
        voters.delete(nodeId);
        learners.add(nodeId);
        break;
      case ConfChangeType.RemoveNode:
        if (!member) return `member ${nodeId} is not in the configuration`;
        voters.delete(nodeId);
        learners.delete(nodeId);
        break;
      case ConfChangeType.UpdateNode:
        if (!member) return `member ${nodeId} is not in the configuration`;
        break;
      default:
        return `it has a change of type ${type as number}`;
    }
  }
  return voters.size === 0 ? 'it would leave no voters' : null;
}

/**
 * The voters of which one must propose this change in place of `leader`; empty if the leader does. A leader that gives
 * up its vote may be the only one to learn of the commit. Unless those who stay are a majority of the old voters, they
 * could then elect nobody once it is switched off.
 */
export function requiredSuccessors(change: ConfChange, conf: ConfState, leader: number): readonly number[] {
  const losesVote = (id: number): boolean =>
    !conf.voters.includes(id) ||
    change.changes.some(({ type, nodeId }) => nodeId === id && type !== ConfChangeType.UpdateNode);
  if (!losesVote(leader)) return [];
  const old = conf.votersOutgoing.length > 0 ? conf.votersOutgoing : conf.voters;
  const staying = old.filter((id) => !losesVote(id));
  return 2 * staying.length > old.length ? [] : staying;
}
