/**
 * One process of a cluster. Its ports are bound first, so that no data is touched if one is in use. They stay bound
 * while the process changes its mode: a peer that is removed becomes a standby, a standby that is activated becomes a
 * peer.
 */
import { setTimeout } from 'node:timers/promises';
import {
  archiveMember,
  Ballast,
  ConfigError,
  clearStandbyInfo,
  DiskFullError,
  explainDiskFull,
  makeDirectory,
  newStandbyInfo,
  refuseEtcdDirectory,
  writeStandbyInfo,
} from '@understudy/data-dir';
import {
  type DescriptorReserve,
  descriptorReserves,
  type HttpRoute,
  HttpRoutes,
  PortError,
  TlsCertificates,
  type TlsFiles,
} from '@understudy/rpc-server';
import { formatId } from '@understudy/state-machine';
import { withDiscovered } from './bootstrap/sources/discovered-cluster.js';
import { StatefulSet } from './bootstrap/sources/stateful-set-api.js';
import type { Config } from './config/config.js';
import { hostGuard } from './config/host-names.js';
import { withOptionNames } from './config/option-names.js';
import { withServedUrls } from './config/served-urls.js';
import { withConsole } from './console/console-route.js';
import { type Environment, systemEnvironment } from './environment.js';
import { ForwardingPort } from './forwarding/forwarding-port.js';
import type { ReplicaSet } from './ladder/replica-set.js';
import { deferred } from './member/deferred.js';
import { unconnectedVoters } from './member/health/peer-faults.js';
import { formerPeerUrls } from './member/open/former-peer-urls.js';
import type { StartContext } from './member/open/open-member.js';
import { type BootstrapMode, openBootstrapMode } from './modes/bootstrap-mode.js';
import type { ModeEnd } from './modes/mode.js';
import { type LeaveResult, OwnDeparture } from './modes/own-departure.js';
import { openPeerMode, type PeerMode, type PeerModeDeps } from './modes/peer-mode.js';
import { RolloutGate } from './modes/rollout-gate.js';
import { openStandbyMode, type StandbyMode } from './modes/standby-mode.js';
import { PeerPort } from './peers/peer-port.js';
import { resolveStart, type StartOptions } from './start-options.js';
import { whyNotReady } from './status/readiness.js';
import type { Logger } from './telemetry/logger.js';

type Mode = PeerMode | StandbyMode | BootstrapMode;

/** Why a server has ended. */
export type ServerEnd =
  | { readonly kind: 'stopped'; readonly reason: string }
  /** The outcome of a write or an apply is unknown: the next start continues from what is on disk. */
  | { readonly kind: 'failed'; readonly error: unknown };

export interface RunningServer {
  /** 0 on a standby. */
  readonly memberId: number;
  /** Where it listens for clients, with the ports that the system chose. */
  readonly clientUrls: readonly string[];
  /** Null while it waits to bootstrap a cluster, between two modes, and after the end. */
  readonly mode: 'peer' | 'standby' | null;
  /** Resolves when the process takes part in its cluster, as a member or a registered standby; that needs a leader. */
  readonly joined: Promise<void>;
  /** Resolves when the server has ended, for whatever reason; never rejects. */
  readonly ended: Promise<ServerEnd>;
  /**
   * Transfers leadership, finishes the open requests and closes everything. Resolves when that is done. With
   * `leaveOnStop`, and if its replica is scaled away, the member leaves first.
   */
  stop(): Promise<void>;
}

/** A running server with all of its URLs. `await using` stops it at the end of the block. */
export interface ListeningServer extends RunningServer, AsyncDisposable {
  /** Where it listens for other members, with the ports that the system chose. */
  readonly peerUrls: readonly string[];
  /** The same for `listenMetricsUrls`. */
  readonly metricsUrls: readonly string[];
  /**
   * Hands over leadership and vote, and then ends the server; its address may return. If the member has not left within
   * `timeoutMs` (default: `leaveTimeoutMs`), or is the last machine, the server keeps running. Call it only if the
   * machine stops in any case: voters that are down are removed if the quorum depends on that.
   */
  leave(options?: { readonly timeoutMs?: number }): Promise<LeaveResult>;
  /** Null if it serves clients, and a rollout may stop the next machine; else the reason. Never rejects. */
  whyNotReady(): Promise<string | null>;
}

/** With `--on-removal=exit`, the member was removed from its cluster before this start: not a failure. */
export class RemovedError extends Error {
  override readonly name = 'RemovedError';
}

