/**
 * Puts files and lines of the sources into a stack trace of the bundled server. The source map is read when the first
 * trace is printed. Node's `--enable-source-maps` would read it at each start, and its `SourceMap` keeps every column.
 */
import { readFileSync, statSync } from 'node:fs';
import { join, sep } from 'node:path';

/** From `column` of a line of the bundle on, the code is from `line` of `source`. Both count from 0. */
interface Span {
  readonly column: number;
  readonly source: string;
  readonly line: number;
}

const POSITION = /^([\w-]+\.cjs):(\d+):(\d+)/;
const BASE64 = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/';

/** The spans of each line of a bundle, by its path. */
const bundles = new Map<string, readonly Span[][]>();

/** Changes only positions in the bundles of `folder`, and those only if their source map can be read. */
export function withSourceLines(stack: string, folder: string = import.meta.dirname): string {
  const [start, ...rest] = stack.split(folder + sep);
  return rest.reduce((done, text) => {
    const [position = '', file, line, column] = POSITION.exec(text) ?? [];
    const spans = file === undefined ? undefined : spansOf(join(folder, file))[Number(line) - 1];
    const span = spans?.findLast((each) => each.column < Number(column));
    if (span === undefined) return done + folder + sep + text;
    const source = span.source.replace(/^.*node_modules\//, '');
    return `${done}${source}:${span.line + 1}${text.slice(position.length)}`;
  }, start ?? '');
}

function spansOf(bundle: string): readonly Span[][] {
  if (!bundles.has(bundle)) {
    try {
      // A later map is that of an upgrade, which this process does not run.
      if (statSync(`${bundle}.map`).mtimeMs > performance.timeOrigin) return [];
      bundles.set(bundle, decode(JSON.parse(readFileSync(`${bundle}.map`, 'utf8'))));
    } catch {
      return [];
    }
  }
  return bundles.get(bundle) ?? [];
}

/** A segment of the mappings (ECMA-426) has the changes of column, source and line first, as variable-length numbers. */
function decode({ sources, mappings }: { sources: readonly string[]; mappings: string }): Span[][] {
  let [source, line] = [0, 0];
  return mappings.split(';').map((segments) => {
    const spans: Span[] = [];
    let column = 0;
    for (const segment of segments.split(',')) {
      const [columns = 0, files, lines = 0] = numbersOf(segment);
      column += columns;
      if (files === undefined || (files === 0 && lines === 0 && spans.length > 0)) continue;
      source += files;
      line += lines;
      spans.push({ column, source: sources[source] ?? '', line });
    }
    return spans;
  });
}

/** Each digit has five bits, the low ones first, and a sixth if more follow. The lowest bit of a number is its sign. */
function numbersOf(segment: string): number[] {
  const numbers: number[] = [];
  let value = 0;
  let shift = 0;
  for (let at = 0; at < segment.length; at++) {
    const digit = BASE64.indexOf(segment.charAt(at));
    value |= (digit & 31) << shift;
    shift += 5;
    if (digit >= 32) continue;
    numbers.push(value & 1 ? -(value >> 1) : value >> 1);
    value = 0;
    shift = 0;
  }
  return numbers;
}
