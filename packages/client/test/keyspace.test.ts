import { KeyValue, RangeResponse } from '@understudy/protocol';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { Client, compare, op } from '../src/index.js';
import { KeyPrefix } from '../src/kv/key-prefix.js';
import { FakeCluster } from './fake/fake-cluster.js';

let cluster: FakeCluster;
let client: Client;
beforeEach(async () => {
  cluster = await FakeCluster.start(1);
  client = new Client({ endpoints: cluster.endpoints });
});
afterEach(async () => {
  await client.close();
  await cluster.close();
});

const names = (kvs: readonly { keyText(): string }[]): string[] => kvs.map((kv) => kv.keyText());

describe('a namespace', () => {
  it('exposes only the keys under its prefix, with the prefix removed', async () => {
    const app = client.namespace('app/');
    await client.put('apq', 'outside');
    await app.put('a', '1');
    await app.put('b', '2', { prevKv: true });
    expect(names((await client.getAll('app/')).kvs)).toEqual(['app/a', 'app/b']);
    for (const keys of [{ prefix: '' }, { from: 'a' }, { from: 'a', to: 'c' }]) {
      expect(names((await app.range(keys)).kvs)).toEqual(['a', 'b']);
    }
    expect((await app.namespace('x/').getAll('')).count).toBe(0);
    const gone = await app.delete({ prefix: '' }, { prevKv: true });
    expect(names(gone.prevKvs)).toEqual(['a', 'b']);
    expect(names((await client.getAll('')).kvs)).toEqual(['apq']);
  });

  it('is removed from answers of any length', () => {
    const kvs = Array.from({ length: 300_000 }, () => KeyValue.create({ key: Buffer.from('app/a') }));
    new KeyPrefix(Buffer.from('app/')).takeOffRange(RangeResponse.create({ kvs }));
    expect(Buffer.from(kvs.at(-1)?.key ?? []).toString()).toBe('a');
  });

  it('applies to transactions, watches and locks', async () => {
    const app = client.namespace('app/');
    const watcher = app.watch({ prefix: '' }, { prevKv: true });
    await watcher.started;
    const put = op.put('k', 'v', { prevKv: true });
    // What describes an operation may be used again.
    for (const version of [0, 1]) {
      const { succeeded } = await app.txn({
        compare: [compare.version('k', '=', version)],
        success: [put, op.get('k')],
      });
      expect(succeeded).toBe(true);
    }
    const { responses } = await app.txn({ success: [op.get({ from: '' })] });
    expect(responses[0]?.type === 'range' && names(responses[0].result.kvs)).toEqual(['k']);
    for await (const { kv, prevKv } of watcher) {
      expect(kv.keyText()).toBe('k');
      if (prevKv !== undefined) break;
    }
    const lock = await app.lock('l');
    expect((await client.get(`app/${lock.key}`)).kv?.createRevision).toBe(lock.fencingToken);
    await expect(app.put('', 'v')).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' });
  });
});

describe('scan', () => {
  it('returns every key in order, page by page, at one revision', async () => {
    const keys = Array.from({ length: 25 }, (_, i) => `k/${String(i).padStart(2, '0')}`);
    await client.txn({ success: [...keys, 'l'].map((key) => op.put(key, '')) });
    const seen: string[] = [];
    for await (const kv of client.scan({ prefix: 'k/' }, { pageKeys: 10 })) {
      seen.push(kv.keyText());
      if (seen.length === 1) await client.delete({ prefix: 'k/' });
    }
    expect(seen).toEqual(keys);
    expect(cluster.member(0).countOf('Range')).toBe(3);
  });
});

describe('a key', () => {
  it('can be written as JSON, with its lease', async () => {
    const { id } = await client.lease.grant(60, { id: 2n ** 62n });
    await client.put('k', 'ä', { lease: id });
    const { kv } = await client.get('k');
    expect(JSON.parse(JSON.stringify(kv))).toMatchObject({
      key: 'k',
      value: 'ä',
      version: 1,
      lease: String(2n ** 62n),
    });
  });
});
