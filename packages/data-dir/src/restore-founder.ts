/** Gives a machine that is about to found a cluster alone the state of a snapshot, instead of an empty one. */

import { commitCopy, copyPath, partsOf } from '@understudy/cluster/internal';
import { type Inheritance, type MemberRecord, randomId } from '@understudy/state-machine';
import { ConfigError } from './config-error.js';
import { hasMemberData, installCopy, makeDirectory } from './data-directory.js';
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
): Promise<void> {
  const folder = copyPath(dataDir);
  try {
    await makeDirectory(folder, dataDir);
    const cluster = { members: [founder], memberId: founder.id, clusterId: randomId() };
    await buildMember(partsOf(folder), chunks, { checkHash: true, inherited }, () => cluster);
    // This check comes last, since the download may take long.
    if (await hasMemberData(dataDir)) {
      throw ConfigError.forFlag('data-dir', `${dataDir} has the data of a member; restore into an empty directory`);
    }
    await commitCopy(dataDir);
  } finally {
    await installCopy(dataDir);
  }
}
