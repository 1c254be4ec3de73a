/**
 * Makes the directory of a surviving member a new cluster of one, while no process runs on it. Or reports what that
 * would keep and lose, by trying it on a copy. In place of a data directory, each function takes one of its archives.
 */

import { join } from 'node:path';
import {
  type DataDirectory,
  dataDirectoryOf,
  type ForcedCluster,
  hasMemberData,
  listArchives,
  ownerOfArchive,
  partsOf,
  recoverMember,
  rehearseRecovery,
} from '@understudy/cluster/internal/directory';
import { formatId } from '@understudy/cluster/internal/tables';
import type { RevisionRaise } from '@understudy/mvcc';
import { RaftNode, type Transport } from '@understudy/raft-node';
import type { Losses } from '@understudy/state-machine';
import { readAppliedEntry } from '@understudy/state-machine/internal';
import { type Disk, systemDisk } from '@understudy/store';
import type { WalLevel } from '@understudy/wal-level';
import { bumpRevision } from './bump-revision.js';
import { checkLog } from './check-log.js';
import { ConfigError, throwAsConfigError } from './config-error.js';
import { findStoppedMember, refuseEtcdDirectory } from './data-directory.js';
import { OutvotedState } from './outvoted-state.js';
import { ORIGINALS, openSurvivorState, type RecoveryMode, type SurvivorState } from './survivor-state.js';

export interface Survivor extends ForcedCluster {
  /** The revision of the keys after all entries of the log are applied. */
  readonly revision: number;
  /** A description of the damage to the log; null if there is none. */
  readonly damage: string | null;
  /** The last index that this member has acknowledged. Entries between `lastIndex` and this one are lost. */
  readonly acknowledgedIndex: number;
  /** Set if a salvage loses records. `originals` is the folder in which it keeps the damaged state. */
  readonly salvage?: Losses & { readonly originals: string };
}

export interface Inspection {
  readonly survivor: Survivor;
  /** A migration from etcd is under way, so a recovery keeps the revision. */
  readonly isMigrating: boolean;
  /** Undefined if the state has no record of this member. */
  readonly member: { readonly name: string; readonly peerUrls: readonly string[] } | undefined;
  /** What `@understudy/backup` compares with the backups. */
  readonly position: {
    readonly clusterId: string;
    readonly ownerId: string | null;
    readonly location: NonNullable<BackupsRow['location']> | null;
    readonly revision: number;
    readonly committedIndex: number;
    readonly losesRecords: boolean;
  };
}

type BackupsRow = SurvivorState['state']['ladder']['backups'];

export interface RecoveryOptions extends RevisionRaise {
  readonly mode: RecoveryMode;
  /** What an operator has agreed to. `recover` refuses a log that no longer ends there. */
  readonly inspected?: Pick<Survivor, 'lastIndex' | 'lastTerm'>;
}

/**
 * Reports the result that `recoverSurvivor` would have, except the new ids. The directory is only read.
 * Needs space for a copy in the system's temporary directory. Rejects with ConfigError, or WalError `locked`, `io`.
 */
export async function inspectSurvivor(dataDir: string): Promise<Survivor> {
  return (await inspectRecovery(dataDir, { mode: 'exact' })).survivor;
}

/** Like `inspectSurvivor`, for `recover`. The survivor's own revision is the one before the bump. */
export async function inspectRecovery(dataDir: string, { mode }: Pick<RecoveryOptions, 'mode'>): Promise<Inspection> {
  const owner = ownerOfArchive(dataDir);
  const { member } = owner === null ? await findStoppedMember(dataDir) : partsOf(dataDir);
  if (owner === null) await offerArchives(dataDir).catch(throwAsConfigError);
  const { report } = await checkLog(member);
  if (report.verdict === 'new') throw new ConfigError(`${dataDir} has no log of a member`);
  if (report.identityFault !== null) {
    throw new ConfigError(`it is not known which member the log in ${dataDir} is of: ${report.identityFault}`);
  }
  await refuseOutvoted(dataDir);
  const { forced, revision, isMigrating, losses, backups, record } = await rehearseRecovery(dataDir, {
    ...survivorHost(mode),
    finish: async (forced, log, opened) => {
      const replayed = await replay(log, opened, { bumpRevision: 0 });
      const { ladder, members } = opened.state;
      const isMigrating = ladder.migration.isClosed;
      return { forced, ...replayed, isMigrating, backups: ladder.backups, record: members.get(forced.memberId) };
    },
  });
  const { damage, acknowledged, recovery } = report;
  const survivor = {
    ...forced,
    memberId: report.identity?.memberId ?? forced.memberId,
    // After an earlier recovery, the forced log names the directory's first cluster instead.
    formerClusterId: report.identity?.clusterId ?? forced.formerClusterId,
    revision,
    ...(losses && { salvage: { ...losses, originals: join(dataDirectoryOf(owner ?? dataDir).member, ORIGINALS) } }),
    damage: damage === null ? null : `${damage.what} ${damage.where}: ${damage.detail}`,
    acknowledgedIndex: Math.max(forced.lastIndex, acknowledged?.lastIndex ?? 0, recovery?.highWaterIndex ?? 0),
  };
  const position = {
    clusterId: formatId(survivor.formerClusterId),
    ownerId: backups.ownerId,
    location: backups.location ?? null,
    revision,
    committedIndex: Math.min(forced.knownCommitted, forced.lastIndex),
    losesRecords: losses !== undefined,
  };
  return { survivor, isMigrating, member: record, position };
}

