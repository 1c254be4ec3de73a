import { describe, expect, it } from 'vitest';
import {
  type ClusterView,
  checkLeave,
  checkPromote,
  checkReplaceByStandby,
  checkRollout,
  type Inspection,
  type MachineProfile,
  type MemberView,
  machineProfile,
  nextCandidates,
  type Policy,
  redundancyProblems,
  type StandbyView,
  verdictOf,
} from '../src/index.js';
import { learner, NOW_MS, planned, policy, silentFor, standby, view, voter } from './views.js';

const MIB = 2 ** 20;
const stateSize = { bytes: 100 * MIB, heapBytes: 10 * MIB, totalBytes: 20 * MIB };
const PROFILE: MachineProfile = {
  diskBytes: 50_000 * MIB,
  heapBytes: 2000 * MIB,
  totalBytes: 8000 * MIB,
  canWrite: true,
  quotaBytes: 2048 * MIB,
  maxRequestBytes: MIB,
  maxTxnOps: 128,
  heartbeatIntervalMs: 100,
  electionTimeoutMs: 1000,
  tokenScheme: 'simple',
  issuesTokens: true,
  requiresClientCertificates: true,
  certificateFault: '',
};

/** `broken` has links such as `inbound 2`. */
function inspected(profile: Partial<MachineProfile> = {}, ...broken: string[]): { inspection: Inspection } {
  const links = [1, 2, 3].flatMap((voterId) =>
    (['inbound', 'outbound'] as const).map((direction) => ({
      voterId,
      direction,
      failure: broken.includes(`${direction} ${voterId}`) ? 'refused' : '',
    })),
  );
  return { inspection: { atMs: NOW_MS, profile: { ...PROFILE, ...profile }, links } };
}

const votersWith = (profile: Partial<MachineProfile>, third: Partial<MemberView> = {}): MemberView[] =>
  [1, 2, 3].map((id) => voter(id, { ...inspected(profile), ...(id === 3 && third) }));
const VOTERS = votersWith({});
const ONE_DOWN = votersWith({}, silentFor(60_000));
const TOO_SMALL = inspected({ heapBytes: 8 * MIB });
const CANNOT_GROW = inspected({ heapBytes: 100 * MIB });
const OTHER_TOKENS = inspected({ tokenScheme: 'RS256' });
const reservation = { token: 1, term: 7, purpose: 'failover', forMemberId: 3 } as const;

const planOf = (members: MemberView[], standbys: StandbyView[] = []) =>
  planned(members, { activeSize: 3 }, { stateSize, standbys });

