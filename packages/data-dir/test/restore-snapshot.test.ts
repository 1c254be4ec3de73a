import { hash } from 'node:crypto';
import { mkdir, mkdtemp, readdir, rm, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { dataDirectoryOf } from '@understudy/cluster/internal/directory';
import { bootstrapClusterId, formatId } from '@understudy/cluster/internal/tables';
import { packSnapshot, revisionFloor, type SnapshotChange, writeSnapshot } from '@understudy/mvcc';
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

/** Puts of distinct keys, whose values are long enough for value files. */
function changesOf(count: number): SnapshotChange[] {
  return Array.from({ length: count }, (_, at) => {
    const revisions = { createRevision: at + 2, modRevision: at + 2, sub: 0, version: 1 };
    return { key: Buffer.from(`k${at}`), value: Buffer.alloc(300, at), ...revisions, lease: 0n, deleted: false };
  });
}

function snapshotOf(history: readonly SnapshotChange[]): AsyncIterable<Uint8Array> {
  const access = { authEnabled: false, authRevision: 1, users: [], roles: [] };
  const content = { revision: history.length + 1, compactRevision: -1, leases: [], ...access };
  return packSnapshot(content, () => Readable.from([history]));
}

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

it('stores long values in value files and saves the index, so that the first start need not read them', async () => {
  const dataDir = join(directory, 'x');
  await restoreSnapshot(snapshotOf(changesOf(10_000)), { ...options, dataDir });
  const states = await StateDirectory.open(dataDirectoryOf(dataDir).state);
  expect(await readdir(states.current)).toContain('000001.values');
  const state = await ReplicatedState.open({ directory: states, mvccOptions: {}, indexedRecords: 10_000 });
  try {
    expect(state.mvcc.unread?.records).toBe(10_000);
    expect(state.mvcc.stats().keys).toBe(10_000);
    // It waits for the check of all records.
    (await state.openExport()).close();
  } finally {
    await state.close();
  }
});

it('restores a file without records', async () => {
  const header = {
    clusterId: 'c',
    memberId: 'm',
    index: 1,
    term: 1,
    revision: 1,
    sum: { high: 0, low: 0, records: 0 },
  };
  const dataDir = join(directory, 'x');
  const { revision } = await restoreSnapshot(writeSnapshot(header, Readable.from([])), { ...options, dataDir });
  const states = await StateDirectory.open(dataDirectoryOf(dataDir).state);
  const state = await ReplicatedState.open({ directory: states, mvccOptions: {} });
  await state.close();
  expect(state.mvcc.revision).toBe(revision);
});

const changes = changesOf(10_000);
const whole = await buffer(snapshotOf(changes));
const flipped = (at: number) => Readable.from([whole.with(at, (whole.at(at) as number) ^ 1)]);
function rehashed(right: string, wrong: string): Readable {
  const body = Buffer.from(whole.toString('latin1', 0, whole.length - 32).replace(right, wrong), 'latin1');
  return Readable.from([body, hash('sha256', body, 'buffer')]);
}
it.each([
  ['a changed value', () => rehashed('k5000', 'k500x'), 'do not match their checksum'],
  ['a changed hash', () => flipped(-1), 'its hash is not the one at its end'],
  ['another revision in its header', () => rehashed('"revision":10001', '"revision":10002'), 'not 10002'],
  ['another sum in its header', () => rehashed('"records":10002', '"records":10003'), '10003 with sum'],
  ['no end', () => Readable.from([whole.subarray(0, -1000)]), 'it ends after'],
  ['no bytes', () => Readable.from([]), 'it ends after 0 bytes'],
  ['reordered records', () => snapshotOf([...changes.slice(1), ...changes.slice(0, 1)]), 'out of order'],
  ['a record twice', () => snapshotOf([...changes, ...changes.slice(-1)]), 'out of order'],
])('refuses a file with %s, and leaves nothing', async (_what, chunks, cause) => {
  await expect(restoreSnapshot(chunks(), { ...options, dataDir: join(directory, 'x') })).rejects.toMatchObject({
    code: 'damaged-snapshot',
    message: expect.stringContaining(cause),
  });
  expect(await readdir(directory)).toEqual([]);
});

it('gives members another cluster than 0.2.0 does, whose restored state has no cluster version', async () => {
  const initialCluster = 'a=http://127.0.0.1:1,b=http://127.0.0.1:2';
  const dataDir = join(directory, 'x');
  const restored = await restoreSnapshot(smallSnapshot(), { ...options, initialCluster, dataDir, bumpRevision: 0 });
  const flags = { initialCluster: namedMembers(initialCluster, false), clusterToken: DEFAULT_CLUSTER_TOKEN };
  const voters = clusterFromFlags(flags).members.map(({ id }) => id);
  expect(restored.clusterId).not.toBe(formatId(bootstrapClusterId(voters, `restored ${restored.snapshot.hash} 0`)));
});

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
