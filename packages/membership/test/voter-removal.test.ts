import { describe, expect, it } from 'vitest';
import type { MemberView } from '../src/index.js';
import { type Changes, fateOf, voters } from './fate.js';
import { LAST_INDEX, NOW_MS, planned, STEADY, silentFor } from './views.js';

const DRAINED = { draining: true };
const DOWN = silentFor(1_000);
const PINNED = { pinned: true };

describe('the failure tolerance blocks the removal of a voter', () => {
  it('if the other reachable voters would not form a quorum', () => {
    expect(fateOf(2, voters(5, { 2: DRAINED, 4: DOWN, 5: DOWN }))).toEqual([
      'slack | n2 stays: of the other voters, too few answer to be a quorum without it',
    ]);
  });

  it('that is drained, if the cluster would then survive no failure', () => {
    expect(fateOf(2, voters(5, { 2: DRAINED, 5: DOWN }))).toEqual([
      'slack | n2 stays: without it no other voter could fail; at least 1 must be able to',
    ]);
  });

  it('beyond activeSize, if the cluster would then survive fewer failures than activeSize implies', () => {
    expect(fateOf(6, voters(7, { 7: { ...PINNED, ...DOWN } }), { activeSize: 5 })).toEqual([
      'slack | n6 stays: without it only 1 other voter could fail; at least 2 must be able to',
    ]);
  });

  it('that is reachable, if two voters would remain, even with activeSize 2', () => {
    expect(fateOf(3, voters(3), { activeSize: 2 })).toEqual(['slack | n3 stays: without it no other voter could fail']);
  });

  it('unless the removal leaves the tolerance unchanged, however low', () => {
    expect(planned(voters(6, { 5: DOWN, 6: DOWN }), { activeSize: 5 }).does).toEqual(['remove 6 over-size']);
    expect(
      planned(voters(8, { 7: { ...PINNED, ...DOWN }, 8: { ...PINNED, ...DOWN } }), { activeSize: 5 }).does,
    ).toEqual(['remove 6 over-size']);
  });

  it('during a snapshot to another voter only if it is leaving', () => {
    const sent = { replication: 'snapshot' } as const;
    expect(planned(voters(4, { 2: sent, 3: sent, 4: DRAINED })).does).toEqual(['remove 4 drained']);
    const leaves = { leaving: { waitsUntilMs: NOW_MS, stops: false } };
    expect(planned(voters(4, { 2: sent, 3: sent, 4: leaves }), { activeSize: 3 }).does).toEqual([]);
    expect(planned(voters(3, { 2: sent, 3: { ...leaves, ...DOWN } }), { activeSize: 3 }).does).toEqual([
      'remove 3 left',
    ]);
  });
});

describe('to avoid a two-voter cluster, one of three voters is kept', () => {
  const TWO = 'two-voters | without n3 two voters would be left, and two stop when either fails';

  it.each<[string, Changes, string]>([
    ['drained', { 3: DRAINED }, `${TWO}; it leaves when another one votes`],
    ['replaced', { 2: { replaces: 3 } }, `${TWO}; it leaves when another one votes`],
    ['silent for longer than removeDelay', { 3: silentFor(3_600_000) }, TWO],
  ])('even if it is %s', (_, changes, held) => {
    expect(fateOf(3, voters(3, changes), { activeSize: 3 }).at(-1)).toBe(held);
  });
});

describe('a leader that is to be removed', () => {
  it('hands over to the voter with most of the log', () => {
    const members = voters(4, { 1: { match: LAST_INDEX - 1 }, 2: DRAINED });
    expect(fateOf(2, members, {}, { leaderId: 2 })).toEqual([
      'transfer to 3 | hand over to n3, since n2 leads and is to be removed',
    ]);
  });

  it('stays while no other voter replicates', () => {
    const probed = { replication: 'probe' } as const;
    expect(fateOf(1, voters(4, { 1: DRAINED, 2: probed, 3: probed, 4: probed }))).toEqual([
      'no-successor | n1 leads and is to be removed; no other voter answers and replicates',
    ]);
  });
});

