/** The peer port: bound before anything else, it answers once there is a member behind it; on a standby, with 404. */
import type { Server as HttpServer } from 'node:http';
import type { Server } from 'node:net';
import {
  bindUrls,
  closeWith,
  type DescriptorReserve,
  rawHttpResponse,
  type TlsCertificates,
} from '@understudy/rpc-server';
import type { ClusterReport } from '@understudy/state-machine';
import type { Network } from '../environment.js';
import { type Dial, dialTlsOf } from '../net/dial.js';
import { VERSION_REPORT } from '../version.js';
import type { ClusterMemory } from './cluster-memory.js';
import { createPeerServer, type PeerPortDeps } from './peer-routes.js';

export interface PeerBackend {
  readonly memberId: string;
  readonly clusterReport: () => ClusterReport | null;
  readonly version: PeerPortDeps['version'];
  readonly onUpgrade: PeerPortDeps['onUpgrade'];
  readonly rollout?: PeerPortDeps['rollout'];
}

export class PeerPort {
  /** The URL under which the cluster knows this port; each answer names it. */
  advertisedUrl: string | undefined;
  moreHeaders: PeerPortDeps['moreHeaders'];
  /** The last machine that has announced its peer URL, with the address from which it has called. */
  caller: { readonly url: string; readonly address: string; readonly atMs: number } | null = null;
  /** This machine's cluster secrets, with which callers compare theirs. */
  readonly #secrets: readonly Uint8Array[];
  #servers: readonly Server[] = [];
  #tls: TlsCertificates | null = null;
  /** At most one of the two is set. */
  #backend: PeerBackend | null = null;
  #memory: (() => ClusterMemory) | null = null;
  #inspect: PeerPortDeps['inspect'] | undefined;
  readonly #network: Network;

  constructor(network: Network, secrets: readonly Uint8Array[]) {
    this.#secrets = secrets;
    this.#network = network;
  }

  /** `tls` is for https URLs, and for connections to other members. Resolves with the URLs as they are served. */
  async listen(
    urls: readonly string[],
    tls: TlsCertificates | null,
    reserve?: DescriptorReserve,
  ): Promise<readonly string[]> {
    this.#tls = tls;
    const createServer = (secure: boolean): Server =>
      createPeerServer(
        {
          machine: () =>
            this.advertisedUrl ? { peerUrl: this.advertisedUrl, memberId: this.#backend?.memberId } : null,
          secrets: () => this.#secrets,
          moreHeaders: (caller) => this.moreHeaders?.(caller),
          onCaller: (url, address) => {
            this.caller = { url, address, atMs: performance.now() };
          },
          memory: () => this.#memory?.() ?? null,
          clusterReport: () => this.#backend?.clusterReport() ?? null,
          version: () => this.#backend?.version() ?? VERSION_REPORT.body,
          rollout: (...question) => (this.#backend?.rollout ?? (() => 'the leader is changing'))(...question),
          inspect: (request) => (this.#memory === null ? undefined : this.#inspect?.(request)),
          onUpgrade: (request, socket, head) => {
            if (this.#backend !== null) this.#backend.onUpgrade(request, socket, head);
            else if (this.#memory !== null) closeWith(socket, rawHttpResponse('404 Not Found', 'not found'));
            else closeWith(socket, rawHttpResponse('503 Service Unavailable', 'starting'));
          },
        },
        secure ? tls : null,
      );
    const bound = await bindUrls(urls, 'listen-peer-urls', createServer, reserve, this.#network.listen);
    this.#servers = bound.servers;
    return bound.urls;
  }

  /** Null without TLS. */
  get certificates(): TlsCertificates | null {
    return this.#tls;
  }

  /** The options for dialling peers. */
  get dial(): Dial {
    return { tls: dialTlsOf(this.#tls), connect: this.#network.connect, lookup: this.#network.lookup };
  }

  open(backend: PeerBackend): void {
    this.#backend = backend;
    this.#memory = null;
  }

  /** From now on all requests but those for `inspect` are answered with 404. */
  standBy(memory: () => ClusterMemory, inspect?: PeerPortDeps['inspect']): void {
    this.#inspect = inspect;
    this.#backend = null;
    this.#memory = memory;
  }

  /** Detaches the member; the port stays bound. */
  release(): void {
    this.#backend = null;
    this.#memory = null;
  }

  close(): void {
    this.release();
    for (const server of this.#servers) {
      server.close();
      (server as HttpServer).closeAllConnections();
    }
  }
}
