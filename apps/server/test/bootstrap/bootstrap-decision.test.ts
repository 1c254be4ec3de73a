/**
 * The specification of `decide`. Each row is a claim, what the machine finds, and what it does. Machines are letters or
 * pod names; this one is `a` or `db-0` unless the row says otherwise, and its disk is empty.
 */

import type { Decision, DiskState, MemberPlan, Wait } from '@understudy/cluster/internal/bootstrap';
import { type Answer, reportsIn } from '@understudy/cluster/internal/peers';
import { type ClusterReport, formatId, type MemberRecord, type MemberView } from '@understudy/cluster/internal/tables';
import { clusterFromFlags } from '@understudy/data-dir';
import { describe, expect, it } from 'vitest';
import { decide } from '../../src/bootstrap/decide.js';
import type { Answers } from '../../src/bootstrap/decision.js';
import { WipedError } from '../../src/bootstrap/wiped-mark.js';
import { type Config, resolveOptions } from '../../src/config/config.js';
import { NO_HOSTS } from '../../src/config/discovered-hosts.js';
import type { ServerOptions } from '../../src/config/server-options.js';
import type { FoundRecord } from '../../src/kubernetes/cluster-record.js';
import { ifOwnAnswer } from '../../src/kubernetes/pod-survey.js';
import type { Scale } from '../../src/kubernetes/stateful-set.js';

const urlOf = (host: string): string => `http://${host}.test:1`;
const registrationOf = (host: string): string => host.slice(-1).repeat(16);

// Options
const flags = (options: ServerOptions, name = 'a'): Config =>
  resolveOptions(
    { name, listenPeerUrls: [urlOf(name)], ...options },
    { terminal: false, hosts: NO_HOSTS, warn: () => undefined },
  );
const STATIC = flags({ initialCluster: [...'abc'].map((host) => `${host}=${urlOf(host)}`) });
const EXISTING: Config = { ...STATIC, initialClusterState: 'existing' };
const JOIN = flags({ join: [urlOf('b'), urlOf('c')] });
const DNS = flags({ join: [urlOf('all')], bootstrap: true });
const list = (hosts: string, bootstrapExpect: number, own = 'a') =>
  flags({ join: [...hosts].map(urlOf), bootstrapExpect }, own);
const pod = (ordinal: number, maxVoters = 5): Config => ({
  ...flags({ join: [urlOf('db-0'), urlOf('db-1')] }, `db-${ordinal}`),
  statefulSet: { name: 'db', ordinal, peerUrl: urlOf(`db-${ordinal}`), maxVoters, apiUrl: '', accountDir: '' },
});

// Disks
const EMPTY: DiskState = { hasLog: false, standby: null, isUnused: true };
const registered = (host: string, cluster: ClusterReport | null = null): DiskState => ({
  hasLog: false,
  standby: { registration: registrationOf(host), cluster },
  isUnused: cluster === null,
});

// Answers
const empty = (host: string, more: Partial<Extract<Answer, { kind: 'none' }>> = {}): Answer => ({
  url: urlOf(host),
  kind: 'none',
  registration: registrationOf(host),
  ...more,
});
const down = (host: string): Answer => ({ url: urlOf(host), kind: 'silent', cause: 'refused' });
const unsure = (host: string): Answer => ({ url: urlOf(host), kind: 'unsure', cause: 'it is starting' });
const member = (host: string, report: ClusterReport): Answer => ({ url: urlOf(host), kind: 'member', report });
const remembers = (host: string, { clusterId }: ClusterReport): Answer => ({
  url: urlOf(host),
  kind: 'remembers',
  clusterId,
  peerUrls: [],
});

