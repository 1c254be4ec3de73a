/**
 * A learner that an operator added has no clients, and refuses those that come. One that the automation made had clients
 * as a standby or as a voter, and nobody has told them: it forwards their calls.
 */
import type { MethodDescriptor } from '@understudy/protocol';
import type { Call, RpcTarget } from '@understudy/rpc-server';
import type { MemberRecord } from '@understudy/state-machine';
import type { Member } from '../member/member.js';

export interface CallForwarder {
  /** Whether this call is for a voter. */
  takes(method: MethodDescriptor, request: object, call: Call): boolean;
  /** Resolves when this member has applied its own removal, or has waited for a while. Never rejects. */
  untilRemoved?(): Promise<void>;
  /** A voter for one call; null if none can be reached, and this member is to serve the call itself. Never rejects. */
  connect(): Promise<RpcTarget | null>;
}

export function refusesClients(member: Member): boolean {
  return member.isLearner && !isMadeByAutomation(member.state.members.get(member.id));
}

/**
 * An activated standby, or a voter that was swapped out. The latter has only its trigger `join` set, while an operator
 * sets all triggers or none.
 */
export function isMadeByAutomation(learner: MemberRecord | undefined): boolean {
  if (learner?.promotion !== 'auto') return false;
  const { join, size } = learner.triggers;
  return learner.origin === 'automation' || (join === false && size === undefined);
}
