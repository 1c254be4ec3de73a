// The endpoints of one client: their connections, their roles, and which one leads. The pool dials and backs off,
// leaves out endpoints that do not vote, and notifies its owner when waiting calls can be sent.

import {
  AuthService,
  etcdErrorName,
  LadderService,
  type ResponseHeader,
  RpcError,
  type RpcStatus,
} from '@understudy/protocol';
import { backoffMs } from '@understudy/waiting';
import type { ClientError } from '../contracts/client-error.js';
import { MAX_TIMEOUT_MS, type ResolvedClientOptions } from '../contracts/client-options.js';
import { classifyWithToken, type Failure, type FailureHint, isAboutToken } from '../contracts/retry-policy.js';
import type { TlsOptions } from '../contracts/tls-options.js';
import { emitEvent } from '../runtime/emit-event.js';
import { pickEndpoint, takesTraffic } from './balancer.js';
import { ClusterIdentity } from './cluster-identity.js';
import { type CloseReason, Connection } from './connection.js';
import type { ConnectionEventMap, ConnectionWatch } from './connection-watch.js';
import { type CredentialsSource, currentCredentials } from './credentials.js';
import { type Endpoint, offeredEndpoint, parseEndpoint } from './endpoint.js';
import { EndpointState, type MemberIdentity, type ReadKind } from './endpoint-state.js';
import { LeaderTracker } from './leader-tracker.js';
import { MemberSearch } from './member-search.js';
import type { Platform } from './platform.js';
import { type ListedReader, Readers } from './readers.js';
import { SideConnections } from './side-connections.js';

export interface EndpointPoolDeps {
  readonly endpoints: readonly Endpoint[];
  readonly tls: TlsOptions | undefined;
  readonly auth: CredentialsSource | undefined;
  readonly token: string | undefined;
  /** The only cluster that may get requests; undefined for any. */
  readonly pinnedId: number | undefined;
  readonly random: () => number;
  readonly connections: ConnectionWatch;
  readonly platform: Platform;
  /** Called when a connection opens, closes, has room again, or may be dialled. */
  readonly onChange: () => void;
  /** A server refused the credentials: every endpoint will. */
  readonly onRefused: (error: RpcError) => void;
  /** The client has left its cluster, or the cluster its history. */
  readonly onClusterChange: (change: ClientError) => void;
  /** The client is pinned to another cluster than that of this endpoint; without one, than that of all that answer. */
  readonly onForeign: (change: ClientError, state: EndpointState | undefined) => void;
}

// While no connection is open, another endpoint is dialled too if the first has not answered for this long.
const DIAL_STAGGER_MS = 250;
// Standbys and learners may name members that the client was not configured with. This limits how many.
const MAX_ENDPOINTS = 64;
// Servers check passwords slowly on purpose, and one after the other. Waiting calls have their own timeouts, and a dead
// member is detected by its silence earlier.
const LOGIN_MS = 60_000;
const REFUSED_CREDENTIALS: ReadonlySet<string | undefined> = new Set(['authFailed', 'noPasswordUser', 'userNotFound']);
// Users and roles may change several times in a row, and each change invalidates earlier tokens.
const EXTRA_TOKEN_RENEWALS = 4;
// In the background, when no call waits, a dead endpoint is dialled this many times less often.
const IDLE_BACKOFF_FACTOR = 8;

export class EndpointPool {
  readonly identity: ClusterIdentity;
  readonly tracker: LeaderTracker;
  readonly readers: Readers;
  readonly search: MemberSearch;
  readonly side: SideConnections;
  /** The kind of server that the latest connection to the client's cluster reached. */
  serverKind: 'understudy' | 'etcd' | undefined = undefined;
  private readonly deps: EndpointPoolDeps;
  private readonly options: ResolvedClientOptions;
  private states: EndpointState[];
  // endpoints that only single calls named
  private readonly extras = new Map<string, EndpointState>();
  // connections that accept no new calls
  private readonly retiring = new Set<Connection>();
  private turn: number;
  private wakeTimer: NodeJS.Timeout | undefined = undefined;
  private wakeAtMs = Number.POSITIVE_INFINITY;
  private wasAdmitted = false;
  private closed = false;

