import { describe, expect, it } from 'vitest';
import {
  ConfChangeTransition,
  ConfChangeType,
  EMPTY_CONF_STATE,
  Message,
  MessageType,
  StateType,
} from '../src/index.js';
import { bytes, Network } from './network.js';

const heartbeats = (network: Network): Message[] =>
  network.sent.filter(({ context, type }) => type === MessageType.Heartbeat && context !== 0);

describe('ReadIndex', () => {
  it('a leader answers once a quorum has confirmed its leadership', () => {
    const network = Network.of([1, 2, 3]);
    network.campaign(1);
    network.propose(1, 'a');
    expect(network.get(1).node.readIndex(77)).toEqual({ ok: true });
    network.flush();
    expect(network.get(1).readStates).toEqual([]);
    network.settle();
    expect(network.get(1).readStates).toEqual([{ index: 12, context: 77 }]);
  });

  it('followers and learners ask the leader', () => {
    const network = Network.of([1, 2, 3], {}, { learners: [4] });
    network.campaign(1);
    network.get(2).node.readIndex(5);
    network.get(4).node.readIndex(5);
    network.settle();
    expect(network.get(2).readStates).toEqual([{ index: 11, context: 5 }]);
    expect(network.get(4).readStates).toEqual([{ index: 11, context: 5 }]);
    expect(network.get(1).readStates).toEqual([]);
  });

  it('without a leader a read is refused', () => {
    const network = Network.of([1, 2, 3]);
    expect(network.get(1).node.readIndex(1)).toEqual({ ok: false, reason: 'no-leader' });
    network.get(1).node.campaign();
    expect(network.get(1).node.readIndex(1)).toEqual({ ok: false, reason: 'no-leader' });
  });

  it('the leader numbers the rounds, whatever numbers the requests have', () => {
    const network = Network.of([1, 2, 3]);
    network.campaign(1);
    network.get(2).node.readIndex(9);
    network.get(3).node.readIndex(9);
    network.settle();
    network.get(2).node.readIndex(9);
    network.settle();
    const numbers = [...new Set(heartbeats(network).map(({ context }) => context))];
    expect(numbers).toEqual([1, 2]);
    expect(network.get(2).readStates).toHaveLength(2);
    expect(network.get(3).readStates).toHaveLength(1);
  });

  it('requests of one turn share a round, and none joins a round that was sent', () => {
    const network = Network.of([1, 2, 3]);
    network.campaign(1);
    const { node } = network.get(1);
    node.readIndex(1);
    node.readIndex(2);
    network.flush();
    node.readIndex(3);
    // Answers to the first round arrive; the third request is newer than they are, and not part of it.
    const first = network.wire;
    network.wire = [];
    for (const message of first) network.deliver(message);
    for (const id of [2, 3]) for (const answer of network.get(id).handleReady()) node.step(answer);
    const ready = node.ready();
    expect(ready.readStates.map(({ context }) => context)).toEqual([1, 2]);
    node.advance();
    network.settle();
    expect(network.get(1).readStates.map(({ context }) => context)).toEqual([]);
  });

  it('the answer is no older than what was committed when the request came', () => {
    const network = Network.of([1, 2, 3]);
    network.campaign(1);
    network.get(1).node.readIndex(1);
    network.propose(1, 'a', 'b');
    const [state] = network.get(1).readStates;
    expect(state?.index).toBeGreaterThanOrEqual(11);
    network.get(1).node.readIndex(2);
    network.settle();
    expect(network.get(1).readStates[1]).toEqual({ index: 13, context: 2 });
  });

  it('waits until the leader has committed an entry of its own term', () => {
    const network = Network.of([1, 2, 3]);
    network.campaign(1);
    network.lose = ({ type }) => type === MessageType.AppResp;
    const leader = network.campaign(2);
    leader.node.readIndex(4);
    network.settle();
    network.tick(3, [2]);
    expect(leader.readStates).toEqual([]);
    network.heal();
    network.tick(1, [2]);
    expect(leader.readStates).toEqual([{ index: 12, context: 4 }]);
  });

  it('waits for a commit in its own term even if the leader is the only voter', () => {
    const network = Network.of([1]);
    const { node } = network.get(1);
    node.campaign();
    network.get(1).handleReady();
    expect(node.state).toBe(StateType.Leader);
    node.readIndex(1);
    // Its own entry is not durable: who knows what it had acknowledged before it crashed.
    const ready = node.ready();
    expect(ready.readStates).toEqual([]);
    network.get(1).persist(ready);
    network.get(1).apply(ready.committedEntries);
    node.advance();
    network.settle();
    expect(network.get(1).readStates).toEqual([{ index: 11, context: 1 }]);
  });

  it('a leader that was replaced without knowing it answers nothing', () => {
    const network = Network.of([1, 2, 3]);
    network.campaign(1);
    network.isolate(1);
    network.campaign(2);
    network.propose(2, 'new');
    network.get(1).node.readIndex(1);
    network.settle();
    network.tick(5, [1]);
    expect(network.get(1).leads).toBe(true);
    expect(network.get(1).readStates).toEqual([]);
    network.heal();
    network.tick(2);
    expect(network.get(1).readStates).toEqual([]);
    network.get(1).node.readIndex(2);
    network.settle();
    expect(network.get(1).readStates).toEqual([{ index: 13, context: 2 }]);
  });

  it('heartbeat responses from an earlier term as leader confirm no later read', () => {
    const network = Network.of([1, 2, 3]);
    network.campaign(1);
    network.get(1).node.readIndex(1);
    network.flush();
    const old = network.wire.filter(({ type }) => type === MessageType.Heartbeat);
    network.wire = [];
    network.campaign(2);
    network.campaign(1);
    expect(network.get(1).node.term).toBe(4);
    network.get(1).node.readIndex(2);
    network.flush();
    network.wire = old.map(({ context, from, to }) => {
      const answer = new Message(MessageType.HeartbeatResp, from, to, 2);
      answer.context = context;
      return answer;
    });
    const due = network.wire;
    network.wire = [];
    for (const message of due) network.deliver(message);
    network.flush();
    expect(network.get(1).readStates).toEqual([]);
  });

  it('a round whose heartbeats were lost is confirmed by the next beat', () => {
    const network = Network.of([1, 2, 3]);
    network.campaign(1);
    network.lose = ({ type }) => type === MessageType.Heartbeat;
    network.get(1).node.readIndex(1);
    network.settle();
    network.heal();
    expect(network.get(1).readStates).toEqual([]);
    network.tick(1, [1]);
    expect(network.get(1).readStates).toEqual([{ index: 11, context: 1 }]);
  });

  it('a request that was lost is asked again under a new number, and answered once', () => {
    const network = Network.of([1, 2, 3]);
    network.campaign(1);
    network.lose = ({ type }) => type === MessageType.ReadIndex;
    network.get(2).node.readIndex(1);
    network.settle();
    network.heal();
    network.get(2).node.readIndex(2);
    network.settle();
    expect(network.get(2).readStates).toEqual([{ index: 11, context: 2 }]);
  });

  it('needs both halves of a joint configuration', () => {
    const network = Network.of([1, 2, 3], {}, { votersOutgoing: [1, 4, 5] });
    network.campaign(1);
    network.isolate(4, 5);
    network.get(1).node.readIndex(1);
    network.settle();
    expect(network.get(1).readStates).toEqual([]);
    network.heal();
    network.tick(1, [1]);
    expect(network.get(1).readStates).toHaveLength(1);
  });

  it('holds no more requests than the limit', () => {
    const network = Network.of([1, 2, 3], { maxPendingReads: 2 });
    network.campaign(1);
    const { node } = network.get(1);
    expect([1, 2, 3].map((context) => node.readIndex(context).ok)).toEqual([true, true, false]);
    network.settle();
    expect(node.readIndex(4)).toEqual({ ok: true });
    network.settle();
    expect(network.get(1).readStates).toHaveLength(3);
  });

  it('reads that were pending when leadership was lost no longer count against the limit', () => {
    const network = Network.of([1, 2, 3], { maxPendingReads: 1 });
    network.campaign(1);
    network.isolate(1);
    network.get(1).node.readIndex(1);
    network.settle();
    network.campaign(2);
    network.heal();
    network.tick(2);
    network.campaign(1);
    expect(network.get(1).leads).toBe(true);
    expect(network.get(1).node.readIndex(2)).toEqual({ ok: true });
    network.settle();
    expect(network.get(1).readStates).toEqual([{ index: 13, context: 2 }]);
  });

  it('pending reads do not accumulate over many rounds', () => {
    const network = Network.of([1, 2, 3], { maxPendingReads: 3 });
    network.campaign(1);
    for (let context = 1; context <= 500; context++) {
      expect(network.get(1).node.readIndex(context)).toEqual({ ok: true });
      network.settle();
    }
    expect(network.get(1).readStates).toHaveLength(500);
  });
});

