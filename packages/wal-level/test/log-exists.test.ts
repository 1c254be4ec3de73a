import { mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { systemDisk } from '@understudy/store';
import { describe, expect, it, onTestFinished } from 'vitest';
import { logExists, WalLevel, type WalLevelOptions } from '../src/index.js';

const identity = { memberId: 1, clusterId: 2 };

async function newDirectory(): Promise<string> {
  const directory = await mkdtemp(join(tmpdir(), 'log-exists-'));
  onTestFinished(() => rm(directory, { recursive: true, force: true }));
  return directory;
}

async function openAndClose(directory: string, options: WalLevelOptions = {}): Promise<WalLevel> {
  const log = await WalLevel.open({ directory }, options);
  await new Promise((resolve) => log.close(resolve));
  return log;
}

it('a missing or empty directory has no log, and stays as it is', async () => {
  const directory = await newDirectory();
  expect(await logExists({ directory: join(directory, 'missing') })).toBe(false);
  expect(await logExists({ directory })).toBe(false);
  expect(await readdir(directory)).toEqual([]);
});

it('a directory that cannot be listed is not taken for an empty one', async () => {
  const disk = { ...systemDisk, list: () => Promise.reject(Object.assign(new Error('failed'), { code: 'EIO' })) };
  await expect(logExists({ directory: await newDirectory(), disk })).rejects.toMatchObject({ code: 'io' });
});

describe.each(['segments', 'level'] as const)('with the engine %s,', (engine) => {
  it('files left by a refused open do not count as a log, and do not determine the engine', async () => {
    const directory = await newDirectory();
    await expect(openAndClose(directory, { engine })).rejects.toMatchObject({ code: 'identity-required' });
    expect(await logExists({ directory })).toBe(false);
    expect((await openAndClose(directory, { engine, identity })).engine).toBe(engine);
  });

  it('a log exists without its identity file, and the check does not increase bootCount', async () => {
    const directory = await newDirectory();
    await openAndClose(directory, { engine, identity });
    await rm(join(directory, 'identity'));
    expect(await logExists({ directory })).toBe(true);
    expect(await openAndClose(directory)).toMatchObject({ restoredIdentity: 'file', identity: { bootCount: 2 } });
  });

  it.each(['identity', 'high-water'])('a log exists if only its %s record is left', async (kept) => {
    const directory = await newDirectory();
    await openAndClose(directory, { engine, identity });
    for (const name of await readdir(directory)) {
      if (!name.startsWith(kept)) await rm(join(directory, name), { recursive: true });
    }
    expect(await logExists({ directory })).toBe(true);
  });

  it('a log exists if its store cannot be opened', async () => {
    const directory = await newDirectory();
    await openAndClose(directory, { engine, identity });
    for (const name of ['identity', 'log/CURRENT']) await writeFile(join(directory, name), 'damaged');
    expect(await logExists({ directory })).toBe(true);
  });
});
