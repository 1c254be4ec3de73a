import { KVService, MaintenanceService, PutRequest, RangeRequest, type RangeResponse } from '@understudy/protocol';
import { type Streamable, StreamedList } from '@understudy/rpc-server';
import { afterEach, expect, it } from 'vitest';
import { type LoneServer, startLoneServer } from '../lone-server.js';

const { put, range } = KVService.methods;
const CALL = { raw: null, timeoutMs: undefined };
/** Clients repeat a read after this error, on another member. */
const STOPPED = { text: 'etcdserver: server stopped', retryable: true };

let lone: LoneServer;
afterEach(() => lone.end());

it('a read that outlasts the stop of the server fails as one that may be repeated', async () => {
  lone = await startLoneServer();
  const { dispatcher } = lone.services;
  const value = new Uint8Array(1024 * 1024);
  for (const name of 'abcd') {
    await dispatcher.unary(put, PutRequest.create({ key: Buffer.from(name), value }), CALL);
  }
  const all = RangeRequest.create({ key: Buffer.from('a'), rangeEnd: Buffer.from('z'), serializable: true });
  const { kvs } = (await dispatcher.unary(range, all, CALL)) as Streamable<RangeResponse>;
  if (!(kvs instanceof StreamedList)) throw new Error('the answer is short');
  const ended = new Promise((resolve) => {
    const sink = { send: () => false, end: resolve };
    const snapshot = dispatcher.stream(MaintenanceService.methods.snapshot, sink, CALL);
    snapshot.onMessage({});
    void lone.server.stop().then(() => snapshot.onDrain());
  });
  await lone.server.stop();
  const readAll = (): void => {
    while (kvs.next() !== null);
  };
  expect(readAll).toThrow(expect.objectContaining(STOPPED));
  await expect(dispatcher.unary(range, all, CALL)).rejects.toMatchObject(STOPPED);
  expect(await ended).toMatchObject(STOPPED);
});
