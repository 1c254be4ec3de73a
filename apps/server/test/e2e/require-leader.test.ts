// Clients that require a leader, as `etcdctl watch` does, when the leader is killed.
import { spawn } from 'node:child_process';
import { Client } from '@understudy/client';
import { lacks, TestCluster, type TestMember, waitUntil } from '@understudy/testbed';
import { afterEach, beforeEach, describe, expect, it, onTestFinished } from 'vitest';

let cluster: TestCluster;

beforeEach(async () => {
  // The calls that follow a kill must fit into one election timeout, also on a slow machine.
  cluster = await TestCluster.start({ flags: ['--election-timeout=5000'] });
}, 180_000);

afterEach(() => cluster.stop());

async function readRequiringLeader({ clientUrl }: TestMember): Promise<string> {
  const response = await fetch(`${clientUrl}/v3/kv/range`, {
    method: 'POST',
    headers: { 'grpc-metadata-hasleader': 'true' },
    body: JSON.stringify({ key: btoa('key'), serializable: true }),
  });
  return response.text();
}

describe('a call that requires a leader', { timeout: 180_000 }, () => {
  it('is answered right after the leader is lost, and refused if no other is elected', async () => {
    const leader = await cluster.leader();
    const [follower, survivor] = cluster.members.filter((member) => member !== leader) as [TestMember, TestMember];
    await follower.process.end('SIGKILL');
    await leader.process.end('SIGKILL');
    await waitUntil('the survivor has no leader', async () => (await cluster.status(survivor)).leader === '0');

    expect(await readRequiringLeader(survivor)).toContain('"revision"');
    await waitUntil('the read is refused', async () => (await readRequiringLeader(survivor)).includes('no leader'));
  });

  it.skipIf(lacks('etcdctl'))("keeps etcdctl's watch through a standby alive across a failover", async () => {
    const standby = await cluster.prepareMachine('s1', [`--join=${cluster.endpoints[0]}`]);
    standby.process.start();
    await standby.process.answers(`${standby.clientUrl}/health`);
    const client = new Client({ endpoints: cluster.endpoints }, { timeoutMs: 30_000 });
    onTestFinished(() => client.close());
    const { revision } = (await client.put('key', 'before')).header;

    const etcdctl = spawn('etcdctl', [`--endpoints=${standby.clientUrl}`, 'watch', 'key', `--rev=${revision}`]);
    onTestFinished(() => void etcdctl.kill());
    let output = '';
    etcdctl.stdout.on('data', (chunk) => {
      output += chunk;
    });
    const printsOrExits = (value: string) =>
      waitUntil(`etcdctl prints ${value}`, async () => output.includes(value) || etcdctl.exitCode !== null);
    await printsOrExits('before');

    await (await cluster.leader()).process.end('SIGKILL');
    await cluster.leader();
    await client.put('key', 'after');
    await printsOrExits('after');
    expect(output).toBe('PUT\nkey\nbefore\nPUT\nkey\nafter\n');
  });
});
