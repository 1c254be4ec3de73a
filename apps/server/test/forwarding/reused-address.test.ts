import { once } from 'node:events';
import { createServer } from 'node:http';
import { connect } from 'node:http2';
import { askCluster, identityIn } from '@understudy/cluster/internal/peers';
import type { ClusterReport } from '@understudy/cluster/internal/tables';
import { encodeGrpcMessage, KVService, PutRequest, SUBPROTOCOL } from '@understudy/protocol';
import { afterEach, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { WebSocket } from 'ws';
import { findMismatch } from '../../src/forwarding/member-identity.js';
import { TargetVerifier } from '../../src/forwarding/target-verifier.js';
import { VoterConnection } from '../../src/forwarding/voter-connection.js';
import { SYSTEM_DIAL } from '../../src/net/dial.js';
import { createLogger } from '../../src/telemetry/logger.js';
import { type Machine, Machines } from '../machines.js';

let machines: Machines;
let voter: Machine;
beforeEach(async () => {
  machines = await Machines.open();
  voter = await machines.start('voter');
  await voter.server.joined;
});
afterEach(() => machines.end());

const headers = { authorization: '' };
const REFUSED = { json: 503, http2: 503, grpc: '14', socket: 503 };

/** The status of a request in each protocol. */
async function statuses({ clientUrl }: Machine) {
  const json = await fetch(`${clientUrl}/v3/kv/put`, {
    method: 'POST',
    body: '{"key":"aw=="}',
    headers,
    redirect: 'manual',
  });
  const session = connect(clientUrl);
  const [plain] = await once(session.request({ ':path': '/health' }).resume(), 'response');
  const call = session.request({
    ':method': 'POST',
    ':path': KVService.methods.put.path,
    'content-type': 'application/grpc',
  });
  call.resume().end(encodeGrpcMessage(PutRequest, PutRequest.create({ key: Buffer.from('k') })));
  const [grpc] = await once(call, 'response');
  session.close();
  const webSocket = new WebSocket(clientUrl, SUBPROTOCOL, { headers }).on('error', () => undefined);
  const socket = await new Promise((resolve) => {
    webSocket.on('open', () => resolve(101)).on('unexpected-response', (_, { statusCode }) => resolve(statusCode));
  });
  webSocket.terminate();
  return { json: json.status, http2: plain[':status'], grpc: grpc['grpc-status'] ?? '0', socket };
}

const ownCluster = async () => (await askCluster([voter.peerUrl]))[0] as ClusterReport;

describe.each([
  ['forward', { json: 200, http2: 200, grpc: '0', socket: 101 }],
  ['redirect', { json: 307, http2: 307, grpc: '14', socket: 307 }],
])('a standby in mode %s', { timeout: 30_000 }, (mode, served) => {
  let standby: Machine;
  beforeEach(async () => {
    standby = await machines.start('standby', `--join=${voter.peerUrl}`, `--standby-mode=${mode}`);
    await standby.server.joined;
    expect(await statuses(standby)).toEqual(served);
  });

  it('sends no client to another cluster that has taken only the client address', async () => {
    await voter.stop();
    const { peerUrl, dataDir } = await machines.add('other');
    await Object.assign(voter, { peerUrl, dataDir }).start();
    expect(await statuses(standby)).toEqual(REFUSED);
    await standby.logs(/no client is sent to .* it belongs to cluster/);
  });

  it('sends nothing of a client to a server that shows no identity', async () => {
    await voter.stop();
    const leaked: unknown[] = [];
    const other = createServer((request, response) => {
      if ('authorization' in request.headers) leaked.push(request.url);
      response.end();
    });
    onTestFinished(() => void other.close());
    await once(other.listen(Number(new URL(voter.clientUrl).port), '127.0.0.1'), 'listening');
    expect([await statuses(standby), leaked]).toEqual([REFUSED, []]);
  });
});

it('a second bootstrap with equal ids fails on the connection of a learner, and on the peer port', async () => {
  const bootstrapAgain = async (): Promise<void> => {
    await voter.wipe();
    await voter.start(`--initial-cluster=voter=${voter.peerUrl}`);
    await voter.server.joined;
  };
  await bootstrapAgain();
  const own = await ownCluster();
  const logger = createLogger('learner', 'silent', 'json');
  const { verify } = new TargetVerifier({ logger, cluster: () => own, peerDial: () => SYSTEM_DIAL });
  const verdicts = async () => {
    const connection = new VoterConnection(voter.clientUrl, SYSTEM_DIAL, verify);
    const isReady = await connection.ready();
    connection.close();
    return [isReady, await verify(new URL(voter.clientUrl), undefined)];
  };
  expect(await verdicts()).toEqual([true, true]);
  await bootstrapAgain();
  expect((await ownCluster()).clusterId).toBe(own.clusterId);
  expect(await verdicts()).toEqual([false, false]);
}, 30_000);

it('an uncommitted bootstrap, another member and an image from the time of one voter are mismatches', async () => {
  const own = await ownCluster();
  const first = own.members[0] as ClusterReport['members'][number];
  const shown = identityIn(own, first);
  const target = new URL(voter.clientUrl);
  const grown = { ...own, members: [first, { ...first, id: 'second' }], appliedIndex: own.appliedIndex + 1 };
  expect(findMismatch(own, target, { ...shown, founders: {}, directoryId: 'new' })).toMatch(/another bootstrap/);
  expect(findMismatch(own, target, { ...shown, id: 'second' })).toMatch(/not listed/);
  expect(findMismatch(grown, target, shown)).toMatch(/only voter/);
  expect(findMismatch(grown, target, identityIn({ ...own, appliedIndex: grown.appliedIndex + 1 }, first))).toBeNull();
});
