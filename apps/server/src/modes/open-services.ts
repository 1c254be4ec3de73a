/** Assembles a running member from its opened parts: installs the features, and connects them to the two ports. */

import {
  followOwnMark,
  type MemberRejection,
  peerFaults,
  type ReplicaSet,
  type SetAsideData,
} from '@understudy/cluster/internal';
import { DepartureService } from '@understudy/protocol';
import {
  type ClientBackend,
  closeWith,
  rawHttpResponse,
  rpcBackend,
  ServiceTableBuilder,
} from '@understudy/rpc-server';
import { formatId } from '@understudy/state-machine';
import { openAuth } from '../auth/install.js';
import type { Config } from '../config/config.js';
import { hostGuard } from '../config/host-names.js';
import { Dispatcher } from '../dispatch/dispatcher.js';
import { LeaderCalls } from '../dispatch/leader-calls.js';
import { MeasuredCalls } from '../dispatch/measured-calls.js';
import type { Environment } from '../environment.js';
import type { ForwardingPort } from '../forwarding/forwarding-port.js';
import { LearnerForwarding } from '../forwarding/learner-forwarding.js';
import { encodeIdentity } from '../forwarding/member-identity.js';
import { portOptions } from '../forwarding/port-options.js';
import type { IntegrityContext } from '../integrity/install.js';
import type { RepairHost } from '../integrity/repair-deps.js';
import type { LeaveCall } from '../ladder/api/departure-service.js';
import { startLadder } from '../ladder/install.js';
import type { Ladder } from '../ladder/ladder.js';
import { type AttachmentFindings, type Findings, idleRepair } from '../member/findings.js';
import { DETECTORS } from '../member/health/detectors.js';
import { DiskHeadroom } from '../member/health/disk-headroom.js';
import { Member } from '../member/member.js';
import { type OpenMember, peerBackend } from '../member/open/open-member.js';
import { Tasks } from '../member/tasks/tasks.js';
import { startUpkeep } from '../member/tasks/upkeep.js';
import type { PeerPort } from '../peers/peer-port.js';
import { withCommandEvents } from '../status/events/command-events.js';
import { EventRecorder } from '../status/events/event-recorder.js';
import { addHealthService, type HealthSource } from '../status/health-service.js';
import { type MemberProbes, openProbes } from '../status/member-probes.js';
import { openMetrics } from '../status/member-stats.js';
import type { ProcessDetectors } from '../status/readiness.js';
import { certificateRegistry } from '../telemetry/certificate-metrics.js';
import type { Logger } from '../telemetry/logger.js';
import type { ServerMetrics } from '../telemetry/metrics.js';
import type { Traces } from '../telemetry/traces.js';
import { FEATURES, type MemberContext } from './features.js';

export interface OpenServices extends MemberProbes {
  readonly member: Member;
  readonly ladder: Ladder;
  readonly dispatcher: Dispatcher;
  readonly backend: ClientBackend;
  /** Asks the leader to let a member leave. */
  readonly leave: LeaveCall;
  /** This member is asked to leave, or was when it was removed: its process exits then. */
  readonly isAskedToLeave: () => boolean;
  /** See `PublishLoop`. */
  readonly joined: Promise<void>;
  /** To be called before any client is served. Throws if this member must not serve. */
  checkBeforeServing(): Promise<void>;
  /** See `Tasks`. */
  finish(): Promise<unknown> | null;
  /** Stops the timers. */
  stop(): void;
}

export interface ServicesDeps extends Pick<RepairHost, 'reopen'> {
  readonly opened: OpenMember;
  readonly environment: Environment;
  readonly clientPort: ForwardingPort;
  readonly peerPort: PeerPort;
  readonly logger: Logger;
  /** Null while tracing is off. */
  readonly traces: Traces | null;
  readonly replicaSet?: ReplicaSet | undefined;
  readonly setAside: SetAsideData;
  readonly processDetectors: ProcessDetectors;
  readonly attached: AttachmentFindings;
  readonly identity: Findings['identity'];
  /** The cluster has rejected this member. */
  readonly onRejected: (why: MemberRejection) => void;
}

/** If it throws, no task is left running. */
export function openServices(deps: ServicesDeps, config: Config): OpenServices & HealthSource {
  const { node, state } = deps.opened;
  // Any number of tasks listen to these two.
  node.setMaxListeners(0);
  state.setMaxListeners(0);
  const tasks = new Tasks({ node, config });
  try {
    return assemble(deps, config, tasks);
  } catch (error) {
    tasks.stop();
    throw error;
  }
}

