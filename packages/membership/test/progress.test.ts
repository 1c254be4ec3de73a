import { describe, expect, it } from 'vitest';
import { type MemberHealth, type MemberObservation, trackMember } from '../src/index.js';
import { isInSync, urgentLearners } from '../src/internal/index.js';
import { voters } from './fate.js';
import { learner, NOW_MS, planned, policy, STEADY, silentFor, standby, view } from './views.js';

const STALL_S = 300;
const THREE = { activeSize: 3 };

type Seen = Partial<MemberObservation> & { readonly lastIndex?: number };

/** Observes a member once a second. Returns the seconds in which it is stalled. */
function stalledAt(seconds: number, see: (second: number) => Seen): number[] {
  let track: MemberHealth | undefined;
  return Array.from({ length: seconds }, (_, second) => second).filter((second) => {
    const { lastIndex = 1_000_000, ...seen } = see(second);
    const observation = { answers: true, replication: 'replicate', match: 0, ...seen } as const;
    track = trackMember(track, observation, { ...policy(), lastIndex }, second * 1000);
    return second - track.progressAtMs / 1000 >= STALL_S;
  });
}

const copying = (sentBytes: number, failedSnapshots: number): Seen => ({
  replication: 'snapshot',
  snapshot: { sentBytes, totalBytes: null },
  failedSnapshots,
});

describe('a learner', () => {
  it('is not stalled during a long snapshot that follows failed ones, nor after it', () => {
    const see = (second: number): Seen => {
      if (second < 600) return copying(second, 0);
      if (second < 2_000) return copying(second - 600, 3);
      return second < 2_010 ? { replication: 'probe' } : { match: second * 100 };
    };
    expect(stalledAt(2_500, see)).toEqual([]);
  });

  it('is stalled between snapshots that have failed for learnerStall, and never during one', () => {
    const see = (second: number): Seen => {
      const failedSnapshots = Math.floor((second + 2) / 100);
      return second % 100 < 98
        ? copying(1 + (second % 100), failedSnapshots)
        : { replication: 'probe', failedSnapshots };
    };
    expect(stalledAt(600, see)).toEqual([398, 399, 498, 499, 598, 599]);
  });

  it('is not stalled while it waits for its turn', () => {
    expect(stalledAt(600, () => ({ replication: 'probe', waitsForId: 5 }))).toEqual([]);
  });

  it('is stalled if it stores entries more slowly than they are written', () => {
    const [first] = stalledAt(600, (second) => ({ match: 1 + second * 100, lastIndex: 5_000 + second * 150 }));
    expect(first).toBe(STALL_S + 1);
  });

  it('is stalled if it falls behind by few entries that are large', () => {
    const see = (second: number) => ({ match: 1 + second, lastIndex: 10 + second * 2, lagBytes: (9 + second) * 1e6 });
    expect(stalledAt(600, see)).toContain(STALL_S + 10);
  });

  it('is stalled if it gains between bursts of writes, and loses more in them', () => {
    const written = (second: number) => 24_000 * Math.floor(second / 120) + 400 * Math.min(second % 120, 60);
    const see = (second: number) => ({ match: 1 + second * 100, lastIndex: 5_000 + written(second) });
    expect(stalledAt(600, see)).not.toEqual([]);
  });

  it('is not stalled while it works off a burst that has ended', () => {
    const see = (second: number) => ({ match: 1 + second * 100, lastIndex: 5_000 + 500 * Math.min(second, 240) });
    expect(stalledAt(1_200, see)).toEqual([]);
  });

  it('is not stalled while it copies large entries, although more small ones are written', () => {
    const see = (second: number) => ({
      match: 1 + second,
      lastIndex: 5_000 + second * 50,
      lagBytes: 1e9 - second * 1e6,
    });
    expect(stalledAt(900, see)).toEqual([]);
  });
});

describe("the automation's learner that falls behind", () => {
  const progressAtMs = NOW_MS - 360_000;
  const behind = { gainedAtMs: progressAtMs, storedAtMs: NOW_MS, failedSnapshots: 0, lags: [] };
  const track = { ...STEADY, closeSinceMs: null, progressAtMs, behind };
  const members = [...voters(3, { 3: silentFor(400_000) }), learner(4, { origin: 'automation', match: 1, track })];
  const texts = (standbys: ReturnType<typeof standby>[]) =>
    planned(members, THREE, { standbys }).full.explain.join('\n');

  it('is named, and stays if no standby could take its place', () => {
    const explained = texts([standby(7, { standbyOnly: true })]);
    expect(explained).toContain('raise alarm stalled');
    expect(explained).toContain('falls behind, and stays');
  });

  it('is removed if a standby is ready', () => {
    expect(texts([standby(7)])).toContain('it has come no closer to the leader for 6m');
  });
});

it('a learner whose first copy is interrupted is not taken for one that never started', () => {
  const interrupted = learner(4, { started: false, match: 0, ...silentFor(360_000, { falls: [NOW_MS - 360_000] }) });
  expect(planned([...voters(3), interrupted], THREE).full.explain.join('\n')).not.toMatch(/not started|never-started/);
});

it('a learner that lacks few entries is in sync only if its rounds are short', () => {
  const tracks = [{}, { lastRoundMs: null }, { lastRoundMs: 5_000 }, { roundStartedAtMs: NOW_MS - 5_000 }];
  const inSync = tracks.map((track) => isInSync(view([]), learner(4, { track: { ...STEADY, ...track } })));
  expect(inSync).toEqual([true, false, false, false]);
});

it('the learners that fill a place are urgent, and manual ones while a place has none', () => {
  const urgent = (...members: ReturnType<typeof learner>[]) => urgentLearners(view(members), policy(THREE), NOW_MS);
  const [spare, manual, degraded] = [
    learner(4),
    learner(5, { promotion: 'manual' }),
    voters(3, { 3: silentFor(60_000) }),
  ];
  expect(urgent(...voters(3), spare, manual)).toEqual([]);
  expect(urgent(...degraded, spare, manual)).toEqual([4]);
  expect(urgent(...degraded, manual)).toEqual([5]);
});
