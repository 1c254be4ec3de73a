import { MigratedChange } from '@understudy/protocol';
import { expect, test } from 'vitest';
import { HistorySender } from '../../src/migrate/history-sender.js';
import { FakeCluster } from './fake-cluster.js';

/** Sends revisions 3 and 4, with five changes each. Two changes fit into a step. */
function send(cluster: FakeCluster): Promise<void> {
  const value = new Uint8Array(900);
  return cluster.run('', async ({ target }) => {
    const sender = new HistorySender(target);
    for (const modRevision of [3, 4]) {
      await sender.add([0, 1, 2, 3, 4].map((sub) => MigratedChange.create({ modRevision, sub, value })));
    }
    await sender.finish(4);
  });
}

test('a copy resumes within a revision, which is whole only with its last step', async () => {
  const cluster = new FakeCluster();
  Object.assign(cluster.status, { revision: 3, nextSub: 2 });
  await send(cluster);
  expect(cluster.steps.map(({ history }) => history)).toMatchObject([
    { changes: [{ modRevision: 4, sub: 2 }, { sub: 3 }], wholeRevision: 0 },
    { changes: [{ sub: 4 }], wholeRevision: 4 },
  ]);
});

test('no step follows one that has failed', async () => {
  const cluster = new FakeCluster();
  cluster.onStep = () => {
    throw new Error('no space');
  };
  await expect(send(cluster)).rejects.toThrow('no space');
  expect(cluster.steps).toHaveLength(1);
});
