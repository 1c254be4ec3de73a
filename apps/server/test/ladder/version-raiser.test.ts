/** When the leader raises the version of the cluster, and what the gate lets through before and after. */
import { EventEmitter } from 'node:events';
import { type MemberRecord, MemberTable, newMemberRecord } from '@understudy/cluster/internal/tables';
import { type Command, commands, commonVersion, LadderTable, ReplicatedState } from '@understudy/state-machine';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { DEFAULTS } from '../../src/config/defaults.js';
import { VersionRaiser } from '../../src/ladder/version-raiser.js';
import { Member, type MemberDeps } from '../../src/member/member.js';

const HOUR_MS = 3_600_000;
const FIRST_RELEASE = { min: 1, max: 1 };
const SECOND_RELEASE = { min: 1, max: 3 };
type Protocol = MemberRecord['protocol'];

/** A member that begins to run this release now. */
function upgraded(versions: { min?: number; max?: number; sinceMs?: number } = {}): Protocol {
  return { min: 1, max: 6, versions: { min: 2, max: 5, sinceMs: Date.now(), ...versions } };
}

/** Member 1 leads; its proposals are recorded, and a raise is applied. */
function leaderOf(...protocols: Protocol[]) {
  const [members, ladder] = [new MemberTable(), new LadderTable()];
  const publish = (id: number, protocol: Protocol): void =>
    members.put(newMemberRecord({ id, name: `n${id}`, peerUrls: [`http://n${id}`], protocol }));
  for (const [at, protocol] of protocols.entries()) publish(at + 1, protocol);
  const state = {
    ...{ members, ladder, mvcc: { lessor: { hadCheckpoint: false } }, applied: { term: 2 } },
    get version(): number {
      return Reflect.get(ReplicatedState.prototype, 'version', this);
    },
  };
  const peers = protocols.map((_, at) => ({ id: at + 1, answeredMs: 0, state: 'replicate' }));
  const propose = vi.fn(async (_request: Uint8Array, { prefix }: { prefix: Uint8Array }) => {
    if (prefix[1] === commands.raiseVersion.kind) ladder.raiseVersion(commonVersion(members.list()));
    return { ok: true };
  });
  const node = Object.assign(new EventEmitter(), { isLeader: true, term: 2, status: () => ({ peers }), propose });
  setInterval(() => node.emit('tick', 0), 1000);
  const config = { ...DEFAULTS, electionTimeoutMs: 1000, heartbeatIntervalMs: 1000 };
  const metrics = { operations: { proposed: () => undefined } };
  const member = new Member({ id: 1, node, state, config, metrics } as unknown as MemberDeps);
  return { member, state, peers, propose, publish, raiser: new VersionRaiser(member) };
}

beforeEach(() => {
  vi.useFakeTimers();
});
afterEach(() => vi.useRealTimers());

it('a cluster has the version of the oldest release that a member runs or may go back to', () => {
  const versionOf = (...protocols: Protocol[]): number => leaderOf(...protocols).state.version;
  expect(versionOf(upgraded(), FIRST_RELEASE)).toBe(1);
  expect(versionOf(upgraded(), upgraded({ min: 1 }))).toBe(1);
  expect(versionOf(upgraded(), null)).toBe(2);
  expect(versionOf(upgraded(), SECOND_RELEASE)).toBe(2);
  expect(versionOf(upgraded({ min: 3 }))).toBe(2);
});

it('a state with a checkpoint of a lease has version 2, so that a renewal clears it', () => {
  const { state, member } = leaderOf(upgraded(), upgraded({ min: 1 }));
  state.mvcc.lessor.hadCheckpoint = true;
  expect(member.supports(commands.checkpointLeases)).toBe(true);
});

