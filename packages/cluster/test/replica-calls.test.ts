import { RaftNodeError } from '@understudy/raft-node';
import { expect, it, onTestFinished, vi } from 'vitest';
import { CallChannel } from '../src/channel/call-channel.js';
import type { RunningReplica } from '../src/index.js';
import { PLAIN_DIAL } from '../src/net/dial.js';
import { formatId } from '../src/records/member-id.js';
import { StandbyLoop } from '../src/standby/standby-loop.js';
import { machines, SECRET, startAll, type Words } from './machines.js';
import { onlyVoter, startAsMember } from './running-member.js';

const LOST = Object.assign(new RaftNodeError('not-leader', 'the leader has changed'), { outcome: 'unknown' });

it('a leader that no quorum confirms answers no read, watch or operator', async () => {
  const { voter, other, node } = await onlyVoter();
  const { replica } = voter;
  vi.spyOn(node, 'readBarrier').mockRejectedValue(new RaftNodeError('timeout', 'no quorum'));
  const watched = (replica as RunningReplica<Words>).watch(() => 0).next();
  const calls = [
    voter.words(),
    watched,
    replica.members.list(),
    replica.explain(),
    replica.members.addLearner(other.url),
  ];
  expect(await Promise.allSettled(calls)).toMatchObject(calls.map(() => ({ reason: { code: 'timeout' } })));
});

it('a read does not use a state that began to be replaced during the barrier', async () => {
  const { voter, node, mode } = await onlyVoter();
  vi.spyOn(node, 'readBarrier').mockImplementation(async () => {
    vi.spyOn(mode.member.state, 'readable', 'get').mockReturnValue(null);
    return undefined as never;
  });
  await expect(voter.replica.read(() => 1, { timeoutMs: 50 })).rejects.toMatchObject({ code: 'unavailable' });
});

it('a change with an unknown outcome is sent once, by a member and by a standby', async () => {
  const { voter, other, node, mode } = await onlyVoter();
  await startAll([other]);
  const propose = vi.spyOn(node, 'propose').mockRejectedValue(LOST);
  for (const machine of [voter, other]) await expect(machine.add('once')).rejects.toMatchObject({ outcome: 'unknown' });
  expect(propose.mock.calls.filter(([entry]) => Buffer.from(entry).includes('once'))).toHaveLength(2);
  const answer = vi.spyOn(mode, 'answer').mockRejectedValue(LOST);
  const { replica } = other;
  await Promise.allSettled([
    replica.members.addLearner(other.url),
    replica.members.remove(other.url),
    replica.setPolicy({ paused: true }),
  ]);
  expect(answer).toHaveBeenCalledTimes(3);
});

it('a standby forwards nothing while it is not registered', async () => {
  const { other } = await onlyVoter();
  await startAll([other]);
  await other.add('one');
  vi.spyOn(StandbyLoop.prototype, 'registered', 'get').mockReturnValue(false);
  await expect(other.replica.propose(Buffer.from('two'), { timeoutMs: 50 })).rejects.toMatchObject({
    outcome: 'not-applied',
  });
});

it('a member answers only calls for its own cluster, and none once it is leaving', async () => {
  const [voter] = await machines(1);
  const mode = await startAsMember(voter, { policy: { activeSize: 1 }, electionTimeoutMs: 20_000, tls: false });
  const channel = new CallChannel(voter.url, [Buffer.from(SECRET)], PLAIN_DIAL);
  onTestFinished(() => channel.retire(0));
  const list = (id: number) =>
    channel.call({ clusterId: formatId(id), request: { kind: 'list' }, timeoutMs: 60_000 }, undefined);
  expect(await list(mode.member.clusterId)).toMatchObject([{ url: voter.url, role: 'voter', isLeader: true }]);
  await expect(list(7)).rejects.toThrow('belongs to another cluster');
  mode.rejected('leaving');
  const limit = { timeoutMs: 50 };
  const calls = [
    list(mode.member.clusterId),
    voter.replica.read(() => 1, limit),
    voter.replica.propose(Buffer.from('late'), limit),
  ];
  expect(await Promise.allSettled(calls)).toMatchObject(
    calls.map(() => ({ reason: { code: 'unavailable', outcome: 'not-applied' } })),
  );
  expect(voter.replica.status()).toMatchObject({ role: 'voter', waitsFor: 'this member is leaving' });
});