function assemble(deps: ServicesDeps, config: Config, tasks: Tasks): OpenServices & HealthSource {
  const { opened, logger, clientPort, peerPort, processDetectors } = deps;
  const metrics = openMetrics(opened, config, () => backend.grpcBytes);
  metrics.include(certificateRegistry(clientPort, peerPort));
  const repair = idleRepair();
  const member = newMember({ ...deps, repair }, config, metrics, tasks);
  const context = installFeatures({ ...deps, repair }, member, tasks);
  const { table, access, leaderCalls, events, ladder, standbys } = context;
  const forwarder = new LearnerForwarding(member, { ...deps, ...opened });
  const { joined } = startUpkeep(context, deps.onRejected);
  opened.setPeerCallHandler((body) => leaderCalls.answer(body));
  const onStandby: typeof standbys.onUpgrade = (request, socket, head) => {
    // Clones of an only voter have the same ids. If several of them added members, their logs would mix.
    const mayBeClone = member.findings.isWithheld() && opened.state.confState.voters.length === 1;
    if (mayBeClone) closeWith(socket, rawHttpResponse('503 Service Unavailable', 'starting'));
    else standbys.onUpgrade(request, socket, head);
  };
  peerPort.open({
    ...peerBackend(opened, onStandby),
    rollout: ({ memberId, registrationId, unconnectedIds }) =>
      registrationId === undefined
        ? ladder.rollout.answer(memberId, unconnectedIds)
        : ladder.rollout.answerStandby(registrationId),
  });

  // An orchestrator sends clients to ready machines only, and the last voter may leave as soon as this one has its vote.
  const own = openProbes(member, processDetectors, processDetectors.rollout && (() => forwarder.isServed()));
  const { probes } = own;
  addHealthService(table, own);
  const dispatcher = new Dispatcher(member, withCommandEvents(table, member, events), access, leaderCalls, forwarder);
  const target = new MeasuredCalls(deps.traces?.around(dispatcher) ?? dispatcher, member);
  const guard = hostGuard(config, clientPort.machineUrls);
  const identity = (): string => encodeIdentity(opened);
  const refusesWrites = (): boolean => DETECTORS.learner(member) !== null;
  const backend = rpcBackend(
    { target, guard, probes, member, identity, refusesWrites, logger, routes: clientPort.routes },
    portOptions(config),
  );
  return {
    ...own,
    member,
    ladder,
    dispatcher,
    backend,
    joined,
    leave: (request, call) => leaderCalls.call(DepartureService.methods.leave, request, call),
    isAskedToLeave: followOwnMark(opened.state, opened.id, opened.life.bootCount),
    checkBeforeServing: () => tasks.runStartupChecks(),
    finish: () => tasks.finish(),
    stop: () => tasks.stop(),
  };
}

function newMember(
  { opened, logger, environment, attached, identity, repair, setAside }: ServicesDeps & IntegrityContext,
  config: Config,
  metrics: ServerMetrics,
  tasks: Tasks,
): Member {
  const { id, clusterId, node, state, ballast, files } = opened;
  const parts = { id, clusterId, config, node, state, metrics, logger };
  const headroom = tasks.add(new DiskHeadroom(parts, () => files.disk.freeBytes?.(files.folder)));
  return new Member({
    ...parts,
    findings: { ...attached, identity, repair },
    keptData: () => setAside.missingFrom({ clusterId: formatId(clusterId), founders: opened.founding.founders }),
    isUnattended: environment.isUnattended,
    memoryLimit: environment.memoryLimit,
    diskFull: () => ballast.missing || headroom.isLow,
    slowSyncMs: () => opened.disk.slowSyncMs(),
    peerFaults: () => peerFaults(opened),
    unreachable: () =>
      peerFaults(opened).map(
        ({ memberId, name, cause }) => `member ${name || formatId(memberId)} cannot be reached: ${cause}`,
      ),
  });
}

function installFeatures(deps: ServicesDeps & IntegrityContext, member: Member, tasks: Tasks): MemberContext {
  const { opened, environment, reopen, repair } = deps;
  const basis = {
    ...openAuth(member),
    opened,
    environment,
    tasks,
    table: new ServiceTableBuilder(),
    leaderCalls: new LeaderCalls(member),
  };
  const context: MemberContext = {
    ...basis,
    ...startLadder(basis, deps),
    reopen,
    repair,
    events: new EventRecorder(member),
  };
  for (const install of Object.values(FEATURES)) install(context);
  return context;
}
