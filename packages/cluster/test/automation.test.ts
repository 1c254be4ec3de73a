import { EMPTY_CONF_STATE } from '@understudy/raft-core';
import { type PeerProgress, RaftNodeError, type RaftNodeStatus } from '@understudy/raft-node';
import { describe, expect, it, vi } from 'vitest';
import { startAutomation } from '../src/ladder/automation.js';
import { CurrentPolicy } from '../src/ladder/current-policy.js';
import { followOwnMark } from '../src/ladder/leave-mark.js';

import { PolicyChanges } from '../src/ladder/policy-changes.js';
import { replicasOf } from '../src/ladder/replica-set.js';
import { faultNumber } from '../src/member/health/faults.js';
import { Registrar } from '../src/registry/registrar.js';
import { outcomeAfter, pass } from './fake-clock.js';
import { standbyReport } from './fixtures.js';
import { PROTOCOL, recordOf, type Script, scriptedMember } from './scripted-member.js';

const CALL = { timeoutMs: undefined };
const DOWN = { answeredMs: 1001 };
const JOINING = { learners: [recordOf(4, { promotion: 'join' })] };
const JOINT = { ...EMPTY_CONF_STATE, voters: [1, 2], votersOutgoing: [1, 3] };

async function lead(script?: Script, forMs = 1000) {
  const scripted = await scriptedMember(script);
  const { member } = scripted;
  const policy = new CurrentPolicy(member);
  const standbys = new Registrar(member, () => policy.policy);
  const automation = startAutomation({ member, policy, standbys });
  await pass(forMs);
  return { ...scripted, ...automation, standbys };
}

type Leader = Awaited<ReturnType<typeof lead>>;
type Step = (leader: Leader) => unknown;

const peersAre =
  (peers: Leader['node']['peers']): Step =>
  ({ node }) =>
    Object.assign(node.peers, peers);
const pause: Step = ({ changes }) => changes.setPolicy(['paused=true'], null, CALL);
const leave = ({ departures }: Leader, id: number, stops = false) =>
  departures.leave({ id, timeoutMs: 20_000, stops }, CALL);

describe("the leader's view", () => {
  it.each<[Partial<PeerProgress>, object]>([
    [{ answeredMs: 1000 }, { answers: true, fault: null, started: true, role: 'voter', pinned: false, lost: false }],
    [DOWN, { answers: false }],
    [{ answeredMs: null }, { answers: false }],
    [{ fault: faultNumber('vote-lost') }, { answers: false, fault: 'vote-lost' }],
    [{ fault: 99 }, { answers: false, fault: 'disk-failed' }],
    [{ ...DOWN, fault: faultNumber('disk-full') }, { fault: null }],
    [
      { recovering: true, state: 'probe', match: 7 },
      { recovering: true, replication: 'probe', match: 7 },
    ],
    [{ peakBehindMs: 1500 }, { slowByMs: 1500 }],
  ])('shows a voter with %o as %o', async (progress, expected) => {
    const { node, executor } = await lead();
    node.peers = { 2: progress };
    expect(executor.view().members[1]).toMatchObject(expected);
  });

  it.each<[string, Partial<PeerProgress>, Partial<RaftNodeStatus>, object]>([
    ['a quorum answers', {}, {}, { leadershipConfirmed: true, configInFlight: false }],
    ['the quorum includes a full disk', { fault: faultNumber('disk-full') }, {}, { leadershipConfirmed: true }],
    ['no quorum answers', DOWN, {}, { leadershipConfirmed: false }],
    ['leadership is being transferred', {}, { transferee: 2 }, { leadershipConfirmed: false }],
    ['another member leads', {}, { leader: 2 }, { leadershipConfirmed: false }],
    [
      'the outgoing voters lack a quorum',
      {},
      { confState: JOINT },
      { leadershipConfirmed: false, configInFlight: true },
    ],
    ['nothing is committed in this term', {}, { committedInTerm: false }, { committedInTerm: false }],
  ])('shows that %s', async (_, second, own, expected) => {
    const { node, executor } = await lead();
    Object.assign(node, { own, peers: { 2: second, 3: DOWN } });
    expect(executor.view()).toMatchObject(expected);
  });

  it('counts a reader without a vote as healthy, and dates removals by their age', async () => {
    const { node, state, executor } = await lead({ learners: [recordOf(4, { reader: true })] });
    node.peers = { 4: { fault: faultNumber('vote-lost') } };
    state.ladder.recordRemoval({ atMs: Date.now() - 400, memberIds: [9] });
    expect(executor.view().members[3]).toMatchObject({ role: 'reader', answers: true });
    expect(executor.view().removals).toEqual([{ atMs: performance.now() - 400, memberIds: [9] }]);
  });
});

