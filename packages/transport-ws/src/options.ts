/** The options of a transport, their defaults, and the checks of ranges and relations. */
import { TransportError } from './errors.js';
import { MAX_SNAPSHOT_CHUNK_BYTES } from './protocol.js';

/** TLS for dialling `https://` peers. The owner of the HTTP server configures the server side. */
export interface TlsOptions {
  /** Certificate authorities for peers' certificates, PEM. Default: the system's. */
  readonly ca?: string | Buffer;
  /**
   * This member's certificate, PEM; needs `key`. Without a `secret`, certificates authenticate the peers: the server must
   * then have `requestCert` and the `ca`, and every URL must be `https://`.
   */
  readonly cert?: string | Buffer;
  readonly key?: string | Buffer;
  /** The name expected in peers' certificates, if it differs from the URL's host. */
  readonly servername?: string;
  /** False accepts any certificate; use it only for experiments. Default true. */
  readonly rejectUnauthorized?: boolean;
}

/** Options of connections. Times are in milliseconds, sizes in bytes. */
export interface WsTransportOptions {
  /** Path of the upgrade request, the same on all members. It is appended to the path of a peer's URL. */
  readonly path?: string;
  readonly tls?: TlsOptions;
  /**
   * A stream opens only after both sides have proved that they have this secret, which is never sent. Choose 32 random
   * bytes, the same on all members; a string counts as its UTF-8. It encrypts nothing: that needs TLS. It is
   * required unless there is `tls.cert` or `authentication`. An empty or undefined value is always an error.
   */
  readonly secret?: string | Uint8Array;
  /** Further secrets, while `secret` is being changed. Two members connect if they have any one in common. */
  readonly otherSecrets?: readonly (string | Uint8Array)[];
  /**
   * Runs without a secret and without a check of certificates: any process that reaches the port can claim to be a member.
   * It is for tests, and for a server or a service mesh that authenticates the peers itself.
   */
  readonly authentication?: 'none';
  /**
   * The time limit of a dial (TCP, TLS and upgrade together). Choose more than a round trip and less than an election
   * timeout.
   */
  readonly connectTimeoutMs?: number;
  /** The time limit for hello, accept and confirm after the upgrade. */
  readonly handshakeTimeoutMs?: number;
  /** How long the member with the higher id waits for the other one to dial first. With 0, both dial at once. */
  readonly dialStaggerMs?: number;
  /** The wait before the second dial in a row; it doubles from dial to dial, with jitter. */
  readonly backoffMinMs?: number;
  /** The longest wait between dials. At least `backoffMinMs`. */
  readonly backoffMaxMs?: number;
  /** A stream that lasted this long resets the backoff. */
  readonly stableAfterMs?: number;
  /** The wait before dialling again after a refusal that may be temporary, such as `unknown-member` or `busy`. */
  readonly refusedRetryMs?: number;
  /** The interval of pings on each stream. */
  readonly pingIntervalMs?: number;
  /** A stream is dropped if it received nothing for this long. At least `pingIntervalMs`. */
  readonly pingTimeoutMs?: number;
  /** Bytes that may wait on the control lane of one peer before `send` returns `full`. */
  readonly maxQueuedControlBytes?: number;
  /**
   * Bytes that may wait on the bulk lane of one peer before `send` returns `full`. Allow for a few append batches of
   * the largest size.
   */
  readonly maxQueuedBulkBytes?: number;
  /** A lane that stays full for this long is dropped. At least `pingIntervalMs`. */
  readonly backPressureTimeoutMs?: number;
  /** The size limit for batching: frames that are sent in the same tick share WebSocket messages of up to this size. */
  readonly maxBatchBytes?: number;
  /** The most incoming connections with an unfinished handshake; further ones are refused with 503. */
  readonly maxPendingHandshakes?: number;
  /** Size of the chunks of a snapshot. */
  readonly snapshotChunkBytes?: number;
  /**
   * The flow-control window of an incoming snapshot: bytes that may be received but not yet consumed. The sender may
   * exceed it by less than one chunk.
   */
  readonly snapshotWindowBytes?: number;
  /** The rate limit for all outgoing snapshots together; 0 for none. `setSnapshotRate` changes it later. */
  readonly snapshotBytesPerSecond?: number;
  /** The most incoming snapshots at a time; further ones are refused as busy. */
  readonly maxIncomingSnapshots?: number;
  /**
   * An incoming snapshot fails if no data arrives for this long although the flow-control window is open. It is also the
   * longest outage that a snapshot survives.
   */
  readonly snapshotIdleTimeoutMs?: number;
  /** How long `stop` waits for closing handshakes before it cuts the remaining connections. */
  readonly stopTimeoutMs?: number;
  /**
   * True masks outgoing frames with random keys, as browsers must. The default, false, uses an all-zero key, which
   * saves a pass over every byte that the dialling side sends. Turn it on if there is a caching proxy between members
   * without TLS: some misread WebSocket frames.
   */
  readonly maskFrames?: boolean;
  /** A peer that cannot be reached is logged once, after this time. Choose more than a restart takes. */
  readonly faultAfterMs?: number;
  /** The interval in which the same refusal of the same peer is logged, and passed to `onRefused`, at most once. */
  readonly logIntervalMs?: number;
}

