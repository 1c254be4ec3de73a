/** The messages of `@understudy/cluster` must not lose the flags that make their advice safe for a server. */
import { readStandbyInfo } from '@understudy/data-dir';
import { MemoryDisk } from '@understudy/store/testing';
import { expect, it } from 'vitest';
import { ADVICE } from '../../src/config/advice.js';

it('advice to recover a lost quorum raises the revision', () => {
  for (const text of [ADVICE.chooseCluster, ADVICE.noLeader(true), ADVICE.recovery])
    expect(text).toContain('--bump-revision');
});

it('advice to remove a damaged standby file names --join, without which the machine would bootstrap', async () => {
  const disk = new MemoryDisk();
  await disk.makeFolder('/data');
  await disk.write('/data/standby.json', '{', { sync: false });
  await expect(readStandbyInfo('/data', disk)).rejects.toThrow(/^--data-dir: .*, with --join$/);
});
