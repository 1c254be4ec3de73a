import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { type Duplex, PassThrough } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { expect, it, onTestFinished } from 'vitest';
import { FrameBuffer } from '../src/http2/frame-buffer.js';
import { FrameType, frame } from './http2-peer.js';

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
