/** The figures of etcd's learner design, by their names: what each shows, or what is better here. */
import {
  KVService,
  LeaseService,
  MaintenanceService,
  PutRequest,
  RangeRequest,
  TxnRequest,
} from '@understudy/protocol';
import { isServedByLearner } from '@understudy/server/internal';
import { expect, test, vi } from 'vitest';
import {
  misconfiguredAdd,
  misconfiguredAddWithOneDown,
  overloadedByNewMember,
  secondMember,
} from '../src/scenarios/add-figures.js';
import {
  learnerAdded,
  learnerPromoted,
  learnerPromotedTooEarly,
  transferToLearner,
} from '../src/scenarios/learner-figures.js';
import {
  leaderInTheMajority,
  leaderIsolated,
  learnerOnTheLeadersSide,
  learnerOnTheOtherSide,
  learnerTwoToTwo,
  newVoterOnTheLeadersSide,
  newVoterOnTheOtherSide,
  partitionFirst,
  votersTwoToTwo,
} from '../src/scenarios/partition-figures.js';
import { play } from '../src/scenarios/play.js';
import type { Scenario } from '../src/scenarios/scenario.js';

// All of it is computing: on a busy machine it takes several times as long.
vi.setConfig({ testTimeout: 600_000 });

function succeeds(scenario: Scenario): void {
  expect(play(scenario).violation).toBeNull();
}

test('figure 1: a new member that needs a snapshot costs the leader neither its place nor a write', () => {
  succeeds(overloadedByNewMember);
});

test('figure 2: a leader in the majority of a partition continues, and the isolated member causes no election later', () => {
  succeeds(leaderInTheMajority);
});

test('figure 3: an isolated leader is replaced, answers nothing, and follows when it is back', () => {
  succeeds(leaderIsolated);
});

test('figure 4: with a new voter on its side of a partition, the leader goes on', () => {
  succeeds(newVoterOnTheLeadersSide);
});

test('figure 4, better: with a learner instead, the leader goes on without needing it', () => {
  succeeds(learnerOnTheLeadersSide);
});

test('figure 5: with a new voter alone on the other side, the leader goes on', () => {
  succeeds(newVoterOnTheOtherSide);
});

test('figure 5, better: with a learner there, a voter may fail as well', () => {
  succeeds(learnerOnTheOtherSide);
});

test('figure 6: of four voters, two to two, nobody leads until the partition heals', () => {
  succeeds(votersTwoToTwo);
});

test('figure 6, better: with a learner, the side with two of three voters goes on', () => {
  succeeds(learnerTwoToTwo);
});

test('figure 7, better: after a partition a voter is refused and a learner added, and the leader goes on', () => {
  succeeds(partitionFirst);
});

test('figure 8, better: a cluster of one goes on alone until its second member is in sync', () => {
  succeeds(secondMember);
});

test('figure 9, better: a misconfigured add costs no quorum, is not promoted, and is removed', () => {
  succeeds(misconfiguredAdd);
});

test('figure 9, better: with one member down, a misconfigured voter is refused and a learner costs nothing', () => {
  succeeds(misconfiguredAddWithOneDown);
});

test('a learner is added: it learns everything, makes no quorum and never leads', () => {
  succeeds(learnerAdded);
});

test('a learner is promoted: it makes a quorum with the voter that is left', () => {
  succeeds(learnerPromoted);
});

test('a learner is promoted too early: it is refused for its lag, and promoted once it has caught up', () => {
  succeeds(learnerPromotedTooEarly);
});

test('a client asks a learner: writes and linearizable reads are refused, serializable reads are answered', () => {
  const { put, range, txn } = KVService.methods;
  const serializable = RangeRequest.create({ serializable: true });
  const linearizable = RangeRequest.create({});
  const write = TxnRequest.create({ success: [{ requestPut: PutRequest.create({}) }] });
  for (const method of [put, txn, LeaseService.methods.leaseGrant]) {
    expect(isServedByLearner(method, write, false)).toBe(false);
    expect(isServedByLearner(method, write, true)).toBe(false);
  }
  expect(isServedByLearner(range, linearizable, false)).toBe(false);
  expect(isServedByLearner(range, linearizable, true)).toBe(true);
  expect(isServedByLearner(range, serializable, false)).toBe(true);
  expect(isServedByLearner(MaintenanceService.methods.status, {}, false)).toBe(true);
});

test('a transfer of leadership to a learner is refused, and the leader goes on', () => {
  succeeds(transferToLearner);
});
