/**
 * The stream of Election.Observe: the present leader, then every proclamation and every change of leader, in order. It
 * follows the whole queue, so that the next leader is known as soon as the last one resigns.
 */
import type { Event, KeyValue, Watch, WatchBatch } from '@understudy/mvcc';
import { EventType } from '@understudy/mvcc';
import { etcdErrors, type LeaderRequest, type LeaderResponse, RangeRequest, RpcError } from '@understudy/protocol';
import type { Call, TypedStreamHandler } from '@understudy/rpc-server';
import type { Access } from '../auth/access.js';
import { OngoingRead } from '../auth/ongoing-read.js';
import { errorForReason } from '../member/errors.js';
import type { Member } from '../member/member.js';
import { prefixOf } from './lock-queue.js';

export interface LeaderObserverDeps {
  readonly member: Member;
  readonly sink: { send(message: LeaderResponse): boolean; end(error?: unknown): void };
  /** Throws if the caller may not read the queue, which is checked when the stream opens. */
  readonly permitted: (request: LeaderRequest) => void;
  readonly access: Access;
  readonly call: Call;
}

export class LeaderObserver implements TypedStreamHandler<LeaderRequest> {
  readonly #deps: LeaderObserverDeps;
  /** The entries of the queue by key, in latin-1. */
  readonly #queue = new Map<string, KeyValue>();
  #begun = false;
  #watch: Watch | null = null;
  /** The last revision that was sent; 0 for none. */
  #toldRevision = 0;
  #full = false;
  #closed = false;

  constructor(deps: LeaderObserverDeps) {
    this.#deps = deps;
  }

  onMessage(request: LeaderRequest): void {
    if (this.#begun) return;
    this.#begun = true;
    this.#deps.member.readBarrier({ raw: null, timeoutMs: undefined }).then(
      () => this.#begin(request),
      (error: unknown) => this.#end(error),
    );
  }

  onDrain(): void {
    this.#full = false;
    this.#watch?.resume();
  }

  onHalfClose(): void {
    // Nothing more to ask was expected.
  }

  onClose(): void {
    this.#closed = true;
    this.#watch?.cancel();
  }

  #begin(request: LeaderRequest): void {
    if (this.#closed) return;
    const { mvcc } = this.#deps.member.state;
    try {
      this.#deps.permitted(request);
      const range = prefixOf(request.name);
      const found = mvcc.range(RangeRequest.create(range));
      if (!found.ok) throw errorForReason(found.reason);
      for (const kv of found.kvs) this.#queue.set(keyText(kv), kv);
      const { access, call } = this.#deps;
      const reading = new OngoingRead({
        access,
        call,
        range,
        resume: () => this.#watch?.resume(),
        refuse: (error) => this.#end(error),
      });
      const opened = mvcc.watch(
        { ...range, startRevision: found.revision + 1, prevKv: false, noPut: false, noDelete: false },
        {
          events: (batch) => reading.permitted() && this.#events(batch),
          compacted: () => this.#end(RpcError.from(etcdErrors.compacted)),
        },
      );
      if (!opened.ok) throw errorForReason(opened.reason);
      this.#watch = opened.watch;
      this.#tell(found.revision);
    } catch (error) {
      this.#end(error);
    }
  }

  #events({ events }: WatchBatch): boolean {
    if (this.#full) return false;
    for (const [at, event] of events.entries()) {
      this.#apply(event);
      // Within a revision the queue is incomplete.
      const revision = event.kv.modRevision;
      if (events[at + 1]?.kv.modRevision !== revision) this.#tell(revision);
    }
    return true;
  }

  #apply({ type, kv }: Event): void {
    if (type === EventType.delete) this.#queue.delete(keyText(kv));
    else this.#queue.set(keyText(kv), kv);
  }

  #tell(revision: number): void {
    let first: KeyValue | undefined;
    for (const kv of this.#queue.values()) {
      if (first === undefined || kv.createRevision < first.createRevision) first = kv;
    }
    if (first === undefined || first.modRevision === this.#toldRevision || this.#closed) return;
    this.#toldRevision = first.modRevision;
    if (!this.#deps.sink.send({ header: this.#deps.member.header(revision), kv: first })) this.#full = true;
  }

  #end(error: unknown): void {
    if (this.#closed) return;
    this.#closed = true;
    this.#watch?.cancel();
    this.#deps.sink.end(error);
  }
}

function keyText({ key }: KeyValue): string {
  return Buffer.from(key).toString('latin1');
}
