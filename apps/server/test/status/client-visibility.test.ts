// What a whole server measures of its clients over each transport, and to whom it shows that.
import { once } from 'node:events';
import { connect } from 'node:http2';
import { Client } from '@understudy/client';
import { encodeGrpcMessage, KVService, ObserverService, RangeRequest } from '@understudy/protocol';
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest';
import { base64, jsonCall } from '../json-call.js';
import { type LoneServer, startLoneServer } from '../lone-server.js';

const { range, rangeStream, put } = KVService.methods;
const LIST = RangeRequest.create({ key: Buffer.from('a'), rangeEnd: Buffer.from('b') });
let lone: LoneServer;

beforeAll(async () => {
  lone = await startLoneServer(['--experimental-warning-apply-duration=1ms', '--warning-unary-request-duration=1h']);
  const value = base64('v'.repeat(500_000));
  for (let at = 0; at < 8; at++) await jsonCall(lone.clientUrl, '/v3/kv/put', { key: base64(`a${at}`), value });
});
afterAll(() => lone.end());

function clientOf(user?: string): Client {
  const client = new Client({ endpoints: [lone.clientUrl], ...(user && { auth: { user, password: 'pw' } }) });
  onTestFinished(() => client.close());
  return client;
}

async function listByGrpc(path: string): Promise<void> {
  const session = connect(lone.clientUrl);
  const stream = session.request({ ':method': 'POST', ':path': path, 'content-type': 'application/grpc' });
  await once(stream.end(encodeGrpcMessage(RangeRequest, LIST)).resume(), 'close');
  session.close();
}

it.each<[string, () => Promise<unknown>]>([
  ['gRPC', () => listByGrpc(range.path)],
  ['a gRPC stream', () => listByGrpc(rangeStream.path)],
  ['JSON', () => jsonCall(lone.clientUrl, '/v3/kv/range', { key: base64('a'), range_end: base64('b') })],
  ['WebSocket', () => clientOf().call(range, LIST)],
])('a long answer over %s is logged with its whole size', async (_, list) => {
  const logged = new Promise((resolve) => vi.spyOn(lone.services.member.logger, 'warn').mockImplementation(resolve));
  await list();
  expect(await logged).toMatchObject({
    client: expect.stringMatching(/^127.0.0.1:\d+$/),
    key: 'a',
    rangeEnd: 'b',
    responseBytes: expect.toSatisfy((bytes: number) => bytes > 4e6),
  });
});

it('with authentication enabled, only root sees clients', async () => {
  for (const name of ['root', 'app']) await jsonCall(lone.clientUrl, '/v3/auth/user/add', { name, password: 'pw' });
  await jsonCall(lone.clientUrl, '/v3/auth/user/grant', { user: 'root', role: 'root' });
  await jsonCall(lone.clientUrl, '/v3/auth/enable', {});
  await clientOf('root').call(put, put.input.create({ key: LIST.key }));
  for (const user of ['root', 'app']) {
    const client = clientOf(user);
    const { report } = await client.call(ObserverService.methods.report, { withState: false });
    for await (const { state } of client.ladder.observe()) {
      if (state.reports.length === 0) continue;
      for (const seen of [report, ...state.reports]) {
        expect(seen?.performance?.syncUs).toBeGreaterThan(0);
        expect(JSON.stringify(seen).includes('127.0.0.1:')).toBe(user === 'root');
      }
      break;
    }
  }
  const metrics = await (await fetch(`${lone.clientUrl}/metrics`)).text();
  expect(metrics).toMatch(/^understudy_client_load\{rank="1"\} \d/m);
  expect(metrics).not.toContain('127.0.0.1:');
});
