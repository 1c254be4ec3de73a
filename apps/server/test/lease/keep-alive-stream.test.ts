import { LeaseKeepAliveResponse } from '@understudy/protocol';
import { expect, it } from 'vitest';
import { KeepAliveStream } from '../../src/lease/keep-alive-stream.js';
import { TestMemory } from '../call-memory.js';

it.each([
  ['no memory', 0, 1],
  ['some memory', 10_000, 6],
])('with %s, only a few renewals run at a time, and all are answered in order', async (_name, freeBytes, most) => {
  const memory = new TestMemory(freeBytes);
  const ended = Promise.withResolvers<unknown>();
  const answered: bigint[] = [];
  let [running, mostRunning] = [0, 0];
  const sink = { send: ({ id }: LeaseKeepAliveResponse) => answered.push(id) > 0, end: ended.resolve };
  const stream = new KeepAliveStream(sink, memory, async ({ id }) => {
    mostRunning = Math.max(mostRunning, ++running);
    await new Promise(setImmediate);
    running -= 1;
    return LeaseKeepAliveResponse.create({ id });
  });
  const ids = Array.from({ length: 100 }, (_, id) => BigInt(id));
  for (const id of ids) stream.onMessage({ id });
  stream.onHalfClose();
  expect(memory.queuedBytes).toBeGreaterThan(0);
  expect([await ended.promise, answered, mostRunning]).toEqual([undefined, ids, most]);
  expect([memory.heldBytes, memory.queuedBytes]).toEqual([0, 0]);
});
