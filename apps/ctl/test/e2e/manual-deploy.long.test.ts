// Runs the commands of the manual's pages on deployment, on machines with a network of their own.
import { type Block, expectOutput, lacks, ServerProcess } from '@understudy/testbed';
import { expect, it, onTestFinished } from 'vitest';
import { deploy, describeManual, Operator, read, START_VOTERS, threeVoters, withFolder } from './manual.js';
import { runProgram } from './processes.js';

const AS_ROOT = 'ctl --cacert ca.crt --user root:$(cat root.password)';
const AT_ETCD = 'etcdctl --endpoints 10.0.0.4:2379';
/** The host cannot signal etcd, so it asks the test. */
const STOP_ETCD = 'touch stop-etcd; while [ -e stop-etcd ]; do sleep 0.1; done';
/** etcd's hash of the keys, and elapsed times. */
const MIGRATION = { varies: [/hash \d+/, /[\d.]+ s\b/] };

/** Starts etcd on machine `n`, with its data in `default.etcd` there, and waits until it serves. */
async function startEtcd(operator: Operator, n: number): Promise<ServerProcess> {
  const [url, peerUrl] = [2379, 2380].map((port) => `http://10.0.0.${n}:${port}`);
  const flags = [
    ...[`--data-dir=${operator.home(n)}/default.etcd`, `--initial-cluster=default=${peerUrl}`],
    ...[`--listen-client-urls=${url}`, `--advertise-client-urls=${url}`],
    ...[`--listen-peer-urls=${peerUrl}`, `--initial-advertise-peer-urls=${peerUrl}`],
  ];
  const etcd = new ServerProcess('nsenter', [...operator.on(n), 'etcd', ...flags]);
  onTestFinished(async () => void (await etcd.end('SIGKILL')));
  etcd.start();
  await operator.sees(n, /"health":"true"/, `curl -s ${url}/health`);
  return etcd;
}

/** Leaves `ctl migrate` running, as in a terminal of its own, during `next`, which must end it. */
async function whileCopying(operator: Operator, copy: Block, next: () => Promise<unknown>): Promise<void> {
  await operator.run(1, ': > migrate.log');
  const copying = operator.attempt(1, `exec > migrate.log 2>&1\n${copy.commands}`);
  await operator.sees(1, /In step/, 'cat migrate.log');
  await expectOutput(copy, await operator.run(1, 'cat migrate.log'), MIGRATION);
  await Promise.all([next(), copying]);
}

describeManual('deployment', () => {
  it('sets up three voters, a standby and a user', async () => {
    const operator = await Operator.ofHosts(4);
    const next = read('machines.md');
    await operator.follow(next());
    await operator.follow(next(), { waits: true });
    for (const block of [next(), next(), next(), next(), next(), next()]) await operator.follow(block);
    expect(await operator.run(4, 'ctl --endpoints 127.0.0.1:2379 get hello')).toBe('hello\nworld\n');
    await operator.follow(read('security.md', 'Add users')());
    await operator.follow(read('security.md', 'Check the permissions')(), { fails: true });
  });

  it.skipIf(lacks('openssl'))(
    "sets up voters, a standby and a learner with the operator's own certificates",
    async () => {
      const operator = await Operator.of(5);
      const next = read('reference/own-setup.md');
      // Other tests start the cluster without TLS.
      next();
      for (const block of [next(), next(), next(), next()]) await operator.follow(block);

      const refusal = async (ctl: string) => (await operator.attempt(1, `${ctl} put other x`)).stderr;
      expect(await refusal('ctl --cacert ca.crt --user app:$(cat app.password)')).toContain('permission denied');
      expect(await refusal('ctl --cacert ca.crt')).toContain('user name is empty');
      expect(await refusal(`${AS_ROOT} --endpoints 10.0.0.3:2379`)).toBe('');

      const [startStandby, status, addLearner, startLearner, promote] = [next(), next(), next(), next(), next()];
      for (const block of [startStandby, status, addLearner, startLearner]) await operator.follow(block);
      await operator.sees(1, /n5 +learner +in sync/, `${AS_ROOT} status`);
      await operator.follow(promote, { repeat: true });
      // The tests of recovery run the drill.
      next();
      await operator.sees(1, /4 of 4 voters answer/, `${AS_ROOT} status`);
      for (const n of [4, 5]) {
        await operator.sees(1, /^hello$/m, `${AS_ROOT} --endpoints 10.0.0.${n}:2379 get app/greeting`);
      }
    },
  );

  it.skipIf(lacks('etcd', 'etcdctl'))('migrates a running etcd, after an abort', async () => {
    const operator = await withFolder(4);
    const next = read('move-from-etcd.md', 'Move a running etcd');
    const [copy, cutOver, abort] = [next(), next(), next()];
    const etcd = await startEtcd(operator, 4);
    await operator.run(1, `${AT_ETCD} put hello world; echo '${STOP_ETCD}' > stop-etcd.sh`);
    await operator.run(1, 'echo await-migration: true >> cluster/understudy.yaml');
    await operator.copyFolder();
    await deploy(operator);
    const stopEtcd = async (): Promise<void> => {
      await operator.run(1, 'until [ -e stop-etcd ]; do sleep 0.1; done');
      await etcd.stop();
      await operator.run(1, 'rm stop-etcd');
    };

    await whileCopying(operator, copy, () => operator.follow(abort));
    await whileCopying(operator, copy, () => Promise.all([operator.follow(cutOver, MIGRATION), stopEtcd()]));
    await operator.sees(3, /^hello\nworld\n/, 'ctl get hello');
  });

  it.skipIf(lacks('etcd', 'etcdctl'))('migrates a snapshot of etcd', async () => {
    const operator = await withFolder(4);
    const next = read('move-from-etcd.md', 'Move a snapshot');
    await startEtcd(operator, 4);
    await operator.run(1, `${AT_ETCD} put hello world`);
    await operator.follow(next());
    await operator.follow(next());
    await operator.follow(START_VOTERS);
    await operator.sees(1, /3 of 3 voters answer/);
    expect(await operator.run(3, 'ctl get hello')).toBe('hello\nworld\n');
  });

  it.skipIf(lacks('etcd', 'etcdctl'))('migrates back to etcd', async ({ skip }) => {
    if ((await runProgram('etcd', ['--version'])).stdout.includes('Version: 3.4')) skip('etcd 3.4 has no etcdutl');
    const operator = await threeVoters();
    const next = read('move-from-etcd.md', 'Move back');
    await operator.follow(next());
    await operator.server(1).stop();
    await startEtcd(operator, 1);
    expect(
      await operator.run(1, 'etcdctl --endpoints 10.0.0.1:2379 --user root:$(cat cluster/root.password) get hello'),
    ).toBe('hello\nworld\n');
  });
});
