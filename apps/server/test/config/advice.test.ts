/** The messages of `@understudy/cluster` must not lose the flags that make their advice safe for a server. */
import { readStandbyInfo } from '@understudy/cluster/internal/directory';
import { ConfigError } from '@understudy/data-dir';
import { MemoryDisk } from '@understudy/store/testing';
import { expect, it } from 'vitest';
import { adviceFor } from '../../src/config/advice.js';
import type { ClusterDirConfig } from '../../src/config/cluster-dir-options.js';

it('a machine with a cluster folder is told to correct its list, and not flags that it was never given', () => {
  const { list, notAdmitted, noLeader } = adviceFor({ clusterDir: {} as ClusterDirConfig });
  for (const text of [list, notAdmitted, noLeader(false)]) expect(text).toMatch(/^(?!.*--join).*"machines"/);
});

it('advice to remove a damaged standby file names --join, without which the machine would bootstrap', async () => {
  const disk = new MemoryDisk();
  await disk.makeFolder('/data');
  await disk.write('/data/standby.json', '{', { sync: false });
  expect(await readStandbyInfo('/data', disk).catch(ConfigError.from)).toHaveProperty(
    'message',
    expect.stringMatching(/^--data-dir: .*, with --join$/),
  );
});
