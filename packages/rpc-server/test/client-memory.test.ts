import { once } from 'node:events';
import { connect as connectHttp2, type IncomingHttpHeaders } from 'node:http2';
import { gzipSync } from 'node:zlib';
import {
  Event,
  encodeGrpcMessage,
  KeyValue,
  KVService,
  PutRequest,
  RangeRequest,
  RangeResponse,
  RequestOp,
  TxnRequest,
  WatchCreateRequest,
  WatchRequest,
  WatchResponse,
  WatchService,
} from '@understudy/protocol';
import { grpcFrame, MEMORY_REFUSAL } from '@understudy/protocol/internal';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { WebSocket } from 'ws';
import { type Call, type RpcTarget, StreamedList, type StreamHandler, type StreamSink } from '../src/index.js';
import { CLIENTS, clientOf, rawSocket, type Transport, watchResponseIn } from './memory-clients.js';
import { answerOf, openCall } from './raw-http2.js';
import { openWay, type TestPort, WAYS, type Way } from './ways.js';

const MIB = 1024 * 1024;
const BUDGET = { bytes: 16 * MIB, stallMs: 300 };
const TRANSPORTS = Object.keys(CLIENTS) as Transport[];
const { put, range, txn } = KVService.methods;
const putOf = (bytes: number, key = 'k'): PutRequest =>
  PutRequest.create({ key: Buffer.from(key), value: new Uint8Array(bytes) });
const until = (check: () => void): Promise<void> => vi.waitFor(check, { timeout: 20_000 });
const idle = { onMessage() {}, onDrain() {}, onHalfClose() {}, onClose() {} };

class Events extends StreamedList<Event> {
  static readonly count = 100;
  static readonly event = Event.create({ kv: KeyValue.create({ value: new Uint8Array(20_000) }) });
  #left = Events.count;

  measure(add: (bytes: number) => void): boolean {
    for (let at = 0; at < Events.count; at += 1) add(Event.sizeOf(Events.event));
    return false;
  }

  next(): Event[] | null {
    return this.#left-- > 0 ? [Events.event] : null;
  }

  close(): void {}
}

/** A put of the key `held` waits for `settle`. A range gets 400 kB that its handler does not count. */
function newStore() {
  const calls: Call[] = [];
  let settle = (): void => undefined;
  const settled = new Promise<void>((resolve) => {
    settle = resolve;
  });
  const kvs = Array<KeyValue>(4).fill(KeyValue.create({ value: new Uint8Array(100_000) }));
  const target: RpcTarget = {
    async unary(method, request, call) {
      calls.push(call);
      if (method === put && Buffer.from((request as PutRequest).key).toString() === 'held') await settled;
      return method === range ? RangeResponse.create({ kvs }) : method.output.create({});
    },
    stream(_, sink, call) {
      calls.push(call);
      sink.send({ ...WatchResponse.create(), events: new Events() });
      return idle;
    },
  };
  onTestFinished(settle);
  return { calls, settle, target };
}

/** Sends as much as the port takes. */
function sendEagerly(sink: StreamSink): StreamHandler {
  const onDrain = (): void => {
    while (sink.send(WatchResponse.create({ cancelReason: 'x'.repeat(20_000) })));
  };
  onDrain();
  return { ...idle, onDrain };
}

/** Fills the memory for requests with puts whose handlers wait. */
async function fillRequests(port: TestPort, calls: readonly Call[]): Promise<void> {
  for (let bytes = MIB; bytes > 40_000;) {
    const [served, { refusals }] = [calls.length, port.memory];
    void clientOf('gRPC', port.url).call(put, putOf(bytes, 'held'));
    await until(() => expect(calls.length + port.memory.refusals).toBe(served + refusals + 1));
    if (port.memory.refusals > refusals) bytes /= 2;
  }
}

async function busyPort(way: Way) {
  const store = newStore();
  const port = await openWay(way, store.target, { memory: { bytes: BUDGET.bytes } });
  await fillRequests(port, store.calls);
  return { ...store, port };
}

