import { expect, it } from 'vitest';
import type { MemberView } from '../src/index.js';
import { voters } from './fate.js';
import { learner, planned, STEADY, silentFor, standby } from './views.js';

const slowFor = (slowForMs: number): Partial<MemberView> => ({ slowByMs: 1500, track: { ...STEADY, slowForMs } });
const paced = (...writeRoundsMs: number[]): Partial<MemberView> => ({ track: { ...STEADY, writeRoundsMs } });
const SLOW = slowFor(15_000);
const FAST = paced(200, 200);

it('a voter that has been slow for failoverAfter is swapped with a fast learner', () => {
  expect(planned([...voters(3, { 3: slowFor(14_999) }), learner(4, FAST)], { activeSize: 3 }).does).toEqual([]);
  expect(planned([...voters(3, { 3: SLOW }), learner(4, FAST)], { activeSize: 3 }).does).toEqual(['swap 3 for 4']);
});

it.each<[string, Partial<MemberView>]>([
  ['has stored no write', paced()],
  ['is hardly faster', paced(800, 800)],
  ['was fast only once', paced(1200, 200)],
  ['cannot reach another voter', { ...FAST, unconnectedIds: [2] }],
  ['is not for failover', { ...FAST, triggers: { failover: false } }],
])('a slow voter stays, without an alarm, if the learner %s', (_, how) => {
  expect(planned([...voters(3, { 3: SLOW }), learner(4, how)], { activeSize: 3 })).toMatchObject({
    does: [],
    alarms: [],
  });
});

it('a slow leader is not swapped', () => {
  expect(planned([...voters(3, { 1: SLOW }), learner(4, FAST)], { activeSize: 3 }).does).toEqual([]);
});

it('the only standby is kept for an unreachable voter rather than a slow one', () => {
  const members = voters(5, { 3: SLOW, 5: silentFor(2000) });
  expect(planned(members, { activeSize: 5 }, { standbys: [standby(20)] }).does).toEqual(['reserve 20 failover 5']);
});

it('a vote moves back to a zone only when its learner is no longer slow', () => {
  const zoned = voters(3, { 1: { zone: 'a' }, 2: { zone: 'b' }, 3: { zone: 'b' } });
  const does = (how: Partial<MemberView>) =>
    planned([...zoned, learner(4, { ...how, zone: 'c' })], { activeSize: 3 }).does;
  expect([does(paced(1200)), does(FAST)]).toEqual([[], ['swap 3 for 4']]);
});
