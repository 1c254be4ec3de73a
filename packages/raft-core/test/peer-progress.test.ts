import { describe, expect, it } from 'vitest';
import { Message, MessageType, NO_LIMIT, type ProgressStatus, type RawNode } from '../src/index.js';
import { Inflights } from '../src/inflights.js';
import { Progress } from '../src/progress.js';
import { between, bytes, type Member, type MemberOptions, Network } from './network.js';

/** Member 1 leads in term 2 and has entries up to 14. Member 3 is cut off and has them up to 11. */
function lagging(options: MemberOptions = {}): { network: Network; leader: Member } {
  const network = Network.of([1, 2, 3], options);
  const leader = network.campaign(1);
  network.isolate(3);
  network.propose(1, 'a', 'b', 'c');
  return { network, leader };
}

function third(leader: Member): ProgressStatus | undefined {
  return leader.node.status().progress[2];
}

/** Steps an answer of member 3, and returns what the leader then sends. */
function answer(leader: Member, type: MessageType, fields: Partial<Message> = {}): readonly Message[] {
  leader.node.step(Object.assign(new Message(type, 1, 3, 2), fields));
  return leader.handleReady();
}

describe('a leader that has sent a snapshot', () => {
  function sending(): Member {
    const { leader } = lagging();
    leader.log.compact(13);
    leader.node.reportUnreachable(3);
    expect(answer(leader, MessageType.HeartbeatResp)).toMatchObject([{ type: MessageType.Snap }]);
    return leader;
  }

  it.each([
    ['finished', 15],
    ['failed', 12],
  ] as const)('and is told that the transfer %s, pauses and then probes at %i', (outcome, next) => {
    const leader = sending();
    leader.node.reportSnapshot(3, outcome);
    expect(third(leader)).toMatchObject({ state: 'probe', next, paused: true, pendingSnapshot: 0 });
  });

  it('keeps waiting for it if the member is unreachable', () => {
    const leader = sending();
    leader.node.reportUnreachable(3);
    expect(third(leader)).toMatchObject({ state: 'snapshot', next: 15, pendingSnapshot: 14 });
  });

  it.each([
    [12, 'snapshot'],
    [13, 'replicate'],
  ])('with a log that begins at 14, on an acknowledgement of %i, moves the member to %s', (index, state) => {
    const leader = sending();
    answer(leader, MessageType.AppResp, { index });
    expect(third(leader)).toMatchObject({ state, match: index });
  });
});

