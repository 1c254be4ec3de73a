// Selects the members that get traffic: voters that have started. A learner is behind and refuses most requests; a
// member without client URLs has not started; standbys are not in the member list.
import type { Member } from '@understudy/protocol';

/** The client URLs of the voting members, in the order of the list, without duplicates. */
export function votingEndpoints(members: readonly Pick<Member, 'clientUrls' | 'isLearner'>[]): string[] {
  return startedEndpoints(members.filter(({ isLearner }) => !isLearner));
}

/** Like `votingEndpoints`, including members that do not vote. */
export function startedEndpoints(members: readonly Pick<Member, 'clientUrls'>[]): string[] {
  return [...new Set(members.flatMap(({ clientUrls }) => clientUrls))];
}
