/**
 * Compares the alarms that the view calls for with those that are raised, and plans to raise or lower the difference.
 */

import type { Policy } from '../policy/policy.js';
import { hasNeverStarted, removalDueAt, stallDueAt } from '../rules/down-time.js';
import { flappingUntil } from '../rules/flapping.js';
import type { AlarmKind } from '../view/alarm.js';
import { describeMember, findMember, isAutomations, MemberRole, type MemberView } from '../view/cluster-view.js';
import type { MemberFault } from '../view/fault.js';
import type { AlarmAction } from './action.js';
import type { Need } from './need.js';
import type { Situation } from './situation.js';
import { reconnectDueAt, whyIneligible } from './standby-choice.js';
import { stamp } from './step.js';

const MEANING: Readonly<Record<AlarmKind, string>> = {
  flapping: 'keeps becoming unreachable',
  'no-replacement': 'is down, and nobody can take its place',
  stalled: 'makes no progress',
  'never-started': 'was added and has not started',
  'cannot-write': 'cannot write',
  'vote-lost': 'never votes again',
};

const ALARM_OF_FAULT: Readonly<Record<MemberFault, AlarmKind>> = {
  'disk-stalled': 'cannot-write',
  'disk-full': 'cannot-write',
  'disk-failed': 'cannot-write',
  // The cause may be its link as well as its disk.
  'not-acknowledging': 'stalled',
  'vote-lost': 'vote-lost',
};

/** `unmet`: needs that no learner and no standby can meet. */
export function planAlarms(situation: Situation, unmet: readonly Need[]): AlarmAction[] {
  const causes = new Map<string, { readonly alarm: AlarmKind; readonly memberId: number }>();
  const raise = (alarm: AlarmKind, memberId: number): void => {
    causes.set(`${memberId} ${alarm}`, { alarm, memberId });
  };
  for (const member of situation.view.members) {
    for (const alarm of alarmsOf(situation, member)) raise(alarm, member.id);
    if (member.fault != null) raise(ALARM_OF_FAULT[member.fault], member.id);
  }
  const raised = new Set(situation.view.alarms.map(({ alarm, memberId }) => `${memberId} ${alarm}`));
  for (const { purpose, due, forMemberId } of unmet) {
    const voter = findMember(situation.view, forMemberId);
    if (purpose !== 'failover' || !due || voter === undefined) continue;
    // A slow voter is not down, a lost one is replaced by its own machine, and a flapping one has its alarm.
    if (voter.answers || voter.lost || causes.has(`${forMemberId} flapping`)) continue;
    if (raised.has(`${forMemberId} no-replacement`) || !isStandbyExpected(situation))
      raise('no-replacement', forMemberId);
  }
  const missing = [...causes].filter(([key]) => !raised.has(key)).map(([, cause]) => ({ ...cause, raised: true }));
  const over = situation.view.alarms
    .filter(({ alarm, memberId }) => !causes.has(`${memberId} ${alarm}`))
    .map(({ alarm, memberId }) => ({ alarm, memberId, raised: false }));
  return [...missing, ...over]
    .sort((a, b) => a.memberId - b.memberId || (a.alarm < b.alarm ? -1 : 1))
    .map((change) => ({ type: 'alarm', ...change, ...stamp(situation, describe(situation, change)) }));
}

/** A new leader has no connection to any standby at first. */
function isStandbyExpected({ view, nowMs }: Situation): boolean {
  return view.standbys.some(
    (one) =>
      !one.connected &&
      nowMs < reconnectDueAt(view, one) &&
      whyIneligible({ view }, { ...one, connected: true }) === undefined,
  );
}

function alarmsOf({ policy, nowMs, view }: Situation, member: MemberView): AlarmKind[] {
  if (member.id === view.leaderId) return [];
  const flapping: AlarmKind[] = flappingUntil(member, policy, nowMs) === null ? [] : ['flapping'];
  if (nowMs < alarmDueAt(member, policy)) return flapping;
  if (hasNeverStarted(member)) return [...flapping, 'never-started'];
  return member.role === MemberRole.Voter ? flapping : [...flapping, 'stalled'];
}

/** After `learnerStallMs` without progress, and always before an operator's learner is removed. */
function alarmDueAt(member: MemberView, policy: Policy): number {
  const removalMs = member.role === MemberRole.Voter || isAutomations(member) ? null : removalDueAt(member, policy);
  return Math.min(stallDueAt(member, policy), removalMs ?? Number.POSITIVE_INFINITY);
}

function describe(
  { view }: Situation,
  { alarm, memberId, raised }: { readonly alarm: AlarmKind; readonly memberId: number; readonly raised: boolean },
): string {
  const who = describeMember(findMember(view, memberId) ?? { id: memberId, name: '' });
  return raised ? `raise alarm ${alarm}: ${who} ${MEANING[alarm]}` : `lower alarm ${alarm} of ${who}`;
}
