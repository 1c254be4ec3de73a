import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import {
  EventType,
  findMethodByHttpPath,
  KeyValue,
  type MethodDescriptor,
  RpcError,
  StatusCode,
  WatchResponse,
} from '@understudy/protocol';
import { afterEach, beforeEach, expect, it, type MockInstance, vi } from 'vitest';
import { WebSocket, WebSocketServer } from 'ws';
import type { RpcTarget, StreamSink } from '../src/calls/service-table.js';
import { serveJsonSocket } from '../src/http/json-websocket.js';
import { WebSocketIntake } from '../src/http/websocket-intake.js';

const watch = findMethodByHttpPath('/v3/watch') as MethodDescriptor;
const EVENTS = 100_000;

let server: Server;
let client: WebSocket;
let sink: StreamSink;
let sent: MockInstance<WebSocket['send']>;
/** What the service has received. */
let told: string[];

beforeEach(async () => {
  told = [];
  const target = {
    stream: (_method: MethodDescriptor, to: StreamSink) => {
      sink = to;
      return {
        onMessage: () => void told.push('message'),
        onHalfClose: () => undefined,
        onDrain: () => void told.push('drain'),
        onClose: () => void told.push('close'),
      };
    },
  } as unknown as RpcTarget;
  const sockets = new WebSocketServer({ noServer: true });
  server = createServer().listen(0, '127.0.0.1');
  server.on('upgrade', (request, socket, head) => {
    sockets.handleUpgrade(request, socket, head, (accepted) => {
      sent = vi.spyOn(accepted, 'send');
      serveJsonSocket(target, watch, request, accepted, new WebSocketIntake(accepted, socket, 1024));
    });
  });
  await once(server, 'listening');
  client = new WebSocket(`ws://127.0.0.1:${(server.address() as { port: number }).port}/v3/watch`);
  await once(client, 'open');
});
afterEach(() => {
  client.terminate();
  server.close();
});

const short = (watchId: number): WatchResponse => WatchResponse.create({ watchId });

function long(): WatchResponse {
  const events = Array.from({ length: EVENTS }, (_, at) => ({
    type: EventType.PUT,
    kv: KeyValue.create({ key: Buffer.from(`key-${at}`), value: Buffer.from('value'), modRevision: 7 }),
    prevKv: undefined,
  }));
  return WatchResponse.create({ watchId: 2, events });
}

it('a long answer is one message in its place, and is encoded in pieces', async () => {
  const answers: { result: { watch_id: string; events?: { kv: { key: string } }[] } }[] = [];
  const arrived = new Promise<void>((resolve) => {
    client.on('message', (data: Buffer) => {
      answers.push(JSON.parse(data.toString()));
      if (answers.length === 3) resolve();
    });
  });
  expect(sink.send(short(1))).toBe(true);
  expect(sink.send(long())).toBe(false);
  expect(sink.send(short(3))).toBe(false);
  await arrived;
  expect(answers.map(({ result }) => result.watch_id)).toEqual(['1', '2', '3']);
  const { events = [] } = answers[1]?.result ?? {};
  expect(events).toHaveLength(EVENTS);
  expect(Buffer.from(events.at(-1)?.kv.key ?? '', 'base64').toString()).toBe(`key-${EVENTS - 1}`);
  expect(told).toContain('drain');
  const lengths = sent.mock.calls.map(([text]) => String(text).length);
  expect(Math.max(...lengths)).toBeLessThan(500_000);
});

it('an error behind a long answer comes after it', async () => {
  sink.send(long());
  sink.end(new RpcError(StatusCode.PERMISSION_DENIED, 'etcdserver: permission denied'));
  const lengths: number[] = [];
  client.on('message', (data: Buffer) => lengths.push(data.length));
  await once(client, 'close');
  expect(lengths).toHaveLength(2);
  expect(lengths[0]).toBeGreaterThan(EVENTS);
  expect(sink.send(short(1))).toBe(false);
});

it('a client that leaves in the middle of a long answer ends the stream', async () => {
  client.pause();
  sink.send(long());
  client.terminate();
  await once(client, 'close');
  await expect.poll(() => told).toContain('close');
});