  constructor(deps: EndpointPoolDeps, options: ResolvedClientOptions) {
    this.deps = deps;
    this.options = options;
    this.states = deps.endpoints.map((endpoint, index) => new EndpointState(endpoint, index));
    this.identity = new ClusterIdentity(
      {
        pinnedId: deps.pinnedId,
        scopes: deps.platform.scopes,
        states: () => this.configured,
        onChange: (change) => this.clusterChanged(change),
      },
      options.dialTimeoutMs,
    );
    this.tracker = new LeaderTracker({ states: () => this.states, onChange: deps.onChange }, options);
    this.readers = new Readers(
      {
        states: () => this.states,
        random: deps.random,
        onListed: (listed) => this.setReaders(listed),
        onRefused: (voter, error) => this.applyHint(this.classify(error, 0).hint, voter),
      },
      options,
    );
    this.search = new MemberSearch({
      states: () => this.configured,
      connect: (state, settled) => this.connect(state, settled, settled),
      replace: (state, connection) => this.replace(state, connection),
      onServing: (state, status) => {
        // It was promoted, or the refusal came from the member that it has replaced.
        if (state.role === 'learner') this.tracker.learn(state, status);
        deps.onChange();
      },
    });
    this.side = new SideConnections(deps, options);
    // Clients that start at the same time begin with different endpoints.
    this.turn = Math.floor(deps.random() * this.states.length);
  }

  get endpointNames(): string[] {
    return this.configured.map(({ endpoint }) => endpoint.name);
  }

  private get configured(): EndpointState[] {
    return this.states.filter(({ discovered }) => discovered === undefined);
  }

  /** True if an endpoint is reached over TLS. */
  get isSecure(): boolean {
    return this.configured.some(({ endpoint }) => endpoint.secure);
  }

  /** True if an endpoint is known to choose a member for each call. */
  get spreadsCalls(): boolean {
    return this.states.some(({ connection }) => connection?.spreadsCalls);
  }

  /** Why no endpoint accepts calls, or why this one does not, as far as it is known. */
  whyNot(name: string | undefined): Error | undefined {
    if (name !== undefined) return this.named(name).lastError;
    const failed = this.configured.find(({ lastError }) => lastError !== undefined);
    if (failed !== undefined) return failed.lastError;
    const idle = this.configured.find(({ role }) => !takesTraffic(role));
    return idle === undefined ? undefined : new Error(`${idle.endpoint.name} is a ${idle.role}`);
  }

  /**
   * An endpoint with an open connection. If there is none, undefined: the pool dials if that helps, and
   * calls `onChange` later.
   */
  route(preferLeader: boolean, avoid: EndpointState | undefined): EndpointState | undefined {
    const { leader } = this.tracker;
    if (preferLeader && leader !== undefined && leader !== avoid) return leader;
    const nowMs = performance.now();
    const avoidIndex = avoid !== undefined && this.states[avoid.index] === avoid ? avoid.index : -1;
    const pick = pickEndpoint(this.states, { preferLeader, avoid: avoidIndex, turn: this.turn, nowMs });
    if (!preferLeader) this.turn += 1;
    if (pick.action === 'send') return this.states[pick.index];
    // Learners get no calls, so no refusal would start the search.
    if (this.states.some(({ open, role }) => open && role === 'learner')) this.search.start();
    if (pick.action === 'dial') {
      this.turn += 1;
      this.dial(this.states[pick.index] as EndpointState);
      this.wakeAt(nowMs + DIAL_STAGGER_MS, nowMs);
    } else if (pick.untilMs !== undefined) {
      this.wakeAt(pick.untilMs, nowMs);
    }
    return undefined;
  }

  /** A connected endpoint that does not vote, in turn, for a read of this kind. */
  routeToReader(kind: ReadKind, turn = this.readers.nextTurn(kind)): EndpointState | undefined {
    return this.readers.pick(kind, turn);
  }

