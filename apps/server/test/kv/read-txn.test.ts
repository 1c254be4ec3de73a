import type { RangeCursor } from '@understudy/mvcc';
import { PutRequest, RangeRequest, TxnRequest } from '@understudy/protocol';
import { runTask } from '@understudy/protocol/internal';
import { shareTurn } from '@understudy/rpc-server';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { readTxn } from '../../src/kv/read-txn.js';
import type { Member } from '../../src/member/member.js';
import { UNLIMITED } from '../call-memory.js';
import { type MemoryMvcc, openMemoryMvcc } from '../memory-mvcc.js';

const KEYS = 6000;
/** Longer than the share of long work in a turn. */
const STEP_MS = 5;
const bytes = (text: string): Uint8Array => Buffer.from(text);
const all = { requestRange: RangeRequest.create({ key: bytes('k'), rangeEnd: bytes('l') }) };

let mvcc: MemoryMvcc['mvcc'];
let member: Member;

beforeEach(async () => {
  ({ mvcc } = await openMemoryMvcc());
  for (let at = 0; at < KEYS; at++) mvcc.put(PutRequest.create({ key: bytes(`k${at}`), value: bytes('value') }));
  member = { state: { mvcc }, header: () => ({}) } as unknown as Member;
});
afterEach(() => {
  vi.useRealTimers();
});

it('a transaction that fails leaves no range open, and no timer that keeps the state in memory', async () => {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  const openTxn = mvcc.openTxn.bind(mvcc);
  mvcc.openTxn = (request, comparisons) => {
    const txn = openTxn(request, comparisons);
    if (!txn.ok) throw new Error(txn.reason);
    (txn.responses[1]?.range as RangeCursor).next = () => {
      throw new Error('the disk is gone');
    };
    return txn;
  };
  await expect(
    runTask({}, readTxn(member, TxnRequest.create({ success: [all, all, all] }), UNLIMITED)),
  ).rejects.toThrow('the disk is gone');
  expect(mvcc.stats().readers).toBe(0);
  expect(vi.getTimerCount()).toBe(0);
});

it('a transaction of many small reads does not wait behind another long answer for each of them', async () => {
  const success = Array.from({ length: 128 }, (_, at) => ({
    requestRange: RangeRequest.create({ key: bytes(`k${at}`) }),
  }));
  let [steps, done] = [0, false];
  const other = async (): Promise<void> => {
    for (; !done; steps++) {
      const untilMs = performance.now() + STEP_MS;
      while (performance.now() < untilMs);
      await shareTurn();
    }
  };
  const ended = other();
  const { responses } = await runTask({}, readTxn(member, TxnRequest.create({ success }), UNLIMITED));
  done = true;
  await ended;
  expect(responses).toHaveLength(success.length);
  expect(steps).toBeLessThan(success.length / 2);
});
