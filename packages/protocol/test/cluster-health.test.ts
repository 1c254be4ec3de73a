import { expect, it } from 'vitest';
import { ClusterProblem, ClusterState, ClusterStatusResponse, LadderMember, MigrationStatus } from '../src/index.js';
import { clusterHealth, problemGroups, quotaUsage } from '../src/internal/index.js';

const WHOLE = { voters: 3, answeringVoters: 3, quorum: 2, failureTolerance: 1 };
const status = (fields: Partial<ClusterStatusResponse>) => ({
  status: ClusterStatusResponse.create({ ...WHOLE, ...fields }),
});
const without = (fields: Partial<LadderMember>) =>
  status({ answeringVoters: 2, failureTolerance: 0, members: [LadderMember.create({ role: 'voter', ...fields })] });
const problem = (code: string, severity: string) => ({
  problems: { items: [ClusterProblem.create({ code, severity, text: 'X' })] },
});
const REPLACED = status({
  members: [
    LadderMember.create({ name: 'n1', role: 'learner', replacedBy: 4 }),
    LadderMember.create({ id: 4, name: 'n4', role: 'voter', answers: true }),
  ],
});
const voters = (...all: Partial<LadderMember>[]) =>
  all.map((fields, at) => LadderMember.create({ id: at + 1, role: 'voter', ...fields }));
const UP = { answers: true };
const twoWith = (fault: string) => status({ answeringVoters: 1, members: voters(UP, { fault }, { fault }) });
const slowDisks = (...ids: number[]) => ({
  ...status({ members: voters(UP, UP, UP) }),
  problems: { items: ids.map((memberId) => ClusterProblem.create({ code: 'disk-slow', memberId, text: 'X' })) },
});

it.each<[string, boolean, Partial<ClusterState>]>([
  ['Healthy. The cluster survives 1 failure.', false, problem('version-pending', 'info')],
  ['Healthy.', false, { confirmed: true, condition: 'no-quorum' }],
  ['Healthy. With only 1 voter, one failure', false, status({ voters: 1, quorum: 1, failureTolerance: 0 })],
  ['Degraded. n2 is down: one more failure stops writes.', true, without({ name: 'n2' })],
  ['Degraded. n2 is out of service', true, without({ name: 'n2', fault: 'disk-full' })],
  ['Degraded. n4 replaced n1, which is down; the', false, { ...REPLACED, ...problem('unreachable', 'warning') }],
  ['Degraded. X; the', true, { ...REPLACED, ...problem('repair-blocked', 'critical') }],
  ['Degraded. Redundancy is reduced', true, status({ failureTolerance: 0 })],
  ['Degraded. X; the cluster survives 1 failure.', false, problem('backup-late', 'warning')],
  ['Degraded. X; one more', true, { ...without({}), ...problem('of-a-later-release', 'critical') }],
  ['Unavailable. The database is full', true, problem('NOSPACE', 'critical')],
  ['(CORRUPT): writes are refused', true, problem('CORRUPT', 'critical')],
  ['Unavailable. Clients are refused', true, { migration: MigrationStatus.create({ phase: 'following' }) }],
  ['until the migration', true, problem('migration-pending', 'warning')],
  ['Unavailable. Too few voters', true, status({ answeringVoters: 1 })],
  ['Unavailable. Too few voters', true, twoWith('disk-stalled')],
  ['Degraded. The quorum needs a voter whose disk is full', true, twoWith('disk-full')],
  ['Degraded. The disks of all voters are slow', false, slowDisks(1, 2, 3)],
  ['Degraded. X', false, slowDisks(1, 2)],
  ['Unavailable. No leader', true, { confirmed: false }],
  ['Unavailable. The quorum is lost', true, { confirmed: false, condition: 'no-quorum' }],
])('says "%s", urgent: %s', (text, isUrgent, fields) => {
  const health = clusterHealth(ClusterState.create({ confirmed: true, ...status({}), ...fields }));
  expect(`${health.level}. ${health.sentence}`).toContain(text);
  expect(health.isUrgent).toBe(isUrgent);
});

it('groups the problems of one kind only if they share a remedy', () => {
  const items = ['a', 'b', 'a'].map((remedy) => ClusterProblem.create({ code: 'unfit', remedy }));
  expect(problemGroups(ClusterState.create({ problems: { items } })).map(({ length }) => length)).toEqual([2, 1]);
});

it('lists the machines of a group by name, whichever failed first', () => {
  const items = ['n10', 'n3', 'n2'].map((machine) => ClusterProblem.create({ machine, remedy: 'a' }));
  const [group] = problemGroups(ClusterState.create({ problems: { items } }));
  expect(group?.map(({ machine }) => machine)).toEqual(['n2', 'n3', 'n10']);
});

it('prints no size for a quota that is turned off', () => {
  expect(quotaUsage({ usedBytes: 1536, quotaBytes: 2 ** 31 })).toBe('1.5 KiB of 2 GiB');
  expect(quotaUsage({ usedBytes: 0, quotaBytes: Number.MAX_SAFE_INTEGER })).toBe('0 B, no quota');
});
