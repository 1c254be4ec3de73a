import { describe, expect, it } from 'vitest';
import type { MemberView, Policy } from '../src/index.js';
import { type Changes, fateOf, voters } from './fate.js';
import { learner, NOW_MS, planned, STEADY, silentFor, voter } from './views.js';

const THREE = { activeSize: 3 };
const OWN = { origin: 'automation' } as const;
const SWAPPED_OUT = { ...OWN, triggers: { join: false } } as const;
const BEHIND = { match: 0, track: { ...STEADY, closeSinceMs: null } };

describe('a learner is removed', () => {
  it.each<[string, Partial<MemberView>, string]>([
    ['it leaves', { leaving: { waitsUntilMs: NOW_MS + 15_000, stops: false } }, 'left | remove n4: it leaves'],
    ['it is drained', { draining: true }, 'drained | remove n4: it is drained'],
    [
      'it has lost its data',
      { lost: true, ...silentFor(1_000) },
      'lost, counted | remove n4: its machine is back without its data',
    ],
    [
      'the automation added it, and it never started',
      { ...OWN, started: false, ...silentFor(360_000) },
      'never-started | remove n4: it has not started for 6m',
    ],
    [
      'the automation added it, and it is stuck',
      { ...OWN, ...silentFor(360_000) },
      'stalled | remove n4: it has made no progress for 6m',
    ],
    [
      'the automation added it, and its first copy is stuck',
      { ...OWN, ...BEHIND, started: false, track: { ...BEHIND.track, progressAtMs: NOW_MS - 360_000 } },
      'stalled, counted | remove n4: it has made no progress for 6m',
    ],
    ['the automation added it in vain', OWN, 'surplus | remove n4: no voter is missing any more'],
    ['it has lost its vote in a swap', SWAPPED_OUT, 'surplus, counted | remove n4: no voter is missing any more'],
    ['it is a replica that is not needed', { ordinal: 3 }, 'surplus | remove n4: no voter is missing any more'],
  ])('if %s', (_, how, fate) => {
    expect(fateOf(4, [...voters(3), learner(4, how)], THREE)).toEqual([`remove 4 ${fate}`]);
  });

  it('if its replacement votes', () => {
    expect(fateOf(4, [...voters(3, { 3: { replaces: 4 } }), learner(4)], THREE)).toEqual([
      'remove 4 replaced | remove n4: n3 votes in its place',
    ]);
  });

  it('in id order, with readers in the same sequence', () => {
    const drained = [learner(5, { draining: true }), voter(4, { role: 'reader', draining: true })];
    expect(planned([...voters(3), ...drained], THREE)).toMatchObject({ does: ['remove 4 drained'], holds: ['5 next'] });
  });

  it('beyond maxAutoRemovals only if an operator asked for it', () => {
    const removals = [{ atMs: NOW_MS - 60_000, memberIds: [9] }];
    const held = planned([...voters(3), learner(4, SWAPPED_OUT)], THREE, { removals });
    expect(held).toMatchObject({ does: [], holds: ['4 removal-limit', '4 size'] });
    const asked = planned([...voters(3), learner(4, { draining: true })], THREE, { removals });
    expect(asked.does).toEqual(['remove 4 drained']);
  });
});

describe('a replaced voter that stays down', () => {
  const removals = [{ atMs: NOW_MS - 1_000, memberIds: [99] }];
  const dead = (id: number, minutes: number, rest: Partial<MemberView> = {}): MemberView =>
    learner(id, { ...OWN, triggers: { join: false }, ...silentFor(minutes * 60_000), ...rest });
  const removalsOf = (learners: MemberView[], given: Partial<Policy> = {}) => {
    const alarms = learners.map(({ id }) => ({ alarm: 'stalled', memberId: id }) as const);
    const { full } = planned([...voters(3), ...learners], { ...THREE, ...given }, { removals, alarms });
    return full.actions.filter(({ type }) => type === 'remove');
  };

  it.each([
    ['once no voter is missing', dead(4, 1)],
    ['after removeDelay if it has a zone', dead(4, 30, { zone: 'c' })],
    ['after removeDelay if an operator added it', dead(4, 30, { origin: 'operator' })],
  ])('is removed %s, regardless of maxAutoRemovals unless that is 0', (_, member) => {
    expect(removalsOf([member])).toMatchObject([{ memberIds: [4], automatic: false }]);
    expect(removalsOf([member], { maxAutoRemovals: 0 })).toEqual([]);
  });

  it('is kept in case its zone returns, until there are as many later replacements as voters', () => {
    const inZone = (...ages: number[]) => ages.map((minutes, at) => dead(4 + at, minutes, { zone: 'c' }));
    expect(removalsOf(inZone(27, 28, 29))).toEqual([]);
    expect(removalsOf(inZone(1, 2, 3, 4))).toMatchObject([{ memberIds: [7], automatic: false }]);
  });
});

describe('a learner that the automation added', () => {
  const JUST_BACK = { track: { ...STEADY, silentSinceMs: NOW_MS - 5_000 } };

  it.each<[string, Changes, Partial<Policy>, string[]]>([
    ['activeSize is auto', {}, {}, ['4 size']],
    ['a voter has only just come back', { 3: JUST_BACK }, THREE, ['4 size', '4 spare']],
  ])('is kept while %s', (_, changes, given, holds) => {
    expect(planned([...voters(3, changes), learner(4, OWN)], given)).toMatchObject({ does: [], holds });
  });

  it('is not surplus until a drained voter is gone', () => {
    expect(planned([...voters(4, { 4: { draining: true } }), learner(5, OWN)], THREE)).toMatchObject({
      does: ['remove 4 drained'],
      holds: ['5 size'],
    });
  });

  it('has a hold with its removal time only while it is unreachable', () => {
    expect(fateOf(4, [...voters(3), learner(4, { ...OWN, ...silentFor(60_000) })])).toContain(
      'silent-delay for 4m | n4 has been unreachable for 1m; after 5m without progress, it is removed',
    );
    expect(planned([...voters(3), learner(4, { ...OWN, ...BEHIND })]).holds).toEqual(['4 lagging']);
  });
});

describe('an operator’s learner or reader', () => {
  it.each<[string, Partial<MemberView>]>([
    ['is a reader', { role: 'reader' }],
    ['is promoted by command only', { promotion: 'manual' }],
    ['is silent', silentFor(60_000)],
  ])('does not become a standby like other replicas if it %s', (_, how) => {
    expect(planned([...voters(3), learner(4, { ordinal: 3, ...how })], THREE).does).toEqual([]);
  });

  it('is removed after removeDelay, and after an alarm of its own', () => {
    const fate = (silentMs: number, alarmedId: number): string[] => {
      const reader = voter(4, { role: 'reader', ...silentFor(silentMs) });
      return fateOf(4, [...voters(3), reader], THREE, { alarms: [{ alarm: 'stalled', memberId: alarmedId }] });
    };
    expect(fate(600_000, 4)).toEqual([
      'silent-delay for 20m | n4 has been unreachable for 10m; after 30m, it is removed',
    ]);
    expect(fate(1_800_000, 9)).toEqual([
      'silent-delay | n4 has been unreachable for 30m; it is removed next, after an alarm',
    ]);
    expect(fate(1_800_000, 4)).toEqual(['remove 4 silent, counted | remove n4: it has been unreachable for 30m']);
  });
});
