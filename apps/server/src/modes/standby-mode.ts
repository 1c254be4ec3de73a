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
import { standbyProbes } from '../standby/standby-metrics.js';
import { certificateRegistry } from '../telemetry/certificate-metrics.js';
import { localMachine, type MachineDeps } from './local-machine.js';
import { type ProcessChecks, withProcessChecks } from './process-checks.js';

export interface StandbyModeDeps extends MachineDeps, ProcessChecks {}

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
    this.probes = standbyProbes(loop, certificateRegistry(deps.clientPort, deps.peerPort));
    deps.clientPort.standBy(config, loop, withProcessChecks(this.probes, deps));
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
