/** Background work advances although there is never an idle moment, and a stalled consumer cannot block it for good. */
import type { RangeCursor } from '@understudy/mvcc';
import { PutRequest, RangeRequest } from '@understudy/protocol';
import { completed, MemoryDisk } from '@understudy/store/testing';
import { expect, it, onTestFinished, vi } from 'vitest';
import { StateDirectory } from '../src/database/state-directory.js';
import { ReplicatedState } from '../src/replicated-state.js';
import { nextTurn } from '../src/store/store-calls.js';

const key = Buffer.from('key');
const MIB = 1024 * 1024;

async function open(valueBytes: number) {
  const disk = new MemoryDisk();
  const directory = await StateDirectory.open('/state', disk);
  const state = await ReplicatedState.open({ directory, mvccOptions: {}, indexedRecords: 2 });
  onTestFinished(() => state.close());
  state.ladder.raiseVersion(4);
  const { mvcc } = state;
  const overwrite = async (): Promise<void> => {
    mvcc.put(PutRequest.create({ key, value: Buffer.alloc(valueBytes) }));
    mvcc.compact(mvcc.revision);
    await completed((done) => state.flush(done));
  };
  let reader: RangeCursor | undefined;
  /** At every moment, a compaction is pending and a reader is open. */
  const loadUntil = async (isDone: () => boolean): Promise<void> => {
    for (let round = 0; !isDone(); round++) {
      expect(round).toBeLessThan(100);
      const next = mvcc.openRange(RangeRequest.create({ key }));
      reader?.close();
      reader = next.ok ? next.cursor : undefined;
      await overwrite();
      await nextTurn();
      expect(mvcc.stats().compacting).toBe(true);
    }
  };
  const exists = (suffix: string): boolean => disk.files.get(directory.current + suffix) !== undefined;
  return { state, overwrite, loadUntil, exists };
}

it('value files are collected under load', async () => {
  const { loadUntil, exists } = await open(2 * MIB);
  await loadUntil(() => exists('/000001.values'));
  await loadUntil(() => !exists('/000001.values'));
});

it('the index is saved under load', async () => {
  const { loadUntil, exists } = await open(1);
  await loadUntil(() => exists('.index/0'));
});

it('a defragmentation finishes under load', async () => {
  const { state, loadUntil, exists } = await open(1000);
  await loadUntil(() => state.mvcc.revision > 5);
  const finished = vi.fn();
  void state.defragment().then(finished);
  await loadUntil(() => finished.mock.calls.length > 0);
  expect(exists('/000001.values')).toBe(false);
});

it.each<[string, (state: ReplicatedState) => Promise<AsyncIterable<unknown> | undefined>]>([
  ['an export', async (state) => (await state.openExport()).batches()],
  [
    'a snapshot for a peer',
    (state) =>
      new Promise((resolve) => state.openSnapshot((_, view) => resolve(view?.chunks(new AbortController().signal)))),
  ],
])('%s keeps its value files while it is read, and fails after it stalls', async (_, openView) => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  const { state, overwrite, exists } = await open(2 * MIB);
  for (const other of [1, 2]) state.mvcc.put(PutRequest.create({ key: Buffer.of(other), value: Buffer.alloc(MIB) }));
  await overwrite();
  const pieces = (await openView(state))?.[Symbol.asyncIterator]() as AsyncIterator<unknown>;
  await overwrite();
  await state.defragment();
  await vi.advanceTimersByTimeAsync(200_000);
  // The first piece of a snapshot is its header, which needs no read.
  await pieces.next();
  await pieces.next();
  await vi.advanceTimersByTimeAsync(200_000);
  expect(exists('/000001.values')).toBe(true);
  await vi.advanceTimersByTimeAsync(200_000);
  expect(exists('/000001.values')).toBe(false);
  await expect(async () => {
    while (!(await pieces.next()).done);
  }).rejects.toThrow('the snapshot expired');
});
