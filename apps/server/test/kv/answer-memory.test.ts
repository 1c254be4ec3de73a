/** Reads and writes of one member, under the budget of their call. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  KVService,
  type MethodDescriptor,
  PutRequest,
  RangeRequest,
  SortOrder,
  SortTarget,
} from '@understudy/protocol';
import { closeLists, ServiceTableBuilder } from '@understudy/rpc-server';
import { type Command, commands, encodeEntry, ReplicatedState, StateDirectory } from '@understudy/state-machine';
import { waitUntil } from '@understudy/testbed';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { addKvService } from '../../src/kv/kv-service.js';
import type { Member } from '../../src/member/member.js';
import { MemberCounts } from '../../src/telemetry/member-counts.js';
import { OperationTimings } from '../../src/telemetry/operation-timings.js';
import { TestMemory } from '../call-memory.js';
import { roomOf } from '../memory-mvcc.js';

const KIB = 1024;
const MIB = 1024 * KIB;
const { put, range, deleteRange, txn } = KVService.methods;
const all = { key: Buffer.from('k'), rangeEnd: Buffer.from('l') };
const one = { key: Buffer.from('k0') };
const TOO_LARGE = { text: expect.stringMatching(/the answer would take .* member alone has/), outcome: 'not-applied' };

let directory: string;
let state: ReplicatedState;
let index = 0;
/** Runs between a proposal and its entry. */
let meanwhile: () => void;
let call: <I extends object>(method: MethodDescriptor<I>, request: Partial<I>, memory: TestMemory) => Promise<object>;

function apply<Request extends object>(command: Command<Request>, request: Request, local?: object, isAwaited = true) {
  index += 1;
  const result = state.apply({
    index,
    term: 1,
    data: encodeEntry(command, command.codec.encode(request)),
    local,
    isAwaited,
  });
  state.appliedTo(index, 1);
  return result;
}

function fill(valueBytes: number): void {
  const value = Buffer.alloc(valueBytes);
  for (let at = 0; at < 10; at++) apply(commands.put, PutRequest.create({ key: Buffer.from(`k${at}`), value }));
}

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'answer-memory-'));
  state = await ReplicatedState.open({ directory: await StateDirectory.open(directory), mvccOptions: {} });
  meanwhile = () => undefined;
  const propose: (...args: Parameters<Member['propose']>) => unknown = async (
    command,
    request,
    _call,
    _raw,
    limited,
  ) => {
    meanwhile();
    return apply(command, request, limited);
  };
  const member = {
    state,
    propose,
    memory: roomOf(state.mvcc),
    config: { maxRequestBytes: MIB, maxTxnOps: 128 },
    metrics: { counts: new MemberCounts(), operations: new OperationTimings() },
    header: () => ({}),
    readBarrier: async () => undefined,
  } as unknown as Member;
  const table = new ServiceTableBuilder();
  addKvService(table, member);
  call = async (method, request, memory) => {
    const handler = table.unary.get(method as never);
    const answer = (await handler?.(method.input.create(request), {
      raw: null,
      timeoutMs: undefined,
      memory,
    })) as object;
    closeLists(method.output, answer);
    return answer;
  };
  fill(20 * KIB);
});
afterEach(async () => {
  await state.close();
  await rm(directory, { recursive: true, force: true });
});

const ranged = (fields: Partial<RangeRequest>) => ({ requestRange: RangeRequest.create(fields) });
const written = { requestPut: PutRequest.create({ key: Buffer.from('z') }) };

describe.each<[string, MethodDescriptor<never>, object]>([
  ['a get', range as never, one],
  ['a range', range as never, all],
  ['a range by value', range as never, { ...all, sortTarget: SortTarget.VALUE, sortOrder: SortOrder.DESCEND }],
  ['a transaction of gets', txn as never, { success: [ranged(one), ranged(one)] }],
  ['a transaction of ranges', txn as never, { success: [ranged(all), ranged(all)] }],
  ['a put with prev_kv', put as never, { ...one, prevKv: true }],
  ['a deletion with prev_kv', deleteRange as never, { ...all, prevKv: true }],
  ['a write with a range', txn as never, { success: [written, ranged(all)] }],
])('%s', (_name, method, request) => {
  const send = (memory: TestMemory) => call(method, request as never, memory);

  it('is refused if its answer can never fit, and changes nothing', async () => {
    const { revision } = state.mvcc;
    await expect(send(new TestMemory(10 * KIB))).rejects.toMatchObject(TOO_LARGE);
    expect([state.mvcc.revision, state.mvcc.stats().readers]).toEqual([revision, 0]);
  });

  it('waits for a busy budget, holds nothing meanwhile, and then holds its answer', async () => {
    const [memory, { revision }] = [new TestMemory(MIB, 10 * KIB), state.mvcc];
    const answer = send(memory);
    await waitUntil('it waits', () => memory.waiting.size > 0);
    expect([memory.heldBytes, state.mvcc.revision, state.mvcc.stats().readers]).toEqual([0, revision, 0]);
    memory.setFree(MIB);
    await answer;
    expect(memory.heldBytes).toBeGreaterThan(20 * KIB);
  });
});

it('a sorted range with a limit is not refused for the keys that it passes over', async () => {
  const request = { ...all, sortTarget: SortTarget.VALUE, sortOrder: SortOrder.DESCEND, limit: 1 };
  expect(await call(range, request, new TestMemory(100 * KIB))).toMatchObject({ kvs: [{}], more: true });
});

it('a write whose keys grow before it is applied is applied, and its outcome is reported as unknown', async () => {
  meanwhile = () => fill(200 * KIB);
  const deletion = call(deleteRange, { ...all, prevKv: true }, new TestMemory(MIB));
  await expect(deletion).rejects.toMatchObject({ outcome: 'unknown', text: expect.stringContaining('was applied') });
  expect(await call(range, { ...all, countOnly: true }, new TestMemory(MIB))).toMatchObject({ count: 0 });
});

it('a write whose keys grow within the budget gets its whole answer', async () => {
  meanwhile = () => fill(50 * KIB);
  expect(await call(deleteRange, { ...all, prevKv: true }, new TestMemory(MIB))).toMatchObject({
    prevKvs: { length: 10 },
  });
});

it('a member at which nobody waits builds no answer', () => {
  const result = apply(commands.deleteRange, { ...all, prevKv: true }, undefined, false);
  expect(result).toMatchObject({ ok: true, deleted: 10, prevKvs: [] });
});

it('a put that keeps a stored value waits until the budget has memory for that value', async () => {
  const [memory, { revision }] = [new TestMemory(MIB, 10 * KIB), state.mvcc];
  const answer = call(put, { ...one, ignoreValue: true }, memory);
  await waitUntil('it waits', () => memory.waiting.size > 0);
  expect(state.mvcc.revision).toBe(revision);
  memory.setFree(MIB);
  await answer;
  expect([memory.heldBytes, state.mvcc.revision]).toEqual([0, revision + 1]);
});
