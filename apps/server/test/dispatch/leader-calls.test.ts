import { EventEmitter } from 'node:events';
import { etcdErrors, LeaseService, MaintenanceService, RpcError, StatusCode } from '@understudy/protocol';
import { RaftNodeError } from '@understudy/raft-node';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { LeaderCalls } from '../../src/dispatch/leader-calls.js';
import type { Member } from '../../src/member/member.js';

const { leaseTimeToLive, leaseRevoke } = LeaseService.methods;
const turn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));
const config = { electionTimeoutMs: 1000 };
const CALL = { raw: null, timeoutMs: 2000 };

/** What LeaderCalls uses of a node; calls of a peer go straight to it. */
class FakeNode extends EventEmitter {
  readonly called: number[] = [];
  leader = 0;

  constructor(
    readonly id: number,
    readonly peers: Map<number, LeaderCalls>,
  ) {
    super();
  }

  get isLeader(): boolean {
    return this.leader === this.id;
  }

  elect(leader: number): void {
    this.leader = leader;
    this.emit('leader-change');
  }

  async callPeer(to: number, body: Uint8Array): Promise<Uint8Array> {
    this.called.push(to);
    const peer = this.peers.get(to);
    if (peer === undefined) throw new RaftNodeError('unreachable', 'no stream to it', { outcome: 'unknown' });
    return peer.answer(body);
  }
}

function pair() {
  const peers = new Map<number, LeaderCalls>();
  const nodes = [new FakeNode(1, peers), new FakeNode(2, peers)] as const;
  const [first, second] = nodes.map((node) => new LeaderCalls({ node, config } as unknown as Member));
  peers.set(1, first as LeaderCalls).set(2, second as LeaderCalls);
  return { nodes, calls: [first, second] as [LeaderCalls, LeaderCalls], peers };
}

