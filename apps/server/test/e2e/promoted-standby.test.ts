import { once } from 'node:events';
import { type ClientHttp2Session, type ClientHttp2Stream, connect } from 'node:http2';
import { Client } from '@understudy/client';
import { encodeGrpcMessage, WatchCreateRequest, WatchRequest } from '@understudy/protocol';
import { TestCluster, waitUntil } from '@understudy/testbed';
import { expect, it, onTestFinished } from 'vitest';
import { ladderStatus, setPolicy } from './ladder-status.js';

async function watch(session: ClientHttp2Session, metadata = {}): Promise<ClientHttp2Stream> {
  const stream = session.request({
    ':method': 'POST',
    ':path': '/etcdserverpb.Watch/Watch',
    'content-type': 'application/grpc',
    ...metadata,
  });
  const createRequest = WatchCreateRequest.create({ key: Buffer.from('key') });
  stream.write(encodeGrpcMessage(WatchRequest, WatchRequest.create({ createRequest })));
  await once(stream, 'data');
  return stream;
}

it('a standby that has become a voter asks its gRPC clients without a token to reconnect, and ends none of their calls', async () => {
  const cluster = await TestCluster.start({ voters: 2, flags: ['--election-timeout=3000'] });
  onTestFinished(() => cluster.stop());
  const client = new Client({ endpoints: cluster.endpoints });
  onTestFinished(() => client.close());
  const standby = await cluster.prepareMachine('s1');
  standby.process.start();
  await standby.process.answers(`${standby.clientUrl}/health`);
  const session = connect(standby.clientUrl);
  onTestFinished(() => session.destroy());
  const lastStreamIds: number[] = [];
  session.on('goaway', (_code, lastStreamId) => lastStreamIds.push(lastStreamId));
  const earlier = await watch(session);
  const loggedIn = connect(standby.clientUrl);
  onTestFinished(() => loggedIn.destroy());
  await watch(loggedIn, { token: 'secret.1' });

  await setPolicy(client, { activeSize: '3', stabilizationTime: '1s' });
  await waitUntil('the standby votes', async () => {
    // Until it has applied its own record, it does not know that it is a learner.
    if ((await ladderStatus(client)).voters < 3) return false;
    const { isLearner, isRedirected, appliedIndex } = await cluster.status(standby);
    return !isLearner && !isRedirected && appliedIndex > 0;
  });
  expect(lastStreamIds).toEqual([]);
  await watch(loggedIn);
  expect(loggedIn.closed).toBe(false);
  const later = await watch(session);
  expect(lastStreamIds[0]).toBe(2 ** 31 - 1);

  await waitUntil('the final GOAWAY', async () => lastStreamIds.length === 2);
  const events = [earlier, later].map((stream) => once(stream, 'data'));
  await client.put('key', 'promoted');
  for (const event of events) expect(String(await event)).toContain('promoted');
}, 120_000);
