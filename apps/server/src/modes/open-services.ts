/** Installs a member's features, and connects them to the two ports. */

import type { ReplicaSet } from '@understudy/cluster/internal/ladder';
import { type MemberMode, type MemberStart, peerFaults } from '@understudy/cluster/internal/machine';
import { formatId } from '@understudy/cluster/internal/tables';
import { DepartureService } from '@understudy/protocol';
import {
  type ClientBackend,
  closeWith,
  rawHttpResponse,
  rpcBackend,
  ServiceTableBuilder,
} from '@understudy/rpc-server';
import { openAuth } from '../auth/install.js';
import type { Config } from '../config/config.js';
import { hostGuard } from '../config/host-names.js';
import { Dispatcher } from '../dispatch/dispatcher.js';
import type { FeatureContext } from '../dispatch/feature.js';
import { MeasuredCalls } from '../dispatch/measured-calls.js';
import type { Environment } from '../environment.js';
import type { ForwardingPort } from '../forwarding/forwarding-port.js';
import { LearnerForwarding } from '../forwarding/learner-forwarding.js';
import { encodeIdentity } from '../forwarding/member-identity.js';
import { portOptions } from '../forwarding/port-options.js';
import type { IntegrityContext } from '../integrity/install.js';
import type { LeaveCall } from '../ladder/api/departure-service.js';
import type { Inspector } from '../ladder/inspection/inspector.js';
import { startLadder } from '../ladder/install.js';
import type { Ladder } from '../ladder/ladder.js';
import type { AttachmentFindings } from '../member/findings.js';
import { DETECTORS } from '../member/health/detectors.js';
import { DiskHeadroom } from '../member/health/disk-headroom.js';
import { Member } from '../member/member.js';
import { type OpenMember, peerBackend } from '../member/open/open-member.js';
import { warnOfLimits } from '../member/tasks/limit-warnings.js';
import { publishMemoryLimit } from '../member/tasks/memory-notice.js';
import type { PeerPort } from '../peers/peer-port.js';
import { ownCertificates } from '../security/own-security.js';
import { withCommandEvents } from '../status/events/command-events.js';
import { EventRecorder } from '../status/events/event-recorder.js';
import { addHealthService, type HealthSource } from '../status/health-service.js';
import { type MemberProbes, openProbes } from '../status/member-probes.js';
import { openMetrics } from '../status/member-stats.js';
import type { ProcessDetectors } from '../status/readiness.js';
import { certificateRegistry } from '../telemetry/certificate-metrics.js';
import { clientMemoryRegistry } from '../telemetry/client-memory-metrics.js';
import type { Logger } from '../telemetry/logger.js';
import type { Traces } from '../telemetry/traces.js';
import { FEATURES, type MemberContext } from './features.js';

export interface OpenServices extends MemberProbes {
  readonly member: Member;
  readonly ladder: Ladder;
  readonly dispatcher: Dispatcher;
  readonly backend: ClientBackend;
  /** Asks the leader to let a member leave. */
  readonly leave: LeaveCall;
}

/** What the services of every mode need. */
export interface ModeDeps {
  readonly logger: Logger;
  readonly environment: Environment;
  readonly clientPort: ForwardingPort;
  readonly peerPort: PeerPort;
  readonly replicaSet: ReplicaSet | undefined;
  readonly processDetectors: ProcessDetectors;
}

export interface MemberDeps extends ModeDeps {
  /** Null while tracing is off. */
  readonly traces: Traces | null;
  readonly attached: AttachmentFindings;
}

export function openServices(
  deps: MemberDeps & IntegrityContext & Pick<FeatureContext, 'opened' | 'member' | 'tasks' | 'leaderCalls'>,
  mode: MemberMode<OpenMember, Inspector>,
): OpenServices & HealthSource {
  const { opened, member, tasks, leaderCalls, logger, clientPort, peerPort, processDetectors } = deps;
  const { config, state } = member;
  const basis = { ...deps, ...openAuth(member), table: new ServiceTableBuilder() };
  const context: MemberContext = { ...basis, ...startLadder(basis, mode), events: new EventRecorder(member) };
  for (const install of Object.values(FEATURES)) install(context);
  const { table, access, events, ladder, standbys } = context;
  const forwarder = new LearnerForwarding(member, { ...deps, ...opened });
  publishMemoryLimit(member, tasks);
  warnOfLimits(member, tasks, deps.environment);
  state.on('installed', () => logger.info({ index: state.durable.index }, 'installed a snapshot from a peer'));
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

  const own = openProbes(member, processDetectors, {
    forwards: () => forwarder.forwards,
    // An orchestrator sends clients to ready machines only, and the last voter may leave as soon as this one has its vote.
    isServedByVoter: processDetectors.rollout && (() => forwarder.isServed()),
  });
  const { probes } = own;
  addHealthService(table, own);
  const dispatcher = new Dispatcher(member, withCommandEvents(table, member, events), access, leaderCalls, forwarder);
  const target = new MeasuredCalls(deps.traces?.around(dispatcher) ?? dispatcher, member);
  const guard = hostGuard(config, clientPort.machineUrls);
  const identity = (): string => encodeIdentity(opened);
  const refusesWrites = (): boolean => DETECTORS.learner(member) !== null;
  const backend = rpcBackend(
    {
      target,
      guard,
      probes,
      member,
      identity,
      refusesWrites,
      logger,
      routes: clientPort.routes,
      relay: clientPort.relay,
    },
    portOptions(config),
  );
  member.metrics.rpcs.includeBytes(() => backend.grpcBytes);
  return {
    ...own,
    member,
    ladder,
    dispatcher,
    backend,
    leave: (request, call) => leaderCalls.call(DepartureService.methods.leave, request, call),
  };
}

export function newMember(
  deps: MemberDeps & MemberStart<OpenMember> & Pick<IntegrityContext, 'repair'>,
  config: Config,
): Member {
  const { member: opened, machine, tasks, logger, environment, attached, identity, repair } = deps;
  const { id, clusterId, node, state, ballast, files } = opened;
  // Any number of tasks listen to the state.
  state.setMaxListeners(0);
  const metrics = openMetrics(opened, config);
  metrics.include(certificateRegistry(deps.clientPort, deps.peerPort));
  metrics.include(clientMemoryRegistry(deps.clientPort.memory));
  const parts = { id, clusterId, config, node, state, metrics, logger };
  const headroom = tasks.add(new DiskHeadroom(parts, () => files.disk.freeBytes?.(files.folder)));
  return new Member({
    ...parts,
    findings: { ...attached, identity, repair, certificates: () => ownCertificates(config, deps) },
    keptData: () =>
      machine.setAside.missingFrom({ clusterId: formatId(clusterId), founders: opened.founding.founders }),
    isUnattended: environment.isUnattended,
    memoryLimit: environment.memoryLimit,
    diskFull: () => ballast.missing || headroom.isLow,
    hasLearnerRole: () => opened.hasLearnerRole(),
    slowSyncMs: () => opened.disk.slowSyncMs(),
    peerFaults: () => peerFaults(opened),
    unreachable: () =>
      peerFaults(opened).map(
        ({ memberId, name, cause }) => `member ${name || formatId(memberId)} cannot be reached: ${cause}`,
      ),
  });
}
