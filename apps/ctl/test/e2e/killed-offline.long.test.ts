// Commands on the data of a member that does not run, killed at each call that syncs or renames: run again, they are done,
// and the member leads and has its data.
import { execFile } from 'node:child_process';
import { hash, randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { cp, mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { Client, op } from '@understudy/client';
import {
  ImageDisk,
  reportLack,
  sized,
  TestCluster,
  type TestMember,
  waitUntil,
  whyNoImages,
} from '@understudy/testbed';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { capture } from '../capture.js';

const CTL_BIN = fileURLToPath(new URL('../../bin/understudyctl.js', import.meta.url));
const SOURCE = fileURLToPath(new URL('./dying-process.c', import.meta.url));

const scratch = await mkdtemp(join(tmpdir(), 'killed-offline-'));
const shim = join(scratch, 'dying-process.so');
const obstacle = await promisify(execFile)('cc', ['-shared', '-fPIC', '-o', shim, SOURCE, '-ldl'])
  .then(() => (process.platform === 'linux' ? null : 'this is no Linux'))
  .catch((error: Error) => error.message.split('\n')[0] as string);
if (obstacle !== null) reportLack(`killed commands, which need a C compiler: ${obstacle}`);
const noImages = await whyNoImages(tmpdir());
if (noImages !== null) reportLack(`power cuts, which need to mount an image: ${noImages}`);

const snapshot = join(scratch, 'snapshot');
/** Of one of three members. */
const survivor = join(scratch, 'survivor');
const THREE = 'a=http://127.0.0.1:1,b=http://127.0.0.1:2,c=http://127.0.0.1:3';

const restore = (dataDir: string): string[] => [
  ...['snapshot', 'restore', snapshot, `--data-dir=${dataDir}`, '--name=a'],
  ...[`--initial-cluster=${THREE}`, '--initial-advertise-peer-urls=http://127.0.0.1:1'],
];

beforeAll(async () => {
  if (obstacle !== null) return;
  const cluster = await TestCluster.start({ voters: 1 });
  const endpoint = `--endpoints=${cluster.endpoints[0]}`;
  expect(await capture([endpoint, 'put', 'key', 'value'])).toMatchObject({ code: 0 });
  expect(await capture([endpoint, 'snapshot', 'save', snapshot])).toMatchObject({ code: 0 });
  await cluster.stop();
  expect(await capture(restore(survivor))).toMatchObject({ code: 0 });
}, 240_000);
afterAll(() => rm(scratch, { recursive: true, force: true }));

/** The command as a process of its own, killed at the call `dieAt`; false if it makes fewer calls. */
async function isKilled(args: readonly string[], dieAt: number): Promise<boolean> {
  const env = { ...process.env, LD_PRELOAD: shim, DIE_AT: String(dieAt) };
  const failure = await promisify(execFile)(process.execPath, [CTL_BIN, ...args], { env }).then(
    () => null,
    (error: { signal?: string }) => error,
  );
  if (failure !== null && failure.signal !== 'SIGKILL') throw failure;
  return failure !== null;
}

describe.skipIf(obstacle !== null)(
  'a command that is killed at any sync or rename is done when it is run again',
  () => {
    it('recover', async () => {
      let dieAt = 1;
      for (; ; dieAt++) {
        const dataDir = join(scratch, `data-${dieAt}`);
        await cp(survivor, dataDir, { recursive: true });
        const words = ['recover', dataDir, '--yes'];
        if (!(await isKilled(words, dieAt))) break;
        expect(await capture(words)).toMatchObject({ code: 0, stderr: '' });
        // It elects the member, alone, to find out the revision.
        const { stdout } = await capture(['recover', dataDir, '--dry-run']);
        expect(stdout).toMatch(/, revision \d{13,}\n(.*\n)*removed: nobody\n/);
        expect(await readdir(dataDir)).toEqual(['member']);
        await rm(dataDir, { recursive: true });
      }
      expect(dieAt).toBeGreaterThan(20);
    }, 1_800_000);

    it('snapshot restore', async () => {
      let dieAt = 1;
      for (; ; dieAt++) {
        const name = `restored-${dieAt}`;
        const dataDir = join(scratch, name);
        if (!(await isKilled(restore(dataDir), dieAt))) break;
        // Killed after the last rename, it was done.
        const made = (await readdir(scratch)).includes(name);
        expect(await capture(restore(dataDir))).toMatchObject(
          made ? { code: 1, stderr: `Error: data-dir "${dataDir}" exists\n` } : { code: 0 },
        );
        expect((await readdir(scratch)).filter((found) => found.startsWith(name))).toEqual([name]);
        expect((await capture(['recover', dataDir, '--dry-run'])).stdout).toContain(', revision 2\n');
        await rm(dataDir, { recursive: true });
      }
      expect(dieAt).toBeGreaterThan(10);
    }, 1_800_000);
  },
);

describe.skipIf(obstacle !== null || noImages !== null)('a restore with value files and an index', () => {
  const file = join(scratch, 'large-snapshot');
  const backupUrl = `--backup-url=${pathToFileURL(join(scratch, 'backups'))}`;
  let expected: unknown;

  /** The hash comes from the index, so the values are read too. */
  async function contentOf({ clientUrl }: TestMember): Promise<unknown> {
    const print = async (...words: string[]): Promise<string> => {
      const { code, stdout, stderr } = await capture([`--endpoints=${clientUrl}`, '--command-timeout=1m', ...words]);
      expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
      return stdout;
    };
    const values = hash('sha256', await print('get', '--prefix', 'k'));
    return { values, hash: (await print('endpoint', 'hashkv')).replace(clientUrl, '') };
  }

  beforeAll(async () => {
    const cluster = await TestCluster.start({ voters: 1, flags: [backupUrl] });
    const client = new Client({ endpoints: cluster.endpoints });
    try {
      for (let txn = 0; txn < 120; txn++) {
        const put = (_: unknown, at: number) => op.put(`k${txn}/${at}`, randomBytes(150).toString('hex'));
        await client.txn({ success: Array.from({ length: 100 }, put) });
      }
      const endpoint = `--endpoints=${cluster.endpoints[0]}`;
      await waitUntil('a backup is made', async () => (await capture([endpoint, 'backup', 'now'])).code === 0);
      expect(await capture([endpoint, 'snapshot', 'save', file])).toMatchObject({ code: 0 });
      expected = await contentOf(cluster.member('n1'));
    } finally {
      await client.close();
      await cluster.stop();
    }
  }, 240_000);

  it.each([
    ['snapshot', file],
    ['backup', backupUrl],
  ])(
    'of a %s leaves nothing or all of the data if the power is cut at a sync or rename, or right after its end',
    async (source, from) => {
      const cluster = await TestCluster.prepare({ voters: 1, flags: ['--ballast-bytes=0'] });
      const disk = await ImageDisk.make(`${cluster.directory}.image`, cluster.directory, 256);
      const member = cluster.member('n1');
      const { clientUrl, dataDir, peerUrl, process } = member;
      const words = [
        ...[source, 'restore', from, `--data-dir=${dataDir}`, '--name=n1', '--bump-revision=0'],
        ...[`--initial-cluster=n1=${peerUrl}`, `--initial-advertise-peer-urls=${peerUrl}`],
      ];
      const cutPower = () => disk.copy().then(() => disk.goOnFromCopy());
      let dieAt = 1;
      try {
        for (let wasKilled = true; wasKilled; dieAt += sized({ smallest: 7, full: 1 })) {
          wasKilled = await isKilled(words, dieAt);
          await cutPower();
          if (wasKilled && !existsSync(dataDir)) {
            expect(await capture(words)).toMatchObject({ code: 0 });
            expect(await readdir(cluster.directory)).toEqual(['lost+found', 'n1']);
            await cutPower();
          }
          process.start();
          await process.answers(`${clientUrl}/health`);
          expect(await contentOf(member), `cut at call ${dieAt}`).toEqual(expected);
          await process.end('SIGKILL');
          expect(process.output).not.toMatch(/damaged|corrupt/);
          await rm(dataDir, { recursive: true });
        }
        expect(dieAt).toBeGreaterThan(20);
      } finally {
        if (process.running) await process.end('SIGKILL');
        await disk.remove();
        await cluster.stop();
      }
    },
    1_800_000,
  );
});
