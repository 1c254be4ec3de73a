/** The specification of `decide` for a running machine. This one is `a`; the voters of cluster `old` are a, b and c. */
import { describe, expect, it } from 'vitest';
import type { GenerationInput, RunningMachine } from '../src/bootstrap/decision.js';
import { decideGeneration } from '../src/bootstrap/generation.js';
import type { Answer } from '../src/peers/discovery.js';
import { type GenerationReport, generationIn, type MemberPosition } from '../src/peers/generation-report.js';

type More = Partial<GenerationReport>;

const urlOf = (host: string): string => `http://${host}.test:1`;
const standby = (host: string, more: More = {}): GenerationReport => ({
  ...{ processId: host, peerUrl: urlOf(host), names: ['app'], clusterId: 'old', member: null, replaced: [] },
  ...{ servingSinceMs: 1, isListed: true, isRequested: false, nominee: 'a', isIdle: false, absentMs: {}, ...more },
});
const POSITION = { leaderId: '', voterSets: [[...'abc']], canVote: true, appliedIndex: 9, revision: 5 };
const voter = (host: string, position: Partial<MemberPosition> = {}, more: More = {}) =>
  standby(host, { member: { ...POSITION, id: host, logEnd: { term: 2, index: 9 }, ...position }, ...more });
/** The only voter of a cluster that has its name. */
const leader = (host: string, more: More = {}, position: Partial<MemberPosition> = {}) =>
  voter(host, { leaderId: host, voterSets: [[host]], ...position }, { clusterId: host, ...more });
const clone = (host: string, more: More = {}, revision = 5) =>
  leader(host, { clusterId: 'old', ...more }, { id: 'x', leaderId: 'x', voterSets: [['x']], revision });
const down = (host: string): Answer => ({ url: urlOf(host), kind: 'silent', cause: 'refused' });
const released = (host: string, leaderId = ''): Answer => {
  const view = {
    name: '',
    peerUrls: [],
    clientUrls: [],
    isLearner: false,
    directoryId: '',
    life: null,
    registration: '',
  };
  const report = { clusterId: 'old', leaderId, appliedIndex: 9, members: [...'abc'].map((id) => ({ ...view, id })) };
  return { url: urlOf(host), kind: 'member', machine: { peerUrl: urlOf(host), memberId: host }, report };
};

const [A, B, C] = [voter('a'), standby('b'), standby('c')];
const SUCCEEDS: More = { replaced: [{ clusterId: 'old', cause: 'majority-lost', lost: 'everything' }] };
const NEWCOMER: More = { servingSinceMs: null };
const MANUAL = { isAutomatic: false };

const RECOVERS = { kind: 'renew', plan: null, replaced: [{ clusterId: 'old', lost: 'recent-changes' }] };
const STARTS_EMPTY = { kind: 'renew', plan: { kind: 'bootstrap' }, replaced: [{ lost: 'everything' }] };
const SERVES = { kind: 'serve' };
const waits = (reason: RegExp) => ({ kind: 'stalled', reason: expect.stringMatching(reason) });
const nominates = (nominee: string) => ({ kind: 'stalled', nominee });
const withholds = (reason: RegExp) => ({ kind: 'withhold', reason: expect.stringMatching(reason) });
const yieldsTo = (clusterId: string) => ({ kind: 'yield', cluster: { clusterId } });

type Machines = [own: GenerationReport, ...others: (GenerationReport | Answer)[]];
type Row = [
  claim: string,
  machines: Machines,
  decision: object,
  differences?: Partial<RunningMachine & GenerationInput>,
];

function table(rows: Row[]): void {
  it.for(rows)('%s', ([, [report, ...others], decision, differences]) => {
    const machines = [report, ...others].map(
      (one): Answer =>
        'kind' in one ? one : { url: one.peerUrl, kind: 'unsure', cause: '', machine: one, generation: one },
    );
    const own = {
      report,
      hasLeader: Boolean(report.member?.leaderId),
      hasMoved: false,
      leasesLeftMs: 0,
      strandedForMs: 0,
      lostForMs: 3000,
    };
    const input = { isAutomatic: true, goneAfterMs: 30_000, expect: 1, nonce: '1'.repeat(16), ...differences };
    expect(decideGeneration({ ...own, ...differences }, { machines, reports: [] }, input)).toMatchObject(decision);
  });
}

