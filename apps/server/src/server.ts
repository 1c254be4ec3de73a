/**
 * The mode loop of one process. A peer that is removed becomes a standby, and a standby that is activated becomes a
 * peer, without a restart.
 */

import {
  Ballast,
  clearStandbyInfo,
  DiskFullError,
  explainDiskFull,
  makeDirectory,
  newStandbyInfo,
  writeStandbyInfo,
} from '@understudy/data-dir';
import { type ClusterReport, formatId } from '@understudy/state-machine';
import { withDiscovered } from './bootstrap/sources/discovered-cluster.js';
import type { Config } from './config/config.js';
import type { Environment } from './environment.js';
import { type ClusterChange, Generations } from './generations/generations.js';
import type { GenerationOptions } from './generations/options.js';
import { SetAsideData } from './identity/set-aside-data.js';
import { SurveyLoop } from './identity/survey-loop.js';
import type { RecordWatch } from './kubernetes/record-watch.js';
import { StatefulSet } from './kubernetes/stateful-set.js';
import type { ReplicaSet } from './ladder/replica-set.js';
import { deferred } from './member/deferred.js';
import { unconnectedVoters } from './member/health/peer-faults.js';
import type { StartContext } from './member/open/open-member.js';
import { type BootstrapMode, openBootstrapMode } from './modes/bootstrap-mode.js';
import type { ModeEnd } from './modes/mode.js';
import { openPeerMode, type PeerMode, type PeerModeDeps } from './modes/peer-mode.js';
import { watchRecord } from './modes/pod-readiness.js';
import type { Ports } from './modes/ports.js';
import { RolloutGate } from './modes/rollout-gate.js';
import { openStandbyMode, type StandbyMode } from './modes/standby-mode.js';
import { bareReport } from './peers/cluster-memory.js';
import { RemovedError, type ServerEnd } from './running-server.js';
import { whyNotReady } from './status/readiness.js';
import type { Logger } from './telemetry/logger.js';

const NO_LEADER = 'there is no leader: more than half of the voters must run and reach each other';

type Mode = PeerMode | StandbyMode | BootstrapMode;

interface LoopDeps {
  readonly logger: Logger;
  readonly environment: Environment;
  /** They are bound already, and are closed when the loop ends. */
  readonly ports: Ports;
  readonly replicaSet: ReplicaSet | undefined;
  readonly generations: GenerationOptions | undefined;
  readonly onMode: ((mode: object) => void) | undefined;
}

export class Server {
  readonly replicaSet: ReplicaSet | undefined;
  readonly statefulSet: StatefulSet | null;
  /** An orchestrator stops and starts this machine. */
  readonly isOrchestrated: boolean;
  readonly #deps: LoopDeps;
  readonly #modeDeps: PeerModeDeps;
  readonly #recordWatch: RecordWatch | null;
  readonly #gate: RolloutGate;
  /** Discovery adds the addresses that it finds. */
  #config: Config;
  #mode: Mode | null = null;
  /** Set at the end: whether the machine was a member then. */
  #endedAs: 'ended' | 'none' | null = null;
  #stopping = false;
  #generations: Generations | null = null;
  readonly #joined = deferred<void>();
  readonly joined = this.#joined.promise;
  readonly #end = deferred<ServerEnd>();
  readonly ended = this.#end.promise;

