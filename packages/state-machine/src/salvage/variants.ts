/**
 * Guesses what a set of mutable records was before it was damaged. Each difference from another copy is either damage
 * or a change that only one of the two has applied; the caller tells them apart by the sum.
 */
import { compareBytes, type StoreRecord } from '@understudy/store';

/** This covers every combination of twelve differences. */
const MAX_COMBINATIONS = 4096;
const RECORDS_A_TURN = 4096;

type Records = ReadonlyMap<string, StoreRecord>;

export interface Variant {
  readonly count: number;
  /** The sum of the records' hashes, modulo 2^32. */
  readonly sum: number;
  records(): StoreRecord[];
}

/** An edit of one record, or a group of edits. `count` and `sum` are what it adds. */
type Edit = { readonly count: number; readonly sum: number } & (
  | { readonly name: string; readonly record: StoreRecord | undefined }
  | { readonly parts: readonly Edit[] }
);

/** The likelier variants come first. */
export async function variantsOf(
  base: Records,
  others: readonly Records[],
  hashOf: (record: StoreRecord) => number,
  pause: () => Promise<void>,
): Promise<Variant[]> {
  const names = [...new Set([base, ...others].flatMap((records) => [...records.keys()]))].sort();
  const differences = new Differences(others, hashOf);
  let sum = 0;
  for (const [position, name] of names.entries()) {
    if (position % RECORDS_A_TURN === 0) await pause();
    const own = base.get(name);
    if (own !== undefined) sum = (sum + hashOf(own)) >>> 0;
    differences.add(name, own);
  }
  return differences.guesses().map((edit) => ({
    count: base.size + edit.count,
    sum: (sum + edit.sum) >>> 0,
    records: () => [...apply(edit, new Map(base)).values()],
  }));
}

class Differences {
  readonly #all: Edit[] = [];
  readonly #byCopy: Edit[][];
  /** Runs of adjacent records that the base lacks, as after the loss of a block. */
  readonly #gaps: Edit[][] = [];
  #isInGap = false;

  constructor(
    private readonly others: readonly Records[],
    private readonly hashOf: (record: StoreRecord) => number,
  ) {
    this.#byCopy = others.map(() => []);
  }

  /** Names must ascend. */
  add(name: string, own: StoreRecord | undefined): void {
    const distinct: Edit[] = [];
    for (const [copy, records] of this.others.entries()) {
      const edit = this.#edit(name, own, records.get(name));
      if (edit === null) continue;
      this.#byCopy[copy]?.push(edit);
      if (!distinct.some(({ sum }) => sum === edit.sum)) distinct.push(edit);
    }
    this.#all.push(...distinct);
    if (own === undefined && !this.#isInGap) this.#gaps.push([]);
    this.#isInGap = own === undefined;
    if (this.#isInGap) this.#gaps.at(-1)?.push(distinct[0] as Edit);
  }

  guesses(): Edit[] {
    const gaps = this.#gaps.map(group);
    // What a copy lacks may be its own damage.
    const withoutRemovals = this.#byCopy.map((edits) => edits.filter(({ count }) => count >= 0));
    const wholesale = [[], gaps, ...this.#byCopy, ...withoutRemovals].map(group);
    return wholesale.concat(combinations(gaps), combinations(this.#all));
  }

  #edit(name: string, own: StoreRecord | undefined, record: StoreRecord | undefined): Edit | null {
    if (own === undefined) return record === undefined ? null : { name, record, count: 1, sum: this.hashOf(record) };
    if (record === undefined) return { name, record, count: -1, sum: -this.hashOf(own) };
    if (compareBytes(own.value, record.value) === 0) return null;
    return { name, record, count: 0, sum: this.hashOf(record) - this.hashOf(own) };
  }
}

function group(parts: readonly Edit[]): Edit {
  const count = parts.reduce((total, part) => total + part.count, 0);
  return { parts, count, sum: parts.reduce((total, part) => (total + part.sum) >>> 0, 0) };
}

/** The smallest combinations come first. */
function combinations(edits: readonly Edit[]): Edit[] {
  const queue = [{ edit: group([]), from: 0 }];
  for (const { edit, from } of queue) {
    for (let at = from; at < edits.length && queue.length < MAX_COMBINATIONS; at++) {
      queue.push({ edit: group([edit, edits[at] as Edit]), from: at + 1 });
    }
  }
  return queue.slice(1).map(({ edit }) => edit);
}

function apply(edit: Edit, records: Map<string, StoreRecord>): Map<string, StoreRecord> {
  if ('parts' in edit) for (const part of edit.parts) apply(part, records);
  else if (edit.record === undefined) records.delete(edit.name);
  else records.set(edit.name, edit.record);
  return records;
}
