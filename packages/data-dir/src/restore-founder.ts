/** Gives a machine that is about to found a cluster alone the state of a snapshot, instead of an empty one. */
import { type Inheritance, type MemberRecord, randomId } from '@understudy/state-machine';
import { commitCopy, copyPath, installCopy, makeDirectory, partsOf } from './data-directory.js';
import { buildMember } from './restore-snapshot.js';

/**
 * The data directory must have no log; its other files stay. The member appears there whole or not at all. Rejects with
 * MvccError if the snapshot is damaged.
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
    await commitCopy(dataDir);
  } finally {
    await installCopy(dataDir);
  }
}
