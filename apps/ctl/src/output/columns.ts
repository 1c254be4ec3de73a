// Fits text and tables into a width. Lines break after spaces and commas, and inside a word only if it is too long.
import { widthOf } from './visible-text.js';

/** What is written for people fits this many columns, if the terminal's width is not known. */
export const PAGE_COLUMNS = 100;
/** A column of sentences is not made narrower than this. */
const PROSE_COLUMNS = 24;

const QUOTED_COMMAND = /(?<= )("(?:understudy)?ctl [^"]*"\S* *)/;

function wordsOf(text: string): string[] {
  return text.split(/(?<=[ ,])(?! )/);
}

export function wrapped(text: string, width: number): string[] {
  if (widthOf(text) <= width) return [text];
  const lines = [''];
  const add = (piece: string): void => {
    const line = lines.pop() as string;
    if (line === '' || widthOf((line + piece).trimEnd()) <= width) lines.push(line + piece);
    else lines.push(line, piece);
  };
  // A quoted command stays on one line if it fits, so that it can be copied.
  const isWhole = (part: string): boolean => part.startsWith('"') && widthOf(part.trimEnd()) <= width;
  for (const word of text.split(QUOTED_COMMAND).flatMap((part) => (isWhole(part) ? part : wordsOf(part)))) {
    if (widthOf(word.trimEnd()) <= width) add(word);
    else for (const char of word) add(char);
  }
  return lines.map((line) => line.trimEnd());
}

export interface Column {
  /** Of its longest cell or its title. */
  readonly width: number;
  /** The least at which no word is broken. */
  readonly least: number;
}

export function measure(titles: readonly string[], rows: readonly (readonly string[])[]): Column[] {
  const longest = (texts: readonly string[]): number => texts.reduce((most, text) => Math.max(most, widthOf(text)), 0);
  return titles.map((title, at) => {
    const cells = rows.map((row) => row[at] ?? '');
    const words = [title, ...cells].flatMap(wordsOf).map((word) => word.trimEnd());
    const least = Math.max(longest(words), Math.min(longest(cells), PROSE_COLUMNS));
    return { width: longest([title, ...cells]), least };
  });
}

/** Widths whose sum is at most `room`. The widest column gives way first, and words are broken last. */
export function share(columns: readonly Column[], room: number): number[] {
  const widths = columns.map(({ width }) => Math.min(width, room));
  for (let excess = widths.reduce((sum, width) => sum + width, 0) - room; excess > 0; excess--) {
    const loose = widths.map((width, at) => (width > (columns[at] as Column).least ? width : 0));
    const candidates = loose.some((width) => width > 0) ? loose : widths;
    const widest = Math.max(...candidates);
    if (widest <= 1) break;
    widths[candidates.indexOf(widest)] = widest - 1;
  }
  return widths;
}

/** One row as lines of cells, each of which fits its column. */
export function linesOf(row: readonly string[], widths: readonly number[]): string[][] {
  const cells = widths.map((width, at) => wrapped(row[at] ?? '', width));
  const height = Math.max(...cells.map(({ length }) => length));
  return Array.from({ length: height }, (_, line) => cells.map((cell) => cell[line] ?? ''));
}

export function gapAfter(text: string, width: number): string {
  return ' '.repeat(Math.max(0, width - widthOf(text)));
}
