import { createHash } from 'node:crypto';
import { cp, mkdir, mkdtemp, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { formatId } from '@understudy/cluster/internal/tables';
import {
  ConfChangeTransition,
  ConfChangeType,
  EMPTY_CONF_STATE,
  EntryType,
  encodeConfChange,
} from '@understudy/raft-core';
import { ReplicatedState, StateDirectory } from '@understudy/state-machine';
import { WalLevel } from '@understudy/wal-level';
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { findStoppedMember } from '../src/data-directory.js';
import { restoreSnapshot } from '../src/restore-snapshot.js';
import { inspectRecovery, inspectSurvivor, recoverSurvivor } from '../src/survivor.js';
import { smallSnapshot } from './small-snapshot.js';

const RAISED = expect.toSatisfy((revision: number) => revision > 1e12);

let directory: string;
let dataDir: string;
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'survivor-'));
  dataDir = join(directory, 'a');
  await restoreSnapshot(smallSnapshot(), {
    name: 'a',
    dataDir,
    initialCluster: 'a=http://127.0.0.1:1,b=http://127.0.0.1:2,c=http://127.0.0.1:3',
    initialAdvertisePeerUrls: 'http://127.0.0.1:1',
    initialClusterToken: undefined,
    checkHash: true,
  });
});
afterEach(() => rm(directory, { recursive: true, force: true }));

/** The hash of every file, except LevelDB's lock, which is made if it is missing. */
async function content(): Promise<Record<string, string>> {
  const found = await readdir(dataDir, { recursive: true, withFileTypes: true });
  const files = found.filter((entry) => entry.isFile() && entry.name !== 'LOCK');
  const hashes = files.map(async ({ parentPath, name }) => {
    const path = join(parentPath, name);
    return [
      path,
      createHash('sha256')
        .update(await readFile(path))
        .digest('hex'),
    ];
  });
  return Object.fromEntries(await Promise.all(hashes));
}

it('becomes a cluster of one', async () => {
  expect((await inspectSurvivor(dataDir)).removed).toHaveLength(2);
  await recoverSurvivor(dataDir);
  expect(await inspectSurvivor(dataDir)).toMatchObject({ removed: [], revision: RAISED });
  expect(await readdir(dataDir)).toEqual(['member']);
});

it('is compared with the backups of its present cluster, also after an earlier recovery', async () => {
  const { clusterId } = await recoverSurvivor(dataDir);
  expect(await inspectRecovery(dataDir, { mode: 'exact' })).toMatchObject({
    survivor: { formerClusterId: clusterId },
    position: { clusterId: formatId(clusterId) },
  });
});

it('remembers the cluster id of each recovery', async () => {
  const recoveries = [await recoverSurvivor(dataDir), await recoverSurvivor(dataDir)];
  const ids = recoveries.map(({ clusterId }) => formatId(clusterId));
  expect(await readFile(join(dataDir, 'member', 'recovered-clusters'), 'utf8')).toBe(ids.join('\n'));
});

it('keeps its revision only with a bump of 0, and rises above backups that are ahead of the clock', async () => {
  await recoverSurvivor(dataDir, { bumpRevision: 0 });
  expect(await inspectSurvivor(dataDir)).toMatchObject({ revision: 2 });
  await recoverSurvivor(dataDir, { highestRevision: 1e15 });
  expect((await inspectSurvivor(dataDir)).revision).toBeGreaterThan(1e15);
});

it('gets a new id if its own removal is in its log, and not yet in its state', async () => {
  const log = await WalLevel.open({ directory: join(dataDir, 'member', 'wal') }, {});
  const { memberId, clusterId } = log.identity;
  const changes = [{ type: ConfChangeType.RemoveNode, nodeId: memberId }];
  const data = encodeConfChange({ transition: ConfChangeTransition.Auto, changes, context: new Uint8Array() }, 'v1');
  const entries = [{ index: 2, term: 1, type: EntryType.ConfChange, data }];
  await promisify(log.append).call(log, { hardState: log.hardState, entries, snapshot: null, mustSync: true });
  await promisify(log.close).call(log);
  const forced = await recoverSurvivor(dataDir);
  expect(forced).toMatchObject({ formerClusterId: clusterId, lastIndex: 2, lastTerm: 1, knownCommitted: 1 });
  expect(forced.memberId).not.toBe(memberId);
  expect(await inspectSurvivor(dataDir)).toMatchObject({ memberId: forced.memberId, removed: [], revision: RAISED });
});