describe('the verdict on a standby', () => {
  const { maxTxnOps: _ops, tokenScheme: _scheme, issuesTokens: _issues, ...general } = PROFILE;
  const plain = machineProfile(general);

  it.each<[string, Partial<StandbyView>, string, MemberView[]?]>([
    ['that equals the voters', inspected(), 'fit'],
    ['that is smaller, but holds the quota', inspected({ diskBytes: 3000 * MIB, totalBytes: 300 * MIB }), 'fit'],
    ['that is about as small as the voters', CANNOT_GROW, 'fit', votersWith({ heapBytes: 110 * MIB })],
    ['that equals voters whose memory is full', TOO_SMALL, 'fit', votersWith({ heapBytes: 8 * MIB })],
    ['whose heap is too small', TOO_SMALL, 'unfit memory blocks'],
    ['whose heap is too small for the quota', CANNOT_GROW, 'fit'],
    ['whose heap has no margin', inspected({ heapBytes: 12 * MIB }), 'unfit memory blocks'],
    [
      'that equals voters without a margin',
      inspected({ heapBytes: 11 * MIB }),
      'fit',
      votersWith({ heapBytes: 12 * MIB }),
    ],
    ['whose disk has no margin', inspected({ diskBytes: 130 * MIB }), 'unfit disk blocks'],
    ['whose quota has no margin', inspected({ quotaBytes: 120 * MIB }), 'unfit setting blocks'],
    ['that equals voters whose quota is full', inspected({ quotaBytes: MIB }), 'fit', votersWith({ quotaBytes: MIB })],
    ['whose container is too small', inspected({ totalBytes: 16 * MIB }), 'unfit memory blocks'],
    ['whose disk is too small', inspected({ diskBytes: 105 * MIB }), 'unfit disk blocks'],
    ['whose disk is too small for the quota', inspected({ diskBytes: 1000 * MIB }), 'fit'],
    ['that cannot write', inspected({ canWrite: false }), 'unfit disk blocks'],
    ['with a quota below the state', inspected({ quotaBytes: 50 * MIB }), 'unfit setting blocks'],
    ['with a lower quota', inspected({ quotaBytes: 500 * MIB }), 'fit'],
    ['with higher limits', inspected({ quotaBytes: 4096 * MIB, maxTxnOps: 500 }), 'fit'],
    ['with smaller requests', inspected({ maxRequestBytes: 1000 }), 'fit'],
    ['with rare heartbeats', inspected({ heartbeatIntervalMs: 900, electionTimeoutMs: 9000 }), 'fit'],
    ['of a service without transactions or tokens', inspected(plain), 'fit', votersWith(plain)],
    ['with other tokens', OTHER_TOKENS, 'unfit setting limits'],
    ['that shares a setting with one voter', OTHER_TOKENS, 'fit', votersWith({}, OTHER_TOKENS)],
    ['that can only verify tokens', inspected({ issuesTokens: false }), 'unfit setting limits'],
    ['whose certificate has expired', inspected({ certificateFault: 'has expired' }), 'unfit setting limits'],
    ['that lets any client in', inspected({ requiresClientCertificates: false }), 'unfit setting limits'],
    ['that one voter cannot dial', inspected({}, 'inbound 2'), 'unfit inbound-link blocks'],
    ['that cannot dial one voter', inspected({}, 'outbound 3'), 'unfit outbound-link blocks'],
    ['that cannot dial a voter that is down', inspected({}, 'outbound 3'), 'fit', ONE_DOWN],
    [
      'that cannot dial a voter that nobody can',
      inspected({}, 'outbound 3'),
      'fit',
      votersWith({}, inspected({}, 'inbound 1', 'inbound 2', 'inbound 3')),
    ],
    ['beside a new voter', inspected(), 'unverified not-checked unknown', [...VOTERS, voter(4)]],
    ['before its inspection', { inspection: null }, 'unverified not-checked unknown'],
    ['of another protocol', { protocol: { min: 2, max: 2 } }, 'unfit version blocks'],
    ['that is not trusted', { untrusted: 'no secret' }, 'unfit not-approved blocks'],
  ])('%s', (_, given, expected, voters = VOTERS) => {
    const { state, reasons } = verdictOf(view(voters, { stateSize }), standby(9, given));
    expect([state, ...reasons.flatMap(({ code, effect }) => [code, effect])].join(' ')).toBe(expected);
  });

  it('is reported as a problem with cause and remedy, naming only the first few standbys', () => {
    const standbys = Array.from({ length: 20 }, (_, at) => standby(10 + at, TOO_SMALL));
    const problems = redundancyProblems(view(VOTERS, { stateSize, standbys }), policy());
    expect(problems).toHaveLength(6);
    expect(problems[0]).toMatchObject({
      code: 'unfit',
      text: 'standby s10 is not eligible to vote: it has 8.0 MiB of heap for the state, and needs 12.5 MiB',
      remedy: 'Raise its --max-old-space-size.',
    });
  });
});

it.each<[string, Partial<MemberView>]>([
  ['not-connected', silentFor(60_000)],
  ['fault', { answers: false, fault: 'disk-full' }],
])('a member that went down after its inspection is unfit: %s', (code, given) => {
  const verdict = verdictOf(view(VOTERS, { stateSize }), learner(4, { ...inspected(), ...given }));
  expect(verdict).toMatchObject({ state: 'unfit', reasons: [{ code }] });
});

