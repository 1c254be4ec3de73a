import { describe, expect, it } from 'vitest';
import {
  isTrackNews,
  type MemberHealth,
  type MemberObservation,
  type MemberView,
  restoreTrack,
  saveTrack,
  trackMember,
} from '../src/index.js';
import { learner, NOW_MS, planned, STEADY, silentFor, voter } from './views.js';
import { actionTexts, holdsOf, n } from './wording.js';

const PAIR = [voter(1), voter(2)];
const TRIO = [...PAIR, voter(3)];
const ago = (ms: number): number => NOW_MS - ms;

describe('a voter that is down', () => {
  const BROKEN = silentFor(20_000, { silentSinceMs: ago(90_000) });

  it.each<[string, Partial<MemberView>]>([
    ['has been unreachable for 999ms', silentFor(999)],
    ['has been unreachable for 2s', silentFor(2_700)],
    ['has been unreachable for 20s', silentFor(20_000, { silentSinceMs: ago(20_999) })],
    ['has been unreachable for 21s, except for brief periods', silentFor(20_000, { silentSinceMs: ago(21_000) })],
    ['has been down for 20s (disk-full)', { ...BROKEN, fault: 'disk-full' }],
    ['has not started for 1m30s', { ...BROKEN, started: false }],
    ['has not started for 5s', { ...BROKEN, started: false, addedAtMs: ago(5_000) }],
  ])('has a hold whose text says that it %s', (words, state) => {
    expect(holdsOf(planned([...PAIR, voter(3, state)], { activeSize: 3 }).full, 3)).toContain(
      `silent-delay: ${n(3)} ${words}; after 30m, it is removed`,
    );
  });

  it('is removed based on its total down-time, even if it answered briefly in between', () => {
    const members = [...TRIO, voter(4), voter(5, BROKEN)];
    expect(planned(members, { activeSize: 5, removeDelayMs: 90_000 }).does).toEqual(['remove 5 silent']);
    expect(planned(members, { activeSize: 5, removeDelayMs: 90_001 }).does).toEqual([]);
  });
});

describe('a member that lost its data', () => {
  it('is not removed before failoverAfter if it is a voter without an ordinal', () => {
    const { does, full } = planned([...PAIR, voter(3, { ...silentFor(14_999), lost: true })], { activeSize: 3 });
    expect(does).toEqual([]);
    expect(holdsOf(full, 3)).toContain(
      `silent-delay: the machine of ${n(3)} is back without its data; after 15s without contact, it is removed`,
    );
  });

  it.each<[Partial<MemberView>, string]>([
    [{ lost: true }, 'its machine is back without its data'],
    [{ fault: 'vote-lost' }, 'it never votes again: its data is an older copy, or the record of its votes is lost'],
  ])('is removed at once if it is a learner with %j', (state, why) => {
    const { full } = planned([...TRIO, learner(4, { ...silentFor(1_000), ...state })], { activeSize: 3 });
    expect(actionTexts(full).at(-1)).toBe(`remove ${n(4)}: ${why}`);
  });
});

describe('flapping', () => {
  it.each([
    [1_000, 60_000],
    [20_000, 120_000],
  ])('has, with a stabilization time of %i ms, a window of %i ms', (stabilizationTimeMs, windowMs) => {
    const withFallsEvery = (gapMs: number) => {
      const falls = [2 * gapMs, gapMs, 0].map((beforeMs) => ago(30_000 + beforeMs));
      return planned([...TRIO, learner(4, { track: { ...STEADY, falls } })], { stabilizationTimeMs });
    };
    const { does, full } = withFallsEvery(windowMs - 1);
    expect(does).toEqual([]);
    expect(full.holds).toMatchObject([{ memberId: 4, reason: 'flapping', untilMs: ago(30_000) + windowMs }]);
    expect(withFallsEvery(windowMs).does).toEqual(['promote 4']);
  });
});

describe('the health of a member', () => {
  const context = { lastIndex: 1_000, promoteMaxLag: 100, stabilizationTimeMs: 10_000 };
  const look = (previous: MemberHealth | undefined, nowMs: number, rest: Partial<MemberObservation>): MemberHealth =>
    trackMember(previous, { answers: true, replication: 'replicate', match: 1_000, ...rest }, context, nowMs);

  it('counts as caught up at a lag of up to exactly promoteMaxLag', () => {
    expect([900, 899].map((match) => look(undefined, 5_000, { match }).closeSinceMs)).toEqual([5_000, null]);
  });

  it('shows no progress while the member is unreachable', () => {
    expect(look(look(undefined, 5_000, {}), 6_000, { answers: false }).progressAtMs).toBe(5_000);
  });

  it('records the duration of a catch-up round, whenever that began', () => {
    expect(look(look(undefined, 5_000, { match: 0 }), 5_300, {}).lastRoundMs).toBe(300);
  });

  it('shows no outage after a leader change if it showed none before', () => {
    const record = saveTrack(STEADY, NOW_MS);
    expect(record).toEqual({ quietForMs: null, silentForMs: null, fallsAgoMs: [] });
    expect(restoreTrack(record, 5_000)).toMatchObject({ quietSinceMs: null, silentSinceMs: null, falls: [] });
  });

  it.each<Partial<MemberHealth>>([{ quietSinceMs: NOW_MS }, { silentSinceMs: NOW_MS }, { falls: [NOW_MS] }])(
    'is replicated anew if only %j differs from the record',
    (change) => {
      expect(isTrackNews(STEADY, STEADY)).toBe(false);
      expect(isTrackNews(STEADY, { ...STEADY, ...change })).toBe(true);
    },
  );
});
