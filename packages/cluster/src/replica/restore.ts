/**
 * `restoreFrom`: the machine that bootstraps a cluster builds its directory from a backup, whole or not at all. The other
 * initial members are voters from the start, and get the state from it as a snapshot.
 */

import { join } from 'node:path';
import { promisify } from 'node:util';
import { EMPTY_CONF_STATE, type SnapshotMeta } from '@understudy/raft-core';
import { WalLevel, type WalLevelOptions } from '@understudy/wal-level';
import type { MemberPlan } from '../bootstrap/decision.js';
import { newClusterId } from '../directory/force-new-cluster.js';
import { createMember } from '../directory/replace-member.js';
import { closeLog } from '../member/member-log.js';
import { formatId } from '../records/member-id.js';
import { ClusterError } from '../runtime/errors.js';
import { extractSnapshot, kindOf } from '../state/backup-file.js';
import { CheckpointTables } from '../state/checkpoint.js';
import { writeVersionFile } from '../state/older-code.js';
import { checkCode, openDatabase } from '../state/open-database.js';
import type { ReplicaConfig } from './options.js';
import { recoveredTerm } from './recovered-term.js';

/** Resolves with false if there is nothing to restore. */
export async function restoreMember(
  config: ReplicaConfig,
  plan: MemberPlan,
  logOptions: WalLevelOptions,
): Promise<boolean> {
  const { restoreFrom: file, dataDir, logger } = config;
  if (file === null || plan.isFounding !== true) return false;
  // With the id of the plan, the other initial members would write first entries, and could elect an empty leader.
  const identity = { memberId: plan.memberId, clusterId: newClusterId() };
  logger.info({ file, cluster: formatId(identity.clusterId) }, 'bootstrapping a new cluster from a backup');
  await createMember(dataDir, async (copy) => {
    const snapshot = await restoreState(config, file, copy.state, plan);
    const hardState = { term: snapshot.term, vote: 0, commit: snapshot.index };
    const log = await WalLevel.open({ directory: copy.wal }, { ...logOptions, identity });
    await promisify(log.append)
      .call(log, { hardState, entries: [], snapshot, mustSync: true })
      .finally(() => closeLog(log));
  }).catch((cause: unknown) => Promise.reject(restoreError(file, cause)));
  return true;
}

export function restoreError(file: string, cause: unknown): ClusterError {
  if (cause instanceof ClusterError) return cause;
  const { code, message = String(cause) } = Object(cause);
  const isDiskFault = ['ENOSPC', 'EDQUOT', 'EIO'].includes(code);
  return new ClusterError(
    isDiskFault ? 'failed' : 'invalid-argument',
    `restoreFrom: cannot restore ${file}: ${message}`,
    { cause },
  );
}

async function restoreState(
  { state: factory, disk, version, commands }: ReplicaConfig,
  file: string,
  folder: string,
  { bootstrap }: MemberPlan,
): Promise<SnapshotMeta> {
  const extracted = join(folder, 'restored');
  await disk.makeFolder(folder);
  const kind = await extractSnapshot(file, extracted);
  const { state, database } = await openDatabase(factory, join(folder, 'data'), disk);
  try {
    if (kind !== kindOf(state)) throw new Error(`it is the backup of a ${kind}, but this app has a ${kindOf(state)}`);
    await database.install(extracted);
    await disk.remove(extracted);
    const former = new CheckpointTables(await database.checkpoint());
    const { index, term } = former.loadedAt;
    if (index === 0) throw new Error('the state finds no checkpoint in it, so it may belong to another app');
    checkCode({ version, commands }, state, former);
    if (former.appVersion > 0) await writeVersionFile(folder, disk, former.appVersion);
    const tables = former.forNewCluster();
    for (const member of bootstrap) tables.members.put(member);
    const confState = { ...EMPTY_CONF_STATE, voters: bootstrap.map(({ id }) => id) };
    const meta = { index: index + 1, term: recoveredTerm(term), confState };
    await database.commit(tables.encode(meta));
    return meta;
  } finally {
    await database.close();
  }
}
