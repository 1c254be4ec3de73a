/**
 * Follows who is first in the queue of one name, for all calls of a member that wait there or observe it. It reads the front
 * of the queue in steps, and keeps it up to date with one watch. So a change of the queue costs constant time on average,
 * however many calls use the view. A view may be behind the state, but each head was true at its revision.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { isDamagedRecord, type KeyValue, type Mvcc, type Watch, type WatchBatch } from '@understudy/mvcc';
import { RangeRequest, RpcError } from '@understudy/protocol';
import { MEMORY_REFUSAL, runTask, type Task } from '@understudy/protocol/internal';
import type { Call } from '@understudy/rpc-server';
import { errorForReason } from '../member/errors.js';
import { type FrontMemory, keyOf, type Place, prefixOf, type QueueFront, readFront } from './queue-front.js';

/** More events than this would take too long for one turn. The front is read again in their place, in steps. */
const MAX_EVENTS = 4096;
/** A corrupt record is read again after this time, since the member repairs it. */
const REREAD_MS = 50;
/** How often `headSince` checks a view that is behind: a watch that catches up without an event gives no sign. */
const CATCH_UP_POLL_MS = 2;
const USER_BYTES = 2000;
/** The key, the view, their watches and the check of permissions each copy the name. */
const NAME_COPIES = 10;

/** The state of the first entry from one revision on. The heads of a view make a list, in which each observer has its position. */
export interface Head {
  readonly revision: number;
  /** Undefined if the queue is empty, or not read yet. */
  readonly first: Place | undefined;
  /** Counts the heads before this one. */
  readonly index: number;
  /** There may have been other heads between the previous one and this one. */
  readonly followsGap: boolean;
  next: Head | null;
}

interface ViewDeps {
  /** A snapshot replaces `mvcc`, and moves the watches to the new one. */
  readonly state: { readonly mvcc: Mvcc };
  readonly memory: FrontMemory;
}

/** Counts a call that waits in a queue or observes it, and that may have a view of its own. Throws an RpcError if it does not fit. */
export function keepQueueUser({ memory }: Pick<Call, 'memory'>, name: Uint8Array): void {
  if (memory?.keep(USER_BYTES + NAME_COPIES * name.length) === false) throw RpcError.from(MEMORY_REFUSAL);
}

/** The views of a member. A view exists while a call uses it. */
export class QueueViews {
  readonly #deps: ViewDeps;
  readonly #byName = new Map<string, QueueView>();

  constructor(deps: ViewDeps) {
    this.#deps = deps;
  }

