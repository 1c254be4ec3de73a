import { describe, expect, it } from 'vitest';
import { ConfChangeType, MessageType, StateType } from '../src/index.js';
import { sentBy, tell, ticksOf, wait } from './by-hand.js';
import { type Member, type MemberOptions, Network } from './network.js';

const { Heartbeat, PreVote, PreVoteResp, Vote, VoteResp } = MessageType;
const upToDate = { index: 10, logTerm: 1 };

/** One of five voters, in term 1, whose own election timeout is far away. */
function voter(id: number, options: MemberOptions = {}): Member {
  const member = Network.of([1, 2, 3, 4, 5], options).get(id);
  member.node.setRandomizedElectionTicks(1000);
  return member;
}

function followerOf1(id: number, options: MemberOptions = {}): Member {
  const member = voter(id, options);
  tell(member, Heartbeat, { from: 1, term: 2 });
  member.node.setRandomizedElectionTicks(1000);
  return member;
}

describe('a follower that has not voted in the term of its leader', () => {
  it.each([
    ['refuses a vote in that term', Vote, 2, VoteResp, true],
    ['refuses a pre-vote for that term', PreVote, 2, PreVoteResp, true],
    ['grants a pre-vote for the next term', PreVote, 3, PreVoteResp, false],
  ])('%s', (_, request, term, response, reject) => {
    const member = followerOf1(3);
    tell(member, request, { from: 2, term, ...upToDate });
    expect(sentBy(member, response)).toMatchObject([{ to: 2, reject }]);
  });

  it('with checkQuorum, ignores candidates for exactly an election timeout after the last heartbeat', () => {
    const member = followerOf1(3, { checkQuorum: true });
    wait(member, 9);
    tell(member, Vote, { from: 2, term: 3, ...upToDate });
    expect(sentBy(member, VoteResp)).toEqual([]);
    wait(member, 1);
    tell(member, Vote, { from: 2, term: 3, ...upToDate });
    expect(sentBy(member, VoteResp)).toMatchObject([{ to: 2, term: 3, reject: false }]);
  });
});

describe('a campaign', () => {
  it('is not won with pre-votes in place of votes', () => {
    const member = voter(1);
    member.node.campaign();
    for (const from of [2, 3, 4]) tell(member, PreVoteResp, { from, term: 2 });
    expect(member.node.state).toBe(StateType.Candidate);
    for (const from of [2, 3, 4]) tell(member, VoteResp, { from, term: 2 });
    expect(member.leads).toBe(true);
  });

  it('is not begun by a leader', () => {
    const leader = Network.of([1, 2, 3]).campaign(1);
    leader.node.campaign();
    expect(leader.node.status()).toMatchObject({ state: StateType.Leader, term: 2 });
  });

  it.each([
    ['the only entry to apply', 12],
    ['behind an ordinary entry', 11],
  ])('is dropped, not deferred, while a committed config change is %s', (_, applied) => {
    const network = Network.of([1, 2, 3], { maxCommittedBytesPerReady: 1 });
    network.campaign(1);
    network.propose(1, 'a');
    network.change(1, { type: ConfChangeType.RemoveNode, nodeId: 3 });
    const member = network.get(2);
    member.confState = { ...member.confState, voters: [1, 2, 3] };
    member.restart({ applied });
    member.node.campaign();
    member.node.campaign();
    expect(sentBy(member, Vote)).toEqual([]);
    member.node.entriesFetched();
    expect(member.node.status()).toMatchObject({ state: StateType.Follower, applied: 13 });
    member.node.campaign();
    expect(sentBy(member, Vote)).toMatchObject([{ to: 1, term: 3 }]);
  });

  it('continues after granting a pre-vote to a lower id, outside a crash failover', () => {
    const member = voter(3, { preVote: true });
    member.node.campaign();
    tell(member, PreVote, { from: 2, term: 2, ...upToDate });
    expect(sentBy(member, PreVoteResp)).toMatchObject([{ to: 2, reject: false }]);
    expect(member.node.state).toBe(StateType.PreCandidate);
  });
});

describe('staggered pre-votes, with a heartbeat every two ticks', () => {
  const options = { crashFailover: true, preVote: true, checkQuorum: true, heartbeatTicks: 2 };

  it.each([
    [2, [0, 2, 4, 6, 8, 10]],
    [3, [2, 4, 6, 8, 10]],
    [5, [6, 8, 10]],
  ])('after leader 1 crashes, member %i pre-votes at ticks %j', (id, ticks) => {
    const member = followerOf1(id, options);
    member.node.reportDisconnected(1);
    expect(ticksOf(member, PreVote, 14)).toEqual(ticks);
  });

  it.each([
    [1, [4, 6, 8, 10]],
    [3, [8, 10]],
  ])(
    'when a quorum connects, an existing leader gets two intervals, and member %i pre-votes at ticks %j',
    (id, ticks) => {
      const member = voter(id, options);
      member.node.reportQuorumConnected();
      expect(ticksOf(member, PreVote, 14)).toEqual(ticks);
    },
  );

  it('are not started by a member that knows a leader, or is already campaigning', () => {
    const candidate = voter(2, options);
    candidate.node.campaign();
    expect(sentBy(candidate, PreVote)).toHaveLength(4);
    for (const member of [followerOf1(2, options), candidate]) {
      member.node.reportQuorumConnected();
      expect(ticksOf(member, PreVote, 14)).toEqual([]);
    }
  });

  it('a member that yields to a lower id waits one extra heartbeat interval before it retries', () => {
    const member = followerOf1(3, options);
    member.node.reportDisconnected(1);
    expect(ticksOf(member, PreVote, 2)).toEqual([2]);
    tell(member, PreVote, { from: 2, term: 3, ...upToDate });
    expect(member.node.state).toBe(StateType.Follower);
    expect(ticksOf(member, PreVote, 6)).toEqual([4, 6]);
  });
});