describe.each(WAYS)('at a %s port', (way) => {
  describe.each(TRANSPORTS)('over %s', (transport) => {
    it('every call has memory, and all of it returns', async () => {
      const { target, calls } = newStore();
      const port = await openWay(way, target, { memory: BUDGET });
      const client = clientOf(transport, port.url);
      expect([await client.call(put, putOf(MIB)), await client.call(range, RangeRequest.create())]).toEqual([
        'ok',
        'ok',
      ]);
      await until(() => expect(port.memory.usedBytes).toBeLessThan(20_000));
      expect((await client.watch()).events).toHaveLength(Events.count);
      expect(calls.map(({ memory }) => memory?.take(1) !== undefined && memory.keep(1))).toEqual([false, false, true]);
      client.close();
      await until(() => expect(port.memory.usedBytes).toBe(0));
      await until(() => expect(port.member.memory.usedBytes).toBeLessThan(20_000));
    });

    it('stalled readers are closed only once others need memory', async () => {
      const store = newStore();
      const onClose = vi.fn();
      const stream: RpcTarget['stream'] = (_, sink) => ({ ...sendEagerly(sink), onClose });
      const port = await openWay(way, { ...store.target, stream }, { memory: BUDGET });
      while (port.memory.usedBytes < BUDGET.bytes / 8) {
        const { usedBytes } = port.memory;
        clientOf(transport, port.url).stall();
        await until(() => expect(port.memory.usedBytes).toBeGreaterThan(usedBytes + 25_000));
      }
      const began = performance.now();
      const other = clientOf('gRPC', port.url);
      while (performance.now() - began < 2 * BUDGET.stallMs) await other.call(put, putOf(100_000));
      expect(onClose).not.toHaveBeenCalled();
      await fillRequests(port, store.calls);
      await vi.waitFor(
        async () => {
          await other.call(put, putOf(MIB));
          expect(port.warnings).toMatchObject([{ reason: expect.stringContaining('others need its memory') }]);
        },
        { timeout: 20_000 },
      );
      await until(() => expect(onClose).toHaveBeenCalled());
      expect(await other.call(put, putOf(10))).toBe('ok');
    });
  });

  it.each(TRANSPORTS.filter((one) => one !== 'WebSocket'))(
    'a busy budget refuses a large request over %s, and serves a small one',
    async (transport) => {
      const { port, calls, settle } = await busyPort(way);
      const client = clientOf(transport, port.url);
      const before = calls.length;
      expect([await client.call(put, putOf(MIB)), calls.length]).toEqual([MEMORY_REFUSAL.text, before]);
      expect(await client.call(put, putOf(1000))).toBe('ok');
      settle();
      await until(() => expect(port.memory.usedBytes).toBeLessThan(MIB));
      expect(await client.call(put, putOf(MIB))).toBe('ok');
    },
  );

  it('a request is refused at its stated length', async () => {
    const { port } = await busyPort(way);
    const session = connectHttp2(port.url);
    onTestFinished(() => session.destroy());
    const stream = openCall(session, put);
    stream.write(encodeGrpcMessage(PutRequest, putOf(MIB)).subarray(0, 10));
    expect((await answerOf(stream)).trailers['grpc-status']).toBe('14');
    const socket = rawSocket(
      port.url,
      `POST /v3/kv/put HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Length: ${MIB}\r\n\r\n{`,
    );
    expect(String(await once(socket, 'data'))).toContain('HTTP/1.1 503');
  });

  it('answers that a client asks for at once and does not read stay within the budget', async () => {
    const port = await openWay(way, newStore().target, { memory: { bytes: BUDGET.bytes } });
    const blind = connectHttp2(port.url, { settings: { initialWindowSize: 0 } }).on('error', () => undefined);
    onTestFinished(() => blind.destroy());
    let most = 0;
    const heads = Array.from({ length: 200 }, async () => {
      const stream = openCall(blind, range).end(encodeGrpcMessage(RangeRequest, RangeRequest.create()));
      const [head] = (await once(stream, 'response')) as [IncomingHttpHeaders];
      most = Math.max(most, port.memory.usedBytes);
      return head['grpc-status'];
    });
    const accepted = (await Promise.all(heads)).filter((status) => status !== '14').length;
    expect(most).toBeLessThan(BUDGET.bytes);
    if (way === 'serving') expect(accepted * 400_000).toBeLessThan(BUDGET.bytes);
    expect(await clientOf('gRPC', port.url).call(range, RangeRequest.create())).toBe('ok');
  });

  it('a stream of the JSON gateway over WebSocket has memory, and sends a streamed list', async () => {
    const { target, calls } = newStore();
    const port = await openWay(way, target, { memory: BUDGET });
    const socket = new WebSocket(`${port.url}/v3/watch`);
    expect(watchResponseIn(String((await once(socket, 'message'))[0])).events).toHaveLength(Events.count);
    expect(calls[0]?.memory?.keep(1)).toBe(true);
    socket.terminate();
    await until(() => expect(port.memory.usedBytes).toBe(0));
  });
});

