/** Finds the addresses on which a URL has to be served. */
import { lookup } from 'node:dns/promises';
import { isIP, isIPv4 } from 'node:net';

export interface ListenAddress {
  readonly host: string;
  readonly port: number;
  readonly secure: boolean;
  /** The path of a unix socket, which has neither host nor port. */
  readonly path?: string;
}

/** Always both, whatever /etc/hosts has: clients use one or the other (RFC 6761, section 6.3). */
const LOCALHOST = ['127.0.0.1', '::1'];
/** Addresses that also accept connections to others, the widest first: `::` accepts IPv4 as well. */
const WILDCARDS = ['::', '0.0.0.0'];

/** Throws if the host has no address. */
export async function listenAddresses(url: string): Promise<readonly ListenAddress[]> {
  const secure = url.startsWith('https:') || url.startsWith('unixs:');
  const path = socketPathOf(url);
  if (path !== null) return [{ host: '', port: 0, secure, path }];
  const { host, port } = listenAddress(url);
  return (await addressesOf(host)).map((address) => ({ host: address, port, secure }));
}

async function addressesOf(host: string): Promise<readonly string[]> {
  if (isIP(host) !== 0) return [host];
  if (host === 'localhost') return LOCALHOST;
  const found = await lookup(host, { all: true });
  return found.map(({ address }) => address);
}

/** As in etcd, all after the slashes, so that `unix://a/b` is below the working directory. Null for other URLs. */
export function socketPathOf(url: string): string | null {
  return /^unixs?:\/\/(.+)$/.exec(url)?.[1] ?? null;
}

/** Whether a server on `one` serves `other` as well. */
export function covers(one: ListenAddress, other: ListenAddress): boolean {
  if (one.path !== undefined || other.path !== undefined) return one.path === other.path;
  // The system chooses a port for each.
  if (other.port === 0 || one.port !== other.port || one.secure !== other.secure) return false;
  return one.host === other.host || one.host === '::' || (one.host === '0.0.0.0' && isIPv4(other.host));
}

/** Wildcards first: they cover single addresses, but cannot be bound after one of them. */
export function widestFirst(urls: readonly string[]): readonly string[] {
  const rank = (url: string): number => {
    const at = socketPathOf(url) === null ? WILDCARDS.indexOf(listenAddress(url).host) : -1;
    return at < 0 ? WILDCARDS.length : at;
  };
  return [...urls].sort((one, other) => rank(one) - rank(other));
}

/** The host and port of `url`. */
function listenAddress(url: string): { host: string; port: number } {
  const parsed = new URL(url);
  const host = parsed.hostname.replace(/^\[|\]$/g, '');
  return { host, port: Number(parsed.port || (parsed.protocol === 'https:' ? 443 : 80)) };
}