// Clusters
function reportOf(clusterId: number, records: readonly MemberRecord[]): ClusterReport {
  const members = records.map((record) => ({ ...record, id: formatId(record.id), isLearner: false }));
  return { clusterId: formatId(clusterId), members, leaderId: '', appliedIndex: 3 };
}
const isAt = (host: string) => (one: { peerUrls: readonly string[] }) => one.peerUrls.includes(urlOf(host));
const without = (host: string, report: ClusterReport): ClusterReport => ({
  ...report,
  members: report.members.filter((one) => !isAt(host)(one)),
});
const changed = (host: string, report: ClusterReport, change: Partial<MemberView>): ClusterReport => ({
  ...report,
  members: report.members.map((one) => (isAt(host)(one) ? { ...one, ...change } : one)),
});
const hasRun = (host: string, report: ClusterReport) => changed(host, report, { directoryId: 'lost' });
const led = (report: ClusterReport): ClusterReport => ({ ...report, leaderId: formatId(2) });

const FROM_FLAGS = clusterFromFlags(STATIC);
/** The cluster of a, b and c whose ids follow from the flags. */
const OURS = reportOf(FROM_FLAGS.clusterId, FROM_FLAGS.members);
/** Another cluster, in which `a` was added as member 4. */
const ADDED = changed('a', reportOf(77, FROM_FLAGS.members), { id: formatId(4) });
/** The same cluster without `a`. */
const OTHER = without('a', ADDED);

// Decisions
const bootstraps = (...hosts: string[]) => ({
  kind: 'bootstrap',
  isFounding: true,
  bootstrap: expect.toSatisfy(
    (all: MemberRecord[]) => all.length === hosts.length && hosts.every((host) => all.some(isAt(host))),
  ),
});
const BOOTSTRAPS_BY_FLAGS = {
  kind: 'bootstrap',
  clusterId: FROM_FLAGS.clusterId,
  memberId: FROM_FLAGS.members.find(isAt('a'))?.id,
  bootstrap: FROM_FLAGS.members,
};
const JOINS = { kind: 'join', clusterId: 77, memberId: 4, bootstrap: [], contacts: { length: 3 } };
const standsBy = (report: ClusterReport | null) => ({
  kind: 'standby',
  cluster: report && { clusterId: report.clusterId },
});
const waits = (reason: RegExp) => ({ kind: 'wait', reason: expect.stringMatching(reason) });
const ASKS = { kind: 'ask', reason: null };
const retries = (reason: RegExp) => ({ kind: 'ask', reason: expect.stringMatching(reason) });
const refuses = (text: RegExp) => ({
  kind: 'refuse',
  error: { name: 'ConfigError', message: expect.stringMatching(text) },
});
const REFUSES_AS_WIPED = { kind: 'refuse', error: expect.any(WipedError) };

interface Situation extends Omit<Partial<Answers>, 'machines'> {
  readonly config: Config;
  readonly disk?: DiskState;
  readonly nonce?: string;
}

type Row = [claim: string, answers: Answer[] | null, decision: object, differences?: Partial<Situation>];

function decideIn(
  { config, disk = EMPTY, nonce = formatId(1), ...more }: Situation,
  machines: Answer[] | null,
): Decision {
  return decide(disk, machines && { machines, reports: reportsIn(machines), ...more }, { ...config, nonce });
}

function table(usual: Situation, rows: Row[]): void {
  it.for(rows)('%s', ([, answers, decision, differences]) => {
    expect(decideIn({ ...usual, ...differences }, answers)).toMatchObject(decision);
  });
}

const RANDOM_IDS = { '--bootstrap-expect': list('abc', 1), '--bootstrap': DNS, '--statefulset': pod(0) };
const FIXED_IDS = { '--initial-cluster': STATIC, '--initial-cluster-state=existing': EXISTING, '--join': JOIN };

