// The cluster version of a new cluster, on real processes.
import { mkdir, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { NEWEST_CLUSTER_VERSION } from '@understudy/cluster/internal/tables';
import { answerAsEmpty, LAST_RELEASE, TestCluster, waitUntil } from '@understudy/testbed';
import { expect, it, onTestFinished } from 'vitest';
import { jsonCall } from '../json-call.js';

it('a new cluster makes backups while an initial member is missing, and has the newest version once it starts', async () => {
  const cluster = await TestCluster.prepare();
  onTestFinished(() => cluster.stop());
  const [first, second, late] = [cluster.member('n1'), cluster.member('n2'), cluster.member('n3')];
  const backups = join(cluster.directory, 'backups');
  const flags = [`--backup-url=${pathToFileURL(backups)}`];
  const mark = () => readdir(join(first.dataDir, 'member', 'wal', 'identity'));
  await mkdir(backups);

  for (const { process } of [first, second]) process.start(flags);
  await answerAsEmpty(late.peerUrl, () => first.process.answers(`${first.clientUrl}/health`));
  expect(await jsonCall(first.clientUrl, '/v3/kv/put', { key: 'YQ==' })).toMatchObject({ status: 200 });
  await waitUntil('a backup is written', async () => (await readdir(backups)).length > 0);
  await expect.poll(mark).toEqual([`format-${LAST_RELEASE.version}`]);

  late.process.start(flags);
  await expect.poll(mark).toEqual([`format-${NEWEST_CLUSTER_VERSION}`]);
});
