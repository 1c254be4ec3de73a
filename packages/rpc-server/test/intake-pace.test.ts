import { once } from 'node:events';
import { connect } from 'node:net';
import { KVService, PutRequest } from '@understudy/protocol';
import { expect, it, vi } from 'vitest';
import type { RpcTarget } from '../src/index.js';
import { IntakePace } from '../src/memory/intake-pace.js';
import { clientOf, type TestClient, type Transport } from './memory-clients.js';
import { servingPort } from './ways.js';

const { put } = KVService.methods;
const CLIENTS = 40;
/** What each call adds to the clock. */
const CALL_MS = 20;

it.each<Transport>(['gRPC', 'JSON over HTTP/1.1', 'WebSocket'])(
  'many clients over %s share short turns of the event loop, and none of them starves',
  async (transport) => {
    let [nowMs, inTurn, mostInTurn] = [0, 0, 0];
    const served: string[] = [];
    const unary: RpcTarget['unary'] = async (method, _request, { client = '' }) => {
      served.push(client);
      nowMs += CALL_MS;
      if (inTurn === 0) setImmediate(() => (inTurn = 0));
      mostInTurn = Math.max(mostInTurn, ++inTurn);
      return method.output.create({});
    };
    const { url } = await servingPort({ unary });
    const clients = Array.from({ length: CLIENTS }, () => clientOf(transport, url));
    const request = PutRequest.create();
    for (const client of clients) await client.call(put, request);
    served.length = 0;
    using _clock = vi.spyOn(performance, 'now').mockImplementation(() => nowMs);
    const callUntilAllAreServed = async (client: TestClient): Promise<void> => {
      while (new Set(served).size < CLIENTS && served.length < 10 * CLIENTS) await client.call(put, request);
    };
    await Promise.all(clients.map(callUntilAllAreServed));
    expect(mostInTurn).toBeLessThan(10);
    expect(new Set(served.slice(0, 2 * CLIENTS)).size).toBe(CLIENTS);
  },
);

it('the data of a refused upgrade counts toward the time of a turn', async () => {
  const { url } = await servingPort({});
  using received = vi.spyOn(IntakePace.prototype, 'received');
  const socket = connect({ port: Number(new URL(url).port), host: '127.0.0.1', allowHalfOpen: true }).resume();
  socket.write('GET / HTTP/1.1\r\nhost: unknown.test\r\nconnection: upgrade\r\nupgrade: websocket\r\n\r\n');
  await once(socket, 'end');
  const reads = 32;
  socket.end(Buffer.alloc(reads * 64 * 1024));
  await expect.poll(() => received.mock.calls.length).toBeGreaterThanOrEqual(reads);
});

it('a body that nobody needs counts toward the time of a turn', async () => {
  const { url } = await servingPort({});
  using received = vi.spyOn(IntakePace.prototype, 'received');
  const socket = connect(Number(new URL(url).port), '127.0.0.1').resume();
  const reads = 32;
  const body = Buffer.alloc(reads * 64 * 1024);
  socket.write(`POST /unknown HTTP/1.1\r\nhost: 127.0.0.1\r\ncontent-length: ${body.length}\r\n\r\n`);
  await once(socket.end(body), 'close');
  expect(received.mock.calls.length).toBeGreaterThanOrEqual(reads);
});
