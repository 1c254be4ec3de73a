/** Reads the values of flags, with errors that name the flag. */
import { ConfigError } from '@understudy/data-dir';
import { formatDuration } from '@understudy/membership';
import type { ParsedFlags } from './command-line.js';
import { parseDurationMs } from './duration.js';
import { LENIENT_FLAGS } from './flags/lenient-flags.js';

/** The longest delay of a timer, in whole days. */
const MAX_INTERVAL_MS = 24 * 24 * 3_600_000;

/** From `leastMs` to `MAX_INTERVAL_MS`. */
export function durationOf(flags: ParsedFlags, flag: string, fallbackMs: number, leastMs: number): number {
  const text = flags.text(flag);
  const ms = text === undefined ? fallbackMs : parseDurationMs(text, 1000);
  if (ms === null) throw new ConfigError(`--${flag}: "${text}" is not a duration; write 500ms, 5s or 30m`);
  return within(flags, flag, ms, { fallback: fallbackMs, min: leastMs, max: MAX_INTERVAL_MS }, formatDuration);
}

export function inRange(flags: ParsedFlags, flag: string, fallback: number, min: number, max: number): number {
  return within(flags, flag, flags.count(flag) ?? fallback, { fallback, min, max }, String);
}

/** A value outside the range is refused, unless etcd starts with it: then the nearest one is used, with a warning. */
function within(
  flags: ParsedFlags,
  flag: string,
  value: number,
  { fallback, min, max }: { readonly fallback: number; readonly min: number; readonly max: number },
  format: (value: number) => string,
): number {
  if (value >= min && value <= max) return value;
  const outside = `--${flag}: ${format(value)} is outside ${format(min)}..${format(max)}`;
  const lenient = LENIENT_FLAGS[flag];
  if (lenient === undefined) throw new ConfigError(outside);
  if (value === 0 && lenient.zero !== undefined) return lenient.zero === 'default' ? fallback : max;
  const used = lenient.beyond === 'default' ? fallback : Math.min(Math.max(value, min), max);
  flags.warn?.(`${outside}; ${format(used)} is used`);
  return used;
}

export function oneOf(flags: ParsedFlags, flag: string, allowed: readonly string[], fallback: string): string {
  const value = flags.text(flag) ?? fallback;
  if (!allowed.includes(value)) throw new ConfigError(`--${flag}: "${value}" is not one of ${allowed.join(', ')}`);
  return value;
}

/** The parts between commas. */
export function listOf(text: string | undefined): readonly string[] {
  return (text ?? '')
    .split(',')
    .map((part) => part.trim())
    .filter((part) => part !== '');
}
