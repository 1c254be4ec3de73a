/**
 * The process as a standby: it forwards clients to the cluster, has no log, and answers 404 on its peer port. The mode
 * ends when a committed configuration contains this machine as a member.
 */

import {
  type Mode,
  type ModeEnd,
  openStandby,
  type Standby,
  type StandbyHost,
  type StandbyLoop,
  standbyMemory,
} from '@understudy/cluster/internal';
import type { ProbeSource } from '@understudy/rpc-server';
import type { ClusterReport } from '@understudy/state-machine';
import { ADVICE } from '../config/advice.js';
import type { Config } from '../config/config.js';
import { standbyAnswer } from '../ladder/inspection/answers.js';
import { connectByRpc } from '../standby/registration-link.js';
import { standbyFromConfig } from '../standby/standby-machine.js';
import { standbyMetrics } from '../standby/standby-metrics.js';
import { type ProcessDetectors, Readiness } from '../status/readiness.js';
import { certificateRegistry } from '../telemetry/certificate-metrics.js';
import { VERSION_REPORT } from '../version.js';
import { localMachine, type MachineDeps } from './local-machine.js';

export interface StandbyModeDeps extends MachineDeps {
  readonly processDetectors: ProcessDetectors;
}

/** `cluster` is what a log or the flags led to; null if nothing is known. Throws if the disk cannot be used. */
export async function openStandbyMode(
  deps: StandbyModeDeps,
  config: Config,
  cluster: ClusterReport | null,
): Promise<StandbyMode> {
  const host: StandbyHost = {
    description: standbyFromConfig(config, []),
    connect: connectByRpc(deps.peerPort.dial),
    advice: { recovery: ADVICE.recovery, otherCluster: ADVICE.join, ...deps.environment.standbyAdvice },
    onLeaderChange: () => deps.clientPort.leaderChanged(),
    onEnd: () => deps.clientPort.release(),
  };
  return new StandbyMode(deps, config, await openStandby(localMachine(deps, config), host, cluster));
}

export class StandbyMode implements Mode {
  readonly kind = 'standby';
  readonly memberId = 0;
  readonly joined: Promise<void>;
  readonly ended: Promise<ModeEnd>;
  readonly loop: StandbyLoop;
  readonly probes: ProbeSource;

  constructor(deps: StandbyModeDeps, config: Config, { loop, run }: Standby) {
    this.loop = loop;
    this.joined = loop.joined;
    deps.peerPort.standBy(
      () => standbyMemory(loop.cluster),
      standbyAnswer(deps, config, () => loop.cluster),
    );
    const readiness = new Readiness({ unregistered: () => whyUnregistered(loop) }, deps.processDetectors);
    this.probes = {
      version: VERSION_REPORT,
      live: () => true,
      notReady: (question) => readiness.health(question),
      readyChecks: readiness.namedChecks(['ready']),
      metrics: standbyMetrics(loop, certificateRegistry(deps.clientPort, deps.peerPort)),
    };
    deps.clientPort.standBy(config, loop, this.probes);
    deps.logger.info(
      { registration: loop.registration, cluster: loop.cluster?.clusterId, client: config.listenClientUrls },
      'standing by',
    );
    this.ended = run();
  }

  stop(): void {
    this.loop.stop();
  }
}

/** A standby is ready if it can send clients to a member and is registered with the leader. */
function whyUnregistered(loop: StandbyLoop): string | null {
  if (loop.registered) return null;
  return loop.waitsFor ?? (loop.cluster === null ? 'no cluster is known yet' : 'not registered with a leader');
}
