/** What the parts in memory keep and count at their limits, and after a truncation, a compaction or a snapshot. */
import { entrySize } from '@understudy/raft-core';
import { describe, expect, test } from 'vitest';
import { memoryBytes } from '../src/memory/entry-run.js';
import { EntrySizes } from '../src/memory/entry-sizes.js';
import { ReadCache } from '../src/memory/read-cache.js';
import { Tail } from '../src/memory/tail.js';
import { TermTable } from '../src/memory/term-table.js';
import { entriesFrom, entryAt } from './memory-log.js';

const ENTRY_BYTES = memoryBytes(entryAt(1));
const PLENTY = 1 << 20;

describe('the term table', () => {
  /** The terms of the entries 1 to 8. */
  const TERMS = [1, 1, 2, 2, 3, 3, 4, 4];

  function filled(): TermTable {
    const table = new TermTable();
    for (const [at, term] of TERMS.entries()) table.append(at + 1, term);
    return table;
  }

  function termsOf(table: TermTable, first: number, last: number): number[] {
    return Array.from({ length: last - first + 1 }, (_, i) => table.at(first + i));
  }

  test.each([
    { from: 9, ranges: 4 },
    { from: 8, ranges: 4 },
    { from: 7, ranges: 3 },
    { from: 4, ranges: 2 },
    { from: 3, ranges: 1 },
    { from: 1, ranges: 0 },
  ])('truncated from $from keeps $ranges terms, and records the terms of later appends', ({ from, ranges }) => {
    const table = filled();
    table.truncateFrom(from);
    expect(table.ranges).toBe(ranges);
    for (const [at, term] of [5, 5, 5, 6].entries()) table.append(from + at, term);
    expect(termsOf(table, 1, from + 3)).toEqual([...TERMS.slice(0, from - 1), 5, 5, 5, 6]);
  });

  test.each([
    { through: 1, ranges: 4 },
    { through: 2, ranges: 3 },
    { through: 3, ranges: 3 },
    { through: 6, ranges: 1 },
  ])('compacted through $through keeps only the $ranges terms that still have entries', ({ through, ranges }) => {
    const table = filled();
    table.dropThrough(through);
    expect([table.ranges, termsOf(table, through + 1, 8)]).toEqual([ranges, TERMS.slice(through)]);
  });

  test('loses nothing by a compaction that ends before its first entry', () => {
    const table = filled();
    table.dropThrough(4);
    table.dropThrough(2);
    expect(termsOf(table, 5, 8)).toEqual([3, 3, 4, 4]);
  });

  test('begins anew when it is cleared, also below its former end', () => {
    const table = filled();
    table.clear();
    table.append(4, 5);
    table.append(5, 6);
    expect([table.ranges, termsOf(table, 4, 5)]).toEqual([2, [5, 6]]);
  });
});

describe('the tail', () => {
  /** Full, with the entries 1 to 10. */
  function filled(): Tail {
    const tail = new Tail(10 * ENTRY_BYTES);
    for (const entry of entriesFrom(1, 10)) tail.append(entry);
    return tail;
  }

  test('regains the capacity of truncated entries', () => {
    const tail = filled();
    tail.truncateFrom(7);
    expect(tail.bytes).toBe(6 * ENTRY_BYTES);
    for (const entry of entriesFrom(7, 4, 2)) tail.append(entry);
    expect([tail.firstIndex, tail.length]).toEqual([1, 10]);
  });

  test.each<[string, (tail: Tail) => void]>([
    ['it is cleared', (tail) => tail.clear()],
    ['a compaction beyond its end', (tail) => tail.dropThrough(15)],
  ])('is empty after %s, and goes on at any index', (_what, empty) => {
    const tail = filled();
    empty(tail);
    expect([tail.firstIndex, tail.length, tail.bytes]).toEqual([Number.POSITIVE_INFINITY, 0, 0]);
    tail.append(entryAt(21, 2));
    expect(tail.slice(21, 22, PLENTY)).toEqual([entryAt(21, 2)]);
  });

  test('returns the entries that fill a size exactly', () => {
    const three = 3 * entrySize(entryAt(1));
    expect([three - 1, three].map((maxBytes) => filled().slice(1, 11, maxBytes).length)).toEqual([2, 3]);
  });
});

describe('the read cache', () => {
  /** Full, with the runs 10 to 19 and 20 to 29. */
  function filled(): ReadCache {
    const cache = new ReadCache(20 * ENTRY_BYTES);
    for (const first of [10, 20]) cache.add(entriesFrom(first, 10));
    return cache;
  }

  test.each<[string, (cache: ReadCache) => void, number[]]>([
    ['an empty run', (cache) => cache.add([]), [10, 20]],
    ['a truncation just after its last entry', (cache) => cache.truncateFrom(30), [10, 20]],
    ['a truncation of its last entry', (cache) => cache.truncateFrom(29), [10]],
    ['it is cleared', (cache) => cache.clear(), []],
  ])('has the expected runs and byte count after %s', (_what, change, runs) => {
    const cache = filled();
    change(cache);
    expect([10, 20].filter((first) => cache.has(first))).toEqual(runs);
    expect(cache.bytes).toBe(runs.length * 10 * ENTRY_BYTES);
  });

  test('returns no more of a run than was asked for', () => {
    expect(filled().slice(22, 25, PLENTY)).toEqual(entriesFrom(22, 3));
  });
});

test.each([
  { limit: '256 KiB', size: 128 * 1024, perRun: 2 },
  { limit: '2,048 entries', size: 1, perRun: 2048 },
])('the sizes of the entries are summed in runs that end at $limit', ({ size, perRun }) => {
  const sizes = new EntrySizes();
  const entry = { ...entryAt(1), data: new Uint8Array(size) };
  for (let index = 1; index <= 2 * perRun + 1; index++) sizes.add({ ...entry, index });
  expect(sizes.runs).toEqual([
    { lastIndex: perRun, bytes: perRun * size },
    { lastIndex: 2 * perRun, bytes: perRun * size },
    { lastIndex: 2 * perRun + 1, bytes: size },
  ]);
});
