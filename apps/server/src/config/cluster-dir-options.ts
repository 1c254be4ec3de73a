/** What `--cluster-dir` and `--machines` stand for: the name, URLs, peers and TLS flags of this machine. */

import { isIP } from 'node:net';
import { networkInterfaces } from 'node:os';
import { resolve } from 'node:path';
import { hostOf, isWildcard } from '@understudy/cluster/internal/peers';
import { ConfigError } from '@understudy/data-dir';
import { CLUSTER_FILES, machineName, parseHost } from '@understudy/data-dir/internal/cluster-dir';
import { MAX_VOTERS } from '@understudy/membership/internal';
import { isLocalOnly, isOfThisMachine } from '../net/address-kinds.js';
import { withDefaults } from './defaults.js';
import { conflictError } from './flag-errors.js';
import { CLIENT_PORT, PEER_PORT } from './flags/member-flags.js';
import type { ServerOptions } from './server-options.js';
import { urlsOf } from './url-flags.js';

export interface ClusterDirConfig {
  /** The configuration file. */
  readonly file: string;
  readonly caFile: string;
  /** A port with this key file issues its own certificate. */
  readonly caKeyFile: string;
  /** The files that not every user may read. */
  readonly secretFiles: readonly string[];
  /** What the certificate is for, besides the hosts in this machine's URLs. */
  readonly hosts: readonly string[];
  readonly lifetimeMs: number;
  /** `--bootstrap-expect` or `--discovery-srv` is given, and takes the place of `ctl bootstrap`. */
  readonly isBootstrapAsked: boolean;
  /** No flag names the data directory, so it changes with the machine's name. */
  readonly hasDefaultDataDir: boolean;
}

/** Only machines' certificates have this name, so the peer port accepts no client's. */
const MACHINE_MARK = 'machine.understudy.invalid';
const METRICS_PORT = 2381;

/** The options with those that the folder stands for. `ownHost` is from `findOwnHost`. Throws ConfigError. */
export function clusterDirOptions(
  given: ServerOptions,
  ownHost: string | null,
): { options: ServerOptions; clusterDir?: ClusterDirConfig } {
  const { clusterDir: folder, machines, certHosts, certLifetimeMs } = given;
  if (folder === undefined) {
    for (const [flag, value] of Object.entries({
      machines,
      'cert-hosts': certHosts,
      'cert-lifetime': certLifetimeMs,
    })) {
      if (value !== undefined) throw ConfigError.forFlag(flag, 'needs --cluster-dir');
    }
    return { options: given };
  }
  if (given.statefulset) throw conflictError('cluster-dir', 'statefulset');
  const [caFile, caKeyFile] = [resolve(folder, CLUSTER_FILES.caCert), resolve(folder, CLUSTER_FILES.caKey)];
  const listed = listedUrls(given);
  const voters = given.drill ? 1 : Math.min(listed.length, MAX_VOTERS);
  const ownUrl = givenPeerUrl(given) ?? `https://${ownHost ?? 'localhost'}:${PEER_PORT}`;
  const hasOwnPeers = given.join ?? given.initialCluster ?? given.discoverySrv ?? given.discoveryToken;
  const options: ServerOptions = {
    name: machineName(),
    ...(!given.drill && urlsAt(ownUrl, given)),
    ...(!hasOwnPeers && !given.drill && { join: listed, ...(listed.includes(ownUrl) && { bootstrapExpect: voters }) }),
    ...(!given.certFile && !given.keyFile && { certFile: caFile, keyFile: caKeyFile }),
    ...(!given.peerCertFile && !given.peerKeyFile && { peerCertFile: caFile, peerKeyFile: caKeyFile }),
    peerTrustedCaFile: caFile,
    peerCertAllowedHostname: [MACHINE_MARK],
    standbyMode: 'forward',
    ...given,
    policy: { activeSize: voters, ...given.policy },
  };
  const further = hostsIn(certHosts, 'cert-hosts').map((host) => hostOf(`https://${host}`));
  const hosts = [...further, ...ownNames(hostsIn(machines, 'machines')), 'localhost', '127.0.0.1', MACHINE_MARK];
  const file = resolve(folder, CLUSTER_FILES.settings);
  const secretFiles = [caKeyFile, given.initialRootPasswordFile ?? [], given.backupKeyFile ?? []].flat();
  const lifetimeMs = withDefaults(given).certLifetimeMs;
  const isBootstrapAsked = given.bootstrapExpect !== undefined || given.discoverySrv !== undefined;
  const hasDefaultDataDir = given.dataDir === undefined;
  return {
    options,
    clusterDir: { file, caFile, caKeyFile, secretFiles, hosts, lifetimeMs, isBootstrapAsked, hasDefaultDataDir },
  };
}

/** The peer URLs of `machines`. Throws ConfigError. */
export function listedUrls({ machines }: ServerOptions): string[] {
  return hostsIn(machines, 'machines').map((host) => `https://${host}:${PEER_PORT}`);
}

/** The host name, also without its domain, and in the domains of the listed machines. DNS may be late, so it is not asked. */
function ownNames(listed: readonly string[]): string[] {
  const name = machineName().toLowerCase().replace(/\.$/, '');
  if (!/^[\w-]+(\.[\w-]+)*$/.test(name)) return [];
  const short = name.replace(/\..*/, '');
  const inDomains = listed.filter((host) => isIP(hostOf(`https://${host}`)) === 0);
  return [...new Set([name, short, ...inDomains.map((host) => host.replace(/^[^.]+/, short))])];
}

/** As they are written in URLs. Throws ConfigError. */
export function hostsIn(list: readonly string[] | undefined, flag: string): string[] {
  try {
    return [...new Set(list?.map(parseHost))];
  } catch (error) {
    throw ConfigError.forFlag(flag, (error as Error).message);
  }
}

/** Undefined unless a flag says at which address the others reach this machine. */
export function givenPeerUrl({ initialAdvertisePeerUrls, listenPeerUrls }: ServerOptions): string | undefined {
  const urls =
    urlsOf(initialAdvertisePeerUrls, 'initial-advertise-peer-urls', { anyPort: true }) ??
    urlsOf(listenPeerUrls, 'listen-peer-urls', { anyPort: true });
  return urls?.find((url) => !isWildcard(url));
}

function urlsAt(ownUrl: string, given: ServerOptions): ServerOptions {
  const { hostname, protocol, port } = new URL(ownUrl);
  // A name, or an address that is translated on its way here, may lead to any interface.
  const hasIPv6 = Object.values(networkInterfaces()).some((all) => all?.some(({ family }) => family === 'IPv6'));
  const bound = isOfThisMachine(ownUrl) ? hostname : hasIPv6 ? '[::]' : '0.0.0.0';
  const clientUrl = `https://${bound}:${CLIENT_PORT}`;
  return {
    ...(!given.listenPeerUrls && {
      listenPeerUrls: [`${protocol}//${bound}:${port || 443}`],
      initialAdvertisePeerUrls: [ownUrl],
    }),
    listenClientUrls: isLocalOnly(clientUrl) ? [clientUrl] : [clientUrl, `https://127.0.0.1:${CLIENT_PORT}`],
    listenMetricsUrls: [`http://${bound}:${METRICS_PORT}`],
  };
}