it('no command that is newer than the cluster reaches the log', async () => {
  const { member, propose } = leaderOf(upgraded(), FIRST_RELEASE);
  const rows = Object.values(commands) as unknown as Command[];
  expect(rows.filter(({ since }) => since === undefined)).toEqual([]);
  const newer = rows.filter(({ since = 1 }) => since > 1);
  expect(newer).toEqual(expect.arrayContaining([commands.checkpointLeases, commands.raiseVersion]));
  for (const command of newer) await expect(member.propose(command, {})).rejects.toThrow('needs cluster version');
  expect(propose).not.toHaveBeenCalled();
});

it('a cluster that was founded with this release is raised as soon as all have started', async () => {
  const { state, raiser, publish } = leaderOf(upgraded({ sinceMs: 0 }), null);
  raiser.check();
  expect(raiser.explain()).toEqual(['the cluster has version 2, not yet 5: the member at http://n2 has not started']);
  publish(2, upgraded({ sinceMs: 0 }));
  raiser.check();
  expect([state.version, raiser.explain()]).toEqual([5, []]);
});

it('an upgraded cluster is raised an hour after its last member', async () => {
  const { state, raiser, publish } = leaderOf(upgraded(), SECOND_RELEASE);
  await vi.advanceTimersByTimeAsync(2 * HOUR_MS);
  expect(raiser.explain()).toEqual(['the cluster has version 2, not yet 5: n2 runs an earlier release']);
  publish(2, upgraded());
  await vi.advanceTimersByTimeAsync(HOUR_MS - 60_000);
  expect(raiser.explain()).toEqual(['the cluster has version 2, not yet 5: members can be downgraded for another 1m']);
  await vi.advanceTimersByTimeAsync(61_000);
  expect(state.version).toBe(5);
});

it('one member holds the version back', async () => {
  const { state, raiser } = leaderOf(upgraded(), upgraded({ max: 2 }));
  await vi.advanceTimersByTimeAsync(2 * HOUR_MS);
  expect([state.version, ...raiser.explain()]).toEqual([2, expect.stringContaining('n2 has --max-cluster-version=2')]);
});

it.each([
  ['founded', 0],
  ['upgraded', 1],
])(
  'a member of a cluster that was %s has the time to publish that it went back when a hold ends',
  async (_, sinceMs) => {
    const { state, raiser, publish } = leaderOf(upgraded({ sinceMs }), upgraded({ sinceMs, max: 3 }));
    await vi.advanceTimersByTimeAsync(HOUR_MS);
    publish(2, upgraded({ sinceMs }));
    raiser.check();
    await vi.advanceTimersByTimeAsync(3000);
    expect(raiser.explain()).toEqual([
      'the cluster has version 3, not yet 5: all members must answer for some seconds',
    ]);
    await vi.advanceTimersByTimeAsync(3000);
    expect(state.version).toBe(5);
  },
);

it('a cluster gets the newest version that all members support, and the next one later', async () => {
  const third = { min: 1, max: 4, versions: { min: 2, max: 3, sinceMs: Date.now() } };
  const { state, raiser, publish } = leaderOf(upgraded(), third);
  await vi.advanceTimersByTimeAsync(2 * HOUR_MS);
  expect(raiser.explain()).toEqual(['the cluster has version 3, not yet 5: n2 runs an earlier release']);
  publish(2, upgraded({ min: 3 }));
  await vi.advanceTimersByTimeAsync(HOUR_MS - 60_000);
  expect(state.version).toBe(3);
  await vi.advanceTimersByTimeAsync(61_000);
  expect(state.version).toBe(5);
});

it('a member that was silent has the time to publish that it went back', async () => {
  const { state, peers, publish } = leaderOf(upgraded(), upgraded());
  const second = peers[1] as (typeof peers)[number];
  second.answeredMs = 5000;
  await vi.advanceTimersByTimeAsync(2 * HOUR_MS);
  second.answeredMs = 0;
  await vi.advanceTimersByTimeAsync(3000);
  publish(2, SECOND_RELEASE);
  await vi.advanceTimersByTimeAsync(HOUR_MS);
  expect(state.version).toBe(2);
});
