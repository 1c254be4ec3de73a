import { Client } from '@understudy/client';
import { expectEventually, TestCluster, type TestMember, waitUntil } from '@understudy/testbed';
import { afterEach, it } from 'vitest';

let cluster: TestCluster;
let client: Client;

afterEach(async () => {
  await client.close();
  await cluster.stop();
});

async function voteToo(name: string): Promise<TestMember> {
  const member = await cluster.prepareMember(name);
  await client.cluster.memberAdd({ peerUrls: [member.peerUrl] });
  member.process.start();
  await waitUntil(`${name} votes`, async () => {
    const { members } = await client.cluster.memberList();
    return members.some((known) => known.name === name && !known.isLearner);
  });
  return member;
}

it('a voter that was away while all others were replaced catches up with members that it never met', async () => {
  cluster = await TestCluster.start({ flags: ['--election-timeout=3000'] });
  const [first, second, away] = cluster.members as [TestMember, TestMember, TestMember];
  await away.process.end('SIGKILL');
  client = new Client({ endpoints: [first.clientUrl, second.clientUrl] }, { timeoutMs: 20_000 });
  const others = [await voteToo('n4'), await voteToo('n5')];
  const ids = await Promise.all([first, second].map((member) => cluster.status(member)));
  await client.close();
  client = new Client({ endpoints: others.map(({ clientUrl }) => clientUrl) }, { timeoutMs: 20_000 });
  for (const { id } of ids) await client.cluster.memberRemove(Number(id));
  for (const { process } of [first, second]) await process.end('SIGKILL');
  await client.put('after', 'all were replaced');
  const { revision } = await cluster.status(others[0] as TestMember);
  away.process.start();
  await expectEventually('it has what they wrote', async () => (await cluster.status(away)).revision === revision);
}, 180_000);
