import { Client } from '@understudy/client';
import { TestCluster, type TestMember } from '@understudy/testbed';
import { expect, it, onTestFinished } from 'vitest';

const KEY_BYTES = 100_000;

it('a follower answers many simultaneous calls for a megabyte of keys, and refuses more with the reason', async () => {
  const cluster = await TestCluster.prepare({ flags: ['--election-timeout=5000'] });
  onTestFinished(() => cluster.stop());
  // With this heap, the budget has 24 MiB, so some of the answers must wait.
  for (const { process } of cluster.members) process.start([], { NODE_OPTIONS: '--max-old-space-size=72' });
  const leader = await cluster.leader();
  const follower = cluster.members.find((member) => member !== leader) as TestMember;
  const client = new Client({ endpoints: [follower.clientUrl] }, { timeoutMs: 20_000 });
  onTestFinished(() => client.close());
  const { id } = await client.lease.grant(1000);
  const attach = async (from: number, to: number): Promise<void> => {
    for (let at = from; at < to; at++) await client.put(`${at}`.padEnd(KEY_BYTES, 'k'), '', { lease: id });
  };
  const countKeys = async (): Promise<number> => (await client.lease.timeToLive(id, { keys: true })).keys.length;

  await attach(0, 10);
  expect(await Promise.all(Array.from({ length: 40 }, countKeys))).toEqual(Array(40).fill(10));
  await attach(10, 11);
  await expect(countKeys()).rejects.toThrow('can forward only 1 MiB: call the leader');
});