describe('reads under a lease', () => {
  const options = { readOnly: 'lease-based', checkQuorum: true } as const;

  it('are answered without a round', () => {
    const network = Network.of([1, 2, 3], options);
    network.campaign(1);
    network.sent = [];
    network.get(1).node.readIndex(1);
    network.flush();
    expect(network.get(1).readStates).toEqual([{ index: 11, context: 1 }]);
    expect(heartbeats(network)).toEqual([]);
  });

  it('need a round after TimeoutNow, whose receiver ignores the lease', () => {
    const network = Network.of([1, 2, 3], options);
    network.campaign(1);
    network.lose = ({ type }) => type === MessageType.TimeoutNow;
    network.get(1).node.transferLeadership(2);
    network.settle();
    network.get(1).node.readIndex(1);
    network.flush();
    expect(network.get(1).readStates).toEqual([]);
    network.settle();
    expect(network.get(1).readStates).toHaveLength(1);
  });

  it('forgetLeader has no effect', () => {
    const network = Network.of([1, 2, 3], options);
    network.campaign(1);
    network.get(2).node.forgetLeader();
    expect(network.get(2).node.lead).toBe(1);
  });
});

describe('a read after the configuration shrank', () => {
  it('is confirmed by the remaining voters', () => {
    const network = Network.of([1, 2]);
    network.campaign(1);
    const { node } = network.get(1);
    network.lose = ({ type }) => type === MessageType.Heartbeat || type === MessageType.HeartbeatResp;
    node.readIndex(1);
    network.settle();
    expect(network.get(1).readStates).toEqual([]);
    network.change(1, { type: 1, nodeId: 2 });
    expect(network.get(1).confState).toEqual({ ...EMPTY_CONF_STATE, voters: [1] });
    expect(network.get(1).readStates).toEqual([{ index: 11, context: 1 }]);
    node.propose([bytes('a')]);
  });
});

