import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { rm, truncate } from 'node:fs/promises';
import { promisify } from 'node:util';
import { CompareResult, CompareTarget, verifyRecord } from '@understudy/mvcc';
import {
  CompactionRequest,
  Compare,
  DeleteRangeRequest,
  PutRequest,
  RangeRequest,
  type RequestOp,
  TxnRequest,
} from '@understudy/protocol';
import type { StateSnapshot } from '@understudy/raft-node';
import { describe, expect, it } from 'vitest';
import { commands } from '../src/commands/table.js';
import { writeBatch } from '../src/store/store-calls.js';
import { contentOf, keyOf, type Replica, replica, storeKeyOf, until } from './replicas.js';

const CORRUPT = expect.objectContaining({ code: 'damaged-record' });
const ALL = { key: keyOf(0), rangeEnd: keyOf(100) };
const put = (n: number, more: Partial<PutRequest> = {}) =>
  PutRequest.create({ key: keyOf(n), value: Buffer.from('new'), ...more });
const compact = (of: Replica) =>
  of.apply(commands.compact, CompactionRequest.create({ revision: of.state.mvcc.revision }));

describe('a corrupt version', () => {
  it('fails its read, is reported, and is replaced by the copy of a peer', async () => {
    const [own, peer] = [await replica(), await replica()];
    own.repairFrom(peer);
    await own.corrupt(10);
    const events = Promise.all([once(own.state.integrity, 'corrupt'), once(own.state.integrity, 'repaired')]);
    expect(() => own.read(10)).toThrow(CORRUPT);
    expect(await events).toMatchObject([[{ records: 1 }], [{ records: 1 }]]);
    await own.restart();
    expect(own.read(10)).toEqual(contentOf(10));
  });

  it('is repaired if each record has one good copy, and all members are corrupt', async () => {
    const all = [await replica(), await replica(), await replica()];
    for (const [position, own] of all.entries()) {
      for (let n = 40; n < 52; n++) if (n % 3 !== position) await own.corrupt(n);
      own.repairFrom(...all.filter((peer) => peer !== own));
    }
    await Promise.all(all.map(({ state }) => state.integrity.verify()));
    for (const own of all) await own.healthy();
    for (const own of all) {
      await own.restart();
      for (let n = 0; n < 100; n++) expect(own.read(n)).toEqual(contentOf(n));
    }
  });

  it('leads to all others in a truncated file', async () => {
    const [own, peer] = [await replica(), await replica()];
    own.repairFrom(peer);
    await truncate(await own.corrupt(0), 10);
    expect(() => own.read(10)).toThrow(CORRUPT);
    await until(() => expect(own.state.integrity.status().repairedRecords).toBe(50));
  });

  it('is not replaced by the same revision of another history', async () => {
    const [own, stranger] = [await replica(), await replica(10)];
    await stranger.apply(commands.put, put(10));
    own.repairFrom(stranger);
    await own.corrupt(10);
    expect(() => own.read(10)).toThrow(CORRUPT);
    await own.lacksCopies();
    expect(own.state.integrity.status().repairedRecords).toBe(0);
  });

  it('without any copy is forgotten once its key is overwritten and compacted', async () => {
    const own = await replica();
    await own.corrupt(10);
    await own.state.integrity.verify();
    await own.lacksCopies();
    expect(own.read(12)).toEqual(contentOf(12));
    await own.apply(commands.put, put(10));
    await compact(own);
    await own.healthy();
    await own.restart();
  });

  it('is repaired from the cache if no peer has it', async () => {
    const own = await replica();
    own.read(10);
    await own.corrupt(10);
    await own.state.integrity.verify();
    await own.healthy();
    await own.restart();
    expect(own.read(10)).toEqual(contentOf(10));
  });

  it('without any copy is named by its key, and does not keep a small state from opening', async () => {
    const own = await replica();
    await own.restart({ indexedRecords: 10_000 });
    await own.corrupt(10);
    await own.state.integrity.verify();
    await until(() => expect(existsSync(`${own.directory.current}.index`)).toBe(true));
    expect(own.corruption?.lackingKeys).toEqual([keyOf(10)]);
    await own.restart({ indexedRecords: 10_000 });
    expect(own.read(12)).toEqual(contentOf(12));
  });

  it('keeps its value file through a defragmentation, until it is repaired', async () => {
    const [own, peer] = [await replica(), await replica()];
    const file = await own.corrupt(10);
    await own.state.defragment();
    expect(await own.files('.values')).toContain(file);
    await own.lacksCopies();
    own.repairFrom(peer);
    await own.healthy();
    await own.state.defragment();
    expect(await own.files('.values')).not.toContain(file);
    await own.restart();
  });
});

