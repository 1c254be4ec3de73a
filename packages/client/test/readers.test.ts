import { etcdErrors, LadderMember, MemberViewResponse, type ResponseHeader } from '@understudy/protocol';
import { expect, it, onTestFinished } from 'vitest';
import { Client, op } from '../src/index.js';
import { eventually } from './eventually.js';
import { FakeCluster } from './fake/fake-cluster.js';

/** A voter that lists a reader, with `listed` in place of its true identity. The reader serves only ranges. */
async function start(listed: Partial<ResponseHeader> = {}) {
  const cluster = await FakeCluster.start(2);
  const [voter, reader] = [cluster.member(0), cluster.member(1)];
  cluster.elect(voter);
  reader.isLearner = true;
  reader.isReader = true;
  const client = new Client({ endpoints: [voter.endpoint] }, { readers: 'all', roleRecheckMs: 20, retry: 'never' });
  onTestFinished(async () => {
    await client.close();
    await cluster[Symbol.asyncDispose]();
  });
  const header = { ...(await client.put('k', 'v')).header, memberId: reader.id, ...listed };
  const { clientUrls } = reader.describe();
  const members = [LadderMember.create({ id: header.memberId, role: 'reader', clientUrls })];
  voter.intercept = ({ name }, call) => {
    if (name === 'MemberView') call.respond(MemberViewResponse.create({ header, leader: voter.id, members }));
    return name === 'MemberView';
  };
  return { client, reader };
}

it('a reader gets no more call types that it has refused, but still gets ranges', async () => {
  const { client, reader } = await start();
  let refusals = 0;
  reader.refuseWatch = () => {
    refusals += 1;
    return etcdErrors.notSupportedForLearner.text;
  };
  await eventually(async () => (await client.get('k')).header.memberId === reader.id, 'the reader is found');
  for (let i = 0; i < 3; i++) {
    await client.txn({ success: [op.get('k')] });
    await client.watch('k').started;
  }
  expect([reader.countOf('Txn'), refusals]).toEqual([1, 1]);
  expect((await client.get('k')).header.memberId).toBe(reader.id);
});

it.each([{ clusterId: 99 }, { memberId: 99 }])(
  'a machine whose ids differ from those of the listed reader (%o) gets only status calls',
  async (listed) => {
    const { client, reader } = await start(listed);
    await eventually(async () => {
      await client.get('k');
      return reader.connections > 1;
    }, 'the address is dialled again');
    expect(new Set(reader.calls)).toEqual(new Set(['Status']));
  },
);
