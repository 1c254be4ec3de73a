// What members publish about their release, and when the leader raises the version of the cluster.
import { EventEmitter } from 'node:events';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { VersionRaiser } from '../src/ladder/version-raiser.js';
import { followClusterVersion } from '../src/member/directory-format.js';
import type { LocalMember } from '../src/member/local-member.js';
import { publishedProtocol } from '../src/records/cluster-version.js';
import type { RaiseVersion } from '../src/records/ladder-requests.js';
import { type MemberRecord, newMemberRecord } from '../src/records/member-record.js';
import { DEFAULT_ADVICE } from '../src/runtime/advice.js';
import { AutomationTable } from '../src/tables/automation-table.js';
import { MemberTable } from '../src/tables/member-table.js';
import { tableCommands } from '../src/tables/table-commands.js';
import { spyLogger } from './fixtures.js';

type Protocol = MemberRecord['protocol'];

const HOUR_MS = 3_600_000;
const LAST_SERVER = { min: 1, max: 6, versions: { min: 5, max: 5, sinceMs: 0 } };
const LAST_REPLICA = { min: 1, max: 6 };

/** A member that begins to run this release now. */
function upgraded(versions: { max?: number; sinceMs?: number } = {}): Protocol {
  return { min: 1, max: 7, versions: { min: 2, max: 6, sinceMs: Date.now(), ...versions } };
}

const initial = (): Protocol => upgraded({ sinceMs: 0 });

/** Member 1 leads a cluster of this version. A member without a record does not answer. */
function leaderOf(version: number, protocols: readonly Protocol[], maxClusterVersion = 6) {
  const [members, ladder] = [new MemberTable(), new AutomationTable()];
  ladder.raiseVersion(version);
  const state = Object.assign(new EventEmitter(), { members, ladder, applied: { term: 2 }, version });
  const peers = protocols.map((_, at) => ({ id: at + 1, answeredMs: null as number | null, state: 'replicate' }));
  const publish = async (id: number, protocol: Protocol): Promise<void> => {
    members.put(newMemberRecord({ id, name: `n${id}`, peerUrls: [`http://n${id}`], protocol }));
    if (protocol !== null) Object.assign(peers[id - 1] as object, { answeredMs: 0 });
    state.emit('members');
    await vi.advanceTimersByTimeAsync(0);
  };
  for (const [at, protocol] of protocols.entries()) void publish(at + 1, protocol);
  const node = Object.assign(new EventEmitter(), { isLeader: true, term: 2, status: () => ({ peers }) });
  setInterval(() => node.emit('tick', 0), 1000);
  const member = {
    ...{ id: 1, node, state, advice: DEFAULT_ADVICE, logger: spyLogger() },
    config: { electionTimeoutMs: 1000, heartbeatIntervalMs: 1000, clusterVersionDelayMs: HOUR_MS, maxClusterVersion },
    async changeTable(_name: 'raiseVersion', request: RaiseVersion) {
      await Promise.resolve();
      const outcome = tableCommands.raiseVersion.apply(request, state as never, node);
      state.version = ladder.version;
      state.emit('ladder');
      return outcome;
    },
  } as unknown as LocalMember;
  const raiser = new VersionRaiser(member);
  return { member, state, peers, publish, raiser, outcome: () => [state.version, ...raiser.explain()] };
}

beforeEach(() => {
  vi.useFakeTimers();
});
afterEach(() => vi.useRealTimers());

it('a new cluster has the version of the last release at once, and the newest when all members have started', async () => {
  const { publish, outcome } = leaderOf(2, [null, null]);
  await publish(1, initial());
  expect(outcome()).toEqual([5, 'the cluster has version 5, not yet 6: the member at http://n2 has not started']);
  await vi.advanceTimersByTimeAsync(10_000);
  await publish(2, initial());
  expect(outcome()).toEqual([6]);
});

it('a member that starts during the first raise is not overlooked', async () => {
  const { state, publish } = leaderOf(2, [null, null]);
  await Promise.all([publish(1, initial()), publish(2, initial())]);
  expect(state.version).toBe(6);
});

it('a leader keeps its own limit before its record shows it', async () => {
  const { outcome } = leaderOf(2, [null, null], 3);
  await vi.advanceTimersByTimeAsync(HOUR_MS);
  expect(outcome()).toEqual([3, 'the cluster has version 3, not yet 6: n1 has maxClusterVersion: 3']);
});

it('a member that has never started does not keep an upgraded cluster below the last release', async () => {
  const { state } = leaderOf(2, [upgraded(), upgraded(), null]);
  await vi.advanceTimersByTimeAsync(HOUR_MS - 1000);
  expect(state.version).toBe(2);
  await vi.advanceTimersByTimeAsync(HOUR_MS);
  expect(state.version).toBe(5);
});

