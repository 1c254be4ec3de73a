/**
 * The stream of Election.Observe: the present leader, then every proclamation and every change of leader, in order. It
 * goes through the heads of the view of its queue, and reads each value when it sends it.
 */
import { etcdErrors, type LeaderRequest, type LeaderResponse, RpcError } from '@understudy/protocol';
import { runFirstStep } from '@understudy/protocol/internal';
import type { Call, TypedStreamHandler } from '@understudy/rpc-server';
import type { Access } from '../auth/access.js';
import { OngoingRead } from '../auth/ongoing-read.js';
import type { Member } from '../member/member.js';
import { type Place, prefixOf } from './queue-front.js';
import { keepQueueUser, type QueueView, type QueueViews } from './queue-view.js';

/** So many unsent heads stay in memory for an observer. One that is further behind continues from history. */
const MAX_UNSENT = { whileSending: 16_384, whileWaiting: 256 };

export interface LeaderObserverDeps {
  readonly member: Member;
  readonly views: QueueViews;
  readonly sink: { send(message: LeaderResponse): boolean; end(error?: unknown): void };
  /** Throws if the caller may not read the queue, which is checked when the stream opens. */
  readonly permitted: (request: LeaderRequest) => void;
  readonly access: Access;
  readonly call: Call;
}

export class LeaderObserver implements TypedStreamHandler<LeaderRequest> {
  readonly #deps: LeaderObserverDeps;
  #begun = false;
  #full = false;
  #closed = false;
  /** Ends the present wait of `#observe`. */
  #wake = (): void => {};

  constructor(deps: LeaderObserverDeps) {
    this.#deps = deps;
  }

  onMessage(request: LeaderRequest): void {
    if (this.#begun) return;
    this.#begun = true;
    this.#observe(request).catch((error: unknown) => this.#end(error));
  }

  onDrain(): void {
    this.#full = false;
    this.#wake();
  }

  onHalfClose(): void {
    // Nothing more to ask was expected.
  }

  onClose(): void {
    this.#closed = true;
    this.#wake();
  }

  async #observe(request: LeaderRequest): Promise<void> {
    const { member, views, access, call } = this.#deps;
    const { name } = request;
    keepQueueUser(call, name);
    await member.readBarrier({ raw: null, timeoutMs: undefined });
    if (this.#closed) return;
    this.#deps.permitted(request);
    const reading = new OngoingRead({
      access,
      call,
      range: prefixOf(name),
      resume: () => this.#wake(),
      refuse: (error) => this.#end(error),
    });
    let revision = member.state.mvcc.revision;
    revision = await this.#tellFrom(views.open(name), revision, reading, true);
    while (!this.#closed) {
      if (this.#maySend(reading))
        revision = await this.#tellFrom(views.openAt(name, revision), revision, reading, false);
      else await this.#woken();
    }
  }

  /** Sends the heads from revision `from` on, and closes the view. Returns the revision to continue at, if it falls behind. */
  async #tellFrom(view: QueueView, from: number, reading: OngoingRead, isFirst: boolean): Promise<number> {
    const stopListening = view.onHead(() => this.#wake());
    try {
      let head = isFirst ? await view.headSince(from) : view.head;
      let isTold = false;
      while (!this.#closed) {
        view.throwIfFailed();
        if (isTold && head.next !== null) {
          head = head.next;
          isTold = false;
          if (head.followsGap) throw RpcError.from(etcdErrors.compacted);
        }
        const { first, index } = head;
        const revision = Math.max(from, head.revision);
        const maySend = !isTold && this.#maySend(reading);
        if (view.head.index - index > (maySend ? MAX_UNSENT.whileSending : MAX_UNSENT.whileWaiting)) return revision;
        if (maySend) isTold = await runFirstStep(this.#deps.call, () => this.#tell(view, first, revision, reading));
        else await this.#woken();
      }
      return from;
    } finally {
      stopListening();
      view.close();
    }
  }

  #maySend(reading: OngoingRead): boolean {
    return !this.#closed && !this.#full && reading.permitted();
  }

  /** False if nothing may be sent now. */
  #tell(view: QueueView, first: Place | undefined, revision: number, reading: OngoingRead): boolean {
    if (!this.#maySend(reading)) return false;
    if (first === undefined) return true;
    const kv = view.read(first, revision);
    if (kv === null) throw RpcError.from(etcdErrors.compacted);
    if (!this.#deps.sink.send({ header: this.#deps.member.header(revision), kv })) this.#full = true;
    return true;
  }

  #woken(): Promise<void> {
    return new Promise((resolve) => {
      this.#wake = resolve;
      if (this.#closed) resolve();
    });
  }

  #end(error: unknown): void {
    if (this.#closed) return;
    this.onClose();
    this.#deps.sink.end(error);
  }
}
