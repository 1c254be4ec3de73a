// The closing counts of a tier.

export interface Counts {
  readonly passed: number;
  readonly failed: number;
  readonly skipped: number;
  /** Tests that were left to CI because of their tag `slow`. They do not count as skipped. */
  readonly deferred: number;
}

export function total(parts: readonly Counts[]): Counts {
  const sum = (field: keyof Counts): number => parts.reduce((count, part) => count + part[field], 0);
  return { passed: sum('passed'), failed: sum('failed'), skipped: sum('skipped'), deferred: sum('deferred') };
}

/** The last line of a run. */
export function formatCounts({ passed, failed, skipped }: Counts): string {
  return `${passed} passed, ${failed} failed, ${skipped} skipped`;
}

export function formatDuration(durationMs: number): string {
  const seconds = Math.round(durationMs / 1000);
  return seconds < 60 ? `${seconds}s` : `${Math.floor(seconds / 60)}m${String(seconds % 60).padStart(2, '0')}s`;
}
