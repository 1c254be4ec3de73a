/** The specification of `decide` for a running machine. This one is `a`; the voters of cluster `old` are a, b and c. */

import type { Answer } from '@understudy/cluster/internal/peers';
import { describe, expect, it } from 'vitest';
import { decide } from '../../src/generations/decide.js';
import type { Situation } from '../../src/generations/decision.js';
import { machinesIn } from '../../src/generations/machines.js';
import { type GenerationReport, generationIn } from '../../src/generations/report.js';
import { down, leader, type More, sightingOf, since, standby, urlOf, voter } from './reports.js';

const clone = (host: string, more: More = {}, revision = 5) =>
  leader(host, { clusterId: 'old', ...more }, { id: 'x', leaderId: 'x', voterSets: [['x']], revision });
const answerOf = (host: string, leaderId = ''): Answer => {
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
const ASKS: More = { isRequested: true };
const YIELDS: More = { ...ASKS, mayYield: true };
const MANUAL = { isAutomatic: false };

const RECOVERS = { kind: 'renew', keepsData: true, replaced: [{ clusterId: 'old', lost: 'recent-changes' }] };
const STARTS_EMPTY = { kind: 'renew', keepsData: false, replaced: [{ lost: 'everything' }] };
const SERVES = { kind: 'serve' };
const waits = (reason: RegExp) => ({ kind: 'stalled', reason: expect.stringMatching(reason) });
const nominates = (nominee: string) => ({ kind: 'stalled', nominee });
const withholds = (reason: RegExp) => ({ kind: 'withhold', reason: expect.stringMatching(reason) });
const yieldsTo = (clusterId: string) => ({ kind: 'yield', cluster: { clusterId } });

type Machines = [own: GenerationReport, ...others: (GenerationReport | Answer)[]];
type Row = [claim: string, machines: Machines, decision: object, differences?: Partial<Situation>];

function table(rows: Row[]): void {
  it.for(rows)('%s', ([, [report, ...others], decision, differences]) => {
    const sightings = [report, ...others].map(sightingOf);
    const situation: Situation = {
      ...{ own: report, all: machinesIn(report, sightings), sightings, hasLeader: Boolean(report.member?.leaderId) },
      ...{ hasMoved: false, needsRequest: false, leasesLeftMs: 0, strandedForMs: 0, lostForMs: 3000 },
      ...{ isAutomatic: true, goneAfterMs: 30_000, expectedCopies: undefined, ...differences },
    };
    expect(decide(situation)).toMatchObject(decision);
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
    ['so may one that has no report yet', [A, answerOf('b')], waits(/no answer from .*b\.test/)],
    ['a load balancer hides machines', [voter('a', {}, { isListed: false })], waits(/load balancer/)],
    ['a minority of the expected copies waits', [A, B], waits(/needs 3 of the 4 .*expected/), { expectedCopies: 4 }],
    ['also on request', [voter('a', {}, ASKS)], waits(/lower expectedCopies/), { expectedCopies: 3 }],
    ['a majority of them is enough', [A, standby('b', { copies: 3 })], RECOVERS, { expectedCopies: 3 }],
    [
      'a larger last number counts instead',
      [A, standby('b', { copies: 4 })],
      waits(/3 of the 4 .*last had/),
      { expectedCopies: 3 },
    ],
    ['without that option, the last number counts', [A, standby('b', { copies: 5 })], waits(/3 of the 5 .*last had/)],
    ['a request overrides that number', [voter('a', {}, { copies: 5, ...ASKS })], RECOVERS],
    ['a copy with two addresses counts once', [A, B, B], waits(/only 2/), { expectedCopies: 5 }],
    [
      'an election does not make way for a successor',
      [voter('a', {}, since(1)), voter('b'), leader('d', { ...SUCCEEDS, ...since(2) })],
      waits(/electing/),
    ],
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
    ['one survey is not enough', [A, B, C], nominates('a'), { lostForMs: 0 }],
    ['it can be turned off', [A, B, C], waits(/recover\(\)/), MANUAL],
    ['a request on any copy allows it', [A, B, standby('c', { isRequested: true })], RECOVERS, MANUAL],
    ['a voter that returns joins the successor', [A, leader('d', SUCCEEDS)], yieldsTo('d'), MANUAL],
    ['an election is no reason to join another cluster', [A, voter('b'), leader('d')], waits(/electing/)],
    ['a lost majority is', [A, leader('d')], yieldsTo('d')],
    ['a plain request gives up no data to it', [voter('a', {}, ASKS), leader('d')], waits(/yield: true/), MANUAL],
    ['a request to yield does', [voter('a', {}, YIELDS), leader('d')], yieldsTo('d'), MANUAL],
    ['another deployment at a reused address is ignored', [A, leader('d', { names: ['other'] })], RECOVERS],
  ]);
});

