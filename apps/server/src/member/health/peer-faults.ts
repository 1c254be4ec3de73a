/** The members that this one cannot connect to, with causes that an operator has to fix on one of the two machines. */
import type { OpenMember } from '../open/open-member.js';

export interface MemberFault {
  readonly memberId: number;
  /** Empty if the member has not started yet. */
  readonly name: string;
  /** The cause, as text for an operator. */
  readonly cause: string;
}

export function peerFaults({ state, transport }: Pick<OpenMember, 'state' | 'transport'>): MemberFault[] {
  return state.members.list().flatMap(({ id, name }) => {
    const fault = transport.peerDetails(id)?.fault ?? null;
    return fault === null ? [] : [{ memberId: id, name, cause: fault.cause }];
  });
}

/** The ids of the other voters that have no connection to this member now, whatever the cause. */
export function unconnectedVoters({ id, state, transport }: Pick<OpenMember, 'id' | 'state' | 'transport'>): number[] {
  return state.confState.voters.filter((voter) => voter !== id && transport.peerStatus(voter)?.connected !== true);
}
