/** Divides the records of a state into ranges of the store, to process them in parts. */
import type { StoreRange } from '@understudy/store';
import { revisionKey, stateRange } from './record-key.js';

/** Each range has a similar number of revisions. */
export function piecesOf(prefix: number, revision: number, pieces: number): StoreRange[] {
  const { gte, lt } = stateRange(prefix);
  const inner = Array.from({ length: pieces - 1 }, (_, i) => Math.floor((revision * (i + 1)) / pieces));
  const cuts = [gte, ...inner.map((main) => revisionKey(prefix, main, 0)), lt];
  return cuts.slice(1).map((end, i) => {
    // The cast is sound: only the last cut can be missing.
    const from = cuts[i] as Uint8Array;
    return end === undefined ? { gte: from } : { gte: from, lt: end };
  });
}
