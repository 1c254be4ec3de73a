/** The decision of machine 1 in a list of three. The server's tests have the other ways of finding machines. */
import { EMPTY_CONF_STATE } from '@understudy/raft-core';
import { expect, it } from 'vitest';
import { decideByList, decideRole } from '../src/bootstrap/decide.js';
import type { BootstrapOptions, Decision, MemberPlan } from '../src/bootstrap/decision.js';
import { planJoin } from '../src/bootstrap/existing-cluster.js';
import { planRestart } from '../src/bootstrap/restart.js';
import { type Answer, reportsIn } from '../src/peers/discovery.js';
import { formatId } from '../src/records/member-id.js';
import { type ClusterReport, type MemberView, memberView as viewOf } from '../src/records/member-view.js';
import { DEFAULT_ADVICE } from '../src/runtime/advice.js';
import { clusterReport, memberView } from './fixtures.js';
import { recordOf } from './scripted-member.js';

const urlOf = (id: number): string => `http://n${id}:2380`;
const OWN = formatId(1);
const OPTIONS: BootstrapOptions = {
  peerUrls: [urlOf(1)],
  initialUrls: [1, 2, 3].map(urlOf),
  needsInitialOnly: false,
  listDigests: 'unused',
  nonce: formatId(99),
  advice: DEFAULT_ADVICE,
};
const FIXED = {
  fixedCluster: { clusterId: 12, members: [recordOf(1)], start: (report: ClusterReport) => planJoin(1, report) },
};

const empty = (id: number, registration = formatId(id)): Answer => ({ url: urlOf(id), kind: 'none', registration });
const failed = (id: number, kind: 'silent' | 'unsure' = 'silent'): Answer => ({ url: urlOf(id), kind, cause: 'no' });
const stranger = (answer: Answer): Answer => ({ ...answer, secretDiffers: true });
/** A member that lists this machine, by default as one that has never started. */
const lists = (own: Partial<MemberView> = {}, more: Partial<ClusterReport> = {}): Answer => ({
  url: urlOf(2),
  kind: 'member',
  report: clusterReport([memberView(1, { directoryId: '', ...own }), memberView(2)], more),
});
const ALL_EMPTY = [empty(2), empty(3)];
const OTHERS_LEARNER = lists({ registration: formatId(7), isLearner: true });

function decide(machines: Answer[], more: Partial<BootstrapOptions> = {}, registration = OWN): Decision {
  const [answers, options] = [
    { machines, reports: reportsIn(machines) },
    { ...OPTIONS, ...more },
  ];
  const disk = { hasLog: false, isUnused: true, standby: { registration, cluster: null } } as const;
  return decideRole(disk, answers, options, () => decideByList(registration, answers, options));
}

