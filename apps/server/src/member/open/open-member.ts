/** Opens a member: data directory, log, state, transport and node. */

import {
  type ClusterMember,
  closeLog,
  type MemberHost,
  memberReport,
  type NoMember,
  type OpenedLog,
  type OwnAddress,
  StartCheck,
  type StartContext,
  startMember,
  type TransportHost,
} from '@understudy/cluster/internal';
import { Ballast, type DataDirectory, explainDiskFull, openDataDirectory, openState } from '@understudy/data-dir';
import type { RaftNode } from '@understudy/raft-node';
import { closeWith, pathOf, rawHttpResponse } from '@understudy/rpc-server';
import {
  type ApplyResult,
  type ClusterReport,
  formatId,
  hasLeft,
  type ReplicatedState,
  StateDirectory,
} from '@understudy/state-machine';
import type { Disk } from '@understudy/store';
import type { Config } from '../../config/config.js';
import type { Environment } from '../../environment.js';
import type { PeerBackend, PeerPort } from '../../peers/peer-port.js';
import { REGISTER_PATH } from '../../peers/peer-routes.js';
import { DiskTimings } from '../../telemetry/disk-timings.js';
import type { Logger } from '../../telemetry/logger.js';
import { PeerTimings } from '../../telemetry/peer-timings.js';
import { versionReport } from '../../version.js';
import { clusterVersion } from '../cluster-version.js';
import { forceByFlag } from './force-by-flag.js';
import { logBounds } from './log-bounds.js';
import { openMemberLog, type ServerMachine } from './open-member-log.js';
import { checkRestoredAlone } from './restored-alone.js';

export interface OpenMemberDeps extends Pick<TransportHost, 'onRejected'> {
  readonly machine: ServerMachine;
  readonly logger: Logger;
  readonly peerPort: PeerPort;
  readonly environment: Environment;
}

/** The outcome of opening. */
export type StartedMember =
  | { readonly kind: 'member'; readonly member: OpenMember; readonly address: OwnAddress }
  | NoMember;

export interface OpenMember extends ClusterMember<ReplicatedState, MemberNode> {
  readonly disk: DiskTimings;
  readonly peerTimings: PeerTimings;
  readonly ballast: Ballast;
  /** The location of other files of the member. */
  readonly files: { readonly disk: Disk; readonly folder: string };
  readonly states: StateDirectory;
  /** Why this start could not use the state on disk; null if it could. */
  readonly damageAtStart: string | null;
  /** `handler` answers calls that other members send to the leader. They fail until it is set. */
  setPeerCallHandler(handler: PeerCallHandler): void;
  /** @deprecated The server opens the peer port itself. This opens it again, with another handler for standbys. */
  setStandbyHandler(handler: PeerBackend['onUpgrade']): void;
}

type PeerCallHandler = (body: Uint8Array) => Promise<Uint8Array>;

/** A peer that restarts with its app is reported as unreachable only after this time. */
const APP_RESTART_MS = 60_000;

/** A smaller state is read in about 50 ms. */
const INDEXED_RECORDS = 10_000;

/** The most that reads make the cache of values grow to, and the same as a share of the limit for the state. */
const MAX_CACHE_BYTES = 128 * 1024 * 1024;
const CACHE_SHARE = 1 / 8;

/**
 * Small flushes: each is in memory three times on its way to the disk, the allocator keeps the most that was ever needed,
 * and a start applies again what was not flushed.
 */
const FLUSH_ENTRIES = 1500;
const FLUSH_BYTES = 2 * 1024 * 1024;

/** A proposal may be larger than its request by half: for the structure of a transaction, and headers. */
const PROPOSAL_HEADROOM = 1.5;

