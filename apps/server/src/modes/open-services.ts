/** What a member does for clients: its services, the backend of the client port, background tasks, metrics. */

import { ConfigError } from '@understudy/data-dir';
import type { Policy } from '@understudy/membership';
import { type ClientBackend, type GrpcServerOptions, rpcBackend, ServiceTableBuilder } from '@understudy/rpc-server';
import { formatId } from '@understudy/state-machine';
import { Access } from '../auth/access.js';
import { addAuthService } from '../auth/auth-service.js';
import { InitialRoot } from '../auth/initial-root.js';
import { Jwt } from '../auth/jwt.js';
import { hashCost, PasswordHash } from '../auth/password-hash.js';
import { openBackups } from '../backup/backups.js';
import type { Config } from '../config/config.js';
import { DEFAULTS } from '../config/defaults.js';
import { hostGuard } from '../config/host-names.js';
import { Dispatcher } from '../dispatch/dispatcher.js';
import { LeaderCalls } from '../dispatch/leader-calls.js';
import { addReflectionService } from '../dispatch/reflection.js';
import type { Environment } from '../environment.js';
import type { ForwardingPort } from '../forwarding/forwarding-port.js';
import { LearnerForwarding } from '../forwarding/learner-forwarding.js';
import { openIntegrity } from '../integrity/open-integrity.js';
import type { RepairHost } from '../integrity/repair-deps.js';
import { addKvService } from '../kv/kv-service.js';
import { addRangeStream } from '../kv/range-stream.js';
import { addClusterService } from '../ladder/api/cluster-service.js';
import { addDepartureService, type LeaveCall } from '../ladder/api/departure-service.js';
import { visibleProblems } from '../ladder/api/ladder-problems.js';
import { addLadderService } from '../ladder/api/ladder-service.js';
import { type Ladder, openLadder } from '../ladder/ladder.js';
import { followOwnMark } from '../ladder/leave-mark.js';
import type { ReplicaSet } from '../ladder/replica-set.js';
import type { Registrar } from '../ladder/standbys/registrar.js';
import { openRegistrar } from '../ladder/standbys/standby-registration.js';
import { LeaseCheckpoints } from '../lease/lease-checkpoints.js';
import { LeaseExpiry } from '../lease/lease-expiry.js';
import { addLeaseService } from '../lease/lease-service.js';
import { addElectionService } from '../lock/election-service.js';
import { LockQueue } from '../lock/lock-queue.js';
import { addLockService } from '../lock/lock-service.js';
import { AutoCompaction } from '../maintenance/auto-compaction.js';
import { AutoDefragmentation } from '../maintenance/auto-defragmentation.js';
import { CorruptionCheck } from '../maintenance/corruption-check.js';
import { addMaintenanceService } from '../maintenance/maintenance-service.js';
import { addSnapshotService } from '../maintenance/snapshot-save.js';
import { DiskHeadroom } from '../member/health/disk-headroom.js';
import { OwnHealth } from '../member/health/own-health.js';
import { peerFaults } from '../member/health/peer-faults.js';
import { Member } from '../member/member.js';
import type { OpenMember } from '../member/open/open-member.js';
import { followClusterVersion } from '../member/tasks/directory-format.js';
import { giveMemoryNotice } from '../member/tasks/memory-notice.js';
import { PublishLoop } from '../member/tasks/publish-loop.js';
import { addMigrationService } from '../migration/migration-service.js';
import type { PeerPort } from '../peers/peer-port.js';
import { type MemberRejection, rejectionByState } from '../peers/rejection.js';
import { addHealthService } from '../status/health-service.js';
import { type MemberProbes, openProbes } from '../status/member-probes.js';
import { metricsSource, peerMetrics } from '../status/member-stats.js';
import { addMemberView } from '../status/member-view.js';
import { addObserver } from '../status/observer.js';
import { whyNotReady } from '../status/readiness.js';
import { certificateRegistry } from '../telemetry/certificate-metrics.js';
import { EventLoopLag } from '../telemetry/event-loop-lag.js';
import { LadderMetrics } from '../telemetry/ladder-metrics.js';
import type { Logger } from '../telemetry/logger.js';
import { ServerMetrics } from '../telemetry/metrics.js';
import { problemRegistry } from '../telemetry/problem-metrics.js';
import { reserveRegistry } from '../telemetry/reserve-metrics.js';
import type { Traces } from '../telemetry/traces.js';
import { addWatchService } from '../watch/watch-stream.js';
import { withRollout } from './rollout-gate.js';