describe('after the loss of a voter', () => {
  const does = (learners: MemberView[], standbys: StandbyView[], given: Partial<Policy> = {}): string[] =>
    planned([...ONE_DOWN, ...learners], { activeSize: 3, ...given }, { stateSize, standbys }).does;

  it('an unfit standby is passed over', () => {
    expect(does([], [standby(8, OTHER_TOKENS), standby(9, inspected())])).toEqual(['reserve 9 failover 3']);
  });

  it('a reserved standby is activated only after its inspection', () => {
    expect(does([], [standby(9, { reservation, inspection: null })])).toEqual([]);
    expect(does([], [standby(9, { reservation, ...TOO_SMALL })])).toEqual(['release 9']);
    expect(does([], [standby(9, { reservation, ...inspected() })])).toEqual(['activate 9 failover 3']);
  });

  it('a learner is promoted only if it is fit; otherwise a standby is used', () => {
    const spare = [standby(9, inspected())];
    expect(does([learner(4, inspected())], spare)).toEqual(['swap 3 for 4']);
    expect(does([learner(4, { inspection: null })], spare)).toEqual([]);
    expect(does([learner(4, OTHER_TOKENS)], spare)).toEqual(['reserve 9 failover 3']);
  });

  it('an unfit learner is kept, unless it blocks the activation of a fit standby', () => {
    const unfit = [learner(4, { ...TOO_SMALL, origin: 'automation' })];
    expect(does(unfit, [], { maxLearners: 1 })).toEqual([]);
    expect(does(unfit, [standby(9, { reservation, ...inspected() })], { maxLearners: 1 })).toEqual([
      'remove 4 stalled',
    ]);
  });
});

it('an operator may promote a learner with other security settings, but not one that would stop the cluster', () => {
  const mayPromote = (given: Partial<MemberView>): boolean =>
    checkPromote(view([...VOTERS, learner(4, given)], { stateSize }), 4, policy()).ok;
  expect([OTHER_TOKENS, { inspection: null }, TOO_SMALL].map(mayPromote)).toEqual([true, true, false]);
  expect(planned([...VOTERS, learner(4, { ...OTHER_TOKENS, promotion: 'join' })], {}, { stateSize }).does).toEqual([
    'promote 4',
  ]);
});

describe.each<Partial<MachineProfile>>([
  { heapBytes: 100 * MIB },
  { totalBytes: 100 * MIB },
  { diskBytes: 1000 * MIB },
  { quotaBytes: 500 * MIB },
  { maxRequestBytes: 1000 },
  { maxTxnOps: 9 },
  { heartbeatIntervalMs: 900, electionTimeoutMs: 9000 },
])('a machine with less capacity than the voters (%o)', (profile) => {
  const small = inspected(profile);
  const standbys = [standby(8, small)];
  const leaving = { waitsUntilMs: NOW_MS + 15_000, stops: true };

  it.each([
    ['is down', ONE_DOWN, 'failover 3', 'swap 3 for 4'],
    ['leaves', votersWith({}, { leaving }), 'drain 3', 'promote 4'],
    ['is drained', votersWith({}, { draining: true }), 'drain 3', 'promote 4'],
    ['is missing', VOTERS.slice(0, 2), 'size 0', 'promote 4'],
  ])('takes the place of a voter that %s', (_, voters, purpose, promotion) => {
    expect(planOf(voters, standbys)).toMatchObject({ does: [`reserve 8 ${purpose}`], alarms: [] });
    expect(planOf([...voters, learner(4, small)]).does).toEqual([promotion]);
  });

  it('lets the only voter leave or be replaced, and a rollout continue', () => {
    const cluster = view(VOTERS.slice(0, 1), { stateSize, standbys });
    const one = policy({ activeSize: 1 });
    expect(checkLeave(cluster, 1, one, NOW_MS).ok).toBe(true);
    expect(checkReplaceByStandby(cluster, 1, one).ok).toBe(true);
    expect(checkRollout(cluster, { memberId: 0, registrationId: 8, waitingIds: [] }, one, NOW_MS).ok).toBe(true);
  });

  it('ranks below a larger one', () => {
    expect(planOf(ONE_DOWN, [...standbys, standby(9, inspected())]).does).toEqual(['reserve 9 failover 3']);
    expect(planOf([...ONE_DOWN, learner(4, small), learner(5, inspected())]).does).toEqual(['swap 3 for 5']);
  });

  it('does not replace a healthy voter to balance zones', () => {
    const voters = VOTERS.map((one) => ({ ...one, zone: one.id === 1 ? 'a' : 'b' }));
    expect(planOf([...voters, learner(4, { ...small, zone: 'c' })]).does).toEqual([]);
  });

  it('is reported before and after it gets a vote', () => {
    for (const cluster of [view(VOTERS, { stateSize, standbys }), view(votersWith({}, small), { stateSize })])
      expect(redundancyProblems(cluster, policy())).toMatchObject([{ code: 'limits-cluster', severity: 'warning' }]);
  });
});

