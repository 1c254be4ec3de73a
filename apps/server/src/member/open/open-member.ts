/** The server's storage for one start of a member: how it opens its log and its state, and the limits of its node. */

import { dataDirectoryOf } from '@understudy/cluster/internal/directory';
import {
  type ClusterMember,
  type MemberHost,
  type MemberMode,
  type MemberStart,
  memberReport,
} from '@understudy/cluster/internal/machine';
import { findCluster } from '@understudy/cluster/internal/peers';
import { type ClusterReport, formatId, hasLeft } from '@understudy/cluster/internal/tables';
import { Ballast, ConfigError, explainDiskFull, openExistingLog, openState } from '@understudy/data-dir';
import { OutvotedState } from '@understudy/data-dir/internal';
import type { RaftNode, RaftNodeOptions } from '@understudy/raft-node';
import { closeWith, pathOf, rawHttpResponse } from '@understudy/rpc-server';
import { type ApplyResult, type ReplicatedState, StateDirectory } from '@understudy/state-machine';
import { INDEXED_RECORDS } from '@understudy/state-machine/internal';
import type { Disk } from '@understudy/store';
import type { WalLevel, WalLevelDeps, WalLevelOptions } from '@understudy/wal-level';
import { bootstrapFromBackup } from '../../bootstrap/sources/backup.js';
import { otherUrls } from '../../bootstrap/sources/flags.js';
import { refuseMarked } from '../../bootstrap/wiped-mark.js';
import type { Config } from '../../config/config.js';
import type { Environment } from '../../environment.js';
import type { PeerBackend, PeerPort } from '../../peers/peer-port.js';
import { REGISTER_PATH } from '../../peers/peer-routes.js';
import { DiskTimings } from '../../telemetry/disk-timings.js';
import type { Logger } from '../../telemetry/logger.js';
import { PeerTimings } from '../../telemetry/peer-timings.js';
import { versionReport } from '../../version.js';
import { clusterVersion } from '../api-version.js';
import { maxGatheredBytes } from '../memory-budget.js';
import { forceByFlag } from './force-by-flag.js';
import { logBounds } from './log-bounds.js';
import { checkRestoredAlone } from './restored-alone.js';

interface StorageDeps {
  readonly logger: Logger;
  readonly peerPort: PeerPort;
  readonly environment: Environment;
}

type MemberNode = RaftNode<ApplyResult, object>;

export interface OpenMember extends ClusterMember<ReplicatedState, MemberNode> {
  readonly disk: DiskTimings;
  readonly peerTimings: PeerTimings;
  readonly ballast: Ballast;
  /** The location of other files of the member. */
  readonly files: { readonly disk: Disk; readonly folder: string };
  readonly states: StateDirectory;
  readonly outvotedState: OutvotedState;
  /** Why this start could not use the state on disk; null if it could. */
  readonly damageAtStart: string | null;
}

/** The end of the log that is kept in memory for followers that lag: about 5,000 small entries. */
const LOG_TAIL_BYTES = 2 * 1024 * 1024;
/**
 * Older entries that were read for a peer that catches up. In a larger cache they outlive V8's young generation, and all
 * that the peer is sent stays in memory until a full collection.
 */
const LOG_READ_CACHE_BYTES = 2 * 1024 * 1024;

/** A peer that restarts with its app is reported as unreachable only after this time. */
const APP_RESTART_MS = 60_000;

/** The most that reads make the cache of values grow to, and the same as a share of the limit for the state. */
const MAX_CACHE_BYTES = 128 * 1024 * 1024;
const CACHE_SHARE = 1 / 8;

/**
 * Small flushes: each is in memory until it is on the disk, the allocator keeps the most that was ever needed,
 * and a start applies again what was not flushed.
 */
const FLUSH_ENTRIES = 1500;
const FLUSH_BYTES = 2 * 1024 * 1024;
/** If flushes fall behind by this share of the limit for the state, entries wait for them. */
const UNFLUSHED_SHARE = 1 / 8;

/** A proposal may be larger than its request by half: for the structure of a transaction, and headers. */
const PROPOSAL_HEADROOM = 1.5;

