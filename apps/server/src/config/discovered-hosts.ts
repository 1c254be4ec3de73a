/**
 * Looks up what the configuration needs besides the flags: the peers in DNS, and the address from which this machine
 * reaches the cluster that it joins.
 */

import { createSocket } from 'node:dgram';
import type { LookupAddress } from 'node:dns';
import { isIPv6 } from 'node:net';
import { networkInterfaces } from 'node:os';
import { ConfigError } from '@understudy/data-dir';
import { ownHostsAmong } from '@understudy/data-dir/internal/cluster-dir';
import { systemNames } from '../net/dns/names.js';
import { isDnsBootstrap } from './bootstrap-flags.js';
import { givenPeerUrl, hostsIn } from './cluster-dir-options.js';
import type { ParsedFlags } from './command-line.js';
import { optionsOfFlags } from './flag-options.js';
import type { ServerOptions } from './server-options.js';
import { lookUpPeers, srvFlags, whyNoPeers } from './srv-discovery.js';

export interface DiscoveredHosts {
  /** Peer URLs found by `--discovery-srv`, in their order; they are used in place of `--join`. */
  readonly peers: readonly string[];
  /** This machine's address, as written in URLs; null if it is not needed or cannot be found. */
  readonly ownHost: string | null;
}

export const NO_HOSTS: DiscoveredHosts = { peers: [], ownHost: null };

/** Throws ConfigError if `--discovery-srv` finds no peers. */
export async function discoverHosts(flags: ParsedFlags): Promise<DiscoveredHosts> {
  const options = optionsOfFlags(flags);
  const srv = srvFlags(options);
  if (srv === null) return findOwnHost(options);
  const answer = await lookUpPeers(srv);
  const [first] = answer.urls;
  if (first === undefined) throw ConfigError.forFlag('discovery-srv', whyNoPeers(srv, answer));
  return { peers: answer.urls, ownHost: await localAddressFor(first) };
}

/**
 * Like `discoverHosts`, but tolerates DNS failures. It returns no peers: the server waits for them at bootstrap. The
 * records are looked up here only if the flags leave this machine's address open.
 */
export async function findOwnHost(options: ServerOptions): Promise<DiscoveredHosts> {
  if (options.clusterDir !== undefined) return { peers: [], ownHost: await hostInClusterDir(options) };
  const srv = srvFlags(options);
  if (srv === null && !isDnsBootstrap(options)) {
    return { peers: [], ownHost: await localAddressFor(options.join?.[0] ?? '') };
  }
  const hasAddress =
    options.initialAdvertisePeerUrls !== undefined ||
    options.listenPeerUrls?.some((url) => /\/\/(?!0\.0\.0\.0|\[::\])/.test(url)) === true;
  if (options.listenClientUrls !== undefined && hasAddress) return NO_HOSTS;
  // The first machine may start before its name has any record.
  const [first = ''] = srv === null ? (options.join ?? []) : (await lookUpPeers(srv)).urls;
  return { peers: [], ownHost: (await localAddressFor(first)) ?? firstNetworkAddress() };
}

export async function discoverOwnHost(flags: ParsedFlags): Promise<DiscoveredHosts> {
  return findOwnHost(optionsOfFlags(flags));
}

/** A listed machine goes by its entry, and any other by the address from which it reaches the list. Throws ConfigError. */
async function hostInClusterDir(options: ServerOptions): Promise<string | null> {
  if (givenPeerUrl(options) !== undefined) return null;
  const hosts = hostsIn(options.machines, 'machines');
  const own = await ownHostsAmong(hosts);
  const remedy = 'correct the list, or give --initial-advertise-peer-urls';
  if (own.length > 1) throw ConfigError.forFlag('machines', `${own.join(' and ')} all lead to this machine; ${remedy}`);
  if (own[0] !== undefined) return own[0];
  const routes = await Promise.all((options.join ?? hosts.map((host) => `https://${host}`)).map(localAddressFor));
  // A member needs no list, so it still starts when the listed names are gone.
  const address = routes.find((one) => one !== null) ?? firstNetworkAddress();
  if (address === null)
    throw ConfigError.forFlag('machines', `this machine has no route to ${hosts.join(', ')}; ${remedy}`);
  return address;
}

function firstNetworkAddress(): string | null {
  const all = Object.values(networkInterfaces()).flat();
  return all.find((one) => one?.family === 'IPv4' && !one.internal)?.address ?? null;
}

/** The local address from which the system would send to `url`; nothing is sent. Null if there is no route. */
export async function localAddressFor(url: string): Promise<string | null> {
  if (!URL.canParse(url)) return null;
  const { hostname, port } = new URL(url);
  try {
    const [{ address, family }] = (await systemNames.addresses(hostname.replace(/^\[|\]$/g, ''))) as [LookupAddress];
    const own = await sendingAddress(address, family, Number(port || 80));
    return isIPv6(own) ? `[${own}]` : own;
  } catch {
    // No such host, or no route to it: the code that connects to it reports that.
    return null;
  }
}

function sendingAddress(address: string, family: number, port: number): Promise<string> {
  return new Promise((resolve, reject) => {
    const socket = createSocket(family === 6 ? 'udp6' : 'udp4');
    socket.once('error', (error) => {
      socket.close();
      reject(error);
    });
    socket.connect(port, address, () => {
      resolve(socket.address().address);
      socket.close();
    });
  });
}
