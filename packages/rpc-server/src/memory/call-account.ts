/** What one call holds of the memory budget. Its handler sees it as `CallMemory`; the rest is for the transport. */
import {
  ElectionService,
  etcdErrors,
  HealthService,
  LeaseService,
  LockService,
  type MethodDescriptor,
  RpcError,
  StatusCode,
} from '@understudy/protocol';
import type { CallMemory } from '../calls/call-memory.js';
import { Area, KeptUpTo, LARGEST_ANSWER, SHARE } from './areas.js';
import type { ConnectionMemory } from './connection-memory.js';
import { CALL_BYTES, SMALL_BYTES } from './costs.js';

/** What is set aside while a piece of a long answer is made. A piece may be one large value, in base64. */
const PIECE_BYTES = 2 * 1024 * 1024;
const { leaseKeepAlive } = LeaseService.methods;
const { check } = HealthService.methods;
const { lock } = LockService.methods;
const { campaign } = ElectionService.methods;

type OwnArea = Exclude<Area, typeof Area.small | typeof Area.paused>;

export class CallAccount implements CallMemory {
  readonly connection: ConnectionMemory;
  // What the call holds, by purpose and area.
  #smallRequest = 0;
  #request = 0;
  #smallAnswer = 0;
  #answer = 0;
  #piece = 0;
  #kept = 0;
  #queued = 0;
  /** The call may wait for hours, so its request must not use the memory of those that would end the wait. */
  #keepsRequest = false;
  /** Each ends a wait with an error. */
  #waits: Set<() => void> | null = null;
  #isAbandoned = false;
  #isReleased = false;

  constructor(connection: ConnectionMemory) {
    this.connection = connection;
  }

  /** Counts the call itself, and `bytes` of its headers. Returns false if it must be refused. */
  open(method: MethodDescriptor | undefined, bytes = 0): boolean {
    const { connection } = this;
    if (method === leaseKeepAlive || method === check) return this.#keep(CALL_BYTES + bytes, KeptUpTo.renewals);
    if (connection.isSurplus || connection.isFull) return false;
    this.#keepsRequest = method === lock || method === campaign;
    const isStream = method !== undefined && method.kind !== 'unary';
    return isStream ? this.keep(CALL_BYTES + bytes) : this.holdRequest(CALL_BYTES + bytes);
  }

  /** The error for a call that does not fit. */
  refusal(): RpcError {
    return this.connection.budget.refusal();
  }

  // ---- the request ----

