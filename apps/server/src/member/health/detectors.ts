/**
 * Detects the rows of `CONDITIONS` that a member sees in its own state. The dispatcher runs some of these for every call,
 * so those allocate nothing while all is well.
 */
import { ownFault } from '@understudy/cluster/internal/machine';
import type { MemberRecord } from '@understudy/cluster/internal/tables';
import { AlarmType, type AuthState } from '@understudy/mvcc';
import type { ConditionCode } from '@understudy/protocol/internal';
import type { Member } from '../member.js';
import { CLOSED_FOR_MIGRATION, isClosed } from '../migration-status.js';
import { isRaisePending } from '../pending-raise.js';

export const ROOT = 'root';

/** Each returns the reason that a probe gives, in etcd's words if it has any; null if the condition does not hold. */
export const DETECTORS = {
  'no-data': (member) => (member.lacksData ? 'NO DATA YET' : null),
  'not-reader': (member) => (member.isReader ? null : 'NOT A READER'),
  'state-lost': (member) => (member.isStateLost || member.isOutvoted ? corruptionText(member) : null),
  'state-corrupt': (member) => (isImpaired(member) ? corruptionText(member) : null),
  'no-leader': ({ node }) => (node.leader === 0 ? 'RAFT NO LEADER' : null),
  learner: (member) => (refusesClients(member) ? 'LEARNER' : null),
  'disk-stalled': ({ node }) => (ownFault(node) === 'disk-stalled' ? 'DISK STALLED' : null),
  'disk-failed': ({ node }) => (ownFault(node) === 'disk-failed' ? 'DISK FAILED' : null),
  'disk-full': (member) => (ownFault(member.node) === 'disk-full' || member.diskFull() ? 'DISK NOSPACE' : null),
  NOSPACE: ({ state }) => (state.mvcc.alarms.active(AlarmType.noSpace) ? 'ALARM NOSPACE' : null),
  CORRUPT: ({ state }) => (state.mvcc.alarms.active(AlarmType.corrupt) ? 'ALARM CORRUPT' : null),
  migrating: (member) => (isClosed(member) ? CLOSED_FOR_MIGRATION.text : null),
  'revision-pending': (member) => (isRaisePending(member) ? 'REVISION NOT RAISED YET' : null),
  'second-leader': ({ findings: { identity } }) =>
    identity.secondLeader?.isAhead ? `SECOND LEADER: ${identity.secondLeader.detail}` : null,
  'auth-pending': (member) => (awaitsRoot(member) ? 'AUTHENTICATION NOT ENABLED YET' : null),
  withheld: ({ findings }) => (findings.isWithheld() ? 'WRITES WITHHELD' : null),
} satisfies Partial<Record<ConditionCode, (member: Member) => string | null>>;

/** A member that lacks some records stays ready if no other member would serve its clients better. */
function isImpaired({ state, findings }: Member): boolean {
  const { corruption } = state.integrity.status();
  return corruption !== null && (corruption.blocksApply || (corruption.lacksCopies && findings.repair.hasHealthyPeer));
}

function corruptionText({ findings }: Member): string {
  return `STATE CORRUPT: ${findings.repair.obstacle || 'it is being repaired'}`;
}

function refusesClients(member: Member): boolean {
  return member.isLearner && !forwardsAsLearner(member.state.members.get(member.id));
}

/**
 * A learner that the leader may promote by itself can be a voter at any time, so clients list it, and it forwards their
 * calls. A reader, and a learner that waits for an operator, have the promotion `manual`, and refuse calls as in etcd.
 */
export function forwardsAsLearner(learner: Partial<Pick<MemberRecord, 'promotion'>> | undefined): boolean {
  return (learner?.promotion ?? 'manual') !== 'manual';
}

/** Whether nothing but `InitialRoot` has changed the users. Each change raises their revision by one, from 1. */
function isUntouched(auth: AuthState): boolean {
  return auth.revision === 1 + Number(auth.user(ROOT) !== undefined) + Number(auth.isRoot(ROOT));
}

/** While this is true, the member serves no client: anybody could do anything. */
export function awaitsRoot({ config, state }: Member): boolean {
  if (config.initialRootPassword === null && !config.requireAuth) return false;
  const { auth } = state.mvcc;
  return !auth.enabled && (config.requireAuth || isUntouched(auth));
}