export type ResolvedOptions = Required<Omit<WsTransportOptions, 'secret' | 'otherSecrets' | 'authentication'>> & {
  readonly authentication: 'secret' | 'certificates' | 'none';
  readonly secret: Uint8Array | null;
  readonly otherSecrets: readonly Uint8Array[];
};

const DEFAULTS: ResolvedOptions = {
  path: '/understudy/peer',
  tls: {},
  authentication: 'secret',
  secret: null,
  otherSecrets: [],
  connectTimeoutMs: 2_000,
  handshakeTimeoutMs: 2_000,
  dialStaggerMs: 50,
  backoffMinMs: 50,
  backoffMaxMs: 2_000,
  stableAfterMs: 5_000,
  refusedRetryMs: 5_000,
  pingIntervalMs: 1_000,
  pingTimeoutMs: 5_000,
  maxQueuedControlBytes: 4 * 1024 * 1024,
  maxQueuedBulkBytes: 32 * 1024 * 1024,
  backPressureTimeoutMs: 5_000,
  maxBatchBytes: 1024 * 1024,
  maxPendingHandshakes: 64,
  snapshotChunkBytes: 256 * 1024,
  snapshotWindowBytes: 4 * 1024 * 1024,
  snapshotBytesPerSecond: 0,
  maxIncomingSnapshots: 2,
  snapshotIdleTimeoutMs: 60_000,
  stopTimeoutMs: 500,
  maskFrames: false,
  faultAfterMs: 3_000,
  logIntervalMs: 10_000,
};

type NumberField = {
  [K in keyof ResolvedOptions]: ResolvedOptions[K] extends number ? K : never;
}[keyof ResolvedOptions];

const HOUR_MS = 3_600_000;
const GIB = 1024 * 1024 * 1024;

const RANGES: readonly (readonly [NumberField, number, number])[] = [
  ['connectTimeoutMs', 1, HOUR_MS],
  ['handshakeTimeoutMs', 1, HOUR_MS],
  ['dialStaggerMs', 0, HOUR_MS],
  ['backoffMinMs', 1, HOUR_MS],
  ['backoffMaxMs', 1, HOUR_MS],
  ['stableAfterMs', 0, HOUR_MS],
  ['refusedRetryMs', 1, HOUR_MS],
  ['pingIntervalMs', 1, HOUR_MS],
  ['pingTimeoutMs', 1, HOUR_MS],
  ['maxQueuedControlBytes', 1, GIB],
  ['maxQueuedBulkBytes', 1, GIB],
  ['backPressureTimeoutMs', 1, HOUR_MS],
  ['maxBatchBytes', 1, 16 * 1024 * 1024],
  ['maxPendingHandshakes', 1, 65_536],
  ['snapshotChunkBytes', 1, MAX_SNAPSHOT_CHUNK_BYTES],
  ['snapshotWindowBytes', 1, GIB],
  ['snapshotBytesPerSecond', 0, Number.MAX_SAFE_INTEGER],
  ['maxIncomingSnapshots', 1, 1_024],
  ['snapshotIdleTimeoutMs', 1, HOUR_MS],
  ['stopTimeoutMs', 0, HOUR_MS],
  ['faultAfterMs', 0, HOUR_MS],
  ['logIntervalMs', 0, HOUR_MS],
];

