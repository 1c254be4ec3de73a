import { once } from 'node:events';
import { type ClientHttp2Session, connect as connectHttp2 } from 'node:http2';
import { connect } from 'node:net';
import {
  ClientSession,
  encodeGrpcMessage,
  KeyValue,
  KVService,
  RangeRequest,
  RangeResponse,
  SUBPROTOCOL,
  WatchResponse,
  WatchService,
} from '@understudy/protocol';
import { waitUntil } from '@understudy/testbed';
import { describe, expect, it, onTestFinished } from 'vitest';
import { WebSocket } from 'ws';
import { maxJsonBytes } from '../src/http/json-bytes.js';
import type { RpcTarget } from '../src/index.js';
import { FrameType, frame, PREFACE } from './http2-peer.js';
import { answerOf, openCall, unaryCall } from './raw-http2.js';
import { ALLOWED_ORIGIN, forwardingPort, openWay, servingPort, WAYS } from './ways.js';

const { range } = KVService.methods;
const { watch } = WatchService.methods;
const GET = RangeRequest.create();

/** Its ranges have this count, and its streams send one message. */
function counting(count = 1): RpcTarget {
  return {
    unary: async () => RangeResponse.create({ count }),
    stream(_, sink) {
      sink.send(WatchResponse.create({ created: true }));
      return { onMessage() {}, onHalfClose() {}, onDrain() {}, onClose() {} };
    },
  };
}

function dial({ url }: { url: string }): ClientHttp2Session {
  const session = connectHttp2(url).on('error', () => undefined);
  onTestFinished(() => session.destroy());
  return session;
}

/** Sends the frames, and nothing after them. Resolves with all that the port sends until it disconnects. */
async function lastWords({ url }: { url: string }, frames: readonly Buffer[]): Promise<string> {
  const socket = connect(Number(new URL(url).port), '127.0.0.1');
  socket.write(Buffer.concat([PREFACE, frame(FrameType.SETTINGS, 0, 0), ...frames]));
  return Buffer.concat(await socket.toArray()).toString('latin1');
}

