/** What the parts of a transport share: identity, options, clock, randomness, log. It has no state of peers. */
import dns from 'node:dns';
import type { LookupFunction } from 'node:net';
import type { Duplex } from 'node:stream';
import type { Logger } from '@understudy/raft-node';
import type { WebSocket } from 'ws';
import type { DuplicateVerdict } from './duplicate-member-watch.js';
import type { Identity, PeerHello, Refusal, Verdict } from './identity.js';
import { LogLimit } from './log-limit.js';
import type { ResolvedOptions } from './options.js';
import { PROCESS_WARNINGS } from './process-warnings.js';
import { SharedInterval } from './shared-interval.js';

export interface Clock {
  /** Milliseconds, monotonic, fractions allowed. */
  now(): number;
}

/** The levels of a node's logger that a transport uses. */
export interface TransportLogger extends Pick<Logger, 'info' | 'warn'> {}

/** Opens a connection to `host` and `port`; replaces `net.connect`. */
export type Connect = (options: object) => Duplex;

/** A snapshot transfer that has completed or failed. */
export interface EndedSnapshot {
  readonly peer: number;
  readonly direction: 'out' | 'in';
  readonly ok: boolean;
  readonly elapsedMs: number;
}

/** This member's identity, the admission check for peers, and callbacks for connection events. */
export interface WsTransportDeps {
  readonly identity: Identity;
  /** Returns whether this peer may have a stream now. Called for both directions. Must not throw. */
  readonly admit: (hello: PeerHello) => Verdict;
  /** Returns the log index of this member's current configuration, for the hello. If absent, no index is sent. */
  readonly configIndex?: () => number;
  /**
   * Returns a description of how the cluster was bootstrapped, at most 2 KiB. The peer's `admit` can use it to tell two
   * clusters with the same id apart. Without `configIndex`, it is sent with the index 0.
   */
  readonly founding?: () => string;
  /** Called when a lane to a peer has opened; `hello` supersedes the peer's earlier ones. Must not throw. */
  readonly onGreeted?: (hello: PeerHello) => void;
  /** Called when a lane to a peer has closed; the other lane may still be open. Must not throw. */
  readonly onParted?: (hello: PeerHello) => void;
  /** Called when either side refuses a handshake, at most once per `logIntervalMs` for the same refusal. */
  readonly onRefused?: (refusal: Refusal) => void;
  /** Called with each hello of a caller from another cluster, which is refused. Must not throw. */
  readonly onOtherCluster?: (hello: PeerHello) => void;
  /** Called with the round-trip time when a peer answers a ping. Must not throw. */
  readonly onRoundTrip?: (peer: number, durationMs: number) => void;
  /** Called when a snapshot transfer in either direction has completed or failed. Must not throw. */
  readonly onSnapshotEnded?: (ended: EndedSnapshot) => void;
  /** Opens outgoing connections, instead of Node's TCP or TLS sockets. */
  readonly connect?: Connect;
  /** Replaces `dns.lookup`, which shares a thread pool with file writes. Must enforce its own timeout. */
  readonly lookup?: LookupFunction;
  readonly clock?: Clock;
  /** Returns an integer in [0, exclusiveMax). */
  readonly random?: (exclusiveMax: number) => number;
  readonly logger?: TransportLogger;
}

