/** Gives a machine that is about to found a cluster alone the state of a snapshot, instead of an empty one. */

import { createMember, type DataDirectory } from '@understudy/cluster/internal/directory';
import { type MemberRecord, randomId } from '@understudy/cluster/internal/tables';
import type { Inheritance } from '@understudy/state-machine';
import { throwAsConfigError } from './config-error.js';
import { buildMember } from './restore-snapshot.js';

/**
 * The member appears in the data directory whole or not at all; other files there stay. Rejects with MvccError if the
 * snapshot is damaged, and with ConfigError if the directory has a log or a state, which may be newer than the snapshot.
 */
export async function restoreFounder(
  chunks: AsyncIterable<Uint8Array>,
  dataDir: string,
  founder: MemberRecord,
  inherited: Inheritance,
  sourceClusterId?: string,
): Promise<void> {
  const cluster = { members: [founder], memberId: founder.id, clusterId: randomId() };
  const build = (copy: DataDirectory) =>
    buildMember(
      copy,
      chunks,
      { checkHash: true, inherited, ...(sourceClusterId && { sourceClusterId }) },
      () => cluster,
    );
  await createMember(dataDir, build).catch(throwAsConfigError);
}