export interface OpenServices extends MemberProbes {
  readonly member: Member;
  readonly ladder: Ladder;
  readonly dispatcher: Dispatcher;
  readonly backend: ClientBackend;
  /** Asks the leader to let a member leave. */
  readonly leave: LeaveCall;
  /** This member is asked to leave, or was when it was removed: its process ends then. */
  readonly isAskedToLeave: () => boolean;
  /** See `PublishLoop`. */
  readonly joined: Promise<void>;
  /** To be called before any client is served. Throws if this member must not serve. */
  checkBeforeServing(): Promise<void>;
  /** Stops the timers. */
  stop(): void;
}

export interface ServicesDeps extends OpenMember, Pick<RepairHost, 'reopen'> {
  readonly environment: Environment;
  readonly clientPort: ForwardingPort;
  readonly peerPort: PeerPort;
  readonly logger: Logger;
  /** Null while tracing is off. */
  readonly traces: Traces | null;
  readonly replicaSet?: ReplicaSet | undefined;
  /** One more check of /readyz. */
  readonly rollout?: (() => Promise<string | null>) | undefined;
  /** The cluster has rejected this member. */
  readonly onRejected: (why: MemberRejection) => void;
}

export function openServices(deps: ServicesDeps, config: Config): OpenServices {
  const { logger, node, state } = deps;
  // First, since it may throw: no task runs yet.
  const jwt = openJwt(config);
  // Each periodic task of a member listens to its ticks.
  node.setMaxListeners(0);
  const { lag, observe } = EventLoopLag.ofTimer();
  const ladderMetrics = new LadderMetrics();
  const metrics = new ServerMetrics(
    () => metricsSource(deps, config),
    () => peerMetrics(deps),
    { lag, disk: deps.disk, peers: deps.peerTimings, ladder: ladderMetrics, grpcBytes: () => backend.grpcBytes },
    { extensive: config.metrics === 'extensive' },
  );
  const member = new Member({
    id: deps.id,
    clusterId: deps.clusterId,
    config,
    node,
    state,
    metrics,
    logger,
    memoryLimit: deps.environment.memoryLimit,
    diskFull: (): boolean => deps.ballast.missing || headroom.isLow,
    peerFaults: () => peerFaults(deps),
    unreachable: () =>
      peerFaults(deps).map(({ memberId, name, cause }) => {
        return `member ${name === '' ? formatId(memberId) : name} cannot be reached: ${cause}`;
      }),
  });
  const freeBytes = () => deps.files.disk.freeBytes?.(deps.files.folder);
  const headroom = new DiskHeadroom(member, freeBytes);
  const standbys = openRegistrar(member, (): Policy => ladder.policy.policy);
  const ladder: Ladder = openLadder(member, standbys.registrar, ladderMetrics, deps.replicaSet);
  metrics.include(reserveRegistry(member, ladder.executor), certificateRegistry(deps.clientPort, deps.peerPort));
  metrics.include(problemRegistry(() => visibleProblems(member, ladder, standbys.registrar)));
  const checkpoints = new LeaseCheckpoints(member);
  const forwarder = new LearnerForwarding(member, deps);
  const { table, dispatcher, leaderCalls, leave, backups } = openTable(member, {
    ladder,
    registrar: standbys.registrar,
    checkpoints,
    jwt,
    forwarder,
    files: deps.files,
  });
  deps.setPeerCallHandler((body) => leaderCalls.answer(body));
  deps.setStandbyHandler(standbys.onUpgrade);
  const health = new OwnHealth(member, deps, deps.environment.disk);
  const expiry = new LeaseExpiry(member, checkpoints);
  const publish = new PublishLoop(
    member,
    { id: deps.directoryId, life: deps.life, version: deps.log.format },
    logger,
    () => deps.onRejected('other-directory'),
  );
  const notices = [giveMemoryNotice(member), followClusterVersion(member, deps.log)].map((stop) => ({ stop }));
  const compaction =
    config.autoCompaction.mode === 'off'
      ? null
      : new AutoCompaction(member, config.autoCompaction, logger, { ...deps.files, clusterId: deps.clusterId });
  const defragmentation = new AutoDefragmentation(member, freeBytes);
  const corruption = new CorruptionCheck(member, leaderCalls, config);
  const { version, executor } = ladder;
  const tasks = [
    health,
    expiry,
    publish,
    new InitialRoot(member),
    version,
    ...notices,
    executor,
    ladder.departures,
    standbys,
    compaction,
    defragmentation,
    headroom,
    corruption,
    backups,
    openIntegrity(table, member, leaderCalls, deps),
  ];
  state.counts.onGranted = (ttl) => metrics.works.leaseTtl.observe(ttl);
  state.counts.onApplied = (command, ok, durationMs) => metrics.operations.applied(command, ok, durationMs);
  state.counts.onCompacted = (durationMs) => metrics.works.compacted(durationMs);
  node.on('tick', (lateMs) => {
    observe(lateMs);
    if (node.isLeader) metrics.counts.lateHeartbeats += Math.floor(lateMs / config.heartbeatIntervalMs);
  });
  const guard = hostGuard(config, deps.clientPort.machineUrls);
  // An orchestrator sends clients to ready machines only, and the last voter may leave as soon as this one has its vote.
  const { drain, failed, ...own } = openProbes(member, deps.rollout && (() => forwarder.isServed()));
  const probes = withRollout(own.probes, deps.rollout);
  const { routes } = deps.clientPort;
  const target = deps.traces?.around(dispatcher) ?? dispatcher;
  const backend = rpcBackend({ target, guard, probes, member, logger, routes }, grpcOptions(config));
  node.on('leader-change', () => {
    if (node.leader !== 0) metrics.leaderChanges.inc();
    expiry.leadershipChanged();
    publish.poke();
  });
  state.on('installed', () => {
    logger.info({ index: state.durable.index }, 'took over a snapshot from a peer');
    expiry.leadershipChanged();
  });
  state.on('members', () => {
    publish.poke();
    version.check();
    const why = rejectionByState(deps.id, deps.life, state);
    if (why !== null) deps.onRejected(why);
  });
  expiry.leadershipChanged();
  return {
    ...{ member, ladder, dispatcher, leave },
    isAskedToLeave: followOwnMark(state, deps.id, deps.life.bootCount),
    backend,
    probes,
    joined: publish.joined,
    checkBeforeServing: async () => {
      if (config.initialCorruptCheck) await corruption.beforeServing();
    },
    ...{ drain, failed },
    stop: () => {
      for (const task of tasks) task?.stop();
    },
  };
}

