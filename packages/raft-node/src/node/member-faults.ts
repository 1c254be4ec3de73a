/**
 * Members that answer heartbeats but cannot do their work. A host reports the fault of its own member as a number, which
 * goes to the leader with each answer to a heartbeat. The leader also sees by itself that a member acknowledges no
 * entries, or falls behind. Neither changes what a vote or an acknowledgement counts for.
 */

import { type Message, type RawNode, StateType } from '@understudy/raft-core';
import type { CommitLag } from './commit-lag.js';

interface Behind {
  readonly match: number;
  readonly ticks: number;
}

export class MemberFaults {
  /** The fault of this member; 0 for none. */
  own = 0;
  // From the last answer of each peer to a heartbeat.
  readonly #reported = new Map<number, number>();
  // The members that answer and lack entries, and for how long their match has not moved.
  #behind: ReadonlyMap<number, Behind> = new Map();

  constructor(
    private readonly self: number,
    private readonly raw: RawNode,
    readonly lag: CommitLag,
    private readonly onFaultEnded: (peer: number) => void,
  ) {}

  /** An answer to a heartbeat has no use for `rejectHint`, so a leader that knows nothing of faults ignores it. */
  stamp(heartbeatResponse: Message): void {
    heartbeatResponse.rejectHint = this.own;
  }

  read({ from, rejectHint }: Message): void {
    if (rejectHint !== 0) this.#reported.set(from, rejectHint);
    else if (this.#reported.delete(from)) this.onFaultEnded(from);
  }

  of(id: number): number {
    return id === this.self ? this.own : (this.#reported.get(id) ?? 0);
  }

  unacknowledgedTicks(id: number): number {
    return this.#behind.get(id)?.ticks ?? 0;
  }

  tick(isLive: (id: number) => boolean): void {
    if (this.raw.state !== StateType.Leader && this.#behind.size === 0) return;
    const status = this.raw.status();
    if (status.state === StateType.Leader) this.lag.tick(status, isLive);
    const { progress, lastIndex } = status;
    const behind = new Map<number, Behind>();
    for (const { id, match, state } of progress) {
      if (match >= lastIndex || state === 'snapshot' || !isLive(id)) continue;
      const before = this.#behind.get(id);
      behind.set(id, { match, ticks: before?.match === match ? before.ticks + 1 : 0 });
    }
    this.#behind = behind;
  }

  /** Deletes the reports of peers that left the configuration. */
  retain(ids: ReadonlySet<number>): void {
    for (const id of this.#reported.keys()) if (!ids.has(id)) this.#reported.delete(id);
  }
}
