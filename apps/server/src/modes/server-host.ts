/** What the server supplies to `runMachine`: its flags and ports, its decision for an empty directory, and its services. */

import type { MachineHost } from '@understudy/cluster/internal/machine';
import { MachineSecurity } from '@understudy/protocol';
import { decideStart, waitingDecider } from '../bootstrap/decide-start.js';
import type { FirstStart } from '../bootstrap/first-start.js';
import { adviceFor } from '../config/advice.js';
import type { Config } from '../config/config.js';
import { identityOptions } from '../member/identity-options.js';
import { prepareStorage } from '../member/open/open-member.js';
import { ownSecurity } from '../security/own-security.js';
import { connectByRpc } from '../standby/registration-link.js';
import { standbyFromConfig } from '../standby/standby-machine.js';
import { openTraces } from '../telemetry/traces.js';
import { SERVER_VERSION } from '../version.js';
import { type Attachment, changeAfter, findingsOf } from './attachment.js';
import type { DefaultClientPort } from './default-client-port.js';
import type { ModeDeps } from './open-services.js';
import { PeerMode } from './peer-mode.js';
import { type StandbyMode, serveStandby } from './standby-mode.js';

/** The pause between two probes. That of a pod is longer, since it may also ask Kubernetes' API. */
const INTERVAL_MS = 200;
const POD_INTERVAL_MS = 1000;

type ServerHost = MachineHost<PeerMode, StandbyMode>;

interface HostDeps extends ModeDeps, Pick<ServerHost, 'onBegin' | 'refuseRemoved'> {
  readonly attachments: readonly Attachment[];
  /** Undefined without a cluster folder. */
  readonly firstStart: FirstStart | undefined;
  readonly defaultClientPort: DefaultClientPort;
  readonly config: () => Config;
  /** Updates the addresses in `config` from the SRV records. */
  readonly discover: () => Promise<void>;
}

export function serverHost(deps: HostDeps): ServerHost {
  const { logger, environment, peerPort, clientPort, attachments, firstStart, config } = deps;
  const { disk } = environment;
  const statefulSet = attachments.find((each) => each.replicas)?.replicas ?? null;
  return {
    logger,
    disk,
    endpoint: peerPort,
    dials: () => {
      const peer = peerPort.dial;
      return { peer, client: clientPort.dialTls === undefined ? peer : clientPort.dial };
    },
    options: () => identityOptions(config()),
    newDecider: (found, isWaiting) => {
      const probing = { disk, logger, dial: peerPort.dial, statefulSet, firstStart };
      return isWaiting ? waitingDecider(probing, config(), found) : () => decideStart(probing, config(), found);
    },
    probeIntervalMs: statefulSet === null ? INTERVAL_MS : POD_INTERVAL_MS,
    onWait: (reason) => clientPort.explainWait(reason),
    prepareMember: async (reason) => {
      let own = config();
      for (const each of attachments) own = (await each.configureMember?.(own, reason)) ?? own;
      const traces = own.tracing ? await openTraces(own.tracing, logger) : null;
      const memberDeps = { ...deps, traces, attached: findingsOf(attachments) };
      const host = await prepareStorage(deps, own, (start) => new PeerMode(memberDeps, own, start));
      return {
        ...host,
        beforeNewLog: (plan) => deps.defaultClientPort.decideForMember(own, plan),
        openState: async (log) => {
          own = await deps.defaultClientPort.forMember(own);
          return host.openState(log);
        },
      };
    },
    prepareStandby: async ({ wasMember }) => {
      // The SRV records may have changed since the start, and a standby may know no other address.
      if (wasMember) await deps.discover();
      const present = deps.defaultClientPort.forStandby(config());
      const security = ownSecurity(config(), deps);
      const { recovery, join } = adviceFor(config());
      return {
        description: {
          ...standbyFromConfig(config(), []),
          release: SERVER_VERSION,
          get clientUrls() {
            return present().advertiseClientUrls;
          },
          hostReport: () =>
            MachineSecurity.encode({ ...security(present()), forwardingFault: clientPort.check?.fault ?? undefined }),
        },
        connect: connectByRpc(peerPort.dial),
        advice: { recovery, otherCluster: join, ...environment.standbyAdvice },
        onLeaderChange: () => clientPort.leaderChanged(),
      };
    },
    serveStandby: (mode) => serveStandby(deps, config(), mode),
    onBegin: deps.onBegin,
    onRelease: () => clientPort.release(),
    refuseRemoved: deps.refuseRemoved,
    checks: attachments.map(({ check }) => check),
    changeAfter: (end, memberId) => changeAfter(attachments, end, memberId),
  };
}
