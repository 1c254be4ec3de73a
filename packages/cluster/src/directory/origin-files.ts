/** What a member's folder says about the recoveries and the restore that have made it. */

import { join } from 'node:path';
import { type Disk, systemDisk } from '@understudy/store';
import { readText, writeDurably } from '@understudy/store/internal';
import { readLogIdentity } from '@understudy/wal-level';
import { formatId } from '../records/member-id.js';
import type { Origin } from '../records/origin.js';
import { dataDirectoryOf } from './data-directory.js';
import { readRecoveredClusters } from './recovered-clusters.js';

const RESTORED_FILE = 'restored-from';

/** Records that the member in `directory` was made from a snapshot or a backup of that cluster. */
export function recordRestore(directory: string, sourceClusterId: string): Promise<void> {
  return writeDurably(directory, RESTORED_FILE, sourceClusterId, systemDisk);
}

/** Null unless the member of the data directory was recovered or restored. It does not open the log. */
export async function readOrigin(dataDir: string, disk: Disk): Promise<Origin | null> {
  const { member, wal } = dataDirectoryOf(dataDir);
  // Opening the log explains files that cannot be read.
  const identity = await readLogIdentity({ directory: wal, disk }).catch(() => null);
  if (identity === null) return null;
  const { clusterId, formerClusterId } = identity;
  const restored = (await readText(join(member, RESTORED_FILE), disk)) ?? [];
  const recovered =
    formerClusterId === 0 ? [] : [formatId(formerClusterId), ...(await readRecoveredClusters(member, disk))];
  const formerIds = [restored, recovered].flat();
  return formerIds.length === 0 ? null : { clusterId: formatId(clusterId), formerIds };
}
