import { Client } from '@understudy/client';
import { TestCluster, type TestMember } from '@understudy/testbed';
import { expect, it, onTestFinished } from 'vitest';

it('simultaneous calls of Hash share their flushes, and see every earlier write', async () => {
  const cluster = await TestCluster.start({ voters: 1 });
  onTestFinished(() => cluster.stop());
  const { clientUrl } = cluster.members[0] as TestMember;
  const client = new Client({ endpoints: cluster.endpoints });
  onTestFinished(() => client.close());
  const earlier = client.maintenance.hash(clientUrl);
  const { revision } = (await client.put('key', 'value')).header;
  const answers = await Promise.all(Array.from({ length: 500 }, () => client.maintenance.hash(clientUrl)));
  await earlier;
  expect(new Set(answers.map(({ header }) => header?.revision))).toEqual(new Set([revision]));
  const metrics = await (await fetch(`${clientUrl}/metrics`)).text();
  expect(Number(/^etcd_mvcc_hash_duration_seconds_count (\d+)$/m.exec(metrics)?.[1])).toBeLessThan(100);
});
