import { Member } from '@understudy/protocol';
import { beforeEach, describe, expect, test } from 'vitest';
import { abort } from '../../src/migrate/abort.js';
import { Cutover } from '../../src/migrate/cutover.js';
import { CLUSTER_ID, FakeCluster } from './fake-cluster.js';
import { FakeEtcd } from './fake-etcd.js';

let etcd: FakeEtcd;
let cluster: FakeCluster;

beforeEach(async () => {
  [etcd, cluster] = [await new FakeEtcd().start(), new FakeCluster()];
  cluster.onWaiting = () => etcd.stop();
});

const cutOver = (...assumedStopped: string[]) =>
  cluster.run(etcd.url, (move) => new Cutover(move, assumedStopped).run());
const state = () => ({ phase: cluster.status.phase, isFenced: etcd.alarms.has(CLUSTER_ID) });
const proofs = () => cluster.steps.flatMap(({ proof }) => proof ?? []);

async function interruptAfterProof(): Promise<void> {
  const { onWaiting } = cluster;
  cluster.onWaiting = (_line, interrupt) => interrupt();
  await expect(cutOver()).rejects.toThrow('etcd takes no writes until');
  cluster.onWaiting = onWaiting;
}

describe('a cutover', () => {
  test('copies the remaining changes and the leases, and leaves etcd fenced', async () => {
    await cutOver();
    expect(state()).toEqual({ phase: 'open', isFenced: true });
    expect(cluster.steps.flatMap(({ history }) => history?.changes ?? [])).toMatchObject([
      { modRevision: 4 },
      { modRevision: 5 },
    ]);
    expect(cluster.steps.flatMap(({ leases }) => leases?.leases ?? [])).toEqual([{ id: 7n, ttl: 60 }]);
    expect(proofs()).toMatchObject([{ revision: 5, hash: 77 }]);
  });

  test.each([{ hash: 78 }, { compactRevision: 4 }])(
    'fails and lifts the fence if etcd differs by %o',
    async (fields) => {
      Object.assign(etcd.hash, fields);
      await expect(cutOver()).rejects.toThrow(/the two sides differ.*etcd takes writes again/);
      expect([state(), proofs()]).toEqual([{ phase: 'following', isFenced: false }, []]);
    },
  );

  test.each([
    ['another cluster', { clusterId: 0xe2 }, 'is a member of etcd cluster e2'],
    ['an unknown release', { version: '3.3.0' }, 'are supported'],
    ['behind the copy', { revision: 2 }, 'etcd was restored'],
    ['corrupt', { alarms: new Set([1]) }, 'has raised the alarm CORRUPT'],
  ])('does not fence an etcd that is %s', async (_what, fields, reason) => {
    Object.assign(etcd, fields);
    await expect(cutOver()).rejects.toThrow(reason);
    expect(state()).toEqual({ phase: 'following', isFenced: false });
  });

  test('does not begin during the first copy', async () => {
    cluster.status.phase = 'copying';
    await expect(cutOver()).rejects.toThrow('must be in sync first');
    expect(cluster.steps).toEqual([]);
  });

  test('does not open the cluster while etcd answers, and resumes with the same proof', async () => {
    await interruptAfterProof();
    expect(state()).toEqual({ phase: 'proven', isFenced: true });
    await cutOver();
    expect([state().phase, proofs().length]).toEqual(['open', 1]);
  });

  test.each([
    ['a write', () => etcd.revision++],
    ['a change of users', () => etcd.authRevision++],
    ['a lifted fence', () => etcd.alarms.clear()],
  ])('makes a new proof after %s', async (_what, change) => {
    await interruptAfterProof();
    change();
    await cutOver();
    expect(proofs()).toMatchObject([{ revision: 5 }, { revision: etcd.revision, authRevision: etcd.authRevision }]);
  });

  test('waits for a member that it cannot probe, until the operator names it', async () => {
    etcd.members.push(Member.create({ name: 'e2' }));
    cluster.onWaiting = (line, interrupt) => (line.includes('e2 may still run') ? interrupt() : etcd.stop());
    await expect(cutOver()).rejects.toThrow('interrupted');
    await expect(cutOver('e3')).rejects.toThrow('etcd has no member e3');
    await cutOver('e2');
    expect(state().phase).toBe('open');
  });
});

describe('an abort', () => {
  test('voids the proof before it lifts the fence', async () => {
    await interruptAfterProof();
    const states: object[] = [];
    cluster.onStep = () => states.push(state());
    await cluster.run(etcd.url, abort);
    expect([states[0], state()]).toEqual([true, false].map((isFenced) => ({ phase: 'aborted', isFenced })));
  });

  test('keeps the proof while etcd is down', async () => {
    await interruptAfterProof();
    etcd.stop();
    await expect(cluster.run(etcd.url, abort)).rejects.toThrow('no etcd answers');
    expect(state().phase).toBe('proven');
  });

  test('is refused once the cluster is open', async () => {
    await cutOver();
    await expect(cluster.run(etcd.url, abort)).rejects.toThrow('may have writes that etcd lacks');
    expect(state().phase).toBe('open');
  });
});
