// Three voters and a learner. The tests build on each other.
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { expectEventually, TestCluster, type TestMember, waitUntil } from '@understudy/testbed';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { Client, type ClientDeps, type ClientOptions, compare, op } from '../../src/index.js';
import { addLearner, describeWays, START_MS } from './ways.js';

describeWays('a cluster', (way) => {
  let cluster: TestCluster;
  let client: Client;
  let learner: TestMember;
  beforeAll(async () => {
    cluster = await way.start({});
    client = way.connect({ endpoints: cluster.endpoints }, { timeoutMs: 30_000 });
    learner = await addLearner(cluster, client);
    client.setEndpoints(cluster.endpoints);
  }, START_MS);
  afterAll(async () => {
    await client?.close();
    await cluster?.stop();
  });

  const idOf = async (member: TestMember): Promise<string> => (await cluster.status(member)).id;
  const followsLeader = () =>
    waitUntil('writes go to the leader', async () => {
      const { header } = await client.put('where', '');
      return String(header.memberId) === (await idOf(await cluster.leader()));
    });

  it('ids are exact, pin a client, and can be written as JSON', async () => {
    const list = await client.cluster.memberList();
    const expected = (await Promise.all(cluster.members.map(idOf))).sort();
    expect(
      JSON.parse(JSON.stringify(list))
        .members.map(({ id }: { id: unknown }) => String(id))
        .sort(),
    ).toEqual(expected);
    expect(client.serverKind).toBe(way.kind);
    const { endpoints } = cluster;
    await using pinned = way.connect({ endpoints, clusterId: client.clusterId });
    await pinned.get('k');
    await using misled = way.connect({ endpoints, clusterId: (BigInt(client.clusterId!) ^ 1n).toString(16) });
    await expect(misled.get('k')).rejects.toMatchObject({ clusterChange: { foundId: client.clusterId } });
  });

  it('more calls than a connection takes, large values, transactions and scans work', async () => {
    await Promise.all(Array.from({ length: 1500 }, (_, n) => client.put(`many/${n}`, 'v')));
    const large = 'v'.repeat(1_000_000);
    await client.txn({ compare: [compare.version('many/0', '=', 1)], success: [op.put('many/0', large)] });
    let bytes = 0;
    for await (const { value } of client.scan({ prefix: 'many/' }, { pageKeys: 400 })) bytes += value.length;
    expect(bytes).toBe(large.length + 1499);
    await expect(client.put('huge', large.repeat(3))).rejects.toMatchObject({ outcome: 'not-applied' });
  });

  it('a scan reads smaller pages if a page exceeds the largest answer', async () => {
    const keys = Array.from({ length: 7 }, (_, n) => `large/${n}`);
    for (const key of keys) await client.put(key, key.padEnd(key < 'large/3' ? 10 : 900_000));
    await using narrow = way.connect({ endpoints: cluster.endpoints }, { maxFrameBytes: 2 * 1024 * 1024 });
    for (const pageKeys of [undefined, 3]) {
      const values: string[] = [];
      for await (const kv of narrow.scan({ prefix: 'large/' }, { pageKeys })) values.push(kv.text().trim());
      expect(values).toEqual(keys);
    }
  });

  it('writes follow a transfer of leadership, and the learner gets no reads', async () => {
    const leader = await cluster.leader();
    const { members } = await client.cluster.memberList();
    await client.maintenance.moveLeader(members.find(({ name, isLearner }) => name !== leader.name && !isLearner)!.id);
    await followsLeader();
    const reads = await Promise.all(Array.from({ length: 12 }, () => client.get('k', { consistency: 'serializable' })));
    expect(reads.map(({ header }) => String(header.memberId))).not.toContain(await idOf(learner));
  });

  it('a frozen leader is noticed, and a lock and a watch outlast it', async () => {
    await using lock = await client.lock('held', { ttl: 30 });
    await using watcher = client.watch('thawed');
    await Promise.all([watcher.started, followsLeader()]);
    const leader = await cluster.leader();
    leader.process.signal('SIGSTOP');
    onTestFinished(() => leader.process.signal('SIGCONT'));
    const [[endpoint]] = await Promise.all([once(client.connections, 'lost'), client.get('k')]);
    expect(endpoint).toBe(leader.clientUrl);
    await client.put('thawed', 'not yet');
    expect((await watcher.updates().next()).value?.events[0]?.kv.text()).toBe('not yet');
    await client.lease.keepAliveOnce(lock.lease);
    expect(lock.held()).toBe(true);
  });

  it('a write right after the crash of the leader succeeds, and a view catches up across a compaction', async () => {
    await followsLeader();
    const leader = await cluster.leader();
    await using local = way.connect({ endpoints: [leader.clientUrl] });
    const { header } = await client.put('view/old', '');
    const view = await local.view({ prefix: 'view/' });
    await Promise.all([once(client.connections, 'lost'), leader.process.end('SIGKILL')]);
    await client.delete('view/old');
    await client.compact((await client.put('view/new', '')).header.revision);
    leader.process.start();
    await expectEventually('the view is current', () => view.kvs.map((kv) => kv.keyText()).join() === 'view/new');
    const stale = client.watch('view/old', { startRevision: header.revision });
    await expect(stale.updates().next()).rejects.toMatchObject({ code: 'OUT_OF_RANGE' });
  });

  it('a member is removed by its id', async () => {
    const { id } = (await client.cluster.memberList()).members.find(({ isLearner }) => isLearner)!;
    expect((await client.cluster.memberRemove(id)).members).toHaveLength(3);
  });
});

describeWays("the reference's counter", (way) => {
  const reference = readFileSync(new URL('../../REFERENCE.md', import.meta.url), 'utf8');
  const [, example] = /## Updates\s+```ts\n(.*?)```/s.exec(reference)!;
  const run = new Function('Client', 'endpoints', `return (async () => { ${example}; await client.close(); })()`);
  function WayClient(deps: ClientDeps, options: ClientOptions): Client {
    return way.connect(deps, options);
  }

  it('survives a slow first start and a failover', async () => {
    const cluster = await TestCluster.prepare({ kind: way.kind });
    onTestFinished(() => cluster.stop());
    let [visits, limit] = [0, Number.POSITIVE_INFINITY];
    const visitors = Array.from({ length: 3 }, async () => {
      for (; visits < limit; visits += 1) await run(WayClient, cluster.endpoints);
    });
    await using impatient = new Client({ endpoints: cluster.endpoints });
    await expect(impatient.get('visits')).rejects.toMatchObject({ code: 'DEADLINE_EXCEEDED' });
    for (const { process } of cluster.members) process.start();
    await waitUntil('it counts', () => visits > 5);
    await (await cluster.leader()).process.end('SIGKILL');
    limit = visits + 10;
    await Promise.all(visitors);
    expect((await impatient.get('visits')).kv?.json()).toBe(visits);
  });
});