describe('an entry that needs a corrupt version waits, and then has the result of the other members', () => {
  const compare = [
    Compare.create({ key: keyOf(10), target: CompareTarget.value, result: CompareResult.equal, value: contentOf(10) }),
  ];
  const txn = (request: Partial<TxnRequest>) => (on: Replica) => on.apply(commands.txn, TxnRequest.create(request));
  it.each<[string, (on: Replica) => Promise<unknown>]>([
    [
      'a put that keeps the value',
      (on) => on.apply(commands.put, put(10, { value: Buffer.alloc(0), ignoreValue: true })),
    ],
    [
      'a deletion with previous values',
      (on) => on.apply(commands.deleteRange, DeleteRangeRequest.create({ ...ALL, prevKv: true })),
    ],
    ['a comparison', txn({ compare, success: [{ requestPut: put(2) }] })],
    ['a put after a put', txn({ success: [{ requestPut: put(2) }, { requestPut: put(10, { prevKv: true }) }] })],
    ['a list after a put', txn({ success: [{ requestPut: put(2) }, { requestRange: RangeRequest.create(ALL) }] })],
  ])('%s', async (_name, change) => {
    const [own, peer] = [await replica(), await replica()];
    const plain = (value: unknown) =>
      JSON.stringify(value, function (name, field) {
        const raw = (this as Record<string, unknown>)[name];
        return raw instanceof Uint8Array
          ? Buffer.from(raw).toString('hex')
          : typeof raw === 'bigint'
            ? String(raw)
            : field;
      });
    const [ownEvents, peerEvents] = [own.watch(0), peer.watch(0)];
    await own.corrupt(10);
    const { index } = own.state.applied;
    const result = change(own);
    await until(() => expect(own.corruption?.blocksApply).toBe(true));
    expect(own.read(2)).toEqual(contentOf(2));
    expect(await own.flush()).toMatchObject({ index });
    own.repairFrom(peer);
    expect(plain(await result)).toBe(plain(await change(peer)));
    expect(plain(ownEvents)).toBe(plain(peerEvents));
    await own.restart();
    expect(own.state.mvcc.hashKv(0)).toEqual(peer.state.mvcc.hashKv(0));
  });
});

describe('with omitDamagedValues, a corrupt version that only the response needs delays nothing', () => {
  const deletion = (span: Partial<DeleteRangeRequest>) => DeleteRangeRequest.create({ ...span, prevKv: true });
  const txn = (op: RequestOp) => (on: Replica) =>
    on.apply(commands.txn, TxnRequest.create({ success: [op, { requestPut: put(200) }] }));
  const read = { requestRange: RangeRequest.create({ key: keyOf(10) }) };
  it.each<[string, (on: Replica) => Promise<unknown>]>([
    ['a put', (on) => on.apply(commands.put, put(10, { prevKv: true }))],
    ['a deletion', (on) => on.apply(commands.deleteRange, deletion({ key: keyOf(10) }))],
    ['a deletion of a range', (on) => on.apply(commands.deleteRange, deletion(ALL))],
    ['a list in a transaction', txn({ requestRange: RangeRequest.create(ALL) })],
    ['a read in a nested transaction', txn({ requestTxn: TxnRequest.create({ success: [read] }) })],
  ])('%s', async (_name, change) => {
    const [own, peer] = [await replica(20), await replica(20)];
    await own.restart({ mvccOptions: { omitDamagedValues: true } });
    await own.corrupt(10);
    expect(await change(own)).toMatchObject({ ok: true, isIncomplete: true });
    await change(peer);
    expect(own.state.mvcc.hashKv(0)).toEqual(peer.state.mvcc.hashKv(0));
    expect(await own.apply(commands.put, put(12, { prevKv: true }))).not.toHaveProperty('isIncomplete');
  });
});

it('a state whose LevelDB log was deleted is complete after a clean stop', async () => {
  const own = await replica(0);
  await own.fill(0, 10);
  for (const log of await own.files('.log')) await rm(log);
  await own.restart();
  expect(own.read(9)).toEqual(contentOf(9));
});

