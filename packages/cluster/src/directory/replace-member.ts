/**
 * Changes all files of a member atomically: the change is made to a copy, which replaces the member when it is complete
 * and durable. After a failure or a crash, there is either the old member or the new one.
 */
import { constants } from 'node:fs';
import { copyFile, link, mkdir, readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { type Disk, systemDisk } from '@understudy/store';
import { finishTree } from '@understudy/store/internal';
import { DirectoryError } from '../runtime/errors.js';
import {
  commitCopy,
  copyPath,
  type DataDirectory,
  dataDirectoryOf,
  finishReplacement,
  hasMemberData,
  installCopy,
  lockMember,
  makeDirectory,
  partsOf,
} from './data-directory.js';

/** The disk for a state in the copy. It cannot truncate a file, which would cut the original too. */
export const copyDisk: Disk = {
  ...systemDisk,
  async openLog(path, options) {
    const { write, read, readSync, close } = await systemDisk.openLog(path, options);
    return { write, read, readSync, close };
  },
};

/** Rejects with StoreError `locked` if a process runs on the directory. If `change` rejects, nothing is changed. */
export async function replaceMember<T>(dataDir: string, change: (copy: DataDirectory) => Promise<T>): Promise<T> {
  await finishReplacement(dataDir);
  const { member } = dataDirectoryOf(dataDir);
  const building = copyPath(dataDir);
  const release = await lockMember(dataDir);
  try {
    await copyTree(member, building);
    const outcome = await change(partsOf(building));
    await finishTree(building, member);
    await commitCopy(dataDir);
    await installCopy(dataDir, systemDisk, release);
    return outcome;
  } finally {
    await rm(building, { recursive: true, force: true });
    await release();
  }
}

/**
 * Gives a directory a member, whole or not at all. `build` must make its files durable. Rejects with DirectoryError if the
 * directory has a log or a state, which may be newer.
 */
export async function createMember<T>(dataDir: string, build: (copy: DataDirectory) => Promise<T>): Promise<T> {
  const building = copyPath(dataDir);
  await finishReplacement(dataDir);
  await makeDirectory(building, dataDir);
  try {
    const outcome = await build(partsOf(building));
    // This check comes last, since the build may take long.
    if (await hasMemberData(dataDir))
      throw new DirectoryError(`${dataDir} has the data of a member; restore into an empty directory`);
    await commitCopy(dataDir);
    await installCopy(dataDir);
    return outcome;
  } finally {
    await rm(building, { recursive: true, force: true });
  }
}

/** Tables never change, and on `copyDisk` value files only grow. So the copy has hard links to them. */
async function copyTree(from: string, to: string): Promise<void> {
  await mkdir(to, { mode: 0o700 });
  for (const entry of await readdir(from, { withFileTypes: true })) {
    const [source, target] = [join(from, entry.name), join(to, entry.name)];
    if (entry.isDirectory()) await copyTree(source, target);
    else if (/\.(ldb|values)$/.test(entry.name)) await link(source, target).catch(() => copyFile(source, target));
    else if (entry.name !== 'LOCK') await copyFile(source, target, constants.COPYFILE_FICLONE);
  }
}
