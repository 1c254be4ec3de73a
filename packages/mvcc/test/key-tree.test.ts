import { sized } from '@understudy/testbed';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { KeyCursor } from '../src/key-index/key-cursor.js';
import type { KeyEntry } from '../src/key-index/key-entry.js';
import { KeyTree } from '../src/key-index/key-tree.js';

/** For each number: inserts the key if it is missing, marks it dead if it is live, and removes it if it is dead. */
function grow(steps: readonly number[]): { tree: KeyTree; model: Map<string, boolean> } {
  const tree = new KeyTree();
  const model = new Map<string, boolean>();
  for (const step of steps) {
    const key = String(step).padStart(4, '0');
    const alive = model.get(key);
    if (alive === undefined) {
      const entry = tree.table.add(key);
      entry.set(2, 0, 2, 1, 0, 0);
      tree.insert(key, entry);
      model.set(key, true);
    } else if (alive) {
      const entry = tree.get(key) as KeyEntry;
      entry.advance(3, 1, 0, 0, 0, 0);
      tree.addLive(entry, -1, 3);
      model.set(key, false);
    } else {
      tree.remove(key);
      model.delete(key);
    }
  }
  return { tree, model };
}

function expectSame(tree: KeyTree, model: Map<string, boolean>, from: string, to: string): void {
  const sorted = [...model.keys()].sort();
  const cursor = new KeyCursor(tree, from, to);
  const walked: string[] = [];
  for (let entry = cursor.next(); entry !== null; entry = cursor.next()) {
    expect(entry.live).toBe(model.get(entry.key));
    walked.push(entry.key);
  }
  expect(walked).toEqual(sorted.filter((key) => key >= from && key < to));
  const alive = sorted.filter((key) => model.get(key) === true);
  expect(tree.size).toBe(sorted.length);
  expect(tree.live).toBe(alive.length);
  expect(tree.liveBefore(to)).toBe(alive.filter((key) => key < to).length);
  for (let rank = 0; rank < alive.length; rank += 7) expect(tree.liveKeyAt(rank)).toBe(alive[rank]);
}

test('after any insertions, deaths and removals, the tree is ordered and its counts are correct', async () => {
  const step = fc.nat(1_500);
  await fc.assert(
    fc.property(fc.array(step, { minLength: 1_000, maxLength: 4_000, size: 'max' }), step, step, (steps, a, b) => {
      const { tree, model } = grow(steps);
      expectSame(tree, model, String(Math.min(a, b)).padStart(4, '0'), String(Math.max(a, b)).padStart(4, '0'));
      expectSame(tree, model, '', 'x');
    }),
    { numRuns: sized({ smallest: 5, full: 25 }) },
  );
});

test('after all keys are removed, the tree is empty and can grow again', () => {
  const up = Array.from({ length: 5_000 }, (_, i) => i);
  const down = up.filter((i) => i % 3 === 0).concat(up.filter((i) => i % 3 !== 0).reverse());
  const { tree, model } = grow([...up, ...down, ...down]);
  expect(tree.size).toBe(0);
  expectSame(tree, model, '', 'x');
  const again = grow([...up, ...down, ...down, ...up]);
  expectSame(again.tree, again.model, '1000', '2000');
});

test('counts stay correct when nodes with few live keys are merged', () => {
  const up = Array.from({ length: 5_000 }, (_, i) => i);
  const gone = up.filter((i) => i % 40 !== 0);
  const { tree, model } = grow([...up, ...gone, ...gone]);
  expect(tree.live).toBe(125);
  expectSame(tree, model, '1000', '2000');
  expectSame(tree, model, '', 'x');
});

test('a dead key that becomes live is counted again', () => {
  const { tree } = grow([...Array.from({ length: 300 }, (_, i) => i), 150]);
  expect(tree.liveBefore('0200')).toBe(199);
  (tree.get('0150') as KeyEntry).advance(4, 0, 4, 1, 0, 0);
  tree.addLive(tree.get('0150') as KeyEntry, 1, 4);
  expect(tree.liveBefore('0200')).toBe(200);
  expect(tree.liveKeyAt(150)).toBe('0150');
});

/** Each step makes a revision that creates or deletes a key. */
function toggle(tree: KeyTree, key: string, revision: number): void {
  const found = tree.get(key);
  const entry = found ?? tree.table.add(key);
  if (found === undefined) {
    entry.set(revision, 0, revision, 1, 0, 0);
    tree.insert(key, entry);
  } else {
    entry.advance(revision, entry.live ? 1 : 0, revision, 1, 0, 0);
    tree.addLive(entry, entry.live ? 1 : -1, revision);
  }
}

function countInSteps(tree: KeyTree, revision: number, from: string, to: string) {
  let [live, steps] = [0, 0];
  for (let at: string | null = from; at !== null; steps++) {
    const count = tree.countAt(revision, at, to, 200);
    live += count.live;
    at = count.resumeAt;
  }
  return { live, steps };
}

const nameOf = (number: number): string => String(number).padStart(5, '0');

test('the count at an earlier revision stays correct while leaves are split and merged', async () => {
  const round = fc.record({
    first: fc.nat(9_000),
    keys: fc.nat(4_000),
    stride: fc.constantFrom(1, 2, 7),
    from: fc.nat(5_000),
  });
  await fc.assert(
    fc.property(fc.array(round, { minLength: 6, maxLength: 10 }), (rounds) => {
      const tree = new KeyTree();
      const deletedAt = new Map<string, number>();
      let revision = 1;
      let past = { revision, keys: [] as string[] };
      const live = new Set<string>();
      for (const [at, { first, keys, stride, from }] of rounds.entries()) {
        for (let i = 0; i < keys; i++) {
          const key = nameOf(first + i * stride);
          toggle(tree, key, ++revision);
          if (live.delete(key)) deletedAt.set(key, revision);
          else if (live.add(key)) deletedAt.delete(key);
        }
        // As a compaction at the earlier revision does.
        for (const [key, main] of deletedAt)
          if (main < past.revision && at % 3 === 1 && deletedAt.delete(key)) tree.remove(key);
        for (const [low, high] of [
          ['', 'x'],
          [nameOf(from), nameOf(2 * from)],
        ] as const) {
          const expected = past.keys.filter((key) => key >= low && key < high).length;
          expect(countInSteps(tree, past.revision, low, high).live).toBe(expected);
        }
        if (at % 3 === 2) past = { revision, keys: [...live] };
      }
    }),
    { numRuns: 10 },
  );
});

test('a count at an earlier revision visits only leaves that have changed, and those only once', () => {
  const tree = new KeyTree();
  for (let number = 0; number < 20_000; number++) toggle(tree, nameOf(number), 2);
  toggle(tree, nameOf(7_000), 3);
  expect(countInSteps(tree, 2, '', 'x')).toEqual({ live: 20_000, steps: 1 });
  for (let number = 1; number < 20_000; number += 50) toggle(tree, nameOf(number), 4);
  expect(countInSteps(tree, 3, '', 'x').steps).toBeGreaterThan(50);
  expect(countInSteps(tree, 3, '', 'x').live).toBe(19_999);
  expect(countInSteps(tree, 3, nameOf(500), 'x')).toEqual({ live: 19_499, steps: 1 });
});
