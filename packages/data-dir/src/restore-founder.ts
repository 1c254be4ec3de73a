/** Gives a machine that is about to found a cluster alone the state of a snapshot, instead of an empty one. */

import { createMember, type DataDirectory } from '@understudy/cluster/internal/directory';
import { type MemberRecord, randomId } from '@understudy/cluster/internal/tables';
import type { Inheritance } from '@understudy/state-machine';
import { throwAsConfigError } from './config-error.js';
import { buildMember, type RestoreOptions } from './restore-snapshot.js';

/**
 * Resolves with the revision, which is raised as by `restoreSnapshot`.
 * The member appears in the data directory whole or not at all; other files there stay. Rejects with MvccError if the
 * snapshot is damaged, and with ConfigError if the directory has a log or a state, which may be newer than the snapshot.
 */
export async function restoreFounder(
  chunks: AsyncIterable<Uint8Array>,
  dataDir: string,
  founder: MemberRecord,
  inherited: Inheritance,
  source: Pick<RestoreOptions, 'highestRevision' | 'sourceClusterId'> = {},
): Promise<number> {
  const cluster = { members: [founder], memberId: founder.id, clusterId: randomId() };
  let revision = 0;
  const build = async (copy: DataDirectory): Promise<void> => {
    ({ revision } = await buildMember(copy, chunks, { ...source, checkHash: true, inherited }, () => cluster));
  };
  await createMember(dataDir, build).catch(throwAsConfigError);
  return revision;
}