  voterWithRoom(): EndpointState | undefined {
    return this.states.find((state) => state.open && takesTraffic(state.role) && state.hasRoom);
  }

  /** Like `route`, for a call that names its endpoint, whatever its role. */
  routeTo(name: string): EndpointState | undefined {
    const state = this.named(name);
    if (state.open) return state;
    const nowMs = performance.now();
    if (!state.dialling) {
      if (state.retryAtMs <= nowMs) this.dial(state);
      else this.wakeAt(state.retryAtMs, nowMs);
    }
    return undefined;
  }

  connectedTo(memberId: number): EndpointState | undefined {
    return this.states.find(({ connection }) => connection?.memberId === memberId);
  }

  /** @throws ClientError if the name is no endpoint */
  named(name: string): EndpointState {
    const known = this.states.find(({ endpoint }) => endpoint.name === name) ?? this.extras.get(name);
    if (known !== undefined) return known;
    const parsed = parseEndpoint(name);
    // Names are checked when calls are made.
    if (!parsed.ok) throw new Error(parsed.reason);
    const { endpoint } = parsed;
    const state = this.states.find(({ endpoint: { url } }) => url === endpoint.url) ?? new EndpointState(endpoint, -1);
    if (state.index === -1) this.remember(name, state);
    return state;
  }

  private remember(name: string, state: EndpointState): void {
    this.extras.set(name, state);
    if (this.extras.size <= MAX_ENDPOINTS) return;
    const [oldest, first] = this.extras.entries().next().value as [string, EndpointState];
    this.extras.delete(oldest);
    this.drop(first);
  }

  /** Uses these endpoints from now on; connections to the others are closed. */
  setEndpoints(endpoints: readonly Endpoint[]): void {
    const isSameCluster = endpoints.some((endpoint) => this.stateAt(endpoint) !== undefined);
    const configured = endpoints.map((endpoint) => {
      const state = this.stateAt(endpoint) ?? new EndpointState(endpoint, -1);
      state.endpoint = endpoint;
      state.discovered = undefined;
      return state;
    });
    const readers = isSameCluster ? this.states.filter(({ discovered }) => discovered !== undefined) : [];
    this.setStates([...configured, ...readers]);
  }

  private setReaders(listed: readonly ListedReader[]): void {
    const states = this.configured;
    for (const reader of listed.slice(0, MAX_ENDPOINTS)) {
      const endpoint = offeredEndpoint(reader.url, this.isSecure);
      if (endpoint === undefined || states.some((state) => state.endpoint.url === endpoint.url)) continue;
      const state = this.stateAt(endpoint) ?? new EndpointState(endpoint, -1);
      state.role = 'learner';
      state.discovered = reader;
      states.push(state);
    }
    this.setStates(states);
    this.dialIdle();
  }

  stateAt({ url }: Endpoint): EndpointState | undefined {
    return this.states.find(({ endpoint }) => endpoint.url === url);
  }

  private setStates(states: EndpointState[]): void {
    const dropped = this.states.filter((state) => !states.includes(state));
    this.states = states;
    for (const [index, state] of states.entries()) state.index = index;
    for (const state of dropped) this.drop(state);
    this.tracker.appoint();
    this.deps.onChange();
  }

  private drop(state: EndpointState): void {
    state.cancelTimer();
    state.index = -1;
    const { connection } = state;
    if (connection === undefined) return;
    const reason = 'the endpoint was taken off the list';
    if (!state.open) {
      connection.close(reason);
      return;
    }
    // It may still answer earlier calls: a write that is cut off has no known outcome.
    this.retire(state, connection, reason);
    connection.closeAfterCalls(reason, this.options.timeoutMs);
  }

  /** Classifies a server's error, for a caller that has had `refusals` tokens refused in a row. Each connection has its own. */
  classify(status: RpcStatus, refusals: number): Failure {
    const { auth } = this.deps;
    const { length } = this.states;
    if (typeof auth === 'function' && refusals < length && etcdErrorName(status.text) === 'permissionDenied') {
      return { outcome: status.outcome, transient: true, hint: 'wrong-user' };
    }
    return classifyWithToken(status, auth !== undefined && refusals < length + EXTRA_TOKEN_RENEWALS);
  }

