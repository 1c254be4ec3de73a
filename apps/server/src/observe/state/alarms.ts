/** The alarms of the store and of the automation, each with what to do about it. */
import type { AlarmKind } from '@understudy/membership';
import type { ClusterAlarm, LadderMember } from '@understudy/protocol';
import type { ReplicatedState } from '@understudy/state-machine';
import { nameOfAlarm } from '../../services/alarm-text.js';
import { nameById } from './member-name.js';

type Words = readonly [meaning: string, advice: string];

const WORDS: Readonly<Record<string, Words>> = {
  NOSPACE: [
    'has found the store full, so writes are refused',
    'Delete keys, then run "ctl compact REVISION", "ctl defrag --cluster" and "ctl alarm disarm".',
  ],
  CORRUPT: ['has other data than the rest', 'Replace this member, then run "ctl alarm disarm".'],
  flapping: ['falls silent again and again', 'Check its network and its load, or drain it.'],
  'no-replacement': [
    'is down, and no machine can take its place',
    'Start it again, or start a standby: a new machine with --join.',
  ],
  stalled: ['makes no progress', 'Check its disk and its network, or remove it.'],
  'never-started': ['was added and has not started', 'Start its machine, or remove it.'],
  'cannot-write': ['cannot write', 'Read its log, and free or replace its disk.'],
  'vote-lost': ['never votes again', 'Remove it, and let its machine join with an empty data directory.'],
} satisfies Record<AlarmKind | 'NOSPACE' | 'CORRUPT', Words>;

/** `members` have the alarms of the automation, which only the leader knows. */
export function alarmsOf(state: ReplicatedState, members: readonly LadderMember[] = []): ClusterAlarm[] {
  const alarm = (kind: string, memberId: number): ClusterAlarm => {
    const [meaning, advice] = WORDS[kind] ?? [`has the alarm ${kind}`, ''];
    return { kind, memberId, text: `${nameById(state, memberId)} ${meaning}`, advice };
  };
  return [
    ...state.mvcc.alarms.list().map(({ type, memberId }) => alarm(nameOfAlarm(type), memberId)),
    ...members.flatMap(({ id, alarms }) => (alarms ? alarms.split(',').map((kind) => alarm(kind, id)) : [])),
  ];
}
