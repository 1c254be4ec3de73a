import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { systemDisk } from '@understudy/store';
import { assert, expect, it, onTestFinished, vi } from 'vitest';
import { ClusterStateMachine } from '../src/state/cluster-state-machine.js';
import { encodeEntry, USER_COMMAND } from '../src/state/entries.js';
import { MemoryDatabase } from '../src/state/memory-database.js';
import { directoryWith, filesIn } from './files.js';
import { Words } from './machines.js';

async function open(existing?: string) {
  const folder = existing ?? (await directoryWith({}));
  const words = new Words();
  const disk = { ...systemDisk };
  const state = await ClusterStateMachine.open(() => words, folder, disk);
  onTestFinished(() => state.close());
  const apply = (data = encodeEntry(USER_COMMAND, Buffer.from('word'))): void => {
    const index = state.applied.index + 1;
    state.apply({ index, term: 1, data } as never);
    state.appliedTo(index, 1);
  };
  return {
    folder,
    words,
    disk,
    state,
    apply,
    flush: promisify(state.flush).bind(state),
    install: promisify(state.installSnapshot).bind(state),
  };
}

/** Stages a snapshot of one word, which claims to be at `index`. */
async function stage(state: ClusterStateMachine, index = 1) {
  const sender = await open();
  sender.apply();
  const snapshot = await promisify(sender.state.openSnapshot).call(sender.state);
  assert(snapshot);
  return state.stageSnapshot({ ...snapshot.meta, index }, snapshot.chunks(new AbortController().signal));
}

it.each<[string, number, () => unknown]>([
  ['throws', USER_COMMAND, () => JSON.parse('{')],
  ['returns a promise', USER_COMMAND, async () => 1],
  ['gets a command of an unknown kind', 200, () => 1],
])('if apply %s, the state is neither read nor committed, even by a flush that was queued', async (_, kind, faulty) => {
  const { folder, words, state, apply, flush } = await open();
  vi.spyOn(words, 'apply').mockImplementation(faulty as () => number);
  const flushed = flush();
  expect(() => apply(Uint8Array.of(kind))).toThrow();
  await expect(flushed).rejects.toThrow();
  expect([state.readable, await filesIn(folder)]).toEqual([null, {}]);
});

it('a failed commit is final, and makes nothing durable', async () => {
  const { disk, state, apply, flush } = await open();
  apply();
  vi.spyOn(disk, 'write').mockRejectedValueOnce(new Error('EIO'));
  for (let attempt = 0; attempt < 2; attempt++) await expect(flush()).rejects.toThrow('EIO');
  expect([state.readable, state.durable.index]).toEqual([null, 0]);
});

it('a commit is synced, and does not count what is applied meanwhile', async () => {
  const { disk, state, apply, flush } = await open();
  apply();
  const write = vi.spyOn(disk, 'write').mockImplementationOnce(async () => apply());
  expect([(await flush())?.index, state.durable.index, state.applied.index]).toEqual([1, 1, 2]);
  expect(write.mock.lastCall?.[2]).toEqual({ sync: true });
});

it('apply may change its bytes without changing the log', async () => {
  const { words, apply } = await open();
  vi.spyOn(words, 'apply').mockImplementation(({ data }) => data.fill(0).length);
  const entry = Uint8Array.of(7, USER_COMMAND);
  apply(entry);
  expect(entry[0]).toBe(7);
});

it('the state is not read while a snapshot is installed, nor after it is closed', async () => {
  const { words, state, install } = await open();
  const restore = vi.spyOn(words, 'restore').mockImplementation(() => state.readable);
  await install(await stage(state));
  expect(restore).toHaveReturnedWith(null);
  expect(state.readable).toBe(words);
  await state.close();
  expect(state.readable).toBeNull();
});

it('a snapshot with the checkpoint of another index fails the state', async () => {
  const { state, install } = await open();
  await expect(install(await stage(state, 2))).rejects.toThrow('that of index 1');
  expect(state.readable).toBeNull();
});

it('a received snapshot that is damaged is not installed, and a restart deletes it', async () => {
  const { folder, state, install } = await open();
  const staged = await stage(state);
  await writeFile(join(folder, 'snapshots/received'), ' ', { flag: 'a' });
  await expect(install(staged)).rejects.toThrow('is damaged');
  expect([(await open(folder)).state.stagedSnapshot(), await filesIn(folder)]).toEqual([null, {}]);
});

it('a damaged file counts as an empty state, and a copy of it is kept', async () => {
  const folder = await directoryWith({ memory: 'not an image' });
  expect((await MemoryDatabase.open(new Words(), folder)).checkpoint()).toBeNull();
  expect(await readFile(join(folder, 'memory.damaged'), 'utf8')).toBe('not an image');
});
