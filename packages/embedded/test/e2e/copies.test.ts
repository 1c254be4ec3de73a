// Four copies in one process, each with a member of its own. The tests build on each other.
import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expectEventually, freePorts, waitUntil } from '@understudy/testbed';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type Cluster, join } from '../../src/index.js';
import { portsOf, recordingLogger } from './observations.js';

const CTL = fileURLToPath(new URL('../../../../dist/understudyctl.js', import.meta.url));

let ports: number[];
let copies: Cluster[] = [];
let standby: Cluster;
let members: Cluster[];

beforeAll(async () => {
  ports = await freePorts(4);
  const peers = ports.map((port) => `127.0.0.1:${port}`);
  const shared = {
    peers,
    dir: 'temporary',
    secret: 'the secret of this test',
    clientUrl: 'http://127.0.0.1:0',
    logger: recordingLogger(),
  };
  copies = await Promise.all(ports.map((port) => join({ ...shared, port })));
  await Promise.all(copies.map((copy) => copy.whenReady()));
  standby = await waitUntil('one stands by', () => copies.find((copy) => copy.status().role === 'standby') ?? null);
  members = copies.filter((copy) => copy !== standby);
});
afterAll(() => Promise.all(copies.map((copy) => copy.leave())));

async function voters(copy: Cluster): Promise<string[]> {
  const { members: all } = await copy.client.cluster.memberList();
  return all.filter(({ isLearner }) => !isLearner).map(({ name }) => name);
}

it('three copies vote, and all four share locks and values', async () => {
  await waitUntil('three vote', async () => (await voters(standby)).length === 3);
  const counts = await Promise.all(copies.map((copy) => copy.value('count', 0)));
  await Promise.all([...counts, ...counts].map((count) => count.update((old) => old + 1)));
  await expectEventually('all see all updates', () => counts.every(({ current }) => current === 8));
  const tokens: number[] = [];
  await Promise.all(copies.map((copy) => copy.lock('turns', ({ token }) => tokens.push(token))));
  expect(tokens).toEqual([...new Set(tokens)].sort());
});

it.runIf(process.platform === 'linux')('a member has one port, and the client port that was asked for', () => {
  const { pid, clientUrl } = (copies[0] as Cluster).status();
  expect(portsOf(pid as number).sort()).toEqual([ports[0], Number(new URL(clientUrl as string).port)].sort());
});

it('ctl, JSON and the console work at the client port of a standby', async () => {
  const url = standby.status().clientUrl as string;
  const { stdout } = await promisify(execFile)(process.execPath, [
    CTL,
    '--endpoints',
    url,
    'get',
    'embedded/values/count',
  ]);
  expect(stdout).toBe('embedded/values/count\n8\n');
  const list = await fetch(`${url}/v3/cluster/member/list`, { method: 'POST', body: '{}', redirect: 'error' });
  expect(await list.json()).toMatchObject({ members: { length: 3 } });
  expect((await fetch(`${url}/console`)).status).toBe(200);
});

it('a voter that leaves hands its vote to the standby, and its leadership to another copy', async () => {
  const [leaving] = members as [Cluster];
  const leader = leaving.lead('outbox', () => undefined);
  await waitUntil('it leads', () => leader.leading);
  const successor = standby.lead('outbox', () => undefined);
  await leaving.leave();
  expect(await voters(standby)).not.toContain(leaving.status().address);
  await waitUntil('the three others vote', async () => (await voters(standby)).length === 3);
  await waitUntil('the next one leads', () => successor.leading);
});
