/** The server's data directory. `@understudy/cluster` has its layout; here, errors name `--data-dir`. */

import { join } from 'node:path';
import {
  type DataDirectory,
  dataDirectoryOf,
  finishReplacement,
  namesIn,
} from '@understudy/cluster/internal/directory';
import { type Disk, systemDisk } from '@understudy/store';
import { ConfigError, throwAsConfigError } from './config-error.js';

/**
 * The paths of a member that does not run, for offline commands. Finishes an interrupted replacement of its files
 * first. Throws ConfigError if this is a data directory of etcd.
 */
export async function findStoppedMember(path: string): Promise<DataDirectory> {
  await refuseEtcdDirectory(path);
  await finishReplacement(path).catch(throwAsConfigError);
  return dataDirectoryOf(path);
}

/** Throws ConfigError if this is a data directory of etcd, unless it also contains a log of Understudy. */
export async function refuseEtcdDirectory(path: string, disk: Disk = systemDisk): Promise<void> {
  const { member, wal } = dataDirectoryOf(path);
  const list = (folder: string) => namesIn(folder, disk).catch(throwAsConfigError);
  const logNames = await list(wal);
  if (logNames.includes('identity')) return;
  if (!logNames.some((name) => name.endsWith('.wal')) && !(await list(join(member, 'snap'))).includes('db')) return;
  const finding = `${path} is the data directory of an etcd, which has other files`;
  throw ConfigError.forFlag(
    'data-dir',
    `${finding}: use another directory, and convert this one with "ctl snapshot restore"`,
    { finding },
  );
}
