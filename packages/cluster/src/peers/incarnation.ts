/** The incarnation of a member, as its handshakes describe it, and what to do if its directory is an older copy. */

import { randomInt } from 'node:crypto';
import { promisify } from 'node:util';
import type { LifeClaim } from '@understudy/transport-ws';
import type { DirectoryIdentity, WalLevel } from '@understudy/wal-level';
import { missingBoots } from '../identity/compare.js';
import { formatId } from '../records/member-id.js';
import type { ClusterReport } from '../records/member-view.js';
import type { Logger } from '../runtime/logger.js';

/** The limit of `randomInt`. */
const MAX_INCARNATION_ID = 2 ** 48 - 1;

/** To be called before raft-node writes to the log: `openedTerm` and `openedIndex` are those at its opening. */
export function newIncarnation(log: Pick<WalLevel, 'hardState' | 'lastIndex' | 'recovering'>): LifeClaim {
  const { recovering } = log;
  return {
    lifeId: randomInt(1, MAX_INCARNATION_ID),
    openedTerm: log.hardState.term,
    openedIndex: log.lastIndex(),
    recovering: recovering !== null,
    voteLost: recovering?.voteProven === false,
  };
}

/** What the directory lacks, by the reports of others before the member starts; null if nothing. */
export function findRollbackInReports(
  { clusterId, memberId, directoryId, bootCount }: Omit<DirectoryIdentity, 'formerClusterId'>,
  reports: readonly ClusterReport[],
): string | null {
  // No report has the present incarnation yet, so it gets an id that is never drawn.
  const own = { bootCount, lifeId: MAX_INCARNATION_ID };
  const records = reports
    .flatMap((report) => (report.clusterId === formatId(clusterId) ? report.members : []))
    .filter((record) => record.id === formatId(memberId) && record.directoryId === directoryId);
  return records.map(({ life }) => life && missingBoots(life, own)).find(Boolean) ?? null;
}

/** The member stops voting, and counts for nothing until it has refetched. To be called before it sends any message. */
export function markVoteLost(log: WalLevel, logger: Logger, forgotten: string): Promise<void> {
  if (log.recovering?.voteProven === false) return Promise.resolve();
  const text =
    'this data directory is an older copy of itself: the member refetches its data from its peers and does not vote any more; to restore its vote, remove it and add it again';
  logger.error({ forgotten }, text);
  const cause = { reason: `rolled back: ${forgotten}`, voteProven: false };
  const highWater = { highWaterIndex: log.lastIndex(), highWaterTerm: log.hardState.term };
  return promisify(log.beginRecovery).call(log, { ...cause, ...highWater });
}
