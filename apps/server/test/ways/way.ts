/** A way into a cluster: the client port of a machine in some role, with or without TLS. The servers run in this process. */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { type ClientRequest, type IncomingMessage, type RequestOptions, request } from 'node:http';
import { type ClientHttp2Session, connect as connectHttp2, type Settings } from 'node:http2';
import { request as requestSecurely } from 'node:https';
import { connect as connectTcp, type Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { connect as connectTls } from 'node:tls';
import { Authority, freePorts, waitUntil } from '@understudy/testbed';
import { type ClientOptions, WebSocket } from 'ws';
import { jsonCall } from '../json-call.js';
import { type Machine, Machines, QUICK_POLICY } from '../machines.js';

export const ROLES = ['leader', 'follower', 'standby', 'learner'] as const;
export type Role = (typeof ROLES)[number];

/** The size that gives a second machine its role. With 3 it stays a learner, which waits for a third machine. */
const ACTIVE_SIZE: Readonly<Record<Role, number>> = { leader: 1, follower: 2, standby: 1, learner: 3 };
/** A test that blocks the process must not cause an election. */
const USUAL_FLAGS = ['--election-timeout=10000', '--standby-mode=forward'];

export class Way {
  /** The machine that clients dial. Each machine's own `clientUrl` has no TLS, and is for looking at it. */
  entrance!: Machine;
  leader!: Machine;
  /** What clients dial. */
  url = '';
  /** The CA, and a client certificate with the name `alice`. */
  tls: Readonly<Record<'servername' | 'ca' | 'cert' | 'key', string>> | undefined;
  #machines!: Machines;

  constructor(
    readonly role: Role,
    readonly isSecure: boolean,
  ) {}

  /** With TLS, the hop to the leader is encrypted too. `entranceFlags` come last, and only the entrance gets them. */
  async start(flags: readonly string[], entranceFlags: readonly string[] = []): Promise<void> {
    this.#machines = await Machines.open();
    const all = [...USUAL_FLAGS, ...(this.isSecure ? this.#makeCertificates() : []), ...flags];
    const policy = `--policy=${QUICK_POLICY} activeSize=${ACTIVE_SIZE[this.role]}`;
    await this.#startEntrance('n1', [...all, policy, ...(this.role === 'leader' ? entranceFlags : [])]);
    this.leader = this.entrance;
    if (this.role !== 'leader') await this.#startEntrance('n2', [...all, `--join=${this.url}`, ...entranceFlags]);
    await waitUntil(`the entrance is a ${this.role}`, () => this.#hasItsRole());
    await waitUntil('the entrance is ready', async () => (await this.http('/readyz')).status < 400);
    await this.synced();
  }

  end(): Promise<void> {
    return this.#machines.end();
  }

  /** Resolves when the entrance has applied what the leader has. */
  async synced(): Promise<void> {
    if (this.role === 'leader' || this.role === 'standby') return;
    const applied = (machine: Machine) => this.metric('etcd_server_proposals_applied_total', machine);
    const index = await applied(this.leader);
    await waitUntil('the entrance is in sync', async () => (await applied(this.entrance)) >= index);
  }

  /** The member that runs the calls. */
  get server(): Machine {
    return this.role === 'follower' ? this.entrance : this.leader;
  }

  async metric(name: string, { clientUrl } = this.server): Promise<number> {
    const all = await (await fetch(`${clientUrl}/metrics`)).text();
    return Number(new RegExp(`^${name} (\\S+)$`, 'm').exec(all)?.[1]);
  }

  watchCount(): Promise<number> {
    return this.metric('etcd_debugging_mvcc_watcher_total');
  }

  socket(protocol: 'http/1.1' | 'h2' = 'http/1.1'): Socket {
    const address = { host: '127.0.0.1', port: Number(new URL(this.url).port) };
    const { tls } = this;
    const socket = tls ? connectTls({ ...address, ...tls, ALPNProtocols: [protocol] }) : connectTcp(address);
    return socket.setNoDelay().on('error', () => undefined);
  }

  http2(settings: Settings = {}): ClientHttp2Session {
    return connectHttp2(this.url, { ...this.tls, settings }).on('error', () => undefined);
  }

  webSocket(path: string, protocols: string[] = [], options: ClientOptions = {}): WebSocket {
    const url = `${this.url.replace('http', 'ws')}${path}`;
    return new WebSocket(url, protocols, { ...this.tls, ...options });
  }

  /** Begins a request over HTTP/1.1, by default a POST. */
  request(path: string, options: RequestOptions = {}): ClientRequest {
    const begin = this.isSecure ? requestSecurely : request;
    return begin(new URL(path, this.url), { method: 'POST', ...this.tls, ...options }).on('error', () => undefined);
  }

  /** A whole request, by default a POST if it has a body. Follows no redirect. */
  async http(path: string, body?: string | Buffer, options: RequestOptions = {}) {
    const sent = this.request(path, { method: body === undefined ? 'GET' : 'POST', ...options }).end(body);
    const [response] = (await once(sent, 'response')) as [IncomingMessage];
    return { status: response.statusCode ?? 0, headers: response.headers, text: await text(response) };
  }

  async #hasItsRole(): Promise<boolean> {
    const { mode, memberId } = this.entrance.server;
    if (mode !== 'peer') return this.role === 'standby';
    const { body } = await jsonCall(this.leader.clientUrl, '/v3/cluster/member/list', {});
    const member = (body['members'] as { ID: string; isLearner?: true }[]).find(({ ID }) => ID === `${memberId}`);
    return member !== undefined && (member.isLearner === true) === (this.role === 'learner');
  }

  /** Returns the servers' flags. */
  #makeCertificates(): string[] {
    const authority = new Authority(this.#machines.directory);
    const [server, client] = [authority.sign('server'), authority.sign('alice')];
    const read = (file: string): string => readFileSync(file, 'utf8');
    this.tls = {
      servername: 'localhost',
      ca: read(authority.caFile),
      cert: read(client.certFile),
      key: read(client.keyFile),
    };
    return [`--cert-file=${server.certFile}`, `--key-file=${server.keyFile}`, `--trusted-ca-file=${authority.caFile}`];
  }

  async #startEntrance(name: string, flags: readonly string[]): Promise<void> {
    this.entrance = await this.#machines.add(name);
    const { clientUrl } = this.entrance;
    this.url = this.isSecure ? `https://127.0.0.1:${(await freePorts(1))[0]}` : clientUrl;
    const urls = [`--listen-client-urls=${clientUrl},${this.url}`, `--advertise-client-urls=${this.url}`];
    await this.entrance.start(...(this.isSecure ? urls : []), ...flags);
    await this.entrance.server.joined;
  }
}
