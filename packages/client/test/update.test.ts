import { once } from 'node:events';
import { KVService, TxnRequest } from '@understudy/protocol';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { Client, type Transaction, type Updater } from '../src/index.js';
import { FakeCluster } from './fake/fake-cluster.js';

let cluster: FakeCluster;
let client: Client;
let other: Client;
beforeEach(async () => {
  cluster = await FakeCluster.start(2);
  client = new Client({ endpoints: [cluster.member(1).endpoint] }, { timeoutMs: 60_000, retry: 'at-least-once' });
  other = new Client({ endpoints: [cluster.member(0).endpoint] }, { timeoutMs: 60_000 });
});
afterEach(async () => {
  await Promise.all([client.close(), other.close()]);
  await cluster.close();
});

const increment: Updater = (kv) => String(Number(kv?.text() ?? 0) + 1);
const stored = async (): Promise<string | undefined> => (await other.get('n')).kv?.text();

it('concurrent updates are each applied once, and those of one client do not conflict', async () => {
  await Promise.all(Array.from({ length: 10 }, () => client.update('n', increment)));
  expect(cluster.member(1).countOf('Txn')).toBe(10);
  await Promise.all(Array.from({ length: 20 }, (_, n) => (n % 2 ? client : other).update('n', increment)));
  expect(await stored()).toBe('30');
});

it('an update keeps the lease, and may leave the key alone, throw or delete', async () => {
  const { id: lease } = await client.lease.grant(600);
  await client.put('n', '1', { lease });
  const kv = await client.update('n', increment);
  await expect(client.update('n', () => JSON.parse('{'))).rejects.toThrow(SyntaxError);
  expect((await client.update('n', () => undefined))?.toJSON()).toEqual({ ...kv?.toJSON(), lease: String(lease) });
  expect([await client.update('n', async () => null), await stored()]).toEqual([undefined, undefined]);
});

it('an update gives up after maxAttempts conflicts', async () => {
  const outrun: Updater = () => other.update('n', increment).then(() => 'slow');
  await expect(client.update('n', outrun, { maxAttempts: 3 })).rejects.toMatchObject({
    code: 'ABORTED',
    outcome: 'not-applied',
  });
  expect(await stored()).toBe('3');
});

it('what was read in one cluster is not written to the next', async () => {
  let calls = 0;
  await client.update('n', async () => {
    if (++calls > 1) return 'fresh';
    cluster.id += 1;
    cluster.member(1).disconnect();
    await once(client.clusterSignal, 'abort');
    return 'stale';
  });
  expect(await stored()).toBe('fresh');
});

describe('an update whose answer is lost', () => {
  it.each([
    // before, what happens meanwhile, marker, outcome, after
    ['1', '', undefined, '2', '2'],
    ['1', 'rival', undefined, '11', '11'],
    ['1', 'applied', undefined, 'unknown', '2'],
    ['1', 'applied rival', undefined, 'unknown', '10'],
    ['1', 'twin', undefined, 'unknown', '2'],
    [undefined, 'applied deleted', undefined, 'unknown', undefined],
    ['1', 'applied rival', 'm', '2', '10'],
    ['1', 'twin', 'm', '3', '3'],
    [undefined, 'applied deleted', 'm', '1', undefined],
    ['1', 'applied compacted', 'm', 'unknown', '2'],
  ])('from %s, with "%s" and marker %s, reports %s', async (before, meanwhile, markerKey, outcome, after) => {
    if (before !== undefined) await other.put('n', before);
    const member = cluster.member(1);
    const sent = new Promise<TxnRequest>((resolve) => {
      member.intercept = ({ name }, _, request) => {
        if (name === 'Txn') resolve(TxnRequest.decode(Uint8Array.from(request)));
        return name === 'Txn';
      };
    });
    const reported = client.update('n', increment, { markerKey }).then(
      (kv) => kv?.text(),
      (error) => error.outcome,
    );
    const request = await sent;
    if (meanwhile.includes('applied')) await other.call(KVService.methods.txn, request);
    if (meanwhile.includes('rival')) await other.put('n', '10');
    if (meanwhile.includes('twin')) await other.put('n', '2');
    if (meanwhile.includes('deleted')) await other.delete('n');
    if (meanwhile.includes('compacted')) await other.compact(cluster.store.revision);
    member.intercept = undefined;
    member.disconnect();
    expect([await reported, await stored()]).toEqual([outcome, after]);
  });
});

it('updates that wait for their turn fail with the read before them', async () => {
  const reason = new Error('unreachable');
  vi.spyOn(client, 'get').mockRejectedValueOnce(reason);
  const results = await Promise.allSettled([1, 2].map(() => client.update('n', increment)));
  expect(results).toMatchObject([{ reason }, { reason }]);
});

it.for([
  // whether the unanswered attempt is applied, marker, outcome, after
  [true, undefined, 'unknown', '1'],
  [true, 'm', 1, '1'],
  [false, 'm', 1, '1'],
] as const)('a transact without an answer is never applied twice: %s, marker %s', async (row) => {
  const [isApplied, markerKey, outcome, after] = row;
  const member = cluster.member(1);
  member.intercept = ({ name }) => {
    if (name !== 'Txn') return false;
    member.intercept = undefined;
    member.disconnect();
    return !isApplied;
  };
  const add = async (tx: Transaction): Promise<number> => {
    const next = Number((await tx.get('n'))?.text() ?? 0) + 1;
    tx.put('n', String(next));
    return next;
  };
  const reported = await client.transact(add, { markerKey }).catch((error) => error.outcome);
  expect([reported, await stored()]).toEqual([outcome, after]);
});
