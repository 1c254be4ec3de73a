/**
 * ETCD_NAME and ETCD_DATA_DIR choose the data directory, also on a machine whose data is older than their effect. Such a
 * machine must not start as an empty one.
 */
import { resolve } from 'node:path';
import { isUnused } from '@understudy/cluster/internal/directory';
import { ConfigError } from '@understudy/data-dir';
import type { Config } from './config.js';

/** Throws ConfigError if etcd's variables lead to a new directory, while the one without them has the data of a member. */
export async function refuseForgottenData(
  etcdVariables: readonly string[],
  { name, dataDir }: Pick<Config, 'name' | 'dataDir'>,
): Promise<void> {
  const choosing = etcdVariables.filter((variable) => variable === 'ETCD_DATA_DIR' || variable === 'ETCD_NAME');
  const isNamed = choosing.includes('ETCD_NAME');
  const isChosen = choosing.includes('ETCD_DATA_DIR') || (isNamed && dataDir === resolve(`${name}.understudy`));
  const withoutThem = resolve(`${isNamed ? 'default' : name}.understudy`);
  const isNew = (path: string) => isUnused(path).catch((error: unknown) => Promise.reject(ConfigError.from(error)));
  if (!isChosen || withoutThem === dataDir || !(await isNew(dataDir)) || (await isNew(withoutThem))) return;
  throw ConfigError.forFlag(
    'data-dir',
    `${choosing.join(' and ')} would start a new member in ${dataDir}, but ${withoutThem} has the data of one; choose one with --data-dir`,
  );
}
