/** Where the member listens, and at which address the other copies know it. */
import { createSocket } from 'node:dgram';
import type { LookupAddress } from 'node:dns';
import { isIP, isIPv6, type LookupFunction } from 'node:net';
import { networkInterfaces } from 'node:os';
import { type ServerOptions, systemEnvironment } from '@understudy/server';
import { type Address, isWildcard, type MemberOptions } from '../contracts/join-options.js';
import type { MemberFolder } from '../link/member-folder.js';

export interface MemberUrls {
  /** `host:port`. */
  readonly address: string;
  readonly urls: ServerOptions;
}

export async function memberUrls(folder: MemberFolder, options: MemberOptions): Promise<MemberUrls> {
  const { peers, port, clientUrl } = options;
  const host = peers.length === 0 ? '127.0.0.1' : (options.host ?? (await ownHost(options)));
  const address = `${host}:${port}`;
  // A name, or an address that is translated on its way here, may lead to any interface.
  const everywhere = host.startsWith('[') || (await addressesOf(host)).some(isIPv6) ? '[::]' : '0.0.0.0';
  const urls: ServerOptions = {
    listenPeerUrls: [`http://${isLoopback(host) || isOwn(bare(host)) ? host : everywhere}:${port}`],
    initialAdvertisePeerUrls: [`http://${address}`],
    listenClientUrls: [folder.clientUrl, ...(clientUrl === undefined ? [] : [clientUrl])],
    advertiseClientUrls: [reachable(clientUrl, host) ?? `http://${address}`],
  };
  return { address, urls };
}

/** The URL by which `ctl` on another copy's machine would reach the client port; undefined if there is none. */
function reachable(clientUrl: string | undefined, ownHost: string): string | undefined {
  if (clientUrl === undefined) return undefined;
  const { hostname } = new URL(clientUrl);
  if (isWildcard(hostname)) return clientUrl.endsWith(':0') ? undefined : clientUrl.replace(hostname, ownHost);
  return isLoopback(hostname) && !isLoopback(ownHost) ? undefined : clientUrl;
}

/** Its own address among the peers; if a name does not list it yet, the one from which it reaches them. */
async function ownHost({ peers, port }: MemberOptions): Promise<string> {
  const found = await Promise.all(peers.map(async (peer) => ({ ...peer, addresses: await addressesOf(peer.host) })));
  const entry = found.find((peer) => peer.port === port && peer.addresses.some(isOwn));
  const other = found.find(({ addresses }) => addresses.length > 0);
  const address =
    entry?.addresses.find(isOwn) ??
    (other && (await sendingAddress({ host: other.addresses[0] as string, port: other.port }))) ??
    interfaces().find(({ family, internal }) => family === 'IPv4' && !internal)?.address;
  if (address === undefined) throw new Error('host: this machine has no network address, and peers names none of its');
  return isIPv6(address) ? `[${address}]` : address;
}

/** IPv4 first, so that all copies choose alike. */
async function addressesOf(host: string): Promise<string[]> {
  if (isIP(bare(host)) !== 0) return [bare(host)];
  const lookup = systemEnvironment.network.lookup as LookupFunction;
  const found = await new Promise<LookupAddress[]>((resolve) => {
    lookup(host, { all: true }, (error, all) => resolve(error ? [] : (all as LookupAddress[])));
  });
  return found.sort((one, other) => one.family - other.family).map(({ address }) => address);
}

/** Nothing is sent. Undefined if there is no route. */
function sendingAddress({ host, port }: Address): Promise<string | undefined> {
  const socket = createSocket(isIPv6(host) ? 'udp6' : 'udp4');
  return new Promise<string | undefined>((resolve) => {
    socket.once('error', () => resolve(undefined)).once('connect', () => resolve(socket.address().address));
    socket.connect(port, host);
  }).finally(() => socket.close());
}

function interfaces() {
  return Object.values(networkInterfaces()).flatMap((list) => list ?? []);
}

function isOwn(address: string): boolean {
  return interfaces().some((one) => one.address === address);
}

function isLoopback(host: string): boolean {
  return /^(127\.[\d.]+|\[::1\]|localhost)$/.test(host);
}

function bare(host: string): string {
  return host.replace(/^\[|\]$/g, '');
}
