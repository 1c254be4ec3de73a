import { Client, type ClientOptions, op } from '@understudy/client';
import { AddedRole, KVService, LadderService, RangeRequest, TxnRequest } from '@understudy/protocol';
import { TestCluster, type TestMember, waitUntil } from '@understudy/testbed';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';

const POOLED: ClientOptions = { readers: 'all', roleRecheckMs: 500 };
const REQUIRE_LEADER = { 'grpc-metadata-hasleader': 'true' };
const KEY = btoa('key');

let cluster: TestCluster;
let admin: Client;
let voter: TestMember;
let limited: TestMember;
let unlimited: TestMember;
const clients: Client[] = [];

function connect({ clientUrl }: TestMember, options: ClientOptions, user?: string): Client {
  const auth = user === undefined ? undefined : { user, password: 'secret' };
  const client = new Client({ endpoints: [clientUrl], auth }, { timeoutMs: 20_000, ...options });
  clients.push(client);
  return client;
}

const passes = async ({ clientUrl }: TestMember, path = '/readyz/reader') => (await fetch(clientUrl + path)).ok;

const post = ({ clientUrl }: TestMember, path: string, body: object, headers = {}) =>
  fetch(`${clientUrl}/v3/${path}`, { method: 'POST', body: JSON.stringify(body), headers });

async function addReader(name: string, flags: string[]): Promise<TestMember> {
  const reader = await cluster.prepareMember(name);
  const request = { peerUrls: [reader.peerUrl], role: AddedRole.READER, promote: '', zone: '' };
  await admin.call(LadderService.methods.memberAdd, request);
  reader.process.start(flags);
  await waitUntil(`${name} serves`, () => passes(reader));
  return reader;
}

async function heal(): Promise<void> {
  cluster.links.healAll();
  await waitUntil('the readers serve', async () => (await passes(limited)) && passes(unlimited));
}

async function watchersOn({ clientUrl }: TestMember): Promise<number> {
  const metrics = await (await fetch(`${clientUrl}/metrics`)).text();
  return Number(/^etcd_debugging_mvcc_watcher_total (\d+)$/m.exec(metrics)?.[1]);
}

beforeAll(async () => {
  cluster = await TestCluster.start({ voters: 1, linked: true });
  voter = await cluster.leader();
  admin = connect(voter, {});
  await admin.put('key', 'first');
  limited = await addReader('r1', ['--max-staleness=2s']);
  unlimited = await addReader('r2', []);
}, 180_000);

afterEach(() => cluster.links.healAll());

afterAll(async () => {
  await Promise.all(clients.map((client) => client.close()));
  await cluster.stop();
});

