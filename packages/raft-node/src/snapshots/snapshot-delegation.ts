/**
 * The leader's part when another member sends a learner its snapshot: it chooses the source and the index, and waits.
 * If the source fails or sends no report, the leader sends the snapshot itself. It waits for a source that is unreachable
 * for as long as that source has sent, since a new snapshot would need that long to get as far.
 */
import type { Message, ProgressStatus, RawNode } from '@understudy/raft-core';
import { hexId } from '../contracts/logger.js';
import { type DelegationStatus, encodeCancel, encodeRate, encodeRequest } from '../wire/delegation-messages.js';

export interface SnapshotDelegationDeps {
  readonly self: number;
  readonly raw: RawNode;
  /** Random in [0, 2^32): the number of the first request. */
  readonly run: number;
  readonly isLive: (id: number) => boolean;
  readonly isMember: (id: number) => boolean;
  /** The part of the rate that this learner may use. */
  readonly shareOf: (learner: number) => number;
  /** The rate that snapshots to all learners together may have now, bytes a second. */
  readonly rate: () => number;
  readonly send: (to: number, message: Uint8Array) => void;
}

export interface SourceLimits {
  /** A reachable source that sends no report for so long is abandoned. */
  readonly silenceTicks: number;
  /** The longest wait for an unreachable source. */
  readonly outageTicks: number;
}

export interface DelegatedStream {
  readonly source: number;
  stop(): void;
}

interface SourceRequest {
  readonly source: number;
  readonly learner: number;
  // liveTicks <= silentTicks <= ticks
  ticks: number;
  /** Ticks since the source's last report. */
  silentTicks: number;
  /** Those in a row in which the source was reachable. */
  liveTicks: number;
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
    private readonly limits: SourceLimits,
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
    this.#requests.set(id, { source, learner, ticks: 0, silentTicks: 0, liveTicks: 0, rate: 0, onProgress, done });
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
    request.liveTicks = 0;
    request.onProgress(sentBytes, totalBytes);
    if (state === 'sending') return;
    this.#requests.delete(id);
    request.done(
      state === 'finished' ? null : new Error(`its source, member ${hexId(from)}, did not send it: ${reason}`),
    );
  }

  tick(): void {
    const { isLive, isMember } = this.deps;
    const { outageTicks, silenceTicks } = this.limits;
    this.#pace();
    for (const [id, request] of this.#requests) {
      request.ticks++;
      request.silentTicks++;
      request.liveTicks = isLive(request.source) ? request.liveTicks + 1 : 0;
      const patience = isMember(request.source) ? Math.min(outageTicks, request.ticks - request.silentTicks) : 0;
      if (request.liveTicks > silenceTicks || request.silentTicks > Math.max(silenceTicks, patience))
        this.#abandon(id, request, 'has not reported on it for too long');
    }
  }

  /** The process of this member is gone. */
  sourceDead(source: number): void {
    for (const [id, request] of this.#requests) if (request.source === source) this.#abandon(id, request, 'has ended');
  }

  #abandon(id: number, { source, done }: SourceRequest, reason: string): void {
    this.#requests.delete(id);
    this.deps.send(source, encodeCancel(id));
    done(new Error(`its source, member ${hexId(source)}, ${reason}`));
  }

  /** The leader sets the rate of each source, since only the leader measures commits. The sources divide it. */
  #pace(): void {
    const { rate: totalRate, send, shareOf } = this.deps;
    let shares = 0;
    for (const { learner } of this.#requests.values()) shares += shareOf(learner);
    for (const [id, request] of this.#requests) {
      const rate = Math.floor((totalRate() * shareOf(request.learner)) / Math.max(1, shares));
      if (request.rate === rate) continue;
      request.rate = rate;
      send(request.source, encodeRate(id, rate));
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
