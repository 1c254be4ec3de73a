import { once } from 'node:events';
import { connect as connectHttp2 } from 'node:http2';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { setImmediate as turn } from 'node:timers/promises';
import {
  KeyValue,
  KVService,
  PutRequest,
  PutResponse,
  RangeRequest,
  RangeResponse,
  WatchResponse,
  WatchService,
} from '@understudy/protocol';
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { MAX_READ_AHEAD_BYTES, ReadAhead } from '../src/http2/read-ahead.js';
import type { RpcTarget } from '../src/index.js';
import { emptyMessage, FrameClient, initialWindow, widen } from './frame-client.js';
import { FrameType, frame, Http2Peer, REQUEST } from './http2-peer.js';
import { type RawAnswer, unaryCall } from './raw-http2.js';
import { forwardingPort, openWay, WAYS } from './ways.js';

const KIB = 1024;
const MIB = 1024 * KIB;
const ROUND_TRIP_MS = 30;
const { put, range } = KVService.methods;
const { watch } = WatchService.methods;

beforeEach(() => void vi.useFakeTimers({ toFake: ['performance'] }));
afterEach(() => void vi.useRealTimers());

/** Both ends run in this process, so nothing is under way if the count stays the same for many turns. */
async function steady(count: () => number): Promise<number> {
  for (let turns = 0, last = -1; turns < 1000; turns += 1) {
    if (count() !== last) [turns, last] = [0, count()];
    await turn();
  }
  return count();
}

