import { describe, expect, it } from 'vitest';
import type { MemberView, RaisedAlarm } from '../src/index.js';
import { learner, NOW_MS, planned, STEADY, silentFor, standby, voter } from './views.js';
import { actionTexts, n } from './wording.js';

const PAIR = [voter(1), voter(2)];
const TRIO = [...PAIR, voter(3)];
const STALLED = silentFor(300_000);
const FLAPPING = { track: { ...STEADY, falls: [NOW_MS - 50_000, NOW_MS - 40_000, NOW_MS - 30_000] } };

describe('an alarm', () => {
  it.each<[string, string, MemberView]>([
    ['flapping', 'keeps becoming unreachable', voter(4, FLAPPING)],
    ['no-replacement', 'is down, and nobody can take its place', voter(4, STALLED)],
    ['stalled', 'makes no progress', learner(4, STALLED)],
    ['never-started', 'was added and has not started', learner(4, { ...STALLED, started: false })],
    ['cannot-write', 'cannot write', learner(4, { ...silentFor(1_000), fault: 'disk-full' })],
    ['vote-lost', 'never votes again', learner(4, { ...silentFor(1_000), fault: 'vote-lost' })],
  ])('%s, and no other, is raised for a member that %s', (alarm, words, member) => {
    expect(actionTexts(planned([...TRIO, member]).full)).toEqual([`raise alarm ${alarm}: ${n(4)} ${words}`]);
  });

  it('is cleared when its cause or its member is gone', () => {
    const alarms = [3, 9].map((memberId): RaisedAlarm => ({ alarm: 'stalled', memberId }));
    expect(actionTexts(planned(TRIO, {}, { alarms }).full)).toEqual([
      `lower alarm stalled of ${n(3)}`,
      'lower alarm stalled of member 0000000000000009',
    ]);
  });

  it.each([0, 1])('is not raised for past outages of the leader, with %i standbys', (count) => {
    const standbys = [standby(9)].slice(0, count);
    expect(planned([voter(1, FLAPPING), voter(2), voter(3)], { activeSize: 3 }, { standbys }).alarms).toEqual([]);
  });

  it('is raised at removeDelay, if that precedes learnerStall, only for an operator-added learner', () => {
    const silent = silentFor(60_000);
    const members = [...TRIO, learner(4, silent), learner(5, { ...silent, origin: 'automation' })];
    expect(planned(members, { removeDelayMs: 60_000 }).alarms).toEqual(['raise stalled 4']);
  });

  it('is sorted in the plan by member, then by kind', () => {
    const members = [learner(5, { ...STALLED, fault: 'disk-full' }), learner(4, STALLED), ...TRIO];
    const alarms: RaisedAlarm[] = [
      { alarm: 'vote-lost', memberId: 5 },
      { alarm: 'flapping', memberId: 5 },
      { alarm: 'flapping', memberId: 2 },
    ];
    expect(planned(members, {}, { alarms }).alarms).toEqual([
      'lower flapping 2',
      'raise stalled 4',
      'raise cannot-write 5',
      'lower flapping 5',
      'raise stalled 5',
      'lower vote-lost 5',
    ]);
  });
});
