import { expect, it } from 'vitest';
import { KVService, MAX_CALL_ID, PutRequest, PutResponse, type ServerCall } from '../src/index.js';
import { link, settle } from './linked-sessions.js';

it('call ids begin again after the last one, and leave out those that still wait', async () => {
  const calls: ServerCall[] = [];
  const { client, failures } = link({ unary: (_method, _request, call) => void calls.push(call) });
  const put = () => client.unary(KVService.methods.put, PutRequest.create({ key: Buffer.from('k') }));
  const answers = [put()];
  (client as unknown as { dispatch: { lastId: number } }).dispatch.lastId = MAX_CALL_ID - 1;
  answers.push(put(), put());
  await settle();
  expect(calls.map(({ id }) => id)).toEqual([1, MAX_CALL_ID, 2]);
  for (const call of calls) call.respond(PutResponse.create({}));
  await Promise.all(answers);
  expect(failures).toEqual([]);
});
