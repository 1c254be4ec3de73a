/** The one port of a replica. It stays bound while the machine changes its role. */
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import { isIP, type Server as Listener } from 'node:net';
import { setTimeout } from 'node:timers/promises';
import type { Upgrade } from '../channel/channel.js';
import { MEMBERS_PATH } from '../peers/discovery.js';
import { type EndpointMember, PeerEndpoint } from '../peers/peer-endpoint.js';
import { ClusterError } from '../runtime/errors.js';
import { Encryption } from './encryption.js';
import type { ReplicaConfig } from './options.js';
import { PLAIN_TEXT_HEADER } from './plain-text-rule.js';

interface PortMember extends EndpointMember {
  /** Returns false if the path is unknown. */
  onUpgrade(upgrade: Upgrade): boolean;
}

const TIMEOUTS = { headersTimeout: 10_000, requestTimeout: 10_000 } as const;
/** How long a start waits for its own name to appear in DNS, in election timeouts. */
const NAME_TIMEOUTS = 10;

export class ReplicaPort extends PeerEndpoint<PortMember> {
  /** Null unless the secret encrypts. */
  readonly encryption: Encryption | null;
  readonly #config: ReplicaConfig;
  readonly #server: Server;
  /** The server that is bound. */
  readonly #listener: Listener;

  constructor(config: ReplicaConfig) {
    super(config.secrets);
    const { tls } = config.dial;
    this.#config = config;
    this.advertisedUrl = config.url;
    this.#server = tls === undefined ? createServer(TIMEOUTS) : createTlsServer({ ...TIMEOUTS, ...tls });
    this.#server.on('request', (request, response) => this.#answer(request, response));
    this.#server.on('upgrade', (...upgrade) => this.#upgrade(upgrade));
    this.encryption = config.encrypts ? new Encryption(this, config) : null;
    this.#listener = this.encryption?.sockets.serve(this.#server, () => this.backend !== null) ?? this.#server;
  }

  async listen(): Promise<void> {
    const { logger, electionTimeoutMs } = this.#config;
    await this.encryption?.rule.load();
    const untilMs = performance.now() + NAME_TIMEOUTS * electionTimeoutMs;
    let error = await this.#bind();
    if (error?.code === 'unavailable') logger.warn({ code: 'waiting-for-dns' }, `waiting: ${error.message}`);
    while (error?.code === 'unavailable' && performance.now() < untilMs) {
      await setTimeout(electionTimeoutMs / 2);
      error = await this.#bind();
    }
    if (error !== null) throw error;
    this.#listener.on('error', (err) => logger.warn({ err }, 'could not accept a connection'));
  }

  close(): void {
    this.release();
    this.#server.close();
    this.#server.closeAllConnections();
    if (this.encryption === null) return;
    this.#listener.close();
    this.encryption.sockets.close();
  }

  /** Resolves with the error, or null. */
  async #bind(): Promise<ClusterError | null> {
    const { address, listen } = this.#config;
    try {
      await listen(this.#listener, address);
      return null;
    } catch (cause) {
      return bindError(address, cause as NodeJS.ErrnoException);
    }
  }

  #answer(request: IncomingMessage, response: ServerResponse): void {
    request.resume();
    this.greet(request, response);
    const rule = this.encryption?.rule.state ?? 'chosen';
    response.setHeader(PLAIN_TEXT_HEADER, rule === 'undecided' ? 'refused' : rule);
    const report = this.backend?.clusterReport();
    if (request.url !== MEMBERS_PATH || this.isStandingBy) response.writeHead(404).end();
    else if (report) response.writeHead(200, { 'content-type': 'application/json' }).end(JSON.stringify(report));
    else response.writeHead(503).end();
  }

  #upgrade(upgrade: Upgrade): void {
    if (this.backend?.onUpgrade(upgrade)) return;
    const [, socket] = upgrade;
    const status = this.backend === null && !this.isStandingBy ? '503 Service Unavailable' : '404 Not Found';
    socket.on('error', () => socket.destroy());
    socket.end(`HTTP/1.1 ${status}\r\nconnection: close\r\ncontent-length: 0\r\n\r\n`, () => socket.destroy());
  }
}

function bindError({ host, port }: ReplicaConfig['address'], cause: NodeJS.ErrnoException): ClusterError {
  const { code, syscall, message } = cause;
  const text = `cannot listen on ${host}, port ${port}: ${message}`;
  // The record of a new container may be missing, or still have the address of its predecessor.
  if (syscall === 'getaddrinfo' || (code === 'EADDRNOTAVAIL' && isIP(host) === 0)) {
    const advice = 'The name does not resolve to this machine yet; to start without it, set listen.host';
    return new ClusterError('unavailable', `${text}. ${advice}`, { cause });
  }
  return new ClusterError(code === 'EADDRINUSE' ? 'in-use' : 'invalid-argument', text, { cause });
}
