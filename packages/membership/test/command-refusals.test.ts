import { describe, expect, it } from 'vitest';
import {
  type AddRequest,
  type CheckResult,
  type ClusterView,
  checkAddMember,
  checkDrain,
  checkDrainCancel,
  checkLeave,
  checkPromote,
  checkRemoveMember,
  checkReplace,
  checkReplaceByStandby,
  checkUpdate,
  estimateCatchUpMs,
  type MemberView,
  type SnapshotProgress,
} from '../src/index.js';
import { LAST_INDEX, learner, NOW_MS, policy, STEADY, silentFor, view, voter } from './views.js';
import { n, verdict } from './wording.js';

const TRIO = [voter(1), voter(2), voter(3)];
const DOWN = silentFor(2_000);
const UNSTARTED = { ...DOWN, started: false };
const URL = 'http://10.0.0.9:2380';

it.each<[string, (cluster: ClusterView, id: number) => CheckResult]>([
  ['remove', checkRemoveMember],
  ['promote', (cluster, id) => checkPromote(cluster, id, policy())],
  ['update', (cluster, id) => checkUpdate(cluster, id, [URL])],
  ['replace', (cluster, id) => checkReplaceByStandby(cluster, id, policy())],
  ['drain', checkDrain],
  ['drain --cancel', checkDrainCancel],
  ['leave', (cluster, id) => checkLeave(cluster, id, policy(), NOW_MS)],
])('%s names an unknown id in hex', (_, check) => {
  expect(verdict(check(view(TRIO), 0xab))).toBe('not-found: no member 00000000000000ab');
});

describe('adding', () => {
  const add = (members: readonly MemberView[], rest: Partial<AddRequest>): string => {
    const request = { id: 9, role: 'learner', peerUrls: [URL], ...rest } as const;
    return verdict(checkAddMember(view(members), request, policy({ maxLearners: 2, maxReaders: 2 })));
  };

  it.each<[Partial<AddRequest>, string]>([
    [{ id: 2 }, `id-exists: ${n(2)} exists already`],
    [{ peerUrls: [] }, 'peer-urls-invalid: a member needs at least one peer URL'],
    [{ peerUrls: [URL, URL] }, `peer-urls-invalid: a peer URL is given twice: ${URL}, ${URL}`],
    [{ role: 'reader' }, 'too-many-readers: there are 2 readers, and maxReaders is 2'],
  ])('says what is wrong with %j', (request, expected) => {
    expect(add([...TRIO, voter(4, { role: 'reader' }), voter(5, { role: 'reader' })], request)).toBe(expected);
  });

  it('counts a learner that has not started against the limit, but not one that became unreachable', () => {
    expect(add([...TRIO, learner(4), learner(5, UNSTARTED)], {})).toBe(
      'too-many-learners: there are 2 learners, and maxLearners is 2',
    );
    expect(add([...TRIO, learner(4), learner(5, DOWN)], {})).toBe('ok');
  });

  it.each<[MemberView[], string]>([
    [
      [voter(1), voter(2), voter(3, UNSTARTED)],
      'not-enough-started: 2 of 3 voters have started; with one more voter the quorum is 3',
    ],
    [
      [voter(1, { started: false })],
      'not-enough-started: 0 of 1 voters have started; with one more voter the quorum is 2',
    ],
    [[...TRIO, voter(4, DOWN), voter(5, DOWN)], `unhealthy: voters that do not answer: ${n(4)}, ${n(5)}`],
  ])('refuses a voter that would endanger the quorum (%#)', (members, expected) => {
    expect(add(members, { role: 'voter' })).toBe(expected);
  });
});

describe('removing', () => {
  const joining = (id: number): MemberView => learner(id, { promotion: 'join', ...UNSTARTED });

  it('a voter beside learners that are in sync is allowed only if the other voters are a quorum', () => {
    const inSync = [4, 5].map((id) => learner(id, { promotion: 'join' }));
    const behind = inSync.map((one) => ({ ...one, track: { ...one.track, closeSinceMs: null } }));
    const isAllowed = (members: MemberView[]) => checkRemoveMember(view(members), 1).ok;
    expect(isAllowed([...TRIO, ...inSync])).toBe(true);
    expect(isAllowed([...TRIO, ...behind])).toBe(false);
    expect(isAllowed([voter(1), voter(2), voter(3, DOWN), ...inSync])).toBe(false);
  });

  it.each<[string, MemberView[], string]>([
    ['the only voter', [voter(1)], `last-voter: ${n(1)} is the only voter`],
    [
      'a voter beside one that has not started',
      [voter(1), voter(2), voter(3, UNSTARTED)],
      `not-enough-started: without ${n(1)}, 1 of 2 voters have started; the quorum is 2`,
    ],
    [
      'a voter beside one that is down',
      [voter(1), voter(2), voter(3, DOWN)],
      `unhealthy: without ${n(1)}, 1 of 2 voters answer; the quorum is 2`,
    ],
    [
      'a voter beside two that are joining',
      [...TRIO, joining(4), joining(5)],
      `unhealthy: without ${n(1)}, 2 of 4 voters answer, counting those that are joining (${n(4)}, ${n(5)}); the quorum is 3`,
    ],
  ])('%s is refused with the reason', (_, members, expected) => {
    expect(verdict(checkRemoveMember(view(members), 1))).toBe(expected);
  });
});

