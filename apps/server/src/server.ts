/** Connects the server's ports, modes and attachments to the mode loop of `@understudy/cluster`. */

import {
  type BootstrapMode,
  type LoopEnd,
  ModeLoop,
  type NoMember,
  type ReplicaSet,
  SetAsideData,
  type StartContext,
  SurveyLoop,
} from '@understudy/cluster/internal';
import { Ballast, ConfigError, DiskFullError, explainDiskFull, makeDirectory } from '@understudy/data-dir';
import { type ClusterReport, formatId } from '@understudy/state-machine';
import { deferred } from '@understudy/waiting';
import { withDiscovered } from './bootstrap/sources/discovered-cluster.js';
import type { Config } from './config/config.js';
import type { Environment } from './environment.js';
import { type Attachment, type AttachmentHost, type ClusterMode, changeAfter, findingsOf } from './modes/attachment.js';
import { openBootstrapMode } from './modes/bootstrap-mode.js';
import { openPeerMode, type PeerMode, type PeerModeDeps } from './modes/peer-mode.js';
import type { Ports } from './modes/ports.js';
import { ProcessReadiness } from './modes/process-readiness.js';
import { openStandbyMode, type StandbyMode } from './modes/standby-mode.js';
import { RemovedError, type ServerEnd } from './running-server.js';
import type { Logger } from './telemetry/logger.js';

const ENDS = {
  stopped: { kind: 'stopped', reason: 'stopped' },
  removed: { kind: 'stopped', reason: 'this member was removed from the cluster' },
  left: { kind: 'stopped', reason: 'this member has left the cluster; its data is set aside', hasLeft: true },
} as const;

interface LoopDeps {
  readonly logger: Logger;
  readonly environment: Environment;
  /** They are bound already, and are closed when the loop ends. */
  readonly ports: Ports;
  readonly replicaSet: ReplicaSet | undefined;
  /** The host's `mode` may be called once this has resolved. */
  readonly attach: (host: AttachmentHost, config: Config) => Promise<readonly Attachment[]>;
  readonly onMode: ((mode: object) => void) | undefined;
}

export class Server {
  readonly replicaSet: ReplicaSet | undefined;
  /** An orchestrator stops and starts this machine. */
  readonly isOrchestrated: boolean;
  readonly readiness: ProcessReadiness;
  readonly #deps: LoopDeps;
  readonly #attachments: readonly Attachment[];
  readonly #modeDeps: PeerModeDeps;
  /** Discovery adds the addresses that it finds. */
  #config: Config;
  readonly #loop: ModeLoop<PeerMode, StandbyMode>;
  #hasEnded = false;
  readonly #joined = deferred<void>();
  readonly joined = this.#joined.promise;
  readonly #end = deferred<ServerEnd>();
  readonly ended = this.#end.promise;

  /** Resolves when the first mode is open. If that fails, only the ports are left open. */
  static async start(deps: LoopDeps, given: Config): Promise<Server> {
    const { logger, environment, ports } = deps;
    const config = await discover(deps, given);
    ports.peer.advertisedUrl = config.advertisePeerUrls[0];
    ports.client.explainWait('starting');
    await makeDirectory(config.dataDir, config.dataDir, environment.disk);
    const host: AttachmentHost = { logger, environment, peerPort: ports.peer, mode: () => server.mode };
    const server = new Server(deps, config, await deps.attach(host, config));
    try {
      await server.#loop.start();
    } catch (error) {
      await server.#detach();
      throw error;
    }
    void server.#loop.ended.then((end) => server.#finish(end));
    return server;
  }

