/** `mv DATA DIRECTORY` puts the data one level too deep if the directory exists. Such a machine must not start as a new one. */
import { join } from 'node:path';
import { isUnused, namesIn } from '@understudy/cluster/internal/directory';
import { ConfigError } from '@understudy/data-dir';
import { type Disk, systemDisk } from '@understudy/store';

/** Throws ConfigError if `dataDir` has never belonged to a cluster, while a directory in it has. */
export async function refuseNestedData(dataDir: string, disk: Disk = systemDisk): Promise<void> {
  // The start itself reports a data directory that it cannot read.
  if (!(await isUnused(dataDir, disk).catch(() => false))) return;
  for (const name of await namesIn(dataDir, disk)) {
    const inner = join(dataDir, name);
    // A file cannot be listed, and neither can `lost+found`.
    if (await isUnused(inner, disk).catch(() => true)) continue;
    throw ConfigError.forFlag(
      'data-dir',
      `${dataDir} has no data of its own, but contains the data directory ${inner}. To use that data, move the contents of ${inner} up into ${dataDir}. To start without it, move it out of ${dataDir}`,
    );
  }
}
