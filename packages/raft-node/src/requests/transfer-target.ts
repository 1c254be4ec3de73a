/** Chooses the next leader for a transfer: the named voter if it answers, or the most caught-up one that does. */
import type { ProgressStatus, Status } from '@understudy/raft-core';

export interface Liveness {
  /** A message came from it within an election timeout. */
  readonly isLive: (id: number) => boolean;
  /** Ticks since the last one. */
  readonly silence: (id: number) => number;
  /** It has reported that it cannot do its work. */
  readonly hasFault: (id: number) => boolean;
}

/** The member's id, or the reason why there is no target. */
export function transferTarget(status: Status, to: number | 'any', liveness: Liveness): number | string {
  const { isLive, silence, hasFault } = liveness;
  const { votersOutgoing, voters } = status.confState;
  // In a joint configuration only a voter of both halves is sure to be a voter afterwards.
  const electable = (peer: ProgressStatus): boolean =>
    !peer.isLearner && voters.includes(peer.id) && (votersOutgoing.length === 0 || votersOutgoing.includes(peer.id));
  if (to !== 'any') {
    const peer = status.progress.find((candidate) => candidate.id === to);
    if (peer === undefined) return `member ${to} is not in the configuration`;
    if (peer.recovering) return `member ${to} recovers what its log lost`;
    // Equal volumes fill together, and an operator must be able to restart the leader then too.
    const hasChoice = voters.some((id) => id !== status.id && isLive(id) && !hasFault(id));
    if (to !== status.id && hasFault(to) && hasChoice) return `member ${to} reports a fault`;
    return electable(peer) ? to : `member ${to} is not a voter`;
  }
  let best: ProgressStatus | null = null;
  for (const peer of status.progress) {
    if (peer.id === status.id || peer.recovering || !electable(peer) || !isLive(peer.id) || peer.state === 'snapshot')
      continue;
    if (hasFault(peer.id)) continue;
    // One that has just stopped still counts as live. Of equal ones, it is the one that has been silent for longer.
    const isBetter =
      best === null || peer.match > best.match || (peer.match === best.match && silence(peer.id) < silence(best.id));
    if (isBetter) best = peer;
  }
  return best === null ? 'no other voter answers and works' : best.id;
}
