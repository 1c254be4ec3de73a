import { setImmediate as nextTurn } from 'node:timers/promises';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { FrameType, frame, Http2Peer, REQUEST } from './http2-peer.js';

const END_HEADERS = 4;
const PROBE = frame(FrameType.PING, 0, 0, Uint8Array.of(2, 4, 16, 16, 9, 14, 7, 7));
const data = (bytes: number): Buffer => frame(FrameType.DATA, 0, 1, Buffer.alloc(bytes));

let peer: Http2Peer;

/** The types of the frames that answer these, without window updates. The server echoes data. */
async function exchange(...frames: Buffer[]): Promise<number[]> {
  peer.send(...frames);
  for (let turn = 0; turn < 5; turn += 1) await nextTurn();
  const types = peer.receivedFrames.splice(0).map(({ type }) => type);
  return types.filter((type) => type !== FrameType.WINDOW_UPDATE);
}

beforeEach(async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  peer = new Http2Peer().greet();
  await exchange(frame(FrameType.HEADERS, END_HEADERS, 1, REQUEST), data(10));
});

afterEach(() => {
  peer.socket.end();
  vi.useRealTimers();
});

it("Go's window probe is acknowledged behind the next answer", async () => {
  expect(await exchange(PROBE)).toEqual([]);
  expect(await exchange(data(10))).toEqual([FrameType.DATA, FrameType.PING]);
});

it('without an answer, it is acknowledged within a second', async () => {
  await exchange(PROBE);
  vi.advanceTimersByTime(1000);
  expect(await exchange()).toEqual([FrameType.PING]);
});

it('it does not wait after much data, and other pings never wait', async () => {
  await exchange(data(16_000), data(16_000), data(16_000));
  expect(await exchange(PROBE)).toEqual([FrameType.PING]);
  expect(await exchange(frame(FrameType.PING, 0, 0, Buffer.alloc(8)))).toEqual([FrameType.PING]);
});
