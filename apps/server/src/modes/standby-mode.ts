/** The server's services as a standby: it forwards clients to the cluster, and answers probes and inspections. */

import type { StandbyMode as Standby, StandbyLoop } from '@understudy/cluster/internal/machine';
import type { ProbeSource } from '@understudy/rpc-server';
import type { Config } from '../config/config.js';
import { standbyAnswer } from '../ladder/inspection/answers.js';
import { callWhileLost } from '../standby/lost-standby.js';
import { standbyMetrics } from '../standby/standby-metrics.js';
import { Readiness } from '../status/readiness.js';
import { certificateRegistry } from '../telemetry/certificate-metrics.js';
import { clientMemoryRegistry } from '../telemetry/client-memory-metrics.js';
import { VERSION_REPORT } from '../version.js';
import type { ModeDeps } from './open-services.js';

export interface StandbyMode extends Standby {
  readonly probes: ProbeSource;
}

export function serveStandby(deps: ModeDeps, config: Config, mode: Standby): StandbyMode {
  const { loop } = mode;
  deps.peerPort.answerInspections(standbyAnswer(deps, config, () => loop.cluster));
  if (config.clusterDir) callWhileLost(loop, deps.peerPort, config, mode.ended);
  const readiness = new Readiness(
    { unregistered: () => whyUnregistered(loop), 'cannot-forward': () => whyNotForwarding(deps) },
    deps.processDetectors,
  );
  const probes: ProbeSource = {
    version: VERSION_REPORT,
    live: () => true,
    notReady: (question) => readiness.health(question),
    readyChecks: readiness.namedChecks(['ready']),
    metrics: standbyMetrics(
      loop,
      certificateRegistry(deps.clientPort, deps.peerPort),
      clientMemoryRegistry(deps.clientPort.memory),
    ),
  };
  deps.clientPort.standBy(config, loop, probes);
  deps.logger.info(
    { registration: loop.registration, cluster: loop.cluster?.clusterId, client: config.listenClientUrls },
    'standing by',
  );
  return { ...mode, probes };
}

async function whyNotForwarding({ clientPort }: ModeDeps): Promise<string | null> {
  const fault = await clientPort.check?.whyNotReady();
  return fault ? `this standby cannot forward clients: ${fault}` : null;
}

function whyUnregistered(loop: StandbyLoop): string | null {
  if (loop.registered) return null;
  return loop.waitsFor ?? (loop.cluster === null ? 'no cluster is known yet' : 'not registered with a leader');
}
