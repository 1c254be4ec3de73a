/** The members that this one cannot connect to, with causes that an operator has to fix on one of the two machines. */
import { ENCRYPTION_REQUIRED, REFUSES_PLAIN_TEXT } from '../../peers/discovery.js';
import { RUNS_FIRST_RELEASE } from '../../peers/first-release.js';
import type { ClusterMember } from '../start-member.js';

export interface UnreachableMember {
  readonly memberId: number;
  /** Empty if the member has not started yet. */
  readonly name: string;
  /** The cause, as text for an operator. */
  readonly cause: string;
}

export function peerFaults({
  state,
  transport,
  firstReleasePeers,
}: Pick<ClusterMember, 'state' | 'transport' | 'firstReleasePeers'>): UnreachableMember[] {
  return state.members.list().flatMap(({ id, name }) => {
    if (firstReleasePeers.has(id)) return [{ memberId: id, name, cause: RUNS_FIRST_RELEASE }];
    const fault = transport.peerDetails(id)?.fault ?? null;
    if (fault === null) return [];
    return [{ memberId: id, name, cause: fault.httpStatus === ENCRYPTION_REQUIRED ? REFUSES_PLAIN_TEXT : fault.cause }];
  });
}

/** The ids of the other voters that have no connection to this member now, whatever the cause. */
export function unconnectedVoters({
  id,
  state,
  transport,
}: Pick<ClusterMember, 'id' | 'state' | 'transport'>): number[] {
  return state.confState.voters.filter((voter) => voter !== id && transport.peerStatus(voter)?.connected !== true);
}
