import { once } from 'node:events';
import { waitUntil } from '@understudy/testbed';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { encodeFields } from '../src/http2/hpack-encoder.js';
import { PREFACE } from '../src/http2/http2-frames.js';
import { fuzzHttp2 } from './http2-fuzz.js';
import { frame, Http2Peer, REQUEST, uint32 } from './http2-peer.js';

const DATA = 0;
const HEADERS = 1;
const PRIORITY = 2;
const RST = 3;
const SETTINGS = 4;
const PING = 6;
const GOAWAY = 7;
const WINDOW_UPDATE = 8;
const CONTINUATION = 9;
const END_STREAM = 1;
const END_HEADERS = 4;

const reset = (id: number): Buffer => frame(RST, 0, id, uint32(8));
const open = (id: number, flags = END_HEADERS): Buffer => frame(HEADERS, flags, id, REQUEST);

describe('an HTTP/2 connection ends with a reason', () => {
  // A flood is detected by its rate. With a fake clock, a slow machine has the same rate as a fast one.
  beforeEach(() => void vi.useFakeTimers({ toFake: ['performance'] }));
  afterEach(() => void vi.useRealTimers());

  const setting = (name: number, value: number): Buffer => {
    const bytes = Buffer.alloc(6);
    bytes.writeUInt16BE(name);
    bytes.writeUInt32BE(value, 2);
    return bytes;
  };
  const literal = (name: string, length: number): Uint8Array => encodeFields({ [name]: 'x'.repeat(length) });
  const cases: readonly [string, number, readonly Buffer[]][] = [
    ['a frame above the limit', 6, [Buffer.from([0, 0x40, 1, 0, 0, 0, 0, 0, 1])]],
    ['data on a stream that was never open', 1, [frame(DATA, 0, 9)]],
    ['data on stream 0', 1, [frame(DATA, 0, 0)]],
    ['a request on an even stream', 1, [open(2)]],
    ['settings of odd length', 6, [frame(SETTINGS, 0, 0, Buffer.alloc(5))]],
    ['settings on a stream', 1, [frame(SETTINGS, 0, 1, Buffer.alloc(6))]],
    ['a window that is too large', 3, [frame(SETTINGS, 0, 0, setting(4, 0x8000_0000))]],
    [
      'a setting that makes the window of an open stream too large',
      3,
      [open(1), frame(WINDOW_UPDATE, 0, 1, uint32(0x7fff_0000)), frame(SETTINGS, 0, 0, setting(4, 65_536))],
    ],
    ['a window update that makes the window too large', 3, [frame(WINDOW_UPDATE, 0, 0, uint32(0x7fff_ffff))]],
    ['a window update of 0 bytes', 1, [frame(WINDOW_UPDATE, 0, 0, uint32(0))]],
    ['a short ping', 6, [frame(PING, 0, 0, Buffer.alloc(7))]],
    ['GOAWAY on a stream', 1, [frame(GOAWAY, 0, 1, Buffer.alloc(8))]],
    ['a priority on stream 0', 1, [frame(PRIORITY, 0, 0, Buffer.alloc(5))]],
    ['a short priority', 6, [frame(PRIORITY, 0, 1, Buffer.alloc(4))]],
    ['a stream that depends on itself', 1, [frame(PRIORITY, 0, 1, Buffer.from([0, 0, 0, 1, 0]))]],
    ['data after a reset', 5, [open(1), reset(1), frame(DATA, 0, 1)]],
    ['a request on a stream that was reset', 5, [open(1), reset(1), open(1)]],
    ['a request on a stream id lower than the last', 1, [open(5), open(3)]],
    ['a push', 1, [frame(5, 0, 1, Buffer.alloc(4))]],
    ['a frame within a header block', 1, [open(1, 0), frame(PING, 0, 0, Buffer.alloc(8))]],
    ['a continuation without a header block', 1, [frame(CONTINUATION, 4, 1, REQUEST)]],
    ['padding that is longer than the frame', 1, [frame(HEADERS, END_HEADERS | 8, 1, Buffer.from([5, 1, 2]))]],
    ['a field that is not in the table', 9, [frame(HEADERS, END_HEADERS, 1, Buffer.from([0xff, 0x70]))]],
    ['an endless integer', 9, [frame(HEADERS, END_HEADERS, 1, Buffer.alloc(20, 0xff))]],
    ['a string beyond its block', 9, [frame(HEADERS, END_HEADERS, 1, Buffer.from([0x40, 0x20, 0x61]))]],
    ['bad Huffman code', 9, [frame(HEADERS, END_HEADERS, 1, Buffer.from([0x41, 0x82, 0xff, 0xff]))]],
    [
      'a header block without end',
      0xb,
      [open(1, 0), ...Array<Buffer>(40).fill(frame(CONTINUATION, 0, 1, literal('a', 10)))],
    ],
    [
      'a long header block without end',
      0xb,
      [open(1, 0), ...Array<Buffer>(8).fill(frame(CONTINUATION, 0, 1, literal('a', 16_000)))],
    ],
    ['a flood of pings', 0xb, [Buffer.concat(Array<Buffer>(40_000).fill(frame(PING, 0, 0, Buffer.alloc(8))))]],
    ['a flood of settings', 0xb, [Buffer.concat(Array<Buffer>(3000).fill(frame(SETTINGS, 0, 0)))]],
    ['a flood of priorities', 0xb, [Buffer.concat(Array<Buffer>(40_000).fill(frame(PRIORITY, 0, 1, Buffer.alloc(5))))]],
    ['a flood of empty data', 0xb, [open(1), Buffer.concat(Array<Buffer>(40_000).fill(frame(DATA, 0, 1)))]],
    [
      'a flood of resets',
      0xb,
      Array.from({ length: 40_000 }, (_, i) => Buffer.concat([open(2 * i + 1), frame(RST, 0, 2 * i + 1, uint32(8))])),
    ],
  ];
  it.each(cases)('at %s', async (_what, code, frames) => {
    const peer = new Http2Peer().greet();
    peer.serve = () => undefined;
    peer.send(...frames);
    expect(await peer.goAwayCode()).toBe(code);
    // For the log.
    expect(peer.reason).not.toBeNull();
    expect(peer.defects).toEqual([]);
  });

  it('at a wrong preface, and at any frame before SETTINGS', async () => {
    const other = new Http2Peer();
    other.socket.write('PRI * HTTP/2.0\r\n\r\nXX\r\n\r\n');
    expect(await other.goAwayCode()).toBe(1);
    const early = new Http2Peer();
    early.socket.write(Buffer.concat([PREFACE, open(1)]));
    expect(await early.goAwayCode()).toBe(1);
  });

  it('if the settings do not arrive in time', async () => {
    const peer = new Http2Peer({ handshakeTimeoutMs: 20 });
    peer.socket.write(PREFACE);
    await peer.ended;
    expect(peer.streams).toEqual([]);
  });
});