it('a reader that seems stalled keeps its connection while it is in the way of nobody', async () => {
  const store = newStore();
  const stream: RpcTarget['stream'] = (_, sink) => sendEagerly(sink);
  const port = await openWay('serving', { ...store.target, stream }, { memory: BUDGET });
  clientOf('gRPC', port.url).stall();
  await fillRequests(port, store.calls);
  const other = clientOf('gRPC', port.url);
  for (const began = performance.now(); performance.now() - began < 3 * BUDGET.stallMs;) {
    expect(await other.call(put, putOf(MIB))).toBe(MEMORY_REFUSAL.text);
  }
  expect(port.memory.closedConnections).toBe(0);
});

it('a large WebSocket message waits for a busy budget, and a small one does not', async () => {
  const { port, calls, settle } = await busyPort('serving');
  const [served, usedBytes] = [calls.length, port.memory.usedBytes];
  const large = clientOf('WebSocket', port.url).call(put, putOf(MIB));
  await until(() => expect(port.memory.usedBytes).toBeGreaterThan(usedBytes + 100_000));
  expect([await clientOf('WebSocket', port.url).call(put, putOf(1000)), calls.length]).toEqual(['ok', served + 1]);
  settle();
  expect(await large).toBe('ok');
});

it('WebSocket messages that have no memory to wait in lose their connection, with the reason', async () => {
  const { port, settle } = await busyPort('serving');
  const calls = Array.from({ length: 70 }, () => clientOf('WebSocket', port.url).call(put, putOf(200_000)));
  expect(await Promise.race(calls)).toContain(`1013 ${MEMORY_REFUSAL.text}`);
  settle();
  expect(await Promise.all(calls)).toContain('ok');
});

it.each(TRANSPORTS)(
  'a request over %s stays counted until its handler settles, although its client has gone',
  async (transport) => {
    const { target, calls, settle } = newStore();
    const port = await openWay('serving', target, { memory: BUDGET });
    const client = clientOf(transport, port.url);
    client.call(put, putOf(MIB, 'held')).catch(() => undefined);
    await until(() => expect(calls).toHaveLength(1));
    client.close();
    await until(() => expect(calls[0]?.signal?.aborted).toBe(true));
    expect(port.memory.usedBytes).toBeGreaterThan(2 * MIB);
    settle();
    await until(() => expect(port.memory.usedBytes).toBe(0));
  },
);

it('a short request that is large once it is unpacked or decoded counts as large', async () => {
  const { port } = await busyPort('serving');
  const success = Array<RequestOp>(2000).fill(RequestOp.create());
  for (const transport of TRANSPORTS) {
    expect(await clientOf(transport, port.url).call(txn, TxnRequest.create({ success }))).toBe(MEMORY_REFUSAL.text);
  }
  const session = connectHttp2(port.url);
  onTestFinished(() => session.destroy());
  const packed = gzipSync(PutRequest.encode(putOf(MIB)));
  const prefix = Buffer.of(1, 0, 0, packed.length >> 8, packed.length);
  const stream = openCall(session, put, { 'grpc-encoding': 'gzip' }).end(Buffer.concat([prefix, packed]));
  expect((await answerOf(stream)).trailers['grpc-status']).toBe('14');
});

