/**
 * Durations as operators write them, in flags, in the policy and for the command line tool: `500ms`, `1.5s`, `1m30s`,
 * `2h`. The grammar is that of etcd's flags, with days and weeks added. Whole milliseconds in code.
 */

const UNITS_MS = { h: 3_600_000, m: 60_000, s: 1_000, ms: 1 } as const;
/** These are read, but never printed. The micro sign and the Greek letter look the same. */
const SMALL_UNITS_MS = { us: 1e-3, '\u00b5s': 1e-3, '\u03bcs': 1e-3, ns: 1e-6 } as const;
const UNIT_MS: ReadonlyMap<string, number> = new Map(Object.entries({ ...UNITS_MS, ...SMALL_UNITS_MS }));
const LONG_UNIT_MS: ReadonlyMap<string, number> = new Map([...UNIT_MS, ['d', 86_400_000], ['w', 604_800_000]]);
/** An amount and its unit, directly after the part before. */
const PART = /(\d+(?:\.\d*)?|\.\d+)([^\d.]*)/gy;

/**
 * Parses a duration to milliseconds, rounded up; undefined if the text is not a duration, or is negative. A duration is
 * one or more decimal numbers, each with a unit: `h`, `m`, `s`, `ms`, `us` or `ns`. Only `0` needs none.
 */
export function parseDuration(text: string): number | undefined {
  return parseWith(UNIT_MS, text);
}

/** Like `parseDuration`, with two units that etcd lacks: `d` is 24 hours, and `w` is 7 days. */
export function parseLongDuration(text: string): number | undefined {
  return parseWith(LONG_UNIT_MS, text);
}

function parseWith(unitMs: ReadonlyMap<string, number>, text: string): number | undefined {
  const unsigned = text.replace(/^\+/, '');
  if (unsigned === '0') return 0;
  let totalMs = 0;
  let length = 0;
  for (const [part, amount, unit = ''] of unsigned.matchAll(PART)) {
    totalMs += Number(amount) * (unitMs.get(unit) ?? Number.NaN);
    length += part.length;
  }
  // To nanoseconds first, or the rounding error of 1.1h would add a millisecond.
  const wholeMs = Math.ceil(Number(totalMs.toFixed(6)));
  return length > 0 && length === unsigned.length && Number.isSafeInteger(wholeMs) ? wholeMs : undefined;
}

export function formatDuration(durationMs: number): string {
  if (durationMs === 0) return '0s';
  let rest = durationMs;
  let text = '';
  for (const [unit, unitMs] of Object.entries(UNITS_MS)) {
    const count = Math.floor(rest / unitMs);
    if (count > 0) text += `${count}${unit}`;
    rest -= count * unitMs;
  }
  return text;
}

/** How long something has lasted, for an operator: whole seconds, except below one second. */
export function formatAge(ageMs: number): string {
  return formatDuration(ageMs < 1_000 ? Math.max(0, Math.round(ageMs)) : Math.floor(ageMs / 1_000) * 1_000);
}
