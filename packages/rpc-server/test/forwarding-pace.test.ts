import type { Socket } from 'node:net';
import { KeyValue, KVService, RangeRequest } from '@understudy/protocol';
import { expect, it, vi } from 'vitest';
import { IntakePace } from '../src/memory/intake-pace.js';
import { dialSocket } from '../src/proxy/member-socket.js';
import { dialStaggered } from '../src/proxy/staggered-dial.js';
import { clientOf, type Transport } from './memory-clients.js';
import { openWay, servingPort } from './ways.js';

const { range } = KVService.methods;

it('a burst of dials is spread across turns of the event loop', async () => {
  const targets = [new URL((await servingPort({})).url)];
  const onOpen = vi.fn((socket: Socket) => socket.destroy());
  const dial = vi.fn((target: URL) => dialSocket(target, undefined, {}, onOpen).tcp);
  // With the clock stopped, only the estimated cost of a dial can end a turn.
  using _clock = vi.spyOn(performance, 'now').mockReturnValue(0);
  const burst = Array.from({ length: 100 }, () => dialStaggered(targets, dial, () => undefined));
  expect(dial.mock.calls.length).toBeLessThanOrEqual(8);
  await expect.poll(() => onOpen.mock.calls.length).toBe(100);
  for (const dialling of burst) dialling.destroy();
});

it.each<Transport>(['JSON over HTTP/1.1', 'WebSocket'])(
  'an answer that a standby forwards over %s counts toward the time of a turn',
  async (transport) => {
    const reads = 32;
    const kvs = [KeyValue.create({ value: new Uint8Array(reads * 64 * 1024) })];
    const { url } = await openWay('forwarding', { unary: async (method) => method.output.create({ kvs }) });
    using received = vi.spyOn(IntakePace.prototype, 'received');
    await clientOf(transport, url).call(range, RangeRequest.create());
    expect(received.mock.calls.length).toBeGreaterThanOrEqual(reads);
  },
);
