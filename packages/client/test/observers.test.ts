import { ClusterState, Observation } from '@understudy/protocol';
import { expect, it, onTestFinished } from 'vitest';
import { Client, type ClusterPicture } from '../src/index.js';
import { eventually } from './eventually.js';
import { FakeCluster, type FakeMember } from './fake/fake-cluster.js';

function show(member: FakeMember, state: Partial<ClusterState>): void {
  member.observation = Observation.create({
    whole: true,
    state: ClusterState.create({ ...state, servedBy: member.id }),
  });
}

it('an observer switches from a partitioned member only to one that has a leader', async () => {
  await using cluster = await FakeCluster.start(3);
  const [cutOff, other, led] = [cluster.member(0), cluster.member(1), cluster.member(2)];
  const client = new Client({ endpoints: [cutOff.endpoint] }, { timeoutMs: 60_000 });
  onTestFinished(() => client.close());
  for (const member of cluster.members) show(member, { ageMs: 10_000 });
  const pictures: ClusterPicture[] = [];
  const reading = (async () => {
    for await (const picture of client.ladder.observe()) if (pictures.push(picture) && picture.state.confirmed) return;
  })();
  await eventually(() => pictures.length > 0, 'the first picture');
  client.setEndpoints(cluster.endpoints);
  await eventually(() => other.countOf('Observe') > 0 && led.countOf('Observe') > 0, 'the others are asked', 10_000);
  await eventually(() => other.open + led.open === 0, 'they know no more');

  show(led, { confirmed: true });
  await reading;
  expect([...new Set(pictures.map(({ state }) => state.servedBy))]).toEqual([cutOff.id, led.id]);
  expect(pictures.filter(({ lost }) => lost !== undefined)).toEqual([]);
});

it('with clusterId set, an observer fails once only members of another cluster are reachable', async () => {
  await using own = await FakeCluster.start(2);
  await using recovered = await FakeCluster.start();
  recovered.id = own.id + 1;
  const [alive, dead] = [own.member(0), own.member(1)];
  show(alive, { confirmed: true });
  await dead.kill();
  const endpoints = [recovered.member(0).endpoint, dead.endpoint, alive.endpoint];
  await using client = new Client({ endpoints, clusterId: own.id, random: () => 0 }, { timeoutMs: 60_000 });
  const pictures = client.ladder.observe();
  const until = async (isLost: boolean): Promise<void> => {
    while (((await pictures.next()).value?.lost !== undefined) !== isLost);
  };
  await until(false);
  alive.disconnect();
  await until(true);
  await until(false);

  await alive.kill();
  await until(true);
  await expect(pictures.next()).rejects.toMatchObject({ clusterChange: { foundId: recovered.id } });
});
