/** The voters' slow disks. The leader's view lacks those that the quorum waits for, since their voters do not lag. */
import { ObserverService, ReportRequest } from '@understudy/protocol';
import { hasSlowDisk } from '@understudy/protocol/internal';
import type { LeaderCalls } from '../../dispatch/leader-calls.js';
import type { Ladder } from '../../ladder/ladder.js';

/** The time of one sync in milliseconds, by member id. */
export type SlowDisks = ReadonlyMap<number, number>;

/** Asks the followers that vote. One that does not answer is left out. */
export async function findSlowDisks({ executor }: Ladder, peers: LeaderCalls): Promise<SlowDisks> {
  const { members, leaderId, electionTimeoutMs } = executor.view();
  const found = new Map<number, number>();
  const ask = async (id: number): Promise<void> => {
    const { report } = await peers.ask(id, ObserverService.methods.report, ReportRequest.create(), electionTimeoutMs);
    if (report?.performance && hasSlowDisk(report.problems, id)) found.set(id, report.performance.syncUs / 1000);
  };
  const followers = members.filter(({ id, role, answers }) => role === 'voter' && answers && id !== leaderId);
  await Promise.allSettled(followers.map(({ id }) => ask(id)));
  return found;
}
