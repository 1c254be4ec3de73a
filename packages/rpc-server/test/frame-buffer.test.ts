import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { type Duplex, PassThrough } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { expect, it, onTestFinished, vi } from 'vitest';
import { FrameBuffer } from '../src/http2/frame-buffer.js';
import { Flag } from '../src/http2/http2-frames.js';
import { FrameType, frame, Http2Peer, REQUEST, uint32 } from './http2-peer.js';

/** Writes different frames until the stream has a backlog, and returns them. */
function overfill(stream: Duplex): Buffer {
  const frames = new FrameBuffer();
  const sent: Buffer[] = [];
  while (stream.writableLength < 200_000) {
    const data = Buffer.alloc(5000, sent.length);
    frames.data(1, data);
    frames.writeTo(stream);
    sent.push(frame(FrameType.DATA, 0, 1, data));
  }
  stream.end();
  return Buffer.concat(sent);
}

it('does not overwrite frames that wait in a full socket', async () => {
  const server = createServer().listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const client = connect((server.address() as AddressInfo).port, '127.0.0.1');
  const [accepted] = (await once(server, 'connection')) as [Socket];
  expect(overfill(accepted).equals(await buffer(client))).toBe(true);
});

it('does not overwrite frames that an in-memory stream has accepted', async () => {
  const stream = new PassThrough();
  expect(overfill(stream).equals(await buffer(stream))).toBe(true);
});

it('lets a sender reuse short data that waits for the window', async () => {
  const peer = new Http2Peer().greet();
  onTestFinished(() => void peer.socket.end());
  const letters = [...'abcdefghijklmnopqrstuvwxyz'];
  peer.serve = (stream) => {
    const reused = Buffer.alloc(5000);
    for (const letter of letters) stream.sendData(reused.fill(letter));
  };
  const windowUpdates = [0, 1].map((id) => frame(FrameType.WINDOW_UPDATE, 0, id, uint32(1_000_000)));
  peer.send(frame(FrameType.HEADERS, Flag.END_HEADERS, 1, REQUEST), ...windowUpdates);
  const received = (): string =>
    peer.receivedFrames.map(({ type, body }) => (type === FrameType.DATA ? body : '')).join('');
  await vi.waitUntil(() => received().length === letters.length * 5000);
  expect(received().replace(/(.)\1+/g, '$1')).toBe(letters.join(''));
});

it('keeps no more memory than the data that waits', async () => {
  const peer = new Http2Peer().greet();
  onTestFinished(() => void peer.socket.end());
  peer.serve = (stream) => {
    while (stream.pendingBytes < 1000) stream.sendData(Buffer.alloc(100));
  };
  peer.send(frame(FrameType.HEADERS, Flag.END_HEADERS, 1, REQUEST));
  const { stream } = await vi.waitUntil(() => peer.streams[0]);
  // The first piece is partly sent.
  const keptBytes = stream.pending.reduce((sum, { buffer }) => sum + buffer.byteLength, 0);
  expect(keptBytes - stream.pendingBytes).toBeLessThan(100);
});
