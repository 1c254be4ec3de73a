// The command `leave` against real servers, with users on.
import { Client } from '@understudy/client';
import { DepartureService } from '@understudy/protocol';
import { TestCluster, type TestMember, waitUntil } from '@understudy/testbed';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { type Captured, capture } from '../capture.js';

interface EndpointStatus {
  readonly Status: { readonly leader: number; readonly header: { readonly member_id: number } };
}

let cluster: TestCluster;

const at = (name: string, ...args: string[]): Promise<Captured> =>
  capture(['--endpoints', cluster.member(name).clientUrl, '--command-timeout=20s', '--user=root:secret', ...args]);

const connect = (): Client =>
  new Client({ endpoints: cluster.endpoints, auth: { user: 'root', password: 'secret' } }, { timeoutMs: 20_000 });

const idOfN2 = async (client: Client): Promise<number> =>
  (await client.cluster.memberList()).members.find(({ name }) => name === 'n2')?.id as number;

beforeAll(async () => {
  cluster = await TestCluster.start({ flags: ['--election-timeout=3000', '--bcrypt-cost=4'] });
  await waitUntil('the version is raised', async () => {
    const { code, stdout } = await at('n1', 'cluster', 'status', '-w=json');
    return code === 0 && !/not yet \d/.test(stdout);
  });
  for (const words of ['user add root:secret', 'user add alice:secret', 'user grant-role root root', 'auth enable']) {
    expect(await at('n1', ...words.split(' '))).toMatchObject({ code: 0 });
  }
}, 180_000);

afterAll(() => cluster?.stop());

describe('leave', { timeout: 180_000 }, () => {
  it.each([
    [[], /needs 1 argument/],
    [['n2', 'n3'], /needs 1 argument/],
    [['n2', '--wait=soon'], /--wait: "soon" is not a duration/],
    [['n2', '--wait=25h'], /from 1ms to 24h/],
    [['n9'], /no member has the name or id "n9"/],
    [['00000000000000aa'], /member not found/],
    [['n2', '--user=alice:secret'], /permission denied/],
  ])('refuses %j', async (words, error) => {
    const { code, stderr } = await at('n1', 'leave', ...words);
    expect(stderr).toMatch(error);
    expect(code).not.toBe(0);
  });

  it('says why it waits, and fails when its time is up', async () => {
    await at('n1', 'pause');
    const { code, stderr } = await at('n1', 'leave', 'n2', '--wait=500ms');
    expect(stderr).toMatch(/has not left in 500ms: automation is paused/);
    expect(code).toBe(1);
  });

  it('is withdrawn by --cancel, which the caller that waits does not undo', async () => {
    await using client = connect();
    const onWait = vi.fn();
    const waiting = client.ladder.leave(await idOfN2(client), { onWait });
    await waitUntil('the request is in force', () => onWait.mock.calls.length > 0);
    expect(await at('n3', 'leave', 'n2', '--cancel')).toMatchObject({
      code: 0,
      stdout: expect.stringMatching(/stays\n$/),
    });
    expect(await waiting).toMatchObject({ left: false, stays: true, waitsFor: expect.stringContaining('withdrawn') });
  });

  it('is withdrawn by aborting the call of a client', async () => {
    await using client = connect();
    const id = await idOfN2(client);
    const abort = new AbortController();
    await expect(client.ladder.leave(id, { signal: abort.signal, onWait: () => abort.abort() })).rejects.toThrow();
    const request = { id, timeoutMs: 0, stops: false, onlyAsks: true };
    expect(await client.call(DepartureService.methods.leave, request)).toMatchObject({ stays: true });
  });

  it('refuses a voter just after another one has died, as "member remove" does', async () => {
    const { stdout } = await at('n1', 'endpoint', 'status', '--cluster', '-w=json');
    const leading = JSON.parse(stdout).find(({ Status }: EndpointStatus) => Status.leader === Status.header.member_id);
    const leader = cluster.members.find(({ clientUrl }) => clientUrl === leading.Endpoint) as TestMember;
    const [dead, asked] = cluster.members.filter((member) => member !== leader) as [TestMember, TestMember];
    await dead.process.end('SIGKILL');
    const [removal, leave] = await Promise.all([
      at(leader.name, 'member', 'remove', asked.name),
      at(leader.name, 'leave', asked.name),
    ]);
    expect(removal).toMatchObject({ code: 1, stderr: expect.stringMatching(/unhealthy cluster \(without n\d/) });
    expect(leave).toMatchObject({ code: 1, stderr: expect.stringContaining('the quorum needs') });
    expect(await at(leader.name, 'put', 'key', 'value')).toMatchObject({ code: 0 });
    dead.process.start();
    await dead.process.answers(`${dead.clientUrl}/readyz`, 60_000);
  });

  it('succeeds at the member that leaves, whose process ends; one whose time was up stays', async () => {
    await at('n1', 'resume');
    expect(await at('n3', 'leave', 'n3')).toMatchObject({ code: 0, stdout: expect.stringMatching(/has left\n$/) });
    expect(await cluster.member('n3').process.exited()).toMatchObject({ code: 0 });
    expect((await at('n1', 'member', 'list')).stdout.match(/n\d/g)?.sort()).toEqual(['n1', 'n2']);
  });
});
