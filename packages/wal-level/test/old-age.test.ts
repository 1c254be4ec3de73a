/** A log that has been written for years. */
import { readdir, rename } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { SegmentSequence } from '../src/segments/segment-sequence.js';
import { MemorySegments, SegmentMedium } from '../src/testing/index.js';
import { entriesFrom, writeOf } from './memory-log.js';
import { append, close, compact, openLog, readWholeLog, temporaryDirectory } from './wal-directory.js';

/** So that entries are read from their segments. */
const LITTLE_MEMORY = { tailBytes: 64 * 1024 };

test.for([2 ** 21, 2 ** 31, 2 ** 32, 10 ** 10, 10 ** 15])(
  'a log is written, read, compacted and opened across segment %i',
  async (limit) => {
    const directory = await temporaryDirectory();
    const folder = join(directory, 'segments');
    await close(await openLog(directory, { engine: 'segments' }));
    const [first = ''] = await readdir(folder);
    await rename(join(folder, first), join(folder, first.replace(/^\d+/, `${limit - 1}`.padStart(10, '0'))));

    const written = entriesFrom(1, 40, 1, 25_001);
    const log = await openLog(directory, LITTLE_MEMORY);
    for (const entry of written) await append(log, writeOf({ entries: [entry] }));
    const outline = ({ index, data }: (typeof written)[number]): string =>
      `${index} ${Buffer.from(data).toString('hex')}`;
    expect((await readWholeLog(log)).map(outline)).toEqual(written.map(outline));
    await close(log);

    const again = await openLog(directory, LITTLE_MEMORY);
    expect(again.verdict).toBe('clean');
    expect((await readWholeLog(again)).map(outline)).toEqual(written.map(outline));
    await compact(again, 39);
    for (const entry of entriesFrom(41, 5)) await append(again, writeOf({ entries: [entry] }));
    await close(again);
    const numbers = (await readdir(folder))
      .filter((name) => name.endsWith('.segment'))
      .map((name) => parseInt(name, 10));
    expect(Math.min(...numbers)).toBeGreaterThanOrEqual(limit);
  },
);

test('if no new segment can be created, the log fails before the current one grows too large to read', () => {
  const noFiles = new Error('EMFILE');
  const device = new MemorySegments(new SegmentMedium(new Uint8Array(8)));
  device.make = (_segment, _bytes, done) => done(noFiles);
  const sizes = { firstBytes: 100, maxBytes: 800, largeFrameBytes: Number.POSITIVE_INFINITY };
  const sequence = new SegmentSequence(
    device,
    { segments: [{ segment: 1, bytes: 800 }], segment: 1, end: 0, sizes },
    () => {},
  );
  sequence.advance(2 ** 29);
  expect(sequence.failure).toBeNull();
  sequence.advance(2 ** 29);
  expect(sequence.failure).toBe(noFiles);
});

test('a log tells the sizes of the entries that it was opened with', async () => {
  const directory = await temporaryDirectory();
  const log = await openLog(directory);
  await append(log, writeOf({ entries: entriesFrom(1, 9, 1, 100_000) }));
  await compact(log, 2);
  await close(log);
  expect((await openLog(directory)).sizesAtOpen).toEqual([
    { lastIndex: 5, bytes: 300_000 },
    { lastIndex: 8, bytes: 300_000 },
    { lastIndex: 9, bytes: 100_000 },
  ]);
});
