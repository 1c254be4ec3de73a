import { KeyValue, KVService, RangeResponse, WatchResponse, WatchService } from '@understudy/protocol';
import { waitUntil } from '@understudy/testbed';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { ErrorCode } from '../src/http2/http2-errors.js';
import type { RpcTarget } from '../src/index.js';
import { cancel, emptyMessage, FrameClient, initialWindow, widen } from './frame-client.js';
import { openWay, WAYS } from './ways.js';

const { range } = KVService.methods;
const { watch } = WatchService.methods;
const BATCH = 1000;
/** More than the allowance. */
const CALLS = 25_000;

// While the clock stands still, every client is infinitely fast.
beforeEach(() => void vi.useFakeTimers({ toFake: ['performance'] }));
afterEach(() => void vi.useRealTimers());

/** Its streams answer each message. */
const target: RpcTarget = {
  unary: async () => RangeResponse.create(),
  stream: (_, sink) => ({
    onMessage: () => void sink.send(WatchResponse.create()),
    onHalfClose() {},
    onDrain() {},
    onClose() {},
  }),
};

describe.each(WAYS)('a %s port', { tags: ['slow'], timeout: 60_000 }, (way) => {
  it("keeps a client that sends tiny window updates with each call, as gRPC's C core does", async () => {
    const client = new FrameClient((await openWay(way, target)).url);
    for (let calls = BATCH; calls <= CALLS; calls += BATCH) {
      client.open(range, BATCH, (id) => [widen(id, 5), emptyMessage(id), widen(0, 5)]);
      await client.until(() => client.blocks === 2 * calls);
    }
    expect([client.goAwayCode, client.dataBytes]).toEqual([null, 5 * CALLS]);
  });

  it('keeps a client that cancels each stream at its first answer', async () => {
    const client = new FrameClient((await openWay(way, target)).url);
    for (let calls = BATCH; calls <= CALLS; calls += BATCH) {
      const ids = client.open(watch, BATCH, (id) => [emptyMessage(id)]);
      await client.until(() => client.dataBytes === 5 * calls);
      client.send(ids.map(cancel));
    }
    expect(client.goAwayCode).toBeNull();
  });

  it('keeps a client whose calls all time out', async () => {
    const stream = vi.fn(target.stream);
    const port = await openWay(way, { stream });
    const client = new FrameClient(port.url);
    for (let calls = 5 * BATCH; calls <= CALLS; calls += 5 * BATCH) {
      const ids = client.open(watch, 5 * BATCH, (id) => [widen(id, 5)]);
      await waitUntil('the calls have arrived', () => stream.mock.calls.length === calls || client.goAwayCode !== null);
      vi.advanceTimersByTime(100);
      client.send(ids.map(cancel));
    }
    await client.settle();
    expect([client.goAwayCode, port.member.warnings]).toEqual([null, []]);
  });

  it('keeps a client with many streams that adapts its window, as those of Go and Java do', async () => {
    const client = new FrameClient((await openWay(way, target)).url);
    client.open(watch, 5 * BATCH);
    for (let power = 17; power <= 24; power += 1) await client.settle(initialWindow(2 ** power));
    expect(client.goAwayCode).toBeNull();
  });

  it('disconnects a client that resets its calls at once', async () => {
    const client = new FrameClient((await openWay(way, target)).url);
    client.open(watch, CALLS, (id) => [cancel(id)]);
    await client.settle();
    expect(client.goAwayCode).toBe(ErrorCode.ENHANCE_YOUR_CALM);
  });

  it.each([
    ['stream', 1, 65_536, 2 ** 30],
    ['connection', 0, 2 ** 30, 1],
  ])(
    'disconnects a client that takes an answer byte by byte through the window of its %s',
    async (_, id, ...windows) => {
      const kvs = [KeyValue.create({ value: new Uint8Array(1_000_000) })];
      const port = await openWay(way, { unary: async () => RangeResponse.create({ kvs }) });
      const client = new FrameClient(port.url, ...windows);
      client.open(range, 1, (opened) => [emptyMessage(opened)]);
      await client.until(() => client.dataBytes === 65_536);
      client.send(Array<Buffer>(CALLS).fill(widen(id, 1)));
      await client.settle();
      expect(client.goAwayCode).toBe(ErrorCode.ENHANCE_YOUR_CALM);
    },
  );
});
