/**
 * A cluster as a value, on which failures, commands and the planner's actions can be tried. Members that answer stay in
 * sync, those that are behind catch up at a known moment, and those that are down stay down. Pure.
 */

import { formatId } from '@understudy/cluster/internal/tables';
import {
  type ClusterView,
  estimateCatchUpMs,
  type MemberView,
  type Policy,
  type StandbyView,
  trackMember,
} from '@understudy/membership';
import { fallsBehind, isStarting, stallDueAt } from '@understudy/membership/internal';
import type { ConfState } from '@understudy/raft-core';
import type { Tables } from '@understudy/state-machine';

export interface ModelMember extends MemberView {
  /** The key of the machine, which stays the same through all roles. */
  readonly key: string;
  /** When it has caught up, if it answers. Infinity if it is stalled. */
  readonly inSyncAtMs: number;
  /** Its copy is under way and has no estimate, so `inSyncAtMs` is only the earliest time. */
  readonly lacksEstimate?: boolean;
  /** When a request that it leaves runs out. Absent for one that was made before, whose end the view does not have. */
  readonly leavesUntilMs?: number;
}

export interface ModelStandby extends StandbyView {
  readonly key: string;
}

export interface Model extends ClusterView {
  readonly members: readonly ModelMember[];
  readonly standbys: readonly ModelStandby[];
  /** May be the real tables, so only `table-changes.ts` changes them, on a copy. */
  readonly tables: Tables;
  readonly confState: ConfState;
  readonly policy: Policy;
  readonly nowMs: number;
  /** How long a new member needs to copy the state. */
  readonly copyMs: number;
  /** A removed machine goes on as a standby. */
  readonly removedStandBy: boolean;
  /** The last id or token that was made up. Real ones are random, and far greater. */
  readonly lastId: number;
}

export type Basis = Pick<Model, 'tables' | 'confState' | 'policy' | 'nowMs' | 'copyMs' | 'removedStandBy'>;

/** What is under way is assumed to succeed: a change of members, an inspection, and the start of an activated standby. */
export function modelOf(view: ClusterView, basis: Basis): Model {
  const protocol = { min: view.protocol, max: view.protocol };
  const members = view.members
    .filter(({ role }) => role !== 'standby')
    .map((member): ModelMember => {
      return {
        ...member,
        answers: member.answers || isStarting(member, basis.policy, view.electionTimeoutMs, basis.nowMs),
        // A standby is activated only if it speaks the cluster's protocol.
        protocol: member.protocol ?? (member.origin === 'automation' ? protocol : null),
        inspection: member.inspection ?? undefined,
        key: formatId(member.id),
        ...catchUpOf(view, member, basis),
      };
    });
  const standbys = view.standbys.map((standby) => ({
    ...standby,
    connected: standby.connected && !isOutOfReach(view, standby),
    inspection: standby.inspection ?? undefined,
    key: formatId(standby.registrationId),
  }));
  const settled = { leadershipConfirmed: true, committedInTerm: true, configInFlight: false, outgoingVoters: [] };
  return { ...view, ...basis, ...settled, members, standbys, lastId: 0 };
}

type CatchUp = Pick<ModelMember, 'inSyncAtMs' | 'lacksEstimate' | 'track'>;

function catchUpOf(view: ClusterView, member: MemberView, basis: Basis): CatchUp {
  const { copyMs, nowMs, policy } = basis;
  const { answers, match, recovering, replication, role, track, waitsForId } = member;
  const isClose = replication === 'replicate' && view.lastIndex - match <= policy.promoteMaxLag;
  const isRunningLearner = answers && role !== 'voter';
  if (isClose && !recovering && !(isRunningLearner && track.behind)) return { track, inSyncAtMs: nowMs };
  if (isRunningLearner && nowMs >= stallDueAt(member, policy)) {
    // One that stores entries goes on doing so.
    const storedAtMs = fallsBehind(member, policy, nowMs) ? Number.POSITIVE_INFINITY : null;
    const behind = track.behind && { ...track.behind, storedAtMs };
    return { track: { ...track, behind }, inSyncAtMs: Number.POSITIVE_INFINITY };
  }
  const awaited = view.members.find(({ id }) => id === waitsForId);
  const waitMs = awaited ? (estimateCatchUpMs(view, awaited, policy) ?? copyMs) : 0;
  const leftMs = estimateCatchUpMs(view, member, policy);
  const lacksEstimate = answers && (leftMs === null || (isClose && !recovering));
  return { track, inSyncAtMs: nowMs + waitMs + (leftMs || copyMs), lacksEstimate };
}

/** The leader cannot ask it, so it may be unfit for more reasons than that link, and nothing may count on it. */
function isOutOfReach({ leaderId }: ClusterView, { inspection }: StandbyView): boolean {
  if (inspection == null) return false;
  return inspection.links.some(
    ({ voterId, direction, failure }) => voterId === leaderId && direction === 'inbound' && failure !== '',
  );
}

/** The model at this time, as its leader would have observed it. */
export function advanced(model: Model, nowMs: number): Model {
  const context = { ...model.policy, lastIndex: model.lastIndex };
  const members = model.members.map((member): ModelMember => {
    const isInSync = member.answers && nowMs >= member.inSyncAtMs;
    const leaving = nowMs < (member.leavesUntilMs ?? Number.POSITIVE_INFINITY) ? (member.leaving ?? null) : null;
    const now = { ...member, leaving, ...(isInSync ? { ...IN_SYNC, match: model.lastIndex } : {}) };
    const track = trackMember(member.track, now, context, nowMs);
    // Each member keeps its pace. One that was never measured is assumed to be fast.
    const { slowForMs = 0, writeRoundsMs = [] } = member.track;
    const pace = { slowForMs, writeRoundsMs: writeRoundsMs.length > 0 ? writeRoundsMs : [0] };
    const { behind, progressAtMs } = member.track;
    if (!member.answers || member.inSyncAtMs === Number.POSITIVE_INFINITY)
      return { ...now, track: member.answers ? { ...track, behind, progressAtMs, lastRoundMs: null } : track };
    // The observations between the two moments are left out: they would have seen progress, and short rounds.
    return { ...now, track: { ...track, ...pace, progressAtMs: nowMs, lastRoundMs: isInSync ? 0 : null } };
  });
  return { ...model, members, nowMs };
}

const IN_SYNC = { replication: 'replicate', snapshot: null, recovering: false, started: true } as const;

/** Changes the members with these ids. */
export function withMembers(model: Model, ids: readonly number[], change: Partial<ModelMember>): Model {
  return { ...model, members: model.members.map((one) => (ids.includes(one.id) ? { ...one, ...change } : one)) };
}

export function withStandby(model: Model, id: number, change: Partial<ModelStandby>): Model {
  return { ...model, standbys: model.standbys.map((one) => (one.registrationId === id ? { ...one, ...change } : one)) };
}

/** A voter that has no connection to the new leader stops answering. */
export function withLeader(model: Model, leaderId: number): Model {
  const cutOff = model.members.find(({ id }) => id === leaderId)?.unconnectedIds ?? [];
  return { ...withMembers(model, cutOff, { answers: false }), leaderId, term: model.term + 1 };
}
