import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { refuseForgottenData } from '../../src/config/forgotten-directory.js';

const home = process.cwd();
let directory: string;
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'forgotten-'));
  process.chdir(directory);
});
afterEach(async () => {
  process.chdir(home);
  await rm(directory, { recursive: true });
});

async function run(name: string): Promise<void> {
  await mkdir(join(directory, name, 'member', 'wal'), { recursive: true });
  await writeFile(join(directory, name, 'member', 'wal', 'identity'), '');
}

it("data is not left behind because etcd's variables name another directory", async () => {
  const config = { name: 'n1', dataDir: join(directory, 'n1.understudy') };
  await refuseForgottenData(['ETCD_NAME'], config);
  await run('default.understudy');
  await expect(refuseForgottenData(['ETCD_NAME'], config)).rejects.toThrow(
    /^--data-dir: ETCD_NAME would start a new member in .*n1\.understudy, but .*default\.understudy has the data of one/,
  );
  // Chosen by ourselves, or by --data-dir.
  await refuseForgottenData(['ETCD_LOG_LEVEL'], config);
  await refuseForgottenData(['ETCD_NAME'], { ...config, dataDir: join(directory, 'other') });
  await run('n1.understudy');
  await refuseForgottenData(['ETCD_NAME'], config);
});
