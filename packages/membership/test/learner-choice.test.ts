import { describe, expect, it } from 'vitest';
import type { MemberHealth, MemberView } from '../src/index.js';
import { LAST_INDEX, learner, NOW_MS, planned, STEADY, silentFor, standby, voter } from './views.js';
import { actionTexts, holdsOf, n } from './wording.js';

const PAIR = [voter(1), voter(2)];
const TRIO = [...PAIR, voter(3)];
const ONE_FAILED = [...PAIR, voter(3, silentFor(20_000))];
const NO_TRIGGERS = { join: false, size: false, failover: false };
const BEHIND = { match: LAST_INDEX - 10 };
const tracked = (rest: Partial<MemberHealth>): Partial<MemberView> => ({ track: { ...STEADY, ...rest } });
const FLAPPING = tracked({ falls: [NOW_MS - 50_000, NOW_MS - 40_000, NOW_MS - 30_000] });
const UNSTABLE = tracked({ closeSinceMs: NOW_MS - 3_000 });

describe('the vote of an unreachable voter', () => {
  it.each<[string, Partial<MemberView>, Partial<MemberView>]>([
    ['the one that was added to replace it', { promotion: 'failover' }, { replaces: 3, ...BEHIND }],
    ['one that is ready, before one that is not stable yet', { promotion: 'failover', ...UNSTABLE }, BEHIND],
    ['a failover learner, so that the other stays free', {}, { promotion: 'failover', ...BEHIND }],
    ['the one with less lag', BEHIND, {}],
    ['the one with less lag, if the other was to replace a removed voter', { replaces: 9, ...BEHIND }, {}],
    ['one that is not drained', { draining: true }, BEHIND],
    ['a join learner', { promotion: 'manual' }, { promotion: 'join' }],
  ])('given two learners, goes to %s', (_, other, chosen) => {
    const members = [...ONE_FAILED, learner(4, other), learner(5, chosen)];
    expect(planned(members, { activeSize: 3 }).does).toEqual(['swap 3 for 5']);
  });

  it.each<[string, Partial<MemberView>, string]>([
    ['is flapping', FLAPPING, 'reserve 9 failover 3'],
    ['has long been too slow', tracked({ lastRoundMs: 1_001 }), 'reserve 9 failover 3'],
    ['is just fast enough', tracked({ lastRoundMs: 1_000 }), 'swap 3 for 4'],
  ])('is reassigned if the only learner %s', (_, state, action) => {
    const members = [...ONE_FAILED, learner(4, state)];
    expect(planned(members, { activeSize: 3 }, { standbys: [standby(9)] }).does).toEqual([action]);
  });

  it('goes to a learner that the automation activated for a drain', () => {
    const members = [...ONE_FAILED, voter(4), voter(5, { draining: true })];
    const brought = learner(6, { origin: 'automation', replaces: 5 });
    expect(planned([...members, brought], { activeSize: 5 }).does).toEqual(['swap 3 for 6']);
  });

  it('does not go to a ready learner before failoverAfter', () => {
    const { does, full } = planned([...PAIR, voter(3, silentFor(2_000)), learner(4)]);
    expect(does).toEqual([]);
    expect(holdsOf(full, 4)).toEqual([
      `suspect: ${n(4)} is ready to take a place: ${n(3)} has been unreachable for 2s`,
    ]);
  });
});

