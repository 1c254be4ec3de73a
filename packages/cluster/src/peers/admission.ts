/**
 * Decides whether another member may open a stream to this one, from the handshake, the replicated state and earlier
 * handshakes. Pure; no promise, timer or socket.
 *
 * A caller that is from another bootstrap, was removed, has another data directory or an older copy of its own is
 * always refused. An unknown caller is refused only if this member's state is as new as the caller's configuration. A
 * member that was offline while others were added accepts them: it learns the new configuration from them, and they may
 * be all that is left of the cluster.
 */

import type { PeerHello, Verdict } from '@understudy/transport-ws';
import { hasLeft, type KnownMembership } from '../tables/has-left.js';
import type { BootstrapIdentity } from './bootstrap-identity.js';
import type { IncarnationHistory } from './incarnation-history.js';
import { type KnownAtStart, knownPeers } from './known-peers.js';

/** The member that receives the handshake. */
export interface AdmittingMember {
  readonly plan: KnownAtStart;
  readonly state: KnownMembership & Record<'applied' | 'durable', { readonly index: number }>;
  /** The index of the configuration in force. */
  readonly configIndex: number;
  readonly witness: Pick<IncarnationHistory, 'admits'>;
  readonly founding?: Pick<BootstrapIdentity, 'objection'>;
  /** Knows which releases may run beside this one. */
  readonly releases?: { admits(hello: PeerHello): boolean };
  /** 0 if it knows none. */
  readonly leader: number;
  /** True while authentication is enabled, or if this member has a cluster secret. */
  readonly requiresAuthentication?: boolean;
}

export function admit(member: AdmittingMember, hello: PeerHello): Verdict {
  const { plan, state, witness } = member;
  // This comes first: a member from another bootstrap must not be told that it was removed, or it would set its data
  // aside.
  const objection = member.founding?.objection(hello) ?? null;
  if (objection !== null) return { ok: false, reason: objection };
  if (hasLeft(hello.memberId, state)) return { ok: false, reason: canConfirmRemoval(member) ? 'removed' : 'busy' };
  const { directoryId = '' } = state.members.get(hello.memberId) ?? {};
  if (directoryId !== '' && directoryId !== hello.directoryId) return { ok: false, reason: 'wiped' };
  const isKnown = knownPeers(plan, state).some(({ id }) => id === hello.memberId);
  if (!isKnown && !isAhead(hello, member)) return { ok: false, reason: 'unknown-member' };
  if (mustBeDialled(hello, member)) return { ok: false, reason: 'busy' };
  if (!witness.admits(hello)) return { ok: false, reason: 'rolled-back' };
  if (member.releases?.admits(hello) === false) return { ok: false, reason: 'protocol-range' };
  return isKnown ? { ok: true } : { ok: true, guest: true };
}

/**
 * Any machine can learn the id of a member that has not started yet, and call with it. So if machines must
 * authenticate, the others dial such a member, and reach the machine that has its URLs. A follower that lags behind may
 * not know that it has started.
 */
function mustBeDialled(hello: PeerHello, member: AdmittingMember): boolean {
  if (member.requiresAuthentication !== true || hello.dialledBy === 'us' || hello.stream === 'snapshot') return false;
  // Restored members have users, and none has started: if all of them waited to be the caller, no stream would open.
  if (member.state.members.get(member.plan.memberId)?.directoryId === '') return false;
  const isCurrent = member.leader === member.plan.memberId || !isAhead(hello, member);
  return isCurrent && member.state.members.get(hello.memberId)?.directoryId === '';
}

/** The caller then leaves for good. So only a member that stays, and has the removal on disk, may answer `removed`. */
function canConfirmRemoval({ plan, state, configIndex }: AdmittingMember): boolean {
  return !hasLeft(plan.memberId, state) && state.durable.index >= configIndex;
}

/** If a caller sends no `configIndex`, a member without a leader assumes that it is ahead. */
function isAhead({ configIndex }: PeerHello, { leader, state }: AdmittingMember): boolean {
  return configIndex === undefined ? leader === 0 : configIndex > state.applied.index;
}
