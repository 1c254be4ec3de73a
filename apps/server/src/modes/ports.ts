/** The peer port and the client port of a process. They stay bound while it changes its mode. */

import { searchCluster } from '@understudy/cluster/internal/machine';
import {
  descriptorReserves,
  type HttpRoute,
  HttpRoutes,
  type Listen,
  PortError,
  TlsCertificates,
  type TlsFiles,
} from '@understudy/rpc-server';
import { secretsIn } from '../config/cluster-secret.js';
import type { Config } from '../config/config.js';
import { tlsWarnings } from '../config/config-warnings.js';
import { hostGuard } from '../config/host-names.js';
import { withServedUrls } from '../config/served-urls.js';
import { withConsole } from '../console/console-route.js';
import type { Environment } from '../environment.js';
import { ForwardingPort } from '../forwarding/forwarding-port.js';
import { PeerPort } from '../peers/peer-port.js';
import { newClientMemory } from '../process/client-memory.js';
import { withIssuer } from '../security/issued-certificate.js';
import type { Logger } from '../telemetry/logger.js';
import { DefaultClientPort } from './default-client-port.js';
import { formerPeerUrls, withRegisteredSchemes } from './registered-urls.js';

interface PortsDeps {
  readonly logger: Logger;
  readonly environment: Environment;
  readonly routes: Readonly<Record<string, HttpRoute>> | undefined;
}

export class Ports {
  readonly peer: PeerPort;
  readonly client: ForwardingPort;
  readonly defaultClient: DefaultClientPort;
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
      newClientMemory(logger, environment, config.maxRequestBytes),
      ownRoutes,
    );
    this.defaultClient = new DefaultClientPort({
      logger,
      disk: environment.disk,
      cluster: () => this.client.cluster,
      find: (urls) => searchCluster(this.peer.dial)(urls),
    });
    this.client.beforeForwarding = this.defaultClient.refresh;
  }

  /** Resolves with the configuration that has the ports which the system chose. */
  async listen(): Promise<Config> {
    const { logger, environment } = this.#deps;
    const config = await withRegisteredSchemes(this.#config, environment.disk);
    if (config !== this.#config) for (const { code, text } of tlsWarnings(config)) logger.warn({ code }, text);
    this.#config = config;
    const listenPeerUrls = await this.#listenForPeers();
    const served = await this.client.listen(
      config.listenClientUrls,
      config.listenMetricsUrls,
      hostGuard(config),
      await this.#loadCertificates(config.clientTls, ''),
      this.#reserves,
      this.defaultClient.guarding(config, this.#clientListener(config.listenClientUrls)),
    );
    this.client.forwardLogins(config, this.peer.certificates);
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
    const certificates = await TlsCertificates.open(await withIssuer(files, this.#config), prefix, this.#deps.logger);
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

  /** A port for local apps is one that the operator has asked for, so a default URL never is. */
  #clientListener(urls: readonly string[]): Listen {
    const { listen } = this.#deps.environment.network;
    return urls.some((url) => this.#config.defaultUrls.includes(url))
      ? listen
      : this.client.callers.notingLocalApps(listen);
  }

  async #listenForHttp(): Promise<readonly string[]> {
    const { logger } = this.#deps;
    const { listenClientHttpUrls: urls, clientHttpUrlsImplied } = this.#config;
    try {
      return await this.client.listenAlso(urls, this.#reserves, this.#clientListener(urls));
    } catch (error) {
      if (!(error instanceof PortError) || !clientHttpUrlsImplied) throw error;
      logger.warn({ urls }, 'loopback is not served, since its port is taken; give ctl --endpoints');
      return [];
    }
  }
}
