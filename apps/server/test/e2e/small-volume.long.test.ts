// A real server on a file system that has little room, but is not full.
import { execFileSync, spawnSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { mkdtempSync, rmdirSync } from 'node:fs';
import { statfs, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { reportLack, TestCluster } from '@understudy/testbed';
import { describe, expect, it, onTestFinished } from 'vitest';
import { base64, jsonCall } from '../json-call.js';

const MIB = 1024 * 1024;

const mount = (directory: string, mib: number): boolean =>
  spawnSync('mount', ['-t', 'tmpfs', '-o', `size=${mib}m`, 'none', directory]).status === 0;

function canMount(): boolean {
  const directory = mkdtempSync(join(tmpdir(), 'small-'));
  const mounted = mount(directory, 1);
  if (mounted) execFileSync('umount', [directory]);
  else reportLack('small volumes, which need to mount a tmpfs');
  rmdirSync(directory);
  return mounted;
}

async function serverOn(mib: number, flags: readonly string[] = []) {
  const cluster = await TestCluster.prepare({ voters: 1, flags: ['--ballast-bytes=0', ...flags] });
  const { clientUrl, process } = cluster.members[0] as (typeof cluster.members)[0];
  expect(mount(cluster.directory, mib)).toBe(true);
  onTestFinished(async () => {
    if (process.running) await process.end('SIGKILL');
    execFileSync('umount', [cluster.directory]);
    await cluster.stop();
  });
  const start = async (): Promise<void> => {
    process.start();
    await process.answers(`${clientUrl}/health`);
  };
  const call = async (path: string, body: object): Promise<string> => {
    const answer = await jsonCall(clientUrl, `/v3/${path}`, body);
    expect(answer).toMatchObject({ status: 200 });
    return (answer.body['header'] as { revision: string } | undefined)?.revision ?? '';
  };
  const freeBytes = async (): Promise<number> => statfs(cluster.directory).then(({ bavail, bsize }) => bavail * bsize);
  await start();
  return {
    call,
    freeBytes,
    put: (key: string) => call('kv/put', { key: base64(key), value: randomBytes(500_000).toString('base64') }),
    defragment: () => jsonCall(clientUrl, '/v3/maintenance/defragment', {}),
    restart: () => process.end('SIGKILL').then(start),
    leave: async (bytes: number) =>
      writeFile(join(cluster.directory, 'other'), Buffer.alloc((await freeBytes()) - bytes)),
  };
}

describe.skipIf(!canMount())('a small volume', () => {
  it('is not filled by the log under the default quota, also across restarts', async () => {
    const server = await serverOn(120);
    for (let count = 1; count <= 320; count++) {
      const revision = await server.put('key');
      if (count % 10 === 0) await server.call('kv/compaction', { revision });
      if (count % 40 === 0) await server.restart();
    }
  });

  it('is not filled by history that was compacted', async () => {
    const server = await serverOn(160, [`--quota-backend-bytes=${48 * MIB}`]);
    for (let count = 1; count <= 700; count++) {
      const revision = await server.put(`key ${count % 60}`);
      if (count % 10 === 0) await server.call('kv/compaction', { revision });
    }
  });

  it('fails a defragmentation alone, and has room for one after a compaction', async () => {
    const server = await serverOn(150, [`--max-log-bytes=${MIB}`]);
    for (let key = 0; key < 60; key++) await server.put(`key ${key}`);
    expect((await server.defragment()).status).toBe(200);
    // Each value file has a little that is unused then.
    for (let key = 0; key < 60; key += 8) await server.call('kv/deleterange', { key: base64(`key ${key}`) });
    await server.call('kv/compaction', { revision: await server.put('key'), physical: true });
    await server.leave(3 * MIB);
    expect((await server.defragment()).body).toMatchObject({
      code: 8,
      message: expect.stringMatching(/\d+ MiB are needed, and \d+ MiB are free/),
    });
    const revision = await server.call('kv/deleterange', { key: base64('key'), range_end: base64('kez') });
    await server.call('kv/compaction', { revision, physical: true });
    expect((await server.defragment()).status).toBe(200);
    expect(await server.freeBytes()).toBeGreaterThan(30 * MIB);
    await server.put('key');
  });
});
