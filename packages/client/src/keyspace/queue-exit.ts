// How an entry gives up its place: on request, after its callback, or when its client is closed. It never removes the key
// under a running callback by itself, and never a key that a later entry has taken over.
import { atMost } from '@understudy/waiting';
import { ClientError } from '../contracts/client-error.js';
import type { Bytes } from '../kv/key-range.js';
import { compare, op, type TxnSpec } from '../kv/txn.js';
import { type LockLease, LockLeases, RELEASE_MS } from '../leases/lock-leases.js';
import { sleepInBackground } from '../runtime/timers.js';
import type { Guard } from './guard.js';
import type { KeyTurn } from './key-turn.js';
import type { Keys } from './keys.js';
import type { Tenure } from './tenure.js';

/** An aborted wait ends after this time at the latest, also if the cluster cannot be reached to leave the queue. */
export const LEAVE_MS = 500;
const DELETE_AGAIN_MS = 500;

/** Every step of an entry may be repeated: a second time it changes nothing. No other lock guards it. */
export const QUEUE_WRITE = { retry: 'at-least-once', unguarded: true } as const;

interface QueueExitDeps {
  readonly keyspace: Keys;
  readonly place: {
    readonly key: string;
    /** 0 if it is not known. */
    readonly createRevision: number;
    readonly mayHaveKey: boolean;
  };
  /** The key with the prefix of its keyspace. */
  readonly storedKey: Uint8Array;
  /** An entry has either a lease of its own, or a turn at the key of its caller's lease. */
  readonly ownLease: LockLease | undefined;
  readonly turn: KeyTurn | undefined;
  readonly tenure: Tenure;
  readonly guard: Guard;
}

export class QueueExit {
  private readonly deps: QueueExitDeps;
  private readonly leases: LockLeases;
  // settles when the callback has ended and its lock is released
  private inUse: Promise<void> | undefined = undefined;
  // set while the entry leaves, and once it has left
  private left: Promise<void> | undefined = undefined;

  constructor(deps: QueueExitDeps) {
    this.deps = deps;
    this.leases = LockLeases.of(deps.keyspace.lease);
    deps.tenure.onEnd(() => {
      if (this.leases.closed.aborted) this.leases.releaseAtClose(() => this.inUse ?? this.remove());
      // The next caller may resume a place that is lost, since its handle need not ever be released.
      else if (this.inUse === undefined && this.left === undefined && !this.isJoining) deps.turn?.pass();
    });
  }

  private get isJoining(): boolean {
    return this.deps.place.mayHaveKey && this.deps.place.createRevision === 0;
  }

  /** Leaves when `work` has settled. A slow release continues in the background. */
  async after<T>(work: () => T): Promise<Awaited<T>> {
    let done = (): void => {};
    this.inUse = new Promise((resolve) => {
      done = resolve;
    });
    try {
      return await work();
    } finally {
      await atMost(RELEASE_MS, this.leave());
      done();
    }
  }

  /** Calls share one attempt, unless that has failed. */
  leave(): Promise<void> {
    const { tenure, guard } = this.deps;
    this.left ??= (tenure.wasLost ? this.removeLost() : guard.release(() => this.remove())).catch((error: unknown) => {
      this.left = undefined;
      throw error;
    });
    tenure.end();
    return this.left;
  }

  /** Resolves with whether the cluster has confirmed that the place, or without a callback its lease, was still there. */
  private async remove(): Promise<boolean> {
    const { ownLease } = this.deps;
    try {
      // In another cluster, the id of the lease may be that of another.
      if (ownLease === undefined || ownLease.history.aborted || this.hasOutlivedClient) return await this.deleteKey();
      if (this.inUse === undefined) return await this.leases.revoke(ownLease).then(() => true);
      // A callback's work is freed only if the key was still there, which a revocation does not tell.
      const deleted = this.deleteKey();
      this.leases.retire(ownLease, deleted);
      return await deleted;
    } catch (error) {
      // The lease has already ended.
      if (!(error instanceof ClientError) || error.code !== 'NOT_FOUND') throw error;
      return false;
    }
  }

  private get hasOutlivedClient(): boolean {
    return this.inUse !== undefined && this.leases.closed.aborted;
  }

  // The key of a lost place may still exist, as in a recovered cluster. Its lease id may be another's there, so that is
  // not revoked. After any other loss the cluster is probably unreachable, and not worth a long wait.
  private removeLost(): Promise<void> {
    const deleted = this.deleteKey().then(
      () => {},
      () => {},
    );
    const reason: ClientError = this.deps.tenure.signal.reason;
    return reason.clusterChange === undefined ? atMost(LEAVE_MS, deleted) : deleted;
  }

  private async deleteKey(): Promise<boolean> {
    const { place, turn } = this.deps;
    try {
      const isDeleted = place.mayHaveKey && turn?.takeIfFree() !== false && (await this.sendDeletion());
      turn?.pass();
      return isDeleted;
    } catch (error) {
      // The caller's lease may never end, and until then the key would block the queue.
      if (turn !== undefined && (error as ClientError).retryable) {
        void sleepInBackground(DELETE_AGAIN_MS).then(() => void this.deleteKey().catch(() => {}));
      } else turn?.pass();
      throw error;
    }
  }

  private async sendDeletion(): Promise<boolean> {
    const { keyspace, place, storedKey } = this.deps;
    if (this.hasOutlivedClient) {
      await this.leases.sendAfterClose(deletion(storedKey, place.createRevision));
      return false;
    }
    // A client that is closing sends only one more request.
    if (this.isJoining && this.leases.closed.aborted) {
      return (await keyspace.delete(place.key, { unguarded: true })).deleted > 0;
    }
    const createRevision = place.createRevision || (await this.findRevision());
    return (await keyspace.txn(deletion(place.key, createRevision), QUEUE_WRITE)).succeeded;
  }

  // The branch that deletes nothing makes this a write, which the log puts behind a request to join that is in flight.
  private async findRevision(): Promise<number> {
    const { key } = this.deps.place;
    const [found] = (await this.deps.keyspace.txn({ ...deletion(key, 0), failure: [op.get(key)] }, QUEUE_WRITE))
      .responses;
    return found?.type === 'range' ? (found.result.kvs[0]?.createRevision ?? 0) : 0;
  }
}

/** If it arrives late, it does no harm to a later key of the same name. */
function deletion(key: Bytes, createRevision: number): TxnSpec {
  return { compare: [compare.createRevision(key, '=', createRevision)], success: [op.delete(key)] };
}
