import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { EMPTY_CONF_STATE, StateType } from '@understudy/raft-core';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import type { StateMachine } from '../src/contracts/state-machine.js';
import { type FileState, FileStateMachine, RaftNode, type RaftNodeOptions } from '../src/index.js';
import { GuardedStateMachine } from '../src/log/guarded-state-machine.js';
import { ListDisk, ListMachine, MemoryDisk, MemoryHub, MemoryLog } from '../src/testing/index.js';

const defer = (run: () => void): void => void setImmediate(run);

/** A member alone, whose embedder counts bytes, and does what `faults` says instead. */
async function start(
  faults: object = {},
  options: Partial<RaftNodeOptions> = {},
  hub: MemoryHub = new MemoryHub({ defer }),
) {
  const directory = await mkdtemp(join(tmpdir(), 'embedder-'));
  const state = {
    bytes: 0,
    apply: ({ data }: { data: Uint8Array }) => {
      state.bytes += data.length;
      return state.bytes;
    },
    serialize: () => Buffer.from(String(state.bytes)),
    restore: (bytes: Uint8Array) => {
      state.bytes = Number(Buffer.from(bytes));
    },
    ...faults,
  };
  const log = new MemoryLog(new MemoryDisk(), { defer });
  const node: RaftNode<number> = await RaftNode.start(
    {
      log,
      transport: hub.transport(options.id ?? 1),
      stateMachine: await FileStateMachine.open(state as FileState<number>, { directory }),
    },
    { id: 1, bootstrap: { members: [{ id: 1 }] }, heartbeatIntervalMs: 10, electionTimeoutMs: 100, ...options },
  );
  onTestFinished(async () => {
    await node.stop().catch(() => undefined);
    await rm(directory, { recursive: true, force: true });
  });
  return { node, state, log };
}

const boom = (): never => {
  throw new Error('boom');
};

describe('a request with an argument that is none', () => {
  test('is refused by the name of the argument, and has changed nothing', async () => {
    const { node, state } = await start();
    await node.propose(Buffer.from('a'));
    const { firstIndex, lastIndex } = node.status();
    const asked: [string, Promise<unknown>][] = [
      ['data', node.propose('text' as never)],
      ['data', node.propose(undefined as never)],
      ['timeoutMs', node.propose(Buffer.from('b'), { timeoutMs: Number.POSITIVE_INFINITY })],
      [
        'timeoutMs',
        node.propose(Buffer.from('b'), { timeoutMs: '500' as never, signal: new AbortController().signal }),
      ],
      ['timeoutMs', node.readBarrier({ timeoutMs: Number.NaN })],
      ['timeoutMs', node.transferLeadership('any', { timeoutMs: Number.NaN })],
      ['context', node.changeMembership({ transition: 0, changes: [], context: 'text' as never })],
      ['changes', node.changeMembership({ transition: 0, changes: 'text' as never, context: Buffer.from('') })],
      ['keepEntries', node.snapshot({ keepEntries: -1000 })],
      ['keepEntries', node.snapshot({ keepEntries: 0.5 })],
      ['body', node.callPeer(2, 'text' as never)],
      ['to', node.callPeer(-1, Buffer.from('a'))],
    ];
    for (const [name, request] of asked) {
      const message = expect.stringMatching(new RegExp(`^${name} is `));
      await expect(request).rejects.toMatchObject({ code: 'invalid-argument', outcome: 'not-applied', message });
    }
    await node.readBarrier();
    expect([state.bytes, node.status().firstIndex, node.status().lastIndex]).toEqual([1, firstIndex, lastIndex]);
  });
});

describe('whatever the embedder throws or gives', () => {
  test('a result is answered though a later command of the same run throws, and what waits is unknown', async () => {
    const { node } = await start({
      apply: ({ data }: { data: Uint8Array }) => (data.length > 1 ? boom() : data.length),
    });
    const outcomes = await Promise.allSettled(['a', 'bb', 'c'].map((text) => node.propose(Buffer.from(text))));
    expect(outcomes).toMatchObject([
      { status: 'fulfilled', value: 1 },
      { reason: { code: 'failed', outcome: 'unknown' } },
      { reason: { code: 'failed', outcome: 'unknown' } },
    ]);
    await node.stop();
  });

  test('an apply that returns a promise stops the member with that reason', async () => {
    const { node } = await start({ apply: () => Promise.reject(new Error('boom')) });
    await expect(node.propose(Buffer.from('a'))).rejects.toMatchObject({ code: 'failed', outcome: 'unknown' });
    expect(node.failure?.message).toContain('apply gave a promise');
    await node.stop();
  });

  test.each([
    ['throws', boom, 'boom'],
    ['gives a text', () => 'text', 'serialize gave string, not bytes'],
  ])('a serialize that %s fails the snapshot that was asked for, and the member stops', async (_, serialize, text) => {
    const { node } = await start({ serialize });
    await node.propose(Buffer.from('a'));
    await expect(node.snapshot()).rejects.toThrow(text);
    expect(node.failure?.code).toBe('failed');
    await node.stop();
  });

  test.each([
    ['throws', boom, 'boom'],
    ['rejects', async () => boom(), 'boom'],
    ['gives no bytes', async () => 'text', 'onPeerCall gave string, not bytes'],
  ])('an onPeerCall that %s is reported to the peer', async (_, onPeerCall, text) => {
    const hub = new MemoryHub({ defer });
    const { node } = await start({}, {}, hub);
    const { node: peer } = await start(
      {},
      { id: 2, bootstrap: undefined as never, onPeerCall: onPeerCall as never },
      hub,
    );
    for (const one of [node, peer]) one.setPeerAddresses([1, 2].map((id) => ({ id, urls: [] })));
    await expect(node.callPeer(2, Buffer.from('a'))).rejects.toMatchObject({
      code: 'peer-call-failed',
      message: expect.stringContaining(text),
    });
  });
});

