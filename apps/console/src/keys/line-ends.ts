/** A text field turns every line end into LF. These functions keep the line ends of a value through an edit. */
import { diffArrays } from 'diff';

const LINE_END = /\r\n|\r|\n/g;
const TIME_LIMIT_MS = 1000;

export function withLineFeeds(text: string): string {
  return text.replace(LINE_END, '\n');
}

/** Unchanged lines keep their ends; the others get the most frequent one of `original`. */
export function restoreLineEnds(edited: string, original: string): string {
  const ends: readonly string[] = original.match(LINE_END) ?? [];
  const count = (kind: string): number => ends.filter((end) => end === kind).length;
  const usual = ['\n', '\r\n', '\r'].reduce((best, kind) => (count(kind) > count(best) ? kind : best));
  const lines = edited.split('\n');
  if (count(usual) === ends.length) return lines.join(usual);
  const parts = diffArrays(original.split(LINE_END), lines, { timeout: TIME_LIMIT_MS }) ?? [];
  let next = 0;
  const kept = parts.flatMap(({ added, removed, value }) => {
    const own = value.map(() => (added ? usual : ends[next++]));
    return removed ? [] : own;
  });
  return lines.map((line, at) => (at === lines.length - 1 ? line : line + (kept[at] ?? usual))).join('');
}
