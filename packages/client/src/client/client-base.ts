// The client of one cluster. The dispatcher carries its calls, over connections that the endpoint pool keeps.

import { type CompactionResponse, KVService, type MethodDescriptor } from '@understudy/protocol';
import { parseHexId } from '@understudy/protocol/internal';
import { atMost, unlessAborted } from '@understudy/waiting';
import { Auth } from '../admin/auth.js';
import { Cluster } from '../admin/cluster.js';
import { Ladder } from '../admin/ladder.js';
import { Maintenance } from '../admin/maintenance.js';
import { Observers } from '../admin/observers.js';
import { checkMessage } from '../calls/check-message.js';
import { Dispatcher } from '../calls/dispatcher.js';
import { ConnectionWatch } from '../connections/connection-watch.js';
import type { Credentials } from '../connections/credentials.js';
import { type Endpoint, offeredEndpoint, parseEndpoint } from '../connections/endpoint.js';
import { EndpointPool } from '../connections/endpoint-pool.js';
import type { Platform } from '../connections/platform.js';
import { callable, checkSignal, flag, known, type Names, text, wrong } from '../contracts/arguments.js';
import {
  CALL_OPTIONS,
  type CallOptions,
  NO_OPTIONS,
  optionsOf,
  WRITE_OPTIONS,
  type WriteOptions,
} from '../contracts/call-options.js';
import { invalidArgument } from '../contracts/client-error.js';
import { type ClientOptions, type ResolvedClientOptions, resolveOptions } from '../contracts/client-options.js';
import type { TlsOptions } from '../contracts/tls-options.js';
import type { GuardScopes } from '../keyspace/guard-scopes.js';
import { asWriteMethod, GuardedWrites } from '../keyspace/guarded-writes.js';
import { Keyspace, type KeyspaceDeps } from '../keyspace/keyspace.js';
import type { TxnSpec } from '../kv/txn.js';
import type { LeaseKeeper } from '../leases/lease-keeper.js';
import { Leases } from '../leases/leases.js';
import { LockLeases, RELEASE_MS } from '../leases/lock-leases.js';
import { inBackground } from '../runtime/timers.js';
import { verifiedEndpoints } from './verified-endpoints.js';
import { startedEndpoints, votingEndpoints } from './voting-endpoints.js';

/** The endpoints and credentials of a client. */
export interface ClientDeps {
  /** `127.0.0.1:2379`, `http://host:2379`, `https://host:2379`, `unix://path`; at least one. */
  readonly endpoints: readonly string[];
  /** TLS options for `https` endpoints. */
  readonly tls?: TlsOptions | undefined;
  readonly auth?: Credentials | undefined;
  /** In place of `auth`: called before each login, so that watches and locks outlast a change of the password. */
  readonly credentials?: (() => Credentials | Promise<Credentials>) | undefined;
  /** In place of `auth`: a token from `auth.logIn`, or one that was issued elsewhere, such as a JWT. It is never renewed. */
  readonly token?: string | undefined;
  /**
   * Pins the client to this cluster, so that it sends no requests to another. The id is a number as in
   * `header.clusterId`, or the hexadecimal digits that `ctl` prints. Default: the client follows its endpoints to
   * another cluster.
   */
  readonly clusterId?: number | string | undefined;
  /** Random numbers in [0, 1), for jitter and the choice of the first endpoint. Default `Math.random`. */
  readonly random?: (() => number) | undefined;
}

export interface CompactOptions extends CallOptions {
  /** Answer only when the disk space is released. */
  readonly physical?: boolean | undefined;
}

const COMPACT_OPTIONS: Names<CompactOptions> = { ...CALL_OPTIONS, physical: true };

/** Options of `Client.close`. */
export interface CloseOptions {
  /** Accept no more calls, and wait for the answers of those in flight; each keeps its own timeout. Default false. */
  readonly finish?: boolean | undefined;
}

export interface ClientPlatform extends Platform {
  readonly scopes: GuardScopes;
}

interface Core extends KeyspaceDeps {
  readonly options: ResolvedClientOptions;
  readonly platform: Platform;
  readonly keepers: Set<LeaseKeeper>;
  readonly lockLeases: LockLeases;
  readonly connections: ConnectionWatch;
  readonly observers: Observers;
}

const { methods } = KVService;
const CLOSE: Names<CloseOptions> = { finish: true };
const DEPS: Names<ClientDeps> = {
  endpoints: true,
  tls: true,
  auth: true,
  credentials: true,
  token: true,
  clusterId: true,
  random: true,
};

/** The keyspace of all keys, and the connections to the members. `Client` is this class on a given platform. */
export abstract class ClientBase extends Keyspace implements AsyncDisposable {
  readonly cluster: Cluster;
  readonly ladder: Ladder;
  readonly auth: Auth;
  readonly maintenance: Maintenance;
  /** Reports when endpoints connect and disconnect. */
  readonly connections: ConnectionWatch;
  private readonly core: Core;
  private readonly syncTimer: NodeJS.Timeout | undefined;

