/** Connects the server's ports, modes and watchers to the mode loop of `@understudy/cluster`. */

import {
  type BootstrapMode,
  deferred,
  type LoopEnd,
  ModeLoop,
  type NoMember,
  type ReplicaSet,
  SetAsideData,
  type StartContext,
  SurveyLoop,
  unconnectedVoters,
} from '@understudy/cluster/internal';
import { Ballast, ConfigError, DiskFullError, explainDiskFull, makeDirectory } from '@understudy/data-dir';
import { type ClusterReport, formatId } from '@understudy/state-machine';
import { withDiscovered } from './bootstrap/sources/discovered-cluster.js';
import type { Config } from './config/config.js';
import type { Environment } from './environment.js';
import { Generations } from './generations/generations.js';
import type { GenerationOptions } from './generations/options.js';
import type { RecordWatch } from './kubernetes/record-watch.js';
import { StatefulSet } from './kubernetes/stateful-set.js';
import { openBootstrapMode } from './modes/bootstrap-mode.js';
import { openPeerMode, type PeerMode, type PeerModeDeps } from './modes/peer-mode.js';
import { watchRecord } from './modes/pod-readiness.js';
import type { Ports } from './modes/ports.js';
import { RolloutGate } from './modes/rollout-gate.js';
import { openStandbyMode, type StandbyMode } from './modes/standby-mode.js';
import { RemovedError, type ServerEnd } from './running-server.js';
import { whyNotReady } from './status/readiness.js';
import type { Logger } from './telemetry/logger.js';

const NO_LEADER = 'there is no leader: more than half of the voters must run and reach each other';

const ENDS = {
  stopped: { kind: 'stopped', reason: 'stopped' },
  removed: { kind: 'stopped', reason: 'this member was removed from the cluster' },
  left: { kind: 'stopped', reason: 'this member has left the cluster; its data is set aside', hasLeft: true },
} as const;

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
  readonly #loop: ModeLoop<PeerMode, StandbyMode>;
  /** Set at the end: whether the machine was a member then. */
  #endedAs: 'ended' | 'none' | null = null;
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
      memberId: () => this.mode?.memberId ?? 0,
      registration: () => (this.mode?.kind === 'standby' ? this.mode.loop.registration : null),
      unconnectedIds: () => (this.mode?.kind === 'peer' ? unconnectedVoters(this.mode.member) : []),
      dial: () => ports.peer.dial,
    });
    const rollout = this.isOrchestrated ? () => this.#gate.whyClosed() : undefined;
    const watch = this.statefulSet && watchRecord({ ...shared, mode: () => this.mode }, this.statefulSet);
    const ownCluster = watch === null ? undefined : async () => watch.whyNotReady();
    this.#recordWatch = watch;
    const isWithheld = () => this.#generations?.isWithheld === true;
    const surveys = new SurveyLoop((err) => logger.error({ err }, 'could not check the other machines'));
    if (watch !== null) surveys.add(watch);
    const setAside = new SetAsideData(config.dataDir, environment.disk);
    this.#modeDeps = { ...shared, setAside, surveys, replicaSet: this.replicaSet, rollout, ownCluster, isWithheld };
    this.#loop = new ModeLoop<PeerMode, StandbyMode>(
      { logger, setAside, disk: environment.disk, options: config },
      {
        endsOnRemoval: config.onRemoval === 'exit',
        openMember: (context) => this.#openMember(context),
        openStandby: (cluster, wasMember) => this.#openStandby(cluster, wasMember),
        openBootstrap: () => openBootstrapMode({ ...this.#modeDeps, statefulSet: this.statefulSet }, this.#config),
        onBegin: (mode) => this.#begin(mode),
        changeAfter: (end, memberId) => this.#generations?.modeEnded(end, memberId),
      },
    );
  }

  get config(): Config {
    return this.#config;
  }

  /** Null between two modes, and after the end. */
  get mode(): Mode | null {
    return this.#loop.mode;
  }

  /** What the process would have to give up to leave its cluster. */
  get membership(): PeerMode | StandbyMode | 'none' | 'changing' | 'ended' {
    return this.#endedAs ?? (this.mode?.kind === 'bootstrap' ? 'none' : (this.mode ?? 'changing'));
  }

  get isStopping(): boolean {
    return this.#loop.isStopping;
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
      if (generations !== undefined) await this.#watchGenerations(generations);
      await this.#loop.start();
      void this.#loop.ended.then((end) => this.#finish(end));
    } catch (error) {
      await this.#stopWatching();
      throw error;
    }
  }

  async stop(): Promise<void> {
    this.#loop.stop();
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
    const mode = () => (this.mode?.kind === 'bootstrap' ? null : this.mode);
    this.#generations = await Generations.start({ ...this.#modeDeps, mode }, this.#config, options);
  }

  async #stopWatching(): Promise<void> {
    this.#modeDeps.surveys.stop();
    this.statefulSet?.stop();
    this.#recordWatch?.stop();
    await this.#generations?.stop();
  }

  async #whyNotServing(): Promise<string | null> {
    const mode = this.mode;
    if (this.#loop.isStopping || this.#endedAs !== null) return 'stopping';
    if (mode?.kind !== 'peer')
      return mode?.kind === 'standby' ? mode.probes.notReady() : this.#deps.ports.client.waitsFor;
    const { member } = mode.services;
    return member.node.leader === 0 ? NO_LEADER : whyNotReady(member);
  }

  async #finish(loopEnd: LoopEnd): Promise<void> {
    this.#endedAs = this.#loop.wasMember ? 'ended' : 'none';
    const end: ServerEnd =
      loopEnd.kind === 'failed'
        ? { kind: 'failed', error: await explainFailure(loopEnd.error, this.#config.dataDir, this.#deps) }
        : ENDS[loopEnd.kind];
    await this.#stopWatching();
    await this.#deps.ports.close();
    this.#end.resolve(end);
  }

  #begin(mode: Mode): void {
    void mode.joined.then(this.#joined.resolve);
    if (mode.kind === 'bootstrap') return;
    this.#generations?.modeBegins(mode);
    this.#deps.onMode?.(mode);
  }

  async #openMember(context: StartContext): Promise<PeerMode | NoMember> {
    const isBootstrap = context.activation?.isFounding === true;
    const config = (await this.statefulSet?.storageDefaults.applyTo(this.#config, { isBootstrap })) ?? this.#config;
    const opened = await openPeerMode(this.#modeDeps, config, context);
    if (opened.kind !== 'removed' || opened.reason !== undefined || this.#config.onRemoval !== 'exit') return opened;
    throw new RemovedError(
      `member ${formatId(opened.memberId)} was removed from the cluster; add it again as a new member, with an empty --data-dir`,
    );
  }

  async #openStandby(cluster: ClusterReport | null, wasMember: boolean): Promise<StandbyMode> {
    // The SRV records may have changed since the start, and a standby may know no other address.
    if (wasMember) await this.#discover();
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
  return explainDiskFull(ConfigError.from(error), dataDir, new Ballast(dataDir, 0, logger, environment.disk));
}
