import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { Client, ClientError, op, type WatchEvent, type Watcher } from '../src/index.js';
import { eventually } from './eventually.js';
import { FakeCluster } from './fake/fake-cluster.js';

let cluster: FakeCluster;
let client: Client;
beforeEach(async () => {
  cluster = await FakeCluster.start(3);
  client = new Client({ endpoints: cluster.endpoints, random: () => 0 }, { backoffBaseMs: 5, backoffMaxMs: 50 });
});
afterEach(async () => {
  await client.close();
  await cluster.close();
});

async function take(watcher: Watcher, count: number): Promise<WatchEvent[]> {
  const events: WatchEvent[] = [];
  for await (const event of watcher) {
    events.push(event);
    if (events.length === count) break;
  }
  return events;
}

const values = (events: readonly WatchEvent[]): string[] => events.map(({ kv }) => kv.text());

describe('a watch', () => {
  it('receives puts and deletes after it has started, with the previous versions', async () => {
    await client.put('k', 'past');
    const watcher = client.watch('k', { prevKv: true });
    await watcher.started;
    await client.put('other', 'x');
    await client.put('k', 'new');
    await client.delete('k');
    const [put, gone] = await take(watcher, 2);
    expect(put).toMatchObject({ type: 'put' });
    expect([put?.kv.text(), put?.prevKv?.text()]).toEqual(['new', 'past']);
    expect(gone).toMatchObject({ type: 'delete' });
    expect([gone?.kv.keyText(), gone?.kv.version, gone?.prevKv?.text()]).toEqual(['k', 0, 'new']);
  });

  it('learns on request that nothing has changed up to the current revision', async () => {
    const watcher = client.watch('k');
    await watcher.started;
    const { header } = await client.put('other', 'x');
    watcher.requestProgress();
    await expect.poll(() => watcher.nextRevision, { timeout: 10_000 }).toBe(header.revision + 1);
  });

  it('from a revision receives past events first, then new ones', async () => {
    const { header } = await client.put('a/1', '1');
    await client.put('a/2', '2');
    const watcher = client.watch({ prefix: 'a/' }, { startRevision: header.revision });
    await watcher.started;
    await client.put('a/3', '3');
    expect(values(await take(watcher, 3))).toEqual(['1', '2', '3']);
  });

  it('loses and repeats nothing when its connections break, again and again', async () => {
    const watcher = client.watch({ prefix: 'k' });
    await watcher.started;
    const total = 400;
    const writing = (async () => {
      for (let i = 0; i < total; i++) {
        await client.put(`k${i % 7}`, String(i), { retry: 'at-least-once' });
        if (i % 25 === 24) for (const member of cluster.members) member.disconnect();
      }
    })();
    // A repeated put causes two events, with two revisions.
    const heard: WatchEvent[] = [];
    for await (const event of watcher) {
      heard.push(event);
      if (event.kv.text() === String(total - 1)) break;
    }
    await writing;
    const first = heard[0]?.kv.modRevision ?? 0;
    expect(heard.map(({ kv }) => kv.modRevision)).toEqual(heard.map((_, index) => first + index));
    expect(new Set(values(heard)).size).toBe(total);
    const watches = cluster.members.reduce((sum, member) => sum + member.countOf('Watch'), 0);
    expect(watches).toBeGreaterThan(5);
  });

  it('continues on another endpoint at the same revision when its member is killed', async () => {
    const watcher = client.watch('k');
    await watcher.started;
    const serving = cluster.members.find((member) => member.countOf('Watch') === 1);
    await serving?.kill();
    if (serving === cluster.leader) cluster.elect(cluster.members.find((member) => member.running));
    await client.put('k', '1', { retry: 'at-least-once' });
    const [event] = await take(watcher, 1);
    expect(event?.kv.text()).toBe('1');
  });

  it('ends with the oldest remaining revision if the requested one is compacted', async () => {
    const { header } = await client.put('k', '1');
    await client.put('k', '2');
    await client.compact(header.revision + 1);
    const error = await take(client.watch('k', { startRevision: header.revision }), 1).catch((cause: unknown) => cause);
    expect(error).toBeInstanceOf(ClientError);
    expect(error).toMatchObject({
      code: 'OUT_OF_RANGE',
      message: 'etcdserver: mvcc: required revision has been compacted',
      compactRevision: header.revision + 1,
    });
  });

  it('without events for a long time continues after a compaction', async () => {
    vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
    // No connection counts as silent when the time jumps.
    await using patient = new Client({ endpoints: cluster.endpoints }, { keepAliveMs: 3_600_000 });
    const watcher = patient.watch('quiet');
    const { revision } = await watcher.started;
    await client.put('busy', '1');
    const { header } = await client.put('busy', '2');
    expect(watcher.nextRevision).toBe(revision + 1);
    vi.advanceTimersByTime(30_000);
    await eventually(() => watcher.nextRevision > header.revision, 'it knows that it has missed nothing');
    vi.useRealTimers();
    await client.compact(header.revision);
    for (const member of cluster.members) member.disconnect();
    await client.put('quiet', 'now', { retry: 'at-least-once' });
    expect(values(await take(watcher, 1))).toEqual(['now']);
  });

  it('ends without an error when it is closed, after the received events', async () => {
    const watcher = client.watch('k');
    await watcher.started;
    await client.put('k', '1');
    const heard: string[] = [];
    for await (const { kv } of watcher) {
      heard.push(kv.text());
      await watcher.close();
    }
    expect(heard).toEqual(['1']);
  });

  it('ends quietly with its client, and with its signal', async () => {
    const abort = new AbortController();
    const bySignal = take(client.watch('k', { signal: abort.signal }), 1);
    const byClient = take(client.watch('k'), 1);
    abort.abort();
    expect(await bySignal).toEqual([]);
    await client.close();
    expect(await byClient).toEqual([]);
  });

  it('whose signal is already aborted ends at once, and its client drops it', async () => {
    const watcher = client.watch('k', { signal: AbortSignal.abort() });
    await expect(watcher.started).rejects.toMatchObject({ code: 'CANCELLED' });
    expect(await take(watcher, 1)).toEqual([]);
    const { core } = client as unknown as { core: { watchers: Set<Watcher> } };
    expect(core.watchers.size).toBe(0);
  });

  it('is cancelled on the server when a reader leaves the loop', async () => {
    const watcher = client.watch('k');
    await watcher.started;
    expect(cluster.store.listeners.size).toBe(1);
    await client.put('k', '1');
    await take(watcher, 1);
    await eventually(() => cluster.store.listeners.size === 0, 'the server forgets the watch');
  });

  it('slows the server down if its reader is slow, and then continues without a gap', async () => {
    const small = new Client({ endpoints: cluster.endpoints }, { streamWindowBytes: 64 * 1024 });
    const watcher = small.watch('k');
    await watcher.started;
    const value = 'x'.repeat(10_000);
    for (let i = 0; i < 50; i++) await client.put('k', `${i} ${value}`);
    const heard = await take(watcher, 50);
    expect(heard.map(({ kv }) => Number.parseInt(kv.text(), 10))).toEqual(Array.from({ length: 50 }, (_, i) => i));
    await small.close();
  });

  it('returns whole revisions as updates', async () => {
    const watcher = client.watch({ prefix: 'k' });
    await watcher.started;
    const { header } = await client.txn({ success: [op.put('k1', 'a'), op.put('k2', 'b')] });
    for await (const update of watcher.updates()) {
      expect(update.header.revision).toBe(header.revision);
      expect(values(update.events)).toEqual(['a', 'b']);
      break;
    }
    expect(watcher.nextRevision).toBe(header.revision + 1);
  });

  it.each(['whole', 'break'] as const)('reassembles a fragmented revision (%s)', async (fragmenting) => {
    const watcher = client.watch({ prefix: 'k' });
    await watcher.started;
    for (const member of cluster.members) member.fragmenting = fragmenting;
    await client.txn(
      { success: ['1', '2', '3'].map((value) => op.put(`k${value}`, value)) },
      { retry: 'at-least-once' },
    );
    for await (const update of watcher.updates()) {
      expect(values(update.events)).toEqual(['1', '2', '3']);
      break;
    }
  });

  it('on an invalid endpoint fails', async () => {
    await expect(take(client.watch('k', { endpoint: 'ftp://x' }), 1)).rejects.toMatchObject({
      code: 'INVALID_ARGUMENT',
    });
  });

  it.each(['by events', 'by updates'])(
    'has the revision from which another one can continue without a gap (%s)',
    async (way) => {
      const watcher = client.watch({ prefix: 'k' });
      await watcher.started;
      await client.txn({ success: [op.put('k1', 'a'), op.put('k2', 'b')] });
      await client.put('k3', 'c');
      const next = client.watch({ prefix: 'k' });
      await next.started;
      await client.put('k4', 'd');
      // Both receive it in one turn, so `watcher` has received everything by now.
      await take(next, 1);
      const read = [];
      if (way === 'by events') read.push(...(await take(watcher, 2)));
      else for await (const { events } of watcher.updates()) if (read.push(...events) > 0) break;
      expect(values(read)).toEqual(['a', 'b']);
      const later = client.watch({ prefix: 'k' }, { startRevision: watcher.nextRevision });
      expect(values(await take(later, 2))).toEqual(['c', 'd']);
    },
  );

  it('that stops within a revision is continued at that revision', async () => {
    const watcher = client.watch({ prefix: 'k' });
    await watcher.started;
    const { header } = await client.txn({ success: [op.put('k1', 'a'), op.put('k2', 'b')] });
    await take(watcher, 1);
    expect(watcher.nextRevision).toBe(header.revision);
  });

  it('rejects started if its client closes before the server has created it', async () => {
    const nowhere = new Client({ endpoints: ['127.0.0.1:1'] });
    const { started } = nowhere.watch('k');
    await nowhere.close();
    await expect(started).rejects.toMatchObject({ code: 'CANCELLED' });
  });

  it('shares an endpoint with any number of others, without blocking lease renewals', async () => {
    const [endpoint] = cluster.endpoints;
    const watchers = Array.from({ length: 1500 }, (_, i) => client.watch(`k${i}`, { endpoint }));
    await Promise.all(watchers.map(({ started }) => started));
    const { id } = await client.lease.grant(60);
    expect(await client.lease.keepAliveOnce(id, { endpoint })).toMatchObject({ ttl: 60 });
    await client.put('k1499', 'last');
    expect(values(await take(watchers[1499] as Watcher, 1))).toEqual(['last']);
    await Promise.all(watchers.map((watcher) => watcher.close()));
    await eventually(() => cluster.store.listeners.size === 0, 'the server forgets every one');
  });

  it('that is not read does not delay the others, and continues without a gap when it is read', async () => {
    const small = new Client({ endpoints: [cluster.endpoints[0] as string] }, { streamWindowBytes: 64 * 1024 });
    const [slow, quick] = [small.watch('k'), small.watch('k')];
    await Promise.all([slow.started, quick.started]);
    const count = 50;
    const writing = (async () => {
      for (let i = 0; i < count; i++) await client.put('k', `${i} ${'x'.repeat(10_000)}`);
    })();
    const numbers = (events: readonly WatchEvent[]) => values(events).map((value) => Number.parseInt(value, 10));
    const all = Array.from({ length: count }, (_, i) => i);
    expect(numbers(await take(quick, count))).toEqual(all);
    await writing;
    await eventually(() => cluster.store.listeners.size === 0, 'the slow one is held by nobody');
    expect(numbers(await take(slow, count))).toEqual(all);
    await small.close();
  });
});

