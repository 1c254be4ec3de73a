/** What a data directory remembers of the cluster folder that it has run from. */
import { join } from 'node:path';
import { dataDirectoryOf, readKnownMembers } from '@understudy/cluster/internal/directory';
import { systemDisk } from '@understudy/store';
import { readText } from '@understudy/store/internal';
import { TOKEN_FILE } from './cluster-dir.js';

/** The peer URLs of the directory's member; empty if they are unknown, and null if it has not run from a folder. */
export async function peerUrlsInFolder(dataDir: string): Promise<readonly string[] | null> {
  if ((await readText(join(dataDir, TOKEN_FILE), systemDisk)) === undefined) return null;
  const known = await readKnownMembers(dataDirectoryOf(dataDir).member);
  return known?.members.find(({ id }) => id === known.self)?.peerUrls ?? [];
}
