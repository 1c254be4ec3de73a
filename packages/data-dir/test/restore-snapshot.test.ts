import { mkdir, mkdtemp, readdir, rm, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { dataDirectoryOf } from '@understudy/cluster/internal/directory';
import { formatId } from '@understudy/cluster/internal/tables';
import { revisionFloor } from '@understudy/mvcc';
import { ReplicatedState, StateDirectory } from '@understudy/state-machine';
import { WalLevel } from '@understudy/wal-level';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { clusterFromFlags, DEFAULT_CLUSTER_TOKEN, namedMembers } from '../src/initial-cluster.js';
import { type RestoreOptions, restoreSnapshot } from '../src/restore-snapshot.js';
import { holdRestore } from './held-restore.js';
import { smallSnapshot } from './small-snapshot.js';

let directory: string;
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'restore-'));
});
afterEach(() => rm(directory, { recursive: true, force: true }));

const options = {
  name: 'a',
  initialCluster: 'a=http://127.0.0.1:1',
  initialAdvertisePeerUrls: 'http://127.0.0.1:1',
  initialClusterToken: undefined,
  checkHash: true,
};

it('makes the given directory, also if its name ends with a slash, and raises the revision', async () => {
  const floor = revisionFloor(Date.now());
  const restored = await restoreSnapshot(smallSnapshot(), {
    ...options,
    dataDir: `${directory}/x/`,
    bumpRevision: 100,
  });
  const { revision } = restored;
  expect(revision).toBeGreaterThanOrEqual(floor);
  expect(restored).toMatchObject({ isRaisePending: false, snapshot: { revision: 2, keys: 1 } });
  expect(await readdir(directory)).toEqual(['x']);
  const states = await StateDirectory.open(dataDirectoryOf(join(directory, 'x')).state);
  const state = await ReplicatedState.open({ directory: states, mvccOptions: {} });
  expect(state.mvcc).toMatchObject({ revision, compactedRevision: revision });
  await state.close();
});

it.each([
  ['one member', options.initialCluster, undefined, false],
  ['several members that keep the revision', `${options.initialCluster},b=http://127.0.0.1:2`, 0, false],
  ['several members', `${options.initialCluster},b=http://127.0.0.1:2`, undefined, true],
])(
  'closes the directory to the last release only if a leader must raise the revision: %s',
  async (_title, initialCluster, bumpRevision, isRaisePending) => {
    const dataDir = join(directory, 'x');
    const restored = await restoreSnapshot(smallSnapshot(), { ...options, initialCluster, dataDir, bumpRevision });
    expect(restored).toMatchObject({ isRaisePending });
    const log = await WalLevel.open({ directory: dataDirectoryOf(dataDir).wal });
    const { format } = log;
    await new Promise((resolve) => log.close(resolve));
    expect(format === 6).toBe(isRaisePending);
  },
);

it('checks the flags before it reads the file', async () => {
  const unread = (async function* (): AsyncGenerator<Uint8Array> {
    yield await Promise.reject(new Error('it was read'));
  })();
  const dataDir = join(directory, 'x');
  const stranger = restoreSnapshot(unread, { ...options, name: 'b', dataDir });
  await expect(stranger).rejects.toThrow('--initial-cluster: has no member "b"');
  const elsewhere = { ...options, initialAdvertisePeerUrls: 'http://127.0.0.1:2', dataDir };
  await expect(restoreSnapshot(unread, elsewhere)).rejects.toThrow(
    '--initial-cluster: has http://127.0.0.1:1 for "a", but --initial-advertise-peer-urls is http://127.0.0.1:2',
  );
  expect(await readdir(directory)).toEqual([]);
});

it('does not disturb another running restore, and deletes its leftovers after it was killed', {
  tags: ['slow'],
}, async () => {
  const other = await holdRestore(join(directory, 'x'));
  const [place] = await readdir(directory);
  await mkdir(join(directory, 'x.restoring-notes'));
  await restoreSnapshot(smallSnapshot(), { ...options, dataDir: join(directory, 'x') });
  expect((await readdir(directory)).sort()).toEqual(['x', place, 'x.restoring-notes']);
  await other.kill();
  await expect(restoreSnapshot(smallSnapshot(), { ...options, dataDir: join(directory, 'x') })).rejects.toThrow(
    'exists',
  );
  expect((await readdir(directory)).sort()).toEqual(['x', 'x.restoring-notes']);
});

it('fills a directory that is there and empty but for lost+found, and does not replace it: it may be a volume', async () => {
  const dataDir = join(directory, 'x');
  await mkdir(join(dataDir, 'lost+found'), { recursive: true });
  await mkdir(join(dataDir, '.restoring-0badf00d'));
  const { ino } = await stat(dataDir);
  await restoreSnapshot(smallSnapshot(), { ...options, dataDir });
  expect((await readdir(dataDir)).sort()).toEqual(['lost+found', 'member']);
  expect(await stat(dataDir)).toMatchObject({ ino });
  expect(await readdir(directory)).toEqual(['x']);
});

it('gives members the same cluster only if file and raised revision are the same, and never that of the flags', async () => {
  const initialCluster = 'a=http://127.0.0.1:1,b=http://127.0.0.1:2';
  let count = 0;
  const clusterOf = async (text: string, more: Partial<RestoreOptions>): Promise<string> => {
    const dataDir = join(directory, `${count++}`);
    return (await restoreSnapshot(smallSnapshot(text), { ...options, initialCluster, dataDir, ...more })).clusterId;
  };
  const b = { name: 'b', initialAdvertisePeerUrls: 'http://127.0.0.1:2' };
  const ofA = await clusterOf('v', {});
  expect(await clusterOf('v', b)).toBe(ofA);
  const flags = { initialCluster: namedMembers(initialCluster, false), clusterToken: DEFAULT_CLUSTER_TOKEN };
  const ofEmpty = formatId(clusterFromFlags(flags).clusterId);
  expect([await clusterOf('w', b), await clusterOf('v', { ...b, bumpRevision: 5 }), ofEmpty]).not.toContain(ofA);
  const alone = { initialCluster: options.initialCluster };
  expect(await clusterOf('v', alone)).not.toBe(await clusterOf('v', alone));
});
