import { describe, expect, it } from 'vitest';
import { EMPTY_CONF_STATE, EntryType, Message, MessageType, type Snapshot } from '../src/index.js';
import { bytes, isLocalWork, type Member, type MemberOptions, Network } from './network.js';

/** A message to member 2 from its leader in term 2. */
function fromLeader(type: MessageType, fields: Partial<Message>): Message {
  return Object.assign(new Message(type, 2, 1, 2), fields);
}

function snapshot(index: number, voters = [1, 2, 3]): Snapshot {
  return { index, term: 2, confState: { ...EMPTY_CONF_STATE, voters }, data: bytes('') };
}

/** Member 2 with entries up to 13, committed and applied up to 10. */
function follower(options: MemberOptions = {}): Member {
  const member = Network.of([1, 2, 3]).get(2);
  member.log.append([11, 12, 13].map((index) => ({ index, term: 2, type: EntryType.Normal, data: bytes('x') })));
  member.log.hardState = { term: 2, vote: 0, commit: 10 };
  member.restart(options);
  return member;
}

describe('a follower that is sent a snapshot', () => {
  it.each([
    ['refuses an old one', snapshot(9), false, 10, 13],
    ['refuses one at its commit index', snapshot(10), false, 10, 13],
    ['refuses one of which it is no member', snapshot(20, [1, 3]), false, 10, 13],
    ['ignores a message that lacks it', null, false, 10, 13],
    ['only commits if it has its last entry', snapshot(12), false, 12, 13],
    ['replaces its log by a newer one', snapshot(20), true, 20, 20],
  ])('%s', (_, sent, pending, commit, last) => {
    const member = follower();
    const { node } = member;
    node.step(fromLeader(MessageType.Snap, { snapshot: sent }));
    expect([node.snapshotPending, node.commitIndex, node.lastIndex]).toEqual([pending, commit, last]);
    expect(member.handleReady()).toMatchObject([{ type: MessageType.AppResp, index: commit, reject: false }]);
    expect([node.snapshotPending, node.hasReady()]).toEqual([false, false]);
  });

  it('hands it out once, and answers only when it is written', () => {
    const { node } = follower({ asyncStorageWrites: true });
    node.step(fromLeader(MessageType.Snap, { snapshot: snapshot(20) }));
    expect(node.ready().messages).toMatchObject([
      {
        type: MessageType.StorageAppend,
        snapshot: snapshot(20),
        responses: [
          { type: MessageType.AppResp, index: 20 },
          { type: MessageType.StorageAppendResp, index: 0 },
        ],
      },
    ]);
    expect([node.hasReady(), node.ready().snapshot, node.snapshotPending]).toEqual([false, null, true]);
  });
});

describe('a follower that is still applying entries', () => {
  function applying(): { member: Member; commit: (index: number) => Message[] } {
    const member = follower({ asyncStorageWrites: true });
    const commit = (index: number): Message[] => {
      member.node.step(fromLeader(MessageType.Heartbeat, { commit: index }));
      const work = member.node.ready().messages.filter(({ type }) => type === MessageType.StorageApply);
      return work.flatMap(({ responses }) => responses);
    };
    return { member, commit };
  }

  it('defers a snapshot until they are applied, gets no more meanwhile, and continues after the snapshot', () => {
    const { member, commit } = applying();
    const { node } = member;
    const done = [...commit(11), ...commit(12)];
    node.step(fromLeader(MessageType.Snap, { snapshot: snapshot(20) }));
    expect(node.snapshotPending).toBe(true);
    expect(commit(13)).toEqual([]);
    const lastIndexes = done.map((answer) => {
      node.step(answer);
      return node.lastIndex;
    });
    expect(lastIndexes).toEqual([13, 20]);

    const entries = [{ index: 21, term: 2, type: EntryType.Normal, data: bytes('y') }];
    node.step(fromLeader(MessageType.App, { index: 20, logTerm: 2, entries, commit: 21 }));
    const ready = node.ready();
    member.persist(ready);
    for (const answer of ready.messages.flatMap(({ responses }) => responses)) if (answer.to === 2) node.step(answer);
    expect(node.ready().committedEntries).toEqual(entries);
  });

  it.each([snapshot(11), null])('does not defer a snapshot that has nothing new (%#)', (sent) => {
    const { member, commit } = applying();
    commit(11);
    member.node.step(fromLeader(MessageType.Snap, { snapshot: sent }));
    expect(member.node.snapshotPending).toBe(false);
  });
});

describe('a follower', () => {
  it('answers an append below its commit index with the commit index', () => {
    const member = follower();
    member.node.step(fromLeader(MessageType.App, { index: 5, logTerm: 1 }));
    expect(member.handleReady()).toMatchObject([{ type: MessageType.AppResp, index: 10, reject: false }]);
  });

  it('queues an answer behind earlier writes even if there is nothing to write', () => {
    const { node } = follower({ asyncStorageWrites: true });
    node.step(fromLeader(MessageType.App, { index: 13, logTerm: 2 }));
    const { messages } = node.ready();
    expect(messages.map(isLocalWork)).toEqual([true]);
    expect(messages[0]?.responses).toMatchObject([{ type: MessageType.AppResp, index: 13 }]);
  });

  it.each([
    ['a new term', MessageType.Heartbeat, { term: 3 }, { term: 3, vote: 0, commit: 10 }, true],
    ['a vote in its term', MessageType.Vote, { index: 13, logTerm: 2 }, { term: 2, vote: 1, commit: 10 }, true],
    ['a commit index', MessageType.Heartbeat, { commit: 11 }, { term: 2, vote: 0, commit: 11 }, false],
  ])('stores %s, and syncs all but a commit index', (_, type, fields, hardState, mustSync) => {
    const { node } = follower();
    node.step(fromLeader(type, fields));
    expect(node.ready()).toMatchObject({ hardState, mustSync });
  });
});