it('is recovered from an archive only if no later member is there, and leaves the archive unchanged', async () => {
  const [member, archive] = [join(dataDir, 'member'), join(dataDir, `removed-000001-${formatId(1)}`)];
  await cp(member, archive, { recursive: true });
  const both = await content();
  await expect(recoverSurvivor(archive)).rejects.toThrow('has the data of a later member');
  expect(await content()).toMatchObject(both);

  await rm(member, { recursive: true });
  await recoverSurvivor(archive);
  const archived = Object.entries(both).filter(([path]) => path.startsWith(archive));
  expect(await content()).toMatchObject(Object.fromEntries(archived));
  expect(await inspectSurvivor(dataDir)).toMatchObject({ removed: [], revision: RAISED });
});

it('needs no salvage if its damaged state still has all records', async () => {
  await rm(join(dataDir, 'member', 'state', 'CURRENT'));
  await recoverSurvivor(dataDir);
  expect(await inspectSurvivor(dataDir)).toMatchObject({ removed: [], revision: RAISED });
});

it('keeps the intact records beside a flipped bit in the log of its LevelDB', async () => {
  const directory = await StateDirectory.open(join(dataDir, 'member', 'state'));
  const state = await ReplicatedState.open({ directory, mvccOptions: {} });
  // LevelDB skips the rest of a block of 32 KiB, so the later flushes must reach beyond it.
  for (let n = 0; n < 600; n++) {
    const [key, value] = [Buffer.from(`<key ${n}>`), Buffer.alloc(100)];
    state.mvcc.put({ key, value, lease: 0n, prevKv: false, ignoreValue: false, ignoreLease: false });
    if (n % 200 === 199) await promisify(state.flush).call(state);
  }
  await state.close();
  const log = join(directory.current, (await readdir(directory.current)).find((name) => name.endsWith('.log')) ?? '');
  const bytes = await readFile(log);
  bytes.write('=', bytes.indexOf('<key 5>'));
  await writeFile(log, bytes);
  expect(await inspectSurvivor(dataDir)).toMatchObject({ revision: 602 });
});

it('is left unchanged, with the id of its cluster, if the recovery fails', async () => {
  await rm(join(dataDir, 'member', 'state'), { recursive: true });
  const before = await content();
  await expect(recoverSurvivor(dataDir)).rejects.toThrow('the state ends at 0');
  expect(await content()).toEqual(before);
});

it('is refused while the install of a snapshot is pending, which would bring the other members back', async () => {
  const withLog = async (change: (log: WalLevel) => Promise<void>): Promise<void> => {
    const log = await WalLevel.open({ directory: join(dataDir, 'member', 'wal') }, {});
    await change(log).finally(promisify(log.close).bind(log));
  };
  const intent = { index: 9, term: 1, confState: { ...EMPTY_CONF_STATE, voters: [1, 2, 3] }, hash: 'ab' };
  await withLog((log) => promisify(log.beginInstall).call(log, intent));
  const before = await content();
  for (const use of [inspectSurvivor, recoverSurvivor]) await expect(use(dataDir)).rejects.toThrow('was installing');
  expect(await content()).toEqual(before);
  await withLog((log) => promisify(log.abandonInstall).call(log));
  expect((await recoverSurvivor(dataDir)).removed).toHaveLength(2);
});

it.each(['intact', 'damaged'])('opens its %s state on a disk that cannot truncate hard-linked files', async (kind) => {
  if (kind === 'damaged') await rm(join(dataDir, 'member', 'state', 'CURRENT'));
  const open = vi.spyOn(ReplicatedState, 'open');
  onTestFinished(() => open.mockRestore());
  await recoverSurvivor(dataDir);
  expect(open).toHaveBeenCalled();
  const path = join(directory, '1.values');
  await writeFile(path, 'original');
  for (const [deps] of open.mock.calls) {
    const file = await deps.directory.disk.openLog(path);
    if (file.truncate !== undefined) await promisify(file.truncate)(0);
    await promisify(file.close)();
  }
  expect(await readFile(path, 'utf8')).toBe('original');
});

it('is complete at the next start, wherever its replacement was interrupted', async () => {
  const [member, next] = [join(dataDir, 'member'), join(dataDir, 'member.next')];
  await mkdir(join(dataDir, 'member.building'));
  await findStoppedMember(dataDir);
  expect(await readdir(dataDir)).toEqual(['member']);
  await rename(member, next);
  await mkdir(join(dataDir, 'member.former'));
  await findStoppedMember(dataDir);
  expect(await readdir(dataDir)).toEqual(['member']);
  expect(await inspectSurvivor(dataDir)).toMatchObject({ revision: 2 });
});
