// What `recover` adds on a machine that the folder does not list. The listed machines would not find the survivor.
import { ownHostsAmong } from '@understudy/data-dir/internal/cluster-dir';
import { machinesLine } from '@understudy/membership/internal';
import { readClusterDir } from './read-cluster-dir.js';

const START_FIRST =
  'start this machine first: listed machines with empty directories would otherwise bootstrap an empty cluster';
const PLACEHOLDER = 'ADDRESS';

/** `folder` is undefined if `ctl` has none. Never rejects, since the recovery is done. */
export async function unlistedSurvivorLines(folder: string | undefined, dataDir: string): Promise<string[]> {
  const { peerUrlsInFolder } = await import('../server-parts.js');
  const peerUrls = await peerUrlsInFolder(dataDir).catch(() => []);
  if (peerUrls === null) return [];
  const list = folder === undefined ? null : await readClusterDir(folder).catch(() => null);
  if (list === null)
    return [`if "machines" in the cluster folder lacks this machine, add it in every copy, and ${START_FIRST}`];
  if ((await ownHostsAmong(list.machines)).length > 0) return [];
  // The directory may have been carried here from another machine.
  const [host] = await ownHostsAmong(peerUrls.map((url) => new URL(url).hostname));
  const fillIn = host === undefined ? `, with this machine's address for ${PLACEHOLDER}` : '';
  return [
    `"machines" in ${list.file} does not name this machine; write this line into every copy of the folder${fillIn}:`,
    machinesLine([host ?? PLACEHOLDER, ...list.machines]),
    START_FIRST,
  ];
}
