import {
  ConfChangeTransition,
  ConfChangeType,
  EMPTY_CONF_STATE,
  Message,
  MessageType,
  type RawNode,
} from '@understudy/raft-core';
import { afterEach, describe, expect, test } from 'vitest';
import { DelegatedSender } from '../src/snapshots/delegated-sender.js';
import { SnapshotDelegation } from '../src/snapshots/snapshot-delegation.js';
import { VirtualCluster } from '../src/testing/index.js';
import {
  type DelegationStatus,
  decodeDelegation,
  encodeCancel,
  encodeRate,
  encodeRequest,
  encodeStatus,
} from '../src/wire/delegation-messages.js';
import { RealCluster, until } from './real-cluster.js';

const node = { snapshotEntries: 20, flushEntries: 5, keepEntries: 2, learnerSource: 'voter' } as const;

const change = (type: ConfChangeType, nodeId: number) => ({
  transition: ConfChangeTransition.Auto,
  changes: [{ type, nodeId }],
  context: new Uint8Array(0),
});

const KIB = 1024;

/** Three voters, and a learner 4 that has just been added and needs a snapshot. */
function joining(options: ConstructorParameters<typeof VirtualCluster>[0] = {}, entryBytes = KIB) {
  const cluster = new VirtualCluster({ latencyMs: 5, ...options, node: { ...node, ...options.node } });
  cluster.bootstrap([1, 2, 3]);
  const leader = cluster.elect();
  for (let i = 0; i < 60; i++) cluster.settle(cluster.propose(leader.id, `${i} ${'x'.repeat(entryBytes)}`));
  cluster.time.run(500);
  const learner = cluster.start(4);
  cluster.settle(cluster.changeMembership(leader.id, change(ConfChangeType.AddLearnerNode, 4)));
  const snapshot = () => leader.core.status().peers.find(({ id }) => id === 4)?.snapshot ?? null;
  return { cluster, leader, learner, snapshot };
}

const slow = { learnerBytesPerSecond: 64 * KIB, learnerMinBytesPerSecond: 64 * KIB };

describe('a source that is cut off from the leader', () => {
  /** A snapshot of 30 s, whose source is cut off after `workedMs`. */
  function cutOff(workedMs: number) {
    const { cluster, leader, learner, snapshot } = joining({ node: slow }, 32 * KIB);
    expect(cluster.time.runUntil(() => (snapshot()?.sentBytes ?? 0) > 0, 5_000)).toBe(true);
    cluster.time.run(workedMs);
    const source = snapshot()?.source ?? 0;
    cluster.cut(source, leader.id);
    cluster.cut(leader.id, source);
    return { cluster, leader, learner, snapshot, source };
  }

  test('finishes a long snapshot, if the outage is shorter than its work so far', () => {
    const { cluster, leader, learner, snapshot, source } = cutOff(10_000);
    cluster.time.run(8_000);
    cluster.heal();
    cluster.time.run(3_000);
    expect(snapshot()?.source).toBe(source);
    expect(cluster.time.runUntil(() => learner.snapshotsInstalled === 1, 15_000)).toBe(true);
    expect(leader.core.status().peers.at(-1)?.failedSnapshots).toBe(0);
  });

  test.each([
    [0, 2_200],
    [10_000, 10_500],
  ])('after %d ms of work is given up within %d ms', (workedMs, withinMs) => {
    const { cluster, snapshot, source } = cutOff(workedMs);
    expect(cluster.time.runUntil(() => snapshot()?.source !== source, withinMs)).toBe(true);
  });

  test('is given up at once if its process is known to have ended', () => {
    const { leader, snapshot, source } = cutOff(10_000);
    leader.core.peerDead(source);
    expect(snapshot()).toBeNull();
  });
});

