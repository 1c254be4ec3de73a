import { Readable } from 'node:stream';
import { DeleteRangeRequest, PutRequest, TxnRequest } from '@understudy/protocol';
import { expect, it } from 'vitest';
import { encodeEntry } from '../src/commands/entry.js';
import { commands } from '../src/commands/table.js';
import { doubtfulKeys } from '../src/salvage/doubtful-keys.js';

const put = (key: string, more: Partial<PutRequest> = {}) => PutRequest.create({ key: Buffer.from(key), ...more });

it('the writes of all branches and of conditional puts are in doubt, and a plain put is not', async () => {
  const requestDeleteRange = DeleteRangeRequest.create({ key: Buffer.from('x'), rangeEnd: Buffer.from('y') });
  const txn = TxnRequest.create({
    success: [{ requestPut: put('then') }],
    failure: [{ requestTxn: TxnRequest.create({ success: [{ requestDeleteRange }, { requestPut: put('then') }] }) }],
  });
  const puts = [put('plain'), put('leased', { lease: 1n }), put('kept', { ignoreLease: true })];
  const entries = puts.map((request) => encodeEntry(commands.put, PutRequest.encode(request)));
  const spans = await doubtfulKeys(Readable.from([...entries, encodeEntry(commands.txn, TxnRequest.encode(txn))]));
  expect(spans.map(({ key, rangeEnd }) => `${key}${rangeEnd}`)).toEqual(['kept', 'leased', 'then', 'xy']);
});
