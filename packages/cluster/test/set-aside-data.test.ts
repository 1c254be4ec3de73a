import { mkdir, mkdtemp, readdir, rename, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { systemDisk } from '@understudy/store';
import { afterEach, beforeEach, expect, it } from 'vitest';
import type { OwnCluster } from '../src/identity/identity.js';
import { SetAsideData } from '../src/identity/set-aside-data.js';

const bootstrap = (digit: string) => ({ clusterId: 'ours', founders: { ['1'.repeat(16)]: digit.repeat(32) } });
const OURS = bootstrap('a');

let directory: string;
let data: SetAsideData;
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'set-aside-'));
  data = new SetAsideData(directory, systemDisk);
});
afterEach(() => rm(directory, { recursive: true }));

async function add(removedFrom: OwnCluster | null): Promise<string> {
  await mkdir(join(directory, 'member', 'wal'), { recursive: true });
  await writeFile(join(directory, 'member', 'wal', 'segment'), Buffer.alloc(1000));
  return basename(await data.add(1, removedFrom));
}

it('deletes only old data that the present cluster has, and lists what it may lack', async () => {
  const kept = [await add(null), await add({ clusterId: 'other' }), await add(bootstrap('b'))];
  await add(OURS);
  const newest = [await add(OURS), await add(OURS)];
  expect(await readdir(directory)).toEqual([...kept, ...newest]);
  expect(data.missingFrom(OURS)).toEqual({ names: kept, bytes: 3000 });
});

it('a receipt does not cover what a member has written after its recovery from that folder', async () => {
  const name = await add(OURS);
  expect(data.missingFrom(OURS)).toBeNull();
  await rename(join(directory, name), join(directory, 'member'));
  const again = await add(null);
  expect(data.missingFrom(OURS)?.names).toEqual([again]);
});
