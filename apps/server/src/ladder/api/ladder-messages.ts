/** Converts the planner's data to the messages of `understudy.v1`. */

import type { LoggedDecision } from '@understudy/cluster/internal/ladder';
import { formatId, type MemberRecord } from '@understudy/cluster/internal/tables';
import {
  type Action,
  type ClusterView,
  type Hold,
  type MemberView,
  type Plan,
  type PromoteTriggers,
  type StandbyView,
  verdictOf,
} from '@understudy/membership';
import { hasRun, isInSync } from '@understudy/membership/internal';
import {
  Decision as DecisionMessage,
  LadderMember,
  type MachineVerdict,
  type MethodDescriptor,
  type PlanHold,
  PlannedAction,
  StandbyEntry,
} from '@understudy/protocol';
import type { Call } from '@understudy/rpc-server';

/** A stored member record without a release was published by this one. */
const FIRST_RELEASE = '0.1.0';

export function memberMessage(view: ClusterView, member: MemberView, record: MemberRecord, hold: string): LadderMember {
  const { track, snapshot, protocol } = member;
  const now = track.lookedAtMs;
  const awaited = view.members.find(({ id }) => id === member.waitsForId);
  const since = (atMs: number | null): number => (atMs === null ? 0 : Math.max(1, Math.round(now - atMs)));
  return LadderMember.create({
    id: member.id,
    name: member.name,
    role: member.role,
    peerUrls: [...member.peerUrls],
    clientUrls: [...record.clientUrls],
    isLeader: member.id === view.leaderId,
    started: member.answers ? member.started : hasRun(member),
    answers: member.answers,
    match: member.match,
    lag: Math.max(0, view.lastIndex - member.match),
    replication: member.replication,
    snapshotSent: snapshot?.sentBytes ?? 0,
    snapshotSize: snapshot?.totalBytes ?? 0,
    silentMs: since(track.silentSinceMs),
    ...(member.slowByMs ? { slow: true } : {}),
    // A voter that is late in time is `slow` instead.
    closeMs: member.role === 'voter' || isInSync(view, member) ? since(track.closeSinceMs) : 0,
    ...(awaited && { waitsFor: awaited.name || formatId(awaited.id) }),
    lastRoundMs: Math.round(track.lastRoundMs ?? 0),
    zone: member.zone,
    promotion: member.promotion,
    promotionTriggers: triggerNames(member.triggers),
    origin: member.origin,
    draining: member.draining,
    registration: record.registration,
    hold,
    replaces: member.replaces,
    recovering: member.recovering,
    minProtocol: protocol?.min ?? 0,
    maxProtocol: protocol?.max ?? 0,
    ...(protocol && { release: protocol.release ?? FIRST_RELEASE }),
    pinned: member.pinned,
    verdict: member.role === 'reader' ? undefined : verdictMessage(view, member),
    fault: member.fault ?? '',
    alarms: view.alarms
      .filter(({ memberId }) => memberId === member.id)
      .map(({ alarm }) => alarm)
      .join(),
  });
}

function triggerNames(triggers: Partial<PromoteTriggers>): string[] {
  return (['join', 'size', 'failover'] as const).filter((name) => triggers[name] === true);
}

/** Why the plan does not change this member; empty if nothing is held back. */
export function holdOf({ holds }: Plan, memberId: number): string {
  return holds.find((hold) => hold.memberId === memberId)?.text ?? '';
}

export function actionMessage(action: Action, view: ClusterView): PlannedAction {
  const names = new Map(view.members.map(({ id, name }) => [id, name]));
  const registrations = 'registrationIds' in action ? action.registrationIds : [];
  const registration = 'registrationId' in action ? action.registrationId : (registrations[0] ?? 0);
  return PlannedAction.create({
    type: action.type,
    text: action.text,
    members: membersOf(action).map((id) => ({ id, name: names.get(id) ?? '' })),
    registration: registration === 0 ? '' : formatId(registration),
  });
}

function membersOf(action: Action): readonly number[] {
  switch (action.type) {
    case 'promote':
    case 'remove':
      return action.memberIds;
    case 'swap':
      return [action.promoteId, action.demoteId];
    case 'transfer-leadership':
      return [action.toId];
    case 'alarm':
      return [action.memberId];
    default:
      return [];
  }
}

export function holdMessage(hold: Hold, nowMs: number): PlanHold {
  const { memberId, registrationId, reason, text, untilMs } = hold;
  const waitMs = untilMs === null ? 0 : Math.max(1, Math.ceil(untilMs - nowMs));
  return { memberId, reason, text, waitMs, registration: registrationId === 0 ? '' : formatId(registrationId) };
}

export function decisionMessage(decision: LoggedDecision): DecisionMessage {
  return DecisionMessage.create(decision);
}

export function standbyMessage(view: ClusterView, standby: StandbyView, nowMs: number): StandbyEntry {
  const { reservation, protocol } = standby;
  return StandbyEntry.create({
    registration: formatId(standby.registrationId),
    name: standby.name,
    peerUrls: [...standby.peerUrls],
    clientUrls: [...standby.clientUrls],
    zone: standby.zone,
    standbyOnly: standby.standbyOnly,
    minProtocol: protocol?.min ?? 0,
    maxProtocol: protocol?.max ?? 0,
    release: protocol?.release,
    connected: standby.connected,
    silentMs: standby.connected ? 0 : Math.max(1, Math.round(nowMs - standby.lastSeenMs)),
    reserved: reservation !== null,
    reservedFor: reservation?.forMemberId ?? 0,
    purpose: reservation?.purpose ?? '',
    drained: standby.drained,
    failedActivations: standby.failedActivations,
    untrusted: standby.untrusted,
    verdict: verdictMessage(view, standby),
  });
}

function verdictMessage(view: ClusterView, machine: MemberView | StandbyView): MachineVerdict {
  const { state, reasons, checkedAtMs } = verdictOf(view, machine);
  return { state, reasons: [...reasons], ageMs: ageOf(checkedAtMs) };
}

export function ageOf(atMs: number | null): number | undefined {
  return atMs === null ? undefined : Math.max(0, Math.round(performance.now() - atMs));
}

/** The time until the next check; 0 if only an event causes one. */
export function waitOf({ nextCheckAtMs }: Plan, nowMs: number): number {
  return nextCheckAtMs === null ? 0 : Math.max(1, Math.ceil(nextCheckAtMs - nowMs));
}

export type AddLadderMethod = <I extends object, O extends object>(
  method: MethodDescriptor<I, O, 'unary'>,
  handler: (request: I, call: Call) => Promise<O>,
  idempotent?: boolean,
) => void;
