/** The members' timings and heaviest clients, as `ctl status` and the console select them. */
import type { ClusterState, LadderMember, MemberPerformance, ProblemList } from '../gen/index.js';

/** A member whose report is older has stopped answering. */
export const REPORT_FRESH_MS = 5000;

interface HeavyClient {
  /** The member that it is connected to. */
  readonly member: LadderMember;
  readonly address: string;
  readonly user: string;
  readonly callsPerSecond: number;
  readonly bytesPerSecond: number;
  /** The mean number of its calls in progress. */
  readonly load: number;
}

/** Undefined if the member has no fresh report. */
export function performanceOf({ reports }: ClusterState, memberId: number): MemberPerformance | undefined {
  return reports.find(({ id, ageMs }) => id === memberId && ageMs < REPORT_FRESH_MS)?.performance;
}

export function hasSlowDisk(problems: ProblemList | undefined, memberId: number): boolean {
  return problems?.items.some((problem) => problem.code === 'disk-slow' && problem.memberId === memberId) ?? false;
}

/** The clients of all members, the highest load first. */
export function heaviestClients(state: ClusterState, limit: number): HeavyClient[] {
  const clients = (state.status?.members ?? []).flatMap((member) =>
    (performanceOf(state, member.id)?.clients?.items ?? []).map(({ address, user, spanMs, calls, bytes, busyUs }) => ({
      member,
      address,
      user,
      callsPerSecond: (1000 * calls) / spanMs,
      bytesPerSecond: (1000 * bytes) / spanMs,
      load: busyUs / 1000 / spanMs,
    })),
  );
  return clients.sort((a, b) => b.load - a.load).slice(0, limit);
}
