/** The data that a removed member has set aside, as the source of a recovery. The archive itself is never changed. */
import { constants } from 'node:fs';
import { cp, rm } from 'node:fs/promises';
import { join } from 'node:path';
import {
  archivePaths,
  commitCopy,
  copyPath,
  type DataDirectory,
  finishTree,
  partsOf,
  STANDBY_LOCK,
} from '@understudy/cluster/internal';
import { formatId } from '@understudy/state-machine';
import { checkLog } from './check-log.js';
import { ConfigError } from './config-error.js';
import { findStoppedMember, hasMemberData, installCopy, lockStandby } from './data-directory.js';

/** Throws ConfigError if the directory has archives only. They may be of any age, so the operator has to name one. */
export async function offerArchives(dataDir: string): Promise<void> {
  if (await hasMemberData(dataDir)) return;
  const archives = await Promise.all((await archivePaths(dataDir)).map(describeArchive));
  if (archives.length === 0) return;
  throw new ConfigError(
    `${dataDir} has no log of a member, but has data that was set aside, the newest first: ${archives.join(', ')}. Run "understudyctl recover FOLDER --dry-run" on such a folder of each machine, and recover the one with the highest last term, then the highest last index, with --bump-revision 1000000000`,
  );
}

async function describeArchive(path: string): Promise<string> {
  const checked = await checkLog(path).catch((error: Error) => error);
  if (checked instanceof Error) return `${path} (${checked.message})`;
  const { identity, lastIndex } = checked.report;
  return `${path} (cluster ${identity === null ? 'unknown' : formatId(identity.clusterId)}, last index ${lastIndex})`;
}

/** Copies a member's folder without hard links, so that the two can differ from now on. */
export function copyMember(from: string, to: string): Promise<void> {
  const filter = (path: string): boolean => !/[\\/]LOCK$/.test(path);
  return cp(from, to, { recursive: true, mode: constants.COPYFILE_FICLONE, filter });
}

/** Makes a changed copy of the archive the member of `dataDir`. Rejects with ConfigError if that is in use or has a member. */
export async function restoreArchive<T>(
  archive: string,
  dataDir: string,
  change: (copy: DataDirectory) => Promise<T>,
): Promise<T> {
  const unlock = await lockStandby(dataDir);
  try {
    const { member } = await findStoppedMember(dataDir);
    if (await hasMemberData(dataDir)) {
      throw new ConfigError(`${dataDir} has the data of a later member: recover that, or move ${member} away first`);
    }
    const building = copyPath(dataDir);
    try {
      await copyMember(archive, building);
      const outcome = await change(partsOf(building));
      await finishTree(building, archive);
      await commitCopy(dataDir);
      // Precondition: the member's folder that this replaces has neither a log nor a state.
      await installCopy(dataDir);
      return outcome;
    } finally {
      await rm(building, { recursive: true, force: true });
    }
  } finally {
    await unlock();
    // Root may have created files of the lock, which the server has to open.
    await finishTree(join(dataDir, STANDBY_LOCK), dataDir);
  }
}
