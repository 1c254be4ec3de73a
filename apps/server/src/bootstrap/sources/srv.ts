/**
 * Finds this machine's place in the SRV records. Records have names, while a machine may advertise an address, so both
 * are compared after resolving. A machine then takes the URL of its record, which all machines spell alike. A record
 * whose name does not resolve is never left out: machines would bootstrap clusters from different lists.
 */

import { askCluster, type Dial, hostOf, sameUrls } from '@understudy/cluster/internal/peers';
import type { ClusterReport } from '@understudy/cluster/internal/tables';
import { ConfigError } from '@understudy/data-dir';
import { withTimeout } from '@understudy/waiting';
import type { Config } from '../../config/config.js';
import { expectedMembers } from '../../config/initial-cluster.js';
import { lookUpPeers, type SrvAnswer, type SrvConfig, whyNoPeers } from '../../config/srv-discovery.js';
import { systemNames } from '../../net/dns/names.js';
import { Waiting, type WaitingDeps } from './waiting.js';

export interface SrvDeps extends WaitingDeps {
  readonly lookUp: (srv: SrvConfig) => Promise<SrvAnswer>;
  /** The addresses of a host; empty if they are not known. */
  readonly addresses: (host: string) => Promise<readonly string[]>;
  readonly ask: (urls: readonly string[]) => Promise<readonly ClusterReport[]>;
}

type Place = Pick<Config, 'join' | 'advertisePeerUrls' | 'initialCluster'>;

/** How long a standby that knows its cluster waits for the records. */
const REFRESH_MS = 1000;

export function srvDeps({ logger, onWait }: WaitingDeps, dial: Dial): SrvDeps {
  return {
    logger,
    onWait,
    lookUp: lookUpPeers,
    addresses: async (host) => (await systemNames.addresses(host).catch(() => [])).map(({ address }) => address),
    ask: (urls) => askCluster(urls, dial),
  };
}

/** Runs on a first start. Resolves when the records tell what this machine is. Throws ConfigError. */
export async function awaitSrvPeers(deps: SrvDeps, config: Config, srv: SrvConfig): Promise<Place> {
  const waiting = new Waiting(deps, 'the machines of --discovery-srv');
  for (;;) {
    const place = await findPlace(deps, config, srv);
    if (typeof place !== 'string') return place;
    await waiting.pause(place);
  }
}

/**
 * Looks up the peers of a restarting standby, since the members that it knows may all be gone. Finds nothing if DNS is
 * slow or fails.
 */
export function refreshSrvPeers(deps: SrvDeps, config: Config, srv: SrvConfig): Promise<Partial<Place>> {
  const refresh = async (): Promise<Partial<Place>> => {
    const { urls } = await deps.lookUp(srv);
    const { own } = await findOwn(deps, config, urls);
    return urls.length === 0 ? {} : { join: urls, ...(own === undefined ? {} : { advertisePeerUrls: [own] }) };
  };
  return withTimeout(refresh(), REFRESH_MS, () => ({}));
}

/** Resolves with the place, or with the reason to wait. */
async function findPlace(deps: SrvDeps, config: Config, srv: SrvConfig): Promise<Place | string> {
  const { advertisePeerUrls: advertised } = config;
  const answer = await deps.lookUp(srv);
  const schemes = advertised.map(schemeOf);
  // The name of the other scheme is usually not in use, and some name servers answer it with an error.
  const failure = schemes.map((scheme) => answer.failures[scheme]).find((text) => text !== undefined);
  if (failure !== undefined || answer.urls.length === 0) return failure ?? whyNoPeers(srv, answer);
  // A port that is under both names speaks this machine's scheme.
  const isTwin = (url: string): boolean => !schemes.includes(schemeOf(url)) && answer.urls.includes(twinOf(url));
  const join = answer.urls.filter((url) => !isTwin(url));
  const { own, twin, unresolved } = await findOwn(deps, config, join);
  if (own === undefined && twin !== undefined) {
    throw ConfigError.forFlag(
      'discovery-srv',
      `the records have this machine as ${twin}, but it advertises ${advertised}`,
    );
  }
  const expect = srv.expect ?? join.length;
  const members = (await deps.ask(join.filter((url) => url !== own))).flatMap((report) => report.members);
  const mayBootstrap = members.length === 0 && config.initialClusterState === 'new';
  if (mayBootstrap && join.length < expect) return `the records name ${join.length} of the ${expect} that are expected`;
  if (mayBootstrap && own === undefined && unresolved.length > 0) {
    return `this machine may be one of them, but these names have no address: ${unresolved.join(', ')}`;
  }
  if (own === undefined) deps.logger.info({ records: join, advertised }, 'this machine is not in the SRV records');
  const isAddedAsAdvertised = members.some(({ peerUrls }) => sameUrls(peerUrls, advertised));
  const advertisePeerUrls = own === undefined || isAddedAsAdvertised ? advertised : [own];
  const initialCluster = mayBootstrap ? expectedMembers(expect, { ...config, join, advertisePeerUrls }) : [];
  return { join, advertisePeerUrls, initialCluster };
}

/** The record of this machine, one that differs from it only in its scheme, and the hosts that have no address. */
async function findOwn({ addresses }: SrvDeps, { advertisePeerUrls }: Config, urls: readonly string[]) {
  const resolved = async (url: string) => ({ url, port: new URL(url).port, found: await addresses(hostOf(url)) });
  const all = await Promise.all([...advertisePeerUrls, ...urls].map(resolved));
  const [mine, records] = [all.slice(0, advertisePeerUrls.length), all.slice(advertisePeerUrls.length)];
  const withScheme = (change: (url: string) => string): string | undefined =>
    records.find(({ url, port, found }) =>
      mine.some(
        (one) =>
          schemeOf(one.url) === schemeOf(change(url)) &&
          one.port === port &&
          one.found.some((address) => found.includes(address)),
      ),
    )?.url;
  return {
    own: urls.find((url) => advertisePeerUrls.includes(url)) ?? withScheme((url) => url),
    twin: withScheme(twinOf),
    unresolved: all.filter(({ found }) => found.length === 0).map(({ url }) => hostOf(url)),
  };
}

function schemeOf(url: string): 'http' | 'https' {
  return url.startsWith('https:') ? 'https' : 'http';
}

/** The same URL with the other scheme. */
function twinOf(url: string): string {
  return url.replace(/^https?/, (scheme) => (scheme === 'http' ? 'https' : 'http'));
}