describe('a learner that a voter feeds', () => {
  test('gets its snapshot from it, answers the leader, and goes on from the log of the leader', () => {
    const { cluster, leader, learner, snapshot } = joining({ node: slow });
    expect(cluster.time.runUntil(() => (snapshot()?.sentBytes ?? 0) > 0, 5_000)).toBe(true);
    const source = snapshot()?.source ?? 0;
    expect([1, 2, 3].filter((id) => id !== leader.id)).toContain(source);
    expect(snapshot()?.totalBytes).toBeGreaterThan(60 * KIB);
    // The leader keeps what comes after the snapshot, however much is written meanwhile.
    const index = snapshot()?.index ?? 0;
    for (let i = 0; i < 60; i++) cluster.settle(cluster.propose(leader.id, `later ${i}`));
    expect(snapshot()).not.toBeNull();
    expect(leader.core.status().durable).toBeGreaterThan(index + 40);
    expect(leader.core.status().firstIndex).toBeLessThanOrEqual(index + 1);
    expect(cluster.time.runUntil(() => learner.machine.list.length === 120, 10_000)).toBe(true);
    expect(learner.snapshotsInstalled).toBe(1);
    expect(learner.machine.list).toEqual(leader.machine.list);
    expect(learner.core.confState).toEqual(leader.core.confState);
    expect(leader.core.status().peers.find(({ id }) => id === 4)).toMatchObject({ state: 'replicate', snapshot: null });
    cluster.time.run(15_000);
    for (const member of cluster.members.values()) expect(member.machine.openSnapshots).toBe(0);
  });

  test('gets its snapshot from the leader if the source dies', () => {
    const { cluster, leader, learner, snapshot } = joining({ node: slow });
    expect(cluster.time.runUntil(() => (snapshot()?.sentBytes ?? 0) > 0, 5_000)).toBe(true);
    cluster.crash(snapshot()?.source ?? 0);
    expect(cluster.time.runUntil(() => snapshot()?.source === leader.id, 10_000)).toBe(true);
    expect(cluster.time.runUntil(() => learner.machine.list.length === 60, 10_000)).toBe(true);
    expect(leader.warnings.join()).toContain('has ended');
  });

  test('gets its snapshot from the leader if the source cannot reach it', () => {
    const { cluster, leader, learner, snapshot } = joining();
    for (const id of [1, 2, 3]) if (id !== leader.id) cluster.cut(id, 4);
    expect(cluster.time.runUntil(() => snapshot()?.source === leader.id, 10_000)).toBe(true);
    expect(cluster.time.runUntil(() => learner.machine.list.length === 60, 10_000)).toBe(true);
    expect(leader.warnings.join()).toContain('did not send it: not connected');
  });

  test('is left alone by a source whose leader has lost its office, and fed in the name of the next', () => {
    const { cluster, leader, learner, snapshot } = joining({ node: slow });
    expect(cluster.time.runUntil(() => (snapshot()?.sentBytes ?? 0) > 0, 5_000)).toBe(true);
    const source = snapshot()?.source ?? 0;
    cluster.settle(cluster.transfer(leader.id, source));
    cluster.time.run(200);
    expect(cluster.leader?.id).toBe(source);
    expect(cluster.time.runUntil(() => learner.machine.list.length === 60, 20_000)).toBe(true);
    cluster.time.run(15_000);
    for (const member of cluster.members.values()) expect(member.machine.openSnapshots).toBe(0);
  });

  test('is a learner: a voter that is behind gets its snapshot from the leader', () => {
    const { cluster, leader } = joining();
    cluster.time.run(3_000);
    const away = [1, 2, 3].find((id) => id !== leader.id) as number;
    cluster.crash(away);
    for (let i = 0; i < 60; i++) cluster.settle(cluster.propose(leader.id, `more ${i}`));
    cluster.start(away);
    const sources: number[] = [];
    const back = cluster.member(away);
    cluster.time.runUntil(() => {
      const sent = leader.core.status().peers.find(({ id }) => id === away)?.snapshot;
      if (sent) sources.push(sent.source);
      return back.snapshotsInstalled === 1;
    }, 10_000);
    expect(new Set(sources)).toEqual(new Set([leader.id]));
  });
});

