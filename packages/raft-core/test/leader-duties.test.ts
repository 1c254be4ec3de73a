import { describe, expect, it } from 'vitest';
import {
  ConfChangeType,
  EMPTY_CONF_STATE,
  EntryType,
  MessageType,
  type RaftOptions,
  RawNode,
  resolveOptions,
} from '../src/index.js';
import { bootstrappedLog } from '../src/testing/index.js';
import { sentBy, tell, ticksOf, wait } from './by-hand.js';
import { between, bytes, confChange, type MemberOptions, Network } from './network.js';

const { App, AppResp, Heartbeat, Prop, TimeoutNow, TransferLeader } = MessageType;
const draft = { term: 0, index: 0, type: EntryType.Normal, data: bytes('a') };
const removal = (id: number) => confChange([{ type: ConfChangeType.RemoveNode, nodeId: id }]);

/** Led by 1 in term 2; every log ends at 11. */
function led(options: MemberOptions = {}, voters: readonly number[] = [1, 2, 3]): Network {
  const network = Network.of(voters, options);
  network.campaign(1);
  return network;
}

describe('a forwarded proposal', () => {
  it.each([
    [true, 2],
    [false, 0],
  ])('with proposalTerms %s carries logTerm %i, and is appended in order', (proposalTerms, logTerm) => {
    const network = led({ proposalTerms });
    network.propose(2, 'a', 'b');
    expect(network.sent.filter(between(Prop, 2, 1))).toMatchObject([{ logTerm }]);
    expect(network.get(1).log.entries(12, 14, 1000)).toMatchObject([{ index: 12 }, { index: 13 }]);
  });

  it.each([
    ['of this term is accepted', { logTerm: 2, entries: [draft] }, { ok: true }, 12],
    ['of another term is refused', { logTerm: 1, entries: [draft] }, { ok: false, reason: 'stale-proposal' }, 11],
    ['without entries is refused', {}, { ok: false, reason: 'empty-proposal' }, 11],
  ])('%s', (_, fields, result, lastIndex) => {
    const leader = led({ proposalTerms: true }).get(1);
    expect(tell(leader, Prop, { from: 2, ...fields })).toEqual(result);
    expect(leader.node.lastIndex).toBe(lastIndex);
  });

  it('is refused by a member that knows no leader', () => {
    const member = Network.of([1, 2, 3]).get(1);
    expect(tell(member, Prop, { from: 2, entries: [draft] })).toEqual({ ok: false, reason: 'no-leader' });
  });
});

describe('a leader', () => {
  it('sends heartbeats once in an interval', () => {
    expect(ticksOf(led({ heartbeatTicks: 3 }).get(1), Heartbeat, 9)).toEqual([3, 6, 9]);
  });

  it('refuses reads beyond its limit, and says why', () => {
    const { node } = led({ maxPendingReads: 1 }).get(1);
    expect([node.readIndex(1), node.readIndex(2)]).toEqual([{ ok: true }, { ok: false, reason: 'read-limit' }]);
  });

  it('advances and broadcasts the commit index as soon as a removal shrinks the quorum', () => {
    const network = led({}, [1, 2, 3, 4]);
    network.isolate(3, 4);
    network.propose(1, 'a');
    expect(network.get(1).node.commitIndex).toBe(11);
    network.get(1).node.applyConfChange(removal(4));
    network.settle();
    expect([1, 2].map((id) => network.get(id).node.commitIndex)).toEqual([12, 12]);
  });

  it('sends no empty appends for a change that commits nothing', () => {
    const leader = led().get(1);
    leader.node.applyConfChange(removal(3));
    expect(sentBy(leader, App)).toEqual([]);
  });

  it('throws if the host applies the removal of the last voter', () => {
    const { node } = led({}, [1]).get(1);
    expect(() => node.applyConfChange(removal(1))).toThrow('change of 1 of 1 members');
  });

  it('is the only member that reports the progress of members', () => {
    const network = led();
    expect([1, 2].map((id) => network.get(id).node.status().progress.length)).toEqual([3, 0]);
  });
});

describe('a request to transfer leadership', () => {
  it('does not prolong a running transfer to the same target', () => {
    const leader = led().get(1);
    leader.node.transferLeadership(2);
    wait(leader, 9);
    leader.node.transferLeadership(2);
    expect(sentBy(leader, TimeoutNow)).toHaveLength(1);
    wait(leader, 1);
    expect(leader.node.leadTransferee).toBe(0);
  });

  it('is passed on by a follower that knows a leader, and dropped by one that does not', () => {
    const member = led().get(2);
    tell(member, TransferLeader, { from: 3, term: 2 });
    expect(sentBy(member, TransferLeader)).toMatchObject([{ from: 3, to: 1 }]);
    member.node.forgetLeader();
    member.node.transferLeadership(3);
    expect(sentBy(member, TransferLeader)).toEqual([]);
  });

  it('is ignored if the target is not a member', () => {
    const leader = led().get(1);
    expect(tell(leader, TransferLeader, { from: 9, term: 2 })).toEqual({ ok: true });
    expect(leader.node.leadTransferee).toBe(0);
  });
});

describe('a leader with a stalled disk', () => {
  const options = { stalledLeaderHandover: true };

  it('transfers leadership to the voter with the longest log', () => {
    const network = led(options);
    network.lose = between(AppResp, 2, 1);
    network.propose(1, 'a');
    network.get(1).node.reportSlowDisk(10);
    expect(network.get(1).node.leadTransferee).toBe(3);
  });

  it('passes over a voter that was unreachable', () => {
    const { node } = led(options).get(1);
    node.reportUnreachable(2);
    node.reportSlowDisk(10);
    expect(node.leadTransferee).toBe(3);
  });

  it('skips a voter that is only in the outgoing configuration', () => {
    const network = Network.of([1, 3], options, { votersOutgoing: [1, 2, 3] });
    const { node } = network.campaign(1);
    node.reportSlowDisk(10);
    expect(node.leadTransferee).toBe(3);
  });

  it('leaves a running transfer alone', () => {
    const { node } = led(options).get(1);
    node.transferLeadership(3);
    node.reportSlowDisk(10);
    expect(node.leadTransferee).toBe(3);
  });
});

describe('at its start, a member', () => {
  const start = (options: Partial<RaftOptions> = {}, drawn = 0): RawNode => {
    const storage = bootstrappedLog({ ...EMPTY_CONF_STATE, voters: [10, 1, 2] }, 5, 1);
    return new RawNode({ storage, random: () => drawn }, { id: 1, ...options });
  };

  it('sorts the stored voters, and reports passesOnInTerm as false', () => {
    const node = start({ proposalTerms: true });
    expect(node.status().confState.voters).toEqual([1, 2, 10]);
    expect(node.passesOnInTerm).toBe(false);
  });

  it('refuses a log that ends before what was applied, and a negative random number', () => {
    expect(() => start({ applied: 6 })).toThrow('applied 6 is beyond the last entry, 5; was the log lost?');
    expect(() => start({}, -1)).toThrow('random gave -1');
  });

  it('refuses an unknown kind of reads', () => {
    const readOnly = 'fast' as 'safe';
    expect(() => start({ readOnly })).toThrow('readOnly is fast; it must be safe or lease-based');
  });

  it('may recover without ever having acknowledged anything', () => {
    const recovering = { highWaterIndex: 0, highWaterTerm: 0, voteProven: true };
    expect(resolveOptions({ id: 1, replicationSessions: true, recovering }).recovering).toEqual(recovering);
  });
});
