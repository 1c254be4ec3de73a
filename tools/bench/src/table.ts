/** The figures of scenarios as one table in Markdown. */
import type { Comparison } from './comparison.js';

/** All comparisons must be of the same sides. */
export function tableOf(comparisons: readonly Comparison[]): string {
  const rows = comparisons.flatMap((comparison) => [
    ...comparison
      .lines()
      .map(({ name, unit, ours, theirs, ratio }) => [
        name,
        shown(ours, unit),
        theirs === undefined ? '' : shown(theirs, unit),
        ratio?.overall.toFixed(2) ?? '',
        ratio === null ? '' : `${ratio.lowest.toFixed(2)} to ${ratio.highest.toFixed(2)}`,
      ]),
    ...comparison
      .failures()
      .map(({ name, ours, theirs }) => [
        `${name}: **failed requests** in all runs`,
        shown(ours),
        shown(theirs),
        '',
        '',
      ]),
  ]);
  const head = ['', ...(comparisons[0]?.sides ?? []), 'ratio', 'spread'];
  return [head, head.map(() => '---'), ...rows].map((cells) => `| ${cells.join(' | ')} |`).join('\n');
}

export function shown(value: number, unit = ''): string {
  const rounded = value >= 100 ? Math.round(value) : Number(value.toPrecision(3));
  return `${rounded.toLocaleString('en')} ${unit}`.trimEnd();
}
