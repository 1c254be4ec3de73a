/**
 * The events that a leader records: its election, its decisions, members that become unreachable or answer again, and
 * the alarms of the store. Every member follows the last two in its tables, so a new leader repeats none. Only a
 * leader hears from standbys, so each new one reports those that it misses.
 */

import type { LoggedDecision } from '@understudy/cluster/internal/ladder';
import { nameById, ownFault, repeat } from '@understudy/cluster/internal/machine';
import { describeFault, type MemberView, type StandbyView } from '@understudy/membership';
import type { ReplicatedState } from '@understudy/state-machine';
import type { Ladder } from '../../ladder/ladder.js';
import { describeStandbys, RECONNECT_MS, unreachableStandbys } from '../../ladder/standby-outages.js';
import { storeAlarms } from '../../member/health/problems.js';
import type { Member } from '../../member/member.js';
import type { EventRecorder, NewEvent } from './event-recorder.js';

const ALARM_CHECK_MS = 250;

export function recordLeaderEvents(member: Member, { executor }: Ladder, recorder: EventRecorder): void {
  const { node, state } = member;
  const record = (events: readonly NewEvent[]): void => {
    // Until a leader has applied an entry of its term, it may be replaying what has been recorded.
    if (node.isLeader && state.applied.term === node.term) for (const event of events) void recorder.record(event);
  };
  executor.decisions.onDecision = (decision) => void recorder.record(decisionEvent(decision));
  followElections(member, recorder);
  const silences = followOutages(state, () => (node.isLeader ? executor.view().members : []));
  state.on('ladder', () => record(silences()));
  const stalls = followOwnStalls(member);
  const alarms = followAlarms(member);
  repeat(member, Math.max(ALARM_CHECK_MS, member.config.heartbeatIntervalMs), () => record([...alarms(), ...stalls()]));
  const standbys = followStandbys();
  repeat(member, RECONNECT_MS, () => {
    const seen = node.isLeader && state.standbys.size > 0 ? executor.view().standbys : [];
    record(standbys(seen, performance.now()));
  });
}

function decisionEvent({ type, text, outcome, detail, term, alarm }: LoggedDecision): NewEvent {
  if (alarm === undefined || outcome !== 'done') return { kind: 'decision', type, text, outcome, detail, term };
  return { kind: 'alarm', type: alarm.alarm, text, outcome: alarm.raised ? 'raised' : 'cleared', term };
}

function followElections({ id, node, state, config }: Member, recorder: EventRecorder): void {
  let lastLeader = 0;
  let lastTerm = 0;
  const look = (): void => {
    if (node.isLeader && node.term !== lastTerm) {
      lastTerm = node.term;
      const after = lastLeader === 0 || lastLeader === id ? '' : `, after ${nameById(state, lastLeader)}`;
      const text = `${config.name} leads in term ${node.term}${after}`;
      void recorder.record({ kind: 'election', type: 'elected', text });
    }
    lastLeader = node.leader || lastLeader;
  };
  node.on('leader-change', look);
  look();
}

/** The returned function gives the changes since its last call. `seen` are the members as this leader sees them now. */
function followOutages(state: ReplicatedState, seen: () => readonly MemberView[]): () => NewEvent[] {
  const hasStarted = (id: number): boolean => (state.members.get(id)?.directoryId ?? '') !== '';
  const quiet = (): number[] =>
    state.ladder.silences.flatMap(({ id, quietForMs }) => (quietForMs !== null && hasStarted(id) ? [id] : []));
  const event = (id: number, type: string, text: string): NewEvent => {
    return { kind: 'health', type, text: `${nameById(state, id)} ${text}` };
  };
  let silences = state.ladder.silences;
  let down = quiet();
  return () => {
    if (state.ladder.silences === silences) return [];
    silences = state.ladder.silences;
    const members = new Map(seen().map((member) => [member.id, member]));
    const before = down;
    // A member that was only slow to start answers by the time that its outage is in the log.
    down = quiet().filter((id) => before.includes(id) || members.get(id)?.answers !== true);
    const fallen = down.filter((id) => !before.includes(id));
    const risen = before.filter((id) => !down.includes(id) && hasStarted(id));
    return [
      ...fallen.map((id) => {
        const fault = members.get(id)?.fault;
        return event(id, 'silent', fault == null ? 'is down' : describeFault(fault));
      }),
      ...risen.map((id) => event(id, 'answers', 'answers again')),
    ];
  };
}

/** A leader stays with a hung disk only if the others hang too. Then the events must not name those alone. */
function followOwnStalls({ node, config }: Member): () => NewEvent[] {
  let wasStalled = false;
  return () => {
    const isStalled = node.isLeader && ownFault(node) === 'disk-stalled';
    if (isStalled === wasStalled) return [];
    wasStalled = isStalled;
    const text = `${config.name} ${isStalled ? describeFault('disk-stalled') : 'writes again'}`;
    return [{ kind: 'health', type: isStalled ? 'silent' : 'answers', text }];
  };
}

/** The returned function gives the changes since its last call: one event for all standbys that changed alike. */
export function followStandbys(): (standbys: readonly StandbyView[], nowMs: number) => NewEvent[] {
  const event = (changed: readonly StandbyView[], type: string, state: string): NewEvent[] =>
    changed.length === 0 ? [] : [{ kind: 'health', type, text: describeStandbys(changed, state) }];
  let known = new Set<number>();
  return (standbys, nowMs) => {
    const down = unreachableStandbys(standbys, nowMs);
    const fallen = down.filter(({ registrationId }) => !known.has(registrationId));
    const risen = standbys.filter(({ registrationId, connected }) => connected && known.has(registrationId));
    known = new Set(down.map(({ registrationId }) => registrationId));
    return [...event(fallen, 'silent', 'unreachable'), ...event(risen, 'answers', 'reachable again')];
  };
}

/** The returned function gives the changes since its last call. */
function followAlarms(member: Member): () => NewEvent[] {
  let known = storeAlarms(member);
  return () => {
    const before = known;
    known = storeAlarms(member);
    const without = (all: typeof known, others: typeof known) =>
      all.filter(({ code, memberId }) => !others.some((other) => other.code === code && other.memberId === memberId));
    return [
      ...without(known, before).map(({ code: kind, text }) => {
        return { kind: 'alarm', type: kind, outcome: 'raised', text: `raise alarm ${kind}: ${text}` };
      }),
      ...without(before, known).map(({ code: kind, memberId }) => {
        return {
          kind: 'alarm',
          type: kind,
          outcome: 'cleared',
          text: `lower alarm ${kind} of ${nameById(member.state, memberId)}`,
        };
      }),
    ];
  };
}