/** Throws ConfigError if the directory has archives only. They may be of any age, so the operator has to name one. */
async function offerArchives(dataDir: string): Promise<void> {
  if (await hasMemberData(dataDir)) return;
  const paths = (await listArchives(dataDir, systemDisk)).map(({ name }) => join(dataDir, name));
  const archives = await Promise.all(paths.reverse().map(describeArchive));
  if (archives.length === 0) return;
  throw new ConfigError(
    `${dataDir} has no log of a member, but has data that was set aside, the newest first: ${archives.join(', ')}. Run "ctl recover FOLDER --dry-run" on such a folder of each machine, and recover the one with the highest last term, then the highest last index`,
  );
}

async function describeArchive(path: string): Promise<string> {
  const checked = await checkLog(path).catch((error: Error) => error);
  if (checked instanceof Error) return `${path} (${checked.message})`;
  const { identity, lastIndex } = checked.report;
  return `${path} (cluster ${identity === null ? 'unknown' : formatId(identity.clusterId)}, last index ${lastIndex})`;
}

/**
 * Makes the directory a cluster of one, or leaves it unchanged. The revision is raised and the history compacted, unless
 * `bumpRevision` is 0. Rejects with ConfigError if its state cannot be repaired, StoreError `locked`, WalError `io`.
 */
export function recoverSurvivor(dataDir: string, raise: RevisionRaise = {}): Promise<ForcedCluster> {
  return recover(dataDir, { ...raise, mode: 'exact' });
}

/** `recoverSurvivor` with options. `raisedRevision` is absent if the revision was kept. */
export async function recover(
  dataDir: string,
  options: RecoveryOptions,
): Promise<ForcedCluster & { readonly raisedRevision?: number }> {
  const { mode, inspected, ...raise } = options;
  await refuseEtcdDirectory(ownerOfArchive(dataDir) ?? dataDir);
  await refuseOutvoted(dataDir);
  return recoverMember(dataDir, {
    ...survivorHost(mode),
    finish: async (forced, log, opened) => {
      if (inspected && (inspected.lastIndex !== forced.lastIndex || inspected.lastTerm !== forced.lastTerm)) {
        throw new ConfigError(`the member in ${dataDir} has run since it was inspected; nothing was changed`);
      }
      const isListed = opened.state.members.get(forced.memberId) !== undefined;
      if (opened.salvaged === null && isListed && raise.bumpRevision === 0) return forced;
      const { revision, raisedRevision } = await replay(log, opened, raise);
      return raisedRevision === revision ? forced : { ...forced, raisedRevision };
    },
  }).catch(throwAsConfigError);
}

function refuseOutvoted(dataDir: string): Promise<void> {
  const directory = ownerOfArchive(dataDir) === null ? dataDirectoryOf(dataDir) : partsOf(dataDir);
  return new OutvotedState(systemDisk, directory).refuseRecovery();
}

function survivorHost(mode: RecoveryMode) {
  return {
    readApplied: (copy: DataDirectory) => readAppliedEntry(systemDisk, copy.state),
    openState: (copy: DataDirectory, log: WalLevel, disk: Disk) => openSurvivorState(copy, log, disk, mode),
    refuse: (message: string) => new ConfigError(message),
  };
}

/** For an election with one voter, and for applying all entries. */
const REPLAY_TIMEOUT_MS = 120_000;

const NO_PEERS: Transport = {
  start: () => undefined,
  setPeers: () => undefined,
  send: () => 'unknown-peer',
  sendSnapshot: () => Promise.reject(new Error('there is no peer to send to')),
  peerStatus: () => null,
  stop: () => Promise.resolve(),
};

/** Runs the member without a network until it has applied everything, then salvages and bumps. Closes log and state. */
async function replay(
  log: WalLevel,
  { state, salvaged }: SurvivorState,
  raise: RevisionRaise,
): Promise<{ revision: number; raisedRevision: number; losses: Losses | undefined }> {
  const id = log.identity.memberId;
  const node = await RaftNode.start({ log, transport: NO_PEERS, stateMachine: state }, { id });
  try {
    await new Promise<void>((resolve, reject) => {
      node.on('fatal', reject);
      node.on('leader-change', () => {
        if (node.leader !== 0) resolve();
      });
      if (node.leader !== 0) resolve();
    });
    await node.readBarrier({ timeoutMs: REPLAY_TIMEOUT_MS });
    const losses = await salvaged?.finish(state);
    const { revision } = state.mvcc;
    await bumpRevision(log, state, raise);
    return { revision, raisedRevision: state.mvcc.revision, losses };
  } finally {
    await node.stop();
  }
}
