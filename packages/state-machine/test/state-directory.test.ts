import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { EMPTY_CONF_STATE } from '@understudy/raft-core';
import { type Disk, systemDisk } from '@understudy/store';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { StateDirectory } from '../src/database/state-directory.js';

let root: string;
beforeEach(async () => {
  root = join(await mkdtemp(join(tmpdir(), 'state-directory-')), 'state');
});
afterEach(() => rm(join(root, '..'), { recursive: true, force: true }));

const STAGED = { meta: { index: 7, term: 2, confState: EMPTY_CONF_STATE }, hash: 'abc' };
const databases = async (): Promise<string[]> => (await readdir(root)).filter((name) => name.startsWith('state-'));

/** Makes a database in use and a staged one. */
async function withStaged(): Promise<{ directory: StateDirectory; staged: string }> {
  const directory = await StateDirectory.open(root);
  await mkdir(directory.current);
  const staged = directory.newDirectory();
  await mkdir(staged);
  await directory.markStaged(staged, STAGED);
  return { directory, staged };
}

describe('state directory', () => {
  it('names the same database at each start', async () => {
    const { current } = await StateDirectory.open(root);
    expect((await StateDirectory.open(root)).current).toBe(current);
  });

  it('deletes the databases that no file names, and nothing else', async () => {
    const { directory, staged } = await withStaged();
    await mkdir(directory.newDirectory());
    await mkdir(join(root, 'kept-by-somebody-else'));
    await StateDirectory.open(root);
    expect((await databases()).sort()).toEqual([basename(directory.current), basename(staged)].sort());
    expect(await readdir(root)).toContain('kept-by-somebody-else');
  });

  it('has the new state and nothing staged after a crash that follows the switch', async () => {
    const { directory, staged } = await withStaged();
    await directory.switchTo(STAGED);
    const again = await StateDirectory.open(root);
    expect(again.current).toBe(staged);
    expect(again.staged).toBeNull();
    expect(await databases()).toEqual([basename(staged)]);
  });

  it('deletes a staged snapshot when another one replaces it', async () => {
    const { directory, staged } = await withStaged();
    const newer = directory.newDirectory();
    await mkdir(newer);
    await directory.markStaged(newer, { ...STAGED, hash: 'def' });
    expect(await databases()).not.toContain(basename(staged));
    expect(() => directory.directoryOf(STAGED)).toThrow(/no snapshot with hash abc/);
  });

  it('reports damage, and deletes nothing, if CURRENT is lost or damaged', async () => {
    const { directory } = await withStaged();
    const before = await databases();
    await rm(join(root, 'CURRENT'));
    expect((await StateDirectory.open(root)).damage).toMatch(/no file CURRENT that names one/);
    for (const text of ['', '..', 'state-', `${basename(directory.current)}/..`]) {
      await writeFile(join(root, 'CURRENT'), text);
      expect((await StateDirectory.open(root)).damage).toMatch(/names no state directory/);
    }
    // One changed bit: a valid name of a directory that does not exist.
    const name = Buffer.from(basename(directory.current));
    name[name.length - 1] = (name.at(-1) as number) ^ (/[af]$/.test(String(name)) ? 2 : 1);
    await writeFile(join(root, 'CURRENT'), name);
    expect((await StateDirectory.open(root)).damage).toContain(`CURRENT names ${name}, which is not there`);
    expect(await databases()).toEqual(before);
  });

  it('deletes a staged snapshot if its file STAGED is damaged, and nothing else', async () => {
    const { directory } = await withStaged();
    const text = await readFile(join(root, 'STAGED'), 'utf8');
    for (const damaged of ['{"hash', '', text.replace('abc', 'abd')]) {
      await writeFile(join(root, 'STAGED'), damaged);
      const again = await StateDirectory.open(root);
      expect([again.damage, again.staged, again.current]).toEqual([null, null, directory.current]);
    }
  });

  it('starts over with an empty database, and keeps the staged snapshot', async () => {
    const { directory, staged } = await withStaged();
    const damaged = directory.current;
    await directory.startOver();
    expect(await databases()).toContain(basename(staged));
    expect(directory.damaged).toEqual([damaged]);
    expect(directory.current).not.toBe(damaged);
    const again = await StateDirectory.open(root);
    expect([again.current, again.damage, again.staged?.hash]).toEqual([directory.current, null, 'abc']);
  });
});

describe('a damaged database', () => {
  /** Runs `work` as a process that crashes after `changes` changes to the disk. Returns whether it got to its end. */
  async function crashAfter(changes: number, work: (directory: StateDirectory) => Promise<void>): Promise<boolean> {
    let left = Number.POSITIVE_INFINITY;
    const change = (run: () => Promise<void>) => (left-- > 0 ? run() : Promise.reject(new Error('crash')));
    const disk: Disk = {
      ...systemDisk,
      write: (...args) => change(() => systemDisk.write(...args)),
      makeFolder: (...args) => change(() => systemDisk.makeFolder(...args)),
      remove: (...args) => change(() => systemDisk.remove(...args)),
    };
    const directory = await StateDirectory.open(root, disk);
    left = changes;
    return work(directory).then(
      () => true,
      () => false,
    );
  }

  async function withDatabase(): Promise<StateDirectory> {
    const directory = await StateDirectory.open(root);
    await mkdir(directory.current);
    await mkdir(`${directory.current}.index`);
    return directory;
  }

  it.each([0, 1, 2, 3])('survives a crash after %i steps of setting it aside', async (steps) => {
    const { current } = await withDatabase();
    expect(await crashAfter(steps, (directory) => directory.startOver())).toBe(steps === 3);
    const restarted = await StateDirectory.open(root);
    if (restarted.damage !== null || restarted.current === current) await restarted.startOver();
    expect((await StateDirectory.open(root)).damaged).toContain(current);
    expect(await databases()).toContain(`${basename(current)}.index`);
  });

  it.each([0, 1, 2, 3])('leaves its replacement intact in a crash after %i steps of discarding it', async (steps) => {
    const directory = await withDatabase();
    const damaged = basename(directory.current);
    await directory.startOver();
    expect(await crashAfter(steps, (each) => each.discardDamaged())).toBe(steps === 3);
    const restarted = await StateDirectory.open(root);
    await restarted.discardDamaged();
    expect([restarted.current, restarted.damage]).toEqual([directory.current, null]);
    expect(await databases()).toContain(basename(directory.current));
    expect(await databases()).not.toContain(damaged);
  });

  it('is not discarded while it is in use, and no later start uses it', async () => {
    const directory = await withDatabase();
    await directory.markCurrentDamaged();
    await directory.discardDamaged();
    expect((await StateDirectory.open(root)).damage).toBe(`${directory.current} is marked as damaged`);
  });

  it('is kept with all other databases if CURRENT is lost, since any may be the newest', async () => {
    const { directory, staged } = await withStaged();
    await rm(join(root, 'CURRENT'));
    await (await StateDirectory.open(root)).startOver();
    expect((await StateDirectory.open(root)).damaged.toSorted()).toEqual([directory.current, staged].sort());
  });
});