describe('a leader that looks for a source', () => {
  const healthy = { match: 50, isLearner: false, recovering: false, state: 'replicate' };
  const ask = (...peers: object[]) => {
    const sentTo: number[] = [];
    const paces: string[] = [];
    let rate = 1000;
    const progress = peers.map((peer, position) => ({ id: position + 2, ...healthy, ...peer }));
    const raw = { status: () => ({ progress }) } as unknown as RawNode;
    const isLive = (id: number) => id !== 9;
    const sink = { onRequest: (to: number) => void sentTo.push(to), onStatus: () => {}, onCancel: () => {} };
    const onRate = (to: number, _: number, bytesPerSecond: number) => void paces.push(`${to} ${bytesPerSecond}`);
    const send = (to: number, body: Uint8Array) => decodeDelegation(to, body, { ...sink, onRate });
    const requests = new SnapshotDelegation(
      { self: 1, raw, run: 1, isLive, isMember: () => true, rate: () => rate, shareOf: () => 1, send },
      { silenceTicks: 10, outageTicks: 600 },
    );
    const message = new Message(MessageType.Snap, 7, 1, 3);
    message.snapshot = { index: 40, term: 3, confState: EMPTY_CONF_STATE, data: new Uint8Array(0) };
    const begin = () =>
      requests.ask(
        message,
        () => {},
        () => {},
      )?.source ?? null;
    const paced = (bytesPerSecond: number) => {
      rate = bytesPerSecond;
      requests.tick();
      return paces.splice(0);
    };
    return { begin, paced, sentTo };
  };

  test('takes the voter with the most, and each for one learner at a time', () => {
    const { begin, sentTo } = ask({ match: 45 }, { match: 48 });
    expect([begin(), begin(), begin()]).toEqual([3, 2, null]);
    expect(sentTo).toEqual([3, 2]);
  });

  test('sends each source its part of the rate, when that changes', () => {
    const { begin, paced } = ask({ match: 45 }, { match: 48 });
    begin();
    expect(paced(1000)).toEqual(['3 1000']);
    begin();
    expect(paced(500)).toEqual(['3 500', '2 500', '3 250', '2 250']);
    expect(paced(500)).toEqual([]);
  });

  test.each([
    ['a learner', { isLearner: true }],
    ['one that recovers', { recovering: true }],
    ['one that has less than the snapshot', { match: 39 }],
    ['one that is probed', { state: 'probe' }],
    ['one that does not answer', { id: 9 }],
    ['itself', { id: 1 }],
  ])('does not take %s', (_what, peer) => {
    const { begin, sentTo } = ask(peer);
    expect([begin(), sentTo]).toEqual([null, []]);
  });
});

describe('a member that is asked for a snapshot', () => {
  const asked = { id: 5, term: 3, session: 2, learner: 7, index: 40 };
  const answer = (
    ask: typeof asked,
    member: { applied?: number; recovery?: object; lead?: number; voters?: number[] },
  ) => {
    const statuses: DelegationStatus[] = [];
    const paces: number[] = [];
    const status = { lead: member.lead ?? 1, recovery: member.recovery ?? null, stateLost: false };
    const onStatus = (_: number, body: DelegationStatus) => void statuses.push(body);
    const sink = { onRequest: () => {}, onCancel: () => {}, onRate: () => {}, onStatus };
    let opened = 0;
    const source = new DelegatedSender({
      self: 2,
      raw: { term: 3, status: () => status } as unknown as RawNode,
      stateMachine: { openSnapshot: () => void opened++ },
      applied: () => member.applied ?? 50,
      confState: () => ({ ...EMPTY_CONF_STATE, voters: member.voters ?? [1, 2], learners: [7] }),
      send: (_, message) => decodeDelegation(2, message, sink),
      stream: () => () => {},
      spend: () => 0,
      pace: (bytesPerSecond) => void paces.push(bytesPerSecond),
    });
    source.onRequest(1, ask);
    return { paces, source, statuses, opened: () => opened };
  };

  test.each([
    ['that it has not applied', { applied: 39 }, 'it has applied 39, not 40'],
    ['while it recovers', { recovery: {} }, 'it recovers'],
    ['by one who does not lead it', { lead: 4 }, 'its leader is 4 of term 3'],
  ])('refuses one %s', (_what, member, reason) => {
    const { opened, statuses } = answer(asked, member);
    expect(statuses).toEqual([{ id: 5, state: 'failed', sentBytes: 0, totalBytes: 0, reason }]);
    expect(opened()).toBe(0);
  });

  test('goes by the rate of the leader that asked for it', () => {
    const { paces, source } = answer(asked, {});
    source.onRate(4, asked.id, 7);
    source.onRate(1, asked.id + 1, 8);
    expect(paces).toEqual([]);
    source.onRate(1, asked.id, 9);
    expect(paces).toEqual([9]);
  });

  test('refuses one for a stranger, one of another term, and a second one', () => {
    expect(answer({ ...asked, learner: 8 }, {}).statuses[0]?.reason).toContain('8 is not in the configuration');
    expect(answer({ ...asked, term: 2 }, {}).statuses[0]?.reason).toContain('of term 3');
    const { opened, source, statuses } = answer(asked, {});
    source.onRequest(1, { ...asked, id: 6 });
    expect(statuses).toMatchObject([{ id: 6, state: 'failed', reason: 'it is sending one to member 7' }]);
    expect(opened()).toBe(1);
  });
});

