import { describe, expect, test, vi } from 'vitest';
import { VirtualCluster } from '../src/testing/index.js';

function three(options: ConstructorParameters<typeof VirtualCluster>[0] = {}) {
  const cluster = new VirtualCluster(options);
  cluster.bootstrap([1, 2, 3]);
  const leader = cluster.elect();
  cluster.settle(cluster.propose(leader.id, 'first'));
  const followers = [1, 2, 3].filter((id) => id !== leader.id) as [number, number];
  return { cluster, leader, followers };
}

describe('a read barrier', () => {
  test('on any member waits for everything that was acknowledged before it', () => {
    const { cluster, leader, followers } = three();
    for (const id of [leader.id, ...followers]) {
      cluster.settle(cluster.propose(leader.id, `before ${id}`));
      const written = leader.core.applied;
      const { value } = cluster.settle(cluster.read(id));
      expect(value).toBeGreaterThanOrEqual(written);
      expect(cluster.member(id).machine.list.at(-1)).toBe(`before ${id}`);
    }
  });

  test('costs one round for all that wait in a turn', () => {
    const { cluster, leader } = three();
    cluster.time.run(50);
    const frames = leader.framesSent;
    const reads = Array.from({ length: 500 }, () => cluster.read(leader.id));
    cluster.time.run(4);
    expect(reads.every(({ done, error }) => done && error === null)).toBe(true);
    expect(leader.framesSent - frames).toBeLessThanOrEqual(4);
  });

  test('does not join a round that was asked before it', () => {
    const { cluster, leader } = three({ latencyMs: 10 });
    cluster.time.run(50);
    const early = cluster.read(leader.id);
    cluster.time.run(15);
    const late = cluster.read(leader.id);
    cluster.time.run(6);
    expect([early.done, late.done]).toEqual([true, false]);
    cluster.time.run(15);
    expect(late.done).toBe(true);
  });

  test('is never answered by a leader that was cut off, even while another one writes', () => {
    const { cluster, leader, followers } = three();
    cluster.partition([leader.id], followers);
    const stale = cluster.read(leader.id, 5_000);
    const next = cluster.elect(followers);
    cluster.settle(cluster.propose(next.id, 'newer'));
    expect(stale.done).toBe(false);
    cluster.heal();
    cluster.settle(stale);
    // Asked again of the new leader, it may be answered; then it has seen the write.
    if (stale.error === null) expect(leader.machine.list).toContain('newer');
  });

  test('asks again, of the new leader, when the one it asked is gone', () => {
    const { cluster, leader, followers } = three();
    const read = cluster.read(followers[0], 10_000);
    cluster.time.run(0);
    cluster.crash(leader.id);
    cluster.settle(read);
    expect(read.error).toBeNull();
  });

  test('that begins during an election waits for its end', () => {
    const { cluster, leader, followers } = three();
    const [asked, next] = followers;
    cluster.transfer(leader.id, next);
    while (cluster.member(asked).core.leader !== 0) cluster.time.run(1);
    expect(cluster.settle(cluster.read(asked)).error).toBeNull();
  });

  test('fails soon after the leader is gone, however many rounds were open', () => {
    const { cluster, leader, followers } = three();
    const [asked] = followers;
    cluster.partition([asked], [leader.id, followers[1]]);
    const reads = Array.from({ length: 6 }, () => {
      const read = cluster.read(asked, 60_000);
      cluster.time.run(1);
      return read;
    });
    cluster.time.run(5_000);
    expect(reads.map(({ error }) => error?.code)).toEqual(reads.map(() => 'no-leader'));
  });

  test('fails at once if no leader is known, and at its deadline if no member answers', () => {
    const { cluster, leader, followers } = three();
    cluster.partition([leader.id], followers);
    const unanswered = cluster.read(leader.id, 300);
    cluster.settle(unanswered);
    expect(unanswered.error).toMatchObject({ code: 'timeout', outcome: 'not-applied', retryable: true });
    cluster.time.run(5_000);
    expect(cluster.settle(cluster.read(leader.id)).error?.code).toBe('no-leader');
  });

  test('is refused beyond the limit of those that wait', () => {
    const { cluster, leader } = three({ node: { maxPendingReads: 3 } });
    const reads = Array.from({ length: 4 }, () => cluster.read(leader.id));
    cluster.time.run(50);
    expect(reads.map(({ error }) => error?.code)).toEqual([undefined, undefined, undefined, 'overloaded']);
    expect(leader.core.status().pendingReads).toBe(0);
  });
});

