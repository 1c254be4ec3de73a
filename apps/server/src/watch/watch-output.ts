/**
 * Sends the answers of one watch stream in order, no faster than the client takes them. It accepts events only while
 * nothing waits, and only with memory from the process's budget. Refused events stay in the state's history.
 */
import type { LongRevision, WatchBatch } from '@understudy/mvcc';
import type { RpcError, WatchResponse } from '@understudy/protocol';
import { runStep, runTask } from '@understudy/protocol/internal';
import { type Call, type Streamable, toRpcError } from '@understudy/rpc-server';
import type { Member } from '../member/member.js';
import { LongEvents, PIECE_BYTES } from './long-events.js';
import { answerOf, type WatchAnswers, type WatchId } from './watch-answers.js';
import { memoryOf } from './watch-fragments.js';

/** An answer in the backlog, without its events. Only a client that sends requests without reading has many there. */
const ANSWER_BYTES = 300;

export interface WatchOutputDeps {
  readonly member: Member;
  readonly call: Call;
  readonly answers: WatchAnswers;
  /** Returns false if the connection's buffer is full. */
  readonly send: (message: Streamable<WatchResponse>) => boolean;
  /** Events that were refused may be offered again. */
  readonly onReady: () => void;
  readonly onFailure: (error: RpcError) => void;
}

interface LongAnswer {
  readonly id: WatchId;
  readonly list: LongEvents;
  readonly fragments: boolean;
}

export class WatchOutput {
  readonly #deps: WatchOutputDeps;
  /** The connection's buffer is full: nothing is sent until it drains. */
  #isFull = false;
  /** The answer that is being read and sent, and how it continues after a drain. */
  #long: LongAnswer | null = null;
  #continueLong: (() => void) | null = null;
  /** What waits behind a full buffer or a long answer; it begins at `#head`. */
  #backlog: (WatchResponse | LongAnswer | null)[] = [];
  #head = 0;
  /** The memory of the batch that is being sent. */
  #heldBytes = 0;
  /** The memory that was awaited for the next batch. */
  #reservedBytes = 0;
  #awaitsMemory = false;
  #isClosed = false;

  constructor(deps: WatchOutputDeps) {
    this.#deps = deps;
  }

  /** Everything was passed to the connection. */
  get isEmpty(): boolean {
    return this.#long === null && this.#backlog.length === 0;
  }

  get isReady(): boolean {
    return !this.#isFull && !this.#awaitsMemory && this.isEmpty;
  }

  /** For an answer without events, which is never refused. */
  send(answer: WatchResponse): void {
    this.#enqueue(answer);
  }