describe('the executor', () => {
  const atBarrier =
    (step: Step): Step =>
    (leader) => {
      leader.node.readBarrier = async () => void (await step(leader));
    };
  const suspend: Step = ({ executor }) => void executor.suspendDuring(() => new Promise(() => undefined));

  it.each<[string, Step, boolean]>([
    ['promotes a learner that stays in sync', () => undefined, true],
    [
      'continues after a failed command',
      ({ executor }) => executor.suspendDuring(() => Promise.reject()).catch(String),
      true,
    ],
    [
      'continues after an error of its own',
      ({ standbys }) => vi.spyOn(standbys, 'views').mockReturnValueOnce(null as never),
      true,
    ],
    ['does nothing after it has stopped', ({ executor }) => executor.stop(), false],
    ['does nothing on a follower', ({ node }) => node.elect(2), false],
    ['does nothing while it is paused', pause, false],
    ["does nothing during an operator's command", suspend, false],
    ['notices a command that began after the plan', atBarrier(suspend), false],
    ['notices a pause that began after the plan', atBarrier(pause), false],
    ['notices a learner that fell behind after the plan', atBarrier(peersAre({ 4: { match: 1 } })), false],
  ])('%s', async (_, step, isPromoted) => {
    const leader = await lead(JOINING, 0);
    await step(leader);
    await pass(6000);
    expect(leader.state.confState.voters.includes(4)).toBe(isPromoted);
  });

  it('observes the members anew in each term', async () => {
    const { node, executor } = await lead();
    node.elect(1);
    await pass(1000);
    expect(executor.view().members[1]?.track.answersSinceMs).toBeGreaterThan(1000);
  });

  it.each([
    ['runs one action at a time', () => new Promise<void>(() => undefined), 1],
    ['retries a failed action once a second', () => Promise.reject(new Error('lost')), 3],
  ])('%s', async (_, outcome, attempts) => {
    const { node, executor } = await lead(JOINING, 0);
    const change = vi.spyOn(node, 'changeMembership').mockImplementation(outcome);
    setInterval(() => executor.poke(), 100);
    await pass(3000);
    expect(change).toHaveBeenCalledTimes(attempts);
  });

  it('records an outage, replaces the voter by a standby after failoverAfter, and removes it after removeDelay', async () => {
    const { node, state, standbys } = await lead({
      policy: { activeSize: 3, stabilizationTimeMs: 0, removeDelayMs: 30_000 },
    });
    standbys.open({ send: () => true, end: () => undefined }).onMessage(standbyReport({ maxProtocol: 9 }));
    node.peers = { 3: DOWN };
    await pass(3000);
    expect(state.ladder.silences).toMatchObject([{ id: 3 }]);
    expect(state.members.list()).toHaveLength(3);
    await pass(4000);
    const [id = 0] = state.confState.learners;
    state.members.put({ ...(state.members.get(id) ?? expect.unreachable()), directoryId: 'new', protocol: PROTOCOL });
    state.emit('members');
    await pass(5000);
    expect(state.confState).toMatchObject({ voters: [1, 2, 3], learners: [id] });
    await pass(8000);
    expect(state.confState).toMatchObject({ voters: [1, 2, id], learners: [3] });
    await pass(12_000);
    expect(state.members.wasRemoved(3)).toBe(true);
  });
});

