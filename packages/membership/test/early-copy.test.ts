import { describe, expect, it } from 'vitest';
import {
  checkRollout,
  type MemberHealth,
  type MemberView,
  machineProfile,
  type PolicySettings,
  type StandbyView,
  trackMember,
} from '../src/index.js';
import { LAST_INDEX, learner, NOW_MS, planned, policy, STEADY, silentFor, standby, view, voter } from './views.js';

const SIZED = { activeSize: 3 } as const;
const trio = (third: Partial<MemberView> = {}) => [voter(1), voter(2), voter(3, third)];
const reservedFor = (forMemberId: number, rest: Partial<StandbyView> = {}) =>
  standby(10 + forMemberId, {
    reservation: { token: forMemberId, term: 7, purpose: 'failover', forMemberId },
    ...rest,
  });

describe('the standby that is reserved for an unreachable voter', () => {
  const profile = machineProfile({
    ...{ canWrite: true, quotaBytes: 1, maxRequestBytes: 1, heartbeatIntervalMs: 100, electionTimeoutMs: 1_000 },
    ...{ requiresClientCertificates: false, certificateFault: '', exitsOnRemoval: true },
  });
  const EXITS = { inspection: { atMs: NOW_MS, profile, links: [] } };
  const STOPPED = { hasStopped: true };

  it.each<[string, number, PolicySettings, Partial<MemberHealth>, Partial<StandbyView>]>([
    ['by default', 5_000, {}, {}, {}],
    ['with a longer failoverAfter', 40_000, { failoverAfterMs: 120_000 }, {}, {}],
    ['with warmReserve=false', 15_000, { warmReserve: false }, {}, {}],
    ['after a clean shutdown', 15_000, {}, STOPPED, {}],
    ['if it would exit on its removal', 15_000, {}, {}, EXITS],
  ])('is activated %s after %i ms', (_, afterMs, given, track, own) => {
    const at = (silentMs: number) =>
      planned(trio(silentFor(silentMs, track)), { ...SIZED, ...given }, { standbys: [reservedFor(3, own)] });
    const before = at(afterMs - 1);
    expect(before.does).toEqual([]);
    expect(before.full.nextCheckAtMs).toBe(NOW_MS + 1);
    expect(before.full.holds).toContainEqual(expect.objectContaining({ registrationId: 13, untilMs: NOW_MS + 1 }));
    expect(at(afterMs).does).toEqual(['activate 13 failover 3']);
  });

  it('waits with the reason that the voter has shut down cleanly', () => {
    const { full } = planned(trio(silentFor(7_000, STOPPED)), SIZED, { standbys: [reservedFor(3)] });
    expect(full.holds.map(({ text }) => text)).toContainEqual(expect.stringMatching(/for 7s, after a clean shutdown$/));
  });

  it('is activated at once with warmReserve=true, without exceptions', () => {
    const standbys = [reservedFor(3, EXITS)];
    const { does } = planned(trio(silentFor(0, STOPPED)), { ...SIZED, warmReserve: true }, { standbys });
    expect(does).toEqual(['activate 13 failover 3']);
  });

  it('is not activated during a pause', () => {
    const { does } = planned(trio(silentFor(6_000)), { ...SIZED, paused: true }, { standbys: [reservedFor(3)] });
    expect(does).toEqual([]);
  });

  it('is activated by the outage of its own voter, if two are down', () => {
    const five = [...trio(silentFor(9_000, STOPPED)), voter(4, silentFor(5_000)), voter(5)];
    const { does } = planned(five, { activeSize: 5 }, { standbys: [reservedFor(3), reservedFor(4)] });
    expect(does).toEqual(['activate 14 failover 4']);
  });
});

it('a clean shutdown is remembered while the voter starts again, and forgotten when it answers', () => {
  const context = { ...policy(), lastIndex: LAST_INDEX };
  const seen = { replication: 'probe', match: LAST_INDEX } as const;
  let track = STEADY;
  const remembered = [{ hasStopped: true }, {}, { answers: true }, {}].map((observed, step) => {
    track = trackMember(track, { ...seen, answers: false, ...observed }, context, NOW_MS + step);
    return track.hasStopped === true;
  });
  expect(remembered).toEqual([true, true, false, false]);
});

describe('an activated standby whose voter has returned', () => {
  const activated = learner(4, { origin: 'automation' });
  const justBack = { track: { ...STEADY, answersSinceMs: NOW_MS - 1_000, silentSinceMs: NOW_MS - 8_000 } };

  it('stays until the voter is steady, and the plan says so', () => {
    const { does, full } = planned([...trio(justBack), activated], SIZED);
    expect(does).toEqual([]);
    expect(full.explain).toContain('hold: n4 (0000000000000004) is kept until every voter has answered for 10s');
  });

  it.each([0, 1])('is then removed outside the limit of %i removals', (maxAutoRemovals) => {
    const removals = [{ atMs: NOW_MS - 1_000, memberIds: [6] }];
    const { full } = planned([...trio(), activated], { ...SIZED, maxAutoRemovals }, { removals });
    expect(full.actions).toMatchObject([{ type: 'remove', memberIds: [4], cause: 'surplus', automatic: false }]);
  });

  it('is removed in the middle of a snapshot, but finishes a copy from the log', () => {
    const during = (copy: Partial<MemberView>) =>
      planned([...trio(), { ...activated, started: false, ...copy }], SIZED);
    expect(during({ replication: 'snapshot', match: 0 }).does).toEqual(['remove 4 surplus']);
    expect(during({ match: 100 }).does).toEqual([]);
  });

  it('holds up no rollout while it copies', () => {
    const copying = view([...trio(justBack), { ...activated, started: false, replication: 'snapshot', match: 0 }]);
    expect(checkRollout(copying, { memberId: 3, waitingIds: [] }, policy(SIZED), NOW_MS)).toEqual({ ok: true });
  });
});
