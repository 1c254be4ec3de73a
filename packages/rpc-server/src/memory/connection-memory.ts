/** What one connection holds of the memory budget, and when its client last did something to return it. */
import { errorMonitor } from 'node:events';
import type { Duplex } from 'node:stream';
import { TLSSocket } from 'node:tls';
import { addressOf } from '../calls/abuse-log.js';
import { writeQueueOf } from '../node/private-fields.js';
import { Area, type AreaBytes, SHARE } from './areas.js';
import type { Budget } from './budget.js';
import { CONNECTION_BYTES } from './costs.js';
import { shortenWrites } from './short-writes.js';

export class ConnectionMemory {
  readonly budget: Budget;
  /** The connection is beyond the limit of connections. It gets only probes and lease renewals, and is closed soon. */
  readonly isSurplus: boolean;
  /** Includes what its calls hold, which may outlast it. Only the budget changes it. */
  readonly used: AreaBytes = [0, 0, 0, 0, 0, 0];
  /** The bytes that wait in the socket and before it, as last measured. */
  unsentBytes = 0;
  /** When the connection began to hold bytes, or last moved some, by `performance.now()`. */
  progressMs = 0;
  readonly #socket: Duplex;
  /** The bytes that wait before the socket. */
  #queuedBytes = 0;
  /** Messages that have memory, and have not arrived completely. */
  #arriving = 0;
  /** The part of a write that the kernel had not taken when it was last measured. */
  #writingBytes = 0;
  #isHolder = false;
  #isClosed = false;

  constructor(budget: Budget, socket: Duplex, isSurplus: boolean) {
    this.budget = budget;
    this.isSurplus = isSurplus;
    this.#socket = socket;
    if (!isSurplus) budget.add(this, Area.kept, CONNECTION_BYTES);
    budget.pace.add(socket);
    if (socket instanceof TLSSocket)
      shortenWrites(
        socket,
        () => budget.writeBufferBytes,
        () => this.progressed(),
      );
    if (socket.destroyed) this.#close();
    const left = (): void => budget.pace.left();
    socket.on('end', left).on(errorMonitor, left);
    socket.on('drain', () => this.refresh()).on('close', () => this.#close());
  }

  get client(): string {
    return addressOf(this.#socket);
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** Whether so much is unread that new calls are refused. */
  get isFull(): boolean {
    return this.unsentBytes > SHARE[Area.answers] * this.budget.bytes;
  }

  /** What returns to the budget only if the client reads or sends, or if the connection is closed. */
  get heldBytes(): number {
    return this.used.reduce((sum, bytes) => sum + bytes, 0) - this.used[Area.kept];
  }

  /** Counts bytes that wait before the socket. A negative number takes them off. */
  queue(bytes: number): void {
    this.#queuedBytes += bytes;
    this.measure();
  }

  /** To be called after a write to the socket. */
  measure(): void {
    if (this.refresh() > 0) this.budget.limitUnsent();
  }

  /** Returns the change of `unsentBytes`. */
  refresh(): number {
    const change = (this.#isClosed ? 0 : this.#socket.writableLength + this.#queuedBytes) - this.unsentBytes;
    if (change === 0 && this.unsentBytes === 0) return 0;
    const writingBytes = writeQueueOf(this.#socket, this.budget.logger);
    // A socket reports the end of a short write to nobody, so those bytes may have left long ago.
    const wasShort = change > 0 && this.unsentBytes < this.#socket.writableHighWaterMark;
    if (change < 0 || writingBytes < this.#writingBytes || wasShort) this.progressed();
    this.#writingBytes = writingBytes;
    this.unsentBytes += change;
    this.budget.add(this, Area.unsent, change);
    this.#updateHolder();
    return change;
  }

  /** A message begins to arrive (1), or has arrived or is given up (-1). */
  arriving(change: 1 | -1): void {
    this.#arriving += change;
    this.#updateHolder();
  }

  progressed(): void {
    this.progressMs = performance.now();
  }

  destroy(): void {
    this.#close();
    this.#socket.destroy();
  }

  #updateHolder(): void {
    const isHolder = !this.#isClosed && (this.unsentBytes > 0 || this.#arriving > 0);
    if (isHolder === this.#isHolder) return;
    this.#isHolder = isHolder;
    this.budget.setHolder(this, isHolder);
    if (isHolder) this.progressed();
  }

  #close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    if (!this.isSurplus) this.budget.add(this, Area.kept, -CONNECTION_BYTES);
    this.refresh();
    this.#updateHolder();
  }
}