describe('a watch of a user', () => {
  const refusal = (code: string, text: string): string => `rpc error: code = ${code} desc = ${text}`;

  it('continues with another token if the first is no longer valid', async () => {
    const user = new Client({
      endpoints: [cluster.endpoints[0] as string],
      auth: { user: 'root', password: 'secret' },
    });
    const member = cluster.member(0);
    await user.put('k', '1');
    member.refuseWatch = () =>
      member.countOf('Authenticate') === 1 ? refusal('Unauthenticated', 'etcdserver: invalid auth token') : undefined;
    const watcher = user.watch('k');
    await watcher.started;
    await user.put('k', '2');
    expect(values(await take(watcher, 1))).toEqual(['2']);
    expect(member.countOf('Authenticate')).toBe(2);
    await user.close();
  });

  it('ends with the reason when the password is wrong, and when the user may not read the keys', async () => {
    const [endpoint] = cluster.endpoints as [string];
    const stranger = new Client({ endpoints: [endpoint], auth: { user: 'root', password: 'guess' } });
    await expect(take(stranger.watch('k'), 1)).rejects.toMatchObject({
      code: 'INVALID_ARGUMENT',
      message: 'etcdserver: authentication failed, invalid user ID or password',
    });
    await stranger.close();
    cluster.member(0).refuseWatch = () => refusal('PermissionDenied', 'etcdserver: permission denied');
    await expect(take(client.watch('k', { endpoint }), 1)).rejects.toMatchObject({ code: 'PERMISSION_DENIED' });
  });
});