  /** Close the view once for each call of this. */
  open(name: Uint8Array): QueueView {
    const text = Buffer.from(name).toString('latin1');
    const shared = this.#byName.get(text);
    if (shared !== undefined) return shared.share();
    const view = new QueueView(this.#deps, name, 0, () => this.#byName.delete(text));
    this.#byName.set(text, view);
    return view;
  }

  /** A view for one caller, whose first head is that of an earlier revision. */
  openAt(name: Uint8Array, revision: number): QueueView {
    return new QueueView(this.#deps, name, revision, () => {});
  }
}

export class QueueView {
  readonly name: Uint8Array;
  /** The newest head. */
  head: Head = { revision: 0, first: undefined, index: 0, followsGap: false, next: null };
  readonly #deps: ViewDeps;
  readonly #onEnd: () => void;
  /** Waiters by the create revision of their key. */
  readonly #waiters = new Map<number, Set<() => void>>();
  readonly #observers = new Set<() => void>();
  #users = 1;
  #isEnded = false;
  #failure: { readonly error: unknown } | null = null;
  /** Null while the front is read. */
  #watch: Watch | null = null;
  #front: QueueFront | null = null;
  /** `head` is known to be true up to this revision. */
  #revision = 0;
  /** Settles when the front is read. */
  #reading: Promise<void>;
  #poll: Promise<void> | null = null;

  /** `revision` is 0 for the present one. */
  constructor(deps: ViewDeps, name: Uint8Array, revision: number, onEnd: () => void) {
    this.#deps = deps;
    // The name of a request may be part of a larger buffer.
    this.name = Uint8Array.from(name);
    this.#onEnd = onEnd;
    this.#reading = this.#follow(revision);
  }

  share(): this {
    this.#users += 1;
    return this;
  }

  close(): void {
    this.#users -= 1;
    if (this.#users === 0) this.#end();
  }

  throwIfFailed(): void {
    if (this.#failure !== null) throw this.#failure.error;
  }

  /** Calls `wake` when a key with this create revision comes first, or when the view fails. Returns what stops that. */
  onTurn(createRevision: number, wake: () => void): () => void {
    const waiters = this.#waiters.get(createRevision) ?? new Set();
    this.#waiters.set(createRevision, waiters.add(wake));
    return () => {
      if (waiters.delete(wake) && waiters.size === 0) this.#waiters.delete(createRevision);
    };
  }

  /** Calls `wake` after each new head, and when the view fails. It must not use the state. Returns what stops that. */
  onHead(wake: () => void): () => void {
    this.#observers.add(wake);
    return () => this.#observers.delete(wake);
  }

  /** The head at `revision`, which must be the present one; or a later head, if the view has skipped that revision. */
  async headSince(revision: number): Promise<Head> {
    let { head } = this;
    while (!this.#isEnded && Math.max(this.#revision, this.#watch?.progress() ?? 0) < revision) {
      await (this.#watch === null ? this.#reading : this.#nextPoll());
    }
    this.throwIfFailed();
    while (head.next !== null && (head.next.revision <= revision || head.next.followsGap)) head = head.next;
    return head;
  }

  /** The key and value that `place` had at `revision`. Null if they have changed since, and that revision is compacted. */
  read(place: Place, revision: number): KeyValue | null {
    const { mvcc } = this.#deps.state;
    const found = mvcc.range(
      RangeRequest.create({ key: keyOf(place), revision: Math.max(revision, mvcc.compactedRevision) }),
    );
    const kv = found.ok ? found.kvs[0] : undefined;
    return kv?.modRevision === place.modRevision ? kv : null;
  }

  #nextPoll(): Promise<void> {
    this.#poll ??= sleep(CATCH_UP_POLL_MS).then(() => {
      this.#poll = null;
    });
    return this.#poll;
  }

  /** Reads the front as of `revision`, or of the present if that is 0 or cannot be read, and watches from there. Never rejects. */
  async #follow(revision: number): Promise<void> {
    this.#watch?.cancel();
    this.#watch = null;
    this.#front?.release();
    // The caller may be a sink, which runs while the state sends its events.
    await Promise.resolve();
    for (let from = revision; !this.#isEnded; from = 0) {
      try {
        if (await runTask({}, this.#begin(from))) return;
      } catch (error) {
        if (isDamagedRecord(error)) await sleep(REREAD_MS);
        else this.#fail(error);
      }
    }
  }

  /** False if the front cannot be read at that revision. */
  *#begin(wanted: number): Task<boolean> {
    const { state, memory } = this.#deps;
    const { mvcc } = state;
    const revision = wanted > 0 ? wanted : mvcc.revision;
    const front = yield* readFront(mvcc, this.name, revision, memory, () => this.#isEnded || state.mvcc !== mvcc);
    if (this.#isEnded) front?.release();
    if (front === null || this.#isEnded) return false;
    this.#front = front;
    const opened = mvcc.watch(
      { ...prefixOf(this.name), startRevision: revision + 1, prevKv: false, noPut: false, noDelete: false },
      {
        events: (batch) => this.#apply(front, batch),
        long: (long) => {
          this.#followAgain(long.revision);
          return false;
        },
        compacted: () => this.#followAgain(0),
      },
    );
    if (!opened.ok) throw errorForReason(opened.reason);
    this.#watch = opened.watch;
    this.#publish(front.first, revision, wanted === 0);
    return true;
  }

  #apply(front: QueueFront, { events, revision: last }: WatchBatch): true {
    for (let start = 0, end = 0; start < events.length; start = end) {
      const revision = events[start]?.kv.modRevision ?? last;
      while (end <= MAX_EVENTS && events[end]?.kv.modRevision === revision) end++;
      if (end <= MAX_EVENTS) front.apply(events.slice(start, end));
      if (end > MAX_EVENTS || front.isUsedUp) {
        this.#followAgain(revision);
        return true;
      }
      this.#publish(front.first, revision, false);
    }
    this.#revision = last;
    return true;
  }

  #followAgain(revision: number): void {
    this.#reading = this.#follow(revision);
  }

  #publish(first: Place | undefined, revision: number, followsGap: boolean): void {
    this.#revision = revision;
    const { head } = this;
    const isSame = first?.key === head.first?.key && first?.modRevision === head.first?.modRevision;
    if (isSame && !followsGap) return;
    this.head = { revision, first, index: head.index + 1, followsGap, next: null };
    head.next = this.head;
    for (const wake of this.#waiters.get(first?.createRevision ?? 0) ?? []) wake();
    for (const wake of this.#observers) wake();
  }

  #fail(error: unknown): void {
    this.#failure = { error };
    this.#end();
    for (const waiters of this.#waiters.values()) for (const wake of waiters) wake();
    for (const wake of this.#observers) wake();
  }

  #end(): void {
    if (this.#isEnded) return;
    this.#isEnded = true;
    this.#watch?.cancel();
    this.#front?.release();
    this.#onEnd();
  }
}
