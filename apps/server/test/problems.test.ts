import { problemOf } from '@understudy/membership';
import { BackupStatus, ClusterState, ClusterStatusResponse, MemberReport } from '@understudy/protocol';
import { expect, it } from 'vitest';
import { diagnosed } from '../src/status/state/condition.js';

const N2 = { id: 2, name: 'n2' };
const status = ClusterStatusResponse.create({ voters: 3, answeringVoters: 3, quorum: 2, failureTolerance: 1 });
const stateWith = (fields: Partial<ClusterState>) =>
  diagnosed(ClusterState.create({ confirmed: true, status, ...fields }));

it('merges the problems of the leader, of reports and of backups, each once and the most severe first', () => {
  const state = stateWith({
    problems: { items: [problemOf('disk-full', N2), problemOf('NOSPACE', N2)] },
    reports: [MemberReport.create({ problems: { items: [problemOf('disk-full', N2)] } })],
    backup: BackupStatus.create({ error: 'access denied' }),
  });
  expect(state.problems?.items.map(({ code }) => code)).toEqual(['NOSPACE', 'disk-full', 'backup-failing']);
  expect(state.alarms).toMatchObject([{ kind: 'NOSPACE', memberId: 2, advice: expect.stringContaining('compact') }]);
  expect(state.notes).toEqual([expect.stringContaining('n2'), expect.stringContaining('access denied')]);
});

it('is degraded by a critical problem of an unknown kind, unless the report is outdated', () => {
  const problems = { items: [{ ...problemOf('other', N2), code: 'of-a-later-release', severity: 'critical' }] };
  const conditionAt = (ageMs: number) => stateWith({ reports: [MemberReport.create({ problems, ageMs })] }).condition;
  expect([conditionAt(0), conditionAt(60_000)]).toEqual(['degraded', 'healthy']);
});
