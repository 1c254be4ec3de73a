/** Starts a server. Its ports are bound first, so that no data is touched if one is in use. */

import type { ReplicaSet } from '@understudy/cluster/internal/ladder';
import { ConfigError, refuseEtcdDirectory } from '@understudy/data-dir';
import { type HttpRoute, PortError } from '@understudy/rpc-server';
import { openFirstStart } from './bootstrap/bootstrap-route.js';
import { admitToClusterDir, explainWaiting, refuseOtherData } from './bootstrap/cluster-dir-checks.js';
import { admitDrill, refuseMixedDrill } from './bootstrap/drill-checks.js';
import type { Config } from './config/config.js';
import { withOptionNames } from './config/option-names.js';
import { type Environment, systemEnvironment } from './environment.js';
import { Generations } from './generations/generations.js';
import type { GenerationOptions } from './generations/options.js';
import { confineToNamespace, refuseCopy } from './kubernetes/namespace.js';
import { checkCertificateName } from './kubernetes/pod-certificate.js';
import type { Attachment, AttachmentHost } from './modes/attachment.js';
import { Ports } from './modes/ports.js';
import { Shutdown } from './modes/shutdown.js';
import { attachPod } from './pod/attach-pod.js';
import type { RunningServer } from './running-server.js';
import { explainFailure, Server } from './server.js';
import { resolveStart, type StartOptions } from './start-options.js';
import type { Logger } from './telemetry/logger.js';

export interface ServerDeps {
  readonly logger: Logger;
  /** Disk and network; by default those of the system. */
  readonly environment?: Environment;
  /** More paths for the client port, as in `StartOptions`. */
  readonly routes?: Readonly<Record<string, HttpRoute>>;
  /** As in `StartOptions`. */
  readonly replicaSet?: ReplicaSet;
  /** As in `StartOptions`. */
  readonly generations?: GenerationOptions;
  /** For tests: called with each `PeerMode` or `StandbyMode` of `@understudy/server/internal` when it begins. */
  readonly onMode?: (mode: object) => void;
}

/**
 * Resolves when the ports and the data directory are open; `joined` tells when the cluster has a leader. Rejects with
 * ConfigError if an option, a port or the data directory cannot be used, and with RemovedError if the member was removed
 * from its cluster and must not become a standby. Nothing is left open then.
 */
export function startServer(options: StartOptions): Promise<RunningServer>;
/** The same, with the result of `resolveConfig`. Errors name flags. */
export function startServer(deps: ServerDeps, config: Config): Promise<RunningServer>;
export async function startServer(first: StartOptions | ServerDeps, given?: Config): Promise<RunningServer> {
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

/** If it fails, nothing is left open. */
async function openServer(deps: ServerDeps, given: Config): Promise<RunningServer> {
  const { logger, environment: unconfined = systemEnvironment, routes, replicaSet, generations, onMode } = deps;
  const { statefulSet: pod, peerTls, drill } = given;
  const clusterDir = drill ? undefined : given.clusterDir;
  const environment = pod ? confineToNamespace(unconfined, pod) : unconfined;
  let ports: Ports | undefined;
  let server: Server | undefined;
  try {
    const folder = openFirstStart(environment, given, {
      clusterId: () => ports?.peer.clusterId,
      whyNotServing: async () => (server ? server.readiness.whyNotServing() : 'starting'),
    });
    ports = new Ports({ logger, environment, routes: folder ? { ...folder.routes, ...routes } : routes }, given);
    if (folder) ports.peer.onMembersRequest(folder.onMembersRequest);
    // Checked before a port answers, so that no other machine takes this process for a member.
    await refuseEtcdDirectory(given.dataDir, environment.disk);
    await refuseMixedDrill(given, environment.disk);
    if (clusterDir) await refuseOtherData(given, environment.disk);
    if (pod) await refuseCopy(environment, pod, given.dataDir);
    if (pod && peerTls?.trustedCaFile) await checkCertificateName(logger, pod, peerTls.certFile);
    const config = { ...(await ports.listen()), embedded: generations && { autoRecover: generations.isAutomatic } };
    if (drill) await admitDrill(config, logger, environment.disk);
    if (clusterDir) await admitToClusterDir(config, ports.peer, environment.disk);
    const attach = async (host: AttachmentHost, discovered: Config): Promise<Attachment[]> => [
      ...(generations ? [await Generations.attach(host, discovered, generations)] : []),
      ...(pod ? [attachPod(host, discovered, pod)] : []),
    ];
    const firstStart = folder?.firstStart;
    server = await Server.start({ logger, environment, ports, replicaSet, firstStart, attach, onMode }, config);
    if (clusterDir) explainWaiting(config, ports.peer, logger, Promise.race([server.joined, server.ended]));
    return publicFace(server, new Shutdown(server, logger));
  } catch (error) {
    await ports?.close();
    if (error instanceof PortError) throw new ConfigError(error.message, { ...error, cause: error });
    throw await explainFailure(error, given.dataDir, { logger, environment });
  }
}

function publicFace(server: Server, shutdown: Shutdown): RunningServer {
  return {
    get memberId() {
      return server.mode?.memberId ?? 0;
    },
    get mode() {
      return server.mode?.kind ?? null;
    },
    clientUrls: server.config.listenClientUrls,
    peerUrls: server.config.listenPeerUrls,
    metricsUrls: server.config.listenMetricsUrls,
    joined: server.joined,
    ended: server.ended.then((end) => {
      const { handOverFailure } = shutdown;
      return end.kind === 'stopped' && handOverFailure !== undefined ? { ...end, handOverFailure } : end;
    }),
    whyNotReady: async () => (shutdown.isLeaving ? 'leaving' : server.readiness.whyNotReady()),
    leave: (options) => shutdown.leave(options?.timeoutMs),
    stop: () => shutdown.stop(),
    [Symbol.asyncDispose]: () => shutdown.stop(),
  };
}
