/**
 * The leader's part when another member sends a learner its snapshot: it chooses the source and the index, and waits.
 * If the source fails or sends no report, the leader sends the snapshot itself.
 */
import type { Message, ProgressStatus, RawNode } from '@understudy/raft-core';
import { type DelegationStatus, encodeCancel, encodeRate, encodeRequest } from '../wire/delegation-messages.js';

export interface SnapshotDelegationDeps {
  readonly self: number;
  readonly raw: RawNode;
  /** Random in [0, 2^32): the number of the first request. */
  readonly run: number;
  readonly isLive: (id: number) => boolean;
  /** The rate that snapshots to all learners together may have now, bytes a second. */
  readonly rate: () => number;
  readonly send: (to: number, message: Uint8Array) => void;
}

export interface DelegatedStream {
  readonly source: number;
  stop(): void;
}

interface SourceRequest {
  readonly source: number;
  silentTicks: number;
  /** The rate that was last sent to it; 0: none yet. */
  rate: number;
  readonly onProgress: (sentBytes: number, totalBytes: number) => void;
  readonly done: (error: Error | null) => void;
}

export class SnapshotDelegation {
  #nextId: number;
  readonly #requests = new Map<number, SourceRequest>();

  constructor(
    private readonly deps: SnapshotDelegationDeps,
    /** A source that sends no report for so long is abandoned. */
    private readonly silenceTicks: number,
  ) {
    this.#nextId = deps.run + 1;
  }

  /** Null if no member could do it. `done` is called once, later, unless it is stopped before. */
  ask(
    message: Message,
    onProgress: (sentBytes: number, totalBytes: number) => void,
    done: (error: Error | null) => void,
  ): DelegatedStream | null {
    const index = message.snapshot?.index ?? 0;
    const source = this.#source(index);
    if (source === 0) return null;
    const { session, term, to: learner } = message;
    const id = this.#nextId++;
    this.#requests.set(id, { source, silentTicks: 0, rate: 0, onProgress, done });
    this.deps.send(source, encodeRequest({ id, term, session, learner, index }));
    this.#pace();
    const stop = () => {
      if (this.#requests.delete(id)) this.deps.send(source, encodeCancel(id));
    };
    return { source, stop };
  }

  onStatus(from: number, { id, reason, sentBytes, state, totalBytes }: DelegationStatus): void {
    const request = this.#requests.get(id);
    if (request === undefined || request.source !== from) return;
    request.silentTicks = 0;
    request.onProgress(sentBytes, totalBytes);
    if (state === 'sending') return;
    this.#requests.delete(id);
    request.done(state === 'finished' ? null : new Error(`member ${from} did not send it: ${reason}`));
  }

  tick(): void {
    this.#pace();
    for (const [id, request] of this.#requests) {
      if (++request.silentTicks <= this.silenceTicks) continue;
      this.#requests.delete(id);
      this.deps.send(request.source, encodeCancel(id));
      request.done(new Error(`member ${request.source} has not reported on it for too long`));
    }
  }

  /** The leader sets the rate of each source, since only the leader measures commits: each gets an equal part. */
  #pace(): void {
    const rate = Math.floor(this.deps.rate() / Math.max(1, this.#requests.size));
    for (const [id, request] of this.#requests) {
      if (request.rate === rate) continue;
      request.rate = rate;
      this.deps.send(request.source, encodeRate(id, rate));
    }
  }

  /** The voter with the highest match among those that are in sync; 0 for none. */
  #source(index: number): number {
    const { isLive, raw, self } = this.deps;
    const busy = new Set([...this.#requests.values()].map(({ source }) => source));
    let best: ProgressStatus | null = null;
    for (const peer of raw.status().progress) {
      if (peer.id === self || peer.isLearner || peer.recovering || peer.state !== 'replicate') continue;
      if (peer.match < index || busy.has(peer.id) || !isLive(peer.id)) continue;
      if (best === null || peer.match > best.match) best = peer;
    }
    return best === null ? 0 : best.id;
  }
}
