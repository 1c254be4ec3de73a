/**
 * Gives the space of compacted history back before the volume is full. LevelDB keeps deleted data until its levels have
 * reached their fixed sizes, which may be some 200 MiB however small the state is. With much free space, nothing is done.
 */

import { repeat } from '@understudy/cluster/internal/machine';
import type { Member } from '../member/member.js';

const CHECK_INTERVAL_MS = 250;
const MIN_UNUSED_BYTES = 16 * 1024 * 1024;
/** The limit for unused bytes, as a fraction of the free space; the rewrite needs the rest. */
const MAX_UNUSED_PART = 0.25;

export class AutoDefragmentation {
  readonly stop: () => void;
  readonly #member: Member;
  readonly #freeBytes: () => Promise<number> | undefined;
  #last = { compacted: 0, inUse: 0 };
  // What the last attempt has not given back.
  #remainingBytes = 0;
  #running = false;

  /** `freeBytes` returns undefined if the disk does not tell. */
  constructor(member: Member, freeBytes: () => Promise<number> | undefined) {
    this.#member = member;
    this.#freeBytes = freeBytes;
    this.stop = repeat(member, CHECK_INTERVAL_MS, () => this.#check());
  }

  #check(): void {
    if (this.#running) return;
    const { state, logger } = this.#member;
    const last = this.#last;
    this.#last = { compacted: state.mvcc.compactedRevision, inUse: state.mvcc.stats().bytes };
    // A compaction deletes its records for some time after it was applied.
    if (this.#last.compacted <= last.compacted && this.#last.inUse >= last.inUse) return;
    this.#running = true;
    void this.#defragmentIfTight()
      .catch((error: unknown) => {
        // The member stops, or a snapshot has replaced its state.
        if ((error as { code?: unknown }).code === 'closed') return;
        logger.warn({ err: error }, 'could not reclaim the disk space of compacted history');
      })
      .finally(() => {
        this.#running = false;
      });
  }

  async #defragmentIfTight(): Promise<void> {
    const { state, logger } = this.#member;
    const freeBytes = (await this.#freeBytes()) ?? Number.POSITIVE_INFINITY;
    const unusedBytes = await this.#unusedBytes();
    this.#remainingBytes = Math.min(this.#remainingBytes, unusedBytes);
    if (unusedBytes - this.#remainingBytes < Math.max(MIN_UNUSED_BYTES, freeBytes * MAX_UNUSED_PART)) return;
    this.#remainingBytes = unusedBytes;
    await state.defragment();
    this.#remainingBytes = await this.#unusedBytes();
    logger.info({ unusedBytes, freeBytes }, 'reclaimed disk space, since little is free');
  }

  async #unusedBytes(): Promise<number> {
    const { diskUsage, mvcc } = this.#member.state;
    return Math.max(0, (await diskUsage.look()) - mvcc.stats().bytes);
  }
}