describe('a leader with a slow disk', () => {
  it.each<[string, Step, number[]]>([
    ['hands over', () => undefined, [2]],
    ['passes over a voter that is slow too', peersAre({ 2: { behindMs: 400 } }), [3]],
    ['passes over a voter that is leaving', (leader) => leave(leader, 2), [3]],
    [
      'passes over its predecessor',
      ({ node }) => {
        node.elect(2);
        node.emit('tick');
        node.elect(1);
      },
      [3],
    ],
    ['stays while the automation is paused', pause, []],
  ])('%s', async (_, step, targets) => {
    const leader = await lead();
    leader.executor.stop();
    leader.node.peers = { 1: { behindMs: 400 } };
    await step(leader);
    await pass(7000);
    expect(vi.mocked(leader.node.transferLeadership).mock.calls.flat()).toEqual(targets);
  });
});

describe("an operator's command", () => {
  const peerUrls = ['http://new:2380'];

  it.each<[string, (commands: Leader['commands']) => Promise<unknown>]>([
    ['removes a voter that the quorum needs', (commands) => commands.remove(2, CALL)],
    ['demotes a voter that the quorum needs', (commands) => commands.demote(2, CALL)],
    ['adds a voter while one is down', (commands) => commands.add({ role: 'voter', peerUrls }, CALL)],
    ['promotes a learner that lags', (commands) => commands.promote(4, CALL)],
    ['takes the URL of another member', (commands) => commands.update(2, ['http://n1:2380'], CALL)],
    ['replaces a learner', (commands) => commands.replace(4, { peerUrls, zone: '' }, CALL)],
    ['needs a standby, and there is none', (commands) => commands.replaceByStandby(2, CALL)],
  ])('is refused if it %s', async (_, command) => {
    const { node, state, commands } = await lead({ learners: [recordOf(4)] });
    node.peers = { 3: DOWN, 4: { match: 1 } };
    await pass(11_000);
    await expect(command(commands)).rejects.toMatchObject({ name: 'RefusedChange' });
    expect(state.applied.index).toBe(4);
  });

  describe('that changes the voters', () => {
    /** The view still counts such a member. */
    const JUST_DIED = { answeredMs: 100 };
    const outcomeOf = (command: Promise<unknown>) =>
      command.then(
        () => 'done',
        (error: { reason?: string; code?: string }) => error.reason ?? error.code,
      );

    it.each<[string, number, Leader['node']['peers'], (commands: Leader['commands']) => Promise<unknown>, string]>([
      ['removal of a follower', 3, { 3: JUST_DIED }, (commands) => commands.remove(2, CALL), 'unhealthy'],
      ['removal of the leader', 3, { 3: JUST_DIED }, (commands) => commands.remove(1, CALL), 'unhealthy'],
      ['demotion', 3, { 3: JUST_DIED }, (commands) => commands.demote(2, CALL), 'unhealthy'],
      ['addition', 3, { 3: JUST_DIED }, (commands) => commands.add({ role: 'voter', peerUrls }, CALL), 'unhealthy'],
      ['promotion of the dead learner', 1, { 9: JUST_DIED }, (commands) => commands.promote(9, CALL), 'unhealthy'],
      [
        'removal beside a hung disk',
        5,
        { 4: JUST_DIED, 5: { fault: faultNumber('disk-stalled') } },
        (commands) => commands.remove(2, CALL),
        'unhealthy',
      ],
      [
        'removal of a voter with a full disk',
        3,
        { 2: { fault: faultNumber('disk-full') }, 3: JUST_DIED },
        (commands) => commands.remove(2, CALL),
        'unhealthy',
      ],
      ['removal of the dead voter', 3, { 3: JUST_DIED }, (commands) => commands.remove(3, CALL), 'done'],
      ['removal of a learner', 3, { 3: JUST_DIED }, (commands) => commands.remove(9, CALL), 'done'],
      ['removal of one of five', 5, { 3: JUST_DIED }, (commands) => commands.remove(2, CALL), 'done'],
    ])('just after a death: %s', async (_, voters, peers, command, expected) => {
      const { node, state, commands } = await lead({ voters, learners: [recordOf(9)] });
      await pass(11_000);
      const { confState } = state;
      node.peers = peers;
      const outcome = outcomeOf(command(commands));
      await pass(expected === 'done' ? 0 : 1300);
      expect(await outcome).toBe(expected);
      expect(state.confState === confState).toBe(expected !== 'done');
      expect(node.transferLeadership).not.toHaveBeenCalled();
    });

    it.each<[string, Step, string]>([
      ['goes ahead when a late voter answers', () => undefined, 'done'],
      ['ends with the leadership that asked', ({ node }) => node.elect(1), 'unavailable'],
    ])('%s', async (_, step, expected) => {
      const leader = await lead();
      await pass(11_000);
      leader.node.peers = { 3: JUST_DIED };
      const outcome = outcomeOf(leader.commands.remove(2, CALL));
      await pass(700);
      expect(leader.state.confState.voters).toEqual([1, 2, 3]);
      leader.node.peers = {};
      step(leader);
      await pass(20);
      expect(await outcome).toBe(expected);
    });

    it.each([
      [{}, [1, 3, 4]],
      [{ 4: JUST_DIED }, [1, 2, 3, 4]],
    ])('by a drain, beside %o, leaves the voters %j', async (peers, voters) => {
      const { node, state, commands } = await lead({ voters: 4, policy: { activeSize: 3 } }, 0);
      node.peers = peers;
      await commands.drain(2, true, CALL);
      await pass(900);
      if (4 in peers) node.peers = { 4: DOWN };
      await pass(3000);
      expect(state.confState.voters).toEqual(voters);
    });
  });

  it.each(['remove', 'demote'] as const)('to %s the leader is left to its successor', async (command) => {
    const { node, state, commands } = await lead();
    await pass(11_000);
    await expect(commands[command](1, CALL)).rejects.toMatchObject({ code: 'unavailable', outcome: 'not-applied' });
    expect(node.transferLeadership).toHaveBeenCalledOnce();
    expect(state.confState.voters).toEqual([1, 2, 3]);
  });

  it('is not undone by the automation', async () => {
    const { state, commands, standbys } = await lead({ learners: [recordOf(4)], policy: { activeSize: 3 } });
    await pass(11_000);
    await commands.promote(4, CALL);
    expect(state.ladder.isPinned(state.members.get(4) ?? expect.unreachable())).toBe(true);
    await commands.demote(4, CALL);
    expect(state.members.get(4)).toMatchObject({ promotion: 'manual', pinnedAtVersion: null });
    await commands.remove(4, CALL);
    standbys
      .open({ send: () => true, end: () => undefined })
      .onMessage(standbyReport({ name: 'n4', peerUrls: ['http://n4:2380'] }));
    await pass(200);
    expect(standbys.views(0)).toMatchObject([{ drained: true }]);
    const id = await commands.add({ role: 'learner', peerUrls }, CALL);
    expect([state.confState.learners, state.members.get(id)?.promotion]).toEqual([[id], 'manual']);
  });

  it.each([
    ['promote', 9, [1, 2, 3, 4, 9]],
    ['demote', 4, [1, 2, 3]],
  ] as const)('to %s a member does nothing if an earlier one has done that meanwhile', async (command, id, voters) => {
    const { state, commands } = await lead({ voters: 4, learners: [recordOf(9)] });
    await pass(11_000);
    expect(await Promise.all([commands[command](id, CALL), commands[command](id, CALL)])).toEqual([true, false]);
    expect(state.confState.voters).toEqual(voters);
  });

  it('waits for the end of a joint configuration, and is checked then', async () => {
    const { node, commands } = await lead();
    await pass(11_000);
    node.own = { confState: JOINT };
    const removed = commands.remove(2, CALL);
    expect(await outcomeAfter(1000, removed)).toBe('pending');
    Object.assign(node, { own: {}, peers: { 3: DOWN } }).emit('conf-change');
    await expect(removed).rejects.toMatchObject({ name: 'RefusedChange' });
  });

  it('shares one listener with the other waiting commands, and each change wakes them all', async () => {
    const { node, state, commands } = await lead();
    const listenersBefore = node.listenerCount('conf-change');
    node.own = { confState: JOINT };
    const urls = [2, 3].map((id) => [`http://new${id}:2380`]);
    const updated = Promise.all(urls.map((peerUrls, at) => commands.update(at + 2, peerUrls, CALL)));
    node.emit('conf-change');
    expect(await outcomeAfter(100, updated)).toBe('pending');
    expect(node.listenerCount('conf-change')).toBe(listenersBefore + 1);
    Object.assign(node, { own: {} }).emit('conf-change');
    await pass(1);
    expect([2, 3].map((id) => state.members.get(id)?.peerUrls)).toEqual(urls);
    await updated;
  });

  it.each([
    ['not-ready', 2],
    ['conf-change-pending', 2],
    ['timeout', 1],
  ] as const)('that fails with %s has %i attempts', async (code, attempts) => {
    const { node, commands } = await lead();
    const change = vi.spyOn(node, 'changeMembership').mockRejectedValueOnce(new RaftNodeError(code, 'no'));
    await outcomeAfter(5000, commands.update(2, peerUrls, CALL));
    expect(change).toHaveBeenCalledTimes(attempts);
  });

  it('lowers a recorded size only after the voter is gone', async () => {
    const { node, commands, policy } = await lead({ voters: 4, policy: { activeSize: 4, activeSizeBy: 'automation' } });
    await pass(11_000);
    vi.spyOn(node, 'changeMembership').mockRejectedValueOnce(new Error('lost'));
    await expect(commands.remove(4, CALL)).rejects.toThrow('lost');
    expect(policy.policy.activeSize).toBe(4);
    await commands.remove(4, CALL);
    expect(policy.policy.activeSize).toBe(3);
  });
});

