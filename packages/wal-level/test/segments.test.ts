/** The log on segments: what a crash or damage leaves of them, and which files there are. */
import { mkdir, readdir, readFile, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { systemDisk } from '@understudy/store';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { WalLevel } from '../src/index.js';
import { EntryPositions } from '../src/segments/entry-positions.js';
import { SegmentSequence } from '../src/segments/segment-sequence.js';
import { MemorySegments, SegmentMedium } from '../src/testing/index.js';
import { closedLog, endOfData } from './closed-log.js';
import { EMPTY_MODEL, type ModelLog, outline, outlineOf, perform, SMALL_LOG, someWork } from './log-model.js';
import { appendOf, entriesFrom, MEMBER, MemoryProcess, SegmentDisk, writeOf } from './memory-log.js';
import { append, close, compact, openerOf, readWholeLog, temporaryDirectory } from './wal-directory.js';

function copyOf(disk: SegmentDisk): SegmentDisk {
  return new SegmentDisk(disk.medium.clone(), disk.highWater.clone());
}

describe('a write that was interrupted', () => {
  test('at any byte leaves the log as before it or after it', () => {
    const disk = new SegmentDisk();
    const process = new MemoryProcess(disk).open();
    process.append(appendOf(1, 5));
    process.log.append(appendOf(6, 2), () => {});
    while (disk.medium.running === null) process.queue.step();
    const { segment, position, bytes } = disk.medium.running;
    const ends = new Set<number>();
    for (let kept = 0; kept <= bytes.length; kept++) {
      const copy = copyOf(disk);
      copy.medium.write({ segment, position, bytes: bytes.subarray(0, kept) });
      for (const rebooted of [false, true]) {
        const { error, log, loaded } = new MemoryProcess(copyOf(copy)).open({ rebooted });
        expect([error, loaded?.verdict], `${kept} of ${bytes.length} bytes`).toEqual([null, 'clean']);
        ends.add(log.lastIndex());
      }
    }
    expect([...ends]).toEqual([5, 7]);
  });
});

test('a write that was torn near the end of a segment does not hide what is written to the next one', () => {
  let moved = 0;
  // In some of these, the first write of the next start does not fit behind the last whole one.
  for (let size = 0; size < 400; size += 4) {
    const disk = new SegmentDisk();
    const first = new MemoryProcess(disk).open();
    for (let index = 1; index <= 7; index++) first.append(writeOf({ entries: entriesFrom(index, 1, 1, 230) }));
    first.append(writeOf({ entries: entriesFrom(8, 1, 1, size) }));
    first.log.append(appendOf(9, 1), () => {});
    while (disk.medium.running === null) first.queue.step();
    const torn = disk.medium.running;
    disk.medium.crash((length) => length - 60);
    for (let start = 0; start < 3; start++) {
      const { error, log, queue } = new MemoryProcess(disk).open();
      expect([error, log?.lastIndex()], `start ${start} after an entry of ${size} bytes`).toEqual([null, 8]);
      queue.clear();
    }
    const end = disk.medium.segments.get(torn.segment)?.subarray(torn.position, torn.position + 16);
    if (Buffer.compare(end ?? torn.bytes, torn.bytes.subarray(0, 16)) === 0 && disk.medium.segments.size > 1)
      moved += 1;
  }
  expect(moved).toBeGreaterThan(0);
});

describe('damage of segments', () => {
  const damage = fc.record({
    kind: fc.constantFrom('flip', 'zero', 'cut', 'lose', 'older'),
    which: fc.nat(100),
    place: fc.double({ min: 0, max: 1, noNaN: true }),
    bit: fc.nat(7),
  });

  test('never shows a wrong log, or one without an acknowledged write', { tags: 'campaign' }, async () => {
    let noticed = 0;
    await fc.assert(
      fc.property(fc.array(someWork, { minLength: 2, maxLength: 40 }), damage, (work, { kind, which, place, bit }) => {
        const disk = new SegmentDisk();
        const process = new MemoryProcess(disk).open(SMALL_LOG);
        let model: ModelLog = EMPTY_MODEL;
        let older = disk.medium.clone();
        const ever = new Set<string>();
        for (const [at, next] of work.entries()) {
          model = perform(process.log, model, next, (error) => expect(error).toBeNull());
          process.queue.drain();
          for (const entry of outline(model).split(' ').slice(4)) ever.add(entry);
          if (at === Math.floor(work.length / 2)) older = disk.medium.clone();
        }
        const { segments } = disk.medium;
        const segment = [...segments.keys()][which % segments.size] as number;
        const bytes = segments.get(segment) as Uint8Array;
        const end = endOfData(bytes);
        const at = Math.min(Math.floor(place * end), Math.max(0, end - 1));
        if (kind === 'flip') bytes[at] = (bytes[at] as number) ^ (1 << bit);
        else if (kind === 'zero') bytes.fill(0, at, at + 512);
        else if (kind === 'cut') segments.set(segment, bytes.slice(0, at));
        else if (kind === 'lose') segments.delete(segment);
        else for (const [number, content] of older.segments) segments.set(number, content);
        const again = new MemoryProcess(disk).open(SMALL_LOG);
        if (again.error === null) expect(outlineOf(again)).toBe(outline(model));
        else {
          noticed += 1;
          expect(again.error.code).toMatch(/^damaged$|^identity-/);
          const rest = new MemoryProcess(disk).open({ ...SMALL_LOG, recover: true });
          if (rest.error !== null) expect(rest.error.code).toBe('identity-lost');
          else {
            for (const entry of outlineOf(rest).split(' ').slice(4)) expect(ever).toContain(entry);
          }
        }
      }),
      { numRuns: 400 },
    );
    expect(noticed).toBeGreaterThan(50);
  });
});

describe('the files of a log', () => {
  const openLog = openerOf('segments');
  const segmentsOf = async (directory: string): Promise<string[]> =>
    (await readdir(join(directory, 'segments'))).sort();

  test('are few and small at the beginning, and those of deleted entries are used again or deleted', async () => {
    const directory = await temporaryDirectory();
    const log = await openLog(directory);
    expect((await stat(join(directory, 'segments', (await segmentsOf(directory))[0] as string))).size).toBe(256 * 1024);
    let most = 0;
    for (let batch = 0; batch < 40; batch++) {
      await append(log, writeOf({ entries: entriesFrom(batch * 10 + 1, 10, 1, 40_000) }));
      if (batch > 5) await compact(log, (batch - 5) * 10);
      most = Math.max(most, (await segmentsOf(directory)).length);
    }
    expect(most).toBeLessThan(12);
    await close(log);
    const again = await openLog(directory);
    expect([again.restoredIdentity, again.verdict]).toEqual([null, 'clean']);
    expect((await readWholeLog(again)).map(({ index }) => index)).toEqual(
      entriesFrom(341, 60).map(({ index }) => index),
    );
  });

  test('can hold a write that is larger than a segment', async () => {
    const directory = await temporaryDirectory();
    const log = await openLog(directory);
    const large = entriesFrom(1, 3, 1, 3 * 1024 * 1024);
    await append(log, writeOf({ entries: large }));
    await append(log, appendOf(4, 1));
    await close(log);
    expect((await readWholeLog(await openLog(directory))).length).toBe(4);
  });

  test('may share their folder with unrelated files', async () => {
    const directory = await closedLog('segments');
    await writeFile(join(directory, 'segments', 'notes.txt'), 'of someone else');
    const log = await openLog(directory);
    expect([log.verdict, log.lastIndex()]).toEqual(['clean', 120]);
    expect(await readFile(join(directory, 'segments', 'notes.txt'), 'utf8')).toBe('of someone else');
  });

  test('that cannot be read are an error with code io, which names the folder', async () => {
    const directory = await closedLog('segments');
    const [first = ''] = await segmentsOf(directory);
    await mkdir(join(directory, 'segments', first.replace(/^\d+/, '0000000009')));
    await expect(openLog(directory)).rejects.toMatchObject({
      code: 'io',
      message: expect.stringContaining('segments'),
    });
  });

  test('fail to be created or written on a full disk, with code full', async () => {
    const full = Object.assign(new Error('ENOSPC: no space left on device, write'), { code: 'ENOSPC' });
    const directory = await temporaryDirectory();
    const disk = { ...systemDisk, allocate: () => Promise.reject(full) };
    await expect(WalLevel.open({ directory, disk }, { identity: MEMBER, engine: 'segments' })).rejects.toMatchObject({
      code: 'full',
    });
    let left = 2;
    const openLog: typeof disk.openLog = async (path, options) => {
      const file = await systemDisk.openLog(path, options);
      const write: typeof file.write = (position, bytes, done) => {
        left -= 1;
        if (left >= 0) file.write(position, bytes, done);
        else done(full);
      };
      return { ...file, write };
    };
    const log = await WalLevel.open(
      { directory, disk: { ...systemDisk, openLog } },
      { identity: MEMBER, engine: 'segments' },
    );
    await append(log, appendOf(1, 1));
    await expect(append(log, appendOf(2, 1))).rejects.toMatchObject({ code: 'full' });
    await expect(append(log, appendOf(2, 1))).rejects.toMatchObject({ code: 'full' });
    await expect(close(log)).rejects.toMatchObject({ code: 'full' });
  });
});

test('without disk space for a large segment, the next one is small', () => {
  const sizes = { firstBytes: 100, maxBytes: 800, largeFrameBytes: Number.POSITIVE_INFINITY };
  const made: number[] = [];
  const device = new MemorySegments(new SegmentMedium(new Uint8Array(8)));
  device.make = (_segment, bytes, done) => {
    made.push(bytes);
    done(bytes > 100 ? new Error('full') : null);
  };
  const start = { segments: [{ segment: 1, bytes: 800 }], segment: 1, end: 0, sizes };
  const sequence = new SegmentSequence(device, start, () => {});
  for (const bytes of [700, 10, 20]) sequence.advance(bytes);
  expect(made).toEqual([800, 100]);
  expect(sequence.place(500)).toEqual({ segment: 2, position: 0 });
});

describe('the positions of entries', () => {
  test('are those that were set last, whatever the order', async () => {
    const step = fc.record({ from: fc.nat(60), count: fc.integer({ min: 1, max: 20 }), clears: fc.boolean() });
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 30 }), (steps) => {
        const positions = new EntryPositions();
        const model = new Map<number, number>();
        for (const [at, { from, count, clears }] of steps.entries()) {
          if (clears) positions.clear(from, from + count);
          for (let index = from; index < from + count; index++) {
            if (clears) model.delete(index);
            else {
              positions.set(index, at + 1, index * 10, 5);
              model.set(index, at + 1);
            }
          }
        }
        for (let index = 0; index < 90; index++) {
          expect(positions.get(index)?.segment).toBe(model.get(index));
          const later = [...model.keys()].filter((key) => key >= index && key < 70);
          expect(positions.next(index, 70)).toBe(later.length === 0 ? null : Math.min(...later));
          expect(positions.last(index, 70)).toBe(later.length === 0 ? null : Math.max(...later));
        }
      }),
    );
  });
});
