import { setImmediate as nextTurn } from 'node:timers/promises';
import { type Mvcc, MvccError, type RangeRequest } from '@understudy/mvcc';
import { KeyValue, PutRequest, RangeRequest as RangeMessage } from '@understudy/protocol';
import { runTask } from '@understudy/protocol/internal';
import { StreamedList } from '@understudy/rpc-server';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { readRange } from '../../src/kv/range-list.js';
import { UNLIMITED } from '../call-memory.js';
import { flushMvcc, type MemoryMvcc, openMemoryMvcc } from '../memory-mvcc.js';

const KEYS = 12_000;
const HOLD_MS = 60_000;
const bytes = (text: string): Uint8Array => Buffer.from(text);
const all: RangeRequest = RangeMessage.create({ key: bytes('k'), rangeEnd: bytes('l') });

let memory: MemoryMvcc;
let mvcc: Mvcc;

beforeEach(async () => {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  memory = await openMemoryMvcc();
  mvcc = memory.mvcc;
  putAll();
});
afterEach(() => {
  vi.restoreAllMocks();
  vi.useRealTimers();
});

function putAll(): void {
  for (let at = 0; at < KEYS; at++) {
    mvcc.put(PutRequest.create({ key: bytes(`k${100_000 + ((at * 7) % KEYS)}`), value: bytes('v'.repeat(at % 200)) }));
  }
}

async function listOf(request: RangeRequest): Promise<StreamedList<KeyValue>> {
  const opened = mvcc.openRange(request);
  if (!opened.ok) throw new Error(opened.reason);
  const list = await runTask({}, readRange({ state: { mvcc } } as never, opened.cursor, UNLIMITED));
  if (!(list instanceof StreamedList)) throw new Error(`a list of ${list.length} was read at once`);
  return list;
}

function measured(list: StreamedList<KeyValue>): number {
  let sum = 0;
  while (
    list.measure((size) => {
      sum += size;
    })
  );
  return sum;
}

function rest(list: StreamedList<KeyValue>): KeyValue[] {
  const kvs: KeyValue[] = [];
  for (let piece = list.next(); piece !== null; piece = list.next()) kvs.push(...piece);
  return kvs;
}

const wholeOf = (request: RangeRequest): KeyValue[] => {
  const found = mvcc.range(request);
  if (!found.ok) throw new Error(found.reason);
  return found.kvs;
};

it.each([
  ['in key order', {}],
  ['the largest first', { sortOrder: 2 }],
  ['in the order of revisions, with a limit', { sortOrder: 1, sortTarget: 3, limit: 9000 }],
  ['without values', { keysOnly: true }],
])('a long range %s is read while it is sent, as of one revision', async (_name, init) => {
  const request = { ...all, ...init };
  const whole = wholeOf(request);
  const list = await listOf(request);
  mvcc.deleteRange({ key: bytes('k'), rangeEnd: bytes('l'), prevKv: false });
  mvcc.compact(mvcc.revision);
  while (mvcc.step());
  expect(measured(list)).toBe(whole.reduce((sum, kv) => sum + KeyValue.sizeOf(kv), 0));
  expect(mvcc.stats()).toMatchObject({ readers: 1, compacting: true });
  const kvs = rest(list);
  expect(kvs.map(({ key }) => Buffer.from(key).toString())).toEqual(
    whole.map(({ key }) => Buffer.from(key).toString()),
  );
  expect(Buffer.concat(kvs.map(({ value }) => value)).equals(Buffer.concat(whole.map(({ value }) => value)))).toBe(
    true,
  );
  expect(mvcc.stats().readers).toBe(0);
});

it('a short range is read at once', async () => {
  const opened = mvcc.openRange({ ...all, limit: 1500 });
  if (!opened.ok) throw new Error(opened.reason);
  const kvs = await runTask({}, readRange({ state: { mvcc } } as never, opened.cursor, UNLIMITED));
  expect(kvs).toHaveLength(1500);
  expect(mvcc.stats().readers).toBe(0);
});

it('a filter that leaves few of many keys gives a short range', async () => {
  const opened = mvcc.openRange({ ...all, minModRevision: mvcc.revision - 39 });
  if (!opened.ok) throw new Error(opened.reason);
  expect(await runTask({}, readRange({ state: { mvcc } } as never, opened.cursor, UNLIMITED))).toHaveLength(40);
});

it('a page of large values is encoded at once, and survives the reuse of the memory that it was read from', async () => {
  const page = { ...all, key: bytes('p'), rangeEnd: bytes('q') };
  const putPage = (fill: number): void => {
    for (let at = 0; at < 200; at++) {
      mvcc.put(PutRequest.create({ key: bytes(`p${at}`), value: Buffer.alloc(at === 50 ? 300_000 : 3000, fill + at) }));
    }
  };
  const encode = (kvs: KeyValue[]): Buffer => Buffer.concat(kvs.map((kv) => KeyValue.encode(kv)));
  putPage(0);
  const whole = encode(wholeOf(page));
  const list = await listOf(page);
  expect(mvcc.stats().readers).toBe(0);
  await flushMvcc(memory);
  putPage(1);
  expect(measured(list)).toBe(whole.length);
  expect(encode(rest(list)).equals(whole)).toBe(true);
});

