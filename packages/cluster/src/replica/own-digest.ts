/**
 * Computes this member's digest for a round of the `Comparison`. All members compute at the same entry, so none may take
 * long: a typed state is covered in parts, and a slow digest of the user's is suspended.
 */

import type { ClusterStateMachine } from '../state/cluster-state-machine.js';
import type { Digest } from '../state/comparison.js';
import type { ReplicaState } from '../state/contracts.js';
import { unloggedFields } from '../state/deployed-code.js';
import type { PartialDigest } from '../state/typed/digest.js';
import { hashOf } from '../state/values.js';
import type { ReplicaConfig } from './options.js';

const SUSPENDED_MS = 3_600_000;

type Method = 'digest' | 'serialize';

export class OwnDigest {
  /** The paths of the objects that the last digest of a typed state has left out, for their many fields. */
  skipped: readonly string[] = [];
  readonly #state: ClusterStateMachine;
  readonly #config: ReplicaConfig;
  /** Null unless the digest of a typed state lacks further parts. */
  #partial: PartialDigest | null = null;
  /** Null unless the last attempt has thrown. */
  #failure: string | null = null;
  /** Null unless a digest of the user's was too slow. */
  #suspendedAtMs: number | null = null;

  constructor(state: ClusterStateMachine, config: ReplicaConfig) {
    this.#state = state;
    this.#config = config;
  }

  /** The method of the user's state that is hashed; null if it has none, or must not be read. */
  get method(): Method | null {
    const { readable } = this.#state;
    return readable && methodOf(readable);
  }

  get needsPart(): boolean {
    return this.#partial !== null;
  }

  /** What the next `serialize()` will cost, although the state may have grown since the last round. */
  get saveMs(): number {
    return this.method === 'serialize' ? (this.#state.saves.last?.blockedMs ?? 0) : 0;
  }

  /** Null if this member computes digests, or its state has none. */
  whyMissing(): string | null {
    return this.#failure ?? this.#whySuspended();
  }

  /** Returns null if the digest needs further parts, or if this member has none for the round. */
  begin(): Digest | null {
    return this.#guarded(() => {
      const { typed, members, whyTooNew } = this.#state;
      if (typed === null) return this.#ofUsersMethod();
      // Until then, each member has its own `initial`.
      if (whyTooNew !== null) return null;
      // This member's own fields may not be published yet. Its digest is then compared with no other.
      const leftOut = new Set([...unloggedFields(members.list()), ...(typed.legacyFields?.unlogged ?? [])]);
      this.#partial = typed.beginDigest([...leftOut].sort());
      return this.#afterNextPart();
    });
  }

  /** Returns the digest after its last part. */
  addPart(): Digest | null {
    return this.#guarded(() => this.#afterNextPart());
  }

  /** To be called when objects of the state were replaced. */
  abandon(): void {
    this.#partial = null;
  }

  /** A faulty digest must not stop a member that works. */
  #guarded(compute: () => Digest | null): Digest | null {
    try {
      const digest = compute();
      if (digest !== null) this.#failure = null;
      return digest;
    } catch (error) {
      this.#partial = null;
      this.#failure = `${this.method}() has failed: ${String(error)}`;
      return null;
    }
  }

  #ofUsersMethod(): Digest | null {
    const { method } = this;
    if (method === null || this.#whySuspended() !== null) return null;
    const [beganMs, cpuBefore] = [performance.now(), process.cpuUsage()];
    const hash = hashOf(checkedContent((this.#state.readable as Record<Method, () => unknown>)[method]()));
    // The elapsed time alone would count a busy machine against the digest.
    const costMs = Math.min(performance.now() - beganMs, process.cpuUsage(cpuBefore).user / 1000);
    if (costMs > this.#maxPauseMs) this.#suspendedAtMs = performance.now();
    return { hash, isExact: method === 'digest', basis: JSON.stringify([this.#config.version, false]) };
  }

  #afterNextPart(): Digest | null {
    const partial = this.#partial;
    const hash = partial?.addPart();
    if (!partial || !hash) return null;
    this.#partial = null;
    this.skipped = partial.skipped;
    const { changedIndex, comparison } = this.#state;
    const { version } = this.#config;
    const basis = partial.basis(changedIndex > comparison.index);
    return { hash, isExact: true, basis: JSON.stringify([version, basis]), anyCode: { basis, version } };
  }

  /** A very short heartbeat does not make a short pause harmful. */
  get #maxPauseMs(): number {
    return Math.max(this.#config.heartbeatIntervalMs, this.#config.electionTimeoutMs / 10);
  }

  #whySuspended(): string | null {
    const wasSlow = this.#suspendedAtMs !== null && performance.now() - this.#suspendedAtMs < SUSPENDED_MS;
    if (!wasSlow && this.saveMs <= 2 * this.#maxPauseMs) return null;
    return `${this.method}() takes more than ${this.#maxPauseMs} ms; let apply maintain a value that digest() returns`;
  }
}

function methodOf(state: ReplicaState): Method | null {
  if (typeof state.digest === 'function') return 'digest';
  return 'commit' in state ? null : 'serialize';
}

function checkedContent(content: unknown): string | Uint8Array {
  if (content instanceof Promise) content.catch(() => undefined);
  if (typeof content === 'string' || content instanceof Uint8Array) return content;
  throw new TypeError('it must synchronously return a string or bytes');
}