describe('with readTerms', () => {
  function led(voters: number[], learners: number[] = []): Network {
    const network = Network.of(voters, { readTerms: true, replicationSessions: true }, { learners });
    network.campaign(1);
    return network;
  }

  function read(network: Network, id: number): { indexes: number[]; hadRound: boolean } {
    network.get(id).node.readIndex(5);
    network.settle();
    return { indexes: network.get(id).readStates.map(({ index }) => index), hadRound: heartbeats(network).length > 0 };
  }

  it('the read of a follower among three needs no round', () => {
    expect(read(led([1, 2, 3]), 2)).toEqual({ indexes: [11], hadRound: false });
  });

  it('the read of a follower among four needs a round, and so does that of a learner', () => {
    expect(read(led([1, 2, 3, 4]), 2)).toEqual({ indexes: [11], hadRound: true });
    expect(read(led([1, 2, 3], [4]), 4)).toEqual({ indexes: [11], hadRound: true });
  });

  it.each([
    ['outgoing', [1, 2, 3, 4, 5], ConfChangeType.RemoveNode],
    ['incoming', [1, 2, 3], ConfChangeType.AddNode],
  ])('the read of a follower in a joint configuration needs a quorum of the %s voters', (_half, voters, type) => {
    const network = led(voters, type === ConfChangeType.AddNode ? [4, 5] : []);
    const changes = [4, 5].map((nodeId) => ({ type, nodeId }));
    network
      .get(1)
      .node.proposeConfChange({ transition: ConfChangeTransition.JointExplicit, changes, context: bytes('') });
    network.settle();
    network.isolate(3, 4, 5);
    expect(read(network, 2).indexes).toEqual([]);
    network.heal();
    network.tick(1, [1]);
    expect(network.get(2).readStates).toEqual([{ index: 12, context: 5 }]);
  });

  it('a recovering follower does not confirm the leader', () => {
    const network = led([1, 2, 3]);
    network.get(2).restart({ recovering: { highWaterIndex: 900, highWaterTerm: 2, voteProven: true } });
    network.lose = ({ to, type }) => to === 3 || (to === 1 && type !== MessageType.ReadIndex);
    network.tick(1, [1]);
    expect(network.get(2).node.lead).toBe(1);
    expect(read(network, 2).indexes).toEqual([]);
  });

  it('a deposed leader is not confirmed by a request of a later term, or by one that was passed on', () => {
    const network = led([1, 2, 3]);
    network.isolate(1);
    network.campaign(3);
    network.propose(3, 'newer');
    const later = new Message(MessageType.ReadIndex, 1, 2);
    later.logTerm = network.get(2).node.term;
    network.get(1).node.step(later);
    expect(
      network
        .get(1)
        .handleReady()
        .map(({ type }) => type),
    ).not.toContain(MessageType.ReadIndexResp);

    network.get(2).node.step(new Message(MessageType.ReadIndex, 2, 1));
    expect(network.get(2).handleReady()).toMatchObject([{ type: MessageType.ReadIndex, from: 1, logTerm: 0 }]);
  });

  it('a new leader first commits an entry of its term', () => {
    const network = Network.of([1, 2, 3], { readTerms: true });
    network.lose = ({ type }) => type === MessageType.AppResp;
    network.campaign(1);
    expect(read(network, 2).indexes).toEqual([]);
  });
});

describe('a roll call', () => {
  const answered = (network: Network, round: number): number[] =>
    network
      .get(1)
      .node.status()
      .progress.flatMap(({ id, answeredRound }) => (answeredRound >= round ? id : []));

  it('counts no answer to an earlier heartbeat, and outlasts a lost one', () => {
    const network = Network.of([1, 2, 3]);
    network.campaign(1);
    network.get(1).node.tick();
    network.flush();
    const earlier = network.wire.splice(0);
    const round = network.get(1).node.rollCall();
    network.isolate(3);
    network.settle();
    network.heal();
    for (const message of earlier) network.deliver(message);
    network.settle();
    expect(answered(network, round)).toEqual([2]);
    network.tick(1);
    network.settle();
    expect(answered(network, round)).toEqual([2, 3]);
  });

  it('confirms no later read', () => {
    const network = Network.of([1, 2, 3]);
    network.campaign(1);
    network.get(1).node.rollCall();
    network.flush();
    const earlier = network.wire.splice(0);
    network.get(1).node.readIndex(7);
    network.flush();
    network.wire = earlier;
    network.settle();
    expect(network.get(1).readStates).toEqual([]);
  });
});
