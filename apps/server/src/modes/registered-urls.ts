/**
 * A member must stay reachable at the URLs that its cluster and its clients know. The ports are bound before the state
 * is open, so small files of the data directory say what those are.
 */
import { join } from 'node:path';
import { dataDirectoryOf, readKnownMembers, readStandbyInfo } from '@understudy/cluster/internal/directory';
import type { Disk } from '@understudy/store';
import { readText, writeDurably } from '@understudy/store/internal';
import type { Config } from '../config/config.js';
import { usesTls } from '../net/address-kinds.js';

/** This empty file exists once the machine has published only client URLs with TLS. */
const CLIENT_TLS_FILE = 'client-tls';

/** Returns `config` itself, unless the machine must keep plain URLs where the defaults now have TLS. */
export async function withRegisteredSchemes(config: Config, disk: Disk): Promise<Config> {
  const defaults = config.defaultUrls.filter(usesTls);
  if (defaults.length === 0) return config;
  const registered = await registeredPeerUrls(config, disk);
  const isMember = registered.length > 0;
  const peerUrls = isMember ? registered : await followedPeerUrls(config, disk);
  const keepsPeer = peerUrls.length > 0 && !peerUrls.some(usesTls);
  const keepsClient = isMember && !(await hasClientTlsFile(config, disk));
  const kept = defaults.filter((url) => (config.listenPeerUrls.includes(url) ? keepsPeer : keepsClient));
  if (kept.length === 0) return config;
  const plain = (urls: readonly string[]) =>
    urls.map((url) => (kept.includes(url) ? url.replace('https', 'http') : url));
  return {
    ...config,
    defaultUrls: plain(config.defaultUrls),
    listenClientUrls: plain(config.listenClientUrls),
    listenClientHttpUrls: plain(config.listenClientHttpUrls),
    advertiseClientUrls: plain(config.advertiseClientUrls),
    listenPeerUrls: plain(config.listenPeerUrls),
    advertisePeerUrls: plain(config.advertisePeerUrls),
  };
}

export async function recordClientTls(config: Config, disk: Disk): Promise<void> {
  if (config.clientTls === null || !config.advertiseClientUrls.every(usesTls)) return;
  if (await hasClientTlsFile(config, disk)) return;
  await writeDurably(config.dataDir, CLIENT_TLS_FILE, '', disk).catch((error: unknown) => {
    // Only a machine with default URLs depends on the file, so a full disk stops no other start.
    if (config.defaultUrls.some(usesTls)) throw error;
  });
}

/**
 * A port that the system chose must serve again. Returns `listenPeerUrls`, with the ports that the cluster knows in
 * place of port 0. Null if that changes nothing.
 */
export async function formerPeerUrls(config: Config, disk: Disk): Promise<string[] | null> {
  const { listenPeerUrls } = config;
  if (!listenPeerUrls.some((url) => url.endsWith(':0'))) return null;
  const free = (await registeredPeerUrls(config, disk)).filter((url) => !listenPeerUrls.includes(url));
  const urls = listenPeerUrls.map((url) => free.find((former) => former.replace(/:\d+$/, ':0') === url) ?? url);
  return urls.join() === listenPeerUrls.join() ? null : urls;
}

/** Empty if the directory is not that of a member. */
async function registeredPeerUrls({ dataDir }: Config, disk: Disk): Promise<readonly string[]> {
  // The start explains a directory that cannot be read, when it opens the log.
  const known = await readKnownMembers(dataDirectoryOf(dataDir).member, disk).catch(() => null);
  return known?.members.find(({ id }) => id === known.self)?.peerUrls ?? [];
}

/** Those of a standby's cluster. Until a member has TLS, none could verify the standby at a new URL. */
async function followedPeerUrls({ dataDir }: Config, disk: Disk): Promise<readonly string[]> {
  const info = await readStandbyInfo(dataDir, disk).catch(() => null);
  return info?.cluster?.members.flatMap(({ peerUrls }) => peerUrls) ?? [];
}

async function hasClientTlsFile({ dataDir }: Config, disk: Disk): Promise<boolean> {
  return (await readText(join(dataDir, CLIENT_TLS_FILE), disk)) !== undefined;
}
