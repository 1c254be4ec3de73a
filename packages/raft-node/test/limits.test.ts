import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { systemClock } from '../src/contracts/clock.js';
import { type Command, RaftNode, type RaftNodeOptions } from '../src/index.js';
import { ListDisk, ListMachine, MemoryDisk, MemoryHub, MemoryLog } from '../src/testing/index.js';

type Options = Omit<RaftNodeOptions, 'id'>;

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const defer = (run: () => void): void => void setImmediate(run);
const BODY = Buffer.from('x');
const neverAnswer = (): Promise<Uint8Array> => new Promise(() => {});

/** Takes a millisecond for each command, and counts the commands of each turn of the event loop. */
class SlowMachine extends ListMachine {
  spentMs = 0;
  readonly turns: number[] = [];
  #inTurn = 0;

  override apply(command: Command<string>) {
    this.spentMs++;
    if (this.#inTurn++ === 0) {
      void Promise.resolve().then(() => {
        this.turns.push(this.#inTurn);
        this.#inTurn = 0;
      });
    }
    return super.apply(command);
  }
}

async function start(ids: readonly number[], options: Options) {
  const hub = new MemoryHub({ defer });
  const warn = vi.fn();
  const logger = { debug: vi.fn(), info: vi.fn(), warn, error: vi.fn() };
  const starts = ids.map(async (id) => {
    const machine = new SlowMachine(new ListDisk(), defer);
    const transport = hub.transport(id);
    const clock = { ...systemClock, now: () => systemClock.now() + machine.spentMs };
    // The election timeouts differ, so that the first election has a winner.
    const random = (max: number): number => Math.floor((max * id) / 10);
    const node = await RaftNode.start(
      { log: new MemoryLog(new MemoryDisk(), { defer }), transport, stateMachine: machine, clock, random, logger },
      { id, bootstrap: { members: ids.map((id) => ({ id })) }, heartbeatIntervalMs: 10, ...options },
    );
    node.setPeerAddresses(ids.map((id) => ({ id, urls: [] })));
    return { node, machine, transport };
  });
  await vi.advanceTimersByTimeAsync(1_500);
  const members = await Promise.all(starts);
  const leader = members.find(({ node }) => node.isLeader);
  if (leader === undefined) throw new Error('no leader was elected');
  return { ...leader, members, warn, peer: leader.node.id === 1 ? 2 : 1 };
}

/** Expects that `promise` settles after `ms`, give or take a few ticks; returns its error, or its value. */
async function endAfter(ms: number, promise: Promise<unknown>): Promise<unknown> {
  const ended = vi.fn();
  promise.then(ended, ended);
  await vi.advanceTimersByTimeAsync(ms - 30);
  expect(ended).not.toHaveBeenCalled();
  await vi.advanceTimersByTimeAsync(60);
  expect(ended).toHaveBeenCalled();
  return ended.mock.lastCall?.[0];
}

/** The most commands that one turn applies, of 500 that are proposed together. */
async function longestTurn(options: Options, commandBytes: number): Promise<number> {
  const { node, machine } = await start([1], options);
  const proposals = Array.from({ length: 500 }, () => node.propose(Buffer.alloc(commandBytes)));
  await vi.advanceTimersByTimeAsync(200);
  await Promise.all(proposals);
  return Math.max(...machine.turns);
}

test('a read that no quorum confirms ends after readTimeoutMs', async () => {
  const { node, transport } = await start([1, 2], { readTimeoutMs: 300 });
  transport.setPeers([]);
  expect(await endAfter(300, node.readBarrier())).toMatchObject({ code: 'timeout' });
});

test('a call that the peer does not answer ends after peerCallTimeoutMs', async () => {
  const { node, peer } = await start([1, 2], { peerCallTimeoutMs: 300, onPeerCall: neverAnswer });
  expect(await endAfter(300, node.callPeer(peer, BODY))).toMatchObject({ code: 'timeout' });
});

test('maxPendingPeerCalls limits the calls that wait, and those that a peer is answering', async () => {
  const { node, peer } = await start([1, 2], { maxPendingPeerCalls: 2, onPeerCall: neverAnswer });
  const call = (): Promise<unknown> => node.callPeer(peer, BODY, { timeoutMs: 100 }).catch((error) => error);
  const calls = Promise.all([call(), call(), call()]);
  await vi.advanceTimersByTimeAsync(200);
  expect(await calls).toMatchObject([{ code: 'timeout' }, { code: 'timeout' }, { code: 'overloaded' }]);

  const later = call();
  await vi.advanceTimersByTimeAsync(200);
  expect(await later).toMatchObject({ code: 'peer-call-failed', message: expect.stringContaining('2 peer calls') });
});

test('stop waits drainTimeoutMs for a proposal that cannot commit', async () => {
  const { node, transport } = await start([1, 2], { drainTimeoutMs: 300 });
  transport.setPeers([]);
  const proposal = node.propose(BODY).catch((error) => error);
  expect(await endAfter(300, node.stop({ handOver: false }))).toBeUndefined();
  expect(await proposal).toMatchObject({ code: 'stopped', outcome: 'unknown' });
});

test.each([
  { ids: [1, 2, 3], stopping: 2 },
  { ids: [1, 2, 3, 4, 5], stopping: 3 },
])('a leader neither waits for a successor nor warns if $stopping of $ids stop with it', async ({ ids, stopping }) => {
  const { node, members, warn } = await start(ids, {});
  const stopped = vi.fn();
  node.propose(BODY).catch(() => undefined);
  void node.stop({ handOver: true }).then(stopped);
  for (const other of members.filter((member) => member.node !== node).slice(0, stopping)) void other.transport.stop();
  await vi.advanceTimersByTimeAsync(50);
  expect(stopped).toHaveBeenCalled();
  expect(warn).not.toHaveBeenCalled();
});

test('a stopping follower that reaches only its leader waits for its proposal', async () => {
  const { node: leader, members } = await start([1, 2, 3, 4, 5], {});
  const [follower, ...others] = members.filter(({ node }) => node !== leader);
  if (follower === undefined) throw new Error('there is no follower');
  for (const { transport } of others) transport.setPeers([{ id: leader.id, urls: [] }]);
  const outcomes = Promise.allSettled([follower.node.propose(BODY), follower.node.stop({ handOver: true })]);
  await vi.advanceTimersByTimeAsync(200);
  expect(await outcomes).toMatchObject([{ status: 'fulfilled' }, { status: 'fulfilled' }]);
});

test('a stopping leader warns if a connected voter does not take over', async () => {
  const { node, transport, warn } = await start([1, 2], { drainTimeoutMs: 300 });
  vi.spyOn(transport, 'send').mockReturnValue('sent');
  void node.stop({ handOver: true });
  await vi.advanceTimersByTimeAsync(400);
  expect(warn).toHaveBeenCalledWith('leadership was not handed over', expect.anything());
});

test('a turn applies as many commands as fit into applyTurnBytes', async () => {
  expect(await longestTurn({ applyTurnBytes: 10_500, applyTurnMs: 10_000 }, 1_000)).toBe(10);
});

test('a turn ends after applyTurnMs', async () => {
  expect(await longestTurn({ applyTurnMs: 100 }, 1)).toBe(100);
});

test('a turn that ends after applyTurnMs counts only its own bytes towards flushBytes', async () => {
  const { node, machine } = await start([1], { applyTurnMs: 100, flushBytes: 1_000_000, flushIntervalMs: 60_000 });
  const flush = vi.spyOn(machine, 'flush');
  const proposals = Array.from({ length: 500 }, () => node.propose(BODY));
  await vi.advanceTimersByTimeAsync(200);
  await Promise.all(proposals);
  expect(flush).not.toHaveBeenCalled();
});
