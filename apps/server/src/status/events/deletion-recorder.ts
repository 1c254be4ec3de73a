/**
 * Records the requests that delete many keys. Every member notes them as it applies them, and the leader writes those
 * that the ring lacks. So the event does not depend on the member that got the call, nor on a client that waits for it,
 * and it survives a change of leader. No request waits for its event.
 */

import { repeat } from '@understudy/cluster/internal/machine';
import { formatId } from '@understudy/cluster/internal/tables';
import { commands, type Deletion, type DeletionRecord, keptDeletions } from '@understudy/state-machine';
import type { Member } from '../../member/member.js';
import { cut, MAX_NAME } from './event-recorder.js';

/** The shortest time between two entries, however often clients delete. */
const PAUSE_MS = 500;
/** At this number, those that the ring would not keep are dropped. */
const MAX_WAITING = 1000;

export class DeletionRecorder {
  readonly stop: () => void;
  readonly #member: Member;
  readonly #name: string;
  #waiting: DeletionRecord[] = [];
  /** Infinite during a proposal. */
  #writeAtMs = 0;

  constructor(member: Member) {
    this.#member = member;
    this.#name = cut(member.config.name || formatId(member.id), MAX_NAME);
    member.state.on('deletion', (deletion) => this.#note(deletion));
    this.stop = repeat(member, Math.max(PAUSE_MS / 2, member.config.heartbeatIntervalMs), () => void this.#write());
  }

  #note(deletion: Deletion): void {
    const member = this.#member;
    if (!member.supports(commands.recordDeletions)) return;
    const user = cut(deletion.user, MAX_NAME);
    this.#waiting.push({ ...deletion, user, timeMs: Date.now(), term: member.node.term, member: this.#name });
    if (this.#waiting.length >= MAX_WAITING) this.#waiting = keptDeletions(this.#waiting);
    // After the turn, which is applying entries.
    if (this.#mayWrite) queueMicrotask(() => void this.#write());
  }

  get #mayWrite(): boolean {
    return this.#member.node.isLeader && performance.now() >= this.#writeAtMs;
  }

  async #write(): Promise<void> {
    const member = this.#member;
    const { lastDeletionRevision } = member.state.ladder.events;
    this.#waiting = this.#waiting.filter(({ revision }) => revision > lastDeletionRevision);
    if (this.#waiting.length === 0 || !this.#mayWrite) return;
    const deletions = oldestWithin(keptDeletions(this.#waiting), member.config.maxRequestBytes);
    this.#writeAtMs = Number.POSITIVE_INFINITY;
    try {
      await member.propose(
        commands.recordDeletions,
        { deletions },
        { timeoutMs: undefined, leaderTerm: member.node.term },
      );
      // The ring forgets old events, so an audit needs the log. Its readers may have no permission for the keys.
      for (const { user, count, revision } of deletions)
        member.logger.info({ code: 'audit', user, count, revision }, 'many keys were deleted');
    } catch (error) {
      member.logger.debug({ err: error }, 'could not store deletions yet');
    }
    this.#writeAtMs = performance.now() + PAUSE_MS;
  }
}

/** As many of the first as one entry can hold, and at least one. */
function oldestWithin(deletions: DeletionRecord[], maxBytes: number): DeletionRecord[] {
  const fits = deletions.length === 1 || commands.recordDeletions.codec.encode({ deletions }).length <= maxBytes;
  return fits ? deletions : oldestWithin(deletions.slice(0, deletions.length >> 1), maxBytes);
}