describe('a state machine that', () => {
  const meta = { index: 7, term: 1, confState: EMPTY_CONF_STATE };
  const guarded = (machine: object) => new GuardedStateMachine(machine as StateMachine<number, string>);
  const nothing = (async function* () {})();

  test.each([
    ['throws', boom, 'boom'],
    ['gives nothing', () => undefined, 'is none at that index'],
    ['gives another index', async () => ({ meta: { ...meta, index: 6 }, hash: 'a' }), 'is none at that index'],
  ])('%s when it is to stage a snapshot refuses it by a rejection', async (_, stageSnapshot, text) => {
    await expect(guarded({ stageSnapshot }).stageSnapshot(meta, nothing)).rejects.toThrow(text);
  });

  test('throws instead of calling back, or calls back twice, has answered once', () => {
    const answers: unknown[] = [];
    const note = (error: unknown): void => void answers.push(error);
    guarded({ flush: boom }).flush(note);
    guarded({ openSnapshot: boom }).openSnapshot(note);
    guarded({ installSnapshot: boom }).installSnapshot({ meta, hash: 'a' }, note);
    expect(answers.splice(0)).toMatchObject(Array(3).fill({ message: 'boom' }));
    const twice = (done: (error: null, value: object) => void): void => {
      done(null, meta);
      done(null, meta);
    };
    guarded({ flush: twice }).flush(note);
    expect(answers).toEqual([null]);
  });

  test('does not close keeps nothing else open, and stop rejects', async () => {
    const log = new MemoryLog(new MemoryDisk(), { defer });
    const closed: string[] = [];
    const close = log.close.bind(log);
    log.close = (done) => {
      closed.push('log');
      close(done);
    };
    const stateMachine = Object.assign(new ListMachine(new ListDisk(), defer), { close: async () => boom() });
    const transport = new MemoryHub({ defer }).transport(1);
    const node = await RaftNode.start({ log, transport, stateMachine }, { id: 1, bootstrap: { members: [{ id: 1 }] } });
    await expect(node.stop()).rejects.toThrow('boom');
    expect(closed).toEqual(['log']);
  });
});

test('what apply keeps of its data does not keep the frame that it came in', async () => {
  const { proposalData } = await import('../src/wire/proposal-header.js');
  const frame = new Uint8Array(1024 * 1024);
  const data = proposalData(frame.subarray(100, 200));
  expect([data.length, data.buffer.byteLength]).toEqual([82, 82]);
});

test('an async apply is refused before anything is written', async () => {
  const apply = async () => 0;
  const refusal = { code: 'invalid-options', message: expect.stringContaining('apply is async') };
  await expect(
    FileStateMachine.open({ apply, serialize: boom, restore: boom }, { directory: '' }),
  ).rejects.toMatchObject(refusal);
  const log = new MemoryLog(new MemoryDisk(), { defer });
  const stateMachine = Object.assign(new ListMachine(new ListDisk(), defer), { apply });
  const deps = { log, stateMachine, transport: new MemoryHub({ defer }).transport(1) };
  await expect(RaftNode.start(deps, { id: 1, bootstrap: { members: [{ id: 1 }] } })).rejects.toMatchObject(refusal);
  expect(log.lastIndex()).toBe(0);
});

test('a state machine that overwrites its commands and contexts does not change the log', async () => {
  const { node, log } = await start(
    {
      apply: ({ data }: { data: Uint8Array }) => data.fill(0),
      onConfChange: ({ context }: { context: Uint8Array }) => context.fill(0),
    },
    { bootstrap: { members: [{ id: 1, context: Buffer.from('context') }] } },
  );
  await node.propose(Buffer.from('command'));
  expect(Buffer.concat(log.disk.entries.map(({ data }) => data)).toString()).toMatch(/context.*command/s);
});

test.each([
  ['failed', (node: RaftNode<number>) => node.propose(Buffer.from('a')).catch(() => {})],
  ['stopped', (node: RaftNode<number>) => node.stop()],
])('a leader that has %s says that it no longer leads', async (_, end) => {
  const { node } = await start({ apply: boom });
  await vi.waitUntil(() => node.isLeader);
  const leaders: number[] = [];
  node.on('leader-change', ({ leader }) => leaders.push(leader)).on('fatal', () => {});
  await end(node);
  expect([node.isLeader, node.leader, leaders]).toEqual([false, 0, [0]]);
  expect(node.status()).toMatchObject({ leader: 0, state: StateType.Follower, peers: [] });
});

test('a failure is a process warning unless there is a listener', async () => {
  const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
  onTestFinished(() => warn.mockRestore());
  const [heard, unheard] = [await start({ apply: boom }), await start({ apply: boom })];
  heard.node.on('fatal', () => {});
  await Promise.allSettled([heard, unheard].map(({ node }) => node.propose(Buffer.from('a'))));
  expect(warn.mock.calls).toEqual([[unheard.node.failure]]);
});

test('the prefix of a proposal stands before its data, and counts towards its limit', async () => {
  const apply = ({ data }: { data: Uint8Array }): string => Buffer.from(data).toString();
  const { node } = await start({ apply }, { maxProposalBytes: 5 });
  const prefix = Buffer.from('ab');
  expect(await node.propose(Buffer.from('cde'), { prefix })).toBe('abcde');
  await expect(node.propose(Buffer.from('cdef'), { prefix })).rejects.toMatchObject({ code: 'too-large' });
  await expect(node.propose(prefix, { prefix: 'ab' as never })).rejects.toMatchObject({ code: 'invalid-argument' });
});
