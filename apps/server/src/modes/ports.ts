/** The peer port and the client port of a process. They stay bound while it changes its mode. */

import { dataDirectoryOf, readKnownMembers } from '@understudy/cluster/internal/directory';
import {
  descriptorReserves,
  type HttpRoute,
  HttpRoutes,
  PortError,
  TlsCertificates,
  type TlsFiles,
} from '@understudy/rpc-server';
import type { Disk } from '@understudy/store';
import { secretsIn } from '../config/cluster-secret.js';
import type { Config } from '../config/config.js';
import { hostGuard } from '../config/host-names.js';
import { withServedUrls } from '../config/served-urls.js';
import { withConsole } from '../console/console-route.js';
import type { Environment } from '../environment.js';
import { ForwardingPort } from '../forwarding/forwarding-port.js';
import { PeerPort } from '../peers/peer-port.js';
import type { Logger } from '../telemetry/logger.js';

interface PortsDeps {
  readonly logger: Logger;
  readonly environment: Environment;
  readonly routes: Readonly<Record<string, HttpRoute>> | undefined;
}

export class Ports {
  readonly peer: PeerPort;
  readonly client: ForwardingPort;
  readonly #deps: PortsDeps;
  readonly #reserves: ReturnType<typeof descriptorReserves>;
  /** Once the ports are bound, it has the URLs as they are served. */
  #config: Config;
  readonly #certificates: TlsCertificates[] = [];

  constructor(deps: PortsDeps, config: Config) {
    const { logger, environment, routes } = deps;
    this.#deps = deps;
    this.#config = config;
    this.#reserves = descriptorReserves(logger);
    const machineUrls = (): string[] => [...this.#config.advertiseClientUrls, ...this.client.machineUrls()];
    const paths = withConsole(routes, config, machineUrls);
    const ownRoutes = paths && new HttpRoutes({ guard: hostGuard(config), logger }, paths, config.maxRequestBytes);
    this.peer = new PeerPort(environment.network, secretsIn(config.clusterSecret));
    this.client = new ForwardingPort(
      logger,
      environment.network,
      () => this.peer.dial,
      this.#reserves.clients,
      ownRoutes,
    );
  }

  /** Resolves with the configuration that has the ports which the system chose. */
  async listen(): Promise<Config> {
    const config = this.#config;
    const listenPeerUrls = await this.#listenForPeers();
    const served = await this.client.listen(
      config.listenClientUrls,
      config.listenMetricsUrls,
      hostGuard(config),
      await this.#loadCertificates(config.clientTls, ''),
      this.#reserves,
      this.#deps.environment.network.listen,
    );
    this.#config = withServedUrls(config, {
      listenPeerUrls,
      listenClientUrls: served.client,
      listenClientHttpUrls: await this.#listenForHttp(),
      listenMetricsUrls: served.metrics,
    });
    return this.#config;
  }

  async close(): Promise<void> {
    for (const certificates of this.#certificates) certificates.stop();
    await this.client.close();
    this.peer.close();
  }

  async #loadCertificates(files: TlsFiles | null, prefix: '' | 'peer-'): Promise<TlsCertificates | null> {
    if (files === null) return null;
    const certificates = await TlsCertificates.open(files, prefix, this.#deps.logger);
    this.#certificates.push(certificates);
    return certificates;
  }

  async #listenForPeers(): Promise<readonly string[]> {
    const { logger, environment } = this.#deps;
    const { peerTls, listenPeerUrls } = this.#config;
    const tls = await this.#loadCertificates(peerTls, 'peer-');
    const listen = (urls: readonly string[]) => this.peer.listen(urls, tls, this.#reserves.members);
    const former = await formerPeerUrls(this.#config, environment.disk);
    if (former === null) return listen(listenPeerUrls);
    return listen(former).catch(() => {
      logger.warn(
        { urls: former },
        'the peer port that the cluster knows is taken; no machine reaches this one until "ctl member update" sets its new URL',
      );
      return listen(listenPeerUrls);
    });
  }

  async #listenForHttp(): Promise<readonly string[]> {
    const { logger, environment } = this.#deps;
    const { listenClientHttpUrls: urls, clientHttpUrlsImplied } = this.#config;
    try {
      return await this.client.listenAlso(urls, this.#reserves, environment.network.listen);
    } catch (error) {
      if (!(error instanceof PortError) || !clientHttpUrlsImplied) throw error;
      logger.warn({ urls }, 'loopback is not served, since its port is taken; give ctl --endpoints');
      return [];
    }
  }
}

/**
 * The cluster keeps the peer URL that a member had at first, so a port that the system chose must serve again.
 * Returns `listenPeerUrls`, with the ports that the cluster knows in place of port 0. Null if that changes nothing.
 */
async function formerPeerUrls({ dataDir, listenPeerUrls }: Config, disk: Disk): Promise<string[] | null> {
  if (!listenPeerUrls.some((url) => url.endsWith(':0'))) return null;
  // The start explains a directory that cannot be read, when it opens the log.
  const known = await readKnownMembers(dataDirectoryOf(dataDir).member, disk).catch(() => null);
  const stored = known?.members.find(({ id }) => id === known.self)?.peerUrls ?? [];
  const free = stored.filter((url) => !listenPeerUrls.includes(url));
  const urls = listenPeerUrls.map((url) => free.find((former) => former.replace(/:\d+$/, ':0') === url) ?? url);
  return urls.join() === listenPeerUrls.join() ? null : urls;
}
