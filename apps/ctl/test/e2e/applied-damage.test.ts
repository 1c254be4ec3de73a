// An entry that the state contains is damaged in the log of a cluster of one.
import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { TestCluster } from '@understudy/testbed';
import { expect, it, onTestFinished } from 'vitest';
import { capture } from '../capture.js';

async function damage(dataDir: string, text: string): Promise<void> {
  const wal = join(dataDir, 'member', 'wal');
  for (const name of (await readdir(wal, { recursive: true })).filter((file) => /\.(segment|ldb)$/.test(file))) {
    const content = await readFile(join(wal, name), 'latin1');
    await writeFile(join(wal, name), content.replace(text, text.toUpperCase()), 'latin1');
  }
}

it.each(['segments', 'level'])(
  'costs no write on %s, in a check, a recovery or a start',
  { timeout: 180_000 },
  async (engine) => {
    const cluster = await TestCluster.start({ voters: 1, flags: [`--wal-engine=${engine}`] });
    onTestFinished(() => cluster.stop());
    const { process, dataDir, clientUrl } = cluster.member('n1');
    const ctl = (...args: string[]) => capture([`--endpoints=${clientUrl}`, '--command-timeout=20s', ...args]);
    const start = (): Promise<unknown> => {
      process.start();
      return process.answers(`${clientUrl}/readyz`);
    };
    await ctl('put', 'key/1', 'flushed');
    await process.stop();
    await start();
    await ctl('put', 'key/2', 'recent');
    await process.end('SIGKILL');
    await damage(dataDir, 'flushed');

    expect(await ctl('wal', 'verify', dataDir)).toMatchObject({
      code: 0,
      stdout: expect.stringContaining('\nusable: '),
    });
    const { stdout } = await ctl('recover', dataDir, '--dry-run', '-w=json');
    expect(JSON.parse(stdout)).toMatchObject({ revision: 3, damage: null });
    await start();
    expect((await ctl('get', '--prefix', 'key/')).stdout).toBe('key/1\nflushed\nkey/2\nrecent\n');
  },
);