it('a voter replaced by a smaller machine stays a learner while down, and is swapped back on return', () => {
  const withFormer = (state: Partial<MemberView>) =>
    planOf([
      ...votersWith({}, CANNOT_GROW),
      learner(4, { ...inspected(), origin: 'automation', triggers: { join: false }, ...state }),
    ]).does;
  expect(withFormer(silentFor(60_000))).toEqual([]);
  expect(withFormer({})).toEqual(['swap 3 for 4']);
});

it('the largest undersized standby is reserved, even if a voter is undersized too', () => {
  const tiny = inspected({ heapBytes: 20 * MIB });
  const standbys = [standby(8, tiny), standby(9, CANNOT_GROW)];
  expect(planOf([voter(1, inspected()), voter(2, tiny)], standbys).does).toEqual(['reserve 9 size 0']);
});

it.each<[string, Partial<StandbyView>, string[]]>([
  ['yields to a larger one', inspected(), ['release 8', 'reserve 9 failover 3']],
  ['does not yield to its equal', CANNOT_GROW, ['activate 8 failover 3']],
  ['does not wait for the inspection of another', { inspection: null }, ['activate 8 failover 3']],
  ['does not yield to one that has failed', { ...inspected(), failedActivations: 1 }, ['activate 8 failover 3']],
])('a reserved undersized standby %s', (_, other, does) => {
  expect(planOf(ONE_DOWN, [standby(8, { ...CANNOT_GROW, reservation }), standby(9, other)]).does).toEqual(does);
});

it.each<[string, MemberView['origin'], number, string[]]>([
  ['is replaced once the quota is half full, if the automation added it', 'automation', 150, ['reserve 9 size 3']],
  ['keeps its vote until then', 'automation', 1000, []],
  ['keeps its vote while an operator raises a full quota, one voter at a time', 'operator', 100, []],
])('a voter with a lower quota %s', (_, origin, mib, does) => {
  const voters = votersWith({}, { ...inspected({ quotaBytes: mib * MIB }), origin });
  expect(planOf(voters, [standby(9, inspected())]).does).toEqual(does);
});

it('the next candidates are the best two of each zone', () => {
  const standbys = [10, 11, 12, 13, 14].map((id) =>
    standby(id, { zone: id === 14 ? 'b' : 'a', ...(id === 10 && TOO_SMALL) }),
  );
  expect(nextCandidates(view(VOTERS, { stateSize, standbys })).map(({ name }) => name)).toEqual(['s11', 's14', 's12']);
});

describe('a rollout', () => {
  const replicas = { count: 5, maxVoters: 3 };

  const alone = { members: VOTERS.slice(0, 1) };

  it.each<[string, Partial<StandbyView>, boolean, Partial<ClusterView>?, Partial<Policy>?]>([
    ['goes on after a fit standby', inspected(), true],
    ['goes on after one that is not meant to vote', { ...TOO_SMALL, standbyOnly: true }, true],
    ['goes on after a replica that no vote depends on', { ...TOO_SMALL, ordinal: 4 }, true, { replicas }],
    ['waits for an inspection', { inspection: null }, false],
    ['waits at an unfit standby', TOO_SMALL, false],
    ['waits at one with another secret', { untrusted: 'another secret' }, false],
    ['waits at one that was drained', { drained: true }, false],
    ['waits at one that the leader does not know', { registrationId: 8 }, false],
    ['waits while the automation is paused', inspected(), false, {}, { paused: true }],
    ['goes on beside the only voter', inspected(), true, alone, { activeSize: 1 }],
    ['waits there if no standby is activated', inspected(), false, alone, { activeSize: 1, paused: true }],
  ])('%s', (_, given, goesOn, rest = {}, settings = {}) => {
    const cluster = view(VOTERS, { stateSize, standbys: [standby(9, given)], ...rest });
    const question = { memberId: 0, registrationId: 9, waitingIds: [] };
    expect(checkRollout(cluster, question, policy({ activeSize: 3, ...settings }), NOW_MS).ok).toBe(goesOn);
  });
});

it('a learner that cannot write is no successor of a voter', () => {
  const mayReplace = (canWrite: boolean) =>
    checkReplaceByStandby(view([...votersWith({}), learner(4, inspected({ canWrite }))], { stateSize }), 2, policy())
      .ok;
  expect([mayReplace(true), mayReplace(false)]).toEqual([true, false]);
});