const AT_LEAST: readonly (readonly [NumberField, NumberField])[] = [
  ['backoffMaxMs', 'backoffMinMs'],
  ['pingTimeoutMs', 'pingIntervalMs'],
  ['backPressureTimeoutMs', 'pingIntervalMs'],
];

/** Fills in defaults. Throws `invalid-options`, naming the field. */
export function resolveOptions(options: WsTransportOptions): ResolvedOptions {
  const resolved: ResolvedOptions = { ...DEFAULTS };
  for (const key of Object.keys(options) as (keyof WsTransportOptions)[]) {
    if (!Object.hasOwn(DEFAULTS, key)) throw invalid(`no option is called ${key}`);
    if (options[key] !== undefined) Object.assign(resolved, { [key]: options[key] });
  }
  for (const [field, min, max] of RANGES) {
    const value = resolved[field];
    if (!Number.isSafeInteger(value) || value < min || value > max) {
      throw invalid(`${field} is ${value}; it must be an integer from ${min} to ${max}`);
    }
  }
  for (const [field, floor] of AT_LEAST) {
    if (resolved[field] < resolved[floor]) {
      throw invalid(`${field} is ${resolved[field]}; it must be at least ${floor}, ${resolved[floor]}`);
    }
  }
  if (!/^\/[\w\-./]*[\w\-.]$/.test(resolved.path)) {
    throw invalid(`path is ${JSON.stringify(resolved.path)}; it must begin, and not end, with a slash`);
  }
  if ((resolved.tls.cert === undefined) !== (resolved.tls.key === undefined)) {
    throw invalid('tls.cert and tls.key go together');
  }
  const secret = 'secret' in options ? secretBytes(options.secret) : null;
  if (!Array.isArray(resolved.otherSecrets) || (secret === null && resolved.otherSecrets.length > 0)) {
    throw invalid('otherSecrets must be an array, and needs secret');
  }
  const authentication = authenticationOf(options);
  return { ...resolved, authentication, secret, otherSecrets: resolved.otherSecrets.map(secretBytes) };
}

function authenticationOf({ authentication, secret, tls }: WsTransportOptions): ResolvedOptions['authentication'] {
  if (authentication !== undefined) {
    if (authentication === 'none' && secret === undefined) return 'none';
    throw invalid("authentication can only be 'none', and excludes secret");
  }
  if (secret !== undefined) return 'secret';
  if (!tls?.cert) {
    throw invalid(
      'peers must be authenticated: in the options, which are the second argument, give all members the same { secret }, such as the output of "openssl rand -hex 32", or client certificates in { tls: { cert, key, ca } }. To admit any process that reaches the port, write { authentication: \'none\' }',
    );
  }
  if ((tls.rejectUnauthorized ?? true) === true) return 'certificates';
  throw invalid('without a secret, only certificates authenticate the peers; remove tls.rejectUnauthorized');
}

/** In the order in which a dialler tries them. */
export function secretsOf({ secret, otherSecrets }: ResolvedOptions): readonly Uint8Array[] {
  return secret === null ? [] : [secret, ...otherSecrets];
}

function secretBytes(secret: unknown): Uint8Array {
  if ((typeof secret === 'string' || secret instanceof Uint8Array) && secret.length > 0) return Buffer.from(secret);
  throw invalid('secret must be a string or bytes, and not empty');
}

export function invalid(message: string): TransportError {
  return new TransportError('invalid-options', message);
}
