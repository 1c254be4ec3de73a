// The condition under which a write of a lock's holder, or of a leader, takes effect: the owner's key still exists. The
// cluster checks that in the transaction of the write, since the process may pause after any check of its own.
import type { Compare, Outcome, RequestOp } from '@understudy/protocol';
import { ClientError } from '../contracts/client-error.js';
import { compare, op } from '../kv/txn.js';
import { binaryText } from '../runtime/bytes.js';
import type { Tenure } from './tenure.js';

interface GuardDeps {
  readonly place: { readonly key: string; readonly createRevision: number };
  /** The key with the prefix of its keyspace. */
  readonly storedKey: Uint8Array;
  readonly tenure: Tenure;
  /** Aborted when the cluster that has the key is replaced. */
  readonly history: AbortSignal;
}

export class Guard {
  /** True once the cluster has confirmed that the owner itself has ended the hold. */
  isReleased = false;
  /** Set while a release waits for that confirmation. It never rejects. */
  releasing: Promise<void> | undefined = undefined;
  readonly history: AbortSignal;
  private readonly deps: GuardDeps;
  // the guarded writes that have no answer yet
  private readonly writes = new Set<Promise<unknown>>();
  private readonly releaseListeners: (() => void)[] = [];
  private ended: AbortSignal | undefined = undefined;
  private endedUnreleased: AbortSignal | undefined = undefined;

  constructor(deps: GuardDeps) {
    this.deps = deps;
    this.history = deps.history;
  }

  /** The same for all holds of one lock or election. */
  get queue(): string {
    const key = binaryText(this.deps.storedKey);
    return key.slice(0, key.lastIndexOf('/'));
  }

  /** False once the place may be lost, or was given up. */
  get isHeld(): boolean {
    return this.deps.tenure.isHeld;
  }

  /** Aborted when the place is lost or given up. */
  get endSignal(): AbortSignal {
    this.ended ??= this.signalAtEnd((abort) => abort());
    return this.ended;
  }

  /** Aborted when the place is lost, or is given up without the cluster's confirmation. */
  get unreleasedEndSignal(): AbortSignal {
    this.endedUnreleased ??= this.signalAtEnd((abort) => {
      if (this.releasing === undefined) abort();
      else void this.releasing.then(() => this.isReleased || abort());
    });
    return this.endedUnreleased;
  }

  get comparison(): Compare {
    return compare.createRevision(this.deps.storedKey, '=', this.deps.place.createRevision);
  }

  /** Reads what `comparison` compares. */
  get probe(): RequestOp {
    return op.get(this.deps.storedKey, { keysOnly: true });
  }

  /** Takes the create revision that `probe` has found. The place is lost if that is not its own. */
  confirm(createRevision: number | undefined): boolean {
    const { place, tenure } = this.deps;
    if (createRevision === place.createRevision) return true;
    tenure.lose(new ClientError('NOT_FOUND', `${place.key} is gone`, { outcome: 'not-applied' }));
    return false;
  }

  /** The error of a write for which the hold no longer stands. `outcome` is that of its earlier attempts. */
  refusal(outcome: Outcome): ClientError {
    return lostHoldError(this.deps.place.key, outcome, this.deps.tenure.signal.reason);
  }

  /** The release waits for this write, so that it does not overtake one that nobody awaits. */
  track(write: Promise<unknown>): void {
    const forget = (): void => void this.writes.delete(write);
    this.writes.add(write);
    write.then(forget, forget);
  }

  onRelease(listener: () => void): void {
    this.releaseListeners.push(listener);
  }

  /** `remove` gives the place up, and resolves with whether it was still there. @throws what `remove` throws */
  release(remove: () => Promise<boolean>): Promise<void> {
    const removed = this.writes.size === 0 ? remove() : Promise.allSettled(this.writes).then(remove);
    const end = (wasThere: boolean): void => {
      this.releasing = undefined;
      this.isReleased = wasThere && !this.history.aborted;
      if (this.isReleased) for (const listener of this.releaseListeners.splice(0)) listener();
    };
    this.releasing = removed.then(end, () => end(false));
    return removed.then(() => {});
  }

  private signalAtEnd(decide: (abort: () => void) => void): AbortSignal {
    const end = new AbortController();
    this.deps.tenure.onEnd(() => decide(() => end.abort(this.refusal('not-applied'))));
    return end.signal;
  }
}

export function lostHoldError(key: string, outcome: Outcome, cause: ClientError | undefined): ClientError {
  const consequence =
    outcome === 'unknown'
      ? 'but an earlier attempt of this write may have been applied while it was'
      : 'so this write was refused; a write that does not depend on it needs the option { unguarded: true }';
  const details = { outcome, lostHold: key, cause, clusterChange: cause?.clusterChange };
  return new ClientError('FAILED_PRECONDITION', `${key} is no longer held, ${consequence}`, details);
}
