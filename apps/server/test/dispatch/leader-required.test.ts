import { EventEmitter } from 'node:events';
import { etcdErrors } from '@understudy/protocol';
import type { StreamHandler, StreamSink } from '@understudy/rpc-server';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { LeaderRequired } from '../../src/dispatch/leader-required.js';
import type { Member } from '../../src/member/member.js';

let node: EventEmitter & { leader: number };
let required: LeaderRequired;

function start(leader: number): void {
  node = Object.assign(new EventEmitter(), { leader });
  required = new LeaderRequired({ node, config: { electionTimeoutMs: 100 } } as unknown as Member);
}

function announce(leader: number): void {
  node.leader = leader;
  node.emit('leader-change', { leader });
}

beforeEach(() => {
  vi.useFakeTimers();
  start(1);
});
afterEach(() => {
  vi.useRealTimers();
});

function open() {
  const sink = { send: vi.fn(() => true), end: vi.fn() };
  const inner = { onMessage: vi.fn(), onDrain: vi.fn(), onHalfClose: vi.fn(), onClose: vi.fn() };
  let guarded: StreamSink = sink;
  const handler: StreamHandler = required.open(sink, (given) => {
    guarded = given;
    return inner;
  });
  return { sink, inner, handler, guarded };
}

it('a stream that requires a leader is refused if there has been none since the start', () => {
  start(0);
  announce(0);
  expect(open).toThrow(etcdErrors.noLeader.text);
});

it('a stream is accepted during a failover, and refused after an election timeout without a leader', () => {
  announce(0);
  vi.advanceTimersByTime(99);
  expect(open).not.toThrow();
  // A further round of the election.
  announce(0);
  vi.advanceTimersByTime(1);
  expect(open).toThrow(etcdErrors.noLeader.text);
});

it('a stream outlives an election, and ends after three election timeouts without a leader', () => {
  const { sink, inner } = open();
  node.leader = 0;
  vi.advanceTimersByTime(250);
  node.leader = 2;
  vi.advanceTimersByTime(100);
  expect(sink.end).not.toHaveBeenCalled();
  node.leader = 0;
  vi.advanceTimersByTime(300);
  expect(sink.end).toHaveBeenCalledWith(expect.objectContaining({ text: etcdErrors.noLeader.text }));
  expect(inner.onClose).toHaveBeenCalledOnce();
});

it('a stream that ended by itself, or whose client went away, is not ended again', () => {
  const gone = open();
  gone.handler.onClose();
  const over = open();
  over.guarded.end();
  expect(vi.getTimerCount()).toBe(0);
  node.leader = 0;
  vi.advanceTimersByTime(1000);
  expect(gone.sink.end).not.toHaveBeenCalled();
  expect(over.sink.end).toHaveBeenCalledOnce();
});