describe('a leader', () => {
  it('sends no snapshot to a member that has been silent', () => {
    const { leader, network } = lagging({ checkQuorum: true });
    network.tick(10, [1]);
    leader.log.compact(14);
    leader.node.reportUnreachable(3);
    network.propose(1, 'd');
    expect(network.sent.filter(between(MessageType.Snap, 1, 3))).toEqual([]);
    expect(answer(leader, MessageType.HeartbeatResp)).toMatchObject([{ type: MessageType.Snap }]);
  });

  it.each([
    [10, 'probe'],
    [11, 'replicate'],
  ])('that probes a member with match 11, on an acknowledgement of %i, moves it to %s', (index, state) => {
    const { leader } = lagging();
    leader.node.reportUnreachable(3);
    answer(leader, MessageType.AppResp, { index });
    expect(third(leader)).toMatchObject({ state, match: 11 });
  });

  it('ignores a late refusal of what the member has acknowledged since', () => {
    const { leader } = lagging();
    expect(answer(leader, MessageType.AppResp, { index: 11, reject: true, rejectHint: 10 })).toEqual([]);
    expect(third(leader)).toMatchObject({ state: 'replicate', next: 15 });
  });

  it.each([
    [2, 13],
    [1, 10],
    [0, 13],
  ])('answers a rejection with hint 13 and logTerm %i by probing after index %i', (logTerm, index) => {
    const { leader } = lagging();
    leader.node.reportRecovering(3);
    leader.handleReady();
    const sent = answer(leader, MessageType.AppResp, { index: 14, reject: true, rejectHint: 13, logTerm });
    expect(sent).toMatchObject([{ type: MessageType.App, index }]);
  });

  it('hands over only when the successor has the whole log', () => {
    const { leader } = lagging();
    leader.node.transferLeadership(3);
    const handsOver = (index: number): boolean =>
      answer(leader, MessageType.AppResp, { index }).some(between(MessageType.TimeoutNow, 1, 3));
    expect([handsOver(13), handsOver(14)]).toEqual([false, true]);
  });

  it.each<[string, (node: RawNode) => void]>([
    ['an unreachable stranger', (node) => node.reportUnreachable(9)],
    ['a recovering stranger', (node) => node.reportRecovering(9)],
    ['a snapshot to a stranger', (node) => node.reportSnapshot(9, 'failed')],
    ['an allowance for a stranger', (node) => node.allowCatchUp(9, 100)],
    ['a snapshot that is not on its way', (node) => node.reportSnapshot(3, 'failed')],
    ['its own recovery', (node) => node.reportRecovering(1)],
    ['a call to forget the leader', (node) => node.forgetLeader()],
  ])('ignores %s', (_, report) => {
    const { node } = lagging().leader;
    const before = node.status();
    report(node);
    expect([node.status(), node.hasReady()]).toEqual([before, false]);
  });

  it('fills the limit of uncommitted bytes exactly, and frees only what is applied', () => {
    const { leader, network } = lagging({ maxUncommittedBytes: 4 });
    network.isolate(1);
    const accepts = (text: string): boolean => network.propose(1, text).ok;
    expect(['d', 'efg', 'h'].map(accepts)).toEqual([true, true, false]);
    answer(leader, MessageType.AppResp, { index: 15 });
    expect(leader.node.propose([bytes('hi')])).toEqual({ ok: false, reason: 'uncommitted-limit' });
    expect(accepts('h')).toBe(true);
  });
});

describe('the progress of a member that is probed at 20 with match 10', () => {
  function probed(): Progress {
    const progress = new Progress(2, 20, true, 0, 8, NO_LIMIT, 100);
    progress.maybeUpdate(10);
    return progress;
  }

  it.each([
    [19, 15, true, 16],
    [19, 3, true, 11],
    [18, 15, false, 20],
  ])('on a rejection at %i with hint %i, maybeDecrement returns %s and next is %i', (rejected, hint, taken, next) => {
    const progress = probed();
    expect([progress.maybeDecrement(rejected, hint), progress.next]).toEqual([taken, next]);
  });

  it('learns nothing from acknowledgements up to 10', () => {
    const progress = probed();
    expect([progress.maybeUpdate(9), progress.maybeUpdate(10), progress.match]).toEqual([false, false, 10]);
  });

  it('allows a commit index update only if entries beyond the last sent commit index were sent', () => {
    const progress = probed();
    progress.sentHeartbeat(18);
    expect([progress.canBumpCommit(18), progress.canBumpCommit(25)]).toEqual([false, true]);
    progress.sentHeartbeat(19);
    expect(progress.canBumpCommit(25)).toBe(false);
  });

  it.each([
    [50, 50],
    [51, 0],
  ])('after sending %i of 100 allowed catch-up bytes has %i left', (sent, left) => {
    const progress = probed();
    progress.sentCatchUp(sent);
    expect(progress.catchUpBytes).toBe(left);
  });
});

describe('a window of appends', () => {
  it('keeps its messages in order as it grows, and is full at exactly its limit of bytes', () => {
    const window = new Inflights(256, 950);
    for (let index = 1; index <= 100; index++) {
      window.add(index, 10);
      if (index === 10) window.freeTo(5);
    }
    expect(window.full()).toBe(true);
    for (let index = 6; index <= 100; index++) {
      window.freeTo(index);
      expect([window.count, window.bytes]).toEqual([100 - index, (100 - index) * 10]);
    }
  });
});
