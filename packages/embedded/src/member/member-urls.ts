/**
 * Where the member listens, and at which address the other copies know it. A name may list a copy only some time after
 * its start. Until then its address is provisional, and each of the server's look-ups checks it.
 */

import { createSocket } from 'node:dgram';
import type { LookupAddress } from 'node:dns';
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { isIP, isIPv6, type LookupFunction, SocketAddress } from 'node:net';
import { networkInterfaces } from 'node:os';
import { join } from 'node:path';
import { type Environment, type ServerOptions, systemEnvironment } from '@understudy/server';
import { isWildcard, type MemberOptions } from '../contracts/join-options.js';
import type { MemberFolder } from '../link/member-folder.js';
import { guessAddress, isLoopback, listedAddresses, type ResolvedPeer, routeTargets } from './own-host.js';

/** Has the address of the last member in the folder. */
const HOST_FILE = 'host';

const systemLookup = systemEnvironment.network.lookup as LookupFunction;

export interface MemberUrls {
  /** `host:port`. */
  readonly address: string;
  readonly urls: ServerOptions;
  readonly network: Environment['network'];
  /** Resolves if `peers` shows that this copy has another address. The member must restart then. */
  readonly outdated: Promise<void>;
}

interface Choice {
  /** Equally valid; the first is taken. */
  readonly hosts: readonly string[];
  readonly basis: 'certain' | 'route' | 'guess';
}

type NamedPeer = ResolvedPeer & { readonly host: string };

export async function memberUrls(folder: MemberFolder, options: MemberOptions): Promise<MemberUrls> {
  const { port, clientUrl } = options;
  const given = options.peers.length === 0 ? '127.0.0.1' : options.host;
  const hostFile = join(folder.path, HOST_FILE);
  const { peers, choice } = await firstChoice(options, given, hostFile);
  const [host] = choice.hosts;
  if (host === undefined) throw new Error('host: this machine has no network address, and peers names none of its');
  if (choice.basis === 'certain' && !isLoopback(host)) writeFileSync(hostFile, host);
  const address = `${bracketed(host)}:${port}`;
  // A name, or an address that is translated on its way here, may lead to any interface.
  const isExact = ownAddresses().includes(host) && peers.every((peer) => isIP(bare(peer.host)) !== 0);
  const everywhere = ownAddresses().some(isIPv6) ? '[::]' : '0.0.0.0';
  const urls: ServerOptions = {
    listenPeerUrls: [isExact || isLoopback(host) ? `http://${address}` : `http://${everywhere}:${port}`],
    initialAdvertisePeerUrls: [`http://${address}`],
    listenClientUrls: [folder.clientUrl, ...(clientUrl === undefined ? [] : [clientUrl])],
    advertiseClientUrls: [reachable(clientUrl, host) ?? `http://${address}`],
  };
  const network = { ...systemEnvironment.network };
  const outdated = new Promise<void>((onOutdated) => {
    network.lookup = checkingLookup({ host, port, basis: choice.basis, peers }, onOutdated);
  }).then(() => rmSync(hostFile, { force: true }));
  return { address, urls, network, outdated };
}

/** A member that restarts does not wait for the name servers: its last address is provisional until they answer. */
async function firstChoice(
  options: MemberOptions,
  given: string | undefined,
  hostFile: string,
): Promise<{ peers: readonly NamedPeer[]; choice: Choice }> {
  if (given !== undefined) return { peers: [], choice: { hosts: [bare(given)], basis: 'certain' } };
  const last = existsSync(hostFile) ? readFileSync(hostFile, 'utf8') : '';
  if (ownAddresses().includes(last) && options.peers.every(({ host }) => isIP(bare(host)) === 0)) {
    return {
      peers: options.peers.map((peer) => ({ ...peer, addresses: [] })),
      choice: { hosts: [last], basis: 'route' },
    };
  }
  const peers = await Promise.all(
    options.peers.map(async (peer) => ({ ...peer, addresses: await resolve(peer.host) })),
  );
  return { peers, choice: await choose(peers, options.port) };
}

/** Withholds an answer that shows `host` to be wrong, so that no cluster is bootstrapped with that address. */
function checkingLookup(
  { host, port, basis, peers }: { host: string; port: number; basis: Choice['basis']; peers: readonly NamedPeer[] },
  onOutdated: () => void,
): LookupFunction {
  const isStillValid = async (name: string, addresses: readonly string[]): Promise<boolean> => {
    peers = peers.map((peer) => (peer.host === name ? { ...peer, addresses } : peer));
    const latest = await choose(peers, port);
    // Only better evidence counts: with several networks, the route depends on the order of the answer.
    if (basis === 'certain' || latest.basis === 'guess' || latest.basis === basis) return true;
    if (!latest.hosts.includes(host)) return false;
    basis = latest.basis;
    return true;
  };
  return (name, options, done) => {
    systemLookup(name, options, async (error, found, family) => {
      // A single address says nothing about the others of its name.
      const isFinal = error !== null || basis === 'certain' || typeof found === 'string';
      if (isFinal || (await isStillValid(name, addressesIn(found)))) return done(error, found, family);
      onOutdated();
      done(new Error(`${name} shows that ${host} is not the address of this copy`), []);
    });
  };
}

async function choose(peers: readonly ResolvedPeer[], port: number): Promise<Choice> {
  const own = ownAddresses();
  const listed = listedAddresses(peers, port, own);
  if (listed.length > 0) return { hosts: listed, basis: 'certain' };
  for (const target of routeTargets(peers)) {
    const source = await sendingAddress(target, port);
    if (source !== undefined) return { hosts: [source], basis: 'route' };
  }
  const guess = guessAddress(own);
  return { hosts: guess === undefined ? [] : [guess], basis: 'guess' };
}

/** The URL by which `ctl` on another copy's machine would reach the client port; undefined if there is none. */
function reachable(clientUrl: string | undefined, host: string): string | undefined {
  if (clientUrl === undefined) return undefined;
  const { hostname } = new URL(clientUrl);
  if (isWildcard(hostname)) return clientUrl.endsWith(':0') ? undefined : clientUrl.replace(hostname, bracketed(host));
  return isLoopback(bare(hostname)) && !isLoopback(host) ? undefined : clientUrl;
}

function resolve(host: string): Promise<string[]> {
  return new Promise((done) => {
    systemLookup(bare(host), { all: true }, (error, all) => done(error ? [] : addressesIn(all as LookupAddress[])));
  });
}

/** An IPv6 address has many spellings. These are spelled like those of the interfaces. */
function addressesIn(found: readonly LookupAddress[]): string[] {
  return found.map(({ address }) =>
    isIPv6(address) ? new SocketAddress({ address, family: 'ipv6' }).address : address,
  );
}

/** Nothing is sent. Undefined if there is no route. */
function sendingAddress(target: string, port: number): Promise<string | undefined> {
  const socket = createSocket(isIPv6(target) ? 'udp6' : 'udp4');
  return new Promise<string | undefined>((done) => {
    socket.once('error', () => done(undefined)).once('connect', () => done(socket.address().address));
    socket.connect(port, target);
  }).finally(() => socket.close());
}

function ownAddresses(): string[] {
  try {
    return Object.values(networkInterfaces()).flatMap((list = []) => list.map(({ address }) => address));
  } catch {
    // A sandbox may hide the interfaces.
    return [];
  }
}

function bracketed(host: string): string {
  return isIPv6(host) ? `[${host}]` : host;
}

function bare(host: string): string {
  return host.replace(/^\[|\]$/g, '');
}