export interface ServerDeps {
  readonly logger: Logger;
  /** Disk and network; by default those of the system. */
  readonly environment?: Environment;
  /** More paths for the client port, as in `StartOptions`. */
  readonly routes?: Readonly<Record<string, HttpRoute>>;
  /** As in `StartOptions`. */
  readonly replicaSet?: ReplicaSet;
  /** For tests: called with each `PeerMode` or `StandbyMode` of `@understudy/server/testing` when it begins. */
  readonly onMode?: (mode: object) => void;
}

/**
 * Resolves when the ports and the data directory are open; `joined` tells when the cluster has a leader. Rejects with
 * ConfigError if an option, a port or the data directory cannot be used, and with RemovedError if the member was removed
 * from its cluster and must not become a standby. Nothing is left open then.
 */
export function startServer(options: StartOptions): Promise<ListeningServer>;
/** The same, with the result of `resolveConfig`. Errors name flags. */
export function startServer(deps: ServerDeps, config: Config): Promise<RunningServer>;
export async function startServer(first: StartOptions | ServerDeps, given?: Config): Promise<ListeningServer> {
  if (given !== undefined) return openServer(first as ServerDeps, given);
  try {
    const { logger, config } = await resolveStart(first);
    const server = await openServer({ ...first, logger }, config);
    // This is the first to hear of the end, so the program gets the changed error.
    void server.ended.then((end) => end.kind === 'failed' && withOptionNames(end.error));
    return server;
  } catch (error) {
    throw withOptionNames(error);
  }
}

async function openServer(deps: ServerDeps, config: Config): Promise<ListeningServer> {
  try {
    return await new Server(deps, config).start();
  } catch (error) {
    throw error instanceof PortError ? new ConfigError(error.message, { ...error, cause: error }) : error;
  }
}

class Server implements ListeningServer {
  readonly #logger: Logger;
  /** Once the ports are bound, with the URLs as they are served. */
  #config: Config;
  readonly #onMode: ServerDeps['onMode'];
  readonly #environment: Environment;
  readonly #peerPort: PeerPort;
  readonly #clientPort: ForwardingPort;
  readonly #certificates: TlsCertificates[] = [];
  #statefulSet: StatefulSet | null = null;
  #replicaSet: ReplicaSet | undefined;
  readonly #departure: OwnDeparture;
  readonly #gate: RolloutGate;
  #mode: Mode | null = null;
  /** Set at the end: whether the machine was a member then. */
  #endedAs: 'ended' | 'none' | null = null;
  #stopping = false;
  readonly #joined = deferred<void>();
  readonly joined = this.#joined.promise;
  readonly #end = deferred<ServerEnd>();
  readonly ended = this.#end.promise;

