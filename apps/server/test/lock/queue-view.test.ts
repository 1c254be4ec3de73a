/** The view of a queue on a state alone, so that a test decides when watches catch up and when the state is replaced. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Mvcc } from '@understudy/mvcc';
import { DeleteRangeRequest, PutRequest, RangeRequest, SortOrder, SortTarget, TxnRequest } from '@understudy/protocol';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { prefixOf } from '../../src/lock/queue-front.js';
import { type Head, type QueueView, QueueViews } from '../../src/lock/queue-view.js';
import { openMemoryMvcc } from '../memory-mvcc.js';
import { countWalkedKeys } from './walked-keys.js';

const name = Buffer.from('q');
const put = (id: number) => ({ requestPut: PutRequest.create({ key: Buffer.from(`q/${id}`) }) });
const remove = (id: number) => ({ requestDeleteRange: DeleteRangeRequest.create({ key: Buffer.from(`q/${id}`) }) });
const ids = (count: number): number[] => Array.from({ length: count }, (_, id) => id);

const openState = async (): Promise<Mvcc> => (await openMemoryMvcc()).mvcc;

function write(mvcc: Mvcc, ...success: TxnRequest['success']): void {
  expect(mvcc.txn(TxnRequest.create({ success })).ok).toBe(true);
  mvcc.endApply();
}

/** Runs the background work of the state until the view has the present head. */
async function present(view: QueueView, mvcc: Mvcc): Promise<Head> {
  let isDone = false;
  const head = view.headSince(mvcc.revision).finally(() => {
    isDone = true;
  });
  while (!isDone) {
    mvcc.step();
    await nextTurn();
  }
  return head;
}

function keysAfter(start: Head): (string | undefined)[] {
  const keys = [];
  for (let head = start.next; head !== null; head = head.next) keys.push(head.first?.key);
  return keys;
}

test('the heads of a view are those that a sorted range finds at each revision', async () => {
  const change = fc.tuple(fc.boolean(), fc.nat(11)).map(([isPut, id]) => (isPut ? put(id) : remove(id)));
  const nested = change.map((op) => ({ requestTxn: TxnRequest.create({ success: [op] }) }));
  const history = fc.array(fc.array(nested, { minLength: 1, maxLength: 4 }), { maxLength: 40, size: 'max' });
  const property = fc.asyncProperty(history, fc.nat(10), async (revisions, before) => {
    const mvcc = await openState();
    for (const success of revisions.slice(0, before)) mvcc.txn(TxnRequest.create({ success }));
    const view = new QueueViews({ state: { mvcc }, memory: { freeBytes: 1e9 } }).open(name);
    let head = await present(view, mvcc);
    for (const success of revisions.slice(before)) mvcc.txn(TxnRequest.create({ success }));
    await present(view, mvcc);
    for (let { revision } = head; revision <= mvcc.revision; revision++) {
      if (head.next?.revision === revision) head = head.next;
      const order = { sortTarget: SortTarget.CREATE, sortOrder: SortOrder.ASCEND };
      const found = mvcc.range(RangeRequest.create({ ...prefixOf(name), ...order, revision, limit: 1 }));
      expect(head.first && view.read(head.first, revision)).toEqual(found.ok ? found.kvs[0] : found);
    }
    view.close();
    expect(mvcc.stats()).toMatchObject({ watches: 0, readers: 0 });
  });
  await fc.assert(property, { numRuns: 100 });
});

test('20,000 entries come first in turn, and each costs a constant number of visits', async () => {
  const mvcc = await openState();
  const walked = countWalkedKeys(mvcc);
  const view = new QueueViews({ state: { mvcc }, memory: { freeBytes: 1e9 } }).open(name);
  const start = await present(view, mvcc);
  const all = ids(20_000);
  for (const id of all) write(mvcc, put(id));
  for (const id of all) {
    write(mvcc, remove(id));
    if (id % 100 === 0) await present(view, mvcc);
  }
  await present(view, mvcc);
  expect(keysAfter(start)).toEqual([...all.map((id) => `q/${id}`), undefined]);
  expect(walked.keys).toBeLessThan(16 * all.length);
  view.close();
}, 60_000);

test.each([
  ['in one batch', undefined],
  ['too large for a batch', 100_000],
])('one revision that deletes very many entries makes one head, if its events are %s', async (_, maxGatheredBytes) => {
  const { mvcc } = await openMemoryMvcc({ maxGatheredBytes });
  const view = new QueueViews({ state: { mvcc }, memory: { freeBytes: 1e9 } }).open(name);
  const start = await present(view, mvcc);
  for (const id of ids(6000)) write(mvcc, put(id));
  const most = DeleteRangeRequest.create({ key: Buffer.from('q/0'), rangeEnd: Buffer.from('q/9') });
  write(mvcc, { requestDeleteRange: most });
  write(mvcc, remove(9));
  await present(view, mvcc);
  expect(keysAfter(start)).toEqual(['q/0', 'q/9', 'q/90']);
  view.close();
  expect(mvcc.stats()).toMatchObject({ watches: 0, readers: 0 });
});

test.each([
  ['is read', false, false],
  ['is followed', true, false],
  ['is followed, and the history between them is compacted', true, true],
])('a waiter gets its turn if a snapshot replaces the state while the queue %s', async (_, isRead, isCompacted) => {
  const [old, next] = [await openState(), await openState()];
  for (const mvcc of [old, next]) for (const id of ids(3000)) write(mvcc, put(id));
  for (const id of ids(5)) write(next, remove(id));
  if (isCompacted) next.compact(next.revision);
  const state = { mvcc: old };
  const view = new QueueViews({ state, memory: { freeBytes: 1e9 } }).open(name);
  if (isRead) await present(view, old);
  else while (old.stats().readers === 0) await Promise.resolve();
  const woken: number[] = [];
  // The first revision of a state has no change.
  for (const id of [5, 6]) view.onTurn(id + 2, () => woken.push(id));
  state.mvcc = next;
  old.moveWatchesTo(next);
  expect(await present(view, next)).toMatchObject({ first: { key: 'q/5' }, followsGap: !isRead || isCompacted });
  expect(woken).toEqual([5]);
  view.close();
  for (const mvcc of [old, next]) expect(mvcc.stats()).toMatchObject({ watches: 0, readers: 0 });
});

test('a view without memory for its front still finds each head, and returns what it has taken', async () => {
  const mvcc = await openState();
  const memory = { freeBytes: 1000 };
  const all = ids(50);
  for (const id of all) write(mvcc, put(id));
  const view = new QueueViews({ state: { mvcc }, memory }).open(name);
  const start = await present(view, mvcc);
  expect(Math.abs(memory.freeBytes)).toBeLessThan(200);
  for (const id of all.slice(0, 30)) {
    write(mvcc, remove(id));
    await present(view, mvcc);
  }
  expect(keysAfter(start)).toEqual(all.slice(1, 31).map((id) => `q/${id}`));
  view.close();
  expect(memory.freeBytes).toBe(1000);
});