describe('a machine that shares no cluster secret with another one', () => {
  const stranger = (answer: Answer): Answer => ({ ...answer, secretDiffers: true });
  const decided = (config: Config, ...machines: Answer[]) =>
    decide(EMPTY, { machines, reports: reportsIn(machines) }, { ...config, nonce: formatId(9) });

  it.each([list('abc', 3), DNS, pod(0), pod(1)])('waits, and names it (%#)', (config) => {
    const reason = expect.stringContaining(`no cluster secret with ${urlOf('c')};`);
    expect(decided(config, empty('b'), stranger(empty('c')))).toMatchObject({ kind: 'wait', reason });
  });

  it('bootstraps if that one only stands by', () => {
    const standby = stranger(empty('d', { registration: '' }));
    expect(decided(list('abcd', 3), empty('b'), empty('c'), standby)).toMatchObject(bootstraps('a', 'b', 'c'));
  });

  it('becomes the member that an operator added at its URLs, but not the one made for an activated standby', () => {
    const activated = member('b', changed('a', ADDED, { isLearner: true, registration: registrationOf('e') }));
    expect(decided(JOIN, stranger(member('b', ADDED))).kind).toBe('join');
    expect(decided(JOIN, activated).kind).toBe('join');
    expect(decided(JOIN, stranger(activated)).kind).toBe('standby');
  });
});

describe.each(Object.entries({ ...FIXED_IDS, ...RANDOM_IDS }))('the disk overrides %s:', (_, config) => {
  table({ config }, [
    ['a log is reopened without asking', null, { kind: 'reopen' }, { disk: { hasLog: true } }],
    [
      'a standby that knows its cluster stands by without asking',
      null,
      standsBy(OTHER),
      { disk: registered('a', OTHER) },
    ],
  ]);
});

const JOIN_ONLY = { '--initial-cluster-state=existing': EXISTING, '--join': JOIN, 'no flags': flags({}) };

describe.each(Object.entries(JOIN_ONLY))('with %s, a standby that has not met its cluster', (_, config) => {
  table({ config, disk: registered('a') }, [
    ['asks first', null, ASKS],
    ['never bootstraps', [empty('b'), empty('c')], standsBy(null)],
    ['stands by even if it is listed as a member', [member('b', ADDED)], standsBy(ADDED)],
  ]);
});

describe('with --initial-cluster, a machine', () => {
  table({ config: STATIC }, [
    ['asks first', null, ASKS],
    ['must be named in the flag', null, refuses(/no member "x"/), { config: { ...STATIC, name: 'x' } }],
    [
      'must advertise the URL of the flag',
      null,
      refuses(/for "a", but/),
      { config: { ...STATIC, advertisePeerUrls: [urlOf('x')] } },
    ],
    ['waits for an unreachable member', [empty('b'), down('c')], waits(/c.test/)],
    ['waits for a member that is starting', [empty('b'), unsure('c')], waits(/c.test/)],
    ['waits for it also beside a member without a leader', [member('b', OURS), down('c')], waits(/c.test/)],
    ['does not wait if there is a leader', [member('b', led(OURS)), down('c')], BOOTSTRAPS_BY_FLAGS],
    ['bootstraps when all have answered', [empty('b'), empty('c')], BOOTSTRAPS_BY_FLAGS, { disk: registered('a') }],
    [
      'needs only one answer of a member with two URLs',
      [empty('b'), down('c')],
      { kind: 'bootstrap' },
      { config: flags({ initialCluster: [`a=${urlOf('a')}`, `b=${urlOf('b')}`, `b=${urlOf('c')}`] }) },
    ],
    ['writes the same first entries if it starts late', [member('b', OURS)], BOOTSTRAPS_BY_FLAGS],
    ['is refused if any member is in another cluster', [member('b', OURS), member('c', OTHER)], refuses(/4d already/)],
    ['stands by if it has run before', [member('b', led(hasRun('a', OURS)))], standsBy(OURS)],
    [
      'is refused then with --on-removal=exit',
      [member('b', led(hasRun('a', OURS)))],
      REFUSES_AS_WIPED,
      { config: { ...STATIC, onRemoval: 'exit' } },
    ],
    ['is refused then without a leader', [member('b', OURS), member('c', hasRun('a', OURS))], REFUSES_AS_WIPED],
    ['stands by if it was removed', [member('b', without('a', OURS))], standsBy(OURS)],
    [
      'is refused if it was removed, with --on-removal=exit',
      [member('b', without('a', OURS))],
      refuses(/was removed/),
      { config: { ...STATIC, onRemoval: 'exit' } },
    ],
    ['is refused if only a standby knows the cluster', [remembers('b', OURS), down('c')], refuses(/exists already/)],
    ['believes a member over a standby', [remembers('b', OURS), member('c', OURS)], BOOTSTRAPS_BY_FLAGS],
    ['ignores a standby of another cluster', [remembers('b', OTHER)], BOOTSTRAPS_BY_FLAGS],
  ]);
});