  /**
   * Creates a client, which connects on its first call.
   * @throws ClientError INVALID_ARGUMENT for wrong endpoints or options
   */
  constructor(platform: ClientPlatform, deps: ClientDeps, options: ClientOptions) {
    const core = assemble(platform, known(deps, DEPS), resolveOptions(options));
    super(core, new Uint8Array(0));
    this.core = core;
    this.connections = core.connections;
    this.cluster = new Cluster(core.dispatcher);
    this.ladder = new Ladder(core.dispatcher, core.observers);
    this.maintenance = new Maintenance(core.dispatcher, platform, core.options.timeoutMs);
    this.auth = new Auth(core.dispatcher);
    this.syncTimer = this.startSync();
  }

  /**
   * Deletes the history before a revision.
   * @throws ClientError OUT_OF_RANGE if it is compacted already, or in the future
   */
  compact(revision: number, options: CompactOptions = NO_OPTIONS): Promise<CompactionResponse> {
    return this.core.dispatcher.ask(
      methods.compact,
      { revision, physical: options.physical ?? false },
      options,
      COMPACT_OPTIONS,
    );
  }

  /** Calls any unary method of the protocol with a message, and returns a message. Writes of keys are guarded as usual. */
  async call<I extends object, O extends object>(
    method: MethodDescriptor<I, O, 'unary'>,
    request: I | WithOpenEnums<I>,
    options: WriteOptions = NO_OPTIONS,
  ): Promise<O> {
    const { dispatcher, writes } = this.core;
    const write = asWriteMethod(method);
    if (write === undefined) return await dispatcher.ask(method, request as I, options, WRITE_OPTIONS);
    const message = checkMessage(method.input, request as I);
    return await writes.send(write, message, optionsOf(options, WRITE_OPTIONS), (answer) => answer);
  }

  /** The id of the cluster that calls go to; undefined until an endpoint has answered, unless `clusterId` was given. */
  get clusterId(): number | undefined {
    return this.core.pool.identity.id;
  }

  /** What the cluster runs; undefined until an endpoint has answered. Behind etcd's gRPC proxy it is always `etcd`. */
  get serverKind(): 'understudy' | 'etcd' | undefined {
    return this.core.pool.serverKind;
  }

  /** The endpoints that calls go to, as they were configured. */
  get endpoints(): string[] {
    return this.core.pool.endpointNames;
  }

  /**
   * Uses these endpoints from now on.
   * @throws ClientError INVALID_ARGUMENT
   */
  setEndpoints(endpoints: readonly string[]): void {
    this.core.pool.setEndpoints(parseEndpoints(endpoints, this.core.platform));
  }

  /**
   * Fetches the member list and uses the client URLs of its voters; with `readers`, of all members. If one of the
   * client's endpoints is `https`, only `https` URLs are used. The endpoints stay unless one of those URLs leads to the
   * same cluster.
   */
  async sync(options: CallOptions = NO_OPTIONS): Promise<void> {
    const { members } = await this.cluster.memberList(options);
    const urls = this.core.options.readers === 'none' ? votingEndpoints(members) : startedEndpoints(members);
    const { pool } = this.core;
    const offered = urls.flatMap((url) => offeredEndpoint(url, pool.isSecure) ?? []);
    const before = this.endpoints.join();
    const usable = await unlessAborted(verifiedEndpoints(pool, offered), options.signal, () => []);
    checkSignal(options.signal);
    // Endpoints that the caller has set meanwhile take precedence.
    if (usable.length > 0 && this.endpoints.join() === before) this.setEndpoints(usable.map(({ name }) => name));
  }

