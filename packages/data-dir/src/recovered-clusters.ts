/**
 * The cluster ids that recoveries have given to this directory. The log has only the first id and the present one, but
 * after a second recovery the standbys know one in between.
 */
import { join } from 'node:path';
import { formatId, readText, writeDurably } from '@understudy/state-machine';
import { type Disk, systemDisk } from '@understudy/store';

const FILE = 'recovered-clusters';

/** The ids in hexadecimal, the oldest first; empty if the member in `directory` was never recovered. */
export async function readRecoveredClusters(directory: string, disk: Disk): Promise<string[]> {
  return (await readText(join(directory, FILE), disk))?.split('\n') ?? [];
}

export async function addRecoveredCluster(directory: string, clusterId: number): Promise<void> {
  const ids = [...(await readRecoveredClusters(directory, systemDisk)), formatId(clusterId)];
  await writeDurably(directory, FILE, ids.join('\n'), systemDisk);
}