it('pipelined requests return their memory when their connection closes', async () => {
  const { target, calls } = newStore();
  const port = await openWay('serving', target, { memory: BUDGET });
  const post = (path: string): string => `POST /v3/${path} HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Length: 2\r\n\r\n{}`;
  const socket = rawSocket(port.url, ['watch', 'kv/range', 'watch', 'kv/put'].map(post).join(''));
  await until(() => expect(calls).toHaveLength(4));
  socket.destroy();
  await until(() => expect(port.memory.usedBytes).toBe(0));
});

it.each(TRANSPORTS)(
  'a request over %s that can never fit once it is decoded is refused, with the limit',
  async (transport) => {
    const { target, calls } = newStore();
    const port = await openWay('serving', target, { memory: BUDGET });
    const client = clientOf(transport, port.url);
    const nested = (ops: number): TxnRequest =>
      TxnRequest.create({ success: [{ requestTxn: TxnRequest.create({ failure: Array(ops).fill({}) }) }] });
    expect(await client.call(txn, nested(50_000))).toMatch(/the decoded request would take \d+ bytes, .* hold 8388608/);
    expect([calls.length, await client.call(txn, nested(5000))]).toEqual([0, 'ok']);
  },
);

it('a message of a stream does not keep its frame in memory', async () => {
  const received = Promise.withResolvers<WatchRequest>();
  const stream: RpcTarget['stream'] = () => ({ ...idle, onMessage: received.resolve });
  const session = connectHttp2((await openWay('serving', { stream })).url);
  onTestFinished(() => session.destroy());
  const request = WatchRequest.encode({ createRequest: WatchCreateRequest.create({ key: Buffer.from('k') }) });
  const unknownField = Buffer.concat([Buffer.of(0x7a, 0x80, 0x80, 0x04), Buffer.alloc(0x10000)]);
  openCall(session, WatchService.methods.watch).write(grpcFrame(Buffer.concat([request, unknownField])));
  const { key } = (await received.promise).createRequest as WatchCreateRequest;
  expect([Buffer.from(key).toString(), key.buffer.byteLength]).toEqual(['k', request.length]);
});

it('the only request of a stream stays counted until the stream ends', async () => {
  const onMessage = vi.fn();
  const port = await openWay('serving', { stream: () => ({ ...idle, onMessage }) });
  const session = connectHttp2(port.url);
  const request = RangeRequest.create({ key: new Uint8Array(MIB) });
  openCall(session, KVService.methods.rangeStream).end(encodeGrpcMessage(RangeRequest, request));
  await until(() => expect(onMessage).toHaveBeenCalled());
  expect(port.memory.usedBytes).toBeGreaterThan(MIB);
  session.destroy();
  await until(() => expect(port.memory.usedBytes).toBe(0));
});

it('while the process has no free memory, large requests are served one at a time', async () => {
  const { target, calls, settle } = newStore();
  let freeBytes = 0;
  const port = await openWay('serving', target, { memory: { bytes: BUDGET.bytes, freeBytes: () => freeBytes } });
  const first = clientOf('gRPC', port.url).call(put, putOf(MIB, 'held'));
  await until(() => expect(calls).toHaveLength(1));
  const client = clientOf('gRPC', port.url);
  expect([await client.call(put, putOf(MIB)), await client.call(put, putOf(1000))]).toEqual([
    MEMORY_REFUSAL.text,
    'ok',
  ]);
  freeBytes = 100 * MIB;
  expect(await client.call(put, putOf(MIB))).toBe('ok');
  settle();
  expect(await first).toBe('ok');
});

it('a connection is closed if the messages that wait in its handlers exceed the budget', async () => {
  const onClose = vi.fn();
  const stream: RpcTarget['stream'] = (_method, _sink, { memory }) => {
    memory?.queue(2 * BUDGET.bytes);
    return { ...idle, onClose };
  };
  const port = await openWay('serving', { stream }, { memory: { bytes: BUDGET.bytes } });
  clientOf('gRPC', port.url).stall();
  await until(() => expect(onClose).toHaveBeenCalled());
  expect(port.memory.usedBytes).toBe(0);
});
