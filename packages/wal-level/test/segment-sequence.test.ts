/** Where a frame goes, and when segments are made and removed. */
import { describe, expect, test, vi } from 'vitest';
import { SegmentSequence } from '../src/segments/segment-sequence.js';
import { ManualSegments } from './manual-segments.js';

/** Segments of 100 bytes from 1 to `last`; the log ends at `end` of `segment`. */
function sequenceOf({ last = 1, segment = 1, end = 0 }): { device: ManualSegments; sequence: SegmentSequence } {
  const device = new ManualSegments();
  const segments = Array.from({ length: last }, (_, at) => ({ segment: at + 1, bytes: 100 }));
  const sizes = { firstBytes: 100, maxBytes: 800, largeFrameBytes: 90 };
  return { device, sequence: new SegmentSequence(device, { segments, segment, end, sizes }, () => {}) };
}

function write(sequence: SegmentSequence, frameBytes: number): void {
  sequence.place(frameBytes);
  sequence.advance(frameBytes);
}

test.each([
  ['that fills the segment exactly stays in it', { last: 2, end: 60 }, 40, { segment: 1, position: 60 }],
  ['that is a byte too long begins the next segment', { last: 2, end: 60 }, 41, { segment: 2, position: 0 }],
  ['that is too long stays if there is no next segment', { last: 1, end: 60 }, 41, { segment: 1, position: 60 }],
  ['that is longer than an empty segment stays in it', { last: 2, end: 0 }, 500, { segment: 1, position: 0 }],
])('a frame %s', (_title, start, bytes, place) => {
  expect(sequenceOf(start).sequence.place(bytes)).toEqual(place);
});

describe('the next segment', () => {
  test('is made with twice the size once three quarters of the present one are used', () => {
    const { device, sequence } = sequenceOf({ last: 2, end: 100 });
    expect(sequence.place(74).segment).toBe(2);
    sequence.advance(74);
    expect([device.calls, sequence.idle]).toEqual([[], true]);
    sequence.advance(1);
    expect([device.calls, sequence.idle]).toEqual([['make 3 of 200'], false]);
  });

  test.each([
    ['is made at once and without zeros after a segment of large frames', [100], ['make 3 of 0']],
    ['is not made early after one large frame among small ones', [90, 5, 5], []],
  ])('%s', (_title, frames, calls) => {
    const { device, sequence } = sequenceOf({ last: 2 });
    for (const bytes of [...frames, 1]) write(sequence, bytes);
    expect(device.calls).toEqual(calls);
  });

  test('is preallocated again after a segment of small frames', () => {
    const { device, sequence } = sequenceOf({ last: 2 });
    for (const bytes of [100, 50, 50]) write(sequence, bytes);
    device.end('make 3 of 0');
    for (const bytes of [50, 50, 50]) write(sequence, bytes);
    expect([device.calls, sequence.newest]).toEqual([['make 3 of 0', 'make 4 of 400'], 3]);
  });

  test('begins early if a growing segment gets many small frames', () => {
    const { device, sequence } = sequenceOf({ last: 2 });
    for (const bytes of [100, 50, 50]) write(sequence, bytes);
    device.end('make 3 of 0');
    write(sequence, 1);
    device.end('make 4 of 400');
    for (const bytes of [1, 1]) write(sequence, bytes);
    expect([sequence.newest, sequence.place(1).segment]).toEqual([3, 4]);
  });

  test.each([
    [255, 200],
    [256, 6400],
  ])('for large frames, after %i segments of 100 bytes, may grow to %i', (segment, bytes) => {
    const { device, sequence } = sequenceOf({ last: segment + 1, segment });
    const { makeGrowing } = Object.assign(device, { makeGrowing: vi.fn() });
    for (const frameBytes of [100, 100]) write(sequence, frameBytes);
    expect(makeGrowing).toHaveBeenCalledExactlyOnceWith(segment + 2, bytes, expect.any(Function));
  });

  test('is retried at the minimum size after a failed allocation; the one after it grows again', () => {
    const { device, sequence } = sequenceOf({});
    sequence.advance(80);
    device.end('make 2 of 200', new Error('full'));
    sequence.advance(24);
    expect([device.calls, sequence.failure]).toEqual([['make 2 of 200'], null]);
    sequence.advance(1);
    device.end('make 2 of 100');
    sequence.place(80);
    sequence.advance(80);
    expect(device.calls).toEqual(['make 2 of 200', 'make 2 of 100', 'make 3 of 200']);
  });
});

describe('old segments', () => {
  test('are removed one after the other, the oldest first', () => {
    const { device, sequence } = sequenceOf({ last: 4, segment: 4 });
    sequence.removeBefore(3);
    sequence.removeBefore(3);
    expect([device.calls, sequence.idle]).toEqual([['remove 1'], false]);
    device.end('remove 1');
    device.end('remove 2');
    expect(device.calls).toEqual(['remove 1', 'remove 2']);
    expect(sequence).toMatchObject({ idle: true, length: 2, newest: 4, failure: null });
  });

  test('stay after a removal has failed, so that there is no gap', () => {
    const { device, sequence } = sequenceOf({ last: 3, segment: 3 });
    const failure = new Error('EIO');
    sequence.removeBefore(3);
    device.end('remove 1', failure);
    expect([device.calls, sequence.failure]).toEqual([['remove 1'], failure]);
  });
});

test('after a stop, nothing more is made or removed', () => {
  const { device, sequence } = sequenceOf({ last: 3, segment: 3 });
  sequence.removeBefore(3);
  sequence.stop();
  device.end('remove 1');
  sequence.advance(100);
  expect([device.calls, sequence.idle]).toEqual([['remove 1'], true]);
});