describe('a recorded size', () => {
  const recorded = (voters: number) => ({ activeSize: voters, activeSizeBy: 'automation', paused: true }) as const;
  const withSize = (voters: number) =>
    lead({ voters, learners: [recordOf(8), recordOf(9)], policy: recorded(voters) }, 11_000);

  /** Every proposal after the first `count` fails, until the returned function is called. */
  function failAfter(count: number, { member, node }: Awaited<ReturnType<typeof lead>>): () => void {
    let left = count;
    const limited =
      <Args extends unknown[], Result>(propose: (...args: Args) => Promise<Result>) =>
      (...args: Args) =>
        left-- > 0 ? propose(...args) : Promise.reject(new Error('crashed'));
    member.changeTable = limited(member.changeTable);
    node.changeMembership = limited(node.changeMembership.bind(node));
    return () => {
      left = Number.POSITIVE_INFINITY;
    };
  }

  describe.each<[string, Step, number]>([
    ['removal', ({ commands }) => commands.remove(4, CALL), 3],
    ['demotion', ({ commands }) => commands.demote(4, CALL), 3],
    ['drain', ({ commands }) => commands.drain(4, true, CALL), 3],
    ['promotion', ({ commands }) => commands.promote(8, CALL), 5],
  ])('agrees with the voters if a %s', (_, command, size) => {
    it.each([1, 2, 3])('loses its leader after %i entries', async (entries) => {
      const leader = await withSize(4);
      const { node, state } = leader;
      const recover = failAfter(entries, leader);
      await Promise.allSettled([command(leader)]);
      recover();
      node.elect(1);
      await pass(1000);
      const staying = state.confState.voters.filter((id) => !state.ladder.isDraining(id)).length;
      expect([staying, state.ladder.policyFields]).toEqual([entries > 1 ? size : 4, recorded(staying)]);
    });
  });

  it('counts each of several commands that arrive together', async () => {
    const { commands, policy } = await withSize(3);
    await Promise.all([commands.promote(8, CALL), commands.promote(9, CALL), commands.remove(2, CALL)]);
    expect(policy.policy.activeSize).toBe(4);
  });

  it('follows a change that is committed after its command has timed out', async () => {
    const { node, commands, policy } = await withSize(4);
    vi.spyOn(node, 'changeMembership').mockImplementationOnce(() => {
      node.appliedIndex -= 1;
      return Promise.reject(new RaftNodeError('timeout', 'late'));
    });
    await expect(commands.remove(4, CALL)).rejects.toThrow('late');
    expect(await outcomeAfter(2000, commands.promote(8, { timeoutMs: 500 }))).toMatchObject({ outcome: 'not-applied' });
    await node.remove(4);
    node.appliedIndex += 1;
    await pass(1000);
    expect(policy.policy.activeSize).toBe(3);
  });

  it('that was changed since the command is kept', async () => {
    const leader = await withSize(4);
    const recover = failAfter(2, leader);
    await leader.commands.remove(4, CALL);
    leader.state.ladder.setPolicy({ version: null, set: { activeSize: 5 }, reset: [] });
    recover();
    await pass(1000);
    expect(leader.state.ladder.policyFields).toEqual(recorded(5));
  });
});