  /** Reads the header of an answer. If this returns an error, the answer is from another cluster and must not be used. */
  observe(header: ResponseHeader, connection: Connection): ClientError | undefined {
    const change = connection.verify(header);
    if (change !== undefined || header.clusterId !== this.identity.id || header.clusterId === 0) return change;
    this.identity.observe(header, connection);
    this.tracker.observe(header);
    return undefined;
  }

  /** Updates what is known of a member or of the leader after a failure. */
  applyHint(hint: FailureHint, state: EndpointState): void {
    if (hint === 'leader-lost' || hint === 'not-a-voter') this.search.start();
    if (hint === 'leader-lost') this.tracker.forget();
    else if (isAboutToken(hint)) void this.renewToken(state, hint);
    else if (hint === 'not-a-voter' && state.role !== 'foreign') {
      this.tracker.notAVoter(state);
      void this.findVoters(state);
    }
  }

  private async findVoters(learner: EndpointState): Promise<void> {
    const { connection, endpoint } = learner;
    if (!this.options.findVoters || connection === undefined || learner.index === -1) return;
    if (this.states.some(({ open, role }) => open && takesTraffic(role))) return;
    try {
      const { members } = await connection.ask(LadderService.methods.memberView, {}, this.options.timeoutMs);
      for (const { role, clientUrls } of members) {
        if (role === 'voter') for (const url of clientUrls) this.offer(url, endpoint);
      }
      this.deps.onChange();
    } catch {
      // The learner does not tell, as one of etcd never does. Calls fail with its refusal.
    }
  }

  private offer(url: string, from: Endpoint): void {
    const endpoint = offeredEndpoint(url, from.secure);
    if (endpoint === undefined || this.states.length >= MAX_ENDPOINTS) return;
    if (this.states.some((state) => state.endpoint.url === endpoint.url)) return;
    this.states.push(new EndpointState(endpoint, this.states.length));
  }

  // A login is slow, so a denied permission leads to one only if the credentials name another user by now.
  private async renewToken(state: EndpointState, hint: FailureHint): Promise<void> {
    const { auth } = this.deps;
    const { connection } = state;
    if (auth === undefined || connection === undefined || !state.open) return;
    this.setOpen(state, false);
    if (hint === 'wrong-user') {
      const { user } = await currentCredentials(auth, this.options.timeoutMs).catch(() => state);
      if (state.connection !== connection) return;
      if (user === state.user) return this.setOpen(state, true);
    }
    await this.admit(state, connection);
  }

  private setOpen(state: EndpointState, isOpen: boolean): void {
    state.open = isOpen;
    state.dialling = !isOpen;
    this.tracker.appoint();
    this.deps.onChange();
  }

  close(): void {
    this.closed = true;
    clearTimeout(this.wakeTimer);
    this.tracker.close();
    this.readers.close();
    this.search.close();
    this.side.close();
    for (const state of [...this.states, ...this.extras.values()]) {
      state.cancelTimer();
      state.connection?.close('the client was closed');
    }
    for (const connection of this.retiring) connection.close('the client was closed');
  }

  // ---- connections ----

  private dial(state: EndpointState): void {
    const connection: Connection = this.connect(state, () => void this.admit(state, connection));
    state.begin(connection);
  }

  private connect(state: EndpointState, opened: () => void, closed?: () => void): Connection {
    const { tls, platform } = this.deps;
    const events = {
      opened,
      room: () => this.deps.onChange(),
      goaway: (reason: string) => this.retire(state, connection, reason),
      closed: (reason: CloseReason) => {
        this.lost(state, connection, reason);
        closed?.();
      },
    };
    const connection: Connection = new Connection({ endpoint: state.endpoint, tls, platform, events }, this.options);
    return connection;
  }

