/**
 * One memory budget for all clients of a process: their connections, requests and answers, on every transport.
 * `areas.ts` has its limits. What does not fit waits or is refused. While memory is short, stalled connections are closed.
 */
import type { Duplex } from 'node:stream';
import { TLSSocket } from 'node:tls';
import { RpcError, type RpcStatus } from '@understudy/protocol';
import { MEMORY_REFUSAL } from '@understudy/protocol/internal';
import { AbuseLog } from '../calls/abuse-log.js';
import type { Logger } from '../calls/logger.js';
import { Area, type AreaBytes, GUARANTEED, KeptUpTo, MOST, SHARE, STALLED, UNCHECKED, usedOf } from './areas.js';
import { ConnectionMemory } from './connection-memory.js';
import { CONNECTION_BYTES, REAL_FACTOR, SMALL_BYTES, TLS_BYTES } from './costs.js';
import { IntakePace } from './intake-pace.js';
import { type Shortage, type Waiter, WaitQueue } from './wait-queue.js';

const STALL_MS = 5000;
/** How often stalled connections are looked for, as a part of the time that they may stall. */
const SWEEPS_PER_STALL = 10;
/** Connections beyond the limit are accepted, so that probes are answered and other clients learn the reason. */
const MAX_SURPLUS_CONNECTIONS = 256;
/** The write buffers of idle connections are not counted. They are limited for each, and for all together. */
const WRITE_BUFFER_BYTES = 256 * 1024;
const WRITE_BUFFERS_SHARE = 1 / 8;
const DROPPED: RpcStatus = {
  ...MEMORY_REFUSAL,
  text: 'understudy: the answer is dropped: the memory budget for clients is used up',
  outcome: 'unknown',
};

export interface ClientMemoryDeps {
  /** Gets the reason why a connection is closed. */
  readonly logger?: Logger;
  /** Measures how much more memory the process may take. It is called for each large call under load. Default: no limit. */
  readonly freeBytes?: (() => number) | undefined;
}

export interface ClientMemoryOptions {
  /** The size of the budget. It should be at least 16 times the longest request. */
  readonly bytes: number;
  /** How long a connection may hold memory without progress while others need it, milliseconds. Default 5 s. */
  readonly stallMs?: number;
}

export class Budget {
  readonly bytes: number;
  /** Calls that were refused, and answers that were dropped. */
  refusals = 0;
  /** Connections that were closed to free memory. */
  closedConnections = 0;
  readonly logger: Logger | undefined;
  readonly pace: IntakePace;
  readonly #freeBytes: () => number;
  readonly #stallMs: number;
  readonly #log: AbuseLog | undefined;
  readonly #used: AreaBytes = [0, 0, 0, 0, 0, 0];
  /** The sum of `#used`. */
  #total = 0;
  readonly #queues: readonly WaitQueue[];
  #waiters = 0;
  #isServing = false;
  #isLimiting = false;
  /** The connections whose memory returns only if their clients read or send. */
  readonly #holders = new Set<ConnectionMemory>();
  /** Oldest first. */
  readonly #surplus = new Set<ConnectionMemory>();
  /** Set while memory is short. */
  #sweep: NodeJS.Timeout | undefined;
  /** Whether anybody has lacked memory since the last sweep. */
  #wasShort = false;

  constructor(deps: ClientMemoryDeps, options: ClientMemoryOptions) {
    this.#freeBytes = deps.freeBytes ?? (() => Number.POSITIVE_INFINITY);
    this.bytes = options.bytes;
    this.logger = deps.logger;
    this.pace = new IntakePace(deps.logger);
    this.#stallMs = options.stallMs ?? STALL_MS;
    this.#log = deps.logger && new AbuseLog(deps.logger, 'closed the connection of a client for lack of memory');
    this.#queues = Object.values(Area).map(
      (area) => new WaitQueue(({ connection, bytes }) => this.#shortage(connection, area, bytes)),
    );
  }

  get usedBytes(): number {
    this.#measureAll();
    return this.#total;
  }

