// The options of a client: its waits, retries and limits, with defaults and ranges.
import { choice, flag, known, type Names } from './arguments.js';
import { invalidArgument } from './client-error.js';
import { RETRY_MODES, type RetryMode } from './retry-policy.js';

/** Options of a client; every option has a default. */
export interface ClientOptions {
  /**
   * `websocket` is Understudy's own protocol, and the faster one. `grpc` also reaches etcd, and passes a proxy that
   * accepts only gRPC; browsers do not have it. Default `auto`: gRPC at each endpoint that takes no WebSocket.
   */
  readonly transport?: 'auto' | 'websocket' | 'grpc';
  /**
   * Milliseconds a call may take, retries included, unless the call has its own `timeoutMs`. Default 5000; 1 to 1 hour.
   */
  readonly timeoutMs?: number;
  /**
   * Milliseconds until a connection attempt is given up. Default 2000. Keep it below `timeoutMs`; otherwise no call
   * gets a second attempt.
   */
  readonly dialTimeoutMs?: number;
  /** The first wait before an endpoint that failed is dialled again. Default 50 ms; it doubles, with jitter. */
  readonly backoffBaseMs?: number;
  /** The longest wait between two dials. Default 2000 ms. */
  readonly backoffMaxMs?: number;
  /**
   * A connection that has received nothing for this long is pinged, and closed if as much time passes again; while
   * calls wait for an answer, one second each is enough. Default 5000 ms. A lower value detects a dead machine sooner
   * and costs a small frame each time.
   */
  readonly keepAliveMs?: number;
  /** Which failed calls are retried, unless the call has its own `retry`. Default `safe`. */
  readonly retry?: RetryMode;
  /** Find the leader and prefer it for writes and linearizable reads, which saves a hop. Default true. */
  readonly followLeader?: boolean;
  /** Send nothing to learners and standbys unless a call names the endpoint. Default true. */
  readonly excludeLearners?: boolean;
  /**
   * If no voter is connected and an endpoint turns out to be a learner, ask it for the voters, and add their client
   * URLs to the endpoints. `ladder.observe` then also fails over to members that are not among the endpoints. Default
   * false.
   */
  readonly findVoters?: boolean;
  /**
   * Which reads go to members that do not vote, to take load off the voters. `none`; `serializable`: serializable
   * ranges, which any learner serves; `all`: all ranges, read-only transactions and watches, which readers serve
   * (`member add --reader`). Readers are discovered, and voters serve whatever a reader cannot. Needs `excludeLearners`
   * and `followLeader`, which find out who votes. Default `none`.
   */
  readonly readers?: ReadersMode;
  /** How long until a learner or standby is asked for its role again, and readers are listed and retried. Default 10 000 ms. */
  readonly roleRecheckMs?: number;
  /** How often the member list is fetched, to use its voters as the endpoints. Default 0: only by `sync()`. */
  readonly syncIntervalMs?: number;
  /**
   * The most calls in flight or waiting for a connection; further calls fail with `RESOURCE_EXHAUSTED`. Default 10 000.
   */
  readonly maxPendingCalls?: number;
  /** The most bytes handed to one socket and not yet sent; beyond that, calls wait. Default 8 MiB. */
  readonly maxBufferedBytes?: number;
  /** The largest frame accepted, and so the largest answer. Default 64 MiB. The server limits requests. */
  readonly maxFrameBytes?: number;
  /**
   * The most bytes that wait for the reader of a watcher or a snapshot; the server holds back the rest. Default 1 MiB.
   * A slow reader costs about this much memory.
   */
  readonly streamWindowBytes?: number;
}

/** Which reads go to members that do not vote. */
export type ReadersMode = 'none' | 'serializable' | 'all';

export type ResolvedClientOptions = Required<ClientOptions>;

const MIB = 1024 * 1024;
const HOUR_MS = 3_600_000;

/** The longest timeout of a call. */
export const MAX_TIMEOUT_MS = HOUR_MS;

const DEFAULTS: ResolvedClientOptions = {
  transport: 'auto',
  timeoutMs: 5000,
  dialTimeoutMs: 2000,
  backoffBaseMs: 50,
  backoffMaxMs: 2000,
  keepAliveMs: 5000,
  retry: 'safe',
  followLeader: true,
  excludeLearners: true,
  findVoters: false,
  readers: 'none',
  roleRecheckMs: 10_000,
  syncIntervalMs: 0,
  maxPendingCalls: 10_000,
  maxBufferedBytes: 8 * MIB,
  maxFrameBytes: 64 * MIB,
  streamWindowBytes: MIB,
};

const NAMES = Object.fromEntries(Object.keys(DEFAULTS).map((name) => [name, true])) as Names<ClientOptions>;

type NumberField = {
  [K in keyof ResolvedClientOptions]: ResolvedClientOptions[K] extends number ? K : never;
}[keyof ResolvedClientOptions];

const BOUNDS: Readonly<Record<NumberField, readonly [min: number, max: number]>> = {
  timeoutMs: [1, HOUR_MS],
  dialTimeoutMs: [1, HOUR_MS],
  backoffBaseMs: [1, HOUR_MS],
  backoffMaxMs: [1, HOUR_MS],
  keepAliveMs: [10, HOUR_MS],
  roleRecheckMs: [10, HOUR_MS],
  syncIntervalMs: [0, HOUR_MS],
  maxPendingCalls: [1, 1_000_000],
  maxBufferedBytes: [64 * 1024, 1024 * MIB],
  maxFrameBytes: [2 * MIB, 1024 * MIB],
  streamWindowBytes: [64 * 1024, 1024 * MIB],
};

const READERS_MODES: Readonly<Record<ReadersMode, true>> = { none: true, serializable: true, all: true };

/**
 * Fills in defaults and checks ranges and relations.
 * @throws ClientError `INVALID_ARGUMENT`, naming the field
 */
export function resolveOptions(options: ClientOptions = {}): ResolvedClientOptions {
  const given = Object.entries(known(options, NAMES)).filter(([, value]) => value !== undefined);
  const resolved: ResolvedClientOptions = { ...DEFAULTS, ...Object.fromEntries(given) };
  for (const [field, [min, max]] of Object.entries(BOUNDS)) {
    checkNumber(field, resolved[field as NumberField], min, max);
  }
  choice('transport', resolved.transport, { auto: true, websocket: true, grpc: true });
  choice('retry', resolved.retry, RETRY_MODES);
  choice('readers', resolved.readers, READERS_MODES);
  flag('followLeader', resolved.followLeader);
  flag('excludeLearners', resolved.excludeLearners);
  flag('findVoters', resolved.findVoters);
  if (resolved.readers !== 'none' && !(resolved.excludeLearners && resolved.followLeader)) {
    throw invalidArgument(`readers is ${resolved.readers}, which needs excludeLearners and followLeader`);
  }
  if (resolved.backoffMaxMs < resolved.backoffBaseMs) {
    throw invalidArgument(`backoffMaxMs (${resolved.backoffMaxMs}) is below backoffBaseMs (${resolved.backoffBaseMs})`);
  }
  return resolved;
}

/** @throws ClientError `INVALID_ARGUMENT`, naming the field */
export function checkNumber(field: string, value: number, min: number, max: number): void {
  if (!Number.isInteger(value) || value < min || value > max) {
    throw invalidArgument(`${field} is ${String(value)}; it is a whole number from ${min} to ${max}`);
  }
}