  private replace(state: EndpointState, connection: Connection): void {
    const former = state.connection as Connection;
    const reason = 'the member has no leader or no vote, and the endpoint leads to another one';
    this.retire(state, former, reason);
    // Each call in flight keeps its own timeout.
    former.closeAfterCalls(reason, MAX_TIMEOUT_MS);
    state.role = 'unknown';
    state.begin(connection);
    void this.admit(state, connection);
  }

  // Prepares an open connection for use: it gets the token and the member's role. No call uses it before.
  private async admit(state: EndpointState, connection: Connection): Promise<void> {
    const { auth } = this.deps;
    const { followLeader, excludeLearners } = this.options;
    try {
      if (state.discovered !== undefined) await this.verify(connection, state.discovered);
      const mismatch = this.checkCluster(state, connection);
      const token = auth === undefined ? this.deps.token : await this.logIn(state, connection, auth);
      if (token !== undefined) connection.session.setToken(token);
      if (state.connection === connection) state.token = token;
      if (mismatch === undefined && state.index !== -1) await this.identity.checkRevision(connection);
      if (mismatch === undefined && (followLeader || excludeLearners)) {
        const status = await connection.status();
        if (state.connection === connection) this.tracker.learn(state, status);
      }
    } catch (error) {
      const { message } = error as Error;
      connection.close(`${state.endpoint.name}: ${message}`);
      // A function that has worked before may learn of a new password a little later than the server.
      if (typeof auth === 'function' && this.wasAdmitted) return;
      if (error instanceof RpcError && REFUSED_CREDENTIALS.has(etcdErrorName(message))) this.deps.onRefused(error);
      return;
    }
    if (state.connection !== connection || !connection.isOpen) return;
    this.wasAdmitted = true;
    state.dialling = false;
    state.open = true;
    // Behind a load balancer, the lost connection may have led to the leader.
    if (state.failures > 0) connection.etcd?.doubtLeader();
    state.failures = 0;
    state.isUnreachable = false;
    if (state.role === 'foreign') void this.identity.changeWhenLost(state, connection);
    else state.lastError = undefined;
    this.tracker.opened(state);
    this.readers.opened();
    this.announce('open', state.endpoint.name);
    this.deps.onChange();
    if (followLeader) this.dialIdle();
    if (state.role === 'learner') void this.findVoters(state);
  }

  /**
   * An endpoint of another cluster gets only the calls that name it.
   * @throws ClientError if the client is pinned: it then gets nothing, not even credentials
   */
  private checkCluster(state: EndpointState, connection: Connection): ClientError | undefined {
    if (state.role === 'foreign' || state.role === 'standby') state.role = 'unknown';
    const mismatch = this.identity.check(state, connection);
    if (mismatch === undefined) {
      this.serverKind = connection.etcd === undefined ? 'understudy' : 'etcd';
      return undefined;
    }
    state.role = 'foreign';
    state.lastError = mismatch;
    if (this.identity.pinnedId === undefined) return mismatch;
    this.deps.onForeign(mismatch, state);
    throw mismatch;
  }

  private clusterChanged(change: ClientError): void {
    const { id } = this.identity;
    this.tracker.reset();
    this.deps.onClusterChange(change);
    if (change.clusterChange?.foundId !== id) this.deps.onForeign(change, undefined);
    // Connections that have changed sides are made again, and so checked again.
    for (const { connection, role } of this.states) {
      if (connection === undefined || connection.clusterId === 0 || this.identity.pinnedId !== undefined) continue;
      if ((connection.clusterId === id) === (role === 'foreign')) connection.close(change.message);
    }
    for (const state of this.states) if (state.connection === undefined) state.role = 'unknown';
  }

  // Addresses are reused: a discovered one gets no credentials and no calls unless the listed reader answers there.
  private async verify(connection: Connection, { clusterId, memberId }: MemberIdentity): Promise<void> {
    const { header } = await connection.status();
    if (header?.clusterId !== clusterId || header.memberId !== memberId) {
      throw new Error('another machine answers at the address of this reader');
    }
  }