describe('a pool of readers', { timeout: 120_000 }, () => {
  it('shares no member with the pool for writes', async () => {
    expect([await passes(voter), await passes(voter, '/readyz')]).toEqual([false, true]);
    expect([await passes(limited), await passes(limited, '/readyz')]).toEqual([true, false]);
  });

  it('serves nested read-only transactions with their age, and rejects a write in any branch', async () => {
    const options = { endpoint: limited.clientUrl, retry: 'never' } as const;
    const txn = (request: Partial<TxnRequest>) =>
      admin.call(KVService.methods.txn, TxnRequest.create(request), options);
    const get = { requestRange: RangeRequest.create({ key: Buffer.from('key'), serializable: true }) };
    const aged = { responses: [{ responseRange: { count: 1, stalenessMs: expect.any(Number) } }] };
    expect(await txn({ success: [get] })).toMatchObject(aged);
    expect(await txn({ success: [op.txn({ success: [get] })] })).toMatchObject({ responses: [{ responseTxn: aged }] });
    await expect(txn({ failure: [op.txn({ failure: [op.delete('key')] })] })).rejects.toThrow(
      'not supported for learner',
    );
  });

  it('ends watches, fails its health check and hides no staleness when it is cut off', async () => {
    const request = { create_request: { key: KEY } };
    const streams = await Promise.all([
      post(limited, 'watch', request),
      post(unlimited, 'watch', request),
      post(unlimited, 'watch', request, REQUIRE_LEADER),
    ]);
    for (const name of ['r1', 'r2']) cluster.links.cut('n1', name);
    expect(await Promise.all(streams.map((stream) => stream.text()))).toEqual([
      expect.stringMatching(/"created".*more than 2000 ms behind/s),
      expect.stringMatching(/"created".*ms behind/s),
      expect.stringMatching(/"created".*no leader/s),
    ]);
    expect([await passes(limited), await passes(unlimited)]).toEqual([false, false]);
    expect(await (await post(limited, 'watch', request)).text()).not.toContain('"created"');
    const txn = { success: [{ request_range: { key: KEY, serializable: true } }] };
    expect(await (await post(limited, 'kv/txn', txn)).text()).toContain('--max-staleness');
    expect(await (await post(unlimited, 'kv/txn', txn)).text()).toContain('staleness_ms');
    expect(await (await post(unlimited, 'kv/txn', txn, REQUIRE_LEADER)).text()).toContain('no leader');
    expect((await post(unlimited, 'kv/txn', { compare: [{ key: KEY }] })).ok).toBe(false);
    await heal();
  });

  it('is discovered by a client, whose reads and watches fall back to a voter and return', async () => {
    const client = connect(voter, POOLED);
    const watchers = Array.from({ length: 4 }, () => client.watch('key'));
    await Promise.all(watchers.map(({ started }) => started));
    const written: number[] = [];
    const read: unknown[] = [];
    const writeUntil = (spread: string) =>
      waitUntil(`the watches are spread as ${spread}`, async () => {
        written.push((await client.put('key', 'next')).header.revision);
        read.push((await client.get('key', { retry: 'never' })).kv?.modRevision);
        return (await Promise.all([voter, limited, unlimited].map(watchersOn))).join() === spread;
      });
    await writeUntil('0,2,2');
    const servedBy = new Set([(await admin.get('key')).header.memberId]);
    for (let i = 0; i < 2; i++) servedBy.add((await client.txn({ success: [op.get('key')] })).header.memberId);
    expect(servedBy.size).toBe(3);
    for (const name of ['r1', 'r2']) cluster.links.cut('n1', name);
    await writeUntil('4,0,0');
    await heal();
    await writeUntil('0,2,2');
    expect(read).toEqual(written);
    for (const watcher of watchers) {
      const seen: number[] = [];
      for await (const { kv } of watcher) if (seen.push(kv.modRevision) === written.length) break;
      expect(seen).toEqual(written);
    }
    expect(client.endpoints).toEqual([voter.clientUrl]);
  });

  it('takes over the watches of a reader that is removed', async () => {
    const client = connect(voter, POOLED);
    const watchers = [client.watch('key'), client.watch('key')];
    await waitUntil('each reader has a watch', async () => {
      await admin.put('other', '');
      return (await watchersOn(limited)) === 1 && (await watchersOn(unlimited)) === 1;
    });
    const { members } = await admin.cluster.memberList();
    await admin.cluster.memberRemove(members.find(({ name }) => name === 'r2')?.id ?? 0);
    await waitUntil('one reader has both', async () => (await watchersOn(limited)) === 2);
    await admin.put('key', 'last');
    for (const watcher of watchers)
      expect((await watcher[Symbol.asyncIterator]().next()).value?.kv.text()).toBe('last');
  });

  it('logs users in, and checks their permissions', async () => {
    for (const name of ['root', 'guest']) await post(voter, 'auth/user/add', { name, password: 'secret' });
    await post(voter, 'auth/user/grant', { user: 'root', role: 'root' });
    expect((await post(voter, 'auth/enable', {})).ok).toBe(true);
    const root = connect(limited, POOLED, 'root');
    await root.watch('key').started;
    expect((await root.txn({ success: [op.get('key')] })).succeeded).toBe(true);
    const guest = connect(limited, POOLED, 'guest');
    await expect(guest.watch('key').started).rejects.toMatchObject({ code: 'PERMISSION_DENIED' });
    await expect(guest.txn({ success: [op.get('key')] })).rejects.toMatchObject({ code: 'PERMISSION_DENIED' });
  });
});
