// The members side by side: release, disk, how long each has had its role, and timings.
import type { ClusterState, MemberReport } from '@understudy/protocol';
import { performanceOf } from '@understudy/protocol/internal';
import { bytes, duration } from '../ui/format.js';
import { Badge, Card } from '../ui/layout.js';
import { type Column, Table } from '../ui/table.js';
import { type Machine, machinesOf } from './machines.js';

export function MembersTable({ state }: { readonly state: ClusterState }) {
  const reported = (title: string, cell: (report: MemberReport) => string): Column<Machine> => ({
    title,
    numeric: true,
    cell: ({ member }) => {
      const report = state.reports.find(({ id }) => id === member?.id);
      // The last report of an unreachable member is old.
      return report === undefined || !member?.answers ? '–' : cell(report);
    },
  });
  const timing = (title: string, field: 'syncUs' | 'roundTripUs' | 'loopLagUs'): Column<Machine> => ({
    title,
    numeric: true,
    cell: ({ member }) => {
      const us = member && performanceOf(state, member.id)?.[field];
      return us ? duration(us / 1000) : 'unknown';
    },
  });
  return (
    <Card title="Members" flush>
      <Table
        label="Members"
        rows={machinesOf(state).filter(({ member }) => member !== undefined)}
        rowKey={({ ref }) => ref}
        columns={[
          { title: 'Name', cell: ({ name }) => <strong>{name}</strong> },
          {
            title: 'Role',
            cell: ({ role, rung }) => (rung === 'lost' ? <Badge tone="bad">{role}, down</Badge> : role),
          },
          reported('Version', ({ version }) => version),

          reported('Size on disk', ({ diskBytes }) => bytes(diskBytes)),
          reported('Free disk', ({ freeBytes }) => (freeBytes === undefined ? '–' : bytes(freeBytes))),
          reported('Verified', (report) => verified(report, state.timeMs)),
          reported('In this role for', ({ roleSinceMs }) => duration(Math.max(0, state.timeMs - roleSinceMs))),
          timing('Sync', 'syncUs'),
          timing('Round trip', 'roundTripUs'),
          timing('Loop lag', 'loopLagUs'),
        ]}
      />
    </Card>
  );
}

function verified({ integrity }: MemberReport, nowMs: number): string {
  if (integrity === undefined) return 'unknown';
  return integrity.verifiedMs === 0 ? 'never' : `${duration(Math.max(0, nowMs - integrity.verifiedMs))} ago`;
}