describe('with a round trip that is longer than the retry interval', () => {
  const distant = () => three({ latencyMs: 300, node: { electionTimeoutMs: 3_000 } });

  test('a read takes the answer to its first attempt', () => {
    const { cluster, leader, followers } = distant();
    const reads = [cluster.read(leader.id), cluster.read(followers[0])];
    cluster.time.run(650);
    for (const read of reads) expect(read).toMatchObject({ done: true, error: null });
  });

  test('a read does not wait for the answers to earlier rounds', () => {
    const { cluster, leader } = distant();
    const reads = Array.from({ length: 20 }, () => {
      cluster.time.run(1);
      return cluster.read(leader.id);
    });
    cluster.time.run(750);
    for (const read of reads) expect(read).toMatchObject({ done: true, error: null });
  });
});

describe('a commit barrier', () => {
  test.each(['leader', 'follower'])('passes on a %s whose disk stalls, where a scan finds what is missing', (role) => {
    const { cluster, leader, followers } = three();
    cluster.time.run(50);
    const member = role === 'leader' ? leader : cluster.member(followers[1]);
    member.diskStalled = true;
    for (const text of ['a', 'b']) cluster.settle(cluster.propose(followers[0], text));
    const scan = (afterIndex: number): string[] => {
      const found: string[] = [];
      expect(member.core.scanUnapplied(afterIndex, (data) => found.push(Buffer.from(data).toString()))).toBe(true);
      return found;
    };
    const passed = vi.fn();
    member.core.commitBarrier(1_000, (error) => passed(error, scan(0)));
    const read = cluster.read(member.id);
    cluster.time.run(20);
    expect(passed.mock.calls).toEqual([[null, ['a', 'b']]]);
    expect(scan(member.core.applied + 1)).toEqual(['b']);
    expect(read.done).toBe(false);
    member.diskStalled = false;
    expect(cluster.settle(read).error).toBeNull();
    expect(scan(0)).toEqual([]);
  });

  test("lets a leader's scan find a backlog that the log no longer has in memory, and nothing uncommitted", () => {
    const { cluster, leader, followers } = three({ turnMs: 1, node: { applyTurnEntries: 1 } });
    const texts = Array.from({ length: 200 }, (_, at) => String(at));
    const first = leader.core.applied + 1;
    for (const text of texts) cluster.propose(leader.id, text);
    cluster.time.run(20);
    cluster.partition([leader.id], followers);
    for (const text of texts) cluster.propose(leader.id, `uncommitted ${text}`);
    cluster.time.run(20);
    const unapplied = texts.slice(leader.core.applied + 1 - first);
    expect(unapplied.length).toBeGreaterThan(100);
    leader.log.entries = () => 'pending';
    const found: string[] = [];
    expect(leader.core.scanUnapplied(0, (data) => found.push(Buffer.from(data).toString()))).toBe(true);
    expect(found).toEqual(unapplied);
  });

  test('waits on a follower that lacks acknowledged entries', () => {
    const { cluster, leader, followers } = three();
    const { core } = cluster.member(followers[0]);
    cluster.partition([followers[0]], [leader.id, followers[1]]);
    cluster.settle(cluster.propose(leader.id, 'missed'));
    cluster.time.run(10);
    cluster.heal();
    const passed = vi.fn();
    core.commitBarrier(1_000, (error) => passed(error, core.commit));
    cluster.time.run(500);
    expect(passed.mock.calls).toEqual([[null, leader.core.commit]]);
  });

  test('does not pass without a quorum', () => {
    const { cluster, leader, followers } = three();
    cluster.partition([leader.id], followers);
    const done = vi.fn();
    leader.core.commitBarrier(300, done);
    cluster.time.run(500);
    expect(done.mock.calls).toMatchObject([[{ code: 'timeout' }, 0]]);
  });
});
