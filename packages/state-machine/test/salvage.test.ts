import { existsSync } from 'node:fs';
import { truncate } from 'node:fs/promises';
import { newMemberRecord } from '@understudy/cluster/internal/tables';
import { CompareResult, CompareTarget } from '@understudy/mvcc';
import { Compare, DeleteRangeRequest, PutRequest, TxnRequest } from '@understudy/protocol';
import { expect, it } from 'vitest';
import { commands } from '../src/commands/table.js';
import { salvageState } from '../src/salvage/salvage.js';
import { writeBatch } from '../src/store/store-calls.js';
import { contentOf, keyOf, type Replica, replica, storeKeyOf, until } from './replicas.js';

const put = (n: number, content: number) => PutRequest.create({ key: keyOf(n), value: contentOf(content) });
const lose = (own: Replica, key: Uint8Array) => writeBatch(own.ordered, [{ type: 'del', key }], true);

/** The damage is done after the last flush. `replay` stands for one more entry of the log. */
async function salvage(own: Replica, damage: () => Promise<unknown>, replay?: () => Promise<unknown>) {
  own.state.members.put(newMemberRecord({ id: 1, peerUrls: ['http://a:1'] }));
  await own.flush();
  await damage();
  const log = { firstIndex: 50, lastIndex: own.state.applied.index + (replay ? 1 : 0), lastTerm: 1 };
  await own.state.close();
  await own.directory.startOver();
  const salvaged = await salvageState({ directory: own.directory, memberId: 1, log });
  await own.directory.replaceCurrent(salvaged.path);
  await own.open();
  await replay?.();
  const losses = await salvaged.finish(own.state);
  await own.restart();
  return { ...losses, keys: losses.keys.map(({ key, isGuessed }) => `${Buffer.from(key)}${isGuessed ? '?' : ''}`) };
}

it('a key whose newest version is lost is listed and deleted, and all others stay', async () => {
  const own = await replica();
  await own.apply(commands.put, put(4, 1000));
  await own.apply(commands.put, put(6, 1002));
  await own.apply(commands.deleteRange, DeleteRangeRequest.create({ key: keyOf(8) }));
  const { revision } = own.state.mvcc;
  const losses = await salvage(own, () => Promise.all([own.corrupt(1000), own.corrupt(6)]));
  expect(losses).toMatchObject({ keys: ['key/00004?'], unaccounted: 0, areTablesInDoubt: false });
  expect([4, 6, 8].map((n) => own.read(n))).toEqual([undefined, contentOf(1002), undefined]);
  for (let n = 9; n < 100; n++) expect(own.read(n)).toEqual(contentOf(n));
  expect(own.state.mvcc.compactedRevision).toBeGreaterThan(revision);
});

it('a lost key that the log overwrites on a condition is not lost', async () => {
  const own = await replica();
  const compare = [
    Compare.create({ key: keyOf(4), target: CompareTarget.mod, result: CompareResult.equal, modRevision: 6 }),
  ];
  const update = () => own.apply(commands.txn, TxnRequest.create({ compare, success: [{ requestPut: put(4, 1000) }] }));
  expect(await salvage(own, () => own.corrupt(4), update)).toMatchObject({ keys: [], replayedEntries: 1 });
  expect(own.read(4)).toEqual(contentOf(1000));
});

it('the saved index names the keys of a truncated file', async () => {
  const own = await replica(6);
  await own.restart({ indexedRecords: 1 });
  await until(() => expect(existsSync(`${own.directory.current}.index`)).toBe(true));
  const losses = await salvage(own, async () => truncate(await own.corrupt(0)));
  expect(losses).toMatchObject({ keys: ['key/00000', 'key/00002', 'key/00004'], unaccounted: 0 });
});

it('a record that is gone without a trace is counted', async () => {
  const own = await replica();
  expect(await salvage(own, () => lose(own, storeKeyOf(6)))).toMatchObject({ keys: [], unaccounted: 1 });
});

it('the keys survive the loss of the applied record', async () => {
  const own = await replica();
  expect(await salvage(own, () => lose(own, Uint8Array.of(1)))).toMatchObject({ keys: [], replayedEntries: null });
  expect([own.read(99), own.state.confState.voters]).toEqual([contentOf(99), [1]]);
});

const SETTING = '\x10\x04settings';
const ROOT = '\x10\x05root';

it.each([
  ['its setting', [SETTING], 'hash'],
  ['root', [ROOT], ''],
  ['both', [SETTING, ROOT], ''],
])('authentication stays enabled after the loss of %s', async (_what, keys, passwordHash) => {
  const own = await replica();
  const { auth } = own.state.mvcc;
  auth.addUser('app', 'other', false);
  auth.addUser('root', 'hash', false);
  auth.grantRole('root', 'root');
  expect(auth.enable().ok).toBe(true);
  const losses = await salvage(own, () => Promise.all(keys.map((key) => lose(own, Buffer.from(key)))));
  expect(losses).toMatchObject({ isAuthEnabled: true, isRootLocked: passwordHash === '' });
  expect(own.state.mvcc.auth.enabled).toBe(true);
  expect(own.state.mvcc.auth.user('root')).toMatchObject({ passwordHash, noPassword: false, roles: ['root'] });
});

it('authentication that was disabled stays so after the loss of root', async () => {
  const own = await replica();
  own.state.mvcc.auth.addUser('root', 'hash', false);
  const losses = await salvage(own, () => lose(own, Buffer.from(ROOT)));
  expect(losses).toMatchObject({ isAuthEnabled: false, isRootLocked: false });
});
