/**
 * May a voter stop now that has got SIGTERM and is expected back? Kubernetes replaces a pod also while another one is
 * down, and no disruption budget applies to that. So the voter uses its grace period. Pure.
 */
import { quorumSize } from '@understudy/membership';

export interface StopSituation {
  /** All pods stop: the StatefulSet is scaled to zero, or deleted. */
  readonly isSetStopping: boolean;
  readonly voters: number;
  /** The voters that this one has a connection to, and itself. */
  readonly connected: number;
  /** The voters have failed to elect a leader for several election timeouts. */
  readonly isLeaderless: boolean;
  /** Why the leader lets no voter stop; null if it does. */
  readonly objection: string | null;
  /** The automation would give the vote to a pod that has none. */
  readonly hasSuccessor: boolean;
}

export type StopDecision =
  /** Waiting would help nobody. */
  | { readonly kind: 'stop' }
  /** The quorum can spare one voter, but others may have got SIGTERM too. */
  | { readonly kind: 'stop-in-turn' }
  | { readonly kind: 'keep-voting' | 'hand-over'; readonly reason: string };

export function decideStop(situation: StopSituation): StopDecision {
  const { isSetStopping, voters, connected, isLeaderless, objection, hasSuccessor } = situation;
  const quorum = quorumSize(voters);
  if (isSetStopping || voters === 1 || connected < quorum || isLeaderless) return { kind: 'stop' };
  if (connected > quorum)
    return objection === null ? { kind: 'stop-in-turn' } : { kind: 'keep-voting', reason: objection };
  // With two voters, the successor becomes the third anyway.
  const kind = hasSuccessor && connected < voters ? 'hand-over' : 'keep-voting';
  return { kind, reason: `${connected} of ${voters} voters are connected, and the quorum is ${quorum}` };
}