  constructor(deps: LoopDeps, config: Config) {
    const { logger, environment, ports } = deps;
    const shared = { logger, environment, peerPort: ports.peer, clientPort: ports.client };
    this.#deps = deps;
    this.#config = config;
    this.statefulSet = config.statefulSet ? new StatefulSet(shared, config.statefulSet) : null;
    this.replicaSet = deps.replicaSet ?? this.statefulSet ?? undefined;
    this.isOrchestrated = config.leaveOnStop || this.replicaSet !== undefined;
    this.#gate = new RolloutGate({
      electionTimeoutMs: config.electionTimeoutMs,
      whyNotServing: () => this.#whyNotServing(),
      cluster: () => ports.client.cluster,
      memberId: () => this.#mode?.memberId ?? 0,
      registration: () => (this.#mode?.kind === 'standby' ? this.#mode.loop.registration : null),
      unconnectedIds: () => (this.#mode?.kind === 'peer' ? unconnectedVoters(this.#mode.member) : []),
      dial: () => ports.peer.dial,
    });
    const rollout = this.isOrchestrated ? () => this.#gate.whyClosed() : undefined;
    const watch = this.statefulSet && watchRecord({ ...shared, mode: () => this.#mode }, this.statefulSet);
    const ownCluster = watch === null ? undefined : async () => watch.whyNotReady();
    this.#recordWatch = watch;
    const isWithheld = () => this.#generations?.isWithheld === true;
    const surveys = new SurveyLoop((err) => logger.error({ err }, 'could not check the other machines'));
    if (watch !== null) surveys.add(watch);
    const setAside = new SetAsideData(config.dataDir, environment.disk);
    this.#modeDeps = { ...shared, setAside, surveys, replicaSet: this.replicaSet, rollout, ownCluster, isWithheld };
  }

  get config(): Config {
    return this.#config;
  }

  /** Null between two modes, and after the end. */
  get mode(): Mode | null {
    return this.#mode;
  }

  /** What the process would have to give up to leave its cluster. */
  get membership(): PeerMode | StandbyMode | 'none' | 'changing' | 'ended' {
    return this.#endedAs ?? (this.#mode?.kind === 'bootstrap' ? 'none' : (this.#mode ?? 'changing'));
  }

  get isStopping(): boolean {
    return this.#stopping;
  }

  /** Opens the first mode. If that fails, only the ports are left open. */
  async start(): Promise<void> {
    const { ports, environment, generations } = this.#deps;
    const { dataDir } = this.#config;
    try {
      await this.#discover();
      ports.peer.advertisedUrl = this.#config.advertisePeerUrls[0];
      ports.client.explainWait('starting');
      await makeDirectory(dataDir, dataDir, environment.disk);
      await this.#modeDeps.setAside.refresh();
      if (generations !== undefined) await this.#watchGenerations(generations);
      const mode = await this.#openFromDisk({ activation: null, rolledBack: null });
      this.#begin(mode);
      void this.#run(mode);
    } catch (error) {
      await this.#stopWatching();
      throw error;
    }
  }

  async stop(): Promise<void> {
    this.#stopping = true;
    this.#mode?.stop();
    await this.ended;
  }

  async whyNotReady(): Promise<string | null> {
    const why = (await this.#whyNotServing()) ?? this.#recordWatch?.whyNotReady() ?? (await this.#gate.whyClosed());
    return this.#generations?.whyNotReady(why) ?? why;
  }

  whyNoVoterMayStop(): Promise<string | null> {
    return this.#gate.whyNoVoterMayStop();
  }

  async #watchGenerations(options: GenerationOptions): Promise<void> {
    const mode = () => (this.#mode?.kind === 'bootstrap' ? null : this.#mode);
    this.#generations = await Generations.start({ ...this.#modeDeps, mode }, this.#config, options);
  }

  async #stopWatching(): Promise<void> {
    this.#modeDeps.surveys.stop();
    this.statefulSet?.stop();
    this.#recordWatch?.stop();
    await this.#generations?.stop();
  }

  async #whyNotServing(): Promise<string | null> {
    const mode = this.#mode;
    if (this.#stopping || this.#endedAs !== null) return 'stopping';
    if (mode?.kind !== 'peer')
      return mode?.kind === 'standby' ? mode.probes.notReady() : this.#deps.ports.client.waitsFor;
    const { member } = mode.services;
    return member.node.leader === 0 ? NO_LEADER : whyNotReady(member);
  }

  async #run(first: Mode): Promise<void> {
    let mode: Mode | null = first;
    let end: ServerEnd = { kind: 'stopped', reason: 'stopped' };
    let isMember = false;
    try {
      while (mode !== null) {
        const modeEnd: ModeEnd = await mode.ended;
        const memberId: number = mode.memberId;
        const hasLeft = modeEnd.kind === 'removed' && mode.kind === 'peer' && mode.services.isAskedToLeave();
        isMember = mode.kind === 'peer' && modeEnd.kind !== 'removed';
        this.#mode = null;
        if (modeEnd.kind === 'failed') throw modeEnd.error;
        if (hasLeft) {
          await this.#setAside(memberId, modeEnd.cluster, modeEnd.reason === undefined);
          end = { kind: 'stopped', reason: 'this member has left the cluster; its data is set aside', hasLeft };
          break;
        }
        if (modeEnd.kind === 'removed') end = { kind: 'stopped', reason: 'this member was removed from the cluster' };
        mode = this.#stopping ? null : await this.#openNext(modeEnd, memberId);
        if (mode !== null) this.#begin(mode);
        // `stop` may have been called between the two modes, when there was none to stop.
        if (this.#stopping) mode?.stop();
      }
    } catch (error) {
      end = { kind: 'failed', error: await explainFailure(error, this.#config.dataDir, this.#deps) };
    }
    this.#endedAs = isMember ? 'ended' : 'none';
    await this.#stopWatching();
    await this.#deps.ports.close();
    this.#end.resolve(end);
  }

  #begin(mode: Mode): void {
    this.#mode = mode;
    void mode.joined.then(this.#joined.resolve);
    if (mode.kind === 'bootstrap') return;
    this.#generations?.modeBegins(mode);
    this.#deps.onMode?.(mode);
  }

  /** Null if the process is to end. */
  async #openNext(end: ModeEnd, memberId: number): Promise<Mode | null> {
    const change = await this.#generations?.modeEnded(end, memberId);
    if (change) return this.#changeCluster(change, memberId);
    if (end.kind === 'activated') return this.#openFromDisk({ activation: end.plan, rolledBack: null });
    if (end.kind === 'damaged' || end.kind === 'exists')
      return this.#openFromDisk({ activation: null, rolledBack: null });
    if (end.kind === 'rolled-back') return this.#openFromDisk({ activation: null, rolledBack: end.forgotten });
    if (end.kind !== 'removed' || (this.#config.onRemoval === 'exit' && end.reason === undefined)) return null;
    return this.#standByAfter(memberId, end.cluster, end.reason);
  }

  /** Each step is atomic. After a crash between two, the machine is still in its former cluster, and decides again. */
  async #changeCluster(change: ClusterChange, memberId: number): Promise<Mode> {
    if (change.kind === 'yield') {
      if (memberId !== 0) return this.#standByAfter(memberId, change.cluster, change.reason);
      await writeStandbyInfo(this.#config.dataDir, newStandbyInfo(change.cluster), this.#deps.environment.disk);
      return openStandbyMode(this.#modeDeps, this.#config, change.cluster);
    }
    const { plan } = change;
    if (plan !== null && memberId !== 0) await this.#setAside(memberId, bareReport(formatId(plan.clusterId)), false);
    return this.#openFromDisk({ activation: plan, rolledBack: null });
  }

  /** Peer mode if there is a log, or if one is to be created; else standby mode. */
  async #openFromDisk(context: StartContext): Promise<Mode> {
    const isBootstrap = context.activation?.isFounding === true;
    const config = (await this.statefulSet?.storageDefaults.applyTo(this.#config, { isBootstrap })) ?? this.#config;
    const opened = await openPeerMode(this.#modeDeps, config, context);
    switch (opened.kind) {
      case 'peer':
        await clearStandbyInfo(this.#config.dataDir, this.#deps.environment.disk);
        return opened;
      case 'standby':
        return openStandbyMode(this.#modeDeps, this.#config, opened.cluster);
      case 'wait':
        return openBootstrapMode({ ...this.#modeDeps, statefulSet: this.statefulSet }, this.#config);
      case 'removed':
        if (this.#config.onRemoval === 'exit' && opened.reason === undefined) {
          throw new RemovedError(
            `member ${formatId(opened.memberId)} was removed from the cluster; add it again as a new member, with an empty --data-dir`,
          );
        }
        return this.#standByAfter(opened.memberId, opened.cluster, opened.reason);
    }
  }

  /** The standby file is written first: after a crash before the log is archived there are both, and the log counts. */
  async #setAside(memberId: number, cluster: ClusterReport | null, wasRemoved: boolean) {
    const { dataDir } = this.#config;
    const { disk } = this.#deps.environment;
    await writeStandbyInfo(dataDir, newStandbyInfo(cluster), disk);
    return this.#modeDeps.setAside.add(memberId, wasRemoved ? cluster : null);
  }

  async #standByAfter(memberId: number, cluster: ClusterReport | null, reason: string | undefined): Promise<Mode> {
    const directory = await this.#setAside(memberId, cluster, reason === undefined);
    const cause = reason ?? `member ${formatId(memberId)} was removed from the cluster`;
    const level = reason === undefined ? 'info' : 'warn';
    this.#deps.logger[level]({ directory }, `${cause}; its data is set aside, and this machine stands by`);
    // The SRV records may have changed since the start, and a standby may know no other address.
    await this.#discover();
    return openStandbyMode(this.#modeDeps, this.#config, cluster);
  }

  async #discover(): Promise<void> {
    const { logger, environment, ports } = this.#deps;
    const onWait = (text: string): void => ports.client.explainWait(text);
    this.#config = await withDiscovered(
      { logger, onWait, disk: environment.disk, dial: ports.peer.dial },
      this.#config,
    );
  }
}

/** A member explains its full disk itself. This is for the writes of the other modes, and those between two modes. */
export async function explainFailure(
  error: unknown,
  dataDir: string,
  { logger, environment }: Pick<LoopDeps, 'logger' | 'environment'>,
): Promise<unknown> {
  if (error instanceof DiskFullError) return error;
  return explainDiskFull(error, dataDir, new Ballast(dataDir, 0, logger, environment.disk));
}