  /**
   * Ends watches and keep-alives, fails pending calls with CANCELLED, releases locks and leaderships, deletes registered
   * keys, and disconnects. A lock under which a callback runs stays until that callback or its lease has ended.
   */
  close(): Promise<void>;
  /** Closes the client. With `finish`, waits for pending calls first. */
  close(options?: CloseOptions): Promise<void>;
  async close(options?: CloseOptions): Promise<void> {
    // As a listener, this method gets a signal name, an event or an error. Only a plain object can have a misspelled option.
    if (options?.constructor === Object) known(options, CLOSE);
    const { watchers, keepers, lockLeases, dispatcher, pool, observers } = this.core;
    clearInterval(this.syncTimer);
    observers.close();
    await Promise.all([lockLeases, ...watchers, ...keepers].map((each) => each.close()));
    if (flag('finish', options?.finish)) await dispatcher.finish();
    // Locks go last, since the calls that `finish` waits for may rely on them.
    await dispatcher.close(() => lockLeases.releaseAll());
    pool.close();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  private startSync(): NodeJS.Timeout | undefined {
    const { syncIntervalMs } = this.core.options;
    if (syncIntervalMs === 0) return undefined;
    const timer = setInterval(() => {
      // If this fails, the endpoints stay as they are until the next attempt.
      this.sync().catch(() => {});
    }, syncIntervalMs);
    return inBackground(timer);
  }
}

function assemble(platform: ClientPlatform, deps: ClientDeps, options: ResolvedClientOptions): Core {
  const { endpoints, tls, auth: fixed, credentials, token, clusterId, random = Math.random } = deps;
  if (credentials !== undefined && (fixed ?? token) !== undefined) {
    throw invalidArgument('credentials excludes auth and token');
  }
  const auth = credentials === undefined ? fixed : callable('credentials', credentials);
  if (token !== undefined && auth !== undefined) throw invalidArgument('auth and token exclude each other');
  if (options.transport === 'grpc' && platform.openGrpc === undefined) {
    throw invalidArgument('transport: a browser cannot use gRPC');
  }
  checkNames(deps);
  const pinnedId = clusterId === undefined ? undefined : parseClusterId(clusterId);
  const connections = new ConnectionWatch();
  const pool: EndpointPool = new EndpointPool(
    {
      endpoints: parseEndpoints(endpoints, platform),
      tls,
      auth,
      token: token === undefined ? undefined : text('token', token),
      pinnedId,
      random,
      connections,
      platform,
      onChange: () => dispatcher.drainSoon(),
      onRefused: (error) => dispatcher.refuseWaiting(error),
      onClusterChange: (change) => dispatcher.clusterChanged(change),
      onForeign: (change, state) => dispatcher.refuseAt(state, change),
    },
    options,
  );
  const dispatcher = new Dispatcher({ pool, random }, options);
  const keepers = new Set<LeaseKeeper>();
  const lease = new Leases({ pool, dispatcher, random, options }, keepers);
  const lockLeases = new LockLeases(
    lease,
    () => pool.identity.signal,
    (txn) =>
      sendOnce(
        assemble(platform, { ...deps, endpoints: pool.endpointNames, clusterId: pool.identity.id }, options),
        txn,
      ),
  );
  const observers = new Observers({ pool, tls, auth, token, pinnedId, random, platform }, options);
  return {
    platform,
    pool,
    dispatcher,
    writes: new GuardedWrites(dispatcher, platform.scopes, options.timeoutMs),
    random,
    options,
    connections,
    lease,
    lockLeases,
    keepers,
    observers,
    watchers: new Set(),
  };
}

/** Programs that come from the package `etcd3` have other names. Further options of `node:tls` are passed on. */
function checkNames({ auth, tls }: ClientDeps): void {
  if (typeof auth === 'object') for (const name of ['user', 'password'] as const) text(`auth.${name}`, auth?.[name]);
  for (const [theirs, ours] of [
    ['rootCertificate', 'ca'],
    ['certChain', 'cert'],
    ['privateKey', 'key'],
  ] as const) {
    if (tls && Reflect.get(tls, theirs) !== undefined && tls[ours] === undefined) {
      throw invalidArgument(`tls.${theirs} is not an option here; use tls.${ours}`);
    }
  }
}

async function sendOnce(core: Core, txn: TxnSpec): Promise<void> {
  await atMost(RELEASE_MS, new Keyspace(core, new Uint8Array(0)).txn(txn, { retry: 'at-least-once' }));
  await core.dispatcher.close(async () => {});
  core.pool.close();
}

function parseClusterId(given: number | string): number {
  const isExact = typeof given === 'string' || typeof given === 'bigint' || Number.isSafeInteger(given);
  const id = isExact ? parseHexId(given.toString(16)) : undefined;
  if (id !== undefined && id > 0) return id;
  throw wrong('clusterId', given, 'the id of a cluster, as a number or in hexadecimal digits');
}

function parseEndpoints(texts: readonly string[], { hasUnixSockets = false }: Platform): Endpoint[] {
  // A string would be taken for a list of its letters.
  if (!Array.isArray(texts)) throw wrong('endpoints', texts, 'a list of texts');
  const byUrl = new Map<string, Endpoint>();
  for (const each of texts) {
    const parsed = parseEndpoint(text('an endpoint', each));
    if (!parsed.ok) throw invalidArgument(`endpoints: ${parsed.reason}`);
    if (parsed.endpoint.socketPath !== undefined && !hasUnixSockets) {
      throw invalidArgument(`endpoints: a browser cannot reach the socket ${parsed.endpoint.name}`);
    }
    if (!byUrl.has(parsed.endpoint.url)) byUrl.set(parsed.endpoint.url, parsed.endpoint);
  }
  if (byUrl.size === 0) throw invalidArgument('endpoints: at least one is needed');
  return [...byUrl.values()];
}

/** On the wire, a field of an enum type may have any number. */
type WithOpenEnums<Message> = { [Field in keyof Message]: Message[Field] extends number ? number : Message[Field] };
