import { describe, expect, it } from 'vitest';
import { HealthHistory, type Observation } from '../src/ladder/health-history.js';

const CONTEXT = { lastIndex: 100, promoteMaxLag: 10, stabilizationTimeMs: 1000, failoverAfterMs: 15_000 };

const sees = (id: number, answers: boolean, silentMs: number | null = 0): Observation => ({
  id,
  answers,
  silentMs,
  replication: 'replicate',
  match: 100,
  snapshot: null,
  recovering: false,
});

describe("the leader's history of its members' health", () => {
  it('dates an outage from the last answer, not from the observation that noticed it', () => {
    const history = new HealthHistory(1000);
    history.observe([sees(1, true)], CONTEXT, 0);
    history.observe([sees(1, false, 1100)], CONTEXT, 2000);
    history.observe([sees(1, false, 1300)], CONTEXT, 2200);
    expect(history.get(1)).toMatchObject({ quietSinceMs: 900, silentSinceMs: 900, falls: [900] });
  });

  it("does not count the wait behind another member's snapshot as a stall", () => {
    const history = new HealthHistory(1000);
    const empty = (id: number, answers: boolean): Observation => ({
      ...sees(id, answers),
      replication: 'probe',
      match: 0,
      waitsForId: id === 1 ? 0 : 1,
    });
    const observe = (sentBytes: number, nowMs: number): void => {
      const fed: Observation = { ...empty(1, true), replication: 'snapshot', snapshot: { sentBytes, totalBytes: 9 } };
      history.observe([fed, empty(2, true), empty(3, false)], CONTEXT, nowMs);
    };
    observe(1, 0);
    observe(2, 1000);
    observe(2, 2000);
    expect([1, 2, 3].map((id) => history.get(id)?.progressAtMs)).toEqual([1000, 2000, 0]);
  });

  it('counts a member that was unreachable from the first observation as down, but not as flapping', () => {
    const history = new HealthHistory(1000);
    expect(history.observe([sees(1, false, 1100)], CONTEXT, 2000)).toBe(true);
    expect(history.get(1)).toMatchObject({ quietSinceMs: 900, silentSinceMs: 900, falls: [] });
  });

  it('gives members time to answer a new leader; those that do not answer count as down since its election', () => {
    const history = new HealthHistory(1000);
    history.observe([sees(1, true), sees(2, true), sees(3, true)], CONTEXT, 0);
    history.restart(5000);
    expect(history.observe([sees(1, true), sees(2, false, null), sees(3, false, null)], CONTEXT, 5001)).toBe(false);
    expect({ hasObserved: history.hasObserved, record: history.takeRecord(5001) }).toEqual({
      hasObserved: false,
      record: null,
    });
    expect(history.observe([sees(1, true), sees(2, true), sees(3, false, null)], CONTEXT, 5200)).toBe(true);
    expect(history.hasObserved).toBe(true);
    expect(history.get(2)).toMatchObject({ quietSinceMs: null, silentSinceMs: null });
    expect(history.get(3)).toMatchObject({ quietSinceMs: 5000, silentSinceMs: 5000, falls: [] });
    // Added later, and not started: its outage begins now.
    history.observe([sees(1, true), sees(4, false, null)], CONTEXT, 9000);
    expect(history.get(4)).toMatchObject({ quietSinceMs: 9000 });
  });

  it('continues from the record in the log when this member begins to lead, on its own clock', () => {
    const first = new HealthHistory(1000);
    first.observe([sees(1, true), sees(2, true)], CONTEXT, 0);
    first.observe([sees(1, true), sees(2, false, 0)], CONTEXT, 5000);
    first.observe([sees(1, true), sees(2, false, 3000)], CONTEXT, 8000);
    const recorded = first.takeRecord(8000);
    expect(recorded).toEqual([{ id: 2, quietForMs: 3000, silentForMs: 3000, fallsAgoMs: [3000] }]);

    const next = new HealthHistory(1000);
    next.restore(recorded ?? [], 100_000);
    // Something else in the table has changed.
    next.restore(recorded ?? [], 100_500);
    next.restart(100_700);
    next.observe([sees(1, true), sees(2, false, null)], CONTEXT, 101_000);
    expect(next.get(2)).toMatchObject({ quietSinceMs: 97_000, silentSinceMs: 97_000 });
    expect(next.get(1)).toMatchObject({ silentSinceMs: null });
  });

  it('reports changes that a plan may depend on, but not the passing of time', () => {
    const history = new HealthHistory(1000);
    expect(history.observe([sees(1, true)], CONTEXT, 0)).toBe(true);
    history.observe([sees(1, true)], CONTEXT, 100);
    // Observations do not come at an even pace, and a round of catching up takes from one to the next.
    expect(history.observe([sees(1, true)], CONTEXT, 210)).toBe(false);
    expect(history.observe([sees(1, true)], CONTEXT, 290)).toBe(false);
    // A round that takes longer than an election timeout prevents a promotion, until a faster one.
    expect(history.observe([{ ...sees(1, true), match: 95 }], CONTEXT, 400)).toBe(false);
    expect(history.observe([sees(1, true)], CONTEXT, 1400)).toBe(true);
    expect(history.observe([sees(1, true)], CONTEXT, 1500)).toBe(true);
    expect(history.observe([{ ...sees(1, true), recovering: true }], CONTEXT, 1600)).toBe(true);
    expect(history.observe([sees(1, false, 50)], CONTEXT, 1700)).toBe(true);
    expect(history.observe([], CONTEXT, 1800)).toBe(true);
    expect(history.get(1)).toBeUndefined();
  });

  it('writes to the log rarely: when an outage begins or ends, again after a minute, never twice in two seconds', () => {
    const history = new HealthHistory(1000);
    history.observe([sees(1, true)], CONTEXT, 0);
    expect(history.takeRecord(0)).toBeNull();
    history.observe([sees(1, false, 0)], CONTEXT, 10_000);
    expect(history.takeRecord(10_000)).toHaveLength(1);
    expect(history.takeRecord(11_000)).toBeNull();
    const applied = [{ id: 1, quietForMs: 0, silentForMs: 0, fallsAgoMs: [0] }];
    history.restore(applied, 10_000);
    history.observe([sees(1, false, 5000)], CONTEXT, 15_000);
    expect(history.takeRecord(15_000)).toBeNull();
    expect(history.takeRecord(70_000)).toMatchObject([{ id: 1, silentForMs: 60_000 }]);
  });
});

it('does not date an outage from an answer of an earlier term', () => {
  const history = new HealthHistory(1000);
  history.restart(100_000);
  const down = { id: 2, answers: false, replication: 'probe', match: 0, silentMs: 60_000, recovering: false } as const;
  history.observe([down], CONTEXT, 100_500);
  expect(history.get(2)?.quietSinceMs).toBe(98_000);
});
