import { PutRequest } from '@understudy/protocol';
import { expect, it } from 'vitest';
import { commands } from '../src/commands/table.js';
import { contentOf, keyOf, replica } from './replicas.js';

it('entries wait for a flush while too many records are in memory, and none is lost', async () => {
  const own = await replica();
  await own.restart({ maxUnflushedBytes: 5000 });
  let mostBytes = 0;
  for (let put = 0; put < 30; put++) {
    await own.apply(commands.put, PutRequest.create({ key: keyOf(0), ignoreValue: true }));
    mostBytes = Math.max(mostBytes, own.state.mvcc.unflushedBytes);
  }
  expect(mostBytes).toBeLessThan(7000);
  const { revision } = own.state.mvcc;
  const unflushedEntries = own.state.applied.index - own.state.durable.index;
  await own.state.close();
  await own.open();
  expect([own.state.mvcc.revision, own.read(0)]).toEqual([revision - unflushedEntries, contentOf(0)]);
});