  /**
   * Returns false if the budget is busy. No request counts more than a connection may hold, so each is served if it is
   * alone. With `mayPass`, it goes ahead of the requests that wait.
   */
  holdRequest(wanted: number, mayPass = false): boolean {
    if (wanted === 0) return true;
    if (this.#keepsRequest) return this.keep(wanted);
    if (this.#isReleased) return false;
    const { connection } = this;
    const { budget } = connection;
    if (this.#takeSmall(wanted)) {
      this.#smallRequest += wanted;
      return true;
    }
    const bytes = Math.min(wanted, Math.floor(SHARE[Area.requests] * budget.bytes) - this.#request);
    if (!budget.admits(connection, Area.requests, bytes, mayPass || wanted <= SMALL_BYTES)) return false;
    this.#add(Area.requests, bytes);
    return true;
  }

  /**
   * Takes what a request needs once it is decoded. It has arrived, so it goes ahead of those that wait.
   * @throws RpcError if the budget is busy, or if the request can never fit
   */
  holdDecoded(bytes: number): void {
    this.#checkSize(bytes, 'the decoded request', 'send fewer operations at a time');
    if (!this.holdRequest(bytes, true)) throw this.refusal();
  }

  /** Waits where `holdRequest` has failed. Rejects if the call ends first. */
  waitForRequest(wanted: number): Promise<void> {
    const most = Math.floor(SHARE[Area.requests] * this.connection.budget.bytes);
    return this.#wait(Area.requests, Math.max(0, Math.min(wanted, most - this.#request)));
  }

  /** Returns all that `holdRequest` and `waitForRequest` have taken. */
  dropRequest(): void {
    if (this.#request > 0) this.#add(Area.requests, -this.#request);
    if (this.#smallRequest > 0) this.connection.budget.add(this.connection, Area.small, -this.#smallRequest);
    this.#smallRequest = 0;
  }

  // ---- the answer ----

  get maxBytes(): number {
    return Math.floor(LARGEST_ANSWER * this.connection.budget.bytes);
  }

  /** What the call holds for answers and events. */
  get answerBytes(): number {
    return this.#smallAnswer + this.#answer;
  }

  take(bytes: number): boolean {
    const { connection } = this;
    if (this.#isAbandoned || this.#answer + bytes > this.maxBytes) return false;
    if (bytes === 0 || (!connection.isFull && this.#takeSmall(bytes))) this.#smallAnswer += bytes;
    else if (connection.budget.admits(connection, Area.answers, bytes, false)) this.#add(Area.answers, bytes);
    else return false;
    return true;
  }

  async wait(bytes: number): Promise<void> {
    this.#checkSize(bytes);
    if (!this.take(bytes)) await this.#wait(Area.answers, bytes);
  }

  give(bytes: number): void {
    const large = Math.min(bytes, this.#answer);
    const small = Math.min(bytes - large, this.#smallAnswer);
    if (large > 0) this.#add(Area.answers, -large);
    if (small > 0) this.connection.budget.add(this.connection, Area.small, -small);
    this.#smallAnswer -= small;
  }

  /** Counts a message that is in memory already, as far as the handler has not. Returns the bytes that it has added. */
  cover(bytes: number): number {
    const missing = this.#isReleased ? 0 : Math.max(0, bytes - this.answerBytes);
    if (missing > 0) this.#add(Area.answers, missing);
    return missing;
  }

  /**
   * Like `cover`, for the answer of a unary call. A small one, and one that the handler has counted, is never dropped.
   * @throws RpcError if the budget is exceeded already, so that the answer must be dropped
   */
  coverAnswer(bytes: number, isReadOnly: () => boolean): void {
    if (bytes <= SMALL_BYTES) return;
    const { connection } = this;
    const isCounted = this.answerBytes > 0;
    if (!isCounted && !connection.budget.admits(connection, Area.answers, 0, true)) {
      throw connection.budget.refusal(isReadOnly() ? 'not-applied' : 'unknown');
    }
    this.cover(bytes);
  }

  /**
   * Sets memory aside for the next piece of a long answer, or for a whole frame. The call may go on holding its answer,
   * since this memory depends only on clients that read. Rejects if the call ends first, or the frame can never fit.
   */
  async awaitPiece(bytes = Math.min(PIECE_BYTES, this.maxBytes)): Promise<void> {
    const { connection } = this;
    this.#checkSize(bytes);
    if (!this.#isAbandoned && connection.budget.admits(connection, Area.unsent, bytes, false)) {
      this.#add(Area.unsent, bytes);
    } else await this.#wait(Area.unsent, bytes);
  }

  /** The piece is about to be handed to the connection, which counts it from then on. */
  dropPiece(): void {
    if (this.#piece > 0) this.#add(Area.unsent, -this.#piece);
  }

  keep(bytes: number): boolean {
    if (bytes > 0) return this.#keep(bytes, KeptUpTo.calls);
    this.#add(Area.kept, Math.max(bytes, -this.#kept));
    return true;
  }

  queue(bytes: number): void {
    if (this.#isReleased || bytes === 0) return;
    this.#queued += bytes;
    this.connection.queue(bytes);
  }

  // ---- the end ----

  /** The caller is gone: nothing waits any more. The handler may still run, so its memory stays counted. */
  abandon(): void {
    this.#isAbandoned = true;
    if (this.#waits !== null) for (const end of this.#waits) end();
  }

  /** Returns everything. */
  release(): void {
    this.abandon();
    this.queue(-this.#queued);
    this.#isReleased = true;
    this.dropRequest();
    this.dropPiece();
    this.give(this.answerBytes);
    if (this.#kept > 0) this.#add(Area.kept, -this.#kept);
  }

  #checkSize(bytes: number, subject = 'the answer', remedy = 'ask for it in parts'): void {
    if (bytes <= this.maxBytes) return;
    const text = `understudy: ${subject} would take ${bytes} bytes, and one call may hold ${this.maxBytes}; ${remedy}`;
    this.connection.budget.refusals += 1;
    throw new RpcError(StatusCode.RESOURCE_EXHAUSTED, text, { outcome: 'not-applied' });
  }

  #keep(bytes: number, upTo: number): boolean {
    const { connection } = this;
    const isOwnShare = connection.used[Area.kept] + bytes <= SHARE[Area.kept] * connection.budget.bytes;
    const fits = connection.budget.mayKeep(bytes, upTo) && (isOwnShare || upTo === KeptUpTo.renewals);
    if (this.#isReleased || !fits) return false;
    this.#add(Area.kept, bytes);
    return true;
  }

  #takeSmall(bytes: number): boolean {
    const { connection } = this;
    if (this.#smallRequest + this.#smallAnswer + bytes > SMALL_BYTES) return false;
    if (!connection.budget.admits(connection, Area.small, bytes, true)) return false;
    connection.budget.add(connection, Area.small, bytes);
    return true;
  }

  #add(area: OwnArea, bytes: number): void {
    if (area === Area.requests) this.#request += bytes;
    else if (area === Area.answers) this.#answer += bytes;
    else if (area === Area.unsent) this.#piece += bytes;
    else this.#kept += bytes;
    this.connection.budget.add(this.connection, area, bytes);
  }

  #wait(area: OwnArea, bytes: number): Promise<void> {
    const ended = (): RpcError => RpcError.from({ ...etcdErrors.canceled, outcome: 'not-applied' });
    if (this.#isAbandoned) return Promise.reject(ended());
    const { connection } = this;
    this.#waits ??= new Set();
    const waits = this.#waits;
    return new Promise((resolve, reject) => {
      const end = (): void => {
        waits.delete(end);
        leave();
        reject(ended());
      };
      const grant = (): void => {
        waits.delete(end);
        this.#add(area, bytes);
        resolve();
      };
      const leave = connection.budget.enqueue(area, { connection, bytes, grant });
      waits.add(end);
    });
  }
}