export async function prepareStorage<Mode extends MemberMode<OpenMember>>(
  deps: StorageDeps,
  config: Config,
  serve: (start: MemberStart<OpenMember>) => Mode,
): Promise<MemberHost<Mode>> {
  const { logger, environment } = deps;
  const { disk } = environment;
  const { dataDir } = config;
  if (config.forceNewCluster) await forceByFlag(config, logger);
  const directory = dataDirectoryOf(dataDir);
  const files = { disk, folder: directory.member };
  const timings = new DiskTimings();
  const peerTimings = new PeerTimings();
  const ballast = new Ballast(dataDir, config.ballastBytes, logger, disk);
  let states: StateDirectory;
  let outvotedState: OutvotedState;
  let damageAtStart: string | null = null;
  return {
    logOptions: logOptions(config),
    onLogSync: (durationMs, bytes) => timings.walSynced(durationMs, bytes),
    restore: (plan) => bootstrapFromBackup(deps, config, plan),
    openLog: (wal, options) => openLog(deps, config, wal, options),
    checkIds: (ids) => refuseMarked(dataDir, ids, disk),
    openState: async (opened) => {
      states = await StateDirectory.open(directory.state, disk);
      const onFlush = (durationMs: number): void => timings.stateFlushed(durationMs);
      const onDamage = (damage: string): void => {
        damageAtStart = damage;
      };
      const place = { ...stateLimits(environment, config), directory, states, disk, logger, onFlush, onDamage };
      const state = await openState(place, config, opened);
      try {
        checkRestoredAlone({ ...opened, state }, config, logger);
        outvotedState = new OutvotedState(disk, directory);
        state.setOutvoted(config.hashCheckIntervalMs > 0 && (await outvotedState.isMarked('in-use')));
        return state;
      } catch (error) {
        await state.close();
        throw error;
      }
    },
    nodeSettings: (state) => ({
      requiresAuthentication: () => state.mvcc.auth.enabled || config.clusterSecret !== null,
      observers: {
        onRoundTrip: (peer, durationMs) => peerTimings.roundTrip(peer, durationMs),
        onSnapshotEnded: (ended) => peerTimings.snapshotEnded(ended),
      },
      // The peer port checks certificates, as its flags say.
      transportOptions: { authentication: 'none', ...(environment.isUnattended && { faultAfterMs: APP_RESTART_MS }) },
      nodeOptions: nodeOptions(config, files),
    }),
    serve: (start) => {
      const member: OpenMember = {
        ...start.member,
        disk: timings,
        peerTimings,
        ballast,
        files,
        states,
        outvotedState,
        damageAtStart,
      };
      return serve({ ...start, member });
    },
    explain: (error) => explainDiskFull(explainLog(error, config), dataDir, ballast),
  };
}

function logOptions({ walEngine, walParanoid }: Config): WalLevelOptions {
  return { engine: walEngine, paranoid: walParanoid, tailBytes: LOG_TAIL_BYTES, readCacheBytes: LOG_READ_CACHE_BYTES };
}

async function openLog(
  { logger, peerPort }: StorageDeps,
  config: Config,
  wal: WalLevelDeps,
  options: WalLevelOptions,
): Promise<WalLevel> {
  const ask = (): Promise<ClusterReport[]> => findCluster(otherUrls(config), peerPort.dial);
  const memberDirectory = dataDirectoryOf(config.dataDir).member;
  const log = await openExistingLog({ wal, memberDirectory, logger, ask }, config, options);
  if (log.engine !== options.engine) {
    logger.info(
      { engine: log.engine, flag: options.engine },
      `the log keeps its engine, since --wal-engine is for a new data directory; to change it, stop this member and run "ctl wal convert --to ${options.engine}" on the directory`,
    );
  }
  return log;
}

function explainLog(error: unknown, config: Config): unknown {
  if (error instanceof ConfigError || (error as Error).name !== 'WalError') return error;
  const { code, message } = error as { code: string; message: string };
  if (code === 'full') return error;
  if (code === 'locked')
    return ConfigError.forFlag('data-dir', `${config.dataDir} is in use: ${message}`, { code: 'in-use' });
  return ConfigError.forFlag('data-dir', `${config.dataDir} cannot be used (${code}): ${message}`);
}

function stateLimits(
  { memoryLimit }: Environment,
  { scrubIntervalMs }: Config,
): Partial<Parameters<typeof openState>[0]> {
  return {
    selfRepair: { scrubIntervalMs },
    omitDamagedValues: true,
    maxGatheredBytes: memoryLimit && maxGatheredBytes(memoryLimit),
    maxUnflushedBytes: memoryLimit && Math.max(FLUSH_BYTES, UNFLUSHED_SHARE * memoryLimit.totalBytes),
    indexedRecords: INDEXED_RECORDS,
    now: () => performance.now(),
    maxCacheBytes: Math.min(MAX_CACHE_BYTES, Math.floor((memoryLimit?.totalBytes ?? 0) * CACHE_SHARE)),
  };
}

function nodeOptions(config: Config, { disk, folder }: OpenMember['files']): Omit<RaftNodeOptions, 'id'> {
  return {
    heartbeatIntervalMs: config.heartbeatIntervalMs,
    electionTimeoutMs: config.electionTimeoutMs,
    earlyFailover: config.earlyFailover,
    maxProposalBytes: Math.ceil(config.maxRequestBytes * PROPOSAL_HEADROOM),
    snapshotEntries: config.snapshotCount,
    applyKeepsData: false,
    flushEntries: Math.min(FLUSH_ENTRIES, config.snapshotCount),
    flushBytes: FLUSH_BYTES,
    keepEntries: config.catchUpEntries,
    ...logBounds(config, disk, folder),
    learnerSource: config.learnerSource,
    learnerBytesPerSecond: config.learnerBytesPerSecond,
  };
}

/** What the peer port serves for a member. `onStandby` accepts the connections on which standbys register. */
export function peerBackend(member: OpenMember, onStandby: PeerBackend['onUpgrade']): PeerBackend {
  const { id, state, transport } = member;
  return {
    memberId: formatId(id),
    clusterReport: () => (hasLeft(id, state) ? null : reportOf(member)),
    version: () => versionReport(clusterVersion(state.members.list())).body,
    onUpgrade: (request, socket, head) => {
      if (pathOf(request) === REGISTER_PATH) onStandby(request, socket, head);
      else if (!transport.handleUpgrade(request, socket, head))
        closeWith(socket, rawHttpResponse('404 Not Found', 'not found'));
    },
  };
}

/** Null until a configuration is applied. */
export function reportOf(member: OpenMember): ClusterReport | null {
  const report = memberReport(member);
  return report && { ...report, revision: member.state.mvcc.revision };
}
