import type { Socket } from 'node:net';
import { PassThrough } from 'node:stream';
import { KeyValue, KVService, RangeRequest } from '@understudy/protocol';
import { MEMORY_REFUSAL } from '@understudy/protocol/internal';
import { expect, it, vi } from 'vitest';
import { memoryOf } from '../src/memory/client-memory.js';
import { IntakePace } from '../src/memory/intake-pace.js';
import { dialForClient } from '../src/proxy/client-dial.js';
import { dialSocket } from '../src/proxy/member-socket.js';
import { clientOf, type Transport } from './memory-clients.js';
import { openWay, servingPort } from './ways.js';

const { range } = KVService.methods;

it('a burst of dials is spread across turns of the event loop', async () => {
  const targets = [new URL((await servingPort({})).url)];
  const client = memoryOf(new PassThrough());
  const onOpen = vi.fn((socket: Socket) => socket.destroy());
  const dial = vi.fn((target: URL) => dialSocket(target, undefined, {}, onOpen).tcp);
  // With the clock stopped, only the estimated cost of a dial can end a turn.
  using _clock = vi.spyOn(performance, 'now').mockReturnValue(0);
  const burst = Array.from({ length: 100 }, () => dialForClient(client, targets, dial, () => undefined));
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

it.each<[Transport, string]>([
  ['gRPC', MEMORY_REFUSAL.text],
  ['JSON over HTTP/1.1', MEMORY_REFUSAL.text],
  ['WebSocket', '1006 '],
])(
  'a standby with many clients dials for another over %s only while it has free memory',
  async (transport, refusal) => {
    let freeBytes = 0;
    const memory = { bytes: 1024 * 1024, freeBytes: () => freeBytes };
    const { url, memory: used } = await openWay(
      'forwarding',
      { unary: async (method) => method.output.create({}) },
      { memory },
    );
    const call = (): Promise<string> => clientOf(transport, url).call(range, RangeRequest.create());
    expect(await call()).toBe('ok');
    await Promise.all(Array.from({ length: 10 }, () => clientOf('gRPC', url).call(range, RangeRequest.create())));
    expect(await call()).toBe(refusal);
    expect(used.refusals).toBeGreaterThan(0);
    freeBytes = 1;
    expect(await call()).toBe('ok');
  },
);
