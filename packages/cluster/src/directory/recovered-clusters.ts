/**
 * The cluster ids that recoveries have given to this directory. The log has only the first id and the present one, but
 * after a second recovery the standbys know one in between.
 */

import { join } from 'node:path';
import { type Disk, systemDisk } from '@understudy/store';
import { readText, writeDurably } from '@understudy/store/internal';
import { formatId } from '../records/member-id.js';
import type { ForcedCluster } from './force-new-cluster.js';
import { writeKnownMembers } from './known-members.js';

const FILE = 'recovered-clusters';

/** The ids in hexadecimal, the oldest first; empty if the member in `directory` was never recovered. */
export async function readRecoveredClusters(directory: string, disk: Disk): Promise<string[]> {
  return (await readText(join(directory, FILE), disk))?.split('\n') ?? [];
}

/** Records that the member in `directory` is now the only one of a new cluster. */
export async function recordRecovery(
  directory: string,
  { clusterId, memberId }: ForcedCluster,
  peerUrls: readonly string[],
): Promise<void> {
  await writeKnownMembers(directory, { self: memberId, members: [{ id: memberId, peerUrls, voter: true }] });
  const ids = [...(await readRecoveredClusters(directory, systemDisk)), formatId(clusterId)];
  await writeDurably(directory, FILE, ids.join('\n'), systemDisk);
}
