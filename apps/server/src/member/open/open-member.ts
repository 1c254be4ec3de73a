/** Opens a member: data directory, log, state, transport and node. */

import {
  Ballast,
  type DataDirectory,
  explainDiskFull,
  KnownMembersFile,
  openDataDirectory,
  openState,
  readRecoveredClusters,
} from '@understudy/data-dir';
import { RaftNode } from '@understudy/raft-node';
import { closeWith, pathOf, rawHttpResponse } from '@understudy/rpc-server';
import {
  type ApplyResult,
  type ClusterReport,
  clusterReport,
  encodeConfChangeContext,
  formatId,
  hasLeft,
  type Incarnation,
  type ReplicatedState,
  StateDirectory,
} from '@understudy/state-machine';
import type { Disk } from '@understudy/store';
import type { WsTransport } from '@understudy/transport-ws';
import type { WalLevel } from '@understudy/wal-level';
import type { MemberPlan } from '../../bootstrap/decision.js';
import type { Config } from '../../config/config.js';
import type { Environment } from '../../environment.js';
import { readAddresses } from '../../identity/address-file.js';
import type { BootstrapIdentity } from '../../peers/bootstrap-identity.js';
import { explainStandBy } from '../../peers/identity-messages.js';
import { knownPeers } from '../../peers/known-peers.js';
import type { PeerBackend, PeerPort } from '../../peers/peer-port.js';
import { REGISTER_PATH } from '../../peers/peer-routes.js';
import { DiskTimings } from '../../telemetry/disk-timings.js';
import { libraryLogger } from '../../telemetry/logger.js';
import { PeerTimings } from '../../telemetry/peer-timings.js';
import { versionReport } from '../../version.js';
import { clusterVersion } from '../cluster-version.js';
import { identityOptions } from '../identity/identity-options.js';
import { OwnAddress } from '../identity/own-address.js';
import type { Dials } from '../identity/sightings.js';
import { StartCheck } from '../identity/start-check.js';
import { MembershipWatch } from '../watchers/membership-watch.js';
import { forceByFlag } from './force-by-flag.js';
import { logBounds } from './log-bounds.js';
import { closeLog, openMemberLog, type StartContext } from './open-member-log.js';
import { type MemberTransportDeps, openMemberTransport } from './open-member-transport.js';
import { checkRestoredAlone } from './restored-alone.js';

export type { StartContext } from './open-member-log.js';

export interface OpenMemberDeps extends MemberTransportDeps {
  readonly peerPort: PeerPort;
  readonly environment: Environment;
  readonly dials: Dials;
}

/** The outcome of opening. */
export type StartedMember =
  | { readonly kind: 'member'; readonly member: OpenMember; readonly address: OwnAddress }
  /** There is no log, and this machine is not a member. `cluster` is null if no cluster answers yet. */
  | { readonly kind: 'standby'; readonly cluster: ClusterReport | null }
  /** There is no log, and this machine has to wait for others before a cluster is bootstrapped. */
  | { readonly kind: 'wait' }
  /** Both its own state and another member say that it was removed; or, with `reason`, it runs on a copy. */
  | {
      readonly kind: 'removed';
      readonly cluster: ClusterReport | null;
      readonly memberId: number;
      readonly reason?: string | undefined;
    };

export interface OpenMember {
  readonly id: number;
  readonly clusterId: number;
  /** See `ClusterReport`. */
  readonly recoveredClusterIds?: readonly string[];
  readonly directoryId: string;
  /** The incarnation of this run. */
  readonly life: Incarnation;
  readonly founding: BootstrapIdentity;
  readonly node: MemberNode;
  readonly state: ReplicatedState;
  readonly log: WalLevel;
  readonly transport: WsTransport;
  readonly disk: DiskTimings;
  readonly peerTimings: PeerTimings;
  readonly ballast: Ballast;
  readonly knownFile: KnownMembersFile;
  /** The location of other files of the member. */
  readonly files: { readonly disk: Disk; readonly folder: string };
  readonly states: StateDirectory;
  /** Why this start could not use the state on disk; null if it could. */
  readonly damageAtStart: string | null;
  /** The other members, also while there is no state that lists them. */
  peerIds(): number[];
  /** Connects a removed member to those that are members by now. */
  meet(contacts: MemberPlan['contacts']): void;
  /** Also dials these members at these URLs, until the next call. */
  foundAt(urls: ReadonlyMap<number, string>): void;
  /** `handler` answers calls that other members send to the leader. They fail until it is set. */
  setPeerCallHandler(handler: PeerCallHandler): void;
  /** @deprecated The server opens the peer port itself. This opens it again, with another handler for standbys. */
  setStandbyHandler(handler: PeerBackend['onUpgrade']): void;
}

type PeerCallHandler = (body: Uint8Array) => Promise<Uint8Array>;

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
const FLUSH_BYTES = 1024 * 1024;

/** A proposal may be larger than its request by half: for the structure of a transaction, and headers. */
const PROPOSAL_HEADROOM = 1.5;

export async function openMember(deps: OpenMemberDeps, config: Config, context: StartContext): Promise<StartedMember> {
  const directory = await openDataDirectory(config.dataDir, deps.environment.disk);
  if (config.forceNewCluster) await forceByFlag(config, deps.logger);
  const { environment, dials } = deps;
  const options = identityOptions(config);
  const address = new OwnAddress(environment.disk, options, await readAddresses(config.dataDir, environment.disk));
  const check = new StartCheck({ disk: environment.disk, dials, address }, options);
  await check.beforeOpen();
  const disk = new DiskTimings();
  const ballast = new Ballast(config.dataDir, config.ballastBytes, deps.logger, deps.environment.disk);
  try {
    return await openParts(deps, config, context, { directory, disk, ballast, address, check });
  } catch (error) {
    await ballast.stop();
    throw await explainDiskFull(error, config.dataDir, ballast);
  }
}

