import { expect, test } from 'vitest';
import { VirtualCluster } from '../src/testing/index.js';

test('a proposal for the leader of one term is appended by that leader, and by no other member', () => {
  const cluster = new VirtualCluster();
  cluster.bootstrap([1, 2, 3]);
  const { id, core } = cluster.elect();
  const { term } = core;
  const propose = () =>
    cluster.request<number>((done) => {
      const proposal = core.propose(Buffer.from('mine'), undefined, 7_000, done);
      if (proposal !== null) proposal.leaderTerm = term;
    });
  expect(cluster.settle(propose()).error).toBeNull();
  // It waits for the transfer, as any proposal does, and would then be forwarded.
  cluster.transfer(id, (id % 3) + 1);
  expect(cluster.settle(propose()).error).toMatchObject({ code: 'not-leader', outcome: 'not-applied' });
});