it.for<[Decision['kind'], string, Answer[], Partial<BootstrapOptions>?]>([
  ['bootstrap', 'no machine ever had a cluster', ALL_EMPTY],
  ['wait', 'another machine has the lowest URL', [empty(1), empty(3)], { peerUrls: [urlOf(2)] }],
  ['bootstrap', 'the machine with the lowest URL only joins', [empty(1, ''), empty(3)], { peerUrls: [urlOf(2)] }],
  ['wait', 'an initial member is unreachable', [empty(2), failed(3)], { needsInitialOnly: true }],
  ['wait', 'a further machine is unreachable', [...ALL_EMPTY, failed(4)]],
  ['bootstrap', 'an optional machine is unreachable', [...ALL_EMPTY, failed(4)], { needsInitialOnly: true }],
  [
    'wait',
    'an optional machine runs and does not say',
    [...ALL_EMPTY, failed(4, 'unsure')],
    { needsInitialOnly: true },
  ],
  ['wait', 'an initial member has another secret', [empty(2), stranger(empty(3, ''))]],
  ['wait', 'a machine with another secret waits too', [...ALL_EMPTY, stranger(empty(4))]],
  ['bootstrap', 'only a standby has another secret', [...ALL_EMPTY, stranger(empty(4, ''))]],
  ['join', 'a member was added at its URLs', [lists(), failed(3)]],
  ['standby', 'that member has further URLs', [lists({ peerUrls: [1, 9].map(urlOf) })]],
  ['standby', 'any report says that the member has run', [lists(), lists({ directoryId: 'lost' })]],
  ['join', 'a member has its registration', [lists({ registration: OWN })]],
  ['standby', 'the member with its registration has run', [lists({ registration: OWN, directoryId: 'lost' })]],
  ['standby', 'a voter was made for another directory', [lists({ registration: formatId(7) })]],
  ['join', 'a learner was made for another directory', [OTHERS_LEARNER]],
  ['standby', 'it lacks the secret for such a learner', [stranger(OTHERS_LEARNER)]],
  ['refuse', 'two clusters answer', [lists(), lists({}, { clusterId: formatId(13) })]],
  ['wait', 'a cluster with fixed ids may be a second one', [lists(), failed(3)], FIXED],
  ['join', 'a cluster with fixed ids has a leader', [lists({}, { leaderId: formatId(2) }), failed(3)], FIXED],
])('the decision is `%s` if %s', ([kind, , machines, options]) => {
  expect(decide(machines, options).kind).toBe(kind);
});

it('an empty registration matches no member', () => {
  expect(decide([lists({ peerUrls: [urlOf(9)] })], {}, '').kind).toBe('standby');
});

it('a cluster that the disk or any standby remembers is never bootstrapped again', () => {
  const cluster = clusterReport([]);
  const { clusterId } = cluster;
  const disks = [
    { hasLog: true },
    { hasLog: false, isUnused: false, standby: { registration: OWN, cluster } },
  ] as const;
  expect(disks.map((disk) => decideRole(disk, null, OPTIONS, () => expect.unreachable()))).toEqual([
    { kind: 'reopen' },
    { kind: 'standby', cluster },
  ]);
  expect(decide([...ALL_EMPTY, { url: urlOf(4), kind: 'remembers', clusterId, peerUrls: [] }])).toMatchObject({
    kind: 'standby',
    cluster: { clusterId },
  });
});

it('each bootstrap has new ids, and a late member writes the first entries only while the members are unchanged', () => {
  const { clusterId, memberId, bootstrap } = decide([...ALL_EMPTY, empty(4)]) as MemberPlan;
  expect(bootstrap).toHaveLength(3);
  expect(decide(ALL_EMPTY, { nonce: formatId(98) })).not.toMatchObject({ clusterId });
  const members = bootstrap.map((record) => viewOf(record, EMPTY_CONF_STATE));
  const entriesFor = (views: MemberView[], id = clusterId) =>
    planJoin(memberId, clusterReport(views, { clusterId: formatId(id) })).bootstrap;
  expect(entriesFor(members.toReversed())).toEqual(bootstrap);
  expect([
    entriesFor(members.slice(1)),
    entriesFor(members.map((one) => ({ ...one, id: OWN }))),
    entriesFor(members, 13),
  ]).toEqual([[], [], []]);
});

const OURS = clusterReport([memberView(1), memberView(3)]);
const FOREIGN = clusterReport([memberView(2)], { clusterId: formatId(13) });

it.each([
  ['ignores an unrelated cluster', [FOREIGN], { clusterId: 12, contacts: [] }],
  ['takes its contacts from its own cluster', [FOREIGN, OURS], { contacts: [{ id: 1 }, { id: 3 }] }],
])('a restart %s', async (_, reports, expected) => {
  const ask = async (urls: readonly string[]) => (urls.includes(urlOf(2)) ? reports : []);
  const options = { restartUrls: [] };
  const plan = planRestart(ask, options, { memberId: 1, clusterId: 12, formerClusterId: 0 }, [recordOf(2)]);
  expect(await plan).toMatchObject(expected);
});
