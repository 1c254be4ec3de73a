/**
 * The queue for a lock or an election: keys under `name/`, one for each waiting lease, served in the order of their
 * create revisions. A waiting call continues when the view of its queue shows that its key is the first. Its key is deleted
 * when its caller disconnects. It gets its turn only while its key exists and its lease is valid.
 */
import {
  CompareResult,
  CompareTarget,
  DeleteRangeRequest,
  etcdErrors,
  type LeaseGrantRequest,
  type LeaseGrantResponse,
  type LeaseTimeToLiveRequest,
  type LeaseTimeToLiveResponse,
  PutRequest,
  RangeRequest,
  type ResponseHeader,
  RpcError,
  StatusCode,
  TxnRequest,
  type TxnResponse,
} from '@understudy/protocol';
import { runFirstStep } from '@understudy/protocol/internal';
import { type Call, startDeadline } from '@understudy/rpc-server';
import { withinDeadline } from '../dispatch/within-deadline.js';
import { isOwnStop } from '../member/errors.js';
import type { Member } from '../member/member.js';
import { keyOf, prefixOf } from './queue-front.js';
import { keepQueueUser, type QueueView, type QueueViews } from './queue-view.js';

/** The TTL of the lease that the server grants if the caller has none, as in etcd. */
const OWN_LEASE_SECONDS = 60;
/** How long a call waits for a new leader, and how often it checks for one. */
const ELECTION_WAIT_MS = 10_000;
const ELECTION_POLL_MS = 100;
const NO_BYTES = new Uint8Array(0);

/** The other services, which the queue uses like a client. */
export interface QueueDeps {
  readonly member: Member;
  readonly views: QueueViews;
  readonly txn: (request: TxnRequest, call: Call) => Promise<TxnResponse>;
  readonly grant: (request: LeaseGrantRequest, call: Call) => Promise<LeaseGrantResponse>;
  readonly timeToLive: (request: LeaseTimeToLiveRequest, call: Call) => Promise<LeaseTimeToLiveResponse>;
}

export interface QueueEntry {
  readonly key: Uint8Array;
  readonly lease: bigint;
  /** The create revision of the key: it gives the order, and is the fencing token. */
  readonly revision: number;
  /** The mod revision that this call gave the key. */
  readonly writtenAt: number;
  /** False if an earlier call with the same lease made the key. */
  readonly isNew: boolean;
}

export class LockQueue {
  readonly #deps: QueueDeps;

  constructor(deps: QueueDeps) {
    this.#deps = deps;
  }

  /**
   * Adds the lease to the queue, or finds its present place, whose key is then written again: an earlier call that
   * gives up after that leaves it alone.
   * @param value null to keep what is in the key
   */
  async join(name: Uint8Array, lease: bigint, value: Uint8Array | null, call: Call): Promise<QueueEntry> {
    keepQueueUser(call, name);
    const held = lease === 0n ? await this.#ownLease(call) : lease;
    // The write may be applied after the caller's deadline, and only its result tells whether it has created the key.
    const timeoutMs = call.timeoutMs === undefined ? undefined : call.timeoutMs + ELECTION_WAIT_MS;
    const written = this.#writeKey(name, held, value, { identity: call.identity, timeoutMs, raw: null });
    try {
      return await withinDeadline(written, call);
    } catch (error) {
      void this.#undoLateWrite(name, written, call);
      throw error;
    }
  }

