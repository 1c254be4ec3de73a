import { Duplex } from 'node:stream';
import { setImmediate as turn } from 'node:timers/promises';
import { KVService, LeaseService, LockService, type MethodDescriptor, WatchService } from '@understudy/protocol';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { Arrival } from '../src/memory/arrival.js';
import { Budget } from '../src/memory/budget.js';
import { CallAccount } from '../src/memory/call-account.js';
import type { ConnectionMemory } from '../src/memory/connection-memory.js';
import { CONNECTION_BYTES } from '../src/memory/costs.js';

const MIB = 1024 * 1024;
const { put } = KVService.methods;

let budget: Budget;
let warnings: object[];

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] });
  warnings = [];
  const logger = { info() {}, error() {}, warn: (fields: object) => void warnings.push(fields) };
  budget = new Budget({ logger }, { bytes: 88 * MIB });
});
afterEach(() => void vi.useRealTimers());

const newSocket = (): Duplex => new Duplex({ read() {}, write() {} });
const newCall = (connection: ConnectionMemory = budget.accept(newSocket())): CallAccount => new CallAccount(connection);

async function pass(seconds: number, each: () => void = () => undefined): Promise<void> {
  for (let step = 0; step < 2 * seconds; step += 1) {
    each();
    vi.advanceTimersByTime(500);
    await turn();
  }
}

/** Two calls that hold all memory for answers. */
function fillAnswers(): CallAccount[] {
  const calls = [newCall(), newCall()];
  for (const call of calls) while (call.take(MIB));
  return calls;
}

it('a call returns everything when it is released, and a connection when it closes', async () => {
  const socket = newSocket();
  const call = newCall(budget.accept(socket));
  expect([call.open(put), call.holdRequest(MIB), call.take(10), call.take(MIB), call.keep(99)]).not.toContain(false);
  await call.awaitPiece();
  call.connection.queue(MIB);
  socket.destroy();
  await turn();
  expect(budget.usedBytes).toBeGreaterThan(2 * MIB);
  call.release();
  call.give(MIB);
  call.keep(-99);
  expect([call.take(1), budget.usedBytes]).toEqual([false, 0]);
});

it('large requests and answers leave room for a small call', () => {
  fillAnswers();
  while (newCall().holdRequest(MIB));
  expect(newCall().holdRequest(MIB)).toBe(false);
  const small = newCall();
  expect([small.open(put), small.holdRequest(8000), small.take(8000), small.take(MIB)]).toEqual([
    true,
    true,
    true,
    false,
  ]);
});

it('one connection leaves memory for the others', () => {
  const connection = budget.accept(newSocket());
  while (newCall(connection).holdRequest(MIB));
  while (newCall(connection).take(MIB));
  while (newCall(connection).open(put));
  expect([newCall().open(put), newCall().holdRequest(MIB), newCall().take(MIB)]).toEqual([true, true, true]);
});

it('the largest answer fits beside any requests and watches', () => {
  for (const call of [newCall(), newCall()]) {
    while (newCall(call.connection).holdRequest(MIB));
    while (call.keep(MIB));
  }
  const call = newCall();
  expect([call.maxBytes, call.take(call.maxBytes)]).toEqual([44 * MIB, true]);
});

it('an answer is counted once, and is dropped only if nobody counted it', () => {
  const counted = newCall();
  counted.take(MIB);
  fillAnswers()[0]?.connection.queue(MIB);
  const before = budget.usedBytes;
  counted.coverAnswer(MIB + 5, () => false);
  expect(budget.usedBytes).toBe(before + 5);
  expect(() => newCall().coverAnswer(MIB, () => false)).toThrow(expect.objectContaining({ outcome: 'unknown' }));
  expect(() => newCall().coverAnswer(MIB, () => true)).toThrow(expect.objectContaining({ outcome: 'not-applied' }));
  expect(budget.refusals).toBe(2);
});

