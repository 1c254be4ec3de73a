/** The peer port: bound before anything else, it answers once there is a member behind it; on a standby, with 404. */

import type { Server as HttpServer } from 'node:http';
import type { Server } from 'node:net';
import { type Dial, type EndpointMember, PeerEndpoint } from '@understudy/cluster/internal/peers';
import {
  bindUrls,
  closeWith,
  type DescriptorReserve,
  rawHttpResponse,
  type TlsCertificates,
} from '@understudy/rpc-server';
import type { Network } from '../environment.js';
import { dialTlsOf } from '../net/dial.js';
import { locatePeers } from '../net/locate-peers.js';
import { VERSION_REPORT } from '../version.js';
import { createPeerServer, type MembersListener, type PeerPortDeps } from './peer-routes.js';

export interface PeerBackend extends EndpointMember {
  readonly version: PeerPortDeps['version'];
  readonly onUpgrade: PeerPortDeps['onUpgrade'];
  readonly rollout?: PeerPortDeps['rollout'];
}

export class PeerPort extends PeerEndpoint<PeerBackend> {
  readonly #membersListeners: MembersListener[] = [];
  #servers: readonly Server[] = [];
  #tls: TlsCertificates | null = null;
  #inspect: PeerPortDeps['inspect'] | undefined;
  readonly #network: Network;

  constructor(network: Network, secrets: readonly Uint8Array[]) {
    super(secrets);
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
          endpoint: this,
          membersListeners: this.#membersListeners,
          version: () => this.backend?.version() ?? VERSION_REPORT.body,
          rollout: (...question) => (this.backend?.rollout ?? (() => 'the leader is changing'))(...question),
          inspect: (request) => (this.isStandingBy ? this.#inspect?.(request) : undefined),
          onUpgrade: (request, socket, head) => {
            if (this.backend !== null) this.backend.onUpgrade(request, socket, head);
            else if (this.isStandingBy) closeWith(socket, rawHttpResponse('404 Not Found', 'not found'));
            else closeWith(socket, rawHttpResponse('503 Service Unavailable', 'starting'));
          },
        },
        secure ? tls : null,
      );
    const bound = await bindUrls(urls, 'listen-peer-urls', createServer, reserve, this.#network.listen);
    this.#servers = bound.servers;
    return bound.urls;
  }

  /** `listener` is called in every mode, and between two. */
  onMembersRequest(listener: MembersListener): void {
    this.#membersListeners.push(listener);
  }

  /** Null without TLS. */
  get certificates(): TlsCertificates | null {
    return this.#tls;
  }

  /** The options for dialling peers. */
  get dial(): Dial {
    return {
      tls: dialTlsOf(this.#tls),
      connect: this.#network.connect,
      lookup: this.#network.lookup,
      locate: locatePeers,
    };
  }

  /** Until the mode ends, the port of a standby answers these requests, and all others with 404. */
  answerInspections(inspect: PeerPortDeps['inspect']): void {
    this.#inspect = inspect;
  }

  override release(): void {
    this.#inspect = undefined;
    super.release();
  }

  close(): void {
    this.release();
    for (const server of this.#servers) {
      server.close();
      (server as HttpServer).closeAllConnections();
    }
  }
}
