/** Sizes as `ctl status` and the console print them: in powers of 1024, as quotas are set. */
import type { MemberReport } from '../gen/index.js';

const UNITS = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];

/** With at most one decimal below 10, and none from there. */
export function binaryBytes(bytes: number): string {
  const power = Math.min(Math.floor(Math.log2(Math.max(bytes, 1)) / 10), UNITS.length - 1);
  const value = bytes / 1024 ** power;
  return `${Number(value.toFixed(value < 10 ? 1 : 0))} ${UNITS[power]}`;
}

/** A member without a quota reports the largest safe integer. */
export function quotaUsage({ usedBytes, quotaBytes }: Pick<MemberReport, 'usedBytes' | 'quotaBytes'>): string {
  const used = binaryBytes(usedBytes);
  return quotaBytes >= Number.MAX_SAFE_INTEGER ? `${used}, no quota` : `${used} of ${binaryBytes(quotaBytes)}`;
}