describe('maxAutoRemovals', () => {
  const REMOVED = 'remove 4 silent, counted | remove n4: it has been unreachable for 30m';
  const waits = (who: string, most: number): string =>
    `the removal of ${who} waits: the automation removes at most ${most} in 5m (maxAutoRemovals, removalWindow)`;

  it.each<[number, number[], string]>([
    [1, [299], `removal-limit for 1s | ${waits('n4', 1)}`],
    [1, [300], REMOVED],
    [2, [60, 400], REMOVED],
    [2, [60, 240], `removal-limit for 1m | ${waits('n4', 2)}`],
    [2, [180, 60, 240], `removal-limit for 2m | ${waits('n4', 2)}`],
    [0, [], `removal-limit | ${waits('n4', 0)}`],
  ])('of %i, with removals %j seconds ago, decides if and when another is allowed', (most, ages, fate) => {
    const removals = ages.map((seconds) => ({ atMs: NOW_MS - seconds * 1_000, memberIds: [9] }));
    const members = voters(4, { 4: silentFor(1_800_000) });
    const lines = fateOf(4, members, { activeSize: 4, maxAutoRemovals: most }, { removals });
    expect(lines.filter((line) => !line.startsWith('no-standby'))).toEqual([fate]);
  });

  it('does not hold back a lower activeSize', () => {
    expect(planned(voters(4), { activeSize: 3, maxAutoRemovals: 0 }).does).toEqual(['remove 4 over-size']);
  });
});

describe('with more voters than activeSize', () => {
  const replica = (ordinal: number, zone = ''): Partial<MemberView> => ({ ordinal, zone });

  it.each<[string, Changes, number, string]>([
    ['the one furthest behind goes', { 2: { match: LAST_INDEX - 1 } }, 1, 'remove 2 over-size'],
    ['the leader stays, though it is the newest', {}, 4, 'remove 3 over-size'],
    [
      'the leader stays, though its zone is crowded',
      { 1: { zone: 'b' }, 2: { zone: 'c' }, 3: { zone: 'a' }, 4: { zone: 'a' } },
      4,
      'remove 3 over-size',
    ],
    [
      'the replica with the highest ordinal goes, though it leads',
      { 1: replica(0), 2: replica(3), 3: replica(1), 4: replica(2) },
      2,
      'transfer to 1',
    ],
    [
      'a replica in a crowded zone goes before a higher one',
      { 1: replica(0, 'a'), 2: replica(1, 'a'), 3: replica(2, 'b'), 4: replica(3, 'c') },
      1,
      'remove 2 over-size',
    ],
    ['one that is no replica goes first', { 1: replica(0), 3: replica(1), 4: replica(2) }, 1, 'remove 2 over-size'],
  ])('%s', (_, changes, leaderId, does) => {
    expect(planned(voters(4, changes), { activeSize: 3 }, { leaderId }).does).toEqual([does]);
  });

  it('of two voters, the follower is removed', () => {
    expect(planned(voters(2), { activeSize: 1 }, { leaderId: 2 }).does).toEqual(['remove 1 over-size']);
  });

  it('two are removed at once only from three to one', () => {
    expect(fateOf(3, voters(3), { activeSize: 1 })).toEqual([
      'remove 2,3 over-size | remove n3 and n2: there are 3 voters, and activeSize is 1',
    ]);
    expect(planned(voters(5), { activeSize: 3 }).does).toEqual(['remove 5 over-size']);
    expect(planned(voters(4, { 4: PINNED }), { activeSize: 1 }).does).toEqual(['remove 3 over-size']);
    expect(planned(voters(3, { 3: PINNED }), { activeSize: 1 })).toMatchObject({ does: [], holds: ['2 two-voters'] });
  });

  it('removing a replica does not count against maxAutoRemovals, and the text explains the size', () => {
    const members = voters(4, { 1: replica(0), 2: replica(1), 3: replica(2), 4: replica(3) });
    const text = 'remove 4 over-size | remove n4: there are 4 voters, and activeSize is 3 (it follows the replicas';
    expect(fateOf(4, members, { activeSize: 3 }, { replicas: { count: 4, maxVoters: 3 } })).toEqual([`${text})`]);
    expect(fateOf(4, members, { activeSize: 3 })).toEqual([`${text}, whose number is unknown now)`]);
  });
});

it('if all answer, a flapping voter is the one to be removed', () => {
  const falls = [50_000, 40_000, 30_000].map((agoMs) => NOW_MS - agoMs);
  const members = voters(4, { 2: { track: { ...STEADY, falls } } });
  expect(planned(members, { activeSize: 3 }).does).toEqual(['remove 2 over-size']);
});
