/** `alarms` and `notes` of a state are views of its problems. */
import type { AlarmKind, Problem } from '@understudy/membership';
import type { ClusterState } from '@understudy/protocol';

type Alarm = AlarmKind | 'NOSPACE' | 'CORRUPT';

const ALARMS: Readonly<Record<Alarm, true>> = {
  NOSPACE: true,
  CORRUPT: true,
  flapping: true,
  'no-replacement': true,
  stalled: true,
  'never-started': true,
  'cannot-write': true,
  'vote-lost': true,
};

function isAlarm(code: string): code is Alarm {
  return Object.hasOwn(ALARMS, code);
}

export function problemFields(items: Problem[]): Pick<ClusterState, 'problems' | 'alarms' | 'notes'> {
  return {
    problems: { items },
    alarms: items
      .filter(({ code }) => isAlarm(code))
      .map(({ code, memberId, text, remedy }) => ({ kind: code, memberId, text, advice: remedy })),
    notes: items.filter(({ code }) => !isAlarm(code)).map(({ text }) => text),
  };
}