  async #writeKey(name: Uint8Array, lease: bigint, value: Uint8Array | null, call: Call): Promise<QueueEntry> {
    const key = Buffer.concat([name, Buffer.from(`/${lease.toString(16)}`)]);
    const put = PutRequest.create({ key, value: value ?? NO_BYTES, lease, prevKv: true });
    const putAgain = PutRequest.create({ key, ignoreValue: true, ignoreLease: true, prevKv: true });
    const answer = await this.#deps.txn(
      TxnRequest.create({
        compare: value === null ? [createRevisionIs(key, 0)] : [],
        success: [{ requestPut: put }],
        // The permission to read the keys before its own is checked here, once, together with everything else, also if
        // this branch does not run.
        failure: [{ requestPut: putAgain }, { requestRange: RangeRequest.create({ ...prefixOf(name), limit: 1 }) }],
      }),
      call,
    );
    const writtenAt = answer.header?.revision ?? 0;
    const found = answer.responses[0]?.responsePut?.prevKv;
    return { key, lease, revision: found?.createRevision ?? writtenAt, writtenAt, isNew: found === undefined };
  }

  /** A key that the write has not created stays, since the caller may have repeated its call. Never rejects. */
  async #undoLateWrite(name: Uint8Array, written: Promise<QueueEntry>, call: Call): Promise<void> {
    const place = await written.catch(() => null);
    if (place?.isNew !== true) return;
    const view = this.#deps.views.open(name);
    await this.#giveUp(view, place, call);
    view.close();
  }

  /** Waits for this entry's turn. If that never comes, the caller leaves the queue, since it no longer waits. */
  async turn(name: Uint8Array, place: QueueEntry, call: Call): Promise<ResponseHeader> {
    const view = this.#deps.views.open(name);
    try {
      // One batch of the log may let thousands join.
      await runFirstStep(call, () => this.#wait(view, place, call));
      const timeoutMs = Math.min(call.timeoutMs ?? ELECTION_WAIT_MS, ELECTION_WAIT_MS);
      return await throughElections(() => this.#recheck(place, call), timeoutMs, call.signal);
    } catch (error) {
      await this.#giveUp(view, place, call);
      throw error;
    } finally {
      view.close();
    }
  }

  /**
   * Deletes the key, unless another call with the same lease needs it. A later call has written the key again. An
   * earlier one may have been told that it is the owner, but only if no other key comes first. Never rejects.
   */
  async #giveUp(view: QueueView, { key, revision, writtenAt, isNew }: QueueEntry, call: Call): Promise<void> {
    const { txn, member } = this.#deps;
    const { EQUAL, GREATER } = CompareResult;
    const { CREATE, MOD } = CompareTarget;
    const deletion = [{ requestDeleteRange: DeleteRangeRequest.create({ key }) }];
    const ifUnchanged = (success: TxnRequest['success']): Promise<TxnResponse> => {
      const compare = [{ key, rangeEnd: NO_BYTES, result: EQUAL, target: MOD, modRevision: writtenAt }];
      const propose = () => txn(TxnRequest.create({ compare, success }), this.#provenNow(call));
      // One deletion or one lost connection may end thousands of waits at once.
      return throughElections(async () => await runFirstStep(call, propose), ELECTION_WAIT_MS);
    };
    try {
      if (isNew) return void (await ifUnchanged(deletion));
      // One key that still comes first spares every member a walk over the queue.
      const { first } = view.head;
      if (first !== undefined && first.createRevision < revision) {
        const compare = [createRevisionIs(keyOf(first), first.createRevision)];
        const answer = await ifUnchanged([{ requestTxn: TxnRequest.create({ compare, success: deletion }) }]);
        if (!answer.succeeded || answer.responses[0]?.responseTxn?.succeeded === true) return;
      }
      const isFirst = { ...prefixOf(view.name), result: GREATER, target: CREATE, createRevision: revision - 1 };
      await ifUnchanged([{ requestTxn: TxnRequest.create({ compare: [isFirst], failure: deletion }) }]);
    } catch (error) {
      member.logger.warn({ err: error }, 'a place in the queue of a lock stays until its lease expires');
    }
  }

  /** Deletes the key, if it is still the one of this place. */
  async leave(place: Pick<QueueEntry, 'key' | 'revision'>, call: Call): Promise<TxnResponse> {
    const success = [{ requestDeleteRange: DeleteRangeRequest.create({ key: place.key }) }];
    const request = TxnRequest.create({ compare: [createRevisionIs(place.key, place.revision)], success });
    return this.#deps.txn(request, { ...named(call), raw: null, timeoutMs: undefined });
  }

  /** Others wait for this deletion, so it is also done if the caller's token has expired while it waited. */
  #provenNow({ identity }: Call): Call {
    const { revision } = this.#deps.member.state.mvcc.auth;
    return { raw: null, timeoutMs: undefined, identity: identity == null ? identity : { ...identity, revision } };
  }

  async #ownLease(call: Call): Promise<bigint> {
    const { id } = await this.#deps.grant({ id: 0n, ttl: OWN_LEASE_SECONDS }, { ...named(call), raw: null });
    return id;
  }

  async #wait(view: QueueView, place: QueueEntry, call: Call): Promise<void> {
    const deadline = call.timeoutMs === undefined ? Number.POSITIVE_INFINITY : performance.now() + call.timeoutMs;
    for (;;) {
      if (!this.#exists(place)) throw sessionExpired();
      view.throwIfFailed();
      // The view may be behind, but no key can join ahead of this one.
      if (view.head.first?.createRevision === place.revision) return;
      await this.#change(view, place, call.signal, deadline - performance.now());
    }
  }

  /** Resolves when the entry comes first or is deleted, or when there is reason to look again. */
  #change(view: QueueView, place: QueueEntry, signal: AbortSignal | undefined, leftMs: number): Promise<void> {
    return new Promise((resolve, reject) => {
      const { mvcc } = this.#deps.member.state;
      const settle = (error: RpcError | null): void => {
        clearTimeout(timer);
        signal?.removeEventListener('abort', cancelled);
        stopWaiting();
        if (opened.ok) opened.watch.cancel();
        if (error === null) resolve();
        else reject(error);
      };
      const cancelled = (): void => settle(new RpcError(StatusCode.CANCELLED, 'context canceled'));
      const timer = startDeadline(leftMs, () => settle(timedOut()));
      const again = (): true => {
        settle(null);
        return true;
      };
      const stopWaiting = view.onTurn(place.revision, again);
      const opened = mvcc.watch(
        { key: place.key, rangeEnd: NO_BYTES, startRevision: 0, prevKv: false, noPut: true, noDelete: false },
        { events: again, compacted: again },
      );
      if (signal?.aborted === true) cancelled();
      else signal?.addEventListener('abort', cancelled);
    });
  }

  /** Before a turn is granted, a quorum confirms the key, and the leader's clock the lease. */
  async #recheck(place: QueueEntry, call: Call): Promise<ResponseHeader> {
    const { member, timeToLive } = this.#deps;
    const left = await timeToLive({ id: place.lease, keys: false }, { raw: null, timeoutMs: call.timeoutMs });
    await member.readBarrier(call);
    if (!this.#exists(place) || left.ttl < 0) throw sessionExpired();
    if (call.signal?.aborted === true) throw new RpcError(StatusCode.CANCELLED, 'context canceled');
    return member.header();
  }

  #exists({ key, revision }: QueueEntry): boolean {
    const found = this.#deps.member.state.mvcc.range(RangeRequest.create({ key, keysOnly: true }));
    return found.ok && found.kvs[0]?.createRevision === revision;
  }
}