export class Environment {
  readonly identity: Identity;
  readonly admit: (hello: PeerHello) => Verdict;
  /** Set by the transport: passes a refusal to the state of that peer; false if it is no peer. */
  reportToPeer: (refusal: Refusal) => boolean = () => false;
  /** Set by the transport, which knows all streams. */
  duplicate: (hello: PeerHello) => DuplicateVerdict = () => 'none';
  /** Set by the transport: the handler of the same name. */
  maxQueueDelayMs: (peer: number, stream: 'bulk' | 'snapshot') => number = () => Number.POSITIVE_INFINITY;
  readonly configIndex: () => number | undefined;
  readonly founding: () => string | undefined;
  /** Set by the transport: a lane has opened. */
  greeted: (hello: PeerHello) => void = ignore;
  readonly parted: (hello: PeerHello) => void;
  readonly roundTrip: (peer: number, durationMs: number) => void;
  readonly snapshotEnded: (ended: EndedSnapshot) => void;
  readonly options: ResolvedOptions;
  readonly connect: Connect | undefined;
  readonly lookup: LookupFunction;
  readonly clock: Clock;
  readonly random: (exclusiveMax: number) => number;
  /** For messages that need no limit, since their caller does not repeat them. */
  readonly logger: TransportLogger | undefined;
  readonly onOtherCluster: ((hello: PeerHello) => void) | undefined;
  readonly #onRefused: ((refusal: Refusal) => void) | undefined;
  readonly #logLimit: LogLimit;
  /** Callers that are no peers may dial again and again: each is logged once. */
  readonly #strangers = new LogLimit(Number.POSITIVE_INFINITY);
  /** Every open WebSocket of this transport, so that `stop` can wait for them and cut them. */
  readonly sockets = new Set<WebSocket>();
  /** The timer for the pings of all streams; it fires every `pingIntervalMs`. */
  readonly pings: SharedInterval;

  constructor(deps: WsTransportDeps, options: ResolvedOptions) {
    this.identity = deps.identity;
    this.admit = deps.admit;
    this.configIndex = deps.configIndex ?? (() => (deps.founding === undefined ? undefined : 0));
    this.founding = deps.founding ?? (() => undefined);
    this.parted = deps.onParted ?? ignore;
    this.roundTrip = deps.onRoundTrip ?? ignore;
    this.snapshotEnded = deps.onSnapshotEnded ?? ignore;
    this.options = options;
    this.pings = new SharedInterval(options.pingIntervalMs);
    this.connect = deps.connect;
    this.lookup = deps.lookup ?? dns.lookup;
    this.clock = deps.clock ?? { now: () => performance.now() };
    this.random = deps.random ?? ((exclusiveMax) => Math.floor(Math.random() * exclusiveMax));
    this.logger = deps.logger;
    this.onOtherCluster = deps.onOtherCluster;
    this.#onRefused = deps.onRefused;
    this.#logLimit = new LogLimit(options.logIntervalMs);
  }

  /** To be called for every new WebSocket: an 'error' event without a listener would end the process. */
  track(ws: WebSocket): void {
    this.sockets.add(ws);
    ws.on('error', ignore);
    ws.once('close', () => this.sockets.delete(ws));
  }

  /** `key` identifies what is logged at most once per interval, usually the peer and the problem. */
  warn(key: string, message: string, fields: Readonly<Record<string, unknown>>): void {
    if (this.#logLimit.allows(key, this.clock.now())) this.logger?.warn(message, fields);
  }

  /** Logs a failed authentication. Without a logger it emits a process warning, since no callback reports it. */
  unauthenticated(code: 'wrong-secret' | 'no-certificate', address: string, detail: string): void {
    if (!this.#logLimit.allows(`${code}/${address}`, this.clock.now())) return;
    (this.logger ?? PROCESS_WARNINGS).warn(detail, { code, address });
  }

  refused(refusal: Refusal): void {
    const { by, peer, reason } = refusal;
    if (reason === 'duplicate') return;
    const key = `refused/${peer}/${by}/${reason}`;
    // A removed member calls to have its removal confirmed, and is told to retry until that is durable.
    const isExpected = reason === 'removed' || reason === 'busy';
    if (!this.reportToPeer(refusal) && !isExpected && this.#strangers.allows(key, 0)) {
      (this.logger ?? PROCESS_WARNINGS).warn('a stranger was refused', { code: 'stranger-refused', ...refusal });
    }
    if (this.#logLimit.allows(key, this.clock.now())) this.#onRefused?.(refusal);
  }
}

export function ignore(): void {}