export async function openMember(deps: OpenMemberDeps, config: Config, context: StartContext): Promise<StartedMember> {
  const directory = await openDataDirectory(config.dataDir, deps.environment.disk);
  if (config.forceNewCluster) await forceByFlag(config, deps.logger);
  const check = await StartCheck.begin(deps.machine);
  const disk = new DiskTimings();
  const ballast = new Ballast(config.dataDir, config.ballastBytes, deps.logger, deps.environment.disk);
  try {
    return await openParts(deps, config, context, { directory, disk, ballast, check });
  } catch (error) {
    await ballast.stop();
    throw await explainDiskFull(error, config.dataDir, ballast);
  }
}

type MemberNode = RaftNode<ApplyResult, object>;

type Storage = Pick<MemberParts, 'directory' | 'disk' | 'ballast' | 'check'>;

async function openParts(
  deps: OpenMemberDeps,
  config: Config,
  context: StartContext,
  storage: Storage,
): Promise<StartedMember> {
  const { directory, disk } = storage;
  const opened = await openMemberLog(directory, disk, config, deps.machine, context);
  if ('kind' in opened) return opened;
  const { log, known } = opened;
  try {
    const onFlush = (durationMs: number): void => disk.stateFlushed(durationMs);
    const states = await StateDirectory.open(directory.state, deps.environment.disk);
    let damageAtStart: string | null = null;
    const place = {
      directory,
      states,
      selfRepair: { scrubIntervalMs: config.scrubIntervalMs },
      omitDamagedValues: true,
      onDamage: (damage: string) => {
        damageAtStart = damage;
      },
      disk: deps.environment.disk,
      onFlush,
      logger: deps.logger,
      indexedRecords: INDEXED_RECORDS,
      now: () => performance.now(),
      maxCacheBytes: Math.min(
        MAX_CACHE_BYTES,
        Math.floor((deps.environment.memoryLimit?.totalBytes ?? 0) * CACHE_SHARE),
      ),
    };
    const state = await openState(place, config, { log, known });
    try {
      checkRestoredAlone({ log, state }, config, deps.logger);
      return await startNode(deps, config, { ...opened, state, states, damageAtStart, ...storage });
    } catch (error) {
      await state.close();
      throw error;
    }
  } catch (error) {
    await closeLog(log);
    throw error;
  }
}

interface MemberParts extends OpenedLog, Pick<OpenMember, 'state' | 'states' | 'damageAtStart' | 'disk' | 'ballast'> {
  readonly directory: DataDirectory;
  readonly check: StartCheck;
}

async function startNode(deps: OpenMemberDeps, config: Config, parts: MemberParts): Promise<StartedMember> {
  const { machine, environment, peerPort, onRejected } = deps;
  const { state, states, damageAtStart, disk, ballast } = parts;
  const files = { disk: environment.disk, folder: parts.directory.member };
  const peerTimings = new PeerTimings();
  let answerPeerCall: PeerCallHandler = () => Promise.reject(new Error('this member is still starting'));
  const host: MemberHost = {
    onRejected,
    requiresAuthentication: () => state.mvcc.auth.enabled || config.clusterSecret !== null,
    observers: {
      onRoundTrip: (peer, durationMs) => peerTimings.roundTrip(peer, durationMs),
      onSnapshotEnded: (ended) => peerTimings.snapshotEnded(ended),
    },
    transportOptions: environment.isUnattended ? { faultAfterMs: APP_RESTART_MS } : {},
    nodeOptions: { ...nodeOptions(config, files), onPeerCall: (_from, body) => answerPeerCall(body) },
  };
  const started = await startMember<ReplicatedState, ApplyResult, object>(machine, host, parts);
  if ('kind' in started) return started;
  const member: OpenMember = {
    ...started,
    disk,
    peerTimings,
    ballast,
    files,
    states,
    damageAtStart,
    setPeerCallHandler: (handler) => {
      answerPeerCall = handler;
    },
    setStandbyHandler: (handler) => peerPort.open(peerBackend(member, handler)),
  };
  return { kind: 'member', member, address: parts.check.address };
}

function nodeOptions(config: Config, { disk, folder }: OpenMember['files']): MemberHost['nodeOptions'] {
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
