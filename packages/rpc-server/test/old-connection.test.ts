// A connection that has carried a billion calls, and times beyond those of a timer.
import { once } from 'node:events';
import { afterEach, expect, it, vi } from 'vitest';
import { KeepAlive } from '../src/http2/keep-alive.js';
import { frame, Http2Peer, REQUEST } from './http2-peer.js';

const HEADERS = 1;
const GOAWAY = 7;
const WHOLE_REQUEST = 5;

afterEach(() => void vi.useRealTimers());

it('is served to the end of its stream ids, and then told to make a new one', async () => {
  const peer = new Http2Peer().greet();
  const ids = [2 ** 30 + 1, 2 ** 31 - 1];
  peer.send(...ids.map((id) => frame(HEADERS, WHOLE_REQUEST, id, REQUEST)));
  await once(peer.socket, 'end');
  const frames = (wanted: number) => peer.receivedFrames.filter(({ type }) => type === wanted);
  expect(frames(HEADERS).map(({ streamId }) => streamId)).toEqual(ids);
  expect(frames(GOAWAY).map(({ body }) => body.toString('hex'))).toEqual(['7fffffff00000000']);
});

it('with times of months is neither pinged nor closed at once', () => {
  vi.useFakeTimers();
  const { connection } = new Http2Peer({ handshakeTimeoutMs: 2 ** 32 });
  const keepAlive = new KeepAlive(connection, {
    keepAliveMinTimeMs: 0,
    keepAliveIntervalMs: 2 ** 40,
    keepAliveTimeoutMs: 2 ** 32,
  });
  const began = Date.now();
  vi.advanceTimersToNextTimer();
  expect(Date.now() - began).toBe(2 ** 31 - 1);
  keepAlive.stop();
});
