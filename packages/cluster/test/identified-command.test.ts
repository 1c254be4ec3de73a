import { expect, it, vi } from 'vitest';
import { MAX_IDS, MAX_RESULT_CHARACTERS } from '../src/state/applied-ids.js';
import { CheckpointTables } from '../src/state/checkpoint.js';
import { applyIdentified } from '../src/state/identified-command.js';

const reopened = (tables: CheckpointTables) => new CheckpointTables(tables.encode(tables.loadedAt));

it.each([undefined, null, 0, Number.NaN, 'text', 5n, Buffer.from('b'), { at: new Date(1) }])(
  'a repeated id returns the first result, %s, also after a save',
  (value) => {
    const tables = new CheckpointTables(null);
    const again = vi.fn();
    applyIdentified(tables, { id: 'a', after: 0 }, 1, () => value);
    expect(applyIdentified(reopened(tables), { id: 'a', after: 0 }, 2, again)).toEqual({
      index: 2,
      kind: 'result',
      value,
    });
    expect(again).not.toHaveBeenCalled();
  },
);

it('a retry whose id may be forgotten is not applied, and a saved table forgets the same ids', () => {
  const running = new CheckpointTables(null);
  for (let index = 1; index <= MAX_IDS + 2; index++) running.ids.add(String(index), index, index);
  for (const tables of [reopened(running), running]) {
    const answer = (id: string, after: number) => applyIdentified(tables, { id, after }, MAX_IDS + 3, () => 'new');
    expect([answer('2', 1), answer('3', 0), answer('x', 2), answer('3', 2), answer('4', 0)]).toMatchObject([
      { kind: 'expired' },
      { value: 3 },
      { value: 'new' },
      { kind: 'expired' },
      { value: 4 },
    ]);
  }
});

it('large results are dropped, the oldest first, and their ids stay', () => {
  const tables = new CheckpointTables(null);
  const kindOf = (id: string) =>
    applyIdentified(tables, { id, after: 0 }, 1, () => Buffer.alloc(MAX_RESULT_CHARACTERS / 3)).kind;
  expect([...'abcabc'].map(kindOf).slice(3)).toEqual(['result-dropped', 'result', 'result']);
});

it('a checkpoint keeps the first format until it has an id or a version', () => {
  const [plain, withId, versioned] = [
    new CheckpointTables(null),
    new CheckpointTables(null),
    new CheckpointTables(null),
  ];
  plain.comparison.begin(5, [1]);
  withId.ids.add('a', 1, 0);
  versioned.appVersion = 3;
  expect([plain, withId, versioned].map((tables) => tables.encode(tables.loadedAt)[0])).toEqual([1, 2, 2]);
  expect([reopened(plain).comparison.index, reopened(versioned).appVersion]).toEqual([5, 3]);
});