/** A link on the fake clock. It delivers when both ends have sent all that they can. */
async function linkTo({ url }: { url: string }) {
  const underWay: [Socket, Buffer][] = [];
  const carry = (from: Socket, to: Socket): void => {
    from
      .on('data', (bytes: Buffer) => underWay.push([to, bytes]))
      .on('error', () => undefined)
      .on('close', () => to.destroy());
  };
  const server = createServer({ noDelay: true }, (near) => {
    const far = connect({ port: Number(new URL(url).port), host: '127.0.0.1', noDelay: true });
    carry(near, far);
    carry(far, near);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    async roundTripsOf(call: Promise<RawAnswer>): Promise<number> {
      let answer: RawAnswer | undefined;
      void call.then((got) => {
        answer = got;
      });
      let trips = 0;
      while (answer === undefined) {
        if ((await steady(() => underWay.length)) === 0 || answer !== undefined) continue;
        trips += 0.5;
        vi.advanceTimersByTime(ROUND_TRIP_MS / 2);
        for (const [to, bytes] of underWay.splice(0)) to.write(bytes);
      }
      expect(answer.trailers['grpc-status']).toBe('0');
      return trips;
    },
  };
}

const kvs = Array<KeyValue>(200).fill(KeyValue.create({ value: new Uint8Array(100_000) }));
const store: Partial<RpcTarget> = {
  unary: async (method) => (method === range ? RangeResponse.create({ kvs }) : PutResponse.create()),
};

type Route = 'a distant member' | 'a distant standby' | 'a standby far from its member';

async function clientOf(route: Route, windowBytes: number) {
  const link = await linkTo(await openWay(route === 'a distant standby' ? 'forwarding' : 'serving', store));
  const { url } = route === 'a standby far from its member' ? await forwardingPort([link.url]) : link;
  const session = connectHttp2(url, { maxSessionMemory: 100, settings: { initialWindowSize: windowBytes } });
  onTestFinished(() => session.destroy());
  await once(session, 'connect');
  session.setLocalWindowSize(windowBytes);
  return {
    list: () => link.roundTripsOf(unaryCall(session, range, RangeRequest.create())),
    put: (bytes: number) =>
      link.roundTripsOf(unaryCall(session, put, PutRequest.create({ value: new Uint8Array(bytes) }))),
  };
}

describe.each<Route>(['a distant member', 'a distant standby', 'a standby far from its member'])(
  'at %s',
  { tags: ['slow'] },
  (route) => {
    it('a put of 1 MB takes two round trips on a new connection, and then one', async () => {
      const client = await clientOf(route, 64 * KIB);
      expect([await client.put(1e6), await client.put(1e6)]).toEqual([2, 1]);
    });

    it('the window of a longer put grows', async () => {
      const client = await clientOf(route, 64 * KIB);
      await client.put(1);
      expect(await client.put(10 * MIB)).toBeLessThanOrEqual(5);
    });

    it("a list of 20 MB that fits the client's window needs no round trip for more window", async () => {
      const client = await clientOf(route, 64 * MIB);
      expect(await client.list()).toBeLessThanOrEqual(2);
      expect(await client.list()).toBe(1);
    });
  },
);

it('a client with a small window that keeps up is not held to it on the link behind a standby', {
  tags: ['slow'],
}, async () => {
  const client = await clientOf('a standby far from its member', 64 * KIB);
  expect(await client.list()).toBeLessThanOrEqual(9);
});

/** Its streams send as much as the port takes, up to a limit for all. */
function eagerSender() {
  const event = WatchResponse.create({ cancelReason: 'x'.repeat(4 * KIB) });
  let bytes = 0;
  const stream: RpcTarget['stream'] = (_, sink) => {
    const onDrain = (): void => {
      do bytes += 4 * KIB;
      while (bytes < 200 * MIB && sink.send(event));
    };
    onDrain();
    return { onDrain, onMessage() {}, onHalfClose() {}, onClose() {} };
  };
  return { stream, sentBytes: () => steady(() => bytes) };
}

describe.each(WAYS)('a %s port', (way) => {
  it("holds little for stalled streams, however large the client's windows were", async () => {
    const sender = eagerSender();
    const client = new FrameClient((await openWay(way, sender)).url, MIB);
    client.open(watch, 10);
    await client.until(() => client.dataBytes === 10 * MIB);
    expect((await sender.sentBytes()) - client.dataBytes).toBeLessThan(10 * 140 * KIB);
  });

  it('refuses new calls while a connection has its share of unread answers', async () => {
    const sender = eagerSender();
    const port = await openWay(way, { ...store, ...sender }, { memory: { bytes: 16 * MIB } });
    const client = new FrameClient(port.url, 0);
    client.open(watch, 170);
    await client.until(() => client.blocks === 170);
    await sender.sentBytes();
    const received = once(client.socket, 'data');
    client.open(put, 1, (id) => [emptyMessage(id)]);
    expect(String((await received)[0])).toContain('too many requests');
  });

  it.each<[string, number, (client: FrameClient) => unknown, (client: FrameClient) => unknown]>([
    ['does not read its socket', 2 ** 30, ({ socket }) => socket.pause(), ({ socket }) => socket.resume()],
    ['gives its connection no window', 1, () => undefined, (client) => client.send([widen(0, 2 ** 30)])],
    [
      'takes its windows back',
      2 ** 30,
      (client) => client.send([initialWindow(0)]),
      (client) => client.send([initialWindow(2 ** 30)]),
    ],
  ])('stops the sender while a client %s', async (_, connectionBytes, stall, resume) => {
    const sender = eagerSender();
    const client = new FrameClient((await openWay(way, sender)).url, 2 ** 30, connectionBytes);
    client.open(watch, 10);
    await client.until(() => client.dataBytes > 0);
    stall(client);
    const sentBytes = await sender.sentBytes();
    expect(sentBytes - client.dataBytes).toBeLessThan(32 * MIB);
    resume(client);
    await client.until(() => client.dataBytes > sentBytes + MIB);
    expect(client.goAwayCode).toBeNull();
  });
});

it('paused streams get 32 MiB of a connection, and the client may go on when one is read', async () => {
  const peer = new Http2Peer({ streamWindowBytes: 64 * MIB }).greet();
  peer.serve = (stream) => stream.pauseReading();
  peer.send(frame(FrameType.HEADERS, 4, 1, REQUEST));
  const piece = frame(FrameType.DATA, 0, 1, Buffer.alloc(16 * KIB));
  const granted = (): number =>
    peer.receivedFrames
      .filter(({ type, streamId }) => type === FrameType.WINDOW_UPDATE && streamId === 0)
      .reduce((sum, { body }) => sum + body.readUInt32BE(0), 0);
  let sent = 0;
  for (await turn(); sent < granted() && sent < 40 * MIB; await turn()) {
    peer.send(piece);
    sent += 16 * KIB;
  }
  expect(Math.round(sent / MIB)).toBe(33);
  peer.streams[0]?.stream.resumeReading();
  expect(await steady(granted)).toBeGreaterThan(sent);
  peer.socket.end();
});

it('fast readers share one budget, and a slow reader takes little of it', () => {
  const budget = { freeBytes: MAX_READ_AHEAD_BYTES };
  const readers = Array.from({ length: 4 }, () => new ReadAhead(budget));
  vi.advanceTimersByTime(2 * ROUND_TRIP_MS);
  for (const [at, reader] of readers.entries()) reader.taken(at < 3 ? 100 * MIB : KIB, ROUND_TRIP_MS, 0);
  expect(readers.map(({ bytes }) => bytes)).toEqual([8 * MIB, 4 * MIB, 2 * MIB, 2 * KIB]);
  for (const reader of readers) reader.release();
  expect(budget.freeBytes).toBe(MAX_READ_AHEAD_BYTES);
});