describe('a request to leave', () => {
  it('is refused for the last voter', async () => {
    await expect(leave(await lead({ voters: 1 }), 1)).rejects.toMatchObject({ reason: 'last-voter' });
  });

  it.each<[string, Step]>([
    ['at its deadline', () => pass(20_000)],
    ['when the member restarts', ({ state }) => state.members.put(recordOf(2, { life: { bootCount: 2, lifeId: 9 } }))],
  ])('expires %s', async (_, step) => {
    const leader = await lead({ policy: { paused: true } });
    expect(await leave(leader, 2)).toContain('paused');
    await pass(2000);
    expect(leader.executor.view().members[1]?.leaving).toEqual({ waitsUntilMs: 11_000, stops: false });
    await step(leader);
    expect(leader.executor.view().members[1]?.leaving).toBeNull();
    await pass(1000);
    expect(leader.state.ladder.leaveOf(2)).toBeUndefined();
  });

  it.each([
    [0, [1, 2]],
    [950, [1, 2, 3]],
  ])('with another voter that answered %i ms ago leaves the voters %j', async (answeredMs, voters) => {
    const leader = await lead({ policy: { stabilizationTimeMs: 0 } });
    leader.node.peers = { 2: { answeredMs } };
    await leave(leader, 3, true);
    await pass(19_000);
    expect(leader.state.confState.voters).toEqual(voters);
  });

  it('is refused just after the death of another voter, and leaves no request behind', async () => {
    const leader = await lead();
    leader.node.peers = { 3: { answeredMs: 100 } };
    const refused = expect(leave(leader, 2)).rejects.toMatchObject({ reason: 'needed' });
    await pass(1300);
    await refused;
    expect(leader.departures.isStaying(2)).toBe(true);
  });

  it('that was accepted waits for a voter that fails later, until it is withdrawn', async () => {
    const leader = await lead({ policy: { stabilizationTimeMs: 0 } });
    await leave(leader, 2);
    leader.node.peers = { 3: DOWN };
    await pass(3000);
    expect(await leave(leader, 2)).toContain('too few answer');
    expect(await leader.departures.cancel(2, CALL)).toBe(true);
    leader.node.peers = {};
    await pass(15_000);
    expect(leader.state.confState.voters).toEqual([1, 2, 3]);
  });

  it('can be withdrawn while the leader checks it', async () => {
    const leader = await lead();
    leader.node.peers = { 3: { answeredMs: 100 } };
    const refused = expect(leave(leader, 2)).rejects.toMatchObject({ reason: 'withdrawn' });
    await leader.departures.cancel(2, CALL);
    leader.node.peers = {};
    await pass(100);
    await refused;
    expect(leader.departures.isStaying(2)).toBe(true);
  });

  it('cannot be withdrawn for a machine that stops, nor after the removal', async () => {
    const leader = await lead({ policy: { paused: true } });
    await leave(leader, 2, true);
    await expect(leader.departures.cancel(2, CALL)).rejects.toMatchObject({ reason: 'stopping' });
    await leader.node.remove(2);
    expect(await leader.departures.cancel(2, CALL)).toBe(false);
  });

  it('outlasts the removal, but only for the incarnation that was asked', async () => {
    const leader = await lead({ voters: 2 });
    const incarnations = [1, 2].map((bootCount) => followOwnMark(leader.state, 2, bootCount));
    await leave(leader, 2);
    await leader.node.remove(2);
    expect(incarnations.map((isAsked) => isAsked())).toEqual([true, false]);
    expect(await leave(leader, 2)).toBeNull();
    expect(await leave(leader, 1, true)).toContain('confirms to the others');
  });
});

