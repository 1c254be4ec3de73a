// Tables in a frame of +, - and |: titles in the middle, cells to the right, as etcdctl draws them.
import { type Column, gapAfter, linesOf, measure, share } from './columns.js';
import { visible } from './visible-text.js';

/** The characters of the frame for each column; there is one more for each line. */
const FRAME = 3;

/**
 * A table that is wider than `maxWidth` gets cells of several lines. If that is not enough, it loses its empty
 * columns, and is cut into several tables, each with the first column.
 */
export function textTable(
  titles: readonly string[],
  given: readonly (readonly string[])[],
  maxWidth = Number.POSITIVE_INFINITY,
): string[] {
  const rows = given.map((row) => row.map(visible));
  const columns = measure(titles, rows);
  const others = [...titles.keys()].slice(1);
  const filled = others.filter((at) => rows.some((row) => row[at] !== ''));
  const whole = parts(columns, others, maxWidth);
  return (whole.length === 1 ? whole : parts(columns, filled, maxWidth)).flatMap((part) => {
    const pick = <T>(all: readonly T[]): T[] => part.map((at) => all[at] as T);
    return framed(pick(titles), rows.map(pick), share(pick(columns), maxWidth - 1 - FRAME * part.length));
  });
}

/** The positions of the columns of each table. */
function parts(columns: readonly Column[], others: readonly number[], maxWidth: number): number[][] {
  const leastOf = (part: readonly number[]): number =>
    part.reduce((sum, at) => sum + FRAME + (columns[at] as Column).least, 1);
  const all = [[0]];
  for (const at of others) {
    const part = all.at(-1) as number[];
    if (part.length === 1 || leastOf([...part, at]) <= maxWidth) part.push(at);
    else all.push([0, at]);
  }
  return all;
}

function framed(titles: readonly string[], rows: readonly (readonly string[])[], widths: readonly number[]): string[] {
  const rule = `+${widths.map((width) => '-'.repeat(width + 2)).join('+')}+`;
  const drawn = (row: readonly string[], place: (cell: string, gap: string) => string): string[] =>
    linesOf(row, widths).map((cells) => {
      return `|${cells.map((cell, at) => ` ${place(cell, gapAfter(cell, widths[at] as number))} `).join('|')}|`;
    });
  return [rule, ...drawn(titles, centred), rule, ...rows.flatMap((row) => drawn(row, (cell, gap) => gap + cell)), rule];
}

// An odd gap leaves the smaller half on the left.
function centred(text: string, gap: string): string {
  const left = Math.floor(gap.length / 2);
  return gap.slice(0, left) + text + gap.slice(left);
}
