import { sized } from '@understudy/testbed';
import { describe, expect, it } from 'vitest';
import { type Inspection, type MemberView, plan, trackMember, zoneTolerance } from '../src/index.js';
import { type Cluster, executeAction, with_ } from './model/carry-out.js';
import { comeToRest, votersOf } from './model/departures.js';
import { LAST_INDEX, learner, NOW_MS, planned, policy, silentFor, standby, view, voter } from './views.js';

const MIB = 2 ** 20;
const MINUTE_MS = 60_000;
const THREE = { activeSize: 3 };

/** Every list of this length. */
function lists<T>(values: readonly T[], length: number): T[][] {
  return length === 0 ? [[]] : lists(values, length - 1).flatMap((rest) => values.map((value) => [...rest, value]));
}

/** The first `size` machines vote. */
function clusterOf(machines: readonly Partial<MemberView>[], size: number, spares: string): Cluster {
  const members = machines.slice(0, size).map((one, at) => voter(at + 1, { origin: 'automation', ...one }));
  const rest = machines.slice(size);
  const learners = spares === 'learners' ? rest.map((one, at) => learner(at + 10, one)) : [];
  const standbys = spares === 'standbys' ? rest.map((one, at) => standby(at + 10, one)) : [];
  return { view: view([...members, ...learners], { standbys }), policy: policy({ activeSize: size }), nextId: 100 };
}

const inZones = (zones: Iterable<string>) => [...zones].map((zone) => ({ zone }));
const fatalZones = ({ view }: Cluster): number => zoneTolerance(view).filter((row) => !row.survivesLoss).length;

describe.each(['learners', 'standbys'])('moves between zones to %s', (spares) => {
  it.each(sized({ smallest: [3], full: [3, 4, 5] }))(
    'terminate in every cluster of %i voters, with the same size and no removal',
    (size) => {
      for (const rest of lists(['a', 'b', 'c'], size + 1)) {
        const zones = ['a', ...rest];
        const start = clusterOf(inZones(zones), size, spares);
        const { cluster, sizes, actions } = comeToRest(start);
        expect(new Set(sizes)).toEqual(new Set([size]));
        expect(actions.filter(({ type }) => type === 'remove')).toEqual([]);
        const safePlaces = zones.filter(
          (zone, at) => 2 * zones.slice(0, at + 1).filter((z) => z === zone).length < size,
        );
        expect(fatalZones(cluster), zones.join('')).toBeLessThanOrEqual(
          safePlaces.length >= size ? 0 : fatalZones(start),
        );
      }
    },
  );

  it('replace a voter that has no zone, and never promote a machine that has none', () => {
    const after = (zones: string[]) =>
      votersOf(comeToRest(clusterOf(inZones(zones), 3, spares)).cluster.view).map(({ zone }) => zone);
    expect(after(['', 'a', 'b', 'c'])).toEqual(['a', 'b', 'c']);
    expect(after(['a', 'a', 'b', ''])).toEqual(['a', 'a', 'b']);
  });
});

it('a move to a machine that never starts uses no other standby, and does not count against maxAutoRemovals', () => {
  const { members, standbys } = clusterOf(inZones('aabc'), 3, 'standbys').view;
  const after = (minutes: number) => {
    const activated = { zone: 'c', origin: 'automation', triggers: { join: false }, started: false } as const;
    const { full } = planned([...members, learner(4, { ...activated, ...silentFor(minutes * MINUTE_MS) })], THREE, {
      standbys,
    });
    return full.actions.filter(({ type }) => type !== 'alarm');
  };
  expect(after(1)).toEqual([]);
  expect(after(6)).toMatchObject([{ type: 'remove', cause: 'never-started', automatic: false }]);
});

