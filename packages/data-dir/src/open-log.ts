/**
 * Opens the log of a directory that has one. Damage to entries that the state contains is compacted. After other damage,
 * the log is opened to recover if there are peers to recover from.
 */
import { type KnownMembers, openOrRepairLog, partsOf, readKnownMembers } from '@understudy/cluster/internal/directory';
import type { ClusterReport } from '@understudy/cluster/internal/tables';
import { readAppliedEntry } from '@understudy/state-machine/internal';
import { systemDisk } from '@understudy/store';
import { type WalError, WalLevel, type WalLevelDeps, type WalLevelOptions } from '@understudy/wal-level';
import { damagedLogError, identityLostError } from './damage.js';
import type { ClusterFlags } from './initial-cluster.js';
import type { Logger } from './logger.js';

export interface OpenExistingLogDeps {
  readonly wal: WalLevelDeps;
  /** The directory of the file of known members. */
  readonly memberDirectory: string;
  readonly logger: Logger;
  /** Requests the list of members from the machines in the flags. Used if there is no file of known members. */
  readonly ask: () => Promise<readonly ClusterReport[]>;
}

/** The flags that are used to find the peers if the file of known members is lost. */
export interface MemberFlags extends Pick<ClusterFlags, 'advertisePeerUrls' | 'initialCluster'> {
  readonly dataDir: string;
}

/** Rejects with ConfigError if the log is damaged and cannot recover, and with the errors of `WalLevel.open`. */
export async function openExistingLog(
  deps: OpenExistingLogDeps,
  config: MemberFlags,
  options: WalLevelOptions,
): Promise<WalLevel> {
  const open = (more: WalLevelOptions): Promise<WalLevel> =>
    WalLevel.open(deps.wal, { ...options, ...more }).catch((error: WalError) => {
      throw error.code === 'identity-lost' ? identityLostError(config.dataDir, error.message) : error;
    });
  return openOrRepairLog({
    open,
    logger: deps.logger,
    readApplied: () => readAppliedEntry(deps.wal.disk ?? systemDisk, partsOf(deps.memberDirectory).state),
    findKnown: () => findKnownMembers(deps, config),
    refuse: (damage) => damagedLogError(config.dataDir, damage),
  });
}

/** The members from the file; else from the report of a machine in the flags; else from the flags themselves. */
async function findKnownMembers(deps: OpenExistingLogDeps, config: MemberFlags): Promise<KnownMembers> {
  const known = await readKnownMembers(deps.memberDirectory, deps.wal.disk);
  if (known !== null) return known;
  const [report] = await deps.ask();
  const own = config.advertisePeerUrls;
  const described =
    report === undefined
      ? config.initialCluster.map(({ peerUrls }) => ({ peerUrls, voter: true }))
      : report.members.map(({ peerUrls, isLearner }) => ({ peerUrls, voter: !isLearner }));
  // This member is found by its URLs, since its id is in the damaged log. The ids here are only placeholders.
  const members = described.map((member, position) => ({ id: position + 1, ...member }));
  const self = members.find(({ peerUrls }) => peerUrls.some((url) => own.includes(url)))?.id ?? 0;
  return { self, members };
}