  private constructor(deps: LoopDeps, config: Config, attachments: readonly Attachment[]) {
    const { logger, environment, ports } = deps;
    const replicas = attachments.find((each) => each.replicas)?.replicas;
    this.#deps = deps;
    this.#config = config;
    this.#attachments = attachments;
    this.replicaSet = deps.replicaSet ?? replicas;
    this.isOrchestrated = config.leaveOnStop || this.replicaSet !== undefined;
    this.readiness = new ProcessReadiness(this, ports, attachments);
    const surveys = new SurveyLoop((err) => logger.error({ err }, 'could not check the other machines'));
    for (const { check } of attachments) surveys.add(check);
    const setAside = new SetAsideData(config.dataDir, environment.disk);
    this.#modeDeps = {
      logger,
      environment,
      setAside,
      surveys,
      peerPort: ports.peer,
      clientPort: ports.client,
      replicaSet: this.replicaSet,
      processDetectors: this.readiness.detectors,
      attached: findingsOf(attachments),
    };
    this.#loop = new ModeLoop<PeerMode, StandbyMode>(
      { logger, setAside, disk: environment.disk, options: config },
      {
        endsOnRemoval: config.onRemoval === 'exit',
        openMember: (context) => this.#openMember(context),
        openStandby: (cluster, wasMember) => this.#openStandby(cluster, wasMember),
        openBootstrap: () => openBootstrapMode({ ...this.#modeDeps, statefulSet: replicas ?? null }, this.#config),
        onBegin: (mode) => this.#begin(mode),
        changeAfter: (end, memberId) => changeAfter(attachments, end, memberId),
      },
    );
  }

  get config(): Config {
    return this.#config;
  }

  /** Null while it waits to bootstrap, between two modes, and after the end. */
  get mode(): ClusterMode | null {
    const { mode } = this.#loop;
    return mode?.kind === 'bootstrap' ? null : mode;
  }

  /** What the process would have to give up to leave its cluster. */
  get membership(): ClusterMode | 'none' | 'changing' | 'ended' {
    const { mode, wasMember } = this.#loop;
    if (this.#hasEnded) return wasMember ? 'ended' : 'none';
    return mode?.kind === 'bootstrap' ? 'none' : (mode ?? 'changing');
  }

  get isStopping(): boolean {
    return this.#loop.isStopping || this.#hasEnded;
  }

  /** All replicas stop. */
  get isSetStopping(): boolean {
    return this.#attachments.some(({ replicas }) => replicas?.isStopping);
  }

  async whyAwaitSuccessor(): Promise<string | null> {
    return (await this.#attachments.find((each) => each.whyAwaitSuccessor)?.whyAwaitSuccessor?.()) ?? null;
  }

  async beforeStop(): Promise<void> {
    for (const each of this.#attachments) await each.beforeStop?.(() => this.readiness.gate.whyNoVoterMayStop());
  }

  async stop(): Promise<void> {
    this.#loop.stop();
    await this.ended;
  }

  async #detach(): Promise<void> {
    this.#modeDeps.surveys.stop();
    await Promise.all(this.#attachments.map((each) => each.stop()));
  }

  async #finish(loopEnd: LoopEnd): Promise<void> {
    this.#hasEnded = true;
    const end: ServerEnd =
      loopEnd.kind === 'failed'
        ? { kind: 'failed', error: await explainFailure(loopEnd.error, this.#config.dataDir, this.#deps) }
        : ENDS[loopEnd.kind];
    await this.#detach();
    await this.#deps.ports.close();
    this.#end.resolve(end);
  }

  #begin(mode: ClusterMode | BootstrapMode): void {
    void mode.joined.then(this.#joined.resolve);
    if (mode.kind === 'bootstrap') return;
    for (const each of this.#attachments) each.modeBegins?.(mode);
    this.#deps.onMode?.(mode);
  }

  async #openMember(context: StartContext): Promise<PeerMode | NoMember> {
    const isBootstrap = context.activation?.isFounding === true;
    let config = this.#config;
    for (const each of this.#attachments) config = (await each.configureMember?.(config, { isBootstrap })) ?? config;
    const opened = await openPeerMode(this.#modeDeps, config, context);
    if (opened.kind !== 'removed' || opened.reason !== undefined || this.#config.onRemoval !== 'exit') return opened;
    throw new RemovedError(
      `member ${formatId(opened.memberId)} was removed from the cluster; add it again as a new member, with an empty --data-dir`,
    );
  }

  async #openStandby(cluster: ClusterReport | null, wasMember: boolean): Promise<StandbyMode> {
    // The SRV records may have changed since the start, and a standby may know no other address.
    if (wasMember) this.#config = await discover(this.#deps, this.#config);
    return openStandbyMode(this.#modeDeps, this.#config, cluster);
  }
}

function discover({ logger, environment, ports }: LoopDeps, config: Config): Promise<Config> {
  const onWait = (text: string): void => ports.client.explainWait(text);
  return withDiscovered({ logger, onWait, disk: environment.disk, dial: ports.peer.dial }, config);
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