describe('a learner', () => {
  const NOT_NEEDED = `size: ${n(4)} is ready; no voter is missing: there are 3 voters, and activeSize is 3`;

  it.each<[Partial<MemberView>, string]>([
    [{ promotion: 'manual' }, `manual: ${n(4)} is promoted by command only`],
    [{ triggers: NO_TRIGGERS }, `trigger-off: ${n(4)} is not promoted automatically: all of its triggers are off`],
    [{ promotion: 'failover' }, `spare: ${n(4)} is ready, and kept for a voter that becomes unreachable`],
    [{ triggers: { join: false } }, NOT_NEEDED],
    [{ triggers: { size: false } }, NOT_NEEDED],
    [FLAPPING, `flapping: ${n(4)} kept becoming unreachable; it stays a learner until it has answered for long enough`],
    [tracked({ closeSinceMs: null }), `not-stable: ${n(4)} has not caught up with the leader yet`],
    [UNSTABLE, `not-stable: ${n(4)} has kept up with the leader for 3s; it must for 10s`],
    [tracked({ lastRoundMs: null }), `slow: ${n(4)} has not caught up with the leader since it answers`],
    [
      tracked({ lastRoundMs: 4_000 }),
      `slow: ${n(4)} took 4s to catch up last time; a voter must within 1s, the election timeout`,
    ],
    [{ protocol: null }, `protocol: ${n(4)} has not reported its protocol versions`],
  ])('has a hold that says why it is not promoted (%#)', (state, expected) => {
    expect(holdsOf(planned([...TRIO, learner(4, state)], { activeSize: 3 }).full, 4)).toEqual([expected]);
  });

  it('is not promoted if it is too old for the protocol of the cluster', () => {
    const { does, full } = planned([...TRIO, learner(4, { protocol: { min: 1, max: 2 } })], {}, { protocol: 3 });
    expect(does).toEqual([]);
    expect(holdsOf(full, 4)).toEqual([`protocol: ${n(4)} supports protocol 1 to 2, and the cluster uses 3`]);
  });

  it('is not promoted while it is drained', () => {
    expect(planned([...TRIO, learner(4, { draining: true })]).does).toEqual(['remove 4 drained']);
  });

  it('is promoted regardless of autoPromote if it is a join learner', () => {
    const members = [...TRIO, learner(4, { promotion: 'join' })];
    expect(planned(members, { autoPromote: NO_TRIGGERS }).does).toEqual(['promote 4']);
  });

  it('is not promoted after a drain that leaves three voters, while activeSize is auto', () => {
    const members = [...TRIO, voter(4, { draining: true }), learner(5, { triggers: { join: false } })];
    expect(planned(members).does).toEqual(['remove 4 drained']);
  });
});

describe('a learner that an operator added to replace a voter', () => {
  const successor = (id: number, replaces: number, rest: Partial<MemberView> = {}): MemberView =>
    learner(id, { promotion: 'manual', replaces, ...rest });

  it('is promoted beyond activeSize, without a command and without the stabilization time', () => {
    expect(planned([...TRIO, successor(4, 3, UNSTABLE)], { activeSize: 3 }).does).toEqual(['promote 4']);
  });

  it('waits while another replacement with less lag is promoted first', () => {
    const { does, full } = planned([...TRIO, successor(4, 2, BEHIND), successor(5, 3)], { activeSize: 3 });
    expect(does).toEqual(['promote 5']);
    expect(holdsOf(full, 4)).toEqual([`next: ${n(4)} is ready, and waits for the change that goes first`]);
  });

  it('needs a manual promotion if the member to replace was removed or demoted', () => {
    for (const old of [[], [learner(5, { promotion: 'manual' })]]) {
      const { does, holds } = planned([...TRIO, successor(4, 5), ...old], { activeSize: 3 });
      expect([does, holds[0]]).toEqual([[], '4 manual']);
    }
  });
});

describe('a single-voter cluster', () => {
  const scaledTo = (count: number) => ({ replicas: { count, maxVoters: 3 } });

  it.each([{}, scaledTo(3)])('does not promote a lone learner if activeSize is 3 (%j)', (rest) => {
    const { does, full } = planned([voter(1), learner(2)], { activeSize: 3 }, rest);
    expect(does).toEqual([]);
    expect(holdsOf(full, 2)).toEqual([
      `two-voters: ${n(2)} is ready, and waits for a second learner: two voters stop when either fails`,
    ]);
  });

  it('promotes a lone learner if the voter is drained, or the learner has a lower ordinal', () => {
    expect(planned([voter(1, { draining: true }), learner(2)], { activeSize: 1 }).does).toEqual(['promote 2']);
    const replicas = [voter(1, { ordinal: 1 }), learner(2, { ordinal: 0 })];
    expect(planned(replicas, { activeSize: 1 }, scaledTo(2)).does).toEqual(['promote 2']);
  });

  it('promotes two learners in one step, listed by ascending id', () => {
    const { does, full } = planned([voter(1), learner(2, BEHIND), learner(3)]);
    expect(does).toEqual(['promote 2,3']);
    expect(actionTexts(full)).toEqual([`promote ${n(3)}, 0 entries behind and ${n(2)}, 10 entries behind`]);
  });
});
