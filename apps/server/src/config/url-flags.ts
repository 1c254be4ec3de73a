/** The URLs that a server listens on, and those that it advertises to the cluster. */

import { isWildcard, withHost } from '@understudy/cluster/internal/peers';
import { ConfigError, type ExtraUrls, parseUrls } from '@understudy/data-dir';
import { isLocalOnly, isLoopback, isOfThisMachine, usesTls } from '../net/address-kinds.js';
import { CLIENT_PORT, PEER_PORT } from './flags/member-flags.js';
import type { ServerOptions } from './server-options.js';

export interface Urls {
  readonly listenClientUrls: readonly string[];
  readonly advertiseClientUrls: readonly string[];
  readonly listenPeerUrls: readonly string[];
  readonly advertisePeerUrls: readonly string[];
  readonly listenMetricsUrls: readonly string[];
  /** More URLs for clients, which are not published to the cluster. */
  readonly listenClientHttpUrls: readonly string[];
  /** True if `listenClientHttpUrls` is a default; startup then continues if the port is in use. */
  readonly clientHttpUrlsImplied: boolean;
  /** The URLs to listen on that no flag has named. */
  readonly defaultUrls: readonly string[];
}

/** The URL forms that only local clients can use. */
const LOCAL: ExtraUrls = { anyPort: true, sockets: true };

/** `host` is used in the default URLs. */
export function urlFlags(options: ServerOptions, host: string): Urls {
  const defaults = defaultUrlsOf(options, host);
  const listenClientUrls = urlsOf(options.listenClientUrls, 'listen-client-urls', LOCAL) ?? defaults.client;
  const listenPeerUrls =
    urlsOf(options.listenPeerUrls, 'listen-peer-urls', { anyPort: true }) ??
    listenedAsAdvertised(options) ??
    defaults.peer;
  refuseSharedPort('listen-client-urls', listenClientUrls);
  refuseSharedPort('listen-peer-urls', listenPeerUrls);
  const peerUrls = reachedAs(listenPeerUrls, `http://${host}`);
  const advertisePeerUrls =
    advertised(options.initialAdvertisePeerUrls, 'initial-advertise-peer-urls', listenPeerUrls) ?? peerUrls;
  const ownUrl = advertisePeerUrls.find((url) => !isLocalOnly(url));
  const clientUrls = forOtherMachines(reachedAs(listenClientUrls, ownUrl));
  return {
    listenClientUrls,
    listenClientHttpUrls: urlsOf(options.listenClientHttpUrls, 'listen-client-http-urls', LOCAL) ?? defaults.loopback,
    clientHttpUrlsImplied: options.listenClientHttpUrls === undefined,
    listenMetricsUrls: urlsOf(options.listenMetricsUrls, 'listen-metrics-urls', LOCAL) ?? [],
    listenPeerUrls,
    advertiseClientUrls:
      advertised(options.advertiseClientUrls, 'advertise-client-urls', listenClientUrls) ?? clientUrls,
    advertisePeerUrls,
    defaultUrls: [...defaults.client, ...defaults.loopback, ...(listenPeerUrls === defaults.peer ? defaults.peer : [])],
  };
}

/**
 * A machine that joins others uses TLS on each port for which it has a certificate, unless another flag gives that port
 * a plain URL. A lone server has etcd's defaults.
 */
function defaultUrlsOf(options: ServerOptions, host: string): Record<'client' | 'loopback' | 'peer', string[]> {
  const joins = (options.join ?? options.discoverySrv) !== undefined || options.initialClusterState === 'existing';
  const scheme = (hasCertificate: unknown, namedUrls: readonly string[] | undefined): string =>
    joins && hasCertificate && (namedUrls?.some(usesTls) ?? true) ? 'https' : 'http';
  // Machines that bootstrap together dial each other at the URLs of --join.
  const listed = options.bootstrap || options.bootstrapExpect ? urlsOf(options.join, 'join') : undefined;
  const peer = [`${scheme(options.peerCertFile || options.peerAutoTls, listed)}://${host}:${PEER_PORT}`];
  if (options.listenClientUrls !== undefined) return { peer, client: [], loopback: [] };
  const published = urlsOf(options.advertiseClientUrls, 'advertise-client-urls', LOCAL);
  const clientAt = (at: string): string =>
    `${scheme(options.certFile || options.autoTls, published)}://${at}:${CLIENT_PORT}`;
  // A machine that has found its own address serves loopback too: `ctl` and etcdctl look there.
  const addsLoopback = options.listenClientHttpUrls === undefined && !isLoopback(clientAt(host));
  return { peer, client: [clientAt(host)], loopback: addsLoopback ? [clientAt('127.0.0.1')] : [] };
}

/**
 * A member listens where it tells the others to dial. A name, or an address that is translated on its way here, may
 * lead to any interface.
 */
function listenedAsAdvertised(options: ServerOptions): string[] | undefined {
  const dialled = (urlsOf(options.initialAdvertisePeerUrls, 'initial-advertise-peer-urls', LOCAL) ?? []).filter(
    (url) => url.startsWith('http') && !url.endsWith(':0'),
  );
  if (dialled.length === 0) return undefined;
  const everywhere = (url: string): string => withHost(url, url.includes('[') ? '[::]' : '0.0.0.0');
  const port = (url: string): string => url.slice(url.lastIndexOf(':'));
  const foreignPorts = new Set(dialled.filter((url) => !isOfThisMachine(url)).map(port));
  return [...new Set(dialled.map((url) => (foreignPorts.has(port(url)) ? everywhere(url) : url)))];
}

/** Nobody can dial 0.0.0.0: it is replaced by the host of `ownUrl`, at which other machines reach this one. */
function reachedAs(listened: readonly string[], ownUrl: string | undefined): readonly string[] {
  if (ownUrl === undefined || isLocalOnly(ownUrl)) return listened;
  const { hostname } = new URL(ownUrl);
  return [...new Set(listened.map((url) => (isWildcard(url) && !url.endsWith(':0') ? withHost(url, hostname) : url)))];
}

/** Loopback and unix sockets are left out, unless there is nothing better. */
function forOtherMachines(urls: readonly string[]): readonly string[] {
  const remote = urls.filter((url) => !isLocalOnly(url));
  const tcp = urls.filter((url) => url.startsWith('http'));
  return [remote, tcp].find(({ length }) => length > 0) ?? urls;
}

/** Returns the URLs in canonical form; undefined if the flag is not given. */
export function urlsOf(urls: readonly string[] | undefined, flag: string, extra?: ExtraUrls): string[] | undefined {
  return urls === undefined ? undefined : parseUrls(urls.join(','), flag, extra);
}

/** etcd can serve a port with and without TLS. */
function refuseSharedPort(flag: string, urls: readonly string[]): void {
  const plain = urls.filter((url) => url.startsWith('http:') && !url.endsWith(':0'));
  const shared = plain.find((url) => urls.includes(url.replace('http', 'https')));
  if (shared === undefined) return;
  throw ConfigError.forFlag(flag, `${shared} and https need separate ports`);
}

/** Undefined if the flag is not given. */
function advertised(
  urls: readonly string[] | undefined,
  flag: string,
  listened: readonly string[],
): readonly string[] | undefined {
  const given = urlsOf(urls, flag, LOCAL);
  const unknown = given?.find((url) => !listened.includes(url) && (url.endsWith(':0') || !url.startsWith('http')));
  if (unknown === undefined) return given;
  throw ConfigError.forFlag(
    flag,
    `${unknown} must be one of the URLs listened on; others need the actual host and port`,
  );
}
