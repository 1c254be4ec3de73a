import { describe, expect, it } from 'vitest';
import { type ClusterView, checkRollout, type MemberView, type Policy } from '../src/index.js';
import { with_ } from './model/carry-out.js';
import { comeToRest, replicaCluster, subsets, votersOf } from './model/departures.js';
import { learner, NOW_MS, planned, policy, STEADY, silentFor, standby, view, voter } from './views.js';

const pod = (ordinal: number, rest: Partial<MemberView> = {}): MemberView => voter(1 + ordinal, { ordinal, ...rest });
const scaledTo = (count: number, maxVoters = 3) => ({ replicas: { count, maxVoters } });
const ordinalsOf = (machines: readonly { ordinal?: number | null }[]) => machines.map(({ ordinal }) => ordinal).sort();

/** For each vote in turn, the lowest ordinal in a zone with the fewest votes. */
function bestVoters(zones: string, size: number): number[] {
  const chosen: number[] = [];
  const votesIn = (ordinal: number): number => chosen.filter((other) => zones[other] === zones[ordinal]).length;
  while (chosen.length < size) {
    const free = [...zones].map((_, ordinal) => ordinal).filter((ordinal) => !chosen.includes(ordinal));
    chosen.push(free.sort((a, b) => votesIn(a) - votesIn(b) || a - b)[0] as number);
  }
  return chosen.sort();
}

describe('replicas', () => {
  it.each([
    ['aaaaaa', 3],
    ['aabbcc', 3],
    ['aaabab', 5],
  ])(
    'in the zones %s, with at most %i voters, converge on the best voters from any start and scale',
    { tags: 'campaign' },
    (zones, most) => {
      for (const voting of [1, 3, 5].flatMap((size) => subsets(zones.length, size))) {
        for (let count = 1; count <= zones.length; count++) {
          const start = replicaCluster(zones, voting, voting.at(-count % voting.length) as number);
          const { cluster, sizes } = comeToRest(with_(start, scaledTo(count, most)));
          const size = count >= 5 && most === 5 ? 5 : count >= 3 ? 3 : 1;
          const what = `voters ${voting}, scaled to ${count}`;
          expect(ordinalsOf(cluster.view.members), what).toEqual(bestVoters(zones.slice(0, count), size));
          expect(votersOf(cluster.view), what).toHaveLength(size);
          expect(Math.min(...sizes), what).toBe(Math.min(size, voting.length));
        }
      }
    },
  );

  it.each<Partial<Policy>>([
    { paused: true },
    { autoPromote: { join: false, size: false, failover: false }, maxAutoRemovals: 0, maxLearners: 1 },
  ])('a scale-down moves all votes to the remaining replicas despite %j', (settings) => {
    for (const voting of [1, 3, 5].flatMap((size) => subsets(5, size))) {
      for (const count of [1, 3]) {
        const start = with_(replicaCluster('aaaaa', voting, voting.at(-1) as number), scaledTo(count));
        const { cluster, actions } = comeToRest({ ...start, policy: { ...start.policy, ...settings } });
        expect(ordinalsOf(cluster.view.members).at(-1), `${voting} to ${count}`).toBeLessThan(count);
        if (settings.paused && Math.max(...voting) < count) expect(actions).toEqual([]);
      }
    }
  });

  it.each([
    ['a drained voter', [pod(0, { draining: true })], []],
    ['a drained standby', [], [standby(20, { ordinal: 0, drained: true })]],
    ['demoted', [learner(1, { ordinal: 0, promotion: 'manual' })], []],
    ['a reader', [learner(1, { ordinal: 0, role: 'reader' })], []],
    ['without its volume', [pod(0, { lost: true, ...silentFor(9_000) })], []],
  ])('a scale-down to one makes the remaining replica the voter, even if it is %s', (_what, members, standbys) => {
    const start = view([...members, pod(1), pod(2)], { leaderId: 2, standbys, ...scaledTo(1) });
    const { cluster } = comeToRest({ view: start, policy: policy({ activeSize: 3, paused: true }), nextId: 1_000 });
    expect(ordinalsOf(votersOf(cluster.view))).toEqual([0]);
  });

  it('a standby reserved for an unreachable voter is reassigned to a leaving voter', () => {
    const down = view([pod(0), pod(1, silentFor(2_000)), pod(2)], {
      standbys: [standby(20, { ordinal: 3 })],
      ...scaledTo(4),
    });
    const { cluster } = comeToRest({ view: down, policy: policy({ activeSize: 3 }), nextId: 1_000 });
    expect(cluster.view.standbys[0]?.reservation).toMatchObject({ purpose: 'failover' });
    const leaving = { waitsUntilMs: NOW_MS + 15_000, stops: false };
    const members = cluster.view.members.map((one) => (one.ordinal === 2 ? { ...one, leaving } : one));
    expect(comeToRest(with_(cluster, { members })).actions).toContainEqual(
      expect.objectContaining({ type: 'remove', memberIds: [3] }),
    );
  });

  it('nothing changes while the replica count is unknown', () => {
    expect(comeToRest(replicaCluster('aaaaa', [0, 3, 4], 4)).actions).toEqual([]);
  });

  it('a scale-down waits while the only remaining replica is down', () => {
    const { does, holds } = planned([pod(1), pod(2), pod(3)], { activeSize: 1 }, { leaderId: 2, ...scaledTo(1) });
    expect(does).toEqual([]);
    expect(holds).toEqual(expect.arrayContaining(['2 replacing', '3 replacing', '4 replacing']));
  });

  it('no vote moves right after a voter outage, or to a standby whose activations keep failing', () => {
    const moves = (second: MemberView, failedActivations = 0): string[] => {
      const standbys = [standby(20, { ordinal: 1, failedActivations })];
      return planned([pod(0), second, pod(4)], { activeSize: 3 }, { standbys, ...scaledTo(5) }).does;
    };
    expect(moves(pod(2))).toEqual(['reserve 20 size 5']);
    expect(moves(pod(2, { track: { ...STEADY, silentSinceMs: NOW_MS - 5_000 } }))).toEqual([]);
    expect(moves(pod(2), 3)).toEqual([]);
  });

  it('a member that lost its volume is removed within seconds, and scaled-away standbys are dropped', () => {
    const lostFor = (ms: number) =>
      planned([pod(0), pod(1), pod(2, { lost: true, ...silentFor(ms) })], { activeSize: 3 }, scaledTo(3));
    expect(lostFor(1_000).full.nextCheckAtMs).toBe(NOW_MS + 4_000);
    expect(lostFor(5_000).does).toEqual(['remove 3 lost']);
    const standbys = [1, 2].map((ordinal) => standby(20 + ordinal, { ordinal, connected: false }));
    expect(planned([pod(0)], { activeSize: 1 }, { standbys, ...scaledTo(2) }).does).toEqual(['forget 22']);
  });
});

