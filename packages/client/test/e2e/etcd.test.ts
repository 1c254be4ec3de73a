// What is particular to etcd, to its tools, and to proxies that pass only gRPC.
import { execFileSync } from 'node:child_process';
import { freePorts, lacks, ServerProcess, TestCluster, waitUntil } from '@understudy/testbed';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { Client } from '../../src/index.js';

function startProgram(program: string, ...args: string[]): ServerProcess {
  const process = new ServerProcess(program, args);
  process.start();
  onTestFinished(() => process.stop());
  return process;
}

describe.skipIf(lacks('etcd', 'etcdctl'))('etcd', () => {
  let cluster: TestCluster;
  let client: Client;
  beforeAll(async () => {
    cluster = await TestCluster.start({ kind: 'etcd', voters: 1, flags: ['--quota-backend-bytes=4000000'] });
    client = new Client({ endpoints: cluster.endpoints }, { timeoutMs: 20_000 });
  });
  afterAll(async () => {
    await client?.close();
    await cluster?.stop();
  });

  it('says which calls only Understudy has', async () => {
    const refusal = {
      code: 'UNIMPLEMENTED',
      outcome: 'not-applied',
      message: expect.stringMatching(/^only Understudy/),
    };
    await expect(client.ladder.pause()).rejects.toMatchObject(refusal);
    await expect(client.ladder.picture()).rejects.toMatchObject(refusal);
  });

  it('is not reached if the transport is fixed to WebSocket', async () => {
    await using fixed = new Client({ endpoints: cluster.endpoints }, { transport: 'websocket', timeoutMs: 1000 });
    await expect(fixed.get('k')).rejects.toThrow('not a client port of Understudy');
  });

  it.each([['lock'], ['elect', 'theirs']])('shares a queue with etcdctl %s', async (command, ...value) => {
    const take = () => (command === 'lock' ? client.lock(command) : client.election.campaign(command, 'ours'));
    const first = await take();
    const etcdctl = startProgram('etcdctl', `--endpoints=${cluster.endpoints}`, command, command, ...value);
    await waitUntil('it waits', async () => (await client.getAll(`${command}/`)).count === 2);
    expect(etcdctl.output).not.toContain(`${command}/`);
    await first[Symbol.asyncDispose]();
    await waitUntil('it has its turn', () => etcdctl.output.includes(`${command}/`));
    expect(await client.tryLock(command)).toBeUndefined();
    await Promise.all([take(), etcdctl.end('SIGINT')]);
  });

  it('never reports a write beyond its quota as not applied, since it may apply it', async () => {
    const fill = async (): Promise<never> => {
      for (;;) await client.put('full', 'v'.repeat(1_000_000));
    };
    await expect(fill()).rejects.toMatchObject({ code: 'RESOURCE_EXHAUSTED', outcome: 'unknown' });
    await waitUntil('an alarm is disarmed', async () => (await client.maintenance.disarm()).alarms.length === 1);
    expect(String(execFileSync('etcdctl', [`--endpoints=${cluster.endpoints}`, 'alarm', 'list']))).toBe('');
  });

  it('has a proxy for gRPC, through which Understudy serves keys, watches and locks', { tags: ['slow'] }, async () => {
    const ours = await TestCluster.start({ voters: 1 });
    onTestFinished(() => ours.stop());
    const address = `127.0.0.1:${await freePorts(1)}`;
    const flags = [`--endpoints=${ours.endpoints}`, `--listen-addr=${address}`, `--advertise-client-url=${address}`];
    startProgram('etcd', 'grpc-proxy', 'start', ...flags, `--data-dir=${ours.directory}/proxy`);
    await using proxied = new Client({ endpoints: [address] }, { timeoutMs: 20_000 });
    for (const keys of [['a', 'b'], ['c']]) {
      const watchers = keys.map((key) => proxied.watch(key));
      await Promise.all(watchers.map(({ started }) => started));
      await Promise.all(keys.map((key) => proxied.withLock('l', () => proxied.put(key, key))));
      const updates = await Promise.all(watchers.map((watcher) => watcher.updates().next()));
      expect(updates.map(({ value }) => value?.events[0]?.kv.text())).toEqual(keys);
      await Promise.all(watchers.map((watcher) => watcher.close()));
    }
  });
});