  /** After false, `onReady` follows. */
  offer(id: WatchId, batch: WatchBatch, fragments: boolean): boolean {
    if (!this.isReady || !this.#takeMemory(batch)) return false;
    const { member, answers } = this.#deps;
    member.metrics.counts.watchEvents += batch.events.length;
    for (const answer of answers.to(id, batch, fragments)) this.#enqueue(answer);
    if (!this.#isFull) this.#giveHeld();
    return true;
  }

  /** Like `offer`. The watches of a stream get the same revision together, since finding it again takes long. */
  offerLong(id: WatchId, revision: LongRevision, fragments: boolean): boolean {
    if (!this.isReady && this.#long?.list.revision !== revision.revision) return false;
    this.dropReserve();
    this.#enqueue({ id, list: new LongEvents(this.#deps.member, revision), fragments });
    return true;
  }

  /** To be called when a watch ends, since the memory may have been awaited for it. */
  dropReserve(): void {
    if (this.#reservedBytes > 0) this.#deps.call.memory?.give(this.#reservedBytes);
    this.#reservedBytes = 0;
  }

  onDrain(): void {
    if (!this.#isFull) return;
    this.#isFull = false;
    if (this.#long === null) this.#sendBacklog();
    else this.#continueLong?.();
  }

  close(): void {
    this.#isClosed = true;
    this.#long?.list.close();
    this.#continueLong?.();
    for (let waiting = this.#dequeue(); waiting !== null; waiting = this.#dequeue()) {
      if ('list' in waiting) waiting.list.close();
    }
  }

  #takeMemory(batch: WatchBatch): boolean {
    const { memory } = this.#deps.call;
    if (memory === undefined) return true;
    const bytes = Math.min(memoryOf(batch), memory.maxBytes);
    if (bytes <= this.#reservedBytes || memory.take(bytes - this.#reservedBytes)) {
      this.#heldBytes = Math.max(bytes, this.#reservedBytes);
      this.#reservedBytes = 0;
      return true;
    }
    this.dropReserve();
    this.#awaitsMemory = true;
    memory.wait(bytes).then(
      () => {
        this.#awaitsMemory = false;
        this.#reservedBytes = bytes;
        if (this.isReady) this.#deps.onReady();
      },
      (error: unknown) => this.#deps.onFailure(toRpcError(error)),
    );
    return false;
  }

  #giveHeld(): void {
    if (this.#heldBytes > 0) this.#deps.call.memory?.give(this.#heldBytes);
    this.#heldBytes = 0;
  }

  #enqueue(answer: WatchResponse | LongAnswer): void {
    if (!this.#isFull && this.isEmpty) {
      this.#sendNow(answer);
      return;
    }
    this.#backlog.push(answer);
    if ('events' in answer) this.#deps.member.metrics.counts.pendingEvents += answer.events.length;
    this.#deps.call.memory?.queue(ANSWER_BYTES);
  }

  #dequeue(): WatchResponse | LongAnswer | null {
    const answer = this.#backlog[this.#head] ?? null;
    if (answer === null) return null;
    this.#backlog[this.#head++] = null;
    this.#deps.call.memory?.queue(-ANSWER_BYTES);
    if (this.#head === this.#backlog.length) [this.#backlog, this.#head] = [[], 0];
    if ('events' in answer) this.#deps.member.metrics.counts.pendingEvents -= answer.events.length;
    return answer;
  }

  #sendBacklog(): void {
    while (!this.#isFull && this.#long === null) {
      const answer = this.#dequeue();
      if (answer === null) break;
      this.#sendNow(answer);
    }
    if (this.#isFull || !this.isEmpty) return;
    this.#giveHeld();
    if (this.isReady) this.#deps.onReady();
  }

  #sendNow(answer: WatchResponse | LongAnswer): void {
    if ('events' in answer) {
      this.#isFull = !this.#deps.send(answer);
      return;
    }
    this.#long = answer;
    this.#sendLong(answer).then(
      () => {
        answer.list.close();
        this.#long = null;
        if (!this.#isClosed) this.#sendBacklog();
      },
      (error: unknown) => this.#deps.onFailure(toRpcError(error)),
    );
  }

  async #sendLong({ id, list, fragments }: LongAnswer): Promise<void> {
    const { member, call } = this.#deps;
    let left = await runTask(call, list.prepare());
    if (left === 0) return;
    // A piece may end with the largest event, and is encoded.
    const bytes = Math.min(2 * (PIECE_BYTES + 2 * member.config.maxRequestBytes), call.memory?.maxBytes ?? 0);
    await call.memory?.wait(bytes);
    member.metrics.counts.watchEvents += left;
    const header = member.header(list.revision);
    if (!fragments) await this.#sendAndDrain({ ...answerOf(header, id, [], false), events: list });
    while (fragments && left > 0 && !this.#isClosed) {
      const events = await runStep(call, () => list.next() ?? []);
      left -= events.length;
      if (events.length > 0) await this.#sendAndDrain(answerOf(header, id, events, left > 0));
    }
    call.memory?.give(bytes);
  }

  async #sendAndDrain(answer: Streamable<WatchResponse>): Promise<void> {
    if (this.#isClosed || this.#deps.send(answer)) return;
    this.#isFull = true;
    await new Promise<void>((resolve) => {
      this.#continueLong = resolve;
      if (this.#isClosed) resolve();
    });
  }
}
