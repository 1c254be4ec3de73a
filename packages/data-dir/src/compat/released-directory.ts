/** Released functions that the server and `ctl` do not use. Their errors name `--data-dir`. */

import { join } from 'node:path';
import {
  type DataDirectory,
  dataDirectoryOf,
  finishReplacement,
  listArchives,
  makeDirectory as make,
  readStandbyInfo as readInfo,
  isUnused as unused,
} from '@understudy/cluster/internal/directory';
import { lockStandby as lockAsStandby, setMemberAside } from '@understudy/cluster/internal/released';
import { type Disk, systemDisk } from '@understudy/store';
import { throwAsConfigError } from '../config-error.js';
import { refuseEtcdDirectory } from '../data-directory.js';

function withConfigErrors<Args extends unknown[], Result>(work: (...args: Args) => Promise<Result>) {
  return (...args: Args): Promise<Result> => work(...args).catch(throwAsConfigError);
}

/** Whether the directory has never belonged to a cluster. */
export const isUnused = withConfigErrors(unused);
/** Resolves with a function to unlock the directory. Throws ConfigError if another process has the lock. */
export const lockStandby = withConfigErrors(lockAsStandby);
/** Throws ConfigError if the directory cannot be made. */
export const makeDirectory = withConfigErrors(make);
/** Null if there is no standby file. Throws ConfigError if it cannot be read. */
export const readStandbyInfo = withConfigErrors(readInfo);

/** How many removed members' data is kept, for later analysis. */
const ARCHIVES_KEPT = 2;

/** Throws ConfigError if the directory cannot be used, or is one of etcd. */
export async function openDataDirectory(path: string, disk: Disk = systemDisk): Promise<DataDirectory> {
  await refuseEtcdDirectory(path, disk);
  await finishReplacement(path, disk).catch(throwAsConfigError);
  await makeDirectory(dataDirectoryOf(path).member, path, disk);
  return dataDirectoryOf(path);
}

/** @deprecated Use `setMemberAside`. This also deletes all but the newest two archives, whatever they contain. */
export async function archiveMember(path: string, id: number, disk: Disk = systemDisk): Promise<string> {
  const archive = await setMemberAside(path, id, disk);
  for (const { name } of (await listArchives(path, disk)).slice(0, -ARCHIVES_KEPT)) await disk.remove(join(path, name));
  return archive;
}