it.each([
  ['server', LAST_SERVER],
  ['replica', LAST_REPLICA],
])('a cluster is raised an hour after its last %s was upgraded', async (_, released) => {
  const { publish, outcome } = leaderOf(5, [upgraded(), released]);
  await vi.advanceTimersByTimeAsync(2 * HOUR_MS);
  expect(outcome()).toEqual([5, 'the cluster has version 5, not yet 6: n2 runs an earlier release']);
  await publish(2, upgraded());
  await vi.advanceTimersByTimeAsync(HOUR_MS - 60_000);
  expect(outcome()).toEqual([5, 'the cluster has version 5, not yet 6: members can be downgraded for another 1m']);
  await vi.advanceTimersByTimeAsync(61_000);
  expect(outcome()).toEqual([6]);
});

it('one member holds the version back, and the cluster gets the newest that all support', async () => {
  const { outcome } = leaderOf(2, [upgraded(), upgraded({ max: 4 })]);
  await vi.advanceTimersByTimeAsync(2 * HOUR_MS);
  expect(outcome()).toEqual([4, 'the cluster has version 4, not yet 6: n2 has maxClusterVersion: 4']);
});

it('a hold that comes too late is named', () => {
  const { outcome } = leaderOf(6, [upgraded(), upgraded({ max: 5 }), null]);
  expect(outcome()).toEqual([
    6,
    'the cluster has version 6 and cannot be downgraded, although n2 has maxClusterVersion: 5',
  ]);
});

it('no command raises the version to 2, which stored data implies', async () => {
  const { outcome } = leaderOf(1, [upgraded(), upgraded({ max: 2 })]);
  await vi.advanceTimersByTimeAsync(2 * HOUR_MS);
  expect(outcome()).toEqual([1, 'the cluster has version 1, not yet 6: n2 has maxClusterVersion: 2']);
});

it.each([
  ['bootstrapped', 0],
  ['upgraded', 1],
])(
  'a member of a cluster that was %s has the time to publish that it went back when a hold ends',
  async (_, sinceMs) => {
    const { publish, outcome } = leaderOf(5, [upgraded({ sinceMs }), upgraded({ sinceMs, max: 5 })]);
    await vi.advanceTimersByTimeAsync(HOUR_MS);
    await publish(2, upgraded({ sinceMs }));
    await vi.advanceTimersByTimeAsync(3000);
    expect(outcome()).toEqual([5, 'the cluster has version 5, not yet 6: all members must answer for some seconds']);
    await vi.advanceTimersByTimeAsync(3000);
    expect(outcome()).toEqual([6]);
  },
);

it('a member that was unreachable has the time to publish that it went back', async () => {
  const { peers, publish, outcome } = leaderOf(5, [upgraded(), upgraded()]);
  const second = peers[1] as (typeof peers)[number];
  second.answeredMs = 5000;
  await vi.advanceTimersByTimeAsync(2 * HOUR_MS);
  expect(outcome()).toEqual([5, 'the cluster has version 5, not yet 6: n2 does not answer or is behind']);
  second.answeredMs = 0;
  await vi.advanceTimersByTimeAsync(3000);
  await publish(2, LAST_SERVER);
  await vi.advanceTimersByTimeAsync(HOUR_MS);
  expect(outcome()).toEqual([5, 'the cluster has version 5, not yet 6: n2 runs an earlier release']);
});

it('a member that is stopping raises nothing', async () => {
  const { state, raiser, publish } = leaderOf(5, [initial(), null]);
  raiser.stop();
  await publish(2, initial());
  expect(state.version).toBe(5);
});

it('a member stops at a version that it does not know', () => {
  const raise = () => tableCommands.raiseVersion.apply({ version: 7 }, leaderOf(6, []).state as never, { term: 2 });
  expect(raise).toThrow('the cluster has raised its version to 7; this release supports 6');
});

it('the hour begins when a member changes its release, and not when it restarts', () => {
  const sinceMs = (protocol: Protocol, release: string): number | undefined => {
    const known = newMemberRecord({ id: 1, peerUrls: [], protocol });
    return publishedProtocol(known, [known], { release }, { min: 5, max: 6 }).versions?.sinceMs;
  };
  const running = { ...(upgraded({ sinceMs: 17 }) as NonNullable<Protocol>), release: '0.3.0' };
  expect(sinceMs(null, '0.3.0')).toBe(0);
  expect(sinceMs(running, '0.3.0')).toBe(17);
  expect(sinceMs(running, '0.3.1')).toBe(Date.now());
  expect(sinceMs({ ...LAST_SERVER, release: '0.3.0' }, '0.3.0')).toBe(Date.now());
});

it("a directory is marked with each version above its host's first, also if two follow at once", async () => {
  const { member } = leaderOf(3, [null], 3);
  const raise = (version: number) => member.changeTable('raiseVersion', { version });
  const marks: number[] = [];
  const log = {
    format: 2,
    async raiseFormat(to: number) {
      await new Promise((resolve) => setTimeout(resolve, 10));
      log.format = to;
      marks.push(to);
    },
  };
  followClusterVersion(member, { log, life: { bootCount: 1 } } as never, 4);
  for (const version of [4, 5, 6]) await raise(version);
  await vi.advanceTimersByTimeAsync(20);
  expect(marks).toEqual([5, 6]);
});
