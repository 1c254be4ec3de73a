/**
 * Detects that the free space is down to what deleting, compacting and defragmenting need, so that puts can be refused
 * before the disk is full. A state with many small values needs more for that than the ballast provides.
 */

import { repeat } from '@understudy/cluster/internal/machine';
import type { Member } from '../member.js';

const CHECK_INTERVAL_MS = 250;
/** Puts resume only with this much more, since the free space varies while tables are merged. */
const HYSTERESIS_BYTES = 8 * 1024 * 1024;

export class DiskHeadroom {
  readonly stop: () => void;
  /** The result of the last measurement. Always false without a ballast. */
  isLow = false;
  #checking = false;

  /** `freeBytes` returns undefined if the disk does not report it. */
  constructor(
    private readonly member: Pick<Member, 'node' | 'state' | 'config' | 'logger'>,
    private readonly freeBytes: () => Promise<number> | undefined,
  ) {
    this.stop = repeat(member, CHECK_INTERVAL_MS, () => void this.check());
  }

  /** Never rejects. */
  async check(): Promise<void> {
    if (this.#checking) return;
    this.#checking = true;
    const { logger } = this.member;
    try {
      const shortage = await this.#shortage();
      if (shortage !== null && !this.isLow) logger.error(shortage, 'the disk is nearly full: puts are refused');
      if (shortage === null && this.isLow) logger.info({}, 'the disk is no longer nearly full');
      this.isLow = shortage !== null;
    } catch (error) {
      logger.debug({ err: error }, 'could not measure the free disk space');
    } finally {
      this.#checking = false;
    }
  }

  async #shortage(): Promise<{ readonly freeBytes: number; readonly neededBytes: number } | null> {
    const { state, config } = this.member;
    const { bytes, keys } = state.mvcc.stats();
    if (config.ballastBytes === 0 || bytes <= config.ballastBytes) return null;
    const freeBytes = (await this.freeBytes()) ?? Number.POSITIVE_INFINITY;
    const availableBytes = Math.max(freeBytes - (this.isLow ? HYSTERESIS_BYTES : 0), config.ballastBytes);
    const neededBytes = await state.diskUsage.headroomAbove(availableBytes, keys);
    return neededBytes === null ? null : { freeBytes, neededBytes };
  }
}