  // Undefined if authentication is off, and at a plain learner, which logs nobody in but still tells its status.
  private async logIn(
    state: EndpointState,
    connection: Connection,
    auth: CredentialsSource,
  ): Promise<string | undefined> {
    const { user, password } = await currentCredentials(auth, this.options.timeoutMs);
    const request = { name: user, password };
    state.user = user;
    try {
      return (await connection.ask(AuthService.methods.authenticate, request, LOGIN_MS)).token;
    } catch (error) {
      const name = error instanceof RpcError ? etcdErrorName(error.text) : undefined;
      if (name === 'notSupportedForLearner') state.role = 'learner';
      else if (name !== 'authNotEnabled') throw error;
      return undefined;
    }
  }

  // Accepts no new calls; those in flight may finish on this connection.
  private retire(state: EndpointState, connection: Connection, reason: string): void {
    if (state.connection !== connection) return;
    this.retiring.add(connection);
    this.leave(state, new Error(reason));
    this.deps.onChange();
  }

  // A connection ended, or could not be made.
  private lost(state: EndpointState, connection: Connection, { error, redirect }: CloseReason): void {
    this.retiring.delete(connection);
    if (state.connection !== connection) return;
    state.lastError = error;
    this.leave(state, error);
    if (redirect !== undefined && state.discovered === undefined) this.redirected(state, redirect);
    this.deps.onChange();
  }

  private announce<Event extends keyof ConnectionEventMap>(event: Event, ...args: ConnectionEventMap[Event]): void {
    const { platform, connections } = this.deps;
    platform.scopes.outside(() => emitEvent(connections, event, ...args));
  }

  // The endpoint has no usable connection; it is dialled again later.
  private leave(state: EndpointState, error: Error): void {
    if (!this.closed) this.announce(state.open ? 'lost' : 'failed', state.endpoint.name, error);
    const { backoffBaseMs: baseMs, backoffMaxMs: maxMs } = this.options;
    const { random } = this.deps;
    if (state.open && !this.closed) for (const { connection } of this.states) connection?.etcd?.doubtLeader();
    state.isUnreachable = !state.open;
    state.connection = undefined;
    state.open = false;
    state.dialling = false;
    state.failures += 1;
    state.retryAtMs = performance.now() + backoffMs(state.failures, { baseMs, maxMs }, random());
    if (this.tracker.leader === state) this.tracker.forget();
    if (this.closed || !this.options.followLeader || state.index === -1) return;
    this.dialAfter(state, backoffMs(state.failures, { baseMs, maxMs: maxMs * IDLE_BACKOFF_FACTOR }, random()));
  }

  // Dials in the background. If the endpoint may not be dialled yet, since the timer fired a little early or a redirect
  // came, this is tried again when it may be: nothing else would.
  private dialAfter(state: EndpointState, delayMs: number): void {
    state.after(delayMs, () => {
      const leftMs = state.retryAtMs - performance.now();
      if (leftMs > 0) this.dialAfter(state, Math.ceil(leftMs));
      else this.dialIfIdle(state);
    });
  }

  // A standby answers the handshake with a redirect to the leader.
  private redirected(state: EndpointState, location: string): void {
    state.role = 'standby';
    state.retryAtMs = performance.now() + this.options.roleRecheckMs;
    if (URL.canParse(location)) this.offer(new URL(location).origin, state.endpoint);
  }

  private dialIdle(): void {
    for (const state of this.states) this.dialIfIdle(state);
  }

  private dialIfIdle(state: EndpointState): void {
    if (this.closed || state.index === -1 || state.connection !== undefined) return;
    if (state.retryAtMs <= performance.now()) this.dial(state);
  }

  private wakeAt(atMs: number, nowMs: number): void {
    if (this.closed || atMs >= this.wakeAtMs) return;
    clearTimeout(this.wakeTimer);
    this.wakeAtMs = atMs;
    this.wakeTimer = setTimeout(
      () => {
        this.wakeAtMs = Number.POSITIVE_INFINITY;
        this.deps.onChange();
      },
      Math.max(1, Math.ceil(atMs - nowMs)),
    );
  }
}
