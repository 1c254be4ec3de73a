/** Which answers keep a restarting member from voting, and how its votes wait for them. */

import type { Transport, TransportHandlers } from '@understudy/raft-node';
import { describe, expect, it } from 'vitest';
import { holdVotes } from '../src/member/identity/held-votes.js';
import type { Answer } from '../src/peers/discovery.js';
import { type ResumingMember, successorIn } from '../src/peers/successor.js';
import { formatId } from '../src/records/member-id.js';
import type { ClusterReport } from '../src/records/member-view.js';
import { originHeaders } from '../src/records/origin.js';

const [OLD, NEW, OTHER] = [7, 8, 9].map(formatId) as [string, string, string];
const urlOf = (host: string): string => `http://${host}:2380`;

const PLAIN: ResumingMember = {
  id: 'c',
  clusterId: OLD,
  peerUrls: ['a', 'b'].map(urlOf),
  listedUrls: [],
  takesAnyOrigin: false,
};
const TRUSTING: ResumingMember = { ...PLAIN, listedUrls: [urlOf('listed')], takesAnyOrigin: true };

/** The first of the hosts answers, and leads. Each member has its host as its id. */
function member(hosts: string, report: Partial<ClusterReport>, formerIds: readonly string[] = []): Answer {
  const ids = hosts.split(' ') as [string];
  const members = ids.map((id) => ({
    id,
    name: id,
    peerUrls: [urlOf(id)],
    clientUrls: [],
    isLearner: false,
    directoryId: id,
    registration: '',
  }));
  const whole = { clusterId: NEW, members, leaderId: ids[0], appliedIndex: 9, ...report };
  const headers = formerIds.length === 0 ? {} : originHeaders({ clusterId: whole.clusterId, formerIds });
  return { kind: 'member', url: urlOf(ids[0]), report: whole, headers };
}

function starting(host: string, clusterId: string, formerIds: readonly string[]): Answer {
  const url = urlOf(host);
  const headers = originHeaders({ clusterId, formerIds });
  return { kind: 'unsure', cause: 'it is starting', url, machine: { peerUrl: url }, headers };
}

const RESTORED = member('a', {}, [OLD]);

describe('a restarting member', () => {
  it.each<[string, ResumingMember, Answer[]]>([
    ['a peer was restored from its cluster', PLAIN, [RESTORED]],
    ['a peer was recovered by 0.2.0', PLAIN, [member('a', { formerClusterId: OLD })]],
    ['a peer was recovered twice', PLAIN, [member('a', {}, [OLD, OTHER])]],
    ['the recovered peer is still starting', PLAIN, [starting('a', NEW, [OLD])]],
    ['another former voter has returned too', PLAIN, [RESTORED, member('b a c', { clusterId: OLD, leaderId: '' })]],
    ['a peer has joined a cluster that was restored elsewhere', PLAIN, [member('far a', {}, [OLD])]],
    ['a listed machine that was no member was restored', TRUSTING, [member('listed', {}, [OLD])]],
    ['a trusted peer was restored from other data', TRUSTING, [member('a', {}, [OTHER])]],
  ])('is refused if %s', (_, own, answers) => {
    expect(successorIn(own, answers)).toMatchObject({ clusterId: NEW });
  });

  it.each<[string, ResumingMember, Answer[]]>([
    ['nobody answers', TRUSTING, [{ kind: 'silent', url: urlOf('a'), cause: 'timeout' }]],
    ['its own cluster has a leader', TRUSTING, [RESTORED, member('b a c', { clusterId: OLD })]],
    ['its own cluster has removed it', PLAIN, [RESTORED, member('b a', { clusterId: OLD, leaderId: '' })]],
    ['a copy runs at another address', TRUSTING, [member('test', { formerClusterId: OLD }, [OLD])]],
    ['an unrelated cluster has the address of a peer', TRUSTING, [member('a', {})]],
    ['that unrelated cluster was restored', PLAIN, [member('a', {}, [OTHER])]],
    ['its own cluster was restored', TRUSTING, [starting('a', OLD, [OTHER])]],
    ['a voter of an earlier restored cluster has returned', TRUSTING, [member('a b', { leaderId: '' }, [OTHER])]],
    ['an earlier restored cluster runs on a listed machine', TRUSTING, [member('listed', {}, [OTHER])]],
  ])('goes on if %s', (_, own, answers) => {
    expect(successorIn(own, answers)).toBeNull();
  });
});

describe('held votes', () => {
  function connect(isNeeded = true) {
    const verdict = Promise.withResolvers<boolean>();
    const received: string[] = [];
    const started: TransportHandlers[] = [];
    const inner = { start: (handlers: TransportHandlers) => void started.push(handlers) } as Transport;
    holdVotes(inner, { isNeeded: () => isNeeded, mayVote: () => verdict.promise, onStop: () => {} }).start({
      onFrame: (from, lane, frame) => received.push(`${from} ${lane} ${frame}`),
      onSnapshot: async () => {},
      onConnected: () => {},
      onDisconnected: () => {},
      onPeerDead: () => {},
    });
    const peers = started[0] as TransportHandlers;
    for (const peer of [2, 3]) peers.onConnected(peer, 'control');
    for (const [at, peer] of [2, 3, 2].entries()) peers.onFrame(peer, 'control', Uint8Array.of(at));
    const conclude = (mayVote: boolean): Promise<boolean> => {
      verdict.resolve(mayVote);
      return verdict.promise;
    };
    return { peers, received, conclude };
  }

  it('arrive in their order when the check has passed', async () => {
    const { received, conclude } = connect();
    expect(received).toEqual([]);
    await conclude(true);
    expect(received).toEqual(['2 control 0', '3 control 1', '2 control 2']);
  });

  it('never arrive after a refusal', async () => {
    const { peers, received, conclude } = connect();
    await conclude(false);
    peers.onFrame(2, 'control', Uint8Array.of(3));
    expect(received).toEqual([]);
  });

  it('end with their stream', async () => {
    const { peers, received, conclude } = connect();
    peers.onDisconnected(2, 'control', 'closed-by-peer');
    await conclude(true);
    expect(received).toEqual(['3 control 1']);
  });

  it('do not wait once the member has had a leader', () => {
    expect(connect(false).received).toHaveLength(3);
  });
});