describe('an HTTP/2 stream is refused, and others are served', () => {
  const POST = { ':method': 'POST', ':scheme': 'http', ':path': '/' };
  const bad: readonly [string, Record<string, string>][] = [
    ['no method', { ':scheme': 'http', ':path': '/' }],
    ['no path', { ':method': 'POST', ':scheme': 'http' }],
    ['no scheme', { ':method': 'POST', ':path': '/' }],
    ['an unknown pseudo-header', { ...POST, ':status': '200' }],
    ['a pseudo-header after others', { ':method': 'POST', ':scheme': 'http', a: 'b', ':path': '/' }],
    ['a name in capitals', { ...POST, Host: 'x' }],
    ['a header that only HTTP/1.1 connections have', { ...POST, connection: 'close' }],
    ['a line break', { ...POST, x: 'a\r\nb: c' }],
    ['a content-length that is not a number', { ...POST, 'content-length': '-1' }],
  ];
  it.each(bad)('with %s', async (_what, fields) => {
    const peer = new Http2Peer().greet();
    peer.send(frame(HEADERS, END_HEADERS | END_STREAM, 1, encodeFields(fields)), open(3, END_HEADERS | END_STREAM));
    await waitUntil('an answer', async () =>
      peer.receivedFrames.some(({ type, streamId }) => type === 1 && streamId === 3),
    );
    const reset = peer.receivedFrames.find(({ type }) => type === RST);
    expect([reset?.streamId, reset?.body.readUInt32BE(0)]).toEqual([1, 1]);
    expect(peer.streams.map(({ stream }) => stream.id)).toEqual([3]);
    peer.socket.end();
  });

  const withLength = (bytes: number): Buffer =>
    frame(HEADERS, END_HEADERS, 1, encodeFields({ ...POST, 'content-length': String(bytes) }));
  const ended: readonly [string, number, readonly Buffer[]][] = [
    ['a body that is longer than its content-length', 1, [withLength(3), frame(DATA, 0, 1, Buffer.alloc(4))]],
    ['a body that is shorter than its content-length', 1, [withLength(3), frame(DATA, END_STREAM, 1, Buffer.alloc(2))]],
    ['trailers that have the fields of a request', 1, [open(1), open(1, END_HEADERS | END_STREAM)]],
    ['trailers that do not end the stream', 1, [open(1), frame(HEADERS, END_HEADERS, 1, encodeFields({ a: 'b' }))]],
    ['a window update of 0 bytes', 1, [open(1), frame(WINDOW_UPDATE, 0, 1, uint32(0))]],
    ['headers after its end', 5, [open(1, END_HEADERS | END_STREAM), open(1)]],
  ];
  it.each(ended)('after %s', async (_what, code, frames) => {
    const peer = new Http2Peer().greet();
    peer.serve = () => undefined;
    peer.send(...frames, frame(PING, 0, 0, Buffer.alloc(8)));
    await waitUntil('the ping is answered', () => peer.receivedFrames.some(({ type }) => type === PING));
    const resets = peer.receivedFrames.filter(({ type }) => type === RST);
    expect(resets.map(({ streamId, body }) => [streamId, body.readUInt32BE(0)])).toEqual([[1, code]]);
    peer.socket.end();
  });

  it('with headers that are too large after decoding', async () => {
    const peer = new Http2Peer().greet();
    // One field of 4,000 bytes, added to the table, then repeated two thousand times by its index.
    const field = Buffer.concat([Buffer.from([0x40, 1, 0x61, 0x7f, 0xa1, 0x1e]), Buffer.alloc(4000, 0x62)]);
    const block = Buffer.concat([REQUEST, field, Buffer.alloc(2000, 0x80 | 62)]);
    peer.send(frame(HEADERS, END_HEADERS | END_STREAM, 1, block), open(3, END_HEADERS | END_STREAM));
    await waitUntil('an answer', async () =>
      peer.receivedFrames.some(({ type, streamId }) => type === 1 && streamId === 3),
    );
    const answer = peer.receivedFrames.find(({ type, streamId }) => type === HEADERS && streamId === 1);
    expect(answer?.body.toString('latin1')).toContain('431');
    peer.socket.end();
  });

  it('that sends more than its window', async () => {
    const peer = new Http2Peer().greet();
    peer.serve = (stream) => stream.pauseReading();
    peer.send(open(1), ...Array<Buffer>(5).fill(frame(DATA, 0, 1, Buffer.alloc(16_000))));
    await waitUntil('a reset', async () => peer.receivedFrames.some(({ type }) => type === RST));
    expect(peer.receivedFrames.find(({ type }) => type === RST)?.body.readUInt32BE(0)).toBe(3);
    expect(peer.isEnded).toBe(false);
    peer.socket.end();
  });

  it('if too many are open', async () => {
    const peer = new Http2Peer({ maxConcurrentStreams: 2 }).greet();
    peer.send(open(1), open(3), open(5));
    await waitUntil('a reset', async () => peer.receivedFrames.some(({ type }) => type === RST));
    const reset = peer.receivedFrames.find(({ type }) => type === RST);
    expect([reset?.streamId, reset?.body.readUInt32BE(0), peer.streams.length]).toEqual([5, 7, 2]);
    peer.socket.end();
  });
});

