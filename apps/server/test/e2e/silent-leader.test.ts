import { TestCluster, waitUntil } from '@understudy/testbed';
import { afterAll, expect, it } from 'vitest';
import { WebSocket } from 'ws';
import { jsonCall } from '../json-call.js';

let cluster: TestCluster;

afterAll(() => cluster.stop());

it('a standby leaves a leader that stands still without asking it, and ends the calls that wait there', async () => {
  // No report is due during the test, so only the other voters can tell the standby.
  cluster = await TestCluster.start({ flags: ['--policy=standbySyncInterval=5m'] });
  const standby = await cluster.prepareMachine('s', [`--join=${cluster.endpoints[0]}`, '--standby-mode=forward']);
  standby.process.start();
  await waitUntil('it is registered', () => standby.process.output.includes('ready to serve'));
  const put = () => jsonCall(standby.clientUrl, '/v3/kv/put', { key: 'YQ==' });
  const leader = await cluster.leader();
  const socket = new WebSocket(standby.clientUrl.replace('http', 'ws'), 'understudy.v1');
  await new Promise((resolve) => socket.once('open', resolve));
  const closed = new Promise((resolve) => socket.once('close', resolve));
  expect((await put()).status).toBe(200);
  leader.process.signal('SIGSTOP');
  expect(await put()).toMatchObject({ status: 503, body: { message: expect.stringContaining('does not answer') } });
  await closed;
  expect((await put()).status).toBe(200);
  leader.process.signal('SIGCONT');
}, 90_000);