test('messages between a leader and a source are read as they were written, and malformed ones are refused', () => {
  const heard: unknown[] = [];
  const sink = {
    onRequest: (from: number, ask: object) => void heard.push([from, ask]),
    onStatus: (from: number, status: object) => void heard.push([from, status]),
    onCancel: (from: number, id: number) => void heard.push([from, id]),
    onRate: (from: number, id: number, bytesPerSecond: number) => void heard.push([from, id, bytesPerSecond]),
  };
  const asked = { id: 2 ** 52, term: 4, session: 0, learner: 9, index: 1_000 };
  const status = { id: 7, state: 'failed', sentBytes: 5, totalBytes: 2 ** 40, reason: 'no way' } as const;
  for (const body of [encodeRequest(asked), encodeStatus(status), encodeCancel(8), encodeRate(8, 2 ** 26)])
    decodeDelegation(3, body, sink);
  expect(heard).toEqual([
    [3, asked],
    [3, status],
    [3, 8],
    [3, 8, 2 ** 26],
  ]);
  for (const body of [[9, 1], [2, 1, 7, 0, 0, 0], [1, 1], []]) {
    expect(() => decodeDelegation(3, Uint8Array.from(body), sink)).toThrow(
      expect.objectContaining({ code: 'malformed-frame' }),
    );
  }
});

describe('on real disks and sockets', () => {
  let cluster: RealCluster | null = null;

  afterEach(async () => {
    await cluster?.stop();
    cluster = null;
  });

  test('a voter feeds a learner, which answers the leader', async () => {
    cluster = await RealCluster.start([1, 2, 3], {
      snapshotEntries: 50,
      keepEntries: 10,
      flushEntries: 50,
      learnerSource: 'voter',
      learnerBytesPerSecond: 256 * KIB,
      learnerMinBytesPerSecond: 256 * KIB,
    });
    const leader = await cluster.leader();
    const padding = 'x'.repeat(2 * KIB);
    for (let i = 0; i < 3; i++) {
      await Promise.all(
        Array.from({ length: 100 }, (_, j) => leader.node.propose(Buffer.from(`${i}.${j} ${padding}`))),
      );
    }
    await leader.node.snapshot();
    await cluster.listen(4);
    const learner = await cluster.startMember(4);
    const sources = new Set<number>();
    const installed = new Promise((resolve) => learner.node.once('snapshot-installed', resolve));
    await leader.node.changeMembership(change(ConfChangeType.AddLearnerNode, 4));
    await until('a snapshot from another member', () => {
      const sent = leader.node.status().peers.find(({ id }) => id === 4)?.snapshot;
      if (sent) sources.add(sent.source);
      return sources.size > 0;
    });
    await installed;
    await until('the learner to have everything', () => learner.list.length === 300);
    expect(sources.has(leader.id)).toBe(false);
    expect(learner.list).toEqual(leader.list);
  });
});
