/** Durations in flags. Some flags also take a number without a unit. */
import { parseLongDuration } from '@understudy/membership';

/** Milliseconds; null if `text` is not a duration. A number without a unit is multiplied by `bareUnitMs`. */
export function parseDurationMs(text: string, bareUnitMs: number): number | null {
  return /^\d+$/.test(text) ? Number(text) * bareUnitMs : (parseLongDuration(text) ?? null);
}