describe('calls that only the leader can answer', () => {
  const answer = async (by: string) => leaseTimeToLive.output.create({ id: BigInt(by.length) });

  it('say that there is no leader while the caller still listens', async () => {
    const { calls } = pair();
    const ask = calls[1].add(leaseTimeToLive, () => answer('nobody'));
    vi.useFakeTimers();
    onTestFinished(() => void vi.useRealTimers());
    let failure: unknown;
    Promise.resolve(ask(leaseTimeToLive.input.create({ id: 7n }), CALL)).catch((error) => (failure = error));
    await vi.advanceTimersByTimeAsync(CALL.timeoutMs - 1);
    expect(failure).toMatchObject(RpcError.from(etcdErrors.noLeader));
  });

  it('end early enough for the caller to get the error', async () => {
    const { nodes } = pair();
    const given: unknown[] = [];
    const member = { node: nodes[1], config, readBarrier: async ({ timeoutMs }: typeof CALL) => given.push(timeoutMs) };
    const calls = new LeaderCalls(member as unknown as Member);
    await calls.catchUp(CALL);
    await calls.catchUp({ raw: null, timeoutMs: undefined });
    member.config = { electionTimeoutMs: 10_000 };
    await calls.catchUp({ raw: null, timeoutMs: undefined });
    expect(given).toEqual([1600, 5000, 23_000]);
  });

  it('wait in line when there are very many, so that each is passed on once', async () => {
    const { nodes, calls } = pair();
    for (const node of nodes) node.leader = 1;
    calls[0].add(leaseTimeToLive, () => answer('leader'));
    let [now, most] = [0, 0];
    const { callPeer } = nodes[1];
    nodes[1].callPeer = async (to, body) => {
      most = Math.max(most, ++now);
      if (now > 1024) throw new RaftNodeError('overloaded', 'too many peer calls', { outcome: 'not-applied' });
      await turn();
      now -= 1;
      return callPeer.call(nodes[1], to, body);
    };
    const ask = calls[1].add(leaseTimeToLive, () => answer('nobody else'), { idempotent: true });
    const patient = { ...CALL, timeoutMs: undefined };
    const many = Array.from({ length: 30_000 }, () => ask(leaseTimeToLive.input.create({ id: 7n }), patient));
    expect((await Promise.all(many)).every(({ id }) => id === 6n)).toBe(true);
    expect(most).toBeLessThan(1024);
    expect(nodes[1].called).toHaveLength(many.length);
  });

  it('that wait in line are answered here if this member is elected meanwhile, and wait if the leader is lost', async () => {
    const { nodes, calls } = pair();
    for (const node of nodes) node.leader = 1;
    const ask = calls[1].add(leaseTimeToLive, () => answer('here'));
    const lost: (() => void)[] = [];
    nodes[1].callPeer = (to) => {
      nodes[1].called.push(to);
      return new Promise((_, reject) => lost.push(() => reject(new RaftNodeError('lost', 'the leader', {}))));
    };
    const many = Array.from({ length: 300 }, () => ask(leaseTimeToLive.input.create({ id: 7n }), CALL));
    const settled = Promise.allSettled(many);
    await turn();
    const sent = lost.length;
    expect(sent).toBeLessThan(300);
    nodes[1].elect(0);
    for (const fail of lost.splice(0)) fail();
    await turn();
    nodes[1].elect(2);
    const waited = (await settled).slice(sent);
    expect(waited.map((one) => (one.status === 'fulfilled' ? one.value.id : one.reason))).toEqual(waited.map(() => 4n));
    expect(new Set(nodes[1].called)).toEqual(new Set([1]));
  });

  it('leave the queue when their caller cancels or times out', async () => {
    vi.useFakeTimers();
    onTestFinished(() => void vi.useRealTimers());
    const { nodes, calls } = pair();
    for (const node of nodes) node.leader = 1;
    calls[0].add(leaseRevoke, () => new Promise<never>(() => undefined));
    const ask = calls[1].add(leaseRevoke, () => Promise.reject(new Error('not here')));
    for (let i = 0; i < 200; i++) void ask({ id: 1n }, CALL);
    const caller = new AbortController();
    const codes: number[] = [];
    for (const call of [CALL, { ...CALL, signal: caller.signal }])
      ask({ id: 2n }, call).catch(({ code }) => codes.push(code));
    caller.abort();
    await vi.advanceTimersByTimeAsync(CALL.timeoutMs);
    expect(codes).toEqual([StatusCode.CANCELLED, StatusCode.DEADLINE_EXCEEDED]);
    expect(nodes[1].called).toHaveLength(200);
  });

  it('are answered by the leader, whichever member gets them', async () => {
    const { nodes, calls } = pair();
    for (const node of nodes) node.leader = 1;
    calls[0].add(leaseTimeToLive, () => answer('leader'));
    const ask = calls[1].add(leaseTimeToLive, () => answer('nobody else'));
    expect((await ask(leaseTimeToLive.input.create({ id: 7n }), CALL)).id).toBe(6n);
    expect(nodes[1].called).toEqual([1]);
  });

  it('a refusal keeps its code, its text, and what is certain of its outcome, on the way through a follower', async () => {
    const { nodes, calls } = pair();
    for (const node of nodes) node.leader = 1;
    const errors = [
      RpcError.from(etcdErrors.memberNotFound),
      RpcError.from(etcdErrors.learnerNotReady),
      new RpcError(StatusCode.UNAVAILABLE, 'who knows: ä€', { outcome: 'unknown', retryable: true }),
    ];
    for (const error of errors) {
      calls[0].add(leaseRevoke, () => Promise.reject(error));
      const ask = calls[1].add(leaseRevoke, () => Promise.reject(new Error('not here')));
      const { code, text, outcome, retryable } = error;
      await expect(ask(leaseRevoke.input.create(), CALL)).rejects.toMatchObject({ code, text, outcome, retryable });
    }
  });

  it('other errors than RpcError are reported without details', async () => {
    const { nodes, calls } = pair();
    for (const node of nodes) node.leader = 1;
    calls[0].add(leaseRevoke, () => Promise.reject(new Error('secret')));
    const ask = calls[1].add(leaseRevoke, () => Promise.reject(new Error('not here')));
    await expect(ask(leaseRevoke.input.create(), CALL)).rejects.toMatchObject({
      code: StatusCode.INTERNAL,
      message: expect.not.stringContaining('secret'),
    });
  });

  it('wait for a leader, and go to the next one if it changes before anything was applied', async () => {
    const { nodes, calls } = pair();
    calls[0].add(leaseRevoke, async () => leaseRevoke.output.create());
    const ask = calls[1].add(leaseRevoke, () => Promise.reject(new Error('not here')));
    const asked = ask(leaseRevoke.input.create(), CALL);
    await turn();
    // The follower knows its leader before the leader itself does: the call is refused, and repeated.
    nodes[1].elect(1);
    await turn();
    nodes[0].elect(1);
    await asked;
    expect(nodes[1].called.length).toBeGreaterThan(1);
  });

  it('give up in time if there is no leader', async () => {
    const { calls } = pair();
    const ask = calls[1].add(leaseRevoke, () => Promise.reject(new Error('not here')));
    const asked = ask(leaseRevoke.input.create(), { raw: null, timeoutMs: 20 });
    await expect(asked).rejects.toMatchObject({ ...etcdErrors.noLeader });
  });

  it('are repeated after an unknown outcome only if that is harmless', async () => {
    const { nodes, calls, peers } = pair();
    nodes[1].leader = 9;
    const once = calls[1].add(leaseRevoke, () => Promise.reject(new Error('not here')));
    await expect(once(leaseRevoke.input.create(), CALL)).rejects.toMatchObject({ outcome: 'unknown', retryable: true });
    expect(nodes[1].called).toEqual([9]);
    const idempotent = calls[1].add(leaseTimeToLive, () => answer(''), { idempotent: true });
    const asked = idempotent(leaseTimeToLive.input.create(), CALL);
    await turn();
    calls[0].add(leaseTimeToLive, () => answer('leader'));
    nodes[0].leader = 1;
    peers.set(9, calls[0]);
    expect((await asked).id).toBe(6n);
  });

  it('a body that is no call, or of a method that needs no leader, is refused', async () => {
    const { nodes, calls } = pair();
    nodes[0].leader = 1;
    const { id } = MaintenanceService.methods.status;
    for (const body of [[], [9, 0, 1], [1, 0xff, 0xff], [1, id >> 8, id & 0xff]]) {
      const reply = await calls[0].answer(Uint8Array.from(body));
      expect([...reply.subarray(0, 3)]).toEqual([1, 1, etcdErrors.notCapable.code]);
    }
  });
});
