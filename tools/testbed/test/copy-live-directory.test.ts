import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { copyLiveDirectory, ServerProcess, waitUntil } from '../src/index.js';

const RENAMES = 'process.chdir(process.argv[1]); for (let n = 0; ; n++) fs.renameSync(String(n), String(n + 1));';

it.skipIf(process.platform === 'win32')('copies a file once while another process keeps renaming it', async () => {
  const root = mkdtempSync(join(tmpdir(), 'live-'));
  const [from, to] = [join(root, 'from'), join(root, 'to')];
  mkdirSync(from);
  writeFileSync(join(from, '0'), '');
  const writer = new ServerProcess(process.execPath, ['-e', RENAMES, from]);
  writer.start();
  onTestFinished(() => writer.stop().then(() => rmSync(root, { recursive: true })));
  let names = ['0'];
  for (let round = 0; round < 5; round += 1) {
    await waitUntil('the writer runs', () => !existsSync(join(from, ...names)));
    copyLiveDirectory(from, to, writer.pid);
    names = readdirSync(to);
    expect(names).toHaveLength(1);
  }
});
