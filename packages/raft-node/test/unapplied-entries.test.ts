import { type Entry, EntryType } from '@understudy/raft-core';
import { expect, test } from 'vitest';
import { UnappliedEntries } from '../src/log/unapplied-entries.js';

const batch = (term: number, ...indexes: number[]): Entry[] =>
  indexes.map((index) => ({ index, term, type: EntryType.Normal, data: new Uint8Array(0) }));

test('a batch is freed once all of its entries are applied', () => {
  const unapplied = new UnappliedEntries();
  unapplied.add(batch(1, 1, 2));
  unapplied.add(batch(1, 3, 4));
  unapplied.dropThrough(3);
  expect([unapplied.slice(2, 4, 1), unapplied.slice(4, 4, 1)]).toEqual([null, batch(1, 4)]);
});

test('a leader that is elected again does not get the entries of its former term', () => {
  const unapplied = new UnappliedEntries();
  unapplied.add(batch(1, 5, 6));
  unapplied.add(batch(3, 6, 7));
  expect([unapplied.slice(5, 7, 3), unapplied.slice(6, 7, 3)]).toEqual([null, batch(3, 6, 7)]);
});
