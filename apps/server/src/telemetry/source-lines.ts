/**
 * Puts files and lines of the sources into a stack trace of the bundled server. The source map is read when the first
 * trace is printed. Node's `--enable-source-maps` would read it at each start, and its `SourceMap` keeps every column.
 */

import { readFileSync, statSync } from 'node:fs';
import { readFile, stat } from 'node:fs/promises';
import { join, sep } from 'node:path';
import { runInBackground } from '@understudy/protocol/internal';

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

const requested = new Set<string>();
let isInBackground = false;

/**
 * Reading a map takes a tenth of a second, which a serving member cannot spare. Until the returned function is called,
 * it is read in the background, and traces keep their positions in the bundle meanwhile.
 */
export function readSourceMapsInBackground(): () => void {
  isInBackground = true;
  return () => {
    isInBackground = false;
  };
}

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
    if (!isInBackground) loadNow(bundle);
    else if (!requested.has(bundle)) loadLater(bundle).catch(() => undefined);
  }
  return bundles.get(bundle) ?? [];
}

function loadNow(bundle: string): void {
  try {
    if (isOfUpgrade(statSync(`${bundle}.map`))) return;
    bundles.set(bundle, [...decode(JSON.parse(readFileSync(`${bundle}.map`, 'utf8')))]);
  } catch {
    // Traces stay as they are.
  }
}

async function loadLater(bundle: string): Promise<void> {
  requested.add(bundle);
  if (isOfUpgrade(await stat(`${bundle}.map`))) return;
  const decoded = decode(JSON.parse(await readFile(`${bundle}.map`, 'utf8')));
  const lines: Span[][] = [];
  await runInBackground(() => {
    const { done, value } = decoded.next();
    if (!done) lines.push(value);
    return !done;
  });
  bundles.set(bundle, lines);
}

/** A later map is for code that this process does not run. */
function isOfUpgrade({ mtimeMs }: { readonly mtimeMs: number }): boolean {
  return mtimeMs > performance.timeOrigin;
}

/** A segment of the mappings (ECMA-426) has the changes of column, source and line first, as variable-length numbers. */
function* decode({ sources, mappings }: { sources: readonly string[]; mappings: string }): Generator<Span[], void> {
  let [source, line] = [0, 0];
  for (const segments of mappings.split(';')) {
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
    yield spans;
  }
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