describe('waiters', () => {
  it('are served in order, so smaller ones do not starve a large one', async () => {
    const [holder] = fillAnswers();
    const served: string[] = [];
    void newCall()
      .wait(30 * MIB)
      .then(() => served.push('large'));
    void newCall()
      .wait(MIB)
      .then(() => served.push('smaller'));
    holder?.give(10 * MIB);
    await turn();
    expect([served, newCall().take(MIB)]).toEqual([[], false]);
    holder?.release();
    await turn();
    expect(served).toEqual(['large', 'smaller']);
  });

  it('pass one that only its own connection blocks', async () => {
    const greedy = newCall();
    greedy.take(greedy.maxBytes);
    const blocked = vi.fn();
    void newCall(greedy.connection)
      .wait(20 * MIB)
      .then(blocked);
    await newCall().wait(MIB);
    expect(blocked).not.toHaveBeenCalled();
    greedy.release();
    await turn();
    expect(blocked).toHaveBeenCalled();
  });

  it('leave when their call ends', async () => {
    fillAnswers()[0]?.give(2 * MIB);
    const gone = newCall();
    const waits = [gone.wait(30 * MIB), newCall().wait(MIB)];
    gone.abandon();
    expect(await Promise.allSettled(waits)).toMatchObject([
      { reason: { outcome: 'not-applied' } },
      { status: 'fulfilled' },
    ]);
  });

  it('that hold their answers get memory for their frames, one after another', async () => {
    const sent = fillAnswers().map((call) => call.awaitPiece(call.maxBytes).then(() => call.release()));
    expect(budget.usedBytes).toBeLessThan(111 * MIB);
    await Promise.all(sent);
    expect(budget.usedBytes).toBe(2 * CONNECTION_BYTES);
  });

  it('are refused what can never fit', async () => {
    await expect(newCall().wait(45 * MIB)).rejects.toThrow('one call may hold 46137344');
  });
});

describe('a connection that holds bytes', () => {
  function holding(): Duplex {
    const socket = newSocket();
    budget.accept(socket).queue(20 * MIB);
    return socket;
  }

  it('is left alone while nobody needs them', async () => {
    const socket = holding();
    await pass(60, () => newCall().take(1000));
    expect(socket.destroyed).toBe(false);
  });

  it('is closed after 5 seconds without progress while another waits, and a slow one is not', async () => {
    const stalled = holding();
    const slow = newSocket();
    const slowMemory = budget.accept(slow);
    slowMemory.queue(20 * MIB);
    const waited = newCall().wait(40 * MIB);
    await pass(4, () => slowMemory.queue(-100));
    expect(stalled.destroyed).toBe(false);
    await pass(2, () => slowMemory.queue(-100));
    await waited;
    expect([stalled.destroyed, slow.destroyed]).toEqual([true, false]);
    expect(warnings).toMatchObject([{ reason: expect.stringContaining('others need its memory') }]);
  });

  it('is closed if its request stops arriving while others are refused', async () => {
    const sockets = [newSocket(), newSocket()];
    const [, slow] = sockets
      .map((socket) => new Arrival(newCall(budget.accept(socket))))
      .filter((one) => one.needs(22 * MIB));
    await pass(6, () => {
      slow?.needs(22 * MIB);
      newCall().holdRequest(MIB);
    });
    expect(sockets.map(({ destroyed }) => destroyed)).toEqual([true, false]);
  });

  it('is closed at once, the oldest first, if unsent bytes exceed the whole budget', async () => {
    const sockets = Array.from({ length: 5 }, () => {
      vi.advanceTimersByTime(1);
      return holding();
    });
    await turn();
    expect(sockets.map(({ destroyed }) => destroyed)).toEqual([true, true, false, false, false]);
  });
});

describe('what stays while clients are idle', () => {
  const opens = (method: object, connection?: ConnectionMemory): boolean =>
    newCall(connection).open(method as MethodDescriptor);

  it('has room for 40,000 watches on one connection', () => {
    const call = newCall();
    for (let watches = 0; watches < 40_000; watches += 1) call.keep(1250);
    expect(budget.usedBytes).toBe(CONNECTION_BYTES + 40_000 * 1250);
  });

  it('includes lock waiters, which lock out neither a new connection nor the call that releases the lock', () => {
    for (const connection of [budget.accept(newSocket()), budget.accept(newSocket())]) {
      while (opens(LockService.methods.lock, connection));
    }
    expect([opens(WatchService.methods.watch), opens(LockService.methods.unlock)]).toEqual([false, true]);
  });

  it('has room for 10,000 connections; one beyond the limit may only renew leases, for 5 seconds', async () => {
    let count = 0;
    while (!budget.accept(newSocket()).isSurplus) count += 1;
    expect(count).toBeGreaterThan(10_000);
    const socket = newSocket();
    const surplus = budget.accept(socket);
    expect([opens(put, surplus), opens(LeaseService.methods.leaseKeepAlive, surplus)]).toEqual([false, true]);
    await pass(5);
    expect(socket.destroyed).toBe(true);
  });
});
