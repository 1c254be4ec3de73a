/** A running server: the machine of `@understudy/cluster`, with the ports and attachments that outlast its modes. */

import { makeDirectory } from '@understudy/cluster/internal/directory';
import type { ReplicaSet } from '@understudy/cluster/internal/ladder';
import { type Machine, runMachine } from '@understudy/cluster/internal/machine';
import { formatId } from '@understudy/cluster/internal/tables';
import { Ballast, ConfigError, DiskFullError, explainDiskFull } from '@understudy/data-dir';
import type { FirstStart } from './bootstrap/first-start.js';
import { withDiscovered } from './bootstrap/sources/discovered-cluster.js';
import type { Config } from './config/config.js';
import type { Environment } from './environment.js';
import type { Attachment, AttachmentHost, ClusterMode } from './modes/attachment.js';
import { refuseFirstRelease } from './modes/first-release.js';
import type { PeerMode } from './modes/peer-mode.js';
import type { Ports } from './modes/ports.js';
import { ProcessReadiness } from './modes/process-readiness.js';
import { recordClientTls } from './modes/registered-urls.js';
import { serverHost } from './modes/server-host.js';
import type { StandbyMode } from './modes/standby-mode.js';
import { RemovedError, type ServerEnd } from './running-server.js';
import type { Logger } from './telemetry/logger.js';

const ENDS = {
  stopped: { kind: 'stopped', reason: 'stopped' },
  removed: { kind: 'stopped', reason: 'this member was removed from the cluster' },
  left: { kind: 'stopped', reason: 'this member has left the cluster; its data is set aside', hasLeft: true },
} as const;

interface ServerParts {
  readonly logger: Logger;
  readonly environment: Environment;
  /** They are bound already, and are closed when the machine ends. */
  readonly ports: Ports;
  readonly replicaSet: ReplicaSet | undefined;
  readonly firstStart: FirstStart | undefined;
  /** The host's `mode` may be called once this has resolved. */
  readonly attach: (host: AttachmentHost, config: Config) => Promise<readonly Attachment[]>;
  readonly onMode: ((mode: object) => void) | undefined;
}

export class Server {
  readonly replicaSet: ReplicaSet | undefined;
  /** An orchestrator stops and starts this machine. */
  readonly isOrchestrated: boolean;
  readonly readiness: ProcessReadiness;
  readonly machine: Machine<PeerMode, StandbyMode>;
  readonly #deps: ServerParts;
  readonly #attachments: readonly Attachment[];
  /** Discovery adds the addresses that it finds. */
  #config: Config;
  readonly #joined = Promise.withResolvers<void>();
  readonly joined = this.#joined.promise;
  readonly #end = Promise.withResolvers<ServerEnd>();
  readonly ended = this.#end.promise;

  /** Resolves when the first mode is open. If that fails, only the ports are left open. */
  static async start(deps: ServerParts, given: Config): Promise<Server> {
    const { logger, environment, ports } = deps;
    const config = await discover(deps, given);
    await refuseFirstRelease(config, { peer: ports.peer.dial, client: ports.client.dial }, environment.disk);
    ports.peer.advertisedUrl = config.advertisePeerUrls[0];
    ports.client.explainWait('starting');
    await makeDirectory(config.dataDir, config.dataDir, environment.disk);
    await recordClientTls(config, environment.disk);
    const host: AttachmentHost = { logger, environment, peerPort: ports.peer, mode: () => server.mode };
    const server = new Server(deps, config, await deps.attach(host, config));
    try {
      await server.machine.started;
    } catch (error) {
      await server.#detach();
      throw error;
    }
    void server.machine.ended.then((end) => server.#finish(end));
    return server;
  }

  private constructor(deps: ServerParts, config: Config, attachments: readonly Attachment[]) {
    const { logger, environment, ports } = deps;
    const replicas = attachments.find((each) => each.replicas)?.replicas;
    this.#deps = deps;
    this.#config = config;
    this.#attachments = attachments;
    this.replicaSet = deps.replicaSet ?? replicas;
    this.isOrchestrated = config.leaveOnStop || this.replicaSet !== undefined;
    this.readiness = new ProcessReadiness(this, ports, attachments);
    this.machine = runMachine(
      serverHost({
        logger,
        environment,
        attachments,
        firstStart: deps.firstStart,
        peerPort: ports.peer,
        clientPort: ports.client,
        defaultClientPort: ports.defaultClient,
        replicaSet: this.replicaSet,
        processDetectors: this.readiness.detectors,
        config: () => this.#config,
        discover: async () => {
          this.#config = await discover(deps, this.#config);
        },
        onBegin: (mode) => this.#begin(mode),
        refuseRemoved: config.onRemoval === 'exit' ? removedError : undefined,
      }),
    );
  }

  get config(): Config {
    return this.#config;
  }

  /** Null while it waits to bootstrap, between two modes, and after the end. */
  get mode(): ClusterMode | null {
    const { mode } = this.machine;
    return mode?.kind === 'bootstrap' ? null : mode;
  }

  get isStopping(): boolean {
    return this.machine.isStopping;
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
    this.machine.stop();
    await this.ended;
  }

  async #detach(): Promise<void> {
    await Promise.all(this.#attachments.map((each) => each.stop()));
  }

  async #finish(machineEnd: Awaited<Server['machine']['ended']>): Promise<void> {
    const end: ServerEnd =
      machineEnd.kind === 'failed'
        ? { kind: 'failed', error: await explainFailure(machineEnd.error, this.#config.dataDir, this.#deps) }
        : ENDS[machineEnd.kind];
    await this.#detach();
    await this.#deps.ports.close();
    this.#end.resolve(end);
  }

  #begin(mode: ClusterMode): void {
    void mode.joined.then(this.#joined.resolve);
    for (const each of this.#attachments) each.modeBegins?.(mode);
    this.#deps.onMode?.(mode);
  }
}

function removedError(memberId: number): RemovedError {
  return new RemovedError(
    `member ${formatId(memberId)} was removed from the cluster; add it again as a new member, with an empty --data-dir`,
  );
}

function discover({ logger, environment, ports }: ServerParts, config: Config): Promise<Config> {
  const onWait = (text: string): void => ports.client.explainWait(text);
  return withDiscovered({ logger, onWait, disk: environment.disk, dial: ports.peer.dial }, config);
}

/** A member explains its full disk itself. This is for the writes of the other modes, and those between two modes. */
export async function explainFailure(
  error: unknown,
  dataDir: string,
  { logger, environment }: Pick<ServerParts, 'logger' | 'environment'>,
): Promise<unknown> {
  if (error instanceof DiskFullError) return error;
  return explainDiskFull(ConfigError.from(error), dataDir, new Ballast(dataDir, 0, logger, environment.disk));
}
