import { duplexPair } from 'node:stream';
import { setImmediate as turn } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { type ClientRequest, Http2Client } from '../src/http2/http2-client.js';
import { ErrorCode } from '../src/http2/http2-errors.js';
import { Flag, Setting } from '../src/http2/http2-frames.js';
import type { Http2Stream } from '../src/http2/http2-stream.js';
import { encodeFields, FrameReader, FrameType, frame, PREFACE, uint32 } from './http2-peer.js';

const LIMITS = { maxHeaderListBytes: 1024, streamWindowBytes: 65_536, connectionWindowBytes: 1024 * 1024 };

class Request implements ClientRequest {
  readonly method = 'GET';
  path = '/';
  readonly hasBody = false;
  stream: Http2Stream | undefined;
  code: ErrorCode | undefined;
  writeFields(): void {}
  onOpen(stream: Http2Stream): void {
    this.stream = stream;
  }
  onHeaders(): void {}
  onData(): void {}
  onEnd(): void {}
  onWritable(): void {}
  onClose(code: ErrorCode): void {
    this.code = code;
  }
}

function response(streamId: number, fields: Record<string, string> = { ':status': '200' }): Buffer {
  return frame(FrameType.HEADERS, Flag.END_HEADERS | Flag.END_STREAM, streamId, encodeFields(fields));
}

/** A client whose server is played by the test, and reads only when asked to. */
async function connected(maxStreams: number) {
  const [near, server] = duplexPair();
  const client = new Http2Client(near, new URL('http://a'), (error) => expect.soft(error).toBeUndefined(), LIMITS);
  const send = async (bytes: Buffer): Promise<void> => {
    server.write(bytes);
    await turn();
  };
  const request = (overrides: Partial<Request> = {}): Request => {
    const made = Object.assign(new Request(), overrides);
    client.request(made);
    return made;
  };
  const readFrameTypes = async (): Promise<number[]> => {
    const chunks: Buffer[] = [];
    const types: number[] = [];
    server.on('data', (chunk: Buffer) => chunks.push(chunk));
    await turn();
    new FrameReader().push(Buffer.concat(chunks).subarray(PREFACE.length), (type) => types.push(type));
    return types;
  };
  await send(frame(FrameType.SETTINGS, 0, 0, Buffer.of(0, Setting.MAX_CONCURRENT_STREAMS, ...uint32(maxStreams))));
  return { client, send, request, readFrameTypes };
}

it('requests above the limit wait in order, also on a closing connection, unless they are withdrawn', async () => {
  const { client, send, request, readFrameTypes } = await connected(1);
  const requests = [request(), request(), request(), request()] as const;
  client.withdraw(requests[1]);
  client.closeWhenIdle();
  await send(response(1));
  expect(requests.map(({ stream }) => stream?.id)).toEqual([1, undefined, 3, undefined]);
  await send(response(3));
  await send(response(5));
  expect((await readFrameTypes()).slice(-2)).toEqual([FrameType.HEADERS, FrameType.GOAWAY]);
});

it('GOAWAY refuses only the requests that the server has not processed', async () => {
  const { client, send, request } = await connected(2);
  const requests = [request(), request(), request()];
  await send(frame(FrameType.GOAWAY, 0, 0, Buffer.concat([uint32(1), uint32(0)])));
  expect(requests.map(({ code }) => code)).toEqual([undefined, ErrorCode.REFUSED_STREAM, ErrorCode.REFUSED_STREAM]);
  expect(client.acceptsRequests).toBe(false);
});

it('a lost connection closes open and queued requests, and reports none as refused', async () => {
  const { client, request } = await connected(1);
  const requests = [request(), request()];
  client.destroy();
  await turn();
  expect(requests.map(({ code }) => code)).toEqual([ErrorCode.NO_ERROR, ErrorCode.NO_ERROR]);
});

it('while the server does not read, requests wait and responses are still read', async () => {
  const { send, request, readFrameTypes } = await connected(1000);
  const requests = Array.from({ length: 200 }, () => request({ path: '/'.repeat(10_000) }));
  await send(response(1));
  expect(requests[0]?.code).toBe(ErrorCode.NO_ERROR);
  expect(requests.at(-1)?.stream?.id).toBeUndefined();
  await readFrameTypes();
  expect(requests.at(-1)?.stream?.id).toBe(399);
});

it('a request that is cancelled at the end of its response sends no reset', async () => {
  const { send, request, readFrameTypes } = await connected(1);
  const cancelled: Request = request({ onHeaders: () => cancelled.stream?.reset() });
  await send(response(1));
  expect(await readFrameTypes()).not.toContain(FrameType.RST_STREAM);
});

it.each([
  ['data before its headers', frame(FrameType.DATA, 0, 1, Buffer.of(1))],
  ['no status', response(1, { a: 'b' })],
  ['a line break in a field', response(1, { ':status': '200', a: '\n' })],
  ['headers above the limit', response(1, { ':status': '200', a: 'b'.repeat(1024) })],
])('a response with %s ends only its stream', async (_, bytes) => {
  const { client, send, request } = await connected(1);
  const broken = request();
  await send(bytes);
  expect([broken.code, client.acceptsRequests]).toEqual([ErrorCode.PROTOCOL_ERROR, true]);
});
