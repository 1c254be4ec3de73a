import { describe, expect, it } from 'vitest';
import { EntryType, MessageType } from '../src/index.js';
import { sentBy, tell, ticksOf, wait } from './by-hand.js';
import { bytes, type Member, Network } from './network.js';

const { App, Heartbeat, ReadIndexResp, Recovering, Snap, SnapshotRequest } = MessageType;
const options = { replicationSessions: true, heartbeatTicks: 2 };
const leader = { from: 1, term: 2 };

/** Member 2, with a log that ends at 10, which is all that it ever acknowledged. */
function recovering(voters: readonly number[] = [1, 2, 3]): Member {
  const member = Network.of(voters, options).get(2);
  member.restart({ recovering: { highWaterIndex: 10, highWaterTerm: 1, voteProven: true } });
  return member;
}

function confirmedAt(index: number): Member {
  const member = recovering();
  tell(member, Heartbeat, leader);
  wait(member, 2);
  for (const { context } of sentBy(member, Recovering)) tell(member, ReadIndexResp, { ...leader, context, index });
  expect(member.node.recovery?.confirmed).toBe(index);
  return member;
}

describe('a recovering member reports', () => {
  it('to its leader at every heartbeat interval', () => {
    const member = recovering();
    tell(member, Heartbeat, leader);
    expect(ticksOf(member, Recovering, 7)).toEqual([2, 4, 6]);
  });

  it('without a leader, only after an election timeout', () => {
    expect(ticksOf(recovering(), Recovering, 14)).toEqual([10, 12, 14]);
  });

  it('nothing once a quorum has confirmed a commit index, as long as heartbeats arrive', () => {
    const member = confirmedAt(12);
    for (let i = 0; i < 3; i++) {
      tell(member, Heartbeat, leader);
      expect(ticksOf(member, Recovering, 8)).toEqual([]);
    }
    expect(member.readStates).toEqual([]);
  });
});

describe('a recovering member has refetched', () => {
  const entries = [11, 12].map((index) => ({ index, term: 2, type: EntryType.Normal, data: bytes('a') }));
  const append = { ...leader, index: 10, logTerm: 1, entries };

  it('only when it knows the confirmed index to be committed', () => {
    const member = confirmedAt(12);
    tell(member, App, { ...append, commit: 11 });
    member.handleReady();
    expect(member.node.recovery?.refetched).toBe(false);
    tell(member, Heartbeat, { ...leader, commit: 12 });
    expect(member.node.recovery?.refetched).toBe(true);
  });

  it.each([
    ['entries are', App],
    ['snapshot is', Snap],
  ])('only when the %s durable', (_, type) => {
    const member = confirmedAt(12);
    const snapshot = { ...member.snapshot(), index: 12, term: 2 };
    tell(member, type, type === App ? { ...append, commit: 12 } : { ...leader, snapshot });
    expect(member.node.recovery?.refetched).toBe(false);
    member.handleReady();
    expect(member.node.recovery?.refetched).toBe(true);
  });
});

describe('the status of a recovery', () => {
  it('names another recovering voter for an election timeout after its report', () => {
    const member = recovering();
    wait(member, 3);
    tell(member, Recovering, { from: 3, recovery: 7, context: 7 });
    wait(member, 10);
    expect(member.node.recovery?.others).toEqual([3]);
    wait(member, 1);
    expect(member.node.recovery?.others).toEqual([]);
  });

  it('is stuck after two election timeouts without a leader, if the other voters are not a quorum', () => {
    const member = recovering([1, 2]);
    wait(member, 5);
    tell(member, Heartbeat, leader);
    wait(member, 19);
    expect(member.node.recovery?.stuck).toBe(false);
    wait(member, 1);
    expect(member.node.recovery?.stuck).toBe(true);
  });

  it.each([
    ['PreVote', false],
    ['Vote', false],
    ['App', false],
    ['Heartbeat', false],
    ['Snap', false],
    ['ReadIndex', true],
  ] as const)('trusts its configuration unless a non-member acts as a voter: after %s, stuck is %s', (type, stuck) => {
    const member = recovering([1, 2]);
    const snapshot = type === 'Snap' ? member.snapshot() : null;
    tell(member, MessageType[type], { from: 9, term: 2, index: 11, snapshot });
    wait(member, 20);
    expect(member.node.recovery?.stuck).toBe(stuck);
  });

  it.each(['PreVote', 'Vote'] as const)(
    'is stuck despite the %s of a removed member, whose log is not ahead',
    (type) => {
      const member = recovering([1, 2]);
      tell(member, MessageType[type], { from: 9, term: 2, index: 10, logTerm: 1 });
      wait(member, 20);
      expect(member.node.recovery?.stuck).toBe(true);
    },
  );
});

describe('a snapshot for a lost state', () => {
  it('is asked for in the next tick, and then once in a heartbeat interval', () => {
    const member = Network.of([1, 2, 3], options).get(2);
    member.restart({ stateLost: true, applied: 0 });
    tell(member, Heartbeat, leader);
    expect(ticksOf(member, SnapshotRequest, 7)).toEqual([1, 3, 5, 7]);
  });

  it('is sent as soon as it is available, even if it ends just before the log begins', () => {
    const member = Network.of([1, 2, 3], options).campaign(1);
    const ask = (): number => {
      tell(member, SnapshotRequest, { from: 2, index: 11 });
      return sentBy(member, Snap).length;
    };
    member.log.snapshotSource = () => 'unavailable';
    expect(ask()).toBe(0);
    member.log.snapshotSource = () => member.snapshot();
    expect(ask()).toBe(1);
  });

  it('is not sent while a snapshot for the log is on its way', () => {
    const network = Network.of([1, 2, 3], options);
    network.isolate(2);
    const member = network.campaign(1);
    member.log.compact(11);
    tell(member, MessageType.HeartbeatResp, { from: 2, term: 2 });
    expect(sentBy(member, Snap)).toHaveLength(1);
    tell(member, SnapshotRequest, { from: 2, index: 10 });
    expect(sentBy(member, Snap)).toEqual([]);
  });
});
