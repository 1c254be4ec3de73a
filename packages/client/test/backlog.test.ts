// A client that has more calls than its connection takes.
import { PutRequest, PutResponse, type ServerCall } from '@understudy/protocol';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { Client } from '../src/index.js';
import { FakeCluster } from './fake/fake-cluster.js';

let cluster: FakeCluster;
let client: Client;
beforeEach(async () => {
  cluster = await FakeCluster.start();
  client = new Client({ endpoints: cluster.endpoints }, { timeoutMs: 60_000, keepAliveMs: 60_000 });
  await client.get('k');
});
afterEach(() => client.close().then(() => cluster.close()));

function onPut(handle: (call: ServerCall, key: string) => void): void {
  cluster.member(0).intercept = ({ name }, call, request) => {
    if (name === 'Put') handle(call, Buffer.from(PutRequest.decode(request).key).toString());
    return name === 'Put';
  };
}

async function fillConnection(): Promise<void> {
  onPut(() => {});
  for (let n = 0; n < 5000; n += 1) client.put('k', '').catch(() => {});
  await expect.poll(() => cluster.member(0).countOf('Put')).toBeGreaterThan(3000);
}

it('calls are sent in the order in which they were made, whether or not they name the endpoint', async () => {
  const arrived: number[] = [];
  onPut((call, key) => {
    arrived.push(Number(key));
    call.respond(PutResponse.create({}));
  });
  let made = 0;
  const work = async (endpoint: string | undefined): Promise<void> => {
    while (made < 10_000) await client.put(String(made++), '', { endpoint });
  };
  await Promise.all(Array.from({ length: 5000 }, (_, n) => work(n % 2 === 0 ? undefined : cluster.endpoints[0])));
  expect(arrived.findIndex((key, index) => key !== index)).toBe(-1);
});

it('renewals and new watches do not wait for capacity', async () => {
  const { id } = await client.lease.grant(600);
  await fillConnection();
  await expect(client.lease.keepAliveOnce(id, { timeoutMs: 20_000 })).resolves.toMatchObject({ ttl: 600 });
  await client.watch('other').started;
});

it('a renewal passes the calls in flight on a second connection, which is closed afterwards', async () => {
  const { id } = await client.lease.grant(600);
  await fillConnection();
  cluster.member(0).freeze();
  await expect(client.lease.keepAliveOnce(id, { timeoutMs: 8000 })).resolves.toMatchObject({ ttl: 600 });
  await expect.poll(() => cluster.member(0).open).toBe(1);
});

it('a burst of large values is held back beyond maxBufferedBytes', async () => {
  const value = new Uint8Array(1_000_000);
  const puts = Array.from({ length: 20 }, () => client.put('k', value).catch(({ outcome }) => outcome));
  await client.close();
  expect((await Promise.all(puts)).at(-1)).toBe('not-applied');
});

it('a call that waits for a dead endpoint holds up no other', async () => {
  client.get('k', { endpoint: '127.0.0.1:1' }).catch(() => {});
  await client.put('k', 'v', { timeoutMs: 20_000 });
  client.setEndpoints(['127.0.0.1:1']);
  client.get('k').catch(() => {});
  expect((await client.get('k', { endpoint: cluster.endpoints[0], timeoutMs: 20_000 })).kv?.text()).toBe('v');
});
