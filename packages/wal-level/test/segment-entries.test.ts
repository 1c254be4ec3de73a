/** Where the entries of segments are, and in which pieces a cursor reads them. */
import type { StoreRecord } from '@understudy/store';
import { describe, expect, test } from 'vitest';
import { entryKey, indexOfKey } from '../src/records/keys.js';
import { EntryCursor } from '../src/segments/entry-cursor.js';
import { EntryPositions } from '../src/segments/entry-positions.js';
import type { SegmentDevice } from '../src/segments/segment-device.js';
import { MemorySegments, SegmentMedium } from '../src/testing/index.js';

const KIB = 1024;

/** By index. */
type Places = Record<number, [segment: number, offset: number, length: number]>;

function positionsOf(places: Places): EntryPositions {
  const positions = new EntryPositions();
  for (const [index, place] of Object.entries(places)) positions.set(Number(index), ...place);
  return positions;
}

describe('the positions of entries', () => {
  test('end with the last entry, however many there are', () => {
    const positions = new EntryPositions();
    const phantoms: number[] = [];
    for (let index = 1; index <= 2100; index++) {
      positions.set(index, 1, index * 10, 10);
      if (positions.get(index + 1) !== null) phantoms.push(index + 1);
    }
    expect(phantoms).toEqual([]);
  });

  test('are searched across a hole in both directions', () => {
    const positions = positionsOf({ 1: [1, 0, 5], 2: [1, 5, 5], 3: [1, 10, 5], 4: [1, 15, 5] });
    positions.clear(2, 4);
    expect([positions.next(2, 9), positions.last(0, 4), positions.last(2, 4)]).toEqual([4, 1, null]);
  });

  test.each([
    [1, 2, 4],
    [1, 3, 6],
    [2, 9, 3],
    [1, 9, null],
  ])('name the segment of the first entry that is left when [%i, %i) is deleted', (from, to, segment) => {
    const positions = positionsOf({ 1: [3, 0, 5], 2: [4, 0, 5], 8: [6, 0, 5] });
    positions.clear(from, to);
    expect(positions.firstSegment).toBe(segment);
  });
});

describe('a cursor', () => {
  type Answer = [error: Error | null, records: readonly StoreRecord[]];

  function cursorOf(places: Places, read: SegmentDevice['read'], { to = 9, reverse = false } = {}): EntryCursor {
    const device = new MemorySegments(new SegmentMedium(new Uint8Array(8)));
    device.read = read;
    return new EntryCursor({ entries: positionsOf(places), device, defer: (task) => task() }, { from: 1, to, reverse });
  }

  const next = (cursor: EntryCursor, maxRecords = 10): Promise<Answer> =>
    new Promise((resolve) => cursor.next(maxRecords, (...answer) => resolve(answer)));

  const zeros: SegmentDevice['read'] = (_segment, _position, length, done) => done(null, new Uint8Array(length));
  const ROW: Places = { 1: [1, 100, 5], 2: [1, 105, 5], 3: [1, 150, 5] };

  test.each<[string, Places, { to?: number; reverse?: boolean; maxRecords?: number }, string[]]>([
    ['reads neighbours together', ROW, {}, ['1 2 3']],
    ['returns no more records than are asked for', ROW, { maxRecords: 2 }, ['1 2', '3']],
    ['stops before the end of its range', ROW, { to: 3 }, ['1 2']],
    ['reads backwards one by one', ROW, { reverse: true }, ['3', '2', '1']],
    ['goes on after a hole', { 1: [1, 0, 5], 3: [1, 5, 5] }, {}, ['1', '3']],
    ['reads from one segment at a time', { 1: [1, 0, 5], 2: [2, 5, 5], 3: [2, 10, 5] }, {}, ['1', '2 3']],
    ['reads again for an entry that lies before its predecessor', { 1: [1, 50, 5], 2: [1, 0, 5] }, {}, ['1', '2']],
    [
      'reads up to 256 KiB at once, and a larger entry alone',
      { 1: [1, KIB, 255 * KIB], 2: [1, 256 * KIB, KIB], 3: [1, 257 * KIB, 1], 4: [1, 258 * KIB, 300 * KIB] },
      {},
      ['1 2', '3', '4'],
    ],
  ])('%s', async (_what, places, { maxRecords, ...range }, expected) => {
    const cursor = cursorOf(places, zeros, range);
    for (const piece of [...expected, '']) {
      const [error, records] = await next(cursor, maxRecords);
      expect([error, records.map(({ key }) => indexOfKey(key)).join(' ')]).toEqual([null, piece]);
    }
  });

  test('reads only from the first entry to the last, and gives each its own bytes', async () => {
    const file = Buffer.from('....one..three....');
    const reads: number[][] = [];
    const cursor = cursorOf({ 1: [7, 4, 3], 2: [7, 9, 5] }, (segment, position, length, done) => {
      reads.push([segment, position, length]);
      done(null, file.subarray(position, position + length));
    });
    const records = ['one', 'three'].map((text, at) => ({ key: entryKey(at + 1), value: Buffer.from(text) }));
    expect(await next(cursor)).toEqual([null, records]);
    expect(reads).toEqual([[7, 4, 10]]);
  });

  test('passes on the error of a read, with no records', async () => {
    const error = new Error('EIO');
    const cursor = cursorOf(ROW, (_segment, _position, _length, done) => done(error, null));
    expect(await next(cursor)).toEqual([error, []]);
  });
});
