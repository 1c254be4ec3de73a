/** The numbers of requests near their limits. */
import { expect, test } from 'vitest';
import { VirtualCluster } from '../src/testing/index.js';
import { ProposalHeader, proposerOf, runOf } from '../src/wire/proposal-header.js';

test.for([2 ** 31, 2 ** 32, 2 ** 48 - 1])('a proposal with number %i is recognised by its proposer', (sequence) => {
  const header = new ProposalHeader(Number.MAX_SAFE_INTEGER, 2 ** 32 - 1);
  const payload = header.encode(sequence, Uint8Array.of(1));
  expect([header.ownSequence(payload), proposerOf(payload), runOf(payload)]).toEqual([
    sequence,
    header.proposer,
    header.run,
  ]);
});

test('members with the highest ids and run numbers read and propose through the leader', () => {
  const cluster = new VirtualCluster();
  const { random } = cluster;
  Object.assign(cluster, { random: (limit: number) => (limit >= 2 ** 32 ? limit - 1 : random(limit)) });
  const ids = [2, 3, 4].map((below) => Number.MAX_SAFE_INTEGER - below);
  cluster.bootstrap(ids);
  const leader = cluster.elect();
  const follower = ids.find((id) => id !== leader.id) as number;
  for (const text of ['a', 'b']) {
    expect(cluster.settle(cluster.propose(follower, text)).error).toBeNull();
    expect(cluster.settle(cluster.read(follower)).error).toBeNull();
  }
  expect(cluster.member(follower).machine.list).toEqual(['a', 'b']);
});