interface TableParts {
  readonly ladder: Ladder;
  readonly registrar: Registrar;
  readonly checkpoints: LeaseCheckpoints;
  readonly jwt: Jwt | null;
  readonly forwarder: LearnerForwarding;
  readonly files: OpenMember['files'];
}

function openTable(
  member: Member,
  { ladder, registrar, checkpoints, jwt, forwarder, files }: TableParts,
): {
  table: ServiceTableBuilder;
  dispatcher: Dispatcher;
  leaderCalls: LeaderCalls;
  leave: LeaveCall;
  backups: { stop(): void };
} {
  const table = new ServiceTableBuilder();
  const leaderCalls = new LeaderCalls(member);
  const access = new Access(member, jwt, member.config.authTokenTtlMs);
  const kv = addKvService(table, member);
  addRangeStream(table, member, access);
  const leases = addLeaseService(table, member, leaderCalls, access, checkpoints);
  addClusterService(table, member, leaderCalls, ladder.commands);
  addLadderService(table, member, leaderCalls, ladder, registrar);
  const leave = addDepartureService(table, member, leaderCalls, ladder.departures);
  addMaintenanceService(table, member, leaderCalls, access);
  addMemberView(table, member, access);
  addMigrationService(table, member);
  addHealthService(table, () => whyNotReady(member));
  addReflectionService(table);
  addSnapshotService(table, member, access);
  addWatchService(table, member, access);
  const queue = new LockQueue({ member, txn: kv.txn, ...leases });
  addLockService(table, queue, kv);
  addElectionService(table, { member, txn: kv.txn, ...leases, queue, access });
  const passwords = new PasswordHash(hashCost(member.config.bcryptCost ?? DEFAULTS.bcryptCost));
  addAuthService(table, { member, access, passwords });
  const backups = openBackups(table, member, leaderCalls);
  // Last: it records the commands of the services above.
  addObserver(table, { member, access, passwords, leaderCalls, ladder, files });
  const dispatcher = new Dispatcher(member, table, access, leaderCalls, forwarder);
  return { table, dispatcher, leaderCalls, leave, backups };
}

function openJwt({ jwt }: Config): Jwt | null {
  if (jwt === null) return null;
  try {
    return new Jwt(jwt, jwt.ttlMs);
  } catch (error) {
    throw ConfigError.forFlag('auth-token', (error as Error).message);
  }
}

function grpcOptions(config: Config): GrpcServerOptions {
  return {
    maxRequestBytes: config.maxRequestBytes,
    maxConcurrentStreams: config.maxConcurrentStreams,
    keepAliveMinTimeMs: config.grpcKeepAliveMinTimeMs,
    keepAliveIntervalMs: config.grpcKeepAliveIntervalMs,
    keepAliveTimeoutMs: config.grpcKeepAliveTimeoutMs,
  };
}
