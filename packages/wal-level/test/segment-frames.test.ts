/** The frames of segments: their bytes, which of them count, and where a scan finds the end of the log. */
import { crc32c } from '@understudy/store';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { entryKey, SNAPSHOT_KEY, STATE_KEY } from '../src/records/keys.js';
import { type FrameWrite, frameBytes, readFrame, writeFrame } from '../src/segments/frame.js';
import { type ScannedSegments, SegmentScan } from '../src/segments/segment-scan.js';

const MARK = Uint8Array.of(7, 1, 7, 2, 7, 3, 7, 4);

function frameOf(sequence: number, writes: readonly FrameWrite[], mark = MARK): Buffer {
  // The memory of a frame is that of earlier ones.
  const bytes = Buffer.alloc(frameBytes(writes), 0xaa);
  writeFrame(bytes, mark, sequence, writes);
  return bytes;
}

const put = (key: Uint8Array): FrameWrite => ({ type: 'put', key, value: Buffer.from('record') });

/** A write of 50 bytes, with one entry. */
const whole = (sequence: number, index = sequence): Buffer => frameOf(sequence, [put(entryKey(index))]);

/** A write of which only the first bytes have reached the file. */
const torn = (bytes: Buffer, kept: number): Buffer => bytes.fill(0, kept);

/** By their numbers. */
type Files = Record<number, Uint8Array[]>;

function scanOf(files: Files): ScannedSegments {
  const scan = new SegmentScan(MARK);
  for (const [segment, parts] of Object.entries(files)) scan.add(Number(segment), Buffer.concat(parts));
  return scan.finish();
}

function outcomeOf(files: Files): object {
  const { records, sequence, segment, end, fault } = scanOf(files);
  const entries = [1, 2, 3, 4, 5, 6, 7, 8, 9].filter((index) => records.entries.get(index) !== null);
  return { entries, sequence, segment, end, fault };
}

describe('a frame', () => {
  test('has the bytes that the format describes, whatever was in its memory', () => {
    const writes: FrameWrite[] = [
      put(STATE_KEY),
      { type: 'clear', from: 3, to: 5 },
      { type: 'del', key: SNAPSHOT_KEY },
    ];
    const hex = (...parts: string[]): Buffer => Buffer.from(parts.join('').replaceAll(' ', ''), 'hex');
    const header = hex('0701070207030704', '0900000000000000', '04000000', '06000000', '00000000', '00000000');
    const items = hex(
      '2000000000000000 06000000',
      '1000000000000003 feffffff',
      '1000000000000005 00000000',
      '2100000000000000 ffffffff',
    );
    const values = Buffer.from('record');
    header.writeUInt32LE(crc32c(values), 24);
    header.writeUInt32LE(crc32c(Buffer.concat([header.subarray(0, 28), items])), 28);
    expect(frameOf(9, writes)).toEqual(Buffer.concat([header, items, values]));
  });

  test('is not read if any byte before its values has changed', () => {
    for (let at = 0; at < 44; at++) {
      const bytes = whole(1);
      bytes.writeUInt8(bytes.readUInt8(at) ^ 1, at);
      expect(readFrame(bytes, 0, MARK), `byte ${at}`).toBeNull();
    }
  });

  test.each([
    ['is of another log', frameOf(1, [put(STATE_KEY)], Uint8Array.of(7, 1, 7, 2, 7, 3, 7, 5))],
    ['has a sequence number of 2^53', whole(2 ** 53, 1)],
    ['is cut within its header', whole(1).subarray(0, 31)],
    ['is cut within its directory', whole(1).subarray(0, 43)],
  ])('is not read if it %s', (_what, bytes) => {
    expect(readFrame(bytes, 0, MARK)).toBeNull();
  });
});

