import { once } from 'node:events';
import { etcdError, etcdErrors } from '@understudy/protocol';
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { Client, type LiveView, op } from '../src/index.js';
import { WatchStream } from '../src/watch/watch-stream.js';
import { eventually } from './eventually.js';
import { FakeCluster } from './fake/fake-cluster.js';

let cluster: FakeCluster;
let client: Client;
let other: Client;
beforeEach(async () => {
  cluster = await FakeCluster.start(2);
  client = new Client({ endpoints: [cluster.member(1).endpoint] }, { timeoutMs: 60_000 });
  other = new Client({ endpoints: [cluster.member(0).endpoint] }, { timeoutMs: 60_000 });
});
afterEach(async () => {
  await Promise.all([client.close(), other.close()]);
  await cluster.close();
});

const contentOf = ({ kvs }: LiveView): string => kvs.map((kv) => `${kv.keyText()}=${kv.text()}`).join();

/** Runs `meanwhile` while the view has no watch. */
async function interrupt(view: LiveView, meanwhile: () => Promise<unknown>): Promise<void> {
  const member = cluster.member(1);
  member.refuseWatch = () => etcdErrors.noLeader.text;
  member.disconnect();
  await once(view, 'disconnected');
  await meanwhile();
  expect(view.connected).toBe(false);
  member.refuseWatch = undefined;
}

it('a view shows each revision whole and in key order, also after a reconnect', async () => {
  await other.put('app/c', '0');
  const view = await client.namespace('app/').view({ prefix: '' });
  expect([view.connected, view.get('c')?.text()]).toEqual([true, '0']);
  const seen: string[] = [];
  view.on('change', () => seen.push(contentOf(view)));
  await interrupt(view, async () => {
    await other.txn({ success: [op.put('app/b', '1'), op.put('app/a', '1')] });
    await other.delete('app/c');
  });
  await eventually(() => view.revision === cluster.store.revision, 'it has caught up');
  expect([view.connected, ...seen]).toEqual([true, 'a=1,b=1,c=0', 'a=1,b=1']);
});

it('after a compaction, a view reports the differences and follows again', async () => {
  for (const key of ['a', 'b', 'c']) await other.put(key, '0');
  const view = await client.view({ prefix: '' });
  const changed = once(view, 'change');
  await interrupt(view, async () => {
    await other.delete('a');
    await other.compact((await other.put('b', '1')).header.revision);
  });
  expect(await changed).toMatchObject([[{ type: 'delete' }, { type: 'put', prevKv: { version: 1 } }]]);
  await Promise.all([once(view, 'change'), other.put('d', '2')]);
  expect(contentOf(view)).toBe('b=1,c=0,d=2');
});

it('a view follows its client to a cluster that has another value at the same revision', async () => {
  await using next = await FakeCluster.start();
  next.id += 1;
  await using writer = new Client({ endpoints: next.endpoints }, { timeoutMs: 60_000 });
  await Promise.all([other.put('k', 'old'), writer.put('k', 'new')]);
  await using view = await client.view('k');
  client.setEndpoints(next.endpoints);
  await once(view, 'change');
  expect(contentOf(view)).toBe('k=new');
});

it('a view connects to a recreated cluster of the same id only with the keys of that cluster', async () => {
  await using next = await FakeCluster.start();
  await using writer = new Client({ endpoints: next.endpoints }, { timeoutMs: 60_000 });
  await other.put('obsolete', 'old');
  for (const key of ['a', 'b']) await writer.put(key, 'new');
  await using view = await client.view({ prefix: '' });
  client.setEndpoints(next.endpoints);
  await once(view, 'connected');
  expect(contentOf(view)).toBe('a=new,b=new');
});

it('a view does not replay changes after a resumed watch has failed', async () => {
  const view = await client.view('k');
  await interrupt(view, () => other.put('elsewhere', ''));
  const seen: string[] = [];
  view.on('change', () => seen.push(contentOf(view)));
  const answers = vi.spyOn(WatchStream.prototype, 'answer');
  onTestFinished(() => answers.mockRestore());
  await other.put('k', 'brief').then(() => other.delete('k'));
  await eventually(() => seen.length === 2, 'both changes are shown');
  (answers.mock.contexts.at(-1) as WatchStream).end(etcdError('permissionDenied'));
  await once(view, 'connected');
  await other.put('k', 'last');
  await eventually(() => seen.includes('k=last'), 'it follows again');
  expect(seen).toEqual(['k=brief', '', 'k=last']);
});

it('a view exposes the error of a refused watch, recovers, and disconnects when its client closes', async () => {
  cluster.member(1).refuseWatch = () => etcdErrors.permissionDenied.text;
  const view = await client.view('k', { consistency: 'serializable' });
  await eventually(() => view.error?.code === 'PERMISSION_DENIED', 'the refusal is shown');
  cluster.member(1).refuseWatch = undefined;
  await once(view, 'connected');
  expect(view.error).toBeUndefined();
  await Promise.all([once(view, 'disconnected'), client.close()]);
});