describe('a rollout', () => {
  const DOWN = silentFor(2_000);
  /** Why the member with this id, or a standby (0), must wait; empty if it need not. */
  function waits(
    memberId: number,
    members: readonly MemberView[],
    activeSize: Policy['activeSize'],
    rest: Partial<ClusterView> = {},
    waitingIds: number[] = [],
  ): string {
    const check = checkRollout(view(members, rest), { memberId, waitingIds }, policy({ activeSize }), NOW_MS);
    return check.ok ? '' : check.text;
  }

  it('continues while the cluster survives a failure, whatever learners and standbys do', () => {
    expect(waits(3, [pod(0), pod(1), pod(2)], 3, scaledTo(3))).toBe('');
    expect(waits(9, [pod(0), pod(1), pod(2), learner(9, { match: 0 })], 3, scaledTo(5))).toBe('');
    expect(waits(0, [pod(0), pod(1), pod(2), pod(3, DOWN), pod(4)], 5, scaledTo(7, 5))).toBe('');
  });

  it('waits while a voter is down, leaves, gets a snapshot or is missing', () => {
    expect(waits(3, [pod(0), pod(1, DOWN), pod(2)], 3, scaledTo(3))).toMatch(/n2 .* is down/);
    expect(waits(0, [pod(0), pod(1), pod(4)], 3, scaledTo(4))).toMatch(/n5 .* is leaving/);
    expect(waits(0, [pod(0), pod(1), pod(2, { replication: 'snapshot' })], 3, scaledTo(4))).toMatch(/catching up/);
    expect(waits(3, [pod(0), pod(2)], 3, scaledTo(3))).toMatch(/there are 2 voters/);
    expect(waits(0, [voter(1), voter(2)], 3, { standbys: [standby(20)] })).toMatch(/there are 2 voters/);
  });

  it('waits if stopping one more voter could leave the asking voter without links to a quorum', () => {
    const check = (count: number, unconnectedIds: number[], memberId = 2) => {
      const members = Array.from({ length: count }, (_, ordinal) => pod(ordinal));
      const question = { memberId, waitingIds: [], unconnectedIds };
      return checkRollout(view(members, scaledTo(count, count)), question, policy({ activeSize: count }), NOW_MS);
    };
    expect(check(3, [3])).toMatchObject({ text: expect.stringMatching(/n2 .* has no connection to n3/) });
    expect(check(5, [3, 4]).ok).toBe(false);
    expect(check(5, [3]).ok).toBe(true);
    expect(check(3, [3], 0).ok).toBe(true);
  });

  it('continues in a cluster too small to survive a failure, unless a learner is still joining', () => {
    expect(waits(0, [pod(0)], 1, { standbys: [standby(20, { ordinal: 1 })], ...scaledTo(2) })).toBe('');
    expect(waits(2, [voter(1), voter(2)], 3)).toBe('');
    expect(waits(2, [voter(1), learner(2)], 3)).toBe('');
    expect(waits(2, [voter(1), learner(2, { track: { ...STEADY, closeSinceMs: null } })], 3)).not.toBe('');
    expect(waits(2, [voter(1), learner(2), learner(3)], 3)).not.toBe('');
  });

  it('keeps one voter ready for clients: the lowest ordinal, or else the leader if all others wait', () => {
    expect(waits(2, [pod(0, DOWN), pod(1), pod(2)], 3, { leaderId: 3, ...scaledTo(3) })).toBe('');
    expect(waits(9, [pod(1), pod(2), learner(9, { ordinal: 0 })], 3, { leaderId: 2, ...scaledTo(3) })).not.toBe('');
    const members = [voter(1), voter(2), voter(3, DOWN)];
    expect(waits(1, members, 3)).not.toBe('');
    expect(waits(1, members, 3, {}, [2])).toBe('');
    expect(waits(2, members, 3, {}, [1])).not.toBe('');
  });
});