it('a client that does not read for long does not delay compaction, and continues at the same place', async () => {
  const whole = wholeOf(all);
  const list = await listOf(all);
  measured(list);
  const first = [...(list.next() ?? []), ...(list.next() ?? [])];
  vi.advanceTimersByTime(HOLD_MS);
  expect(mvcc.stats().readers).toBe(0);
  mvcc.put(PutRequest.create({ key: bytes('k0') }));
  const kvs = [...first, ...rest(list)];
  expect(kvs.map(({ modRevision }) => modRevision)).toEqual(whole.map(({ modRevision }) => modRevision));
});

it('an answer ends with an error if its revision was compacted while its client took nothing', async () => {
  const list = await listOf(all);
  list.next();
  vi.advanceTimersByTime(HOLD_MS);
  mvcc.put(PutRequest.create({ key: bytes('k0') }));
  mvcc.compact(mvcc.revision);
  expect(() => rest(list)).toThrow('required revision has been compacted');
  list.close();
});

it.each([
  ['in key order', {}],
  ['by value', { sortOrder: 1, sortTarget: 4 }],
])('a client that reads for long without a pause does not delay compaction either: %s', async (_name, init) => {
  const request = { ...all, ...init };
  putAll();
  const whole = wholeOf(request);
  const { revision } = mvcc;
  const list = await listOf(request);
  measured(list);
  const kvs = [...(list.next() ?? [])];
  for (let seconds = 0; seconds < 40; seconds += 10) {
    expect(mvcc.stats().readers).toBe(seconds < 30 ? 1 : 0);
    vi.advanceTimersByTime(10_000);
    // The first 5,000 keys were read before the answer began.
    for (let piece = 0; piece < 2; piece++) kvs.push(...(list.next() ?? []));
  }
  putAll();
  // The first version of each key goes, and the second is the one to return.
  mvcc.compact(revision);
  while (mvcc.step());
  expect(mvcc.stats()).toMatchObject({ readers: 0, compacting: false });
  kvs.push(...rest(list));
  expect(kvs.map(({ modRevision }) => modRevision)).toEqual(whole.map(({ modRevision }) => modRevision));
});

it('an answer that takes long ends with an error if its revision is compacted between two reads', async () => {
  const list = await listOf(all);
  list.next();
  vi.advanceTimersByTime(HOLD_MS / 2);
  mvcc.put(PutRequest.create({ key: bytes('k0') }));
  mvcc.compact(mvcc.revision);
  expect(() => rest(list)).toThrow('required revision has been compacted');
  list.close();
});

it('reads few records from the disk in each turn, also to find the length or the order of old versions', async () => {
  await flushMvcc(memory);
  const { revision } = mvcc;
  putAll();
  let [clockMs, reads, most] = [performance.now(), 0, 0];
  const { store } = memory;
  const getSync = store.getSync.bind(store);
  vi.spyOn(performance, 'now').mockImplementation(() => clockMs);
  vi.spyOn(store, 'getSync').mockImplementation((key) => {
    reads += 1;
    clockMs += 1;
    return getSync(key);
  });
  let done = false;
  const count = (): void => {
    most = Math.max(most, reads);
    reads = 0;
    if (!done) setImmediate(count);
  };
  count();
  const list = await listOf({ ...all, revision, sortOrder: 1, sortTarget: 4 });
  while (list.measure(() => undefined)) await nextTurn();
  // Its cursor is closed, and must pass over what was returned.
  for (let piece = 0; piece < 6; piece++) list.next();
  vi.advanceTimersByTime(HOLD_MS);
  while (list.next()?.length === 0) await nextTurn();
  done = true;
  list.close();
  expect(most).toBeGreaterThan(0);
  expect(most).toBeLessThan(500);
});

/** A list whose reads from the disk fail `times` times, from the 100th on. */
async function listWithCorruptRecord(times: number): Promise<StreamedList<KeyValue>> {
  const openRange = vi.spyOn(mvcc, 'openRange');
  const list = await listOf(all);
  const { cursor } = openRange.mock.results[0]?.value ?? {};
  const visit = cursor.visit.bind(cursor);
  let [reads, nowMs] = [0, performance.now()];
  vi.spyOn(performance, 'now').mockImplementation(() => ++nowMs);
  cursor.visit = (...args: unknown[]) => {
    const keys = visit(...args);
    if (++reads >= 100 && reads < 100 + times) throw new MvccError('damaged-record', 'a flipped bit');
    return keys;
  };
  return list;
}

it('a long range continues at the same key once a corrupt record is repaired', async () => {
  const revisions = (kvs: KeyValue[]): string => kvs.map(({ modRevision }) => modRevision).join();
  expect(revisions(rest(await listWithCorruptRecord(3)))).toBe(revisions(wholeOf(all)));
});

it('a long range fails with a retryable error if the record is not repaired', async () => {
  const list = await listWithCorruptRecord(Number.POSITIVE_INFINITY);
  expect(() => rest(list)).toThrow(expect.objectContaining({ codeName: 'UNAVAILABLE', retryable: true }));
});