/** A change of leader must not cost a place in the queue, nor keep one: temporary failures are retried. */
async function throughElections<T>(attempt: () => Promise<T>, timeoutMs: number, signal?: AbortSignal): Promise<T> {
  const until = performance.now() + timeoutMs;
  for (;;) {
    try {
      return await attempt();
    } catch (error) {
      const again = error instanceof RpcError && error.retryable && !isOwnStop(error);
      if (!again || signal?.aborted === true || performance.now() >= until) throw error;
      await new Promise((resolve) => setTimeout(resolve, ELECTION_POLL_MS));
    }
  }
}

/** Proposes a value in a place that is still held; false if it is not. */
export async function proclaimIn(
  { txn }: Pick<QueueDeps, 'txn'>,
  place: Pick<QueueEntry, 'key' | 'revision' | 'lease'>,
  value: Uint8Array,
  call: Call,
): Promise<TxnResponse> {
  const { key, revision, lease } = place;
  const success = [{ requestPut: PutRequest.create({ key, value, lease }) }];
  return txn(TxnRequest.create({ compare: [createRevisionIs(key, revision)], success }), { ...named(call), raw: null });
}

function createRevisionIs(key: Uint8Array, createRevision: number): TxnRequest['compare'][number] {
  return { result: CompareResult.EQUAL, target: CompareTarget.CREATE, key, rangeEnd: NO_BYTES, createRevision };
}

/** The same caller for another call; a signal is only created if it is used. */
function named(call: Call): Pick<Call, 'identity' | 'timeoutMs'> {
  return { identity: call.identity, timeoutMs: call.timeoutMs };
}

function sessionExpired(): RpcError {
  return new RpcError(StatusCode.UNKNOWN, 'mutex: session is expired', { outcome: 'not-applied' });
}

function timedOut(): RpcError {
  return RpcError.from(etcdErrors.deadlineExceeded);
}