describe('the policy', () => {
  it('stores warmReserve only with the values that 0.2.0 knows', async () => {
    const { state, changes, policy } = await lead({ policy: { warmReserve: 'auto', maxLearners: 2 } });
    expect(state.ladder.policyFields).toEqual({ maxLearners: 2 });
    await changes.setPolicy(['warmReserve=off'], null, CALL);
    expect([state.ladder.policyFields['warmReserve'], policy.policy.warmReserve]).toEqual([false, false]);
    await changes.setPolicy(['warmReserve=auto'], null, CALL);
    expect([state.ladder.policyFields, policy.policy.warmReserve]).toEqual([{ maxLearners: 2 }, 'auto']);
  });

  it('is stored by the first leader, and later leaders keep what an operator has set', async () => {
    const { node, state, changes, policy } = await lead({ policy: { maxLearners: 2, maxReaders: 1 } });
    expect(state.ladder.policyFields).toEqual({ maxLearners: 2, maxReaders: 1 });
    await changes.setPolicy(['maxLearners=3', 'maxReaders=default'], 1, CALL);
    node.elect(1);
    expect(policy.policy).toMatchObject({ maxLearners: 3, maxReaders: 8 });
    expect(await changes.setPolicy(['paused=true'], 1, CALL)).toMatchObject({ reason: 'other-version' });
    expect(await changes.setPolicy(['removeDelay=2s'], null, CALL)).toMatchObject({ reason: 'invalid' });
    expect(policy.version).toBe(2);
  });

  it('is checked again if another change comes first', async () => {
    const { member, state, changes } = await lead();
    vi.spyOn(member, 'changeTable').mockImplementationOnce((name, request) => {
      state.ladder.setPolicy({ version: null, set: { removeDelayMs: 20_000 }, reset: [] });
      return member.changeTable(name, request);
    });
    expect(await changes.setPolicy(['failoverAfter=30s'], null, CALL)).toMatchObject({ reason: 'invalid' });
  });

  it("keeps the configured settings at its first change, and makes the size the operator's", async () => {
    const { member, state } = await scriptedMember({
      policy: { paused: true, activeSize: 3, activeSizeBy: 'automation' },
    });
    await new PolicyChanges(member, new CurrentPolicy(member), { run: (_, command) => command() }).setPolicy(
      ['activeSize=5'],
      null,
      CALL,
    );
    expect(state.ladder.policyFields).toEqual({ paused: true, activeSize: 5 });
  });

  it('falls back to the default only for a setting that is invalid on this member', async () => {
    const { policy } = await lead({ policy: { paused: true, promoteMaxLag: 501 } });
    expect(policy.policy).toMatchObject({ paused: true, promoteMaxLag: 100 });
  });

  it('follows a number of replicas only if that is known and above zero', () => {
    const counts = [null, 0, 2].map((wanted) => replicasOf({ wanted: () => wanted, ordinalOf: () => 0 })?.count);
    expect(counts).toEqual([undefined, undefined, 2]);
  });
});

it.each(['add', 'replace'])('a mistyped %s that is corrected ends the registration of its standby', async (command) => {
  const { commands, standbys, state } = await lead();
  const mistyped = { peerUrls: ['http://typo:2380'], zone: '' };
  const id = await (command === 'add'
    ? commands.add({ role: 'join', ...mistyped }, CALL)
    : commands.replace(3, mistyped, CALL));
  const send = vi.fn();
  standbys.open({ send, end: vi.fn() }).onMessage(standbyReport());
  await pass(200);
  expect(state.standbys.size).toBe(1);
  await commands.update(id, standbyReport().peerUrls, CALL);
  await pass(200);
  expect(state.standbys.list()).toEqual([]);
  expect(send.mock.lastCall).toMatchObject([{ activation: { memberId: id } }]);
});
