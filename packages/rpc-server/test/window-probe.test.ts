import { setImmediate as nextTurn } from 'node:timers/promises';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { FrameType, frame, Http2Peer, REQUEST, uint32 } from './http2-peer.js';

const END_HEADERS = 4;
const PROBE = frame(FrameType.PING, 0, 0, Uint8Array.of(2, 4, 16, 16, 9, 14, 7, 7));
const data = (bytes: number): Buffer => frame(FrameType.DATA, 0, 1, Buffer.alloc(bytes));
const widen = (bytes: number): Buffer[] => [0, 1].map((id) => frame(FrameType.WINDOW_UPDATE, 0, id, uint32(bytes)));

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

it("Go's window probe stays open while answers flow, for at most 30 seconds", async () => {
  expect(await exchange(PROBE)).toEqual([]);
  expect(await exchange(data(10))).toEqual([FrameType.DATA]);
  vi.advanceTimersByTime(30_000);
  expect(await exchange()).toEqual([FrameType.PING]);
});

it('it is acknowledged after 256 KiB', async () => {
  await exchange(PROBE, ...widen(1_000_000));
  for (let count = 0; count < 16; count += 1) expect(await exchange(data(16_000))).toEqual([FrameType.DATA]);
  expect(await exchange(data(16_000))).toEqual([FrameType.DATA, FrameType.PING]);
});

it('it is acknowledged once the window blocks data, and the next 16 do not wait', async () => {
  await exchange(PROBE);
  for (let count = 0; count < 4; count += 1) await exchange(data(16_000));
  expect(await exchange(data(16_000))).toEqual([FrameType.DATA, FrameType.PING]);
  await exchange(...widen(100_000));
  for (let count = 0; count < 16; count += 1) expect(await exchange(PROBE)).toEqual([FrameType.PING]);
  expect(await exchange(PROBE)).toEqual([]);
});

it('other pings never wait', async () => {
  expect(await exchange(frame(FrameType.PING, 0, 0, Buffer.alloc(8)))).toEqual([FrameType.PING]);
});
