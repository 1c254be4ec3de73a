/**
 * Looks up what the configuration needs besides the flags: the peers in DNS, and this machine's address. A server waits
 * for that address before it opens a port.
 */

import { isIPv4 } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { readAddresses } from '@understudy/cluster/internal/directory';
import { ConfigError } from '@understudy/data-dir';
import { ownHostsAmong } from '@understudy/data-dir/internal/cluster-dir';
import { type Disk, systemDisk } from '@understudy/store';
import { inUrl, networkAddresses } from '../net/address-kinds.js';
import { systemNames } from '../net/dns/names.js';
import { type AddressChoice, chooseAddress, LATE_NETWORK_MS } from './address-choice.js';
import { type AddressQuestion, addressFacts, localAddressFor, usableHostsAmong } from './address-facts.js';
import { isDnsBootstrap } from './bootstrap-flags.js';
import { givenPeerUrl, hostsIn, listedUrls } from './cluster-dir-options.js';
import type { ParsedFlags } from './command-line.js';
import { optionsOfFlags } from './flag-options.js';
import { processSettings } from './process-settings.js';
import type { ServerOptions } from './server-options.js';
import { lookUpPeers, srvFlags, whyNoPeers } from './srv-discovery.js';
import { urlsOf } from './url-flags.js';

export interface DiscoveredHosts {
  /** Peer URLs found by `--discovery-srv`, in their order; they are used in place of `--join`. */
  readonly peers: readonly string[];
  /** This machine's address, as written in URLs; null if it is not needed or cannot be found. */
  readonly ownHost: string | null;
}

interface WaitOptions {
  /** After this long, any address is taken. */
  readonly patienceMs: number;
  /** Called with each new reason to wait. */
  readonly onWait?: (text: string) => void;
  readonly disk?: Disk | undefined;
}

export const NO_HOSTS: DiscoveredHosts = { peers: [], ownHost: null };

const NO_ADDRESSES = { present: [], former: [] };
const RETRY_MS = 500;

/** Does not wait for the network. Throws ConfigError if `--discovery-srv` finds no peers. */
export async function discoverHosts(flags: ParsedFlags): Promise<DiscoveredHosts> {
  const options = optionsOfFlags(flags);
  const srv = srvFlags(options);
  if (srv === null) return findOwnHost(options, { patienceMs: 0 });
  const answer = await lookUpPeers(srv);
  const [first] = answer.urls;
  if (first === undefined) throw ConfigError.forFlag('discovery-srv', whyNoPeers(srv, answer));
  return { peers: answer.urls, ownHost: await localAddressFor(first) };
}

/**
 * Waits for this machine's address, if the flags leave it open. It returns no peers: the server waits for them at
 * bootstrap. Throws ConfigError.
 */
export async function findOwnHost(options: ServerOptions, wait: WaitOptions): Promise<DiscoveredHosts> {
  const { onWait, disk = systemDisk } = wait;
  const hasPeerUrl = givenPeerUrl(options) !== undefined;
  if (options.drill || (options.clusterDir ?? options.join ?? options.discoverySrv) === undefined) return NO_HOSTS;
  if (hasPeerUrl && options.clusterDir !== undefined) return NO_HOSTS;
  if (hasPeerUrl && options.listenClientUrls !== undefined) {
    const [first] = urlsOf(options.join, 'join') ?? [];
    if (first === undefined || findsPeersByName(options)) return NO_HOSTS;
    // Only a further peer URL with a wildcard could need the address, so nothing waits for it.
    return { peers: [], ownHost: await localAddressFor(first) };
  }
  // The start explains a directory that cannot be read.
  const addresses = hasPeerUrl
    ? NO_ADDRESSES
    : await readAddresses(processSettings(options).dataDir, disk).catch(() => NO_ADDRESSES);
  // A member that the others can reach must not wait for ever for the names of an outdated `--join`.
  const patienceMs = hasPeerUrl ? Math.min(wait.patienceMs, LATE_NETWORK_MS) : wait.patienceMs;
  const startMs = performance.now();
  for (let lastReason = ''; ; await sleep(RETRY_MS)) {
    const waitedMs = performance.now() - startMs;
    const question = { ...(await questionOf(options)), addresses };
    const choice = await lookOnce(options, question, waitedMs >= LATE_NETWORK_MS);
    if ('host' in choice) return { peers: [], ownHost: choice.host };
    if (waitedMs >= patienceMs) return { peers: [], ownHost: await lastResort(question, choice.waitsFor) };
    if (choice.waitsFor !== lastReason) onWait?.(`waiting for the network: ${choice.waitsFor}`);
    lastReason = choice.waitsFor;
  }
}

/** Looks only for this machine's entry in `machines`. It neither waits nor reads the data directory. Throws ConfigError. */
export async function findListedHost(options: ServerOptions): Promise<DiscoveredHosts> {
  if (options.clusterDir === undefined || givenPeerUrl(options) !== undefined) return NO_HOSTS;
  const own = await ownHostsAmong(hostsIn(options.machines, 'machines'), (name) => systemNames.addresses(name));
  return { peers: [], ownHost: soleHost(own) };
}

async function questionOf(options: ServerOptions): Promise<Omit<AddressQuestion, 'addresses'>> {
  const join = urlsOf(options.join, 'join');
  if (options.clusterDir !== undefined) {
    const machines = hostsIn(options.machines, 'machines');
    return { rule: 'folder', machines, peerUrls: join ?? listedUrls(options) };
  }
  const srv = srvFlags(options);
  const rule = findsPeersByName(options) || givenPeerUrl(options) !== undefined ? 'any-route' : 'join';
  return { rule, machines: [], peerUrls: srv === null ? (join ?? []) : (await lookUpPeers(srv)).urls };
}

/** A listed machine goes by its entry, whatever it has stored. */
async function lookOnce(options: ServerOptions, question: AddressQuestion, isOverdue: boolean): Promise<AddressChoice> {
  const own = soleHost(await usableHostsAmong(question.machines));
  if (own !== null) return { host: own };
  const choice = chooseAddress(await addressFacts(question), isOverdue);
  // The first machine may start before its name has any record.
  const host = 'waitsFor' in choice && findsPeersByName(options) ? firstNetworkAddress() : null;
  return host === null ? choice : { host };
}

/** Throws ConfigError if several entries of `machines` mean this machine. */
function soleHost(own: readonly string[]): string | null {
  if (own.length <= 1) return own[0] ?? null;
  const remedy = 'correct the list, or give --initial-advertise-peer-urls';
  throw ConfigError.forFlag('machines', `${own.join(' and ')} all lead to this machine; ${remedy}`);
}

/** Null stands for `localhost`. A folder does not allow that, so it throws ConfigError. */
async function lastResort({ rule, peerUrls }: AddressQuestion, reason: string): Promise<string | null> {
  const route = (await Promise.all(peerUrls.map(localAddressFor))).find((one) => one !== null) ?? null;
  if (rule !== 'folder') return route;
  const host = route ?? firstNetworkAddress();
  if (host === null) throw ConfigError.forFlag('machines', reason);
  return host;
}

function findsPeersByName(options: ServerOptions): boolean {
  return options.clusterDir === undefined && (options.discoverySrv !== undefined || isDnsBootstrap(options));
}

function firstNetworkAddress(): string | null {
  const all = networkAddresses();
  const first = all.find((address) => isIPv4(address)) ?? all[0];
  return first === undefined ? null : inUrl(first);
}