describe('what is sent over HTTP/2', () => {
  it('ends after GOAWAY from the client, once earlier requests are answered', async () => {
    const peer = new Http2Peer().greet();
    peer.serve = () => undefined;
    peer.send(open(1), frame(GOAWAY, 0, 0, Buffer.alloc(8)), frame(PING, 0, 0, Buffer.alloc(8)));
    await waitUntil('the ping is answered', () => peer.receivedFrames.some(({ type }) => type === PING));
    const ended = once(peer.socket, 'end');
    expect(peer.socket.readableEnded).toBe(false);
    peer.streams[0]?.stream.sendHeaders(encodeFields({ ':status': '200' }), true);
    await ended;
    expect(peer.receivedFrames.filter(({ type }) => type === HEADERS)).toHaveLength(1);
    peer.socket.end();
  });

  it('begins with a table size of 0 if the client has reduced its HPACK table', async () => {
    const smaller = Buffer.from([0, 1, 0, 0, 0, 0]);
    const peer = new Http2Peer().greet(smaller);
    peer.send(open(1, END_HEADERS | END_STREAM), open(3, END_HEADERS | END_STREAM));
    await waitUntil('two answers', () => peer.receivedFrames.filter(({ type }) => type === HEADERS).length === 2);
    const answers = peer.receivedFrames.filter(({ type }) => type === HEADERS);
    // A change of the size to 0, once; then :status 200.
    expect(answers.map(({ body }) => [...body])).toEqual([[0x20, 0x88], [0x88]]);
    peer.socket.end();
  });

  it('leaves in the round of the event loop in which it was written', async () => {
    const peer = new Http2Peer().greet();
    peer.serve = () => undefined;
    peer.send(open(1, END_HEADERS | END_STREAM));
    await waitUntil('the request arrives', () => peer.streams.length > 0);
    const answeredNextRound = new Promise<boolean>((resolve) => {
      setImmediate(() => {
        setImmediate(() => resolve(peer.receivedFrames.some(({ type }) => type === HEADERS)));
        peer.streams[0]?.stream.sendHeaders(encodeFields({ ':status': '200' }), true);
      });
    });
    expect(await answeredNextRound).toBe(true);
    peer.socket.end();
  });

  it('waits for windows, and arrives whole and in order', async () => {
    const peer = new Http2Peer().greet(Buffer.from([0, 4, 0, 0, 0, 100]));
    const body = Buffer.from(Array.from({ length: 200_000 }, (_, index) => index % 251));
    let room: boolean | null = null;
    peer.serve = (stream) => {
      stream.sendHeaders(encodeFields({ ':status': '200' }));
      room = stream.sendData(body);
      stream.end(encodeFields({ 'grpc-status': '0' }));
    };
    const received = (): Buffer =>
      Buffer.concat(peer.receivedFrames.filter(({ type }) => type === DATA).map((one) => one.body));
    peer.send(open(1, END_HEADERS | END_STREAM));
    await waitUntil('the first window', async () => received().length === 100);
    expect(room).toBe(false);
    expect(peer.connection.output.pendingBytes).toBe(199_900);
    peer.send(frame(WINDOW_UPDATE, 0, 1, uint32(1_000_000)));
    await waitUntil('the window of the connection', async () => received().length === 65_535);
    peer.send(frame(WINDOW_UPDATE, 0, 0, uint32(1_000_000)));
    await waitUntil('all of it', async () => received().length === body.length);
    expect(received().equals(body)).toBe(true);
    await waitUntil('trailers', async () =>
      peer.receivedFrames.some(({ type, flags }) => type === HEADERS && (flags & 1) === 1),
    );
    expect(peer.connection.streamCount).toBe(0);
    peer.socket.end();
  });

  it('is dropped when the client disconnects', async () => {
    const peer = new Http2Peer().greet(Buffer.from([0, 4, 0, 0, 0, 0]));
    peer.serve = (stream) => {
      stream.sendHeaders(encodeFields({ ':status': '200' }));
      stream.sendData(Buffer.alloc(1_000_000));
    };
    peer.send(open(1), open(3));
    await waitUntil('both wait', async () => peer.connection.output.pendingBytes === 2_000_000);
    peer.send(frame(RST, 0, 1, uint32(8)));
    await waitUntil('one is gone', async () => peer.connection.output.pendingBytes === 1_000_000);
    peer.socket.end();
    await peer.ended;
    expect(peer.connection.output.pendingBytes).toBe(0);
  });

  it('gets new window as it is read, but not while reading is paused', async () => {
    const peer = new Http2Peer().greet();
    peer.serve = (stream, headers) => {
      if (headers[':path'] === '/paused') stream.pauseReading();
    };
    const paused = encodeFields({ ':method': 'POST', ':scheme': 'http', ':path': '/paused' });
    const piece = Buffer.alloc(16_000);
    peer.send(open(1), frame(HEADERS, END_HEADERS, 3, paused));
    for (const id of [1, 3]) peer.send(...Array<Buffer>(4).fill(frame(DATA, 0, id, piece)));
    const grants = (id: number): number =>
      peer.receivedFrames.filter((one) => one.type === WINDOW_UPDATE && one.streamId === id).length;
    await waitUntil('a grant', async () => grants(1) > 0);
    expect(grants(3)).toBe(0);
    peer.streams[1]?.stream.resumeReading();
    await waitUntil('the other', async () => grants(3) > 0);
    peer.socket.end();
  });
});

