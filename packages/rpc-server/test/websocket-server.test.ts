import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import { ClientSession, type RpcError, SUBPROTOCOL, WatchResponse, WatchService } from '@understudy/protocol';
import pino from 'pino';
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { WebSocket } from 'ws';
import type { StreamHandler, StreamSink } from '../src/calls/service-table.js';
import { HostGuard } from '../src/http/host-guard.js';
import { WebSocketRpcServer, type WebSocketRpcServerDeps } from '../src/http/websocket-server.js';
import { forwardingPort, WAYS, type Way } from './ways.js';

const said: { msg: string; reason?: string; client?: string }[] = [];
const logger = pino({}, { write: (line: string) => void said.push(JSON.parse(line)) });

let server: Server;
let sockets: WebSocketRpcServer;
let client: WebSocket;
/** The handler of each stream. */
let openHandler: (sink: StreamSink) => Partial<StreamHandler>;

const MAX_FRAME_BYTES = 2 * 1024 * 1024;

async function connect(way: Way): Promise<void> {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  said.length = 0;
  const deps = {
    dispatcher: { stream: (_method: unknown, sink: StreamSink) => openHandler(sink) },
    guard: new HostGuard({ ownHosts: [], extraHosts: [], origins: [] }),
    member: { id: 1, clusterId: 2, logger },
  } as unknown as WebSocketRpcServerDeps;
  sockets = new WebSocketRpcServer(deps, { maxRequestBytes: 1000 });
  server = createServer((_, response) => response.setHeader('content-length', 0).end()).listen(0, '127.0.0.1');
  server.on('upgrade', (request, socket, head) => sockets.upgrade(request, socket, head));
  await once(server, 'listening');
  const { port } = server.address() as { port: number };
  const url = `http://127.0.0.1:${port}`;
  client = new WebSocket(way === 'serving' ? url : (await forwardingPort([url])).url, SUBPROTOCOL, { autoPong: false });
  client.on('error', () => undefined);
  await once(client, 'open');
}

afterEach(() => {
  client.terminate();
  sockets.close();
  server.close();
  vi.useRealTimers();
});

function openWatch(
  messages: { message(payload: Uint8Array): void; end(error?: RpcError): void },
  manualCredit = false,
): ReturnType<ClientSession['openStream']> {
  const session = new ClientSession(
    {
      transport: {
        send: (frame) => client.send(frame),
        schedule: (flush) => void setImmediate(flush),
        fail: (error) => client.emit('error', error),
      },
    },
    { maxFrameBytes: MAX_FRAME_BYTES },
  );
  client.on('message', (frame: Buffer) => session.receive(frame));
  return session.openStream(WatchService.methods.watch, { ...messages, manualCredit });
}

describe.each(WAYS)('at a %s port, the handler of a native stream', (way) => {
  beforeEach(() => connect(way));

  const ends: [string, (sink: StreamSink) => void][] = [
    ['it ends the stream', (sink) => sink.end()],
    ['it fails', (sink) => sink.end(new Error('for a reason'))],
    ['it throws', () => expect.fail('this throws')],
    ['its message is too large for the client', (sink) => sink.send({ cancelReason: 'x'.repeat(MAX_FRAME_BYTES) })],
  ];
  it.each(ends)('is closed once when %s', async (_what, end) => {
    let closed = 0;
    openHandler = (sink) => ({ onMessage: () => end(sink), onClose: () => void closed++ });
    await new Promise<void>((resolve) => {
      openWatch({ message: () => undefined, end: () => resolve() }).send({ progressRequest: {} });
    });
    await vi.waitFor(() => expect(closed).toBe(1), 30_000);
    client.terminate();
    await once(client, 'close');
    expect(closed).toBe(1);
  });

  it('gets a limited number of messages while its client takes no answers', { tags: ['slow'] }, async () => {
    let received = 0;
    openHandler = (sink) => ({
      onMessage: () => {
        received += 1;
        sink.send(WatchResponse.create({ cancelReason: 'x'.repeat(100) }));
      },
      onDrain: () => undefined,
      onClose: () => undefined,
    });
    // Answers that are not taken yet.
    let bytes: number[] = [];
    const take = (): void => {
      for (const size of bytes) stream.consume(size);
      bytes = [];
    };
    let taking = false;
    const message = (payload: Uint8Array): void => {
      bytes.push(payload.length);
      if (taking) take();
    };
    const stream = openWatch({ message, end: () => undefined }, true);
    const total = 150_000;
    for (let sent = 0; sent < total; sent++) stream.send({ progressRequest: {} });
    // A pong follows everything that was sent before the ping. Credit that comes before it lets the client send more.
    for (let before = -1; received === 0 || before !== received;) {
      before = received;
      for (let turns = 0; turns < 3; turns++) {
        const answered = once(client, 'pong');
        setImmediate(() => client.ping());
        await answered;
      }
    }
    expect(received).toBeLessThan(total / 2);
    taking = true;
    take();
    await vi.waitFor(() => expect(received).toBe(total), 30_000);
  });
});

describe.each(WAYS)('at a %s port, a WebSocket client', (way) => {
  beforeEach(() => connect(way));

  it('that does not answer pings is disconnected after half a minute: on a slow line, answers wait behind data', async () => {
    for (let count = 0; count < 3; count += 1) {
      const pinged = once(client, 'ping');
      vi.advanceTimersByTime(10_000);
      await pinged;
    }
    const closed = once(client, 'close');
    vi.advanceTimersByTime(10_000);
    await closed;
  });

  it('is pinged in a later turn of the event loop if the pings of others have used the time', async () => {
    const other = new WebSocket(client.url, SUBPROTOCOL);
    onTestFinished(() => other.terminate());
    await once(other, 'open');
    const pinged = Promise.all([once(client, 'ping'), once(other, 'ping')]);
    using ping = vi.spyOn(WebSocket.prototype, 'ping');
    const beganMs = performance.now();
    {
      using _clock = vi.spyOn(performance, 'now').mockImplementation(() => beganMs + 100 * ping.mock.calls.length);
      vi.advanceTimersByTime(10_000);
    }
    expect(ping).toHaveBeenCalledTimes(1);
    await pinged;
  });

  it('that breaks the protocol is disconnected, and its address and the reason are logged', async () => {
    const closed = once(client, 'close');
    client.send(Buffer.from('this is no frame'));
    const [, reason] = (await closed) as [number, Buffer];
    expect(said).toHaveLength(1);
    expect(said[0]?.client).toMatch(/^127\.0\.0\.1:\d+$/);
    expect(said[0]?.reason).toBe(String(reason));
  });
});
