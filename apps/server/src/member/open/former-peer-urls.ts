/** The cluster keeps the peer URL that a member had at first, so a port that the system chose must serve again. */
import { dataDirectoryOf, readKnownMembers } from '@understudy/data-dir';
import type { Disk } from '@understudy/store';
import type { Config } from '../../config/config.js';

/** `listenPeerUrls`, with the ports that the cluster knows in place of port 0. Null if that changes nothing. */
export async function formerPeerUrls({ dataDir, listenPeerUrls }: Config, disk: Disk): Promise<string[] | null> {
  if (!listenPeerUrls.some((url) => url.endsWith(':0'))) return null;
  // The start explains a directory that cannot be read, when it opens the log.
  const known = await readKnownMembers(dataDirectoryOf(dataDir).member, disk).catch(() => null);
  const stored = known?.members.find(({ id }) => id === known.self)?.peerUrls ?? [];
  const free = stored.filter((url) => !listenPeerUrls.includes(url));
  const urls = listenPeerUrls.map((url) => free.find((former) => former.replace(/:\d+$/, ':0') === url) ?? url);
  return urls.join() === listenPeerUrls.join() ? null : urls;
}
