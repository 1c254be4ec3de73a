/** Whether a pod may be ready, may stop, and may dial a name. The pod is `db-0` of cluster `a`. */

import type { Answer } from '@understudy/cluster/internal/peers';
import { type ClusterReport, newMemberRecord } from '@understudy/cluster/internal/tables';
import { describe, expect, it } from 'vitest';
import { type Network, systemEnvironment } from '../../src/environment.js';
import { type FoundRecord, NOT_READ } from '../../src/kubernetes/cluster-record.js';
import { confineToNamespace } from '../../src/kubernetes/namespace.js';
import { checkPod, type PodSituation } from '../../src/kubernetes/pod-check.js';
import { decideStop, type StopSituation } from '../../src/kubernetes/stop-decision.js';

const urlOf = (ordinal: number): string => `http://db-${ordinal}.peers.shop.svc.test:1`;
const pod = { name: 'db', ordinal: 0, peerUrl: urlOf(0), maxVoters: 3, apiUrl: '', accountDir: '' };

describe('a pod', () => {
  const members = [0, 1, 2].map((id) => ({
    ...newMemberRecord({ id, peerUrls: [urlOf(id)] }),
    id: `${id}`,
    isLearner: false,
  }));
  const cluster = (clusterId: string, leaderId = '1'): ClusterReport => ({
    clusterId,
    leaderId,
    members,
    appliedIndex: 1,
  });
  const names = (clusterId: string, more: Partial<FoundRecord> = {}): FoundRecord => ({
    ...{ kind: 'found', version: '1', copiedFrom: null, ownerUid: undefined, failureTolerance: 1 },
    ...{ clusterId, voters: [0, 1, 2], ...more },
  });
  const member = (ordinal: number, report: ClusterReport): Answer => ({ url: urlOf(ordinal), kind: 'member', report });
  const empty: Answer = { url: urlOf(1), kind: 'none', registration: '' };
  const down: Answer = { url: urlOf(2), kind: 'silent', cause: 'refused' };
  const rival = { answers: [member(1, cluster('b'))] };
  const recovered = { record: names('b'), own: { ...cluster('a'), formerClusterId: 'b' } };
  const leaderless = (replicas: number, pods = replicas) => ({
    own: cluster('a', ''),
    scale: { replicas, pods, isObserved: true, isParallel: true },
  });

  it.each<[string, Partial<PodSituation>, RegExp]>([
    ['of the recorded cluster serves beside another', { ...rival, record: names('a') }, /^ok/],
    ['serves without the API', { answers: [down] }, /^ok/],
    ['without a record yields to another leader', rival, /db-1.* to cluster b/],
    ['without a record serves beside a stale volume', { answers: [member(1, cluster('b', ''))] }, /^ok/],
    ['does not take an unreachable voter for lost', { record: names('b'), answers: [empty, down] }, /names cluster b/],
    ['does not take unknown voters for lost', { record: names('b', { voters: [] }) }, /names cluster b/],
    ['replaces a cluster without volumes', { record: names('b'), answers: [empty, member(2, cluster('a'))] }, /^ok/],
    ['replaces a copied record', { record: names('b', { copiedFrom: 'prod' }) }, /^ok/],
    ['replaces the cluster that it was recovered from', recovered, /^ok/],
    ['does not replace it while it has a leader', { ...recovered, ...rival }, /to cluster b/],
    ['asks for its voters', leaderless(1), /scale to 3/],
    ['asks for the recorded voters', { ...leaderless(3), record: names('a', { voters: [0, 3, 4] }) }, /scale to 5/],
    ['asks for nothing if a quorum is left', leaderless(2), /^ok/],
    ['asks for nothing during a scale-down', leaderless(1, 3), /^ok/],
  ])('%s', (_claim, differences, expected) => {
    const usual = { pod, own: cluster('a'), record: NOT_READ, answers: [], scale: null };
    expect(checkPod({ ...usual, ...differences })?.detail ?? 'ok').toMatch(expected);
  });
});

it.each<[Partial<StopSituation>, string]>([
  [{}, 'keep-voting'],
  [{ hasSuccessor: true }, 'hand-over'],
  [{ hasSuccessor: true, voters: 2 }, 'keep-voting'],
  [{ connected: 3 }, 'stop-in-turn'],
  [{ connected: 3, objection: 'db-1 is catching up' }, 'keep-voting'],
  [{ connected: 4, voters: 5 }, 'stop-in-turn'],
  [{ connected: 1 }, 'stop'],
  [{ connected: 1, voters: 1 }, 'stop'],
  [{ isLeaderless: true }, 'stop'],
  [{ isSetStopping: true }, 'stop'],
])('one of two connected voters among three, with %j, decides on %s', (differences, kind) => {
  const usual = {
    voters: 3,
    connected: 2,
    objection: null,
    isSetStopping: false,
    isLeaderless: false,
    hasSuccessor: false,
  };
  expect(decideStop({ ...usual, ...differences }).kind).toBe(kind);
});

it.each([
  ['db-1.peers.prod.svc.test', false],
  ['db-1.peers.prod.svc', false],
  ['db-1.peers.shop.svc.other', true],
  ['etcd-1.peers.prod.svc.test', true],
  ['example.test', true],
])('%s has an address for a pod in namespace shop: %s', async (host, hasAddress) => {
  const network: Network = {
    ...systemEnvironment.network,
    lookup: (_host, _options, done) => done(null, '127.0.0.1', 4),
  };
  const { lookup } = confineToNamespace({ ...systemEnvironment, network }, pod).network;
  expect(await new Promise((resolve) => lookup?.(host, {}, (error) => resolve(error === null)))).toBe(hasAddress);
});
