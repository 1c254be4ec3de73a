// A disk that fails to sync under a real server: the server stops with an error, and no acknowledged write is lost.
import { execFile } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { Client } from '@understudy/client';
import { reportLack, TestCluster, type TestMember, waitUntil } from '@understudy/testbed';
import { afterAll, afterEach, describe, expect, it } from 'vitest';
import { base64, jsonCall } from '../json-call.js';
import { expectNothingLost, WriteLoad } from './write-load.js';

const SOURCE = fileURLToPath(new URL('./failing-sync.c', import.meta.url));

const scratch = await mkdtemp(join(tmpdir(), 'failed-sync-'));
const shim = join(scratch, 'failing-sync.so');
const fault = join(scratch, 'fault');
const obstacle = await promisify(execFile)('cc', ['-shared', '-fPIC', '-o', shim, SOURCE, '-ldl'])
  .then(() => (process.platform === 'linux' ? null : 'this is no Linux'))
  .catch((error: Error) => error.message.split('\n')[0] as string);
if (obstacle !== null) reportLack(`failed syncs, which need a C compiler: ${obstacle}`);

let cluster: TestCluster | null = null;
afterEach(async () => {
  await rm(fault, { force: true });
  await cluster?.stop();
});
afterAll(() => rm(scratch, { recursive: true, force: true }));

/** Its syncs fail while the file `fault` is there. */
function startOnBadDisk({ process }: TestMember): void {
  process.start([], { LD_PRELOAD: shim, SYNC_FAULT: fault });
}

const STOPS = /the server stops: the outcome of its work is unknown/;

describe.skipIf(obstacle !== null)('a failed sync', () => {
  it('stops the only voter, which acknowledges nothing from then on and has all that it acknowledged before', async () => {
    cluster = await TestCluster.prepare({ voters: 1 });
    const member = cluster.members[0] as TestMember;
    const { clientUrl, process } = member;
    startOnBadDisk(member);
    await process.answers(`${clientUrl}/health`);
    const client = new Client({ endpoints: cluster.endpoints }, { timeoutMs: 20_000 });
    const load = new WriteLoad(client, 16);
    await load.more(300);
    await writeFile(fault, '');
    const { status } = await jsonCall(clientUrl, '/v3/kv/put', { key: base64('late'), value: base64('x') }).catch(
      () => ({ status: 0 }),
    );
    expect(status).not.toBe(200);
    expect(await process.exited()).toMatchObject({ code: 1 });
    expect(process.output).toMatch(STOPS);
    expect(process.output).toMatch(/EIO|Input\/output error/i);
    await client.close();
    await load.stop();

    await rm(fault);
    startOnBadDisk(member);
    await process.answers(`${clientUrl}/health`);
    const reader = new Client({ endpoints: cluster.endpoints }, { timeoutMs: 20_000 });
    await expectNothingLost(reader, load);
    await reader.put('after', 'x');
    await reader.close();
  }, 240_000);

  it('stops a leader; the cluster continues, and accepts it again without any loss', async () => {
    cluster = await TestCluster.prepare({ voters: 3 });
    for (const { process } of cluster.members) process.start();
    await Promise.all(cluster.members.map(({ process, clientUrl }) => process.answers(`${clientUrl}/health`)));
    const leader = await cluster.leader();
    // The leader is not known in advance: it gets its bad disk by a restart, and leads once more when asked to.
    const { clientUrl, process } = leader;
    await process.stop();
    startOnBadDisk(leader);
    await process.answers(`${clientUrl}/health`);
    const { id } = await cluster.status(leader);
    await waitUntil('it leads', async () => {
      const now = await cluster?.leader();
      if (now === leader) return true;
      await jsonCall(now?.clientUrl as string, '/v3/maintenance/transfer-leadership', { targetID: id });
      return false;
    });

    const client = new Client({ endpoints: cluster.endpoints }, { timeoutMs: 20_000 });
    const load = new WriteLoad(client, 16);
    await load.more(300);
    await writeFile(fault, '');
    expect(await process.exited()).toMatchObject({ code: 1 });
    expect(process.output).toMatch(STOPS);
    await load.more(100);
    await rm(fault);
    startOnBadDisk(leader);
    await process.answers(`${clientUrl}/health`);
    await load.more(100);
    await load.stop();
    await expectNothingLost(client, load);
    expect(process.output).not.toMatch(/older copy of itself/);
    await client.close();
  }, 240_000);
});
