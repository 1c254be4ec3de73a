import { describe, expect, it } from 'vitest';
import { plan } from '../src/index.js';
import { learner, NOW_MS, planned, policy, STEADY, silentFor, standby, view, voter } from './views.js';

const SILENT = silentFor(20_000);
const trio = (rest: Parameters<typeof voter>[1]) => [voter(1), voter(2), voter(3, rest)];

describe('a voter that becomes unreachable', () => {
  it('is swapped with a ready learner in one step after failoverAfter', () => {
    const given = { activeSize: 3 } as const;
    expect(planned([...trio(SILENT), learner(4)], given).does).toEqual(['swap 3 for 4']);
    const young = planned([...trio(silentFor(14_999)), learner(4)], given);
    expect(young.does).toEqual([]);
    expect(young.holds).toContain('3 suspect');
    expect(young.full.nextCheckAtMs).toBe(NOW_MS + 1);
  });

  it('is swapped while activeSize is auto too', () => {
    expect(planned([...trio(SILENT), learner(4, { triggers: { join: false } })]).does).toEqual(['swap 3 for 4']);
  });

  it('is swapped with a failover learner, which is promoted for no other purpose', () => {
    const node = learner(4, { promotion: 'failover' });
    expect(planned([...trio(SILENT), node], { activeSize: 3 }).does).toEqual(['swap 3 for 4']);
    expect(planned([voter(1), voter(2), node], { activeSize: 3 })).toMatchObject({
      does: [],
      holds: ['0 no-standby', '4 spare'],
    });
    expect(planned([...trio({}), node])).toMatchObject({ does: [], holds: ['4 spare'] });
  });

  it('waits for a learner that is catching up', () => {
    const behind = learner(4, { match: 0, track: { ...STEADY, closeSinceMs: null } });
    expect(planned([...trio(SILENT), behind], { activeSize: 3 })).toMatchObject({
      does: [],
      holds: ['3 replacing', '3 silent-delay', '4 lagging'],
    });
  });

  it('gets a standby instead of waiting for a learner that an operator added and that has not started', () => {
    const given = { activeSize: 3 } as const;
    const standbys = [standby(9)];
    const mistake = learner(4, { promotion: 'join', name: '', started: false, ...silentFor(20_000) });
    expect(planned([...trio(SILENT), mistake], given, { standbys }).does).toEqual(['reserve 9 failover 3']);
    const replacing = { ...mistake, replaces: 3 };
    expect(planned([...trio(SILENT), replacing], given, { standbys }).does).toEqual(['reserve 9 failover 3']);
    const justAdded = { ...mistake, ...silentFor(1_000) };
    expect(planned([...trio(SILENT), justAdded], given, { standbys }).does).toEqual([]);
  });

  it('waits for an activated standby that is slow to start', () => {
    const beginning = learner(4, { origin: 'automation', started: false, ...silentFor(20_000) });
    const { does, holds } = planned([...trio(SILENT), beginning], { activeSize: 3 }, { standbys: [standby(9)] });
    expect(does).toEqual([]);
    expect(holds).toContain('3 replacing');
  });

  describe('repeatedly', () => {
    const given = { activeSize: 3 } as const;
    const falls = [NOW_MS - 100_000, NOW_MS - 50_000, NOW_MS - 1_000];
    const flapping = { track: { ...STEADY, falls } };
    const away = silentFor(1_000, { falls });

    it('raises an alarm, and its standby is activated even while the voter is reachable', () => {
      const reservation = { token: 5, term: 7, purpose: 'failover', forMemberId: 3 } as const;
      expect(planned(trio(flapping), given, { standbys: [standby(9, { reservation })] })).toMatchObject({
        does: ['activate 9 failover 3'],
        alarms: ['raise flapping 3'],
      });
    });

    it('is replaced by a ready learner at its next outage, however short', () => {
      const { does, holds } = planned([...trio(flapping), learner(4)], given);
      expect({ does, holds }).toEqual({ does: [], holds: ['3 flapping', '4 suspect'] });
      expect(planned([...trio(away), learner(4)], given).does).toEqual(['swap 3 for 4']);
    });

    it('stays a learner and keeps its alarm until a whole window passes without an outage', () => {
      const alarms = [{ alarm: 'flapping', memberId: 3 }] as const;
      const swapped = [voter(1), voter(2), voter(4), learner(3, { ...flapping, origin: 'automation' })];
      const missing = view([...swapped.slice(0, 2), ...swapped.slice(3)], { alarms });
      const types = (atMs: number) => plan(missing, policy(given), atMs).actions.map(({ type }) => type);
      expect(planned(swapped, given, { alarms })).toMatchObject({ does: [], alarms: [] });
      expect(types(NOW_MS + 58_999)).toEqual([]);
      expect(types(NOW_MS + 59_000)).toEqual(['alarm', 'promote']);
    });
  });

  it('is not replaced before learnerStall if it never started, since it may be about to start', () => {
    const added = { started: false, pinned: true, ...silentFor(20_000) };
    const four = (addedAtMs: number) => [voter(1), voter(2), voter(3), voter(4, { ...added, addedAtMs })];
    const rest = { standbys: [standby(9)] };
    expect(planned([...four(NOW_MS - 20_000), learner(5)], { activeSize: 3 }, rest).does).toEqual([]);
    expect(planned([...four(NOW_MS - 300_000), learner(5)], { activeSize: 3 }, rest).does).toEqual(['swap 4 for 5']);
  });

  it('gets a standby if the learner assigned to it has little lag, but stays too slow for learnerStall', () => {
    const slow = (closeMs: number) =>
      learner(4, { track: { ...STEADY, lastRoundMs: null, closeSinceMs: NOW_MS - closeMs } });
    const rest = { standbys: [standby(9)] };
    expect(planned([...trio(SILENT), slow(299_999)], { activeSize: 3 }, rest).does).toEqual([]);
    expect(planned([...trio(SILENT), slow(300_000)], { activeSize: 3 }, rest).does).toEqual(['reserve 9 failover 3']);
  });

  it('gets the next standby soon if the activated one died before it started', () => {
    const dead = (silentMs: number) =>
      learner(4, { origin: 'automation', started: false, addedAtMs: NOW_MS - silentMs, ...silentFor(silentMs) });
    const rest = { standbys: [standby(9)] };
    expect(planned([...trio(SILENT), dead(24_999)], { activeSize: 3 }, rest).does).toEqual([]);
    expect(planned([...trio(SILENT), dead(25_000)], { activeSize: 3 }, rest).does).toEqual(['reserve 9 failover 3']);
  });

  it('makes the leader reserve a standby, and release it when the voter answers again', () => {
    const given = { activeSize: 3 } as const;
    expect(planned(trio(silentFor(500)), given, { standbys: [standby(9)] }).does).toEqual(['reserve 9 failover 3']);
    const reservation = { token: 5, term: 7, purpose: 'failover', forMemberId: 3 } as const;
    const standbys = [standby(9, { reservation })];
    expect(planned(trio(silentFor(500)), given, { standbys })).toMatchObject({ does: [] });
    expect(planned(trio({}), given, { standbys }).does).toEqual(['release 9']);
  });

  it('triggers the activation of its reserved standby, with the token of the reservation', () => {
    const reservation = { token: 5, term: 7, purpose: 'failover', forMemberId: 3 } as const;
    const { full } = planned(trio(SILENT), { activeSize: 3 }, { standbys: [standby(9, { reservation })] });
    expect(full.actions).toMatchObject([{ type: 'activate', registrationId: 9, token: 5, promotion: 'auto' }]);
  });

  it('raises an alarm if nothing can replace it, and clears it again', () => {
    const standbys = [standby(9, { standbyOnly: true })];
    expect(planned(trio(SILENT), { activeSize: 3 }, { standbys })).toMatchObject({
      alarms: ['raise no-replacement 3'],
      holds: ['3 no-standby', '3 silent-delay'],
    });
    const alarms = [{ alarm: 'no-replacement', memberId: 3 }] as const;
    expect(planned(trio({}), { activeSize: 3 }, { alarms }).alarms).toEqual(['lower no-replacement 3']);
  });

  it('is removed after failoverAfter if its machine is back without its data, even if it is one of three', () => {
    const lost = { ...SILENT, lost: true };
    expect(planned(trio(lost), { activeSize: 3 }).does).toEqual(['remove 3 lost']);
    expect(planned(trio({ ...silentFor(500), lost: true }), { activeSize: 3 })).toMatchObject({
      does: [],
      holds: expect.arrayContaining(['3 silent-delay']),
    });
    expect(planned(trio(lost)).does).toEqual(['size 3']);
    expect(planned(trio({ lost: true }), { activeSize: 3 }).does).toEqual([]);
    // Swapped out before, it is a learner, and as lost.
    const swapped = [voter(1), voter(2), voter(4), learner(3, lost)];
    expect(planned(swapped, { activeSize: 3 }).does).toEqual(['remove 3 lost']);
  });

  it('is removed after removeDelay if that leaves more than two, and activeSize is set', () => {
    const gone = silentFor(1_800_000);
    const five = [voter(1), voter(2), voter(3), voter(4), voter(5, gone)];
    expect(planned(five, { activeSize: 5 }).does).toEqual(['remove 5 silent']);
    expect(planned(five)).toMatchObject({ does: [], holds: ['5 no-standby', '5 size'] });
    expect(planned(trio(gone), { activeSize: 3 }).holds).toContain('3 two-voters');
    const removals = [{ atMs: NOW_MS - 1_000, memberIds: [6] }];
    const limited = planned(five, { activeSize: 5 }, { removals });
    expect(limited).toMatchObject({ does: [], holds: expect.arrayContaining(['5 removal-limit']) });
    expect(limited.full.nextCheckAtMs).toBe(NOW_MS + 299_000);
  });
});
