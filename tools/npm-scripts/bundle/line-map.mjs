// The server's stack traces name files and lines, but no columns: apps/server/src/telemetry/source-lines.ts.
import { decode, encode } from '@jridgewell/sourcemap-codec';

/** The text of a source map, reduced to the positions at which the file or the line changes. That saves two thirds. */
export function lineMap(text) {
  const { version, sources, mappings } = JSON.parse(text);
  return JSON.stringify({ version, sources, names: [], mappings: encode(decode(mappings).map(lineChanges)) });
}

/** A segment has its column in the bundle, and then the file, line, column and name in the sources. */
function lineChanges(segments) {
  return segments
    .filter(([, file, line], at) => at === 0 || file !== segments[at - 1][1] || line !== segments[at - 1][2])
    .map((segment) => segment.slice(0, 4));
}