  constructor({ logger, environment = systemEnvironment, routes, replicaSet, onMode }: ServerDeps, config: Config) {
    this.#onMode = onMode;
    this.#logger = logger;
    this.#environment = environment;
    this.#peerPort = new PeerPort(environment.network, (...question) =>
      this.#mode?.kind === 'peer' ? this.#mode.services.ladder.rollout.answer(...question) : 'the leader is changing',
    );
    const machineUrls = (): string[] => [...this.#config.advertiseClientUrls, ...this.#clientPort.machineUrls()];
    const paths = withConsole(routes, config, machineUrls);
    const ownRoutes = paths && new HttpRoutes({ guard: hostGuard(config), logger }, paths, config.maxRequestBytes);
    this.#clientPort = new ForwardingPort(logger, environment.network, ownRoutes);
    this.#config = config;
    this.#replicaSet = replicaSet;
    this.#departure = new OwnDeparture({
      logger,
      config: () => this.#config,
      replicaSet: () => this.#replicaSet,
      mode: () => this.#endedAs ?? (this.#mode?.kind === 'bootstrap' ? 'none' : (this.#mode ?? 'changing')),
    });
    this.#gate = new RolloutGate({
      whyNotServing: () => this.#whyNotServing(),
      cluster: () => this.#clientPort.cluster,
      memberId: () => this.memberId,
      unconnectedIds: () => (this.#mode?.kind === 'peer' ? unconnectedVoters(this.#mode.member) : []),
      dial: () => this.#peerPort.dial,
    });
  }

  get memberId(): number {
    return this.#mode?.memberId ?? 0;
  }

  get clientUrls(): readonly string[] {
    return this.#config.listenClientUrls;
  }

  get peerUrls(): readonly string[] {
    return this.#config.listenPeerUrls;
  }

  get metricsUrls(): readonly string[] {
    return this.#config.listenMetricsUrls;
  }

  get mode(): 'peer' | 'standby' | null {
    return this.#mode === null || this.#mode.kind === 'bootstrap' ? null : this.#mode.kind;
  }

  /** If it fails, nothing is left open. */
  async start(): Promise<this> {
    try {
      await this.#open();
      return this;
    } catch (error) {
      await this.#closePorts();
      throw await this.#explain(error);
    }
  }

  async #open(): Promise<void> {
    const { listenClientUrls, listenClientHttpUrls = [], listenMetricsUrls } = this.#config;
    const { dataDir, peerTls, clientTls } = this.#config;
    const load = async (files: TlsFiles | null, prefix: '' | 'peer-'): Promise<TlsCertificates | null> => {
      if (files === null) return null;
      const certificates = await TlsCertificates.open(files, prefix, this.#logger);
      this.#certificates.push(certificates);
      return certificates;
    };
    const { disk, network } = this.#environment;
    // Checked before a port answers, so that no other machine takes this process for a member.
    await refuseEtcdDirectory(dataDir, disk);
    const guard = hostGuard(this.#config);
    const reserves = descriptorReserves(this.#logger);
    const peerUrls = await this.#listenForPeers(await load(peerTls, 'peer-'), reserves.members);
    const served = await this.#clientPort.listen(
      listenClientUrls,
      listenMetricsUrls,
      guard,
      await load(clientTls, ''),
      reserves,
      network.listen,
    );
    const httpUrls = await this.#clientPort
      .listenAlso(listenClientHttpUrls, reserves, network.listen)
      .catch((error: unknown) => {
        if (!(error instanceof PortError) || this.#config.clientHttpUrlsImplied !== true) throw error;
        this.#logger.warn(
          { urls: listenClientHttpUrls },
          'loopback is not served, since its port is taken; give ctl --endpoints',
        );
        return [];
      });
    this.#config = withServedUrls(this.#config, {
      listenPeerUrls: peerUrls,
      listenClientUrls: served.client,
      listenClientHttpUrls: httpUrls,
      listenMetricsUrls: served.metrics,
    });
    const { statefulSet } = this.#config;
    if (statefulSet) this.#statefulSet = new StatefulSet(this.#deps(), statefulSet);
    this.#replicaSet ??= this.#statefulSet ?? undefined;
    const onWait = (text: string): void => this.#clientPort.explainWait(text);
    const { dial } = this.#peerPort;
    this.#config = await withDiscovered({ logger: this.#logger, onWait, disk, dial }, this.#config);
    this.#peerPort.advertisedUrl = this.#config.advertisePeerUrls[0];
    onWait('starting');
    await makeDirectory(dataDir, dataDir, disk);
    const mode = await this.#openFromDisk({ activation: null, rolledBack: null });
    this.#begin(mode);
    void this.#run(mode);
  }

  async #listenForPeers(
    tls: TlsCertificates | null,
    reserve: DescriptorReserve | undefined,
  ): Promise<readonly string[]> {
    const listen = (urls: readonly string[]) => this.#peerPort.listen(urls, tls, reserve);
    const former = await formerPeerUrls(this.#config, this.#environment.disk);
    if (former === null) return listen(this.#config.listenPeerUrls);
    return listen(former).catch(() => {
      this.#logger.warn(
        { urls: former },
        'the peer port that the cluster knows is taken; no machine reaches this one until "understudyctl member update" sets its new URL',
      );
      return listen(this.#config.listenPeerUrls);
    });
  }

  async whyNotReady(): Promise<string | null> {
    if (this.#departure.isRunning) return 'leaving';
    return (await this.#whyNotServing()) ?? this.#gate.whyClosed();
  }

  async #whyNotServing(): Promise<string | null> {
    const mode = this.#mode;
    if (this.#stopping || this.#endedAs !== null) return 'stopping';
    if (mode?.kind === 'peer') return whyNotReady(mode.services.member);
    return mode?.kind === 'standby' ? mode.probes.notReady() : this.#clientPort.waitsFor;
  }

  async leave(options?: { readonly timeoutMs?: number }): Promise<LeaveResult> {
    const result = await this.#departure.leave(options?.timeoutMs);
    if (result.left) await this.#stopNow();
    return result;
  }

  async stop(): Promise<void> {
    const { stopDelayMs = 0 } = this.#config;
    if (stopDelayMs > 0) await Promise.race([this.ended, setTimeout(stopDelayMs, undefined, { ref: false })]);
    if (this.#mayLeave && !this.#stopping) await this.#departure.beforeStop();
    await this.#stopNow();
  }

  /** An orchestrator stops and starts this machine. */
  get #mayLeave(): boolean {
    return this.#config.leaveOnStop === true || this.#replicaSet !== undefined;
  }

  async #stopNow(): Promise<void> {
    this.#stopping = true;
    this.#mode?.stop();
    await this.ended;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }

  /** A member explains its full disk itself. This is for the writes of the other modes, and those between two modes. */
  async #explain(error: unknown): Promise<unknown> {
    if (error instanceof DiskFullError) return error;
    const { dataDir } = this.#config;
    return explainDiskFull(error, dataDir, new Ballast(dataDir, 0, this.#logger, this.#environment.disk));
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
          await this.#setAside(memberId, modeEnd.cluster);
          end = { kind: 'stopped', reason: 'this member has left the cluster; its data is set aside' };
          break;
        }
        if (modeEnd.kind === 'removed') end = { kind: 'stopped', reason: 'this member was removed from the cluster' };
        mode = this.#stopping ? null : await this.#openNext(modeEnd, memberId);
        if (mode !== null) this.#begin(mode);
        // `stop` may have been called between the two modes, when there was none to stop.
        if (this.#stopping) mode?.stop();
      }
    } catch (error) {
      end = { kind: 'failed', error: await this.#explain(error) };
    }
    this.#endedAs = isMember ? 'ended' : 'none';
    await this.#closePorts();
    this.#end.resolve(end);
  }

  #begin(mode: Mode): void {
    this.#mode = mode;
    void mode.joined.then(this.#joined.resolve);
    if (mode.kind !== 'bootstrap') this.#onMode?.(mode);
  }

  /** Null if the process is to end. */
  async #openNext(end: ModeEnd, memberId: number): Promise<Mode | null> {
    if (end.kind === 'activated') return this.#openFromDisk({ activation: end.plan, rolledBack: null });
    if (end.kind === 'damaged' || end.kind === 'exists')
      return this.#openFromDisk({ activation: null, rolledBack: null });
    if (end.kind === 'rolled-back') return this.#openFromDisk({ activation: null, rolledBack: end.forgotten });
    if (end.kind !== 'removed' || (this.#config.onRemoval === 'exit' && end.reason === undefined)) return null;
    return this.#standByAfter(memberId, end.cluster, end.reason);
  }

  /** Peer mode if there is a log, or if one is to be created; else standby mode. */
  async #openFromDisk(context: StartContext): Promise<Mode> {
    const opened = await openPeerMode(this.#deps(), this.#config, context);
    switch (opened.kind) {
      case 'peer':
        await clearStandbyInfo(this.#config.dataDir, this.#environment.disk);
        return opened;
      case 'standby':
        return openStandbyMode(this.#deps(), this.#config, opened.cluster);
      case 'wait':
        return openBootstrapMode({ ...this.#deps(), statefulSet: this.#statefulSet }, this.#config);
      case 'removed':
        if (this.#config.onRemoval === 'exit') {
          throw new RemovedError(
            `member ${formatId(opened.memberId)} was removed from the cluster; add it again as a new member, with an empty --data-dir`,
          );
        }
        return this.#standByAfter(opened.memberId, opened.cluster);
    }
  }

  /** The standby file is written first: after a crash before the log is archived there are both, and the log counts. */
  async #setAside(memberId: number, cluster: Parameters<typeof newStandbyInfo>[0]) {
    const { dataDir } = this.#config;
    const { disk } = this.#environment;
    await writeStandbyInfo(dataDir, newStandbyInfo(cluster), disk);
    return archiveMember(dataDir, memberId, disk);
  }

  async #standByAfter(
    memberId: number,
    cluster: Parameters<typeof newStandbyInfo>[0],
    reason = `member ${formatId(memberId)} was removed from the cluster`,
  ): Promise<Mode> {
    const { disk } = this.#environment;
    const directory = await this.#setAside(memberId, cluster);
    this.#logger.info({ directory }, `${reason}; its data is set aside, and this machine stands by`);
    // A member did not look into DNS at its start; a standby may know no other address.
    const onWait = (text: string): void => this.#clientPort.explainWait(text);
    this.#config = await withDiscovered(
      { logger: this.#logger, onWait, disk, dial: this.#peerPort.dial },
      this.#config,
    );
    return openStandbyMode(this.#deps(), this.#config, cluster);
  }

  #deps(): PeerModeDeps {
    return {
      environment: this.#environment,
      logger: this.#logger,
      peerPort: this.#peerPort,
      clientPort: this.#clientPort,
      replicaSet: this.#replicaSet,
      rollout: this.#mayLeave ? () => this.#gate.whyClosed() : undefined,
    };
  }

  async #closePorts(): Promise<void> {
    this.#statefulSet?.stop();
    for (const certificates of this.#certificates) certificates.stop();
    await this.#clientPort.close();
    this.#peerPort.close();
  }
}
