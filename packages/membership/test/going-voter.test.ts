import { describe, expect, it } from 'vitest';
import type { MemberView } from '../src/index.js';
import { type Changes, fateOf, voters } from './fate.js';
import { learner, NOW_MS, planned, STEADY, silentFor, standby, voter } from './views.js';

const DRAINED = { draining: true };
const DOWN = silentFor(1_000);
const BEHIND = { match: 0, track: { ...STEADY, closeSinceMs: null } };
const ONE = { activeSize: 1 };
const THREE = { activeSize: 3 };
const FIVE = { activeSize: 5 };

const leaves = (inMs: number, stops = false): Partial<MemberView> => ({
  leaving: { waitsUntilMs: NOW_MS + inMs, stops },
});

describe('a voter that is drained or replaced', () => {
  it.each<[string, MemberView[], string]>([
    ['the learner that was added for it', [learner(6, { replaces: 2, ...BEHIND })], 'n6'],
    ['its replacement, while that refetches its log', [voter(6, { replaces: 2, recovering: true })], 'n6'],
    ['any learner that catches up', [learner(6, BEHIND)], 'n6'],
    [
      'the older of two replacements',
      [voter(7, { replaces: 2, recovering: true }), learner(6, { replaces: 2, ...BEHIND })],
      'n6',
    ],
  ])('waits for %s', (_, comers, who) => {
    expect(fateOf(2, [...voters(5, { 2: DRAINED }), ...comers], FIVE)).toEqual([
      `replacing | n2 leaves when ${who} votes in its place`,
    ]);
  });

  it('waits for a standby that is reserved for it', () => {
    expect(fateOf(2, voters(5, { 2: DRAINED }), FIVE, { standbys: [standby(9)] })).toEqual([
      expect.stringMatching(/^reserve 9 drain 2 /),
      'replacing | n2 leaves when a standby votes in its place',
    ]);
  });

  it('does not wait for a learner that is assigned to another voter', () => {
    const members = [...voters(5, { 2: DRAINED, 3: DRAINED }), learner(6, BEHIND)];
    expect(planned(members, FIVE).does).toEqual(['remove 3 drained']);
  });

  it('is removed with a reason, and does not count against maxAutoRemovals', () => {
    expect(fateOf(2, voters(4, { 2: DRAINED }))).toEqual(['remove 2 drained | remove n2: it is drained']);
    expect(fateOf(2, voters(4, { 4: { replaces: 2 } }))).toEqual([
      'remove 2 replaced | remove n2: n4 votes in its place',
    ]);
  });

  it.each<[string, Changes, string]>([
    ['the leader goes last', { 1: DRAINED, 2: DRAINED }, 'remove 2 drained'],
    ['one that is down goes first', { 2: DRAINED, 3: { ...DRAINED, ...DOWN } }, 'remove 3 drained'],
  ])('is removed in order of priority: %s', (_, changes, does) => {
    expect(planned(voters(7, changes)).does).toEqual([does]);
  });

  it('gets the hold "next" if another removal goes first', () => {
    expect(fateOf(3, voters(5, { 2: DRAINED, 3: DRAINED }))).toEqual([
      'remove 2 drained | remove n2: it is drained',
      'next | remove n3: it is drained; another change goes first',
    ]);
  });
});

describe('with an activeSize of 1', () => {
  it.each<[string, Changes, string]>([
    ['two are drained', { 2: DRAINED, 3: DRAINED }, 'remove 2,3 drained | remove n2 and n3: they are drained'],
    ['one is drained', { 2: DRAINED }, 'remove 2,3 drained | remove n2 and n3: one is drained, and activeSize is 1'],
    ['two leave', { 2: leaves(0), 3: leaves(0) }, 'remove 2,3 left | remove n2 and n3: one voter is wanted'],
    ['one leaves', { 2: leaves(0) }, 'remove 2,3 left | remove n2 and n3: one voter is wanted'],
  ])('three voters become one in one step if %s', (_, changes, does) => {
    expect(fateOf(2, voters(3, changes), ONE)).toEqual([does]);
  });

  it('the reason mentions a drain only if one was requested', () => {
    expect(fateOf(2, voters(3, { 3: { replaces: 2 } }), ONE)).toEqual([
      'remove 2,3 drained | remove n2 and n3: one voter is wanted',
    ]);
  });

  it('a pinned voter is not removed together with another', () => {
    expect(planned(voters(3, { 2: leaves(0), 3: { pinned: true } }), ONE).does).toEqual(['remove 2 left']);
    expect(fateOf(2, voters(3, { 2: DRAINED, 3: { pinned: true } }), ONE)).toEqual([
      'two-voters | without n2 two voters would be left, and two stop when either fails; n3 stays too, since an ' +
        'operator promoted it. Drain that one, or remove n2 anyway',
    ]);
  });

  it.each([false, true])('a drained voter that is down is removed alone (another is pinned: %s)', (pinned) => {
    expect(planned(voters(3, { 2: { ...DRAINED, ...DOWN }, 3: { pinned } }), ONE).does).toEqual(['remove 2 drained']);
  });

  it('four voters lose one at a time', () => {
    expect(planned(voters(4, { 2: leaves(0), 3: leaves(0) }), ONE).does).toEqual(['remove 2 left']);
  });

  it('two drained voters stay if the third is down, and each hold gives the reason', () => {
    const { does, holds } = planned(voters(3, { 1: DRAINED, 2: DRAINED, 3: DOWN }), ONE);
    expect(does).toEqual([]);
    expect(holds).toEqual(expect.arrayContaining(['1 slack', '2 slack']));
  });
});