it('a machine without flags bootstraps alone, under another cluster id each time', () => {
  const [one, other] = [1, 2].map((nonce) => decideIn({ config: flags({}), nonce: formatId(nonce) }, []) as MemberPlan);
  expect(one).toMatchObject({ kind: 'bootstrap', bootstrap: { length: 1 }, memberId: other?.memberId });
  expect(one?.clusterId).not.toBe(other?.clusterId);
});

describe('with --initial-cluster-state=existing, a machine', () => {
  const attempt = (total: number, answered: number) => ({ attempts: { total, answered } });
  table({ config: EXISTING }, [
    ['joins as the member with its URLs', [member('b', ADDED)], JOINS],
    ['joins although one member lags behind', [member('b', OTHER), member('c', ADDED)], JOINS],
    ['retries while no member answers', [down('b'), empty('c')], retries(/9 of 10/), attempt(9, 0)],
    ['gives up after ten attempts', [down('b'), empty('c')], refuses(/none of .*b.test.* answers/), attempt(10, 0)],
    ['retries while it is not listed', [member('b', OTHER)], retries(/2 of 3/), attempt(5, 2)],
    ['gives up after three such answers', [member('b', OTHER)], refuses(/run "member add a /), attempt(5, 3)],
    ['stands by if it has run before', [member('b', led(hasRun('a', ADDED)))], standsBy(ADDED)],
    ['is refused then without a leader', [member('b', hasRun('a', ADDED))], REFUSES_AS_WIPED],
    ['is refused if two clusters answer', [member('b', ADDED), member('c', OURS)], refuses(/two clusters/)],
  ]);
});

describe('with --join, a machine', () => {
  const reserved = (isLearner: boolean) => changed('a', ADDED, { registration: registrationOf('f'), isLearner });
  table({ config: JOIN }, [
    ['never bootstraps', [empty('b'), empty('c')], standsBy(null)],
    ['stands by if it is not listed', [member('b', OTHER)], standsBy(OTHER)],
    ['joins as the member with its URLs', [member('b', ADDED)], JOINS],
    ['joins through the members that a standby names', [remembers('b', ADDED)], JOINS, { reports: [ADDED] }],
    [
      'stands by if any report says that it has run',
      [member('b', ADDED), member('c', hasRun('a', ADDED))],
      standsBy(ADDED),
    ],
    ['does not take a voter that was made for another directory', [member('b', reserved(false))], standsBy(ADDED)],
    ['takes such a learner, which cannot have voted', [member('b', reserved(true))], JOINS],
    ['is refused if two clusters answer', [member('b', ADDED), member('c', OURS)], refuses(/--join.*two clusters/)],
  ]);
});

describe.each(Object.entries(RANDOM_IDS))('if a cluster exists, a machine with %s', (_, config) => {
  const reserved = changed('a', ADDED, { registration: registrationOf('a') });
  table({ config, disk: registered('a') }, [
    ['stands by if a member reports it', [member('b', OTHER), down('c')], standsBy(OTHER)],
    ['stands by if a standby remembers it', [remembers('b', OTHER), down('c')], standsBy(OTHER)],
    ['joins as the member with its registration', [member('b', reserved), remembers('c', OTHER)], JOINS],
    ['stands by if that member has run', [member('b', hasRun('a', reserved))], standsBy(ADDED)],
    ['stands by if it lost its disk after it answered', [member('b', reserved)], standsBy(ADDED), { disk: EMPTY }],
    [
      'stands by if its disk has the data of a removed member',
      [empty('b'), empty('c')],
      standsBy(null),
      { disk: { ...EMPTY, isUnused: false } },
    ],
    [
      'joins neither of two clusters',
      [member('b', OTHER), member('c', OURS)],
      config.statefulSet ? waits(/all but one/) : refuses(/two clusters/),
    ],
  ]);
});

describe('with --bootstrap-expect or SRV records,', () => {
  const usual = { config: list('abc', 3) };
  const asB = { config: list('bca', 3, 'b'), disk: registered('b') };
  const plan = (nonce: number) =>
    decideIn({ ...usual, nonce: formatId(nonce) }, [empty('b'), empty('c')]) as MemberPlan;

  describe('an initial member', () => {
    const { clusterId, bootstrap } = plan(1);
    const begun = reportOf(clusterId, bootstrap.toReversed());
    const memberId = bootstrap.find(isAt('b'))?.id;
    const [majority, half] = [{ config: list('abc', 2) }, { config: list('abcd', 2) }];
    table(usual, [
      ['asks first', null, ASKS],
      ['bootstraps if no machine ever had a cluster', [empty('b'), empty('c')], bootstraps(...'abc')],
      ['leaves that to the lowest URL', [empty('c'), empty('a')], waits(/a.test:1 bootstraps/), asB],
      ['skips a lower URL that only joins', [empty('c'), empty('a', { registration: '' })], bootstraps(...'abc'), asB],
      ['waits for each initial member', [empty('b'), down('c')], waits(/never had one: http:..c.test:1 \(refused\)$/)],
      ['makes no voter of the rest of the list', [empty('b'), empty('c')], bootstraps(...'ab'), majority],
      ['needs no answer from the rest if that is a minority', [empty('b'), down('c')], bootstraps(...'ab'), majority],
      ['waits for the rest otherwise', [empty('b'), empty('c'), down('d')], waits(/d.test/), half],
      ['waits for any machine that runs and does not say', [empty('b'), unsure('c')], waits(/c.test/), majority],
      [
        'writes the same first entries as the one that bootstrapped',
        [member('a', begun), down('c')],
        { kind: 'bootstrap', clusterId, memberId, bootstrap },
        asB,
      ],
      [
        'writes none if the members have changed',
        [member('a', without('c', begun))],
        { kind: 'join', memberId, bootstrap: [] },
        asB,
      ],
    ]);
  });

  describe('a machine that compares the lists', () => {
    const listing = (host: string, hosts: string, count = 3) => {
      const options = { ...list(hosts, count, host), nonce: '' };
      const decision = decide(EMPTY, { machines: [unsure('z')], reports: [] }, options);
      return empty(host, { view: decision.kind === 'wait' ? decision.view : undefined });
    };
    const [b, otherC] = [listing('b', 'abc'), listing('c', 'cde')];
    const differs = waits(/differ from those of http:..c.test:1;/);
    const bySrv = { config: { ...usual.config, srv: { names: { http: '', https: '' }, expect: 3 } } };
    table(usual, [
      ['accepts another order, and more standbys', [b, listing('c', 'cbad')], bootstraps(...'abc')],
      ['waits if the initial members differ', [b, otherC], differs],
      ['waits if their number differs', [b, listing('c', 'abcde', 5)], differs],
      ['says so even if another machine would bootstrap', [empty('a'), otherC], differs, asB],
      ['compares the rest of a long list', [listing('c', 'ca', 1)], differs, { config: list('ac', 1) }],
      ['ignores the rest if that is a minority', [empty('b'), otherC], bootstraps(...'ab'), { config: list('abc', 2) }],
      ['still follows an existing cluster', [member('b', OTHER), otherC], standsBy(OTHER)],
      ['does not compare SRV records', [b, otherC], bootstraps(...'abc'), bySrv],
    ]);
  });

  describe('a machine that objects to a bootstrap', () => {
    const objection: Wait = { kind: 'wait', reason: 'it is called', topic: 'called' };
    const { view } = decideIn({ ...asB, objection }, [empty('a'), empty('c')]) as Wait;
    table(usual, [
      ['waits although all machines are empty', [empty('b'), empty('c')], waits(/it is called/), { objection }],
      ['waits although it is the only one', [], waits(/it is called/), { config: list('a', 1), objection }],
      ['still follows a member', [member('b', OTHER), empty('c')], standsBy(OTHER), { objection }],
      ['still follows a standby', [remembers('b', OTHER), empty('c')], standsBy(OTHER), { objection }],
      ['holds the machine that would bootstrap', [empty('b', { view }), empty('c')], waits(/do not agree.*b.test/)],
    ]);

    it('announces other initial members, which is what earlier releases compare', () => {
      expect(view).toMatch(/^[0-9a-f]{16}$/);
      expect(decideIn(asB, [empty('a'), empty('c')])).not.toMatchObject({ view });
    });
  });

  describe('a bootstrap by an earlier release, with ids from the flags,', () => {
    const joined = { kind: 'bootstrap', clusterId: FROM_FLAGS.clusterId, bootstrap: { length: 3 } };
    table(usual, [
      ['is joined if it has a leader', [member('b', { ...OURS, leaderId: formatId(1) }), down('c')], joined],
      ['is joined if all have answered', [member('b', OURS), empty('c')], joined],
      ['is not joined before that', [member('b', OURS), down('c')], waits(/c.test/)],
      ['is not joined if a standby remembers a cluster', [member('b', OURS), remembers('c', OTHER)], standsBy(OTHER)],
    ]);
  });

  it('all ids follow from the nonce', () => {
    const idsOf = ({ clusterId, bootstrap }: MemberPlan) => [clusterId, ...bootstrap.map(({ id }) => id)];
    expect(plan(1)).toEqual(plan(1));
    expect(new Set([...idsOf(plan(1)), ...idsOf(plan(2))]).size).toBe(8);
  });
});

describe('with --bootstrap, a machine', () => {
  const usual = { config: DNS, disk: registered('a') };
  const expecting = (count: number) => ({ config: { ...DNS, bootstrap: { expect: count } } });
  const viewOf = (hosts: string) =>
    (
      decideIn(
        usual,
        [...hosts].map((host) => empty(host)),
      ) as Wait
    ).view;
  const agreeing = (hosts: string) => [...hosts].map((host) => empty(host, { view: viewOf(hosts) }));
  const twin = empty('b', { view: viewOf('ab'), machine: { peerUrl: urlOf('a') } });
  table(usual, [
    ['announces itself before it asks', null, waits(/not been asked/)],
    ['bootstraps if it is alone', [empty('a')], bootstraps('a')],
    ['bootstraps with one voter of two machines', agreeing('ab'), bootstraps('a')],
    ['bootstraps with three voters of more', agreeing('edcba'), bootstraps(...'abc')],
    ['bootstraps with as many voters as are expected', agreeing('abc'), bootstraps(...'ab'), expecting(2)],
    ['waits for as many machines as are expected', agreeing('ab'), waits(/2 of the 3/), expecting(3)],
    ['counts a machine with two addresses once', [empty('a'), empty('a')], waits(/1 of the 2/), expecting(2)],
    ['does not count a machine that only joins', [empty('a'), empty('b', { registration: '' })], bootstraps('a')],
    ['waits for its own record', [empty('b')], waits(/does not lead to this machine/)],
    ['waits for each address', [empty('a'), down('b'), unsure('c')], waits(/b.test.*c.test/)],
    ['yields to the lowest registration', agreeing('ab'), waits(/a.test:1 bootstraps/), { disk: registered('b') }],
    ['waits until all have its view', [empty('a'), empty('b', { view: viewOf('abc') })], waits(/same machines/)],
    ['waits while two machines advertise one URL', [empty('a'), twin], waits(/several machines advertise/)],
  ]);
});

describe('with --statefulset, a pod', () => {
  const scale = (replicas: number, more: Partial<Scale> = {}) => ({
    scale: { replicas, pods: replicas, isObserved: true, isParallel: true, ...more },
  });
  const pods = (...ordinals: number[]) => ordinals.map((ordinal) => empty(`db-${ordinal}`));
  const misdirected = ifOwnAnswer(empty('db-1', { machine: { peerUrl: urlOf('db-2') } }));
  table({ config: pod(0), disk: registered('db-0'), record: { kind: 'absent' } }, [
    ['announces itself before it asks', null, waits(/not been asked/)],
    ['bootstraps as the only replica', [], bootstraps('db-0'), scale(1)],
    ['bootstraps with one voter of two replicas', pods(1), bootstraps('db-0'), scale(2)],
    ['bootstraps with three voters of more', pods(1, 2, 3, 4), bootstraps('db-0', 'db-1', 'db-2'), scale(5)],
    ['keeps to the limit of voters', pods(1, 2), bootstraps('db-0'), { ...scale(3), config: pod(0, 1) }],
    ['leaves the bootstrap to pod 0', pods(0), waits(/db-0 bootstraps/), { ...scale(2), config: pod(1) }],
    ['waits for the API', pods(1), waits(/how many pods there are: no answer/), { scale: 'no answer' }],
    ['waits if no replicas are wanted', [], waits(/no replicas/), scale(0)],
    ['waits until pods that are scaled away are gone', [], waits(/beyond 1/), scale(1, { pods: 2 })],
    ['waits until the count of pods is current', [], waits(/beyond 1/), scale(1, { isObserved: false })],
    ['waits for each pod', [...pods(1, 2), down('db-3')], waits(/db-3.*publishNotReady/), scale(4)],
    ['waits for a further pod that is still in DNS', [down('db-3')], waits(/db-3/), scale(1)],
    ['names the policy that holds the others back', [down('db-1')], waits(/Parallel/), scale(2, { isParallel: false })],
    ['does not take the answer of one pod for that of another', [misdirected], waits(/leads to .*db-2/), scale(2)],
  ]);

  const record: FoundRecord = {
    ...{ kind: 'found', version: '1', copiedFrom: null, ownerUid: undefined },
    ...{ clusterId: OURS.clusterId, voters: [0, 1, 2], failureTolerance: 1 },
  };
  const NO_API = { record: { kind: 'unknown', cause: 'no answer' } } as const;
  const COPIED = { record: { ...record, copiedFrom: 'prod' } };
  const { backup = null } = flags({ backupUrl: 'file:///backups', backupRestore: 'if-any' });
  const RESTORES = { config: { ...pod(0), backup } };
  const both = (more: Partial<ClusterReport> = {}) => [member('db-1', { ...OTHER, ...more }), member('db-2', OURS)];
  table({ config: pod(0), disk: registered('db-0'), record, ...scale(3) }, [
    ['asks for the recorded voters', [], waits(/db-1, db-2 are scaled away.*scale to 3/), scale(1)],
    ['starts empty only on purpose', pods(1, 2), waits(/all pods are empty.*delete configmap db-cluster/)],
    ['replaces lost volumes by a backup alone', pods(1, 2), { restoreReason: expect.any(String) }, RESTORES],
    ['restores nothing beside kept volumes', [], waits(/scale to 3/), { ...RESTORES, ...scale(1) }],
    ['starts nothing in a copied release', pods(1, 2), waits(/copy from namespace prod/), { ...RESTORES, ...COPIED }],
    ['waits until the record is read', pods(1, 2), waits(/db-cluster names one: no answer/), NO_API],
    [
      'bootstraps under a Role without the record',
      [],
      bootstraps('db-0'),
      { ...scale(1), record: { kind: 'forbidden' } },
    ],
    ['joins without the API', [member('db-1', OTHER)], standsBy(OTHER), NO_API],
    ['follows the recorded one of two clusters', both({ leaderId: '1' }), standsBy(OURS)],
    ['follows a recovery of the recorded cluster', both({ formerClusterId: OURS.clusterId }), standsBy(OTHER)],
    ['joins no other cluster than the recorded one', [member('db-1', OTHER)], waits(/names cluster/)],
    ['remembers no other cluster than the recorded one', [remembers('db-1', OTHER)], waits(/names cluster/)],
    ['follows the cluster with a leader if none is recorded', both({ leaderId: '1' }), standsBy(OTHER), NO_API],
    ['waits between two equal clusters', both(), waits(/all but one/), NO_API],
  ]);
});
