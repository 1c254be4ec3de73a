/** Sizes as operators write them, and as `ctl status` and the console print them: in powers of 1024. */
import type { MemberReport } from '../gen/index.js';

const UNITS = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];

/** A prefix alone, as in `8G`, is no unit: some programs read it as a power of 1000, and others as one of 1024. */
const SIZE = /^(\d+(?:\.\d+)?) ?(?:b|([kmgt])(b|ib?))$/;

/** Parses a size with a unit, such as `8GB`, `1.5 MiB` or `8Gi`, and rounds it up to bytes. Null for any other text. */
export function parseSize(text: string): number | null {
  const [, amount, prefix, ending] = SIZE.exec(text.toLowerCase()) ?? [];
  if (amount === undefined) return null;
  const unit = prefix === undefined ? 1 : (ending === 'b' ? 1000 : 1024) ** ('kmgt'.indexOf(prefix) + 1);
  // Without toPrecision, the rounding error of a fraction could add a byte.
  return Math.min(Math.ceil(Number((Number(amount) * unit).toPrecision(15))), Number.MAX_SAFE_INTEGER);
}

/** With at most one decimal below 10, and none from there. */
export function binaryBytes(bytes: number): string {
  const power = Math.min(Math.floor(Math.log2(Math.max(bytes, 1)) / 10), UNITS.length - 1);
  const value = bytes / 1024 ** power;
  return `${Number(value.toFixed(value < 10 ? 1 : 0))} ${UNITS[power]}`;
}

/** From here on, the share of memory is worth its space on a screen. */
const NOTABLE_MEMORY_PERCENT = 50;

/** Names the limit that comes first. A member without a quota reports the largest safe integer. */
export function quotaUsage(report: Pick<MemberReport, 'usedBytes' | 'quotaBytes' | 'memoryPercent'>): string {
  const { usedBytes, quotaBytes, memoryPercent = 0 } = report;
  const used = binaryBytes(usedBytes);
  if (memoryPercent >= Math.max(NOTABLE_MEMORY_PERCENT, (100 * usedBytes) / quotaBytes))
    return `${used}, ${memoryPercent}% of memory`;
  return quotaBytes >= Number.MAX_SAFE_INTEGER ? `${used}, no quota` : `${used} of ${binaryBytes(quotaBytes)}`;
}