describe('replacing', () => {
  const replace = (members: readonly MemberView[], replaces: number): string =>
    verdict(checkReplace(view(members), { id: 9, peerUrls: [URL], replaces }, policy()));

  it('is allowed while a voter is down, since the new member is a learner', () => {
    expect(replace([voter(1), voter(2), voter(3, DOWN)], 3)).toBe('ok');
  });

  it('is refused for a non-voter, naming its role, and for a voter that is already being replaced', () => {
    const members = [...TRIO, learner(4, { replaces: 2 })];
    expect(replace(members, 4)).toBe(`not-voter: ${n(4)} is a learner; only voters are replaced`);
    expect(replace(members, 2)).toBe(`replacing: ${n(4)} is already replacing ${n(2)}`);
  });
});

describe('promoting', () => {
  const sending = (totalBytes: number | null): Partial<MemberView> => ({
    replication: 'snapshot',
    snapshot: { sentBytes: 1_572_864, totalBytes },
  });
  const SENT = `in-snapshot: ${n(4)} is still being sent a snapshot: 1.5 MiB are sent; `;
  const promote = (members: readonly MemberView[]): string => verdict(checkPromote(view(members), 4, policy()));

  it.each<[Partial<MemberView>, string]>([
    [{ role: 'reader' }, `not-learner: ${n(4)} is a reader; only learners can be promoted`],
    [DOWN, `silent: ${n(4)} has not answered within an election timeout`],
    [{ ...DOWN, fault: 'disk-failed' }, `silent: ${n(4)} cannot write: its disk fails`],
    [
      { ...DOWN, fault: 'not-acknowledging' },
      `silent: ${n(4)} answers heartbeats, but acknowledges no entries in time`,
    ],
    [{ recovering: true }, `recovering: ${n(4)} lost a part of its log and is fetching it again`],
    [{ replication: 'probe' }, `probing: it is not known yet where the log of ${n(4)} ends`],
    [sending(null), `${SENT}it is not known yet when it will be ready`],
  ])('is refused with the reason why the member is not eligible (%#)', (state, expected) => {
    expect(promote([...TRIO, learner(4, state)])).toBe(expected);
  });

  it('reports no percentage for a snapshot of size 0', () => {
    expect(promote([...TRIO, learner(4, sending(0))])).toContain(SENT);
  });

  it('includes the learner when checking that a quorum of voters has started', () => {
    expect(promote([voter(1), voter(2, UNSTARTED), voter(3, UNSTARTED), learner(4)])).toBe(
      'not-enough-started: 2 of 4 voters would have started; the quorum would be 3',
    );
  });
});

describe('the estimate of a catch-up', () => {
  it.each([
    ['is 0 for a learner that is close', 0, 0, 5_000, 0],
    ['is 0 exactly at promoteMaxLag', 2_500, 2_500, 5_000, 0],
    ['is unknown while the learner gets no closer', 3_000, 3_000, 5_000, null],
    ['is unknown before any time has passed', 4_000, 3_000, 0, null],
  ])('%s', (_, lagThen, lagNow, passedMs, expected) => {
    const catchUp = { replication: 'replicate', sinceMs: NOW_MS - passedMs, lag: lagThen, sentBytes: 0 } as const;
    const member = learner(4, { match: LAST_INDEX - lagNow, track: { ...STEADY, catchUp } });
    expect(estimateCatchUpMs(view([...TRIO, member]), member, policy())).toBe(expected);
  });

  it('derives the rate of a snapshot from the bytes sent since the first observation', () => {
    const catchUp = { replication: 'snapshot', sinceMs: NOW_MS - 1_000, lag: 9_000, sentBytes: 300 } as const;
    const snapshot: SnapshotProgress = { sentBytes: 400, totalBytes: 1_000 };
    const member = learner(4, { replication: 'snapshot', snapshot, track: { ...STEADY, catchUp } });
    // 100 bytes a second, and 600 are left.
    expect(estimateCatchUpMs(view([...TRIO, member]), member, policy())).toBe(6_000);
  });
});
