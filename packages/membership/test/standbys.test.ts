import { describe, expect, it } from 'vitest';
import { standbyCheckIntervalMs } from '../src/index.js';
import { learner, NOW_MS, planned, policy, silentFor, standby, voter } from './views.js';

const PAIR = [voter(1), voter(2)];
const RESERVED = { token: 5, term: 7, purpose: 'size', forMemberId: 0 } as const;

describe('standbys', () => {
  it('are reserved, then activated, while there are fewer voters than wanted', () => {
    const given = { activeSize: 3 } as const;
    expect(planned(PAIR, given, { standbys: [standby(9), standby(8)] }).does).toEqual(['reserve 8 size 0']);
    const standbys = [standby(9), standby(8, { reservation: RESERVED })];
    expect(planned(PAIR, given, { standbys }).does).toEqual(['activate 8 size 0']);
  });

  it('are not activated for a vacancy that a learner is about to fill', () => {
    const started = learner(3, { origin: 'automation', started: false, ...silentFor(2_000), addedAtMs: 998_000 });
    expect(planned([...PAIR, started], { activeSize: 3 }, { standbys: [standby(9)] }).does).toEqual([]);
  });

  it('lose a reservation of an earlier term, and may get another at once', () => {
    const standbys = [standby(9, { reservation: { ...RESERVED, term: 6 } })];
    expect(planned(PAIR, { activeSize: 3 }, { standbys }).does).toEqual(['release 9', 'reserve 9 size 0']);
  });

  it('are not used, and do not set activeSize, while they are untrusted', () => {
    const standbys = [standby(9, { untrusted: 'it has proved nothing' })];
    const { does, full } = planned(PAIR, { activeSize: 3 }, { standbys });
    expect([does, full.holds[0]?.text]).toEqual([[], expect.stringContaining('1 not approved')]);
    expect(planned(PAIR, { activeSize: 'auto' }, { standbys }).does).toEqual([]);
    const reserved = [standby(9, { untrusted: 'it has proved nothing', reservation: RESERVED })];
    expect(planned(PAIR, { activeSize: 3 }, { standbys: reserved }).does).toEqual(['release 9']);
  });

  it('are never used when they are standby-only, drained, disconnected or of another protocol', () => {
    const standbys = [
      standby(5, { standbyOnly: true }),
      standby(6, { drained: true }),
      standby(7, { connected: false }),
      standby(8, { protocol: { min: 2, max: 3 } }),
      standby(9, { protocol: null }),
    ];
    const { does, full } = planned(PAIR, { activeSize: 3 }, { standbys });
    expect(does).toEqual([]);
    expect(full.holds[0]?.text).toBe(
      'there are 2 voters, and activeSize is 3; no standby can be activated: 1 drained, 1 not connected, 2 of another protocol, 1 standby-only',
    );
  });

  it('are chosen from the zone with the fewest voters, and those with failed activations last', () => {
    const members = [voter(1, { zone: 'a' }), voter(2, { zone: 'b' })];
    const standbys = [
      standby(5, { zone: 'c', failedActivations: 1 }),
      standby(6, { zone: 'a' }),
      standby(7, { zone: 'c' }),
    ];
    expect(planned(members, { activeSize: 3 }, { standbys }).does).toEqual(['reserve 7 size 0']);
    expect(planned(members, { activeSize: 3, spreadBy: 'none' }, { standbys }).does).toEqual(['reserve 6 size 0']);
  });

  it('are not activated beyond maxLearners, nor for a trigger that is off', () => {
    const standbys = [standby(9, { reservation: RESERVED })];
    const manual = learner(3, { promotion: 'manual' });
    const full = planned([...PAIR, manual], { activeSize: 3, maxLearners: 1 }, { standbys });
    expect(full).toMatchObject({ does: [], holds: ['0 too-many-learners', '3 manual'] });
    const autoPromote = { join: true, size: false, failover: true };
    expect(planned(PAIR, { activeSize: 3, autoPromote }, { standbys })).toMatchObject({
      does: ['release 9'],
      holds: ['0 trigger-off'],
    });
  });

  it('are activated even if there are maxLearners unreachable learners', () => {
    const standbys = [standby(9, { reservation: RESERVED })];
    const dead = [11, 12, 13, 14].map((id) => learner(id, silentFor(60_000)));
    expect(planned([...PAIR, ...dead], { activeSize: 3 }, { standbys }).does).toEqual(['activate 9 size 0']);
  });

  it('are chosen so that no zone gets a majority of the voters, counting learners that are catching up', () => {
    const zones = ['a', 'b', 'c'];
    const trio = zones.map((zone, at) => voter(at + 1, { zone }));
    const standbys = [5, 6, 7, 8, 9, 10].map((id) => standby(id, { zone: id < 9 ? 'a' : (zones[id - 8] ?? '') }));
    const chosen = [5, 9, 10, 6].map((id) => `reserve ${id} size 0`);
    expect(planned(trio, { activeSize: 7 }, { standbys }).does).toEqual(chosen);
    const coming = [learner(11, { zone: 'a', match: 0 }), learner(12, { zone: 'a', match: 0 })];
    expect(planned([...trio, ...coming], { activeSize: 7 }, { standbys }).does).toEqual([
      'reserve 9 size 0',
      'reserve 10 size 0',
    ]);
  });

  it('are dropped after removeDelay without a report', () => {
    const standbys = [standby(8, { connected: false, lastSeenMs: 0 }), standby(9)];
    const trio = [...PAIR, voter(3)];
    expect(planned(trio, { activeSize: 3, removeDelayMs: 1_000_000 }, { standbys }).does).toEqual(['forget 8']);
    const later = planned(trio, { activeSize: 3, removeDelayMs: 1_000_001 }, { standbys });
    expect(later.does).toEqual([]);
    // Nothing else need happen until then.
    expect(later.full.nextCheckAtMs).toBe(1_000_001);
  });

  it('set activeSize to the number of voters when the first one registers', () => {
    const joining = learner(4, { promotion: 'join', match: 0, started: false });
    const standbys = [standby(9)];
    expect(planned([...PAIR, voter(3)], {}, { standbys }).does).toEqual(['size 3']);
    expect(planned([...PAIR, joining], {}, { standbys }).does).toEqual(['size 3']);
    expect(planned([...PAIR, voter(3)], { activeSize: 3 }, { standbys }).does).toEqual([]);
  });

  it('set activeSize to an odd number that includes draining voters; a drained standby does not set it', () => {
    const standbys = [standby(9)];
    expect(planned(PAIR, {}, { standbys }).does).toEqual(['size 3']);
    expect(planned(PAIR, {}, { standbys: [standby(9, { drained: true })] }).does).toEqual([]);
    const drained = voter(3, { draining: true });
    expect(planned([...PAIR, drained], {}, { standbys }).does).toContain('size 3');
    const successor = voter(4, { replaces: 3, origin: 'automation' });
    expect(planned([...PAIR, drained, successor], {}, { standbys }).does).toContain('size 3');
  });

  it('fix an activeSize whose origin the plan names, together with the voters that leave', () => {
    const members = [...PAIR, voter(3, { draining: true }), voter(4), learner(5)];
    const { full } = planned(members, { activeSize: 3, activeSizeBy: 'automation' });
    expect(full.holds.find(({ memberId }) => memberId === 5)?.text).toBe(
      'n5 (0000000000000005) is ready; no voter is missing: there are 4 voters (n3 (0000000000000003) to leave), ' +
        'and activeSize is 3 (it follows the voters that you add and remove)',
    );
  });

  it('report more often when reserved, and less often the more there are', () => {
    const rules = policy();
    expect(standbyCheckIntervalMs(standby(9), 1, rules)).toBe(5_000);
    expect(standbyCheckIntervalMs(standby(9), 10, rules)).toBe(5_000);
    expect(standbyCheckIntervalMs(standby(9), 200, rules)).toBe(100_000);
    expect(standbyCheckIntervalMs(standby(9), 10_000, rules)).toBe(600_000);
    expect(standbyCheckIntervalMs(standby(9, { reservation: RESERVED }), 10_000, rules)).toBe(1_000);
  });
});

it('delay the no-replacement alarm while a usable one may still be reconnecting to the leader', () => {
  const members = [voter(1), voter(2), voter(3, silentFor(60_000))];
  const after = (ms: number, standbyOnly = false) =>
    planned(
      members,
      { activeSize: 3 },
      { standbys: [standby(9, { connected: false, lastSeenMs: NOW_MS - ms, standbyOnly })] },
    );
  expect(after(4_000)).toMatchObject({ alarms: [], full: { nextCheckAtMs: NOW_MS + 6_000 } });
  expect(after(10_000).alarms).toEqual(['raise no-replacement 3']);
  expect(after(4_000, true).alarms).toEqual(['raise no-replacement 3']);
});
