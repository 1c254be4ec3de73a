/** The store on segments: what it deletes and writes again, and what it refuses after a failure or a close. */
import type { StoreWrite } from '@understudy/store';
import { completed } from '@understudy/store/testing';
import { describe, expect, test } from 'vitest';
import { entryKey, SNAPSHOT_KEY, STATE_KEY } from '../src/records/keys.js';
import { SegmentScan } from '../src/segments/segment-scan.js';
import { SegmentStore } from '../src/segments/segment-store.js';
import { ManualSegments } from './manual-segments.js';

const CLOSED = { name: 'StoreError', code: 'closed', message: 'the segments are closed' };
const EIO = new Error('EIO');

const put = (key: Uint8Array, bytes = 1): StoreWrite => ({ type: 'put', key, value: new Uint8Array(bytes) });

/** An empty store with two segments of 1,000 bytes. */
function newStore() {
  const device = new ManualSegments();
  const mark = new Uint8Array(8).fill(7);
  const scanned = new SegmentScan(mark).finish();
  const segments = [1, 2].map((segment) => ({ segment, bytes: 1000 }));
  const sizes = { firstBytes: 1000, maxBytes: 1000, largeFrameBytes: Number.POSITIVE_INFINITY };
  const store = new SegmentStore({ device, defer: queueMicrotask }, { mark, scanned, segments, sizes });
  const begin = (...writes: StoreWrite[]) => completed((done) => store.batch(writes, { sync: true }, done));
  return {
    device,
    store,
    begin,
    /** A whole batch, which must go to `segment`. */
    write(segment: number, ...writes: StoreWrite[]): Promise<void> {
      const written = begin(...writes);
      device.end(`write ${segment}`);
      return written;
    },
    clear: (from: number, to: number) =>
      completed((done) => store.clear({ gte: entryKey(from), lt: entryKey(to) }, done)),
    close: () => completed((done) => store.close(done)),
    /** The segment that each of the records besides the entries is in. */
    places: () => [...scanned.records.named.values()].map(({ segment }) => segment),
  };
}

describe('a record other than an entry', () => {
  test('is written again once its segment has no entry, and the segment is removed', async () => {
    const { device, write, clear, places } = newStore();
    await write(1, put(STATE_KEY), put(SNAPSHOT_KEY), put(entryKey(1), 600));
    await write(2, put(STATE_KEY), put(entryKey(2), 400));
    await clear(1, 2);
    await write(2);
    expect([places(), device.calls.at(-1)]).toEqual([[2, 1], 'write 2']);
    await write(2);
    expect([places(), device.calls.at(-1)]).toEqual([[2, 2], 'remove 1']);
  });

  test('is written again if there is no entry at all', async () => {
    const { device, write, places } = newStore();
    await write(1, put(SNAPSHOT_KEY, 100), put(STATE_KEY, 600));
    await write(2, put(STATE_KEY, 400));
    await write(2);
    expect([places(), device.calls.at(-1)]).toEqual([[2, 2], 'remove 1']);
  });
});

describe('a batch is refused', () => {
  test('after a write has failed, of which nothing can be read', async () => {
    const { device, store, begin } = newStore();
    const failed = begin(put(STATE_KEY), put(entryKey(1)));
    device.end('write 1', EIO);
    await expect(failed).rejects.toBe(EIO);
    expect([store.getSync(STATE_KEY), store.getSync(entryKey(1))]).toEqual([undefined, undefined]);
    await expect(begin(put(STATE_KEY))).rejects.toBe(EIO);
    expect(device.calls).toEqual(['write 1']);
  });

  test('after a removal has failed', async () => {
    const { device, begin, write } = newStore();
    await write(1, put(STATE_KEY, 600));
    await write(2, put(STATE_KEY, 600));
    device.end('remove 1', EIO);
    await expect(begin(put(STATE_KEY))).rejects.toBe(EIO);
  });

  test('while another one runs', () => {
    const { store, begin } = newStore();
    void begin(put(STATE_KEY));
    expect(() => store.batch([], { sync: true }, () => {})).toThrow('a batch was begun before the last one was done');
  });
});

describe('a close', () => {
  test('waits for the running write, refuses the next, and begins no removal', async () => {
    const { device, begin, write, close } = newStore();
    await write(1, put(STATE_KEY, 600));
    const running = begin(put(STATE_KEY, 900));
    const closing = [close(), close()];
    await expect(begin(put(STATE_KEY))).rejects.toMatchObject(CLOSED);
    expect(device.calls).toEqual(['write 1', 'write 2']);
    device.end('write 2');
    device.end('close');
    await Promise.all([running, ...closing]);
    expect(device.calls).toEqual(['write 1', 'write 2', 'close']);
  });

  test.each([
    ['remove 1', 'make 3 of 1000'],
    ['make 3 of 1000', 'remove 1'],
  ])('waits for "%s", and then for "%s"', async (first, second) => {
    const { device, write, close } = newStore();
    await write(1, put(STATE_KEY, 600));
    await write(2, put(STATE_KEY, 900));
    const closing = close();
    device.end(first);
    expect(device.calls).not.toContain('close');
    device.end(second);
    device.end('close');
    await closing;
  });

  test('ends all reads and writes, and may be repeated', async () => {
    const { device, store, begin, clear, close } = newStore();
    const closing = close();
    device.end('close');
    await closing;
    expect(() => store.getSync(STATE_KEY)).toThrow(CLOSED.message);
    expect(() => store.cursor({})).toThrow(CLOSED.message);
    await expect(begin(put(STATE_KEY))).rejects.toMatchObject(CLOSED);
    await expect(clear(1, 2)).rejects.toMatchObject(CLOSED);
    await close();
    expect(device.calls).toEqual(['close']);
  });
});
