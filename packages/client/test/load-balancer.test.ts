import { once } from 'node:events';
import { etcdErrors, PutResponse, type ServerCall } from '@understudy/protocol';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { Client } from '../src/index.js';
import { eventually } from './eventually.js';
import { FakeCluster, type FakeMember } from './fake/fake-cluster.js';
import { LoadBalancer } from './fake/load-balancer.js';

const PATIENT = { timeoutMs: 60_000 };

let cluster: FakeCluster;
let balancer: LoadBalancer;
let client: Client;
let first: FakeMember;
let second: FakeMember;
beforeEach(async () => {
  cluster = await FakeCluster.start(2);
  [second, first] = [cluster.member(0), cluster.member(1)];
  balancer = new LoadBalancer();
  balancer.targets = [first];
  client = new Client({ endpoints: [await balancer.listen()] });
  await client.put('k', '', PATIENT);
  balancer.targets = [second];
});
afterEach(async () => {
  await client.close();
  await Promise.all([balancer.close(), cluster.close()]);
});

it.each(['isCutOff', 'isLearner'] as const)('calls and watches fail over from a member that %s', async (fault) => {
  const watcher = client.watch('later');
  await watcher.started;
  // The balancer has not noticed yet.
  balancer.targets = [second, first];
  first[fault] = true;
  expect((await client.put('k', '', PATIENT)).header.memberId).toBe(second.id);
  await eventually(() => first.open === 0, 'the former connection is closed');
  await client.put('later', '', PATIENT);
  expect((await watcher.updates().next()).value?.header.memberId).toBe(second.id);
});

it('a lease renewal is enough to trigger failover from a member without a leader', async () => {
  const { id } = await client.lease.grant(600, PATIENT);
  first.isCutOff = true;
  first.renewals = 'ignored';
  expect(await once(client.lease.keepAlive(id), 'renewed')).toMatchObject([{ header: { memberId: second.id } }]);
});

it('a watch is enough to trigger failover from a member without a leader', async () => {
  first.isCutOff = true;
  first.refuseWatch = () => etcdErrors.noLeader.text;
  expect((await client.watch('k').started).memberId).toBe(second.id);
});

it('a write in flight during a failover is still answered by the old member', async () => {
  let held: ServerCall | undefined;
  first.intercept = ({ name }, call) => {
    if (name === 'Put') held = call;
    return name === 'Put';
  };
  const write = client.put('k', '', PATIENT);
  first.isCutOff = true;
  await client.get('k', PATIENT);
  held?.respond(PutResponse.create({}));
  await expect(write).resolves.toBeDefined();
});

it.each(['has no leader either', 'is of another cluster'])(
  'the connection stays if the other member %s',
  async (why) => {
    await using foreign = await FakeCluster.start();
    foreign.id += 1;
    if (why === 'is of another cluster') balancer.targets = foreign.members;
    cluster.elect(undefined);
    const write = client.put('k', '', PATIENT);
    await Promise.race([write, eventually(() => balancer.connections > 2, 'two other connections were tried')]);
    cluster.elect(second);
    expect((await write).header).toMatchObject({ clusterId: cluster.id, memberId: first.id });
  },
);

it('a member that is only slow keeps its connection', async () => {
  const checks = first.countOf('Status');
  const { connections } = balancer;
  first.intercept = ({ name }) => name === 'Range';
  await eventually(async () => {
    await client.get('k', { timeoutMs: 50 }).catch(() => {});
    return first.countOf('Status') >= checks + 2;
  }, 'the member was checked twice');
  expect(balancer.connections).toBe(connections);
});
