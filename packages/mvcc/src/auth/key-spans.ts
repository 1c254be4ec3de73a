/** A set of key ranges. Overlapping and adjacent ranges are merged, so that several of them can cover one range. */
import { lowerBound } from '../collections/sorted-list.js';

export interface Span {
  readonly from: string;
  /** Exclusive; above `from`. */
  readonly to: string;
}

export class KeySpans {
  /** Ascending, neither overlapping nor adjacent. */
  private readonly merged: readonly Span[];

  constructor(spans: readonly Span[]) {
    const sorted = spans.filter(({ from, to }) => from < to).sort((a, b) => (a.from < b.from ? -1 : 1));
    const merged: Span[] = [];
    for (const span of sorted) {
      const last = merged[merged.length - 1];
      if (last === undefined || span.from > last.to) merged.push(span);
      else if (span.to > last.to) merged[merged.length - 1] = { from: last.from, to: span.to };
    }
    this.merged = merged;
  }

  /** Whether all keys in [from, to) are in the set. */
  covers(from: string, to: string): boolean {
    const span = this.merged[lowerBound(this.merged, (each) => each.from <= from) - 1];
    return span !== undefined && from < span.to && to <= span.to;
  }
}