describe('a watch', () => {
  const revisionsOf = (events: { kv: { modRevision: number } }[]) => events.map(({ kv }) => kv.modRevision);

  it('waits for a corrupt previous value, and other watches go on', async () => {
    const [own, peer] = [await replica(), await replica()];
    const [all, other] = [own.watch(0), own.watch(0, 12)];
    await own.corrupt(10);
    for (const n of [8, 10, 12]) await own.apply(commands.put, put(n));
    expect([all, other].map(revisionsOf)).toEqual([[102], [104]]);
    own.repairFrom(peer);
    await until(() => expect(revisionsOf(all)).toEqual([102, 103, 104]));
    expect(Buffer.from(all[1]?.prevKv?.value ?? [])).toEqual(contentOf(10));
  });

  it('ends if its history has a gap that no scrub explains', async () => {
    const own = await replica(2);
    own.state.mvcc.copy.raiseRevision(10);
    await own.fill(2, 4);
    await own.flush();
    const request = { ...ALL, startRevision: 3, prevKv: false, noPut: false, noDelete: false };
    expect(await new Promise((compacted) => own.state.mvcc.watch(request, { events: () => true, compacted }))).toBe(4);
    await own.healthy();
  });

  it('gets all of a corrupt history', async () => {
    const [own, peer] = [await replica(), await replica()];
    await own.corrupt(10);
    const [all, one] = [own.watch(2), own.watch(2, 10)];
    await own.lacksCopies();
    own.repairFrom(peer);
    await until(() => expect([all.length, one.length]).toEqual([100, 1]));
    expect(all.map(({ kv }) => Buffer.from(kv.value))).toEqual(all.map((_, n) => contentOf(n)));
  });

  it('does not skip the last change of a revision that the store has lost', async () => {
    const [own, peer] = [await replica(), await replica()];
    for (const each of [own, peer]) {
      await each.apply(
        commands.txn,
        TxnRequest.create({ success: [{ requestPut: put(200) }, { requestPut: put(201) }] }),
      );
      await each.apply(commands.put, put(202));
      await each.restart();
    }
    own.repairFrom(peer);
    await writeBatch(own.ordered, [{ type: 'del', key: storeKeyOf(102, 1) }], true);
    const events = own.watch(102);
    await until(() => expect(events).not.toEqual([]));
    expect(revisionsOf(events)).toEqual([102, 102, 103]);
  });
});

describe('a snapshot', () => {
  async function exported({ state }: Replica): Promise<number> {
    const view = await state.openExport();
    let records = 0;
    try {
      for await (const batch of view.batches()) {
        for (const { key, value } of batch) expect(verifyRecord(key, value)).toBeNull();
        records += batch.length;
      }
      return records;
    } finally {
      view.close();
    }
  }

  it('gets the repaired version in the place of a corrupt one', async () => {
    const [own, peer] = [await replica(), await replica()];
    own.repairFrom(peer);
    await own.corrupt(10);
    expect(await exported(own)).toBe(await exported(peer));
  });

  it('fails at a corrupt block of a table, and succeeds after the rebuild that this starts', async () => {
    const [own, peer] = [await replica(), await replica()];
    own.repairFrom(peer);
    await own.corrupt(51);
    await expect(exported(own)).rejects.toEqual(CORRUPT);
    await own.healthy();
    expect(await exported(own)).toBe(await exported(peer));
  });

  it('fails if a version is missing, and succeeds after the repair that this starts', async () => {
    const [own, peer] = [await replica(), await replica()];
    own.repairFrom(peer);
    await writeBatch(own.ordered, [{ type: 'del', key: storeKeyOf(12) }], true);
    await expect(exported(own)).rejects.toEqual(CORRUPT);
    await own.healthy();
    expect(await exported(own)).toBe(await exported(peer));
  });

  it('from a peer ends the corruption, and only its install discards what was set aside', async () => {
    const [own, peer] = [await replica(), await replica()];
    await own.corrupt(51);
    await own.state.integrity.verify();
    await until(() => expect(own.directory.damaged).toHaveLength(1));
    const snapshot = (await promisify(peer.state.openSnapshot).call(peer.state)) as StateSnapshot;
    async function* chunks() {
      for await (const chunk of snapshot.chunks(new AbortController().signal)) yield Buffer.from(chunk);
    }
    const staged = await own.state.stageSnapshot(snapshot.meta, chunks());
    snapshot.close();
    expect(own.directory.damaged).toHaveLength(1);
    await promisify(own.state.installSnapshot).call(own.state, staged);
    expect([own.corruption, own.directory.damaged]).toEqual([null, []]);
    expect(own.read(51)).toEqual(contentOf(51));
  });
});
