/**
 * The events that a leader records: its election, its decisions, members that fall silent or answer again, and the
 * alarms of the store. Every member follows the last two in its tables, so a new leader repeats none.
 */
import type { ReplicatedState } from '@understudy/state-machine';
import type { Decision, DecisionLog } from '../../ladder/decision-log.js';
import type { Member } from '../../member/member.js';
import { repeat } from '../../member/repeat.js';
import { alarmsOf } from '../state/alarms.js';
import { nameById } from '../state/member-name.js';
import type { EventRecorder, NewEvent } from './event-recorder.js';

const ALARM_CHECK_MS = 250;

export function recordLeaderEvents(member: Member, decisions: DecisionLog, recorder: EventRecorder): void {
  const { node, state } = member;
  const record = (events: readonly NewEvent[]): void => {
    // Until a leader has applied an entry of its term, it may be replaying what has been recorded.
    if (node.isLeader && state.applied.term === node.term) for (const event of events) void recorder.record(event);
  };
  decisions.onDecision = (decision) => void recorder.record(decisionEvent(decision));
  followElections(member, recorder);
  const silences = followSilences(state);
  state.on('ladder', () => record(silences()));
  const alarms = followAlarms(state);
  repeat(member, Math.max(ALARM_CHECK_MS, member.config.heartbeatIntervalMs), () => record(alarms()));
}

function decisionEvent({ type, text, outcome, detail, term }: Decision): NewEvent {
  const [, verb, alarm] = /^(raise|lower) alarm ([\w-]+)/.exec(text) ?? [];
  if (alarm === undefined || outcome !== 'done') return { kind: 'decision', type, text, outcome, detail, term };
  return { kind: 'alarm', type: alarm, text, outcome: verb === 'raise' ? 'raised' : 'cleared', term };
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

/** The returned function gives the changes since its last call. */
function followSilences(state: ReplicatedState): () => NewEvent[] {
  const hasStarted = (id: number): boolean => (state.members.get(id)?.directoryId ?? '') !== '';
  const quietNow = (): number[] =>
    state.ladder.silences.filter(({ quietForMs }) => quietForMs !== null).map(({ id }) => id);
  let silences = state.ladder.silences;
  let known = quietNow().filter(hasStarted);
  return () => {
    if (state.ladder.silences === silences) return [];
    silences = state.ladder.silences;
    const before = known;
    known = quietNow().filter(hasStarted);
    const event = (id: number, type: string, text: string): NewEvent => {
      return { kind: 'health', type, text: `${nameById(state, id)} ${text}` };
    };
    return [
      ...known.filter((id) => !before.includes(id)).map((id) => event(id, 'silent', 'is down')),
      ...before
        .filter((id) => !known.includes(id) && hasStarted(id))
        .map((id) => event(id, 'answers', 'answers again')),
    ];
  };
}

/** The returned function gives the changes since its last call. */
function followAlarms(state: ReplicatedState): () => NewEvent[] {
  let known = alarmsOf(state);
  return () => {
    const before = known;
    known = alarmsOf(state);
    const without = (all: typeof known, others: typeof known) =>
      all.filter(({ kind, memberId }) => !others.some((other) => other.kind === kind && other.memberId === memberId));
    return [
      ...without(known, before).map(({ kind, text }) => {
        return { kind: 'alarm', type: kind, outcome: 'raised', text: `raise alarm ${kind}: ${text}` };
      }),
      ...without(before, known).map(({ kind, memberId }) => {
        return {
          kind: 'alarm',
          type: kind,
          outcome: 'cleared',
          text: `lower alarm ${kind} of ${nameById(state, memberId)}`,
        };
      }),
    ];
  };
}
