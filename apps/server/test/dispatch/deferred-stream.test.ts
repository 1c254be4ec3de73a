import { WatchCreateRequest, WatchService } from '@understudy/protocol';
import type { StreamHandler } from '@understudy/rpc-server';
import { expect, it, vi } from 'vitest';
import { DeferredStream } from '../../src/dispatch/deferred-stream.js';
import { TestMemory } from '../call-memory.js';

it('the messages of a stream count in the budget until its handler has them', async () => {
  const memory = new TestMemory(0);
  const opening = Promise.withResolvers<StreamHandler>();
  const sink = { send: () => true, end: vi.fn() };
  const stream = new DeferredStream({ method: WatchService.methods.watch, sink, call: { memory } }, opening.promise);
  const message = { createRequest: WatchCreateRequest.create({ key: new Uint8Array(100_000) }) };
  stream.onMessage(message);
  expect(memory.queuedBytes).toBeGreaterThan(100_000);
  const handler = { onMessage: vi.fn(), onDrain() {}, onHalfClose() {}, onClose() {} };
  opening.resolve(handler);
  await expect.poll(() => memory.queuedBytes).toBe(0);
  expect(handler.onMessage.mock.calls).toEqual([[message]]);
});
