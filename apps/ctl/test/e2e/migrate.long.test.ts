/** Moves from a running etcd under faults, and from unusual ones. It runs with the etcd that is first in PATH. */
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { DeleteRangeRequest, LeaseService, PutRequest } from '@understudy/protocol';
import { expectEventually, lacks, type ServerKind, waitUntil } from '@understudy/testbed';
import { describe, expect, test } from 'vitest';
import {
  ALL,
  bytes,
  compact,
  deleteRange,
  put,
  range,
  type Side,
  says,
  sideOfTest,
  startMigrate,
  txn,
} from './live-move.js';
import { runProgram } from './processes.js';

const { leaseGrant, leaseTimeToLive } = LeaseService.methods;
const PATIENT = ['--bcrypt-cost=4', '--heartbeat-interval=300', '--election-timeout=3000'];

const single = async (kind: ServerKind) => (await sideOfTest(kind)).start();
const write = (side: Side, key: string, value = '') => side.call(put, { key: bytes(key), value: bytes(value) });

/** Writes of every kind, leases that end, and compactions of the newest revision. Failures are the faults' doing. */
function keepBusy(etcd: Side): () => Promise<void> {
  let isOver = false;
  const once = async (round: number): Promise<void> => {
    const key = (at: number) => bytes(`key/${(round * 7 + at) % 300}`);
    const lease = round % 10 === 0 ? (await etcd.call(leaseGrant, { ttl: 2 })).id : 0n;
    const requestPut = PutRequest.create({ key: key(0), value: bytes(`${round}`), lease });
    const requestDeleteRange = DeleteRangeRequest.create({ key: key(100) });
    await etcd.call(txn, { success: [{ requestDeleteRange }, { requestPut }] });
    if (round % 170 === 0) await etcd.call(deleteRange, { key: bytes('key/1'), rangeEnd: bytes('key/2') });
    if (round % 100 === 0) await etcd.call(compact, { revision: await etcd.revision() });
  };
  const running = (async () => {
    for (let round = 1; !isOver; round++) await Promise.all([once(round).catch(() => undefined), sleep(10)]);
  })();
  return () => {
    isOver = true;
    return running;
  };
}

/** Returns what ctl said. */
async function moveAll(etcd: Side, ours: Side): Promise<string> {
  await says(startMigrate(etcd, ours), /In step/);
  const cutover = startMigrate(etcd, ours, 'cutover', '--down-for=1s');
  await says(cutover, /Stop every member/);
  await etcd.kill();
  await says(cutover, /is open/);
  return cutover.output;
}

