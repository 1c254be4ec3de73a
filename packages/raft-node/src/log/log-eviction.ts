/**
 * Tells the log which entries need not stay in memory: those that were applied a tick ago, and on a leader also stored by
 * every member. An entry that stays for seconds reaches the old generation of the heap, and its buffer is then freed only
 * by a full collection.
 */
import type { RawNode } from '@understudy/raft-core';
import type { RaftLog } from '../contracts/raft-log.js';

export class LogEviction {
  #evicted = 0;
  #appliedAtLastTick = 0;

  constructor(
    private readonly log: Pick<RaftLog, 'evictThrough'>,
    private readonly raw: Pick<RawNode, 'status'>,
  ) {}

  tick(applied: number): void {
    let index = this.#appliedAtLastTick;
    this.#appliedAtLastTick = applied;
    if (index === this.#evicted) return;
    for (const { match } of this.raw.status().progress) index = Math.min(index, match);
    this.#evicted = index;
    this.log.evictThrough?.(index);
  }
}