describe('a zone that fails and returns', () => {
  /** Advances by one observation and one plan, and returns the number of swaps. */
  function step(run: { cluster: Cluster; nowMs: number }, downZone: string): number {
    run.nowMs += 20_000;
    const context = { ...run.cluster.policy, lastIndex: LAST_INDEX };
    const members = run.cluster.view.members.map((member) => {
      const seen = { answers: member.zone !== downZone, replication: 'replicate', match: LAST_INDEX } as const;
      const track = { ...trackMember(member.track, seen, context, run.nowMs), lastRoundMs: 100 };
      return { ...member, ...seen, started: member.started || seen.answers, track };
    });
    const standbys = run.cluster.view.standbys.map((one) => ({
      ...one,
      connected: one.zone !== downZone,
      lastSeenMs: run.nowMs,
    }));
    run.cluster = with_(run.cluster, { members, standbys });
    const { actions } = plan(run.cluster.view, run.cluster.policy, run.nowMs);
    for (const action of actions) run.cluster = executeAction(run.cluster, action, run.nowMs, { returns: true });
    return actions.filter(({ type }) => type === 'swap').length;
  }

  it.each([2, 10, 25])('every %i minutes gets no more voters until it has been stable', (minutes) => {
    const run = { cluster: clusterOf(inZones('abcacc'), 3, 'standbys'), nowMs: NOW_MS };
    const pass = (downZone: string): number => {
      let swaps = 0;
      for (const endMs = run.nowMs + minutes * MINUTE_MS; run.nowMs < endMs;) swaps += step(run, downZone);
      return swaps;
    };
    const swaps = Array.from({ length: 12 }, () => pass('c') + pass('none'));
    expect(swaps.slice(0, 2)).toEqual([2, 2]);
    expect(swaps.slice(5)).toEqual([0, 0, 0, 0, 0, 0, 0]);
    run.nowMs += 24 * 60 * MINUTE_MS;
    expect(pass('none')).toBe(1);
    expect(fatalZones(run.cluster)).toBe(0);
    expect(run.cluster.view.removals).toEqual([]);
  });
});

describe.each(['heapBytes', 'diskBytes'])('a voter with too few %s', (field) => {
  const stateSize = { bytes: MIB, heapBytes: MIB, totalBytes: MIB };
  const withCapacity = (mib: number): { inspection: Inspection } => {
    const limits = { quotaBytes: 8192 * MIB, maxRequestBytes: MIB, maxTxnOps: 128, [field]: mib * MIB };
    const settings = { heartbeatIntervalMs: 100, electionTimeoutMs: 1000, tokenScheme: '' };
    const profile = {
      ...limits,
      ...settings,
      canWrite: true,
      issuesTokens: true,
      requiresClientCertificates: false,
      certificateFault: '',
    };
    return { inspection: { atMs: NOW_MS, links: [], profile } };
  };
  const way = (machines: Partial<MemberView>[]) => comeToRest(with_(clusterOf(machines, 3, 'learners'), { stateSize }));

  it('gives up leadership and vote to a fit machine, and stays a learner', () => {
    expect(way([10, 100, 100, 10, 100].map(withCapacity)).actions).toMatchObject([
      { type: 'transfer-leadership' },
      { type: 'swap', demoteId: 1, promoteId: 11 },
    ]);
  });

  it('causes a standby to be reserved only if that standby is known to have more capacity', () => {
    const members = [100, 100, 10].map((mib, at) => voter(at + 1, withCapacity(mib)));
    const standbys = [standby(7), standby(8, withCapacity(10)), standby(9, withCapacity(100))];
    expect(planned(members, THREE, { stateSize, standbys }).does).toEqual(['reserve 9 size 3']);
  });

  it('is not swapped back in to balance zones, for any combination of capacities', { tags: ['slow'] }, () => {
    for (const sizes of lists([70, 80, 100, 200], 4)) {
      for (const zones of ['abca', 'aabc', 'aaab']) {
        const { actions } = way(
          sizes.map((mib, at) => ({ ...withCapacity(mib), zone: zones.charAt(at), origin: 'operator' })),
        );
        expect(actions.filter(({ type }) => type === 'swap').length).toBeLessThanOrEqual(2);
      }
    }
  });
});