describe('a scan', () => {
  test.each<[string, Files, { entries: number[]; sequence: number; segment: number; end: number }]>([
    [
      'the oldest segments have been removed',
      { 4: [whole(6), whole(7)], 5: [whole(8)] },
      { entries: [6, 7, 8], sequence: 8, segment: 5, end: 50 },
    ],
    [
      'frames of an earlier use of the file follow',
      { 1: [whole(6), whole(7), whole(2), torn(whole(3), 47)] },
      { entries: [6, 7], sequence: 7, segment: 1, end: 100 },
    ],
    [
      'a second frame has the number of a whole one',
      { 1: [whole(1), whole(2)], 2: [whole(2, 9)] },
      { entries: [1, 2], sequence: 2, segment: 1, end: 100 },
    ],
    [
      'a torn write was replaced in the next segment',
      { 1: [whole(1), torn(whole(2, 9), 47)], 2: [whole(2)] },
      { entries: [1, 2], sequence: 2, segment: 2, end: 50 },
    ],
    [
      'a file has only a frame with the number 0, which no write has',
      { 1: [whole(0, 9)] },
      { entries: [], sequence: 0, segment: 0, end: 0 },
    ],
    [
      'the file ends with a frame without writes',
      { 1: [whole(1), frameOf(2, [])] },
      { entries: [1], sequence: 2, segment: 1, end: 82 },
    ],
    [
      'zeros follow the last frame',
      { 1: [whole(1), new Uint8Array(100)] },
      { entries: [1], sequence: 1, segment: 1, end: 50 },
    ],
  ])('finds the end and no fault if %s', (_what, files, expected) => {
    expect(outcomeOf(files)).toEqual({ ...expected, fault: null });
  });

  test.each<[string, Uint8Array[]]>([
    ['after its mark', [torn(whole(7), 8)]],
    ['within its directory', [torn(whole(7), 36)]],
    ['within its values', [torn(whole(7), 47)]],
    ['by the end of the file', [whole(7).subarray(0, 47)]],
    ['before a frame of an earlier use of the file', [torn(whole(7), 47), whole(2)]],
  ])('drops and notes a last write that was torn %s', (_where, rest) => {
    expect(outcomeOf({ 3: [whole(6), ...rest] })).toEqual({
      entries: [6],
      sequence: 6,
      segment: 3,
      end: 50,
      fault: { segment: 3, detail: 'the last write, at byte 50, is incomplete' },
    });
  });
});

describe('the records of segments', () => {
  test.each<[string, FrameWrite, number[], number[]]>([
    ['a range of entries', { type: 'clear', from: 2, to: 4 }, [1, 4], [0x20]],
    ['an entry', { type: 'del', key: entryKey(2) }, [1, 3, 4], [0x20]],
    ['the state', { type: 'del', key: STATE_KEY }, [1, 2, 3, 4], []],
  ])('lose nothing else when %s is deleted', (_what, write, entries, named) => {
    const files = { 1: [frameOf(1, [...[1, 2, 3, 4].map(entryKey), STATE_KEY].map(put)), frameOf(2, [write])] };
    expect(outcomeOf(files)).toMatchObject({ entries });
    expect([...scanOf(files).records.named.keys()]).toEqual(named);
  });

  test.each([
    ['the state', STATE_KEY, entryKey(1)],
    ['an entry', entryKey(1), STATE_KEY],
  ])('need an old segment that has only %s', (_what, older, newer) => {
    const { records } = scanOf({ 4: [frameOf(1, [put(older)])], 5: [frameOf(2, [put(newer)])] });
    expect(records.oldestSegment(6)).toBe(4);
  });
});

test('a frame has the same bytes whether or not its records are split', async () => {
  const record = fc.tuple(fc.uint8Array(), fc.uint8Array({ maxLength: 2000, size: 'max' }), fc.boolean());
  await fc.assert(
    fc.property(fc.array(record), (records) => {
      const plain = records.map(
        ([header, data], at): FrameWrite => ({ type: 'put', key: entryKey(at), value: Buffer.concat([header, data]) }),
      );
      const mixed = records.map(
        ([header, data, isSplit], at): FrameWrite =>
          isSplit
            ? { type: 'split', key: entryKey(at), header, data, dataCrc: crc32c(data) }
            : (plain[at] as FrameWrite),
      );
      const { parts } = writeFrame(Buffer.alloc(frameBytes(mixed), 0xaa), MARK, 1, mixed);
      return Buffer.concat(parts).equals(frameOf(1, plain));
    }),
  );
});