describe('with a leader', () => {
  const old = (host: string, more: More) => leader(host, { clusterId: 'old', ...more });
  const NEW = { ...SUCCEEDS, ...since(2) };
  const RETURNED = { ...NEWCOMER, ...since(null, 1) };
  const WAITS = withholds(/yield: true \}\) here/);
  table([
    ['one cluster serves', [leader('a'), down('b')], SERVES],
    ['a cluster that has kept its quorum serves beside its successor', [old('a', since(1)), leader('b', NEW)], SERVES],
    ['whoever asks', [old('a', { ...since(1), ...YIELDS }), leader('b', { ...NEW, ...YIELDS })], SERVES],
    ['so does a copy that has just joined it', [standby('a', NEWCOMER), old('c', since(1)), leader('b', NEW)], SERVES],
    ['the successor rejoins it', [leader('a', NEW), old('b', since(1))], yieldsTo('old')],
    ['or waits for a request', [leader('a', NEW), old('b', since(1))], WAITS, MANUAL],
    ['also during an election there', [leader('a', NEW), voter('b', {}, since(1)), voter('c')], WAITS, MANUAL],
    ['a plain request is not enough', [leader('a', { ...NEW, ...ASKS }), old('b', since(1))], WAITS, MANUAL],
    [
      'on a request to yield it rejoins',
      [leader('a', { ...NEW, ...YIELDS }), old('b', since(1))],
      yieldsTo('old'),
      MANUAL,
    ],
    ['a successor serves beside voters that were down', [leader('a', NEW), old('b', RETURNED)], SERVES],
    ['even if they have served since', [leader('a', NEW), old('b', since(3, 1))], SERVES],
    ['those voters join it', [old('a', RETURNED), leader('b', NEW)], yieldsTo('b'), MANUAL],
    ['their later writes need another request', [old('a', since(3, 1)), leader('b', NEW)], WAITS, MANUAL],
    [
      'a cluster that was bootstrapped beside a working one yields',
      [leader('a', since(2)), leader('b', since(1))],
      yieldsTo('b'),
    ],
    ['one that was only down keeps its data', [old('a', RETURNED), leader('b', since(2))], WAITS],
    [
      'an unused cluster makes way for it',
      [leader('a', since(2), { revision: 1 }), old('b', RETURNED)],
      yieldsTo('old'),
      MANUAL,
    ],
    [
      'of two that return together, neither serves before one has yielded',
      [old('a', RETURNED), leader('b', since(null, 2))],
      withholds(/has to yield/),
    ],
    [
      'replaced data waits for the voters of its successor',
      [old('a', RETURNED), standby('b', { clusterId: 'new', ...SUCCEEDS, ...since(null, 2) })],
      withholds(/was replaced/),
    ],
    ['a newcomer interrupts nobody', [leader('a'), leader('b', NEWCOMER)], SERVES],
    ['a new clone yields unasked', [clone('a', NEWCOMER), clone('b')], yieldsTo('old'), MANUAL],
    ['a clone that has served does not', [clone('a'), clone('b')], WAITS, MANUAL],
    ['a clone in service stays, whatever the revisions', [clone('a'), clone('b', NEWCOMER, 6)], SERVES],
    ['a clone with more writes keeps them', [clone('a', NEWCOMER, 6), clone('b')], WAITS],
    ['also when the other has caught up', [clone('a', NEWCOMER), clone('b')], WAITS, { needsRequest: true }],
    ['a moved only voter waits for all', [clone('a', NEWCOMER), down('b')], withholds(/clone/), { hasMoved: true }],
    ['at its own address it does not', [clone('a', NEWCOMER), down('b')], SERVES],
  ]);
});

describe('beside a leader that it does not follow', () => {
  const LEADER = { ...answerOf('b', 'b'), generation: voter('b', { leaderId: 'b' }) };
  const ASKS = { kind: 'withhold', needsRequest: true } as const;
  const LONG = { strandedForMs: 15_000 };
  table([
    ['a standby tries to register', [standby('a'), LEADER], SERVES],
    ['in the end it forgets the history that it knew', [standby('a'), LEADER], yieldsTo('old'), LONG],
    ['so does a member that the leader does not list', [voter('d'), LEADER], yieldsTo('old'), LONG],
    ['unless that takes a request', [voter('d'), LEADER], ASKS, { ...LONG, ...MANUAL }],
    ['a plain request is not enough', [{ ...voter('d'), isRequested: true }, LEADER], ASKS, { ...LONG, ...MANUAL }],
    ['a request to yield is', [{ ...voter('d'), mayYield: true }, LEADER], yieldsTo('old'), { ...LONG, ...MANUAL }],
    ['a listed member keeps its vote', [A, LEADER], SERVES, LONG],
  ]);
});

it.for(['', 'null', '{}', JSON.stringify({ ...A, member: {} })])('the report %j is ignored', (header) => {
  expect(generationIn(header)).toBeUndefined();
});
