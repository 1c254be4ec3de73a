/**
 * The default client URL of a machine that joins a cluster has its network address. That URL serves other hosts only if a
 * voter's does, and without TLS only if a voter's does. Otherwise the machine serves and publishes loopback. The port is bound
 * before the cluster is known, so it closes the connections of other hosts instead of not listening.
 */
import type { Socket } from 'node:net';
import { join } from 'node:path';
import type { MemberPlan } from '@understudy/cluster/internal/bootstrap';
import { withHost } from '@understudy/cluster/internal/peers';
import type { ClusterReport } from '@understudy/cluster/internal/tables';
import type { Listen } from '@understudy/rpc-server';
import type { Disk } from '@understudy/store';
import { readText, writeDurably } from '@understudy/store/internal';
import type { Config } from '../config/config.js';
import { listensLocally, usesTls } from '../net/address-kinds.js';
import type { Logger } from '../telemetry/logger.js';

/** Says whether a member's default URL serves other hosts. */
const SCOPE_FILE = 'client-scope';
const LOCAL = 'local';
const NETWORK = 'network';

export interface DefaultClientPortDeps {
  readonly logger: Logger;
  readonly disk: Disk;
  /** The cluster as this process knows it. */
  readonly cluster: () => ClusterReport | null;
  /** Asks the machines at these peer URLs. Never rejects. */
  readonly find: (urls: readonly string[]) => Promise<readonly ClusterReport[]>;
}

/** Whether some voter serves other hosts at least as openly as `url` would. Undefined if no voter has published a URL. */
function votersAreOpen(cluster: ClusterReport | null, url: string): boolean | undefined {
  const published = cluster?.members.flatMap(({ isLearner, clientUrls }) => (isLearner ? [] : clientUrls)) ?? [];
  if (published.length === 0) return undefined;
  return published.some((theirs) => !listensLocally(theirs) && (usesTls(url) || !usesTls(theirs)));
}

export class DefaultClientPort {
  readonly #deps: DefaultClientPortDeps;
  /** Undefined if the flags have chosen the client URLs, or the default is on loopback. */
  #url: string | undefined;
  /** Undefined while no voter is known. Nothing is served or forwarded then, so callers may read why. */
  #isOpen: boolean | undefined;
  /** A standby follows its cluster. A member keeps what it has published. */
  #followsCluster = true;
  readonly #remote = new Set<Socket>();

  constructor(deps: DefaultClientPortDeps) {
    this.#deps = deps;
  }

  /** Like `listen`, for the port of `--listen-client-urls`. It must be called before the other methods. */
  guarding({ listenClientUrls, advertiseClientUrls, defaultUrls }: Config, listen: Listen): Listen {
    const url = listenClientUrls.find((one) => defaultUrls.includes(one) && !listensLocally(one));
    // An operator who publishes another network URL has asked for other hosts.
    this.#url = advertiseClientUrls.every((one) => one === url || listensLocally(one)) ? url : undefined;
    if (this.#url === undefined) return listen;
    return (server, address) => {
      const listeners = server.rawListeners('connection');
      server.removeAllListeners('connection').on('connection', (socket: Socket) => {
        if (this.#admit(socket)) for (const listener of listeners) listener.call(server, socket);
        else socket.resetAndDestroy();
      });
      return listen(server, address);
    };
  }

  /** To be called before a client is forwarded, since the cluster may have become known. */
  readonly refresh = (): void => {
    if (this.#url === undefined || !this.#followsCluster) return;
    const isOpen = votersAreOpen(this.#deps.cluster(), this.#url);
    if (isOpen !== undefined) this.#set(isOpen);
  };

  /** Returns a function that gives the present configuration of a standby. */
  forStandby(config: Config): () => Config {
    if (this.#url === undefined) return () => config;
    const local = onLoopback(config);
    this.#followsCluster = true;
    return () => {
      this.refresh();
      return this.#isOpen === true ? config : local;
    };
  }

  /** Stores the decision for a new member. It then holds at every start, since clients and voters keep the published URL. */
  async decideForMember({ dataDir }: Config, plan: MemberPlan): Promise<void> {
    if (this.#url === undefined) return;
    const scope = (await this.#mayOpen(this.#url, plan)) ? NETWORK : LOCAL;
    await writeDurably(dataDir, SCOPE_FILE, scope, this.#deps.disk);
  }

  /** Applies that decision, and returns the member's configuration. A member without one keeps its network URL. */
  async forMember(config: Config): Promise<Config> {
    if (this.#url === undefined) return config;
    const isOpen = ((await readText(join(config.dataDir, SCOPE_FILE), this.#deps.disk)) ?? NETWORK) === NETWORK;
    this.#followsCluster = false;
    this.#set(isOpen);
    return isOpen ? config : onLoopback(config);
  }

  async #mayOpen(url: string, { isFounding, bootstrap, memberId, contacts }: MemberPlan): Promise<boolean> {
    const { cluster, find } = this.#deps;
    if (isFounding) return true;
    const known = votersAreOpen(cluster(), url);
    if (known !== undefined) return known;
    const reports = await find(contacts.flatMap(({ peerUrls }) => peerUrls));
    const answers = reports.flatMap((report) => votersAreOpen(report, url) ?? []);
    // Initial members have published nothing yet.
    return answers.length === 0 ? bootstrap.some(({ id }) => id === memberId) : !answers.includes(false);
  }

  #admit(socket: Socket): boolean {
    if (socket.remoteAddress !== undefined && socket.remoteAddress === socket.localAddress) return true;
    this.refresh();
    if (this.#isOpen === false) return false;
    this.#remote.add(socket.once('close', () => this.#remote.delete(socket)));
    return true;
  }

  #set(isOpen: boolean): void {
    if (isOpen === this.#isOpen) return;
    this.#isOpen = isOpen;
    if (isOpen) return;
    for (const socket of this.#remote) socket.destroy();
    this.#deps.logger.warn(
      { code: 'client-port-closed' },
      `no voter serves other hosts${usesTls(this.#url ?? '') ? '' : ' without TLS'}, so ${this.#url} serves only this host; to open it, give --listen-client-urls`,
    );
  }
}

function onLoopback(config: Config): Config {
  const local = (url: string): string => (listensLocally(url) ? url : withHost(url, '127.0.0.1'));
  const urls = config.listenClientUrls.map(local);
  const listenClientHttpUrls = config.listenClientHttpUrls.filter((url) => !urls.includes(url));
  return {
    ...config,
    listenClientUrls: urls,
    advertiseClientUrls: config.advertiseClientUrls.map(local),
    listenClientHttpUrls,
  };
}
