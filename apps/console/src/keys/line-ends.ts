/** A text field turns every line end into LF. These functions keep the line ends of a value through an edit. */
import { diffLines } from './line-diff.js';

const LINE_END = /\r\n|\r|\n/g;
/** More would make each keystroke slow. */
const MAX_CHANGED_LINES = 1000;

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
  const changes = diffLines(original.split(LINE_END), lines, MAX_CHANGED_LINES) ?? [];
  let next = 0;
  const kept = changes.flatMap(([sign]) => {
    const end = sign === '+' ? usual : ends[next++];
    return sign === '-' ? [] : [end];
  });
  return lines.map((line, at) => (at === lines.length - 1 ? line : line + (kept[at] ?? usual))).join('');
}
