/** What has changed between two values, line by line. */
import { structuredPatch } from 'diff';
import { useMemo } from 'preact/hooks';
import { formatsOf, shown } from './formats.js';

const MAX_CHARACTERS = 400_000;
const MAX_LINES = 400;
const MAX_LINE_LENGTH = 1000;
const TIME_LIMIT_MS = 150;

interface Props {
  readonly before: Uint8Array;
  readonly after: Uint8Array;
}

export function Difference({ before, after }: Props) {
  const lines = useMemo(() => changedLines(before, after), [before, after]);
  if (lines === null) return <p class="muted">The values are too large or too different to compare here.</p>;
  if (lines.length === 0) return <p class="muted">The value is the same.</p>;
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: it scrolls, also by keyboard
    <pre class="code value difference" tabIndex={0}>
      {lines.map((line, at) => {
        const Line = line.startsWith('+') ? 'ins' : line.startsWith('-') ? 'del' : 'span';
        return <Line key={at}>{line.length > MAX_LINE_LENGTH ? `${line.slice(0, MAX_LINE_LENGTH)}…` : line}</Line>;
      })}
    </pre>
  );
}

/** Each line begins with `+`, `-` or a space. */
function changedLines(before: Uint8Array, after: Uint8Array): string[] | null {
  if (before.length === after.length && before.every((byte, at) => byte === after[at])) return [];
  const formats = formatsOf(after).filter((format) => formatsOf(before).includes(format));
  // The first format may hide the change, as JSON does with one of spaces.
  for (const format of formats) {
    const [old, now] = [shown(before, format, MAX_CHARACTERS), shown(after, format, MAX_CHARACTERS)];
    if (Math.max(old.length, now.length) > MAX_CHARACTERS) return null;
    if (old === now) continue;
    const patch = structuredPatch('', '', `${old}\n`, `${now}\n`, '', '', { context: 2, timeout: TIME_LIMIT_MS });
    const lines = patch?.hunks.flatMap((hunk, at) => (at === 0 ? hunk.lines : [' ⋯', ...hunk.lines]));
    return lines === undefined || lines.length > MAX_LINES ? null : withVisibleLineEnds(lines);
  }
  return null;
}

/** If the changed lines end in different ways, two of them may differ in nothing else. */
function withVisibleLineEnds(lines: string[]): string[] {
  const ends = new Set(lines.filter((line) => /^[+-]/.test(line)).map((line) => line.endsWith('\r')));
  return ends.size === 1 ? lines : lines.map((line) => line.replace(/\r$/, '\\x0d'));
}