  /** The longest buffer that a connection may keep for its next write. */
  get writeBufferBytes(): number {
    return Math.min(WRITE_BUFFER_BYTES, (WRITE_BUFFERS_SHARE * this.bytes) / this.pace.connections);
  }

  /** Counts a new connection until its socket closes. */
  accept(socket: Duplex): ConnectionMemory {
    const fits =
      this.mayKeep(CONNECTION_BYTES, KeptUpTo.connections) && (!(socket instanceof TLSSocket) || this.#fitsTls());
    const connection = new ConnectionMemory(this, socket, !fits);
    if (connection.isSurplus) this.#tolerate(connection, socket);
    return connection;
  }

  /** Whether a standby may open a connection for a client. It may use the memory that `accept` leaves free. */
  mayDial(): boolean {
    return this.#fitsTls(0);
  }

  /** Counting the buffers of TLS would refuse clients that fit. So beyond their share, the process is measured. */
  #fitsTls(spareBytes = MOST[Area.requests] * this.bytes): boolean {
    const isInShare = this.pace.connections * TLS_BYTES < KeptUpTo.connections * this.bytes;
    return isInShare || this.#freeBytes() > spareBytes;
  }

  #tolerate(connection: ConnectionMemory, socket: Duplex): void {
    const close = (surplus: ConnectionMemory): void => {
      if (this.#surplus.delete(surplus)) this.#close(surplus, 'there are too many connections');
    };
    const timer = setTimeout(close, this.#stallMs, connection);
    socket.once('close', () => {
      clearTimeout(timer);
      this.#surplus.delete(connection);
    });
    this.#surplus.add(connection);
    if (this.#surplus.size > MAX_SURPLUS_CONNECTIONS) close(this.#surplus.values().next().value as ConnectionMemory);
  }

  mayKeep(bytes: number, upTo: number): boolean {
    const used = this.#used[Area.kept];
    return used + bytes <= upTo * this.bytes && (bytes <= SMALL_BYTES || this.#isFree(used, bytes));
  }

  /** Whether the bytes fit now. Unless `mayPass`, they do not while others wait for the area. */
  admits(connection: ConnectionMemory, area: Area, bytes: number, mayPass: boolean): boolean {
    let shortage = this.#shortage(connection, area, bytes);
    // A full reserve is no shortage yet: the call may use another area.
    if (area === Area.small) return shortage === null;
    if (shortage !== null && this.#sweep === undefined) {
      if (shortage === 'budget') this.#measureAll();
      else connection.refresh();
      shortage = this.#shortage(connection, area, bytes);
    }
    if (shortage === 'budget') this.#sweepSoon();
    const queue = this.#queue(area);
    return shortage === null && (mayPass || this.#waiters === 0 || !(queue.isBlocked || queue.has(connection)));
  }

  #shortage(connection: ConnectionMemory, area: Area, bytes: number): Shortage {
    // A frame that is longer than these limits must get its turn too, so the last one may exceed them.
    const checked = area === Area.unsent ? 0 : bytes;
    if (usedOf(connection.used, area) + checked > SHARE[area] * this.bytes) return 'share';
    return this.#fits(area, checked) || (area === Area.unsent && this.#fits(Area.answers, bytes)) ? null : 'budget';
  }

  #fits(area: Area, bytes: number): boolean {
    const used = usedOf(this.#used, area);
    const part = (used + bytes) / this.bytes;
    const isInLimits = part <= GUARANTEED[area] || (part <= MOST[area] && this.#total + bytes <= this.bytes);
    return isInLimits && this.#isFree(used, bytes);
  }

  /** Whether the process really has the memory to add `bytes` to an area that holds `used`. */
  #isFree(used: number, bytes: number): boolean {
    return used <= UNCHECKED * this.bytes || REAL_FACTOR * (used + bytes) <= this.#freeBytes();
  }

  /** Counts bytes, whether or not they fit. A negative number returns them. */
  add(connection: ConnectionMemory, area: Area, bytes: number): void {
    connection.used[area] += bytes;
    this.#used[area] += bytes;
    this.#total += bytes;
    if (bytes < 0 && this.#waiters > 0) this.#serveSoon();
  }

  /** Counts a refusal, and returns the error for it. */
  refusal(outcome: 'not-applied' | 'unknown' = 'not-applied'): RpcError {
    this.refusals += 1;
    return RpcError.from(outcome === 'unknown' ? DROPPED : MEMORY_REFUSAL);
  }

  // ---- waiting ----

  /** Returns a function that ends the wait without a grant. */
  enqueue(area: Area, waiter: Waiter): () => void {
    const queue = this.#queue(area);
    const counted: Waiter = {
      ...waiter,
      grant: () => {
        this.#waiters -= 1;
        waiter.grant();
      },
    };
    queue.add(counted);
    this.#waiters += 1;
    this.#sweepSoon(false);
    return () => {
      queue.delete(counted);
      this.#waiters -= 1;
      this.#serveSoon();
    };
  }

  #queue(area: Area): WaitQueue {
    return this.#queues[area] as WaitQueue;
  }

  /** Not at once: whoever returns memory may be about to move it to another area. */
  #serveSoon(): void {
    if (this.#isServing) return;
    this.#isServing = true;
    queueMicrotask(() => {
      this.#isServing = false;
      for (const queue of this.#queues) queue.serve();
    });
  }

  // ---- stalled connections ----

  setHolder(connection: ConnectionMemory, isHolder: boolean): void {
    if (isHolder) this.#holders.add(connection);
    else this.#holders.delete(connection);
  }

  /**
   * Small messages and forwarded data reach a connection without asking. If they alone exceed the budget, there is no
   * time to wait for a stall: the connections with the oldest progress are closed.
   */
  limitUnsent(): void {
    if (this.#used[Area.unsent] <= this.bytes || this.#isLimiting) return;
    this.#isLimiting = true;
    // TLS reports a write only after this turn, even if the kernel has taken it at once.
    setImmediate(() => {
      this.#isLimiting = false;
      this.#measureAll();
      if (this.#used[Area.unsent] > this.bytes) this.#closeOldest();
    });
  }

  #closeOldest(): void {
    for (const connection of [...this.#holders].sort((a, b) => a.progressMs - b.progressMs)) {
      if (this.#used[Area.unsent] <= MOST[Area.answers] * this.bytes) return;
      if (connection.unsentBytes > 0) this.#close(connection, 'unread answers fill the memory for clients');
    }
  }

  #sweepSoon(isShort = true): void {
    this.#wasShort ||= isShort;
    // If this process was blocked, progress may have arrived already: the sockets are served first.
    this.#sweep ??= setTimeout(
      () => setImmediate(() => this.#closeStalled()),
      this.#stallMs / SWEEPS_PER_STALL,
    ).unref();
  }

  #closeStalled(): void {
    const isShort = this.#wasShort || this.#queues.some(({ isBlocked }) => isBlocked);
    this.#sweep = undefined;
    this.#wasShort = false;
    this.#measureAll();
    if (isShort) this.#closeLargestStalled();
    if (this.#waiters > 0) this.#sweepSoon(false);
  }

  /** The kernel's buffers hide the progress of a slow reader. So those that are in nobody's way stay. */
  #closeLargestStalled(): void {
    const limitMs = performance.now() - this.#stallMs;
    const stalled = [...this.#holders].filter(({ progressMs }) => progressMs <= limitMs);
    let heldBytes = 0;
    for (const connection of stalled.sort((a, b) => a.heldBytes - b.heldBytes)) {
      heldBytes += connection.heldBytes;
      if (heldBytes <= STALLED * this.bytes) continue;
      this.#close(connection, `its socket has moved no data for ${this.#stallMs} ms, and others need its memory`);
    }
  }

  /** A socket does not report every byte that leaves it. */
  #measureAll(): void {
    for (const connection of this.#holders) connection.refresh();
  }

  #close(connection: ConnectionMemory, reason: string): void {
    this.closedConnections += 1;
    this.#log?.log(connection.client, reason);
    connection.destroy();
  }
}
