/** The last ten minutes of this member: its clients' requests, their durations, and its lag. */

import { repeat } from '@understudy/cluster/internal/machine';
import type { MemberSample } from '@understudy/protocol';
import type { Member } from '../../member/member.js';

const STEP_MS = 2000;
export const SAMPLES_KEPT = 300;
/** How late a sample may be taken. */
const CHECK_INTERVAL_MS = 100;

export class Sampler {
  readonly #member: Member;
  readonly #samples: MemberSample[] = [];
  #step = stepOfNow();
  #takenAtMs = performance.now();
  #totals: Member['metrics']['operations']['totals'];

  constructor(member: Member) {
    this.#member = member;
    this.#totals = { ...member.metrics.operations.totals };
    repeat(member, Math.max(CHECK_INTERVAL_MS, member.config.heartbeatIntervalMs), () => {
      if (stepOfNow() !== this.#step) this.#take();
    });
  }

  /** Oldest first. */
  after(timeMs: number): MemberSample[] {
    return this.#samples.filter((sample) => sample.timeMs > timeMs);
  }

  #take(): void {
    const nowMs = performance.now();
    const before = this.#totals;
    const totals = { ...this.#member.metrics.operations.totals };
    const writes = totals.writes - before.writes;
    const reads = totals.reads - before.reads;
    this.#step = stepOfNow();
    const timeMs = this.#step * STEP_MS;
    // The clock was set back.
    while ((this.#samples.at(-1)?.timeMs ?? 0) >= timeMs && this.#samples.length > 0) this.#samples.pop();
    this.#samples.push({
      timeMs,
      spanMs: Math.max(1, Math.round(nowMs - this.#takenAtMs)),
      writes,
      reads,
      writeUs: meanUs(totals.writeMs - before.writeMs, writes),
      readUs: meanUs(totals.readMs - before.readMs, reads),
      lag: this.#lag(),
    });
    if (this.#samples.length > SAMPLES_KEPT) this.#samples.shift();
    this.#totals = totals;
    this.#takenAtMs = nowMs;
  }

  #lag(): number {
    const { node } = this.#member;
    const { peers, lastIndex, applied } = node.status();
    const lags = node.isLeader
      ? peers.filter(({ recentActive }) => recentActive).map(({ lag }) => lag)
      : [lastIndex - applied];
    return Math.max(0, ...lags);
  }
}

function stepOfNow(): number {
  return Math.floor(Date.now() / STEP_MS);
}

function meanUs(sumMs: number, count: number): number {
  return count === 0 ? 0 : Math.round((1000 * sumMs) / count);
}