type MemberNode = RaftNode<ApplyResult, object>;

type Storage = Pick<MemberParts, 'directory' | 'disk' | 'ballast' | 'address' | 'check'>;

async function openParts(
  deps: OpenMemberDeps,
  config: Config,
  context: StartContext,
  storage: Storage,
): Promise<StartedMember> {
  const { directory, disk } = storage;
  const opened = await openMemberLog(directory, disk, config, deps, context);
  if ('kind' in opened) return opened;
  const { log, plan, known, isUnlisted } = opened;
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
      return await startMember(deps, config, { log, plan, state, states, damageAtStart, isUnlisted, ...storage });
    } catch (error) {
      await state.close();
      throw error;
    }
  } catch (error) {
    await closeLog(log);
    throw error;
  }
}

interface MemberParts extends Pick<OpenMember, 'states' | 'damageAtStart'> {
  readonly log: WalLevel;
  readonly plan: MemberPlan;
  readonly state: ReplicatedState;
  readonly isUnlisted: boolean;
  readonly disk: DiskTimings;
  readonly directory: DataDirectory;
  readonly address: OwnAddress;
  readonly check: StartCheck;
  readonly ballast: Ballast;
}

async function startMember(deps: OpenMemberDeps, config: Config, parts: MemberParts): Promise<StartedMember> {
  const { logger, peerPort } = deps;
  const { log, plan, state, disk, ballast, address } = parts;
  const { memberId: id, clusterId, formerClusterId, directoryId } = log.identity;
  // Unless another member confirms the removal, those that stay may still need this vote: see `MemberRejection`.
  if (hasLeft(id, state) && parts.isUnlisted) {
    const report = clusterReport(clusterId, state, 0);
    const cluster = report && { ...report, founders: plan.founders ?? {} };
    await state.close();
    await closeLog(log);
    return { kind: 'removed', cluster, memberId: id };
  }
  const original = await parts.check.beforeStart(log, state, plan);
  if (original !== undefined) {
    await state.close();
    await closeLog(log);
    return { kind: 'removed', cluster: original.report, memberId: id, reason: explainStandBy(original) };
  }
  const recoveredClusterIds =
    formerClusterId === 0 ? [] : await readRecoveredClusters(parts.directory.member, deps.environment.disk);
  const peerTimings = new PeerTimings();
  const { transport, incarnation, founding } = openMemberTransport(deps, config, {
    ...parts,
    peerTimings,
    node: () => node,
    configIndex: () => membership.configIndex,
  });
  let answerPeerCall: PeerCallHandler = () => Promise.reject(new Error('this member is still starting'));
  const node: MemberNode = await RaftNode.start<ApplyResult, object>(
    { log, transport, stateMachine: state, logger: libraryLogger(logger) },
    {
      id,
      ...(plan.bootstrap.length === 0 ? {} : { bootstrap: { members: bootstrapMembers(plan) } }),
      heartbeatIntervalMs: config.heartbeatIntervalMs,
      electionTimeoutMs: config.electionTimeoutMs,
      earlyFailover: config.earlyFailover,
      maxProposalBytes: Math.ceil(config.maxRequestBytes * PROPOSAL_HEADROOM),
      snapshotEntries: config.snapshotCount,
      applyKeepsData: false,
      flushEntries: Math.min(FLUSH_ENTRIES, config.snapshotCount),
      flushBytes: FLUSH_BYTES,
      keepEntries: config.catchUpEntries,
      ...logBounds(config, deps.environment.disk, parts.directory.member),
      learnerSource: config.learnerSource,
      learnerBytesPerSecond: config.learnerBytesPerSecond,
      validateConfChange: (change) => state.refuseConfChange(change),
      onPeerCall: (_from, body) => answerPeerCall(body),
    },
  );
  const knownFile = new KnownMembersFile(
    parts.directory.member,
    (error) => logger.warn({ err: error }, 'could not write the file of known members'),
    deps.environment.disk,
  );
  const membership: MembershipWatch = new MembershipWatch(
    { plan, node, state, knownFile, founding, address },
    config.electionTimeoutMs,
  );
  const member: OpenMember = {
    id,
    clusterId,
    recoveredClusterIds,
    directoryId,
    life: incarnation,
    founding,
    node,
    state,
    log,
    transport,
    disk,
    peerTimings,
    ballast,
    knownFile,
    files: { disk: deps.environment.disk, folder: parts.directory.member },
    states: parts.states,
    damageAtStart: parts.damageAtStart,
    peerIds: () => knownPeers(plan, state).flatMap((peer) => (peer.id === id ? [] : peer.id)),
    meet: (contacts) => membership.meet(contacts),
    foundAt: (urls) => membership.foundAt(urls),
    setPeerCallHandler: (handler) => {
      answerPeerCall = handler;
    },
    setStandbyHandler: (handler) => peerPort.open(peerBackend(member, handler)),
  };
  return { kind: 'member', member, address };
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
export function reportOf({ log, state, node, founding, recoveredClusterIds = [] }: OpenMember): ClusterReport | null {
  const { clusterId, formerClusterId } = log.identity;
  const report = clusterReport(clusterId, state, node.leader);
  const former = formerClusterId === 0 ? {} : { formerClusterId: formatId(formerClusterId), recoveredClusterIds };
  return report === null ? null : { ...report, founders: founding.founders, revision: state.mvcc.revision, ...former };
}

function bootstrapMembers(plan: MemberPlan): { id: number; context: Uint8Array }[] {
  return plan.bootstrap.map((record) => ({ id: record.id, context: encodeConfChangeContext({ members: [record] }) }));
}
