/**
 * The process as a standby: it forwards clients to the cluster, has no log, and answers 404 on its peer port. The mode
 * ends when a committed configuration contains this machine as a member.
 */

import { formerMemberIds, lockStandby, newStandbyInfo, readStandbyInfo, writeStandbyInfo } from '@understudy/data-dir';
import type { ProbeSource } from '@understudy/rpc-server';
import type { ClusterReport } from '@understudy/state-machine';
import { planJoin } from '../bootstrap/existing-cluster.js';
import type { Config } from '../config/config.js';
import type { Environment } from '../environment.js';
import type { ForwardingPort } from '../forwarding/forwarding-port.js';
import { readAddresses, writeAddresses } from '../identity/address-file.js';
import { shareAddress } from '../identity/identity.js';
import type { SetAsideData } from '../identity/set-aside-data.js';
import { standbyAnswer } from '../ladder/inspection/answers.js';
import { identityOptions } from '../member/identity/identity-options.js';
import { standbyMemory } from '../peers/cluster-memory.js';
import { standbyMoveRefusal } from '../peers/identity-messages.js';
import type { PeerPort } from '../peers/peer-port.js';
import { searchCluster } from '../standby/cluster-search.js';
import { watchVoter } from '../standby/leader-watch.js';
import { linkToLeader } from '../standby/registration-link.js';
import { type Activation, StandbyLoop } from '../standby/standby-loop.js';
import { standbyFromConfig } from '../standby/standby-machine.js';
import { standbyProbes } from '../standby/standby-metrics.js';
import { certificateRegistry } from '../telemetry/certificate-metrics.js';
import type { Logger } from '../telemetry/logger.js';
import type { Mode, ModeEnd } from './mode.js';
import { type ProcessChecks, withProcessChecks } from './process-checks.js';

export interface StandbyModeDeps extends ProcessChecks {
  readonly environment: Environment;
  readonly logger: Logger;
  readonly peerPort: PeerPort;
  readonly clientPort: ForwardingPort;
  readonly setAside: SetAsideData;
}

/** `cluster` is what a log or the flags led to; null if nothing is known. Throws if the disk cannot be used. */
export async function openStandbyMode(
  deps: StandbyModeDeps,
  config: Config,
  cluster: ClusterReport | null,
): Promise<StandbyMode> {
  const { disk } = deps.environment;
  const known = cluster ?? (await readStandbyInfo(config.dataDir, disk))?.cluster ?? null;
  const allowed = known && atThisAddress(known, (await readAddresses(config.dataDir, disk)).present, config);
  const unlock = await lockStandby(config.dataDir, disk);
  try {
    return new StandbyMode(deps, config, await openLoop(deps, config, allowed), unlock);
  } catch (error) {
    await unlock();
    throw error;
  }
}

/** A directory that was moved or copied forgets where its cluster is, unless the flags say so too. Throws ConfigError. */
function atThisAddress(cluster: ClusterReport, lastUrls: readonly string[], config: Config): ClusterReport {
  const { dataDir, peerUrls, namedUrls } = identityOptions(config);
  if (lastUrls.length === 0 || shareAddress(lastUrls, peerUrls)) return cluster;
  if (namedUrls.length === 0) throw standbyMoveRefusal(dataDir, cluster.clusterId, { from: lastUrls, to: peerUrls });
  const isNamed = cluster.members.some((one) => shareAddress([...one.peerUrls, ...one.clientUrls], namedUrls));
  return isNamed ? cluster : { ...cluster, members: [], leaderId: '', appliedIndex: 0 };
}

async function openLoop(deps: StandbyModeDeps, config: Config, cluster: ClusterReport | null): Promise<StandbyLoop> {
  const { disk } = deps.environment;
  const stored = await readStandbyInfo(config.dataDir, disk);
  const info = stored === null ? newStandbyInfo(cluster) : { ...stored, cluster };
  await writeStandbyInfo(config.dataDir, info, disk);
  await writeAddresses(config.dataDir, { present: config.advertisePeerUrls, former: [] }, disk);
  const machine = standbyFromConfig(config, await formerMemberIds(config.dataDir, disk));
  const { dial } = deps.peerPort;
  const keptData = () => loop.cluster && deps.setAside.missingFrom(loop.cluster);
  const loop: StandbyLoop = new StandbyLoop(
    {
      logger: deps.logger,
      advice: deps.environment.standbyAdvice,
      link: linkToLeader({ ...machine, keptData }, dial),
      find: searchCluster(dial, deps.clientPort.dialTls === undefined ? dial : deps.clientPort.dial),
      watch: watchVoter(dial),
      onLeaderChange: () => deps.clientPort.leaderChanged(),
      save: (changed) => writeStandbyInfo(config.dataDir, changed, disk),
    },
    { ...machine, hasDynamicAddresses: identityOptions(config).hasDynamicAddresses },
    info,
  );
  return loop;
}

export class StandbyMode implements Mode {
  readonly kind = 'standby';
  readonly memberId = 0;
  readonly joined: Promise<void>;
  readonly ended: Promise<ModeEnd>;
  readonly #deps: StandbyModeDeps;
  readonly loop: StandbyLoop;
  readonly probes: ProbeSource;
  readonly #unlock: () => Promise<void>;

  constructor(deps: StandbyModeDeps, config: Config, loop: StandbyLoop, unlock: () => Promise<void>) {
    this.#deps = deps;
    this.loop = loop;
    this.joined = loop.joined;
    this.#unlock = unlock;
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
    this.ended = this.#run();
  }

  stop(): void {
    this.loop.stop();
  }

  async #run(): Promise<ModeEnd> {
    try {
      const activation = await this.loop.run();
      return activation === null ? { kind: 'stopped' } : this.#activated(activation);
    } catch (error) {
      return { kind: 'failed', error };
    } finally {
      this.#deps.clientPort.release();
      this.#deps.peerPort.release();
      // If this fails, the lock is released when the process exits.
      await this.#unlock().catch(() => undefined);
    }
  }

  #activated({ member, cluster }: Activation): ModeEnd {
    this.#deps.logger.info({ id: member.id, cluster: cluster.clusterId }, 'the cluster has made this machine a member');
    return { kind: 'activated', plan: planJoin(Number.parseInt(member.id, 16), cluster) };
  }
}
