import { AlarmType, etcdErrors, Member } from '@understudy/protocol';
import { beforeEach, describe, expect, test } from 'vitest';
import { abort } from '../../src/migrate/abort.js';
import { Cutover, type CutoverOptions } from '../../src/migrate/cutover.js';
import { CLUSTER_ID, FakeCluster } from './fake-cluster.js';
import { FakeEtcd } from './fake-etcd.js';

let etcd: FakeEtcd;
let cluster: FakeCluster;

beforeEach(async () => {
  [etcd, cluster] = [await new FakeEtcd().start(), new FakeCluster()];
  cluster.onWaiting = () => etcd.stop();
});

const cutOver = (options: Partial<CutoverOptions> = {}) =>
  cluster.run(etcd.url, (move) => new Cutover(move, { assumedStopped: [], downForMs: 1, ...options }).run());
const cancel = () => cluster.run(etcd.url, (move) => abort(move, { patienceMs: 100 }));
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
    ['a displaced fence', () => Object.assign(etcd, { isFenceDisplaced: true })],
    ['a lifted fence', () => etcd.alarms.clear()],
  ])('makes a new proof after %s', async (_what, change) => {
    await interruptAfterProof();
    change();
    await cutOver();
    expect(proofs()).toMatchObject([{ revision: 5 }, { revision: etcd.revision, authRevision: etcd.authRevision }]);
  });

  test('does not ask to stop a slow etcd before it has checked an earlier proof', async () => {
    await interruptAfterProof();
    etcd.alarms.clear();
    etcd.deleteErrors.push(etcdErrors.timeout, etcdErrors.timeout);
    cluster.onWaiting = (line) => line.includes('to stop') && etcd.stop();
    await cutOver();
    expect(proofs()).toHaveLength(2);
  });

  test('names an unreachable member before the fence', async () => {
    etcd.members.push(Member.create({ id: 2, name: 'e2' }));
    await expect(cutOver()).rejects.toThrow('--assume-stopped=e2');
    await expect(cutOver({ assumedStopped: ['e3'] })).rejects.toThrow('etcd has no member e3');
    expect(cluster.steps).toEqual([]);
    await cutOver({ assumedStopped: ['e2'] });
    expect(state().phase).toBe('open');
  });

  test('changes nothing in a dry run', async () => {
    await cutOver({ dryRun: true });
    expect([cluster.steps, state().isFenced]).toEqual([[], false]);
  });

  test('gives etcd back if the cluster fills up behind the fence', async () => {
    cluster.onStep = ({ phase }) => phase === 'fenced' && cluster.alarms.push(AlarmType.NOSPACE);
    await expect(cutOver()).rejects.toThrow(/NOSPACE.*etcd takes writes again/);
  });

  test('does not import users that changed behind the fence of etcd 3.5', async () => {
    etcd.version = '3.5.21';
    cluster.onStep = ({ phase }) => phase === 'fenced' && etcd.authRevision++;
    await cutOver();
    expect(proofs()).toMatchObject([{ authRevision: 1 }]);
    expect(cluster.warnings.join()).toContain('users have changed since it was fenced');
  });

  test('on another machine needs a confirmation, which is refused while etcd answers', async () => {
    await expect(cutOver({ etcdStopped: true })).rejects.toThrow('run "ctl migrate cutover" first');
    await interruptAfterProof();
    await expect(cutOver({ etcdStopped: true })).rejects.toThrow('etcd has not stopped');
    etcd.stop();
    Object.assign(cluster.status.proof?.reach ?? {}, { machine: 'another' });
    cluster.onWaiting = (line, interrupt) => line.includes('has not reached its own') && interrupt();
    await expect(cutOver()).rejects.toThrow('interrupted');
    await cutOver({ etcdStopped: true });
    expect(state().phase).toBe('open');
  });

  test('opens after a stop command only if that succeeds', async () => {
    await expect(cutOver({ stopCommand: 'exit 3' })).rejects.toThrow('--stop-command failed (exit code 3)');
    expect(state().phase).toBe('proven');
    await cutOver({ stopCommand: 'exit 0', downForMs: 3_600_000 });
    expect(state().phase).toBe('open');
  });

  test('does not open if etcd comes back while the cluster is down', async () => {
    cluster.answers = ({ phase }) => {
      if (phase !== 'open') return true;
      etcd.restart();
      cluster.answers = () => true;
      cluster.onWaiting = () => undefined;
      etcd.revision++;
      etcd.hash.hash++;
      return false;
    };
    await expect(cutOver()).rejects.toThrow('etcd takes writes again');
  });
});

describe('an abort', () => {
  test('voids the proof before it lifts the fence', async () => {
    await interruptAfterProof();
    const states: object[] = [];
    cluster.onStep = ({ claim }) => claim?.intent === 'abort' && states.push(state());
    await cluster.run(etcd.url, abort);
    expect([states[0], state()]).toEqual([true, false].map((isFenced) => ({ phase: 'aborted', isFenced })));
  });

  test('names the cause if etcd asks for a login only once the fence is lifted', async () => {
    await interruptAfterProof();
    etcd.deleteErrors.push(etcdErrors.userEmpty);
    await expect(cancel()).rejects.toThrow(/--from-user.*etcdctl alarm disarm/);
  });

  test('keeps the proof while etcd is down', async () => {
    await interruptAfterProof();
    etcd.stop();
    await expect(cancel()).rejects.toThrow(/no etcd answers.*etcdctl alarm disarm/);
    expect(state().phase).toBe('proven');
  });

  test('gives up if the cluster does not answer, keeps the fence, and names the manual way', async () => {
    await interruptAfterProof();
    cluster.answers = () => false;
    cluster.onWaiting = () => undefined;
    await expect(cancel()).rejects.toThrow(/has not recorded the abort.*etcdctl alarm disarm/);
    expect(state().isFenced).toBe(true);
  });

  test('works through a stored member if the given one is down', async () => {
    await interruptAfterProof();
    const dead = await new FakeEtcd().start();
    dead.stop();
    cluster.status.sourceEndpoints = [etcd.url];
    await cluster.run(dead.url, abort);
    expect(state()).toEqual({ phase: 'aborted', isFenced: false });
  });

  test('is refused once the cluster is open', async () => {
    await cutOver();
    await expect(cluster.run(etcd.url, abort)).rejects.toThrow('may have writes that etcd lacks');
    expect(state().phase).toBe('open');
  });
});