describe('a voter that leaves', () => {
  const WAITING = voters(3, { 3: leaves(15_000) });
  const GONE = 'remove 3 left | remove n3: it leaves';

  it('names its successor, and schedules the next check for waitsUntilMs', () => {
    const members = [...WAITING, learner(4, BEHIND)];
    expect(fateOf(3, members, THREE)).toEqual(['replacing for 15s | n3 leaves when n4 votes in its place']);
    expect(planned(members, THREE).full.nextCheckAtMs).toBe(NOW_MS + 15_000);
    const withDrained = [...voters(3, { 2: DRAINED, 3: leaves(15_000) }), learner(4, BEHIND), learner(5, BEHIND)];
    expect(planned(withDrained, THREE).full.nextCheckAtMs).toBe(NOW_MS + 15_000);
  });

  it('does not wait for the successor of another voter', () => {
    const members = [...voters(5, { 2: leaves(15_000), 3: leaves(15_000) }), learner(6, BEHIND)];
    expect(planned(members, FIVE).does).toEqual(['remove 3 left']);
  });

  it('gives an activated standby ten election timeouts to start', () => {
    const activated = (agoMs: number, started = false): MemberView[] => [
      ...WAITING,
      learner(4, { origin: 'automation', started, addedAtMs: NOW_MS - agoMs, ...silentFor(agoMs) }),
    ];
    expect(planned(activated(9_999), THREE)).toMatchObject({ does: [], full: { nextCheckAtMs: NOW_MS + 1 } });
    expect(fateOf(3, activated(10_000), THREE)).toEqual([GONE]);
    expect(fateOf(3, activated(1_000, true), THREE)).toEqual([GONE]);
  });

  it('gives a standby three election timeouts to reconnect', () => {
    const seen = (agoMs: number): string[] =>
      fateOf(3, WAITING, THREE, { standbys: [standby(9, { connected: false, lastSeenMs: NOW_MS - agoMs })] });
    expect(seen(2_999)).toContain('replacing for 15s | n3 leaves when a standby votes in its place');
    expect(seen(3_000)).toEqual([GONE]);
  });

  it('is removed even if all the others leave too', () => {
    expect(planned(voters(3, { 1: leaves(0), 2: leaves(0), 3: leaves(0) }), THREE).does).toEqual(['remove 2 left']);
  });
});

describe('a leaving voter that the quorum depends on', () => {
  const STAYS = 'slack | n3 stays: of the other voters, too few answer to be a quorum without it';
  const fate = (count: number, changes: Changes): string[] =>
    fateOf(3, voters(count, changes), { activeSize: count }).filter((line) => !line.startsWith('no-standby'));

  it('triggers the removal of an unreachable voter first, if its own machine stops regardless', () => {
    expect(fate(3, { 2: DOWN, 3: leaves(0, true) })).toEqual([
      'remove 2 left | remove n2: it is down, and with it the voters would have no quorum once n3 stops',
      'next | n3 leaves after the voters that are down',
    ]);
  });

  it.each<[string, Changes]>([
    ['its machine may keep running', { 2: DOWN, 3: leaves(0) }],
    ['its waitsUntilMs has not passed', { 2: DOWN, 3: leaves(1, true) }],
    ['no working voter would stay', { 1: leaves(0), 2: DOWN, 3: leaves(0, true) }],
    ['the other voter is only being sent a snapshot', { 2: { replication: 'snapshot' }, 3: leaves(0, true) }],
  ])('stays, and no other voter is removed, if %s', (_, changes) => {
    expect(fate(3, changes)).toEqual([STAYS]);
  });

  it('is the only case in which a voter that is down is removed first', () => {
    expect(fate(5, { 2: DOWN, 3: leaves(0, true) })).toEqual(['remove 3 left | remove n3: it leaves']);
  });
});

describe('a replica that is scaled away', () => {
  const scaledTo = (count: number) => ({ replicas: { count, maxVoters: 3 } });

  it('is removed at once if enough voters stay', () => {
    const members = voters(4, { 1: { ordinal: 0 }, 2: { ordinal: 1 }, 3: { ordinal: 2 }, 4: { ordinal: 3 } });
    expect(fateOf(4, members, THREE, scaledTo(3))).toEqual(['remove 4 left | remove n4: the replicas are scaled to 3']);
  });

  it('waits indefinitely for a remaining replica to succeed it, even if none is available', () => {
    const members = voters(3, { 1: { ordinal: 0 }, 2: { ordinal: 1 }, 3: { ordinal: 3 } });
    expect(fateOf(3, members, THREE, scaledTo(3))).toContain(
      'replacing | n3 leaves when one of the replicas that stay votes in its place',
    );
  });

  it('is kept until one of the remaining replicas is a voter, unless it is down', () => {
    const away = { 1: { ordinal: 1 }, 2: { ordinal: 2 }, 3: { ordinal: 3 } };
    expect(fateOf(3, voters(3, away), ONE, scaledTo(1))).toEqual([
      'replacing | n3 leaves when one of the replicas that stay votes',
    ]);
    expect(planned(voters(3, { ...away, 3: { ordinal: 3, ...DOWN } }), ONE, scaledTo(1)).does).toEqual([
      'remove 3 left',
    ]);
  });
});
