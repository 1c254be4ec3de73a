import { problemOf, type StandbyView } from '@understudy/membership';
import { BackupStatus, ClusterState, ClusterStatusResponse, MemberReport } from '@understudy/protocol';
import { expect, it } from 'vitest';
import { followStandbys } from '../../src/status/events/leader-events.js';
import { diagnosed } from '../../src/status/state/condition.js';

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
  const problems = { items: [{ ...problemOf('disk-slow', N2), code: 'of-a-later-release', severity: 'critical' }] };
  const conditionAt = (ageMs: number) => stateWith({ reports: [MemberReport.create({ problems, ageMs })] }).condition;
  expect([conditionAt(0), conditionAt(60_000)]).toEqual(['degraded', 'healthy']);
});

it.each(['migration-pending', 'auth-pending'] as const)('is not healthy while %s refuses all clients', (code) => {
  expect(stateWith({ problems: { items: [problemOf(code, null)] } }).condition).toBe('degraded');
});

it('records an outage of standbys once, after they had time to reconnect, and leaves out drained ones', () => {
  const follow = followStandbys();
  const eventsAt = (nowMs: number, up?: number): string[] => {
    const standbys = [1, 2, 3, 4, 5, 6].map((id) => {
      return { registrationId: id, name: `s${id}`, connected: id === up, drained: id === 6, lastSeenMs: 0 };
    });
    return follow(standbys as StandbyView[], nowMs).map(({ text }) => text);
  };
  expect(eventsAt(1000)).toEqual([]);
  expect(eventsAt(6000)).toEqual(['5 standbys are unreachable (s1, s2, s3 and 2 more)']);
  expect(eventsAt(11_000, 2)).toEqual(['standby s2 is reachable again']);
});