describe.skipIf(lacks('etcd', 'etcdctl', 'openssl'))('a move from a running etcd', { timeout: 600_000 }, () => {
  test('with TLS and users on both sides outlasts the loss of ctl, of either leader and of all of etcd', async () => {
    const etcd = await sideOfTest('etcd', { voters: 3, tls: true, flags: PATIENT });
    const eager = ['--auto-compaction-mode=periodic', '--auto-compaction-retention=1s', '--corrupt-check-time=1s'];
    const ours = await sideOfTest('understudy', { voters: 3, tls: true, flags: [...PATIENT, ...eager] });
    await Promise.all([etcd.start(), ours.start()]);
    await Promise.all([etcd.enableAuth('old'), ours.enableAuth('new')]);
    await etcd.call(leaseGrant, { id: 7n, ttl: 3600 });
    await etcd.call(put, { key: bytes('lock'), lease: 7n });
    const rest = keepBusy(etcd);
    const goesOn = async (): Promise<void> => {
      const revision = (await waitUntil('etcd answers', () => etcd.revision())) + 150;
      await expectEventually(
        `revision ${revision} is moved`,
        async () => (await ours.movedRevision()) >= revision,
        120_000,
      );
    };

    let following = startMigrate(etcd, ours);
    await says(following, /In step/);
    for (const side of [etcd, ours]) {
      await (await side.leader()).process.end('SIGKILL');
      await goesOn();
      await side.start();
    }
    for (const { process } of etcd.members.slice(1)) {
      process.signal('SIGSTOP');
      await goesOn();
      process.signal('SIGCONT');
    }
    await etcd.kill();
    await says(following, /Waiting for etcd: .*ECONNREFUSED.*ECONNREFUSED.*ECONNREFUSED/);
    await etcd.start();
    await goesOn();
    await following.end('SIGKILL');
    const missed = (await ours.movedRevision()) + 1;
    await waitUntil('etcd compacts what was missed', () =>
      etcd.call(range, { ...ALL, revision: missed }).then(
        () => false,
        () => true,
      ),
    );
    following = startMigrate(etcd, ours);
    await says(following, /Copying a snapshot of revision \d+, from revision.*In step/s);

    const killed = startMigrate(etcd, ours, 'cutover');
    await says(killed, /Fenced etcd/);
    await killed.end('SIGKILL');
    await rest();
    await (await ours.leader()).process.end('SIGKILL');
    await ours.start();
    const cutover = startMigrate(etcd, ours, 'cutover');
    await says(cutover, /Waiting for etcd to stop/);
    const { kvs, header } = await etcd.call(range, ALL);
    await Promise.all(etcd.members.slice(0, 2).map(({ process }) => process.stop()));
    await says(cutover, new RegExp(`stop: ${etcd.members[2]?.clientUrl} answers$`, 'm'));
    await expect(ours.call(range, ALL)).rejects.toThrow(/migrating from etcd/);
    await etcd.kill();
    await says(cutover, new RegExp(`is open at revision ${header?.revision}\\b`));
    expect([await following.exited(), await cutover.exited()]).toMatchObject([{ code: 0 }, { code: 0 }]);

    ours.usePassword('old');
    const lasting = (all: typeof kvs) => all.filter(({ lease }) => lease === 0n || lease === 7n);
    // The leases of two seconds end here now.
    await expect.poll(async () => (await ours.call(range, ALL)).kvs, { timeout: 60_000 }).toEqual(lasting(kvs));
    expect(await ours.call(leaseTimeToLive, { id: 7n, keys: true })).toMatchObject({
      grantedTtl: 3600,
      keys: [expect.anything()],
    });
    expect(await (await ours.at()).corruptAlarms()).toEqual([]);
  });

  test('is refused by a cluster that was written to', async () => {
    const [etcd, ours] = await Promise.all([single('etcd'), single('understudy')]);
    await write(ours, 'own');
    await says(startMigrate(etcd, ours), /Error: this cluster is not empty \(revision 2/);
    await write(ours, 'still served');
  });

  test('that differs fails the proof, and takes writes again', async () => {
    const [etcd, ours] = await Promise.all([single('etcd'), single('understudy')]);
    for (const key of ['a', 'b']) await write(etcd, key, 'one');
    const following = startMigrate(etcd, ours);
    await says(following, /In step/);
    await following.stop();
    // The same flags give the same id of the cluster.
    await etcd.kill();
    await rm(etcd.first.dataDir, { recursive: true });
    await etcd.start();
    await says(startMigrate(etcd, ours), /Error: etcd is at revision 1, and this cluster has 3 of it/);
    for (const key of ['a', 'b']) await write(etcd, key, 'two');
    await says(startMigrate(etcd, ours, 'cutover'), /Error: the two sides differ: .* etcd takes writes again/);
    await write(etcd, 'c');
  });

  test('without a write, and one without a key, are proven equal', async () => {
    for (const keys of [[], ['a', 'a', 'b']]) {
      const [etcd, ours] = await Promise.all([single('etcd'), single('understudy')]);
      for (const key of keys) await write(etcd, key);
      if (keys.length > 0) await etcd.call(compact, { revision: 4, physical: true });
      await etcd.call(deleteRange, ALL);
      expect(await moveAll(etcd, ours)).toContain(`open at revision ${keys.length === 0 ? 1 : 5}`);
    }
  });

  test('that was restored with a raised revision is proven equal', async ({ skip }) => {
    if ((await runProgram('etcd', ['--version'])).stdout.includes('Version: 3.4')) skip('etcd 3.4 has no etcdutl');
    const [etcd, ours] = await Promise.all([single('etcd'), single('understudy')]);
    const { name, dataDir, peerUrl, clientUrl } = etcd.first;
    const file = join(etcd.cluster.directory, 'etcd.db');
    await write(etcd, 'before');
    await runProgram('etcdctl', [`--endpoints=${clientUrl}`, 'snapshot', 'save', file]);
    await etcd.kill();
    await rm(dataDir, { recursive: true });
    const place = [
      `--name=${name}`,
      `--data-dir=${dataDir}`,
      `--initial-cluster=${name}=${peerUrl}`,
      `--initial-advertise-peer-urls=${peerUrl}`,
    ];
    await runProgram('etcdutl', [
      'snapshot',
      'restore',
      file,
      ...place,
      '--bump-revision=5000000000',
      '--mark-compacted',
    ]);
    await write(await etcd.start(), 'after');
    expect(await moveAll(etcd, ours)).toContain('open at revision 5000000003');
  });
});
