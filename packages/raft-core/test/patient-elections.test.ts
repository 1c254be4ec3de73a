import { expect, test } from 'vitest';
import { LOCAL_APPEND_THREAD, type Message, MessageType, resolveOptions, StateType } from '../src/index.js';
import { sentBy, tell, wait } from './by-hand.js';
import { type Member, Network } from './network.js';

const OPTIONS = { preVote: true, checkQuorum: true, patientElections: true };
const LOG_END = { index: 10, logTerm: 1 };
const LONGEST_TIMEOUT = 20;

/** A candidate of term 2 with only its own vote, which has timed out and asked about term 3. */
function lateCandidate(): Member {
  const member = Network.of([1, 2, 3], OPTIONS).get(1);
  member.node.campaign();
  tell(member, MessageType.PreVoteResp, { from: 2, term: 2 });
  expect(sentBy(member, MessageType.Vote)).toHaveLength(2);
  wait(member, LONGEST_TIMEOUT);
  expect(sentBy(member, MessageType.PreVote).map(({ term }) => term)).toEqual([3, 3]);
  return member;
}

/** A member whose writes complete only at `sync`. */
function onSlowDisk() {
  const member = Network.of([1, 2, 3], { ...OPTIONS, asyncStorageWrites: true }).get(2);
  const writes: Message[] = [];
  const sent = (): MessageType[] => {
    const { messages } = member.node.ready();
    writes.push(...messages.filter(({ to }) => to === LOCAL_APPEND_THREAD));
    return messages.filter(({ to }) => to !== LOCAL_APPEND_THREAD).map(({ type }) => type);
  };
  const sync = (): void => {
    for (const answer of writes.splice(0).flatMap(({ responses }) => responses)) {
      if (answer.to === member.id) member.node.step(answer);
    }
  };
  return { member, sent, sync };
}

test('a vote that arrives after the timeout still elects the candidate', () => {
  const member = lateCandidate();
  tell(member, MessageType.VoteResp, { from: 2, term: 2 });
  expect([member.leads, member.node.term]).toEqual([true, 2]);
});

test('a candidate whose votes were lost begins a new term when it wins the pre-vote', () => {
  const member = lateCandidate();
  tell(member, MessageType.PreVoteResp, { from: 2, term: 3 });
  expect([member.node.state, member.node.term]).toEqual([StateType.Candidate, 3]);
});

test('late answers to an earlier pre-vote do not end a campaign', () => {
  const member = lateCandidate();
  tell(member, MessageType.PreVoteResp, { from: 3, term: 2 });
  for (const from of [2, 3]) tell(member, MessageType.PreVoteResp, { from, term: 2, reject: true });
  expect([member.node.state, member.node.term]).toEqual([StateType.Candidate, 2]);
});

test('a pre-vote is granted and won without a write', () => {
  const { member, sent } = onSlowDisk();
  tell(member, MessageType.PreVote, { from: 3, term: 2, ...LOG_END });
  expect(sent()).toEqual([MessageType.PreVoteResp]);
  member.node.campaign();
  tell(member, MessageType.PreVoteResp, { from: 3, term: 2 });
  expect(member.node.state).toBe(StateType.Candidate);
});

test('a member neither campaigns nor grants a pre-vote until its vote is stored', () => {
  const { member, sent, sync } = onSlowDisk();
  const askAndWait = (): MessageType[] => {
    tell(member, MessageType.PreVote, { from: 3, term: 3, ...LOG_END });
    wait(member, LONGEST_TIMEOUT);
    return sent();
  };
  tell(member, MessageType.Vote, { from: 1, term: 2, ...LOG_END });
  expect(askAndWait()).toEqual([]);
  sync();
  expect(askAndWait()).toEqual([MessageType.PreVoteResp, MessageType.PreVote, MessageType.PreVote]);
});

test('a member whose vote is never stored still notices the loss of the elected leader', () => {
  const { member } = onSlowDisk();
  tell(member, MessageType.Vote, { from: 1, term: 2, ...LOG_END });
  tell(member, MessageType.Heartbeat, { from: 1, term: 2 });
  wait(member, LONGEST_TIMEOUT);
  expect(member.node.lead).toBe(0);
});

test('pre-votes that cross do not split the vote', () => {
  const network = Network.of([1, 2, 3], OPTIONS);
  network.isolate(3);
  network.get(2).node.campaign();
  expect(network.campaign(1).leads).toBe(true);
});

test('patient elections need pre-votes', () => {
  expect(() => resolveOptions({ id: 1, patientElections: true })).toThrow('patientElections is on; it needs preVote');
});