describe('without a leader', () => {
  const absent = (ms: number) => voter('a', {}, { absentMs: { c: ms } });
  table([
    ['the survivor starts a generation', [A, B, C], RECOVERS],
    ['without a survivor it starts empty', [standby('a'), B, C], STARTS_EMPTY],
    ['a listed machine that is unreachable is not gone', [A, B, down('c')], waits(/c\.test.*peers lists/)],
    ['nor is one that was listed recently', [absent(29_999), B], waits(/not listed it for 30s/)],
    ['after that time it is', [absent(30_000), B], RECOVERS],
    ['a starting machine may have data', [A, B, standby('c', { clusterId: null })], waits(/starting/)],
    ['a load balancer hides machines', [voter('a', {}, { isListed: false })], waits(/load balancer/)],
    ['the expected copies must answer', [A, B], waits(/2 of the 3/), { expect: 3 }],
    ['a majority with data elects a leader', [A, voter('b'), C], waits(/electing/)],
    ['clones of one voter are no majority', [A, voter('b', { id: 'a' })], RECOVERS],
    ['a voter with a damaged log does not count', [A, voter('b', { canVote: false })], RECOVERS],
    ['a joint configuration needs both majorities', [voter('a', { voterSets: [['a'], [...'abc']] })], RECOVERS],
    ['the newest configuration counts', [A, voter('b', { appliedIndex: 10, voterSets: [['b']] })], waits(/electing/)],
    ['a later term beats a longer log', [A, voter('d', { logEnd: { term: 3, index: 8 } })], nominates('d')],
    [
      'a later generation beats both',
      [A, voter('d', { logEnd: { term: 1, index: 1 } }, { clusterId: 'new', ...SUCCEEDS })],
      nominates('d'),
    ],
    ['own leases expire first', [A, B, C], waits(/expired/), { leasesLeftMs: 1 }],
    ['all must agree', [A, B, standby('c', { nominee: null })], nominates('a')],
    ['one probe is not enough', [A, B, C], nominates('a'), { lostForMs: 0 }],
    ['it can be turned off', [A, B, C], waits(/recover\(\)/), MANUAL],
    ['a request on any copy allows it', [A, B, standby('c', { isRequested: true })], RECOVERS, MANUAL],
    ['a voter that returns joins the successor', [A, leader('d', SUCCEEDS)], yieldsTo('d'), MANUAL],
    ['an election is no reason to join another cluster', [A, voter('b'), leader('d')], waits(/electing/)],
    ['a lost majority is', [A, leader('d')], yieldsTo('d')],
    ['another deployment at a reused address is ignored', [A, leader('d', { names: ['other'] })], RECOVERS],
    ['a voter of an earlier release counts', [A, released('b')], waits(/electing/)],
    ['its leases get time to expire', [standby('a'), released('b')], nominates('a')],
    ['then it is left behind', [standby('a'), released('b')], STARTS_EMPTY, { lostForMs: 12_000 }],
    [
      'but not if an upgrade can save its data',
      [standby('a', { isRequested: true }), released('b')],
      waits(/upgrade/),
      MANUAL,
    ],
  ]);
});

describe('with a leader', () => {
  const THREE = { voterSets: [[...'axy']] };
  table([
    ['one cluster serves', [leader('a'), down('b')], SERVES],
    ['the younger of two yields', [leader('a', { servingSinceMs: 2 }), leader('b')], yieldsTo('b')],
    ['the older waits for that', [leader('a'), leader('b', { servingSinceMs: 2 })], withholds(/second cluster/)],
    ['more voters win', [leader('a', { servingSinceMs: 2 }, THREE), leader('b')], withholds(/second cluster/)],
    [
      'an empty cluster yields unasked',
      [leader('a', {}, { ...THREE, revision: 1 }), leader('b')],
      yieldsTo('b'),
      MANUAL,
    ],
    ['one with data does not', [leader('a'), leader('b')], withholds(/recover\(\)/), MANUAL],
    ['the side that asks is kept', [leader('a', {}, THREE), leader('b', { isRequested: true })], yieldsTo('b'), MANUAL],
    ['a successor never yields', [leader('a', SUCCEEDS), voter('b', { leaderId: 'b' })], withholds(/second/)],
    ['a newcomer interrupts nobody', [leader('a'), leader('b', NEWCOMER)], SERVES],
    ['a new clone yields unasked', [clone('a', NEWCOMER), clone('b')], yieldsTo('old'), MANUAL],
    ['a clone that has served does not', [clone('a'), clone('b')], withholds(/recover\(\)/), MANUAL],
    ['the clone with more writes stays', [clone('a', NEWCOMER, 6), clone('b')], withholds(/second/)],
    ['a moved only voter waits for all', [clone('a', NEWCOMER), down('b')], withholds(/clone/), { hasMoved: true }],
    ['at its own address it does not', [clone('a', NEWCOMER), down('b')], SERVES],
  ]);
});

describe('beside a leader that it does not follow', () => {
  const LEADER = { ...released('b', 'b'), generation: voter('b', { leaderId: 'b' }) };
  const LONG = { strandedForMs: 15_000 };
  table([
    ['a standby tries to register', [standby('a'), LEADER], SERVES],
    ['in the end it forgets the history that it knew', [standby('a'), LEADER], yieldsTo('old'), LONG],
    ['so does a member that the leader does not list', [voter('d'), LEADER], yieldsTo('old'), LONG],
    ['unless that takes a request', [voter('d'), LEADER], SERVES, { ...LONG, ...MANUAL }],
    ['a listed member keeps its vote', [A, LEADER], SERVES, LONG],
  ]);
});

it.for(['', 'null', '{}', JSON.stringify({ ...A, member: {} })])('the report %j is ignored', (header) => {
  expect(generationIn(header)).toBeUndefined();
});
