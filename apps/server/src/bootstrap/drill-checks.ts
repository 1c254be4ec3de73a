/** Keeps the data of a restore drill and that of a real cluster apart, whatever the flags of a later start are. */
import { existsSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { isUnused, makeDirectory } from '@understudy/cluster/internal/directory';
import { ConfigError } from '@understudy/data-dir';
import { CLUSTER_FILES, TOKEN_FILE } from '@understudy/data-dir/internal/cluster-dir';
import type { Disk } from '@understudy/store';
import { readText, writeDurably } from '@understudy/store/internal';
import type { Config } from '../config/config.js';
import type { Logger } from '../telemetry/logger.js';

/** The file of a drill's data directory, with the token of its folder. */
const DRILL_FILE = 'drill';

/** Throws ConfigError unless the flags and the data directory agree on whether this is a drill. */
export async function refuseMixedDrill({ dataDir, drill, clusterToken }: Config, disk: Disk): Promise<void> {
  const token = await readText(join(dataDir, DRILL_FILE), disk);
  if (token !== undefined && !drill) {
    throw ConfigError.forFlag(
      'data-dir',
      `${dataDir} is the copy of a restore drill, and starts only with --drill and its --cluster-dir. To restore the cluster itself, run "ctl backup restore" with an empty directory`,
    );
  }
  if (!drill || token === clusterToken) return;
  const isNew = (await isUnused(dataDir, disk)) && (await readText(join(dataDir, TOKEN_FILE), disk)) === undefined;
  if (isNew) return;
  const owner = token === undefined ? 'a server that is no drill' : 'a drill of another cluster folder';
  throw ConfigError.forFlag('data-dir', `${dataDir} belongs to ${owner}; give this drill an empty directory`);
}

/** Marks the data directory before anything is restored into it. */
export async function admitDrill({ dataDir, clusterToken }: Config, logger: Logger, disk: Disk): Promise<void> {
  if (!(await isUnused(dataDir, disk))) {
    logger.warn(`this drill restores nothing, since it has its earlier copy; for a new drill, delete ${dataDir}`);
    return;
  }
  await makeDirectory(dataDir, dataDir, disk);
  await writeDurably(dataDir, DRILL_FILE, clusterToken, disk);
}

/** Throws ConfigError if a folder's backups would be restored with its key, and served without any TLS. */
export async function refuseOpenCopy(
  { dataDir, clientTls, restoreSource }: Config,
  keyFile: string | undefined,
): Promise<void> {
  if (restoreSource === null || keyFile === undefined || clientTls !== null) return;
  const folder = dirname(resolve(keyFile));
  const isFolder = Object.values(CLUSTER_FILES).every((name) => existsSync(join(folder, name)));
  if (!isFolder || !(await isUnused(dataDir))) return;
  throw ConfigError.forFlag(
    'backup-key-file',
    `this key belongs to a cluster folder, and the restored copy would be served without the folder's TLS and login. For a restore drill, run "understudy --drill --cluster-dir ${folder} --data-dir ${dataDir}". To serve the data without TLS, give a copy of the key that is outside the folder`,
  );
}