describe('a flood of small messages on one connection', () => {
  it('is handled in several turns of the event loop, in order and whole', async () => {
    const peer = new Http2Peer({ streamWindowBytes: 10_000_000, connectionWindowBytes: 10_000_000 }).greet();
    const turns = new Set<number>();
    const received: number[] = [];
    let turn = 0;
    peer.serve = (stream) => {
      stream.listener = {
        onData: (chunk) => {
          turns.add(turn);
          received.push(chunk.readUInt32BE(0));
          // As long as the handling of many messages.
          for (const untilMs = performance.now() + 0.02; performance.now() < untilMs;);
        },
        onEnd: () => undefined,
        onWritable: () => undefined,
        onClose: () => undefined,
      };
    };
    peer.send(open(1));
    await waitUntil('the request', () => peer.streams.length === 1);
    const messages = Array.from({ length: 10_000 }, (_, at) => frame(DATA, 0, 1, uint32(at)));
    const all = Buffer.concat(messages);
    const count = (): void => {
      turn += 1;
      if (received.length < messages.length) setImmediate(count);
    };
    count();
    for (let at = 0; at < all.length; at += 32_768) peer.socket.write(all.subarray(at, at + 32_768));
    await waitUntil('all of them', () => received.length === messages.length);
    expect(received).toEqual(messages.map((_, at) => at));
    // All of them take 200 ms.
    expect(turns.size).toBeGreaterThan(3);
    peer.socket.end();
  });
});

describe('random bytes', () => {
  it('may end a connection, but never cause an internal error', () => fuzzHttp2(300));
});
