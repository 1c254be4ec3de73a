import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { BackupError, openStore } from '@understudy/backup';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { VisibilityCheck } from '../../src/backup/visibility-check.js';

let folder: string;
let check: VisibilityCheck;
let nowS: number;

beforeEach(async () => {
  vi.useFakeTimers({ toFake: ['performance'] });
  folder = await mkdtemp(join(tmpdir(), 'visibility-'));
  check = new VisibilityCheck(openStore(pathToFileURL(folder).href));
  nowS = 0;
});

afterEach(async () => {
  vi.useRealTimers();
  await rm(folder, { recursive: true, force: true });
});

/** The writer makes a backup every five seconds. Resolves with the seconds until the first finding; null for none. */
async function run(forS: number, lateS: number | 'never'): Promise<number | null> {
  for (const startS = nowS; nowS - startS < forS; nowS += 5, vi.advanceTimersByTime(5000)) {
    if (lateS !== 'never' && nowS >= lateS) await writeFile(join(folder, `backup-${nowS - lateS}`), 'bytes');
    await check.advance({ name: `backup-${nowS}`, fullName: 'full' });
    if (check.unseen !== undefined) return nowS - startS;
  }
  return null;
}

it('a directory that never shows a backup is found, until the volume is mounted', async () => {
  await rm(folder, { recursive: true });
  expect(await run(300, 'never')).toBe(40);
  await mkdir(folder);
  vi.advanceTimersByTime(5000);
  expect(await run(20, 0)).toBeNull();
});

it('a volume that shows new files late is no finding', async () => {
  expect(await run(180, 35)).toBeNull();
});

it('a volume that shows the full backup may be later still', async () => {
  await writeFile(join(folder, 'full'), 'bytes');
  expect(await run(240, 90)).toBeNull();
});

it('a copy of the directory that gets no new backups is found', async () => {
  expect(await run(10, 0)).toBeNull();
  expect(await run(300, 'never')).toBe(120);
});

it('a finding ends when there is nothing to look for', async () => {
  await run(300, 'never');
  await check.advance(null);
  expect(check.unseen).toBeUndefined();
});

it('a store that fails shows nothing', async () => {
  check = new VisibilityCheck({
    get: () => {
      throw new BackupError('unavailable', 'input/output error');
    },
  });
  expect(await run(300, 'never')).toBeNull();
});
