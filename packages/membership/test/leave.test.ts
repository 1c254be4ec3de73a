import { describe, expect, it } from 'vitest';
import { checkLeave } from '../src/index.js';
import { comeToRest, type Fate, leavingCluster, votersOf } from './model/departures.js';
import { learner, NOW_MS, planned, policy, STEADY, silentFor, standby, view, voter } from './views.js';

const PATIENT = { leaving: { waitsUntilMs: NOW_MS + 15_000, stops: false } };
const IMPATIENT = { leaving: { waitsUntilMs: NOW_MS, stops: false } };
const THREE = { activeSize: 3 };

function everyFate(voters: number): Fate[][] {
  if (voters === 1) return [['stays'], ['leaves']];
  return everyFate(voters - 1).flatMap((fates) => (['stays', 'down', 'leaves'] as const).map((one) => [...fates, one]));
}

const count = (fates: readonly Fate[], fate: Fate): number => fates.filter((one) => one === fate).length;
const LED = [1, 2, 3, 4, 5].flatMap(everyFate).filter((fates) => count(fates, 'down') * 2 < fates.length);

describe('in every cluster of up to five voters that stay, leave or are down', { tags: 'campaign' }, () => {
  it('if none is down, all leaving voters but the last machine are removed, after spares replace them', () => {
    for (const fates of LED.filter((one) => count(one, 'down') === 0 && count(one, 'leaves') > 0)) {
      for (const spares of [0, 1, 2, 5]) {
        const { cluster, sizes } = comeToRest(leavingCluster(fates, spares, false));
        const left = cluster.view.members.filter(({ leaving }) => leaving != null).length;
        expect(left, `${fates} ${spares}`).toBe(count(fates, 'stays') + spares === 0 ? 1 : 0);
        if (spares === 5) expect(Math.min(...sizes), `${fates}`).toBe(fates.length);
      }
    }
  });

  it('an unreachable voter is never removed to unblock a leaving voter whose machine can keep running', () => {
    for (const fates of LED) {
      const { cluster } = comeToRest(leavingCluster(fates, 0, false));
      expect(votersOf(cluster.view).filter(({ answers }) => !answers)).toHaveLength(count(fates, 'down'));
    }
  });

  it('a quorum remains after the leaving machines stop, if one working voter stays', () => {
    for (const fates of LED.filter((one) => count(one, 'stays') > 0)) {
      for (const spares of [0, 1]) {
        const voters = votersOf(comeToRest(leavingCluster(fates, spares, true)).cluster.view);
        const running = voters.filter(({ answers, leaving }) => answers && leaving == null);
        expect(running.length * 2, `${fates} ${spares}`).toBeGreaterThan(voters.length);
      }
    }
  });
});

describe('a voter that leaves', () => {
  const lagging = learner(4, { match: 0, track: { ...STEADY, closeSinceMs: null } });

  it('sets activeSize, so that its machine can return as a voter', () => {
    expect(planned([voter(1), voter(2, PATIENT), voter(3, PATIENT)]).does[0]).toBe('size 3');
  });

  it('waits for a learner that is catching up, but not beyond waitsUntilMs', () => {
    expect(planned([voter(1), voter(2), voter(3, PATIENT), lagging], THREE).holds).toContain('3 replacing');
    expect(planned([voter(1), voter(2), voter(3, IMPATIENT), lagging], THREE).does).toEqual(['remove 3 left']);
  });

  it('waits neither for the stabilization time of its successor, nor for an unreachable successor', () => {
    const young = learner(4, { track: { ...STEADY, closeSinceMs: NOW_MS } });
    expect(planned([voter(1), voter(2), voter(3, PATIENT), young], THREE).does).toEqual(['promote 4']);
    const silent = learner(4, silentFor(2_000));
    expect(planned([voter(1), voter(2), voter(3, PATIENT), silent], THREE).does).toEqual(['remove 3 left']);
  });

  it('gives standbys a moment to find a new leader', () => {
    const seen = (agoMs: number) =>
      planned([voter(1), voter(2), voter(3, PATIENT)], THREE, {
        standbys: [standby(20, { connected: false, lastSeenMs: NOW_MS - agoMs })],
      });
    expect(seen(500).does).toEqual([]);
    expect(seen(500).full.nextCheckAtMs).toBe(NOW_MS + 2_500);
    expect(seen(5_000).does).toEqual(['remove 3 left']);
  });

  it('stays while writes would wait for a snapshot without it', () => {
    const members = [voter(1), voter(2, { replication: 'snapshot' }), voter(3, IMPATIENT)];
    expect(planned(members, THREE).holds).toContain('3 slack');
  });

  it('is refused only if it is the last machine', () => {
    const check = (members: Parameters<typeof view>[0], standbys = [] as ReturnType<typeof standby>[]) =>
      checkLeave(view(members, { standbys }), 1, policy(), NOW_MS);
    expect(check([voter(1)])).toMatchObject({ reason: 'last-voter' });
    expect(check([voter(1), learner(2, { promotion: 'manual' })]).ok).toBe(false);
    expect(check([voter(1)], [standby(20, { standbyOnly: true })]).ok).toBe(false);
    expect(check([voter(1)], [standby(20)]).ok).toBe(true);
    expect(check([voter(1), learner(2)]).ok).toBe(true);
    expect(check([voter(1), voter(2, PATIENT)]).ok).toBe(true);
  });
});

it('with exemptsLost, a lost member is removed regardless of earlier removals, unless maxAutoRemovals is 0', () => {
  const members = [voter(1), voter(2), voter(3, { lost: true, ...silentFor(20_000) })];
  const removals = [{ atMs: NOW_MS - 1_000, memberIds: [9] }];
  expect(planned(members, THREE, { removals, exemptsLost: true }).does).toEqual(['remove 3 lost']);
  expect(planned(members, { ...THREE, maxAutoRemovals: 0 }, { exemptsLost: true }).holds).toContain('3 removal-limit');
});