describe.each(WAYS)('a %s port', (way) => {
  it('takes as many streams as its option says', async () => {
    const session = dial(await openWay(way, counting(), { maxConcurrentStreams: 1100 }));
    expect((await once(session, 'remoteSettings'))[0].maxConcurrentStreams).toBe(1100);
    await Promise.all(Array.from({ length: 1100 }, () => once(openCall(session, watch), 'data')));
  });

  it('disconnects a client that answers no ping', async () => {
    const port = await openWay(way, counting(), { keepAliveIntervalMs: 20, keepAliveTimeoutMs: 20 });
    expect(await lastWords(port, [])).toContain('no answer to a ping');
  });

  it('disconnects a client that pings too often, and logs why', async () => {
    const port = await openWay(way, counting());
    const pings = Array<Buffer>(5).fill(frame(FrameType.PING, 0, 0, Buffer.alloc(8)));
    expect(await lastWords(port, pings)).toContain('too_many_pings');
    expect(port.warnings).toEqual([{ client: expect.stringContaining('127.0.0.1'), reason: 'too_many_pings' }]);
  });

  it.each([
    ['application/grpc', { 'grpc-status': '8', 'grpc-message': 'the headers are larger than 16384 bytes' }],
    ['application/json', { ':status': 431 }],
  ])('refuses large headers in the form of %s', async (type, refusal) => {
    const session = dial(await openWay(way, counting()));
    const headers = { ':method': 'POST', ':path': range.path, token: 'x'.repeat(20_000), 'content-type': type };
    expect((await answerOf(session.request(headers).end())).headers).toMatchObject(refusal);
  });

  it('applies its lists of origins and hosts over HTTP/2', async () => {
    const session = dial(await openWay(way, counting()));
    const ask = async (headers: object) =>
      (await answerOf(session.request({ ':path': '/version', ...headers }).end())).headers;
    const allowed = { 'access-control-allow-origin': ALLOWED_ORIGIN };
    expect(await ask({ origin: ALLOWED_ORIGIN })).toMatchObject({ ':status': 200, ...allowed });
    expect(await ask({ origin: ALLOWED_ORIGIN, ':method': 'OPTIONS' })).toMatchObject({ ':status': 204, ...allowed });
    expect(await ask({ origin: 'http://other.test' })).toMatchObject({ ':status': 403 });
    expect(await ask({ ':authority': 'other.test' })).toMatchObject({ ':status': 403 });
    expect((await unaryCall(session, range, GET, { origin: 'http://other.test' })).trailers['grpc-status']).toBe('7');
  });

  it('answers a preflight over HTTP/1.1', async () => {
    const { url } = await openWay(way, counting());
    const answer = await fetch(`${url}/v3/kv/range`, { method: 'OPTIONS', headers: { origin: ALLOWED_ORIGIN } });
    expect([answer.status, answer.headers.get('access-control-allow-origin')]).toEqual([204, ALLOWED_ORIGIN]);
  });

  it('refuses a JSON body over the limit before its end, and closes the connection', async () => {
    const member = await servingPort(counting(), { maxRequestBytes: 1000 });
    const { url } = way === 'serving' ? member : await forwardingPort([member.url]);
    const socket = connect(Number(new URL(url).port), '127.0.0.1');
    socket.write('POST /v3/kv/range HTTP/1.1\r\nhost: localhost\r\ncontent-length: 100000000\r\n\r\n');
    socket.write(Buffer.alloc(maxJsonBytes(1000) + 1));
    expect(String(Buffer.concat(await socket.toArray()))).toMatch(/^HTTP\/1.1 400 .*request is too large/s);
  });

  it('ends an open stream with UNAVAILABLE when it closes', async () => {
    const port = await openWay(way, counting());
    const call = openCall(dial(port), watch);
    await once(call, 'data');
    const [{ trailers }] = await Promise.all([answerOf(call), port.close()]);
    expect(trailers).toMatchObject({ 'grpc-status': '14', 'grpc-message': 'etcdserver: server stopped' });
  });

  it('sends no status within a message when the member stops', async () => {
    const kvs = Array<KeyValue>(200).fill(KeyValue.create({ value: new Uint8Array(100_000) }));
    const port = await openWay(way, { unary: async () => RangeResponse.create({ kvs }) });
    const session = dial(port);
    const call = openCall(session, range).end(encodeGrpcMessage(RangeRequest, GET));
    await once(call, 'data');
    const [{ trailers }] = await Promise.all([answerOf(call), port.member.close()]);
    expect(trailers['grpc-status']).toBeUndefined();
    await waitUntil('the connection is lost', () => session.destroyed);
  });
});

describe('a member that takes no more writes', () => {
  it('gets no new gRPC calls, although the first target is the same', async () => {
    const [gone, demoted, voter] = [
      await servingPort({}),
      await servingPort(counting(1)),
      await servingPort(counting(2)),
    ];
    const urls = [gone.url, demoted.url, voter.url];
    const session = dial(await forwardingPort(urls));
    await gone.close();
    const count = async () =>
      RangeResponse.decode((await unaryCall(session, range, GET)).messages[0] as Uint8Array).count;
    expect(await count()).toBe(1);
    urls.splice(1, 1);
    expect(await count()).toBe(2);
  });

  it('asks a forwarded native client to reconnect, and keeps one that came by itself', async () => {
    let refuses = false;
    const member = await servingPort(counting(), {}, { refusesWrites: () => refuses });
    const [direct, forwarded] = [await dialNative(member), await dialNative(await forwardingPort([member.url]))];
    await forwarded.unary(range, GET);
    refuses = true;
    await direct.unary(range, GET);
    await expect(forwarded.unary(range, GET)).rejects.toMatchObject({ code: 14, outcome: 'not-applied' });
    expect([direct.goingAway, forwarded.goingAway]).toEqual([false, true]);
  });
});

async function dialNative({ url }: { url: string }): Promise<ClientSession> {
  const socket = new WebSocket(url, SUBPROTOCOL);
  onTestFinished(() => socket.terminate());
  const opened = once(socket, 'open');
  const session = new ClientSession({
    transport: {
      send: (bytes) => socket.send(bytes),
      schedule: (flush) => void opened.then(flush),
      fail: () => socket.terminate(),
    },
  });
  socket.on('message', (bytes: Buffer) => session.receive(bytes));
  await opened;
  return session;
}
