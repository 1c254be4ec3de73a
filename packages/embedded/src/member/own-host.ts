/** Decides at which address the other copies reach this one, if `host` does not say. Addresses have no brackets. Pure. */
import { isIPv6 } from 'node:net';

/** An entry of `peers`. `addresses` is empty if its name does not resolve. */
export interface ResolvedPeer {
  readonly port: number;
  readonly addresses: readonly string[];
}

/**
 * The addresses by which `peers` lists this copy, the best first; `own` are those of its interfaces. Debian resolves a
 * machine's own name to 127.0.1.1, so loopback counts only if all peers are there.
 */
export function listedAddresses(peers: readonly ResolvedPeer[], port: number, own: readonly string[]): string[] {
  const listed = ipv4First(peers.filter((peer) => peer.port === port).flatMap(({ addresses }) => addresses));
  const assigned = listed.filter((address) => own.includes(address));
  if (!isOneMachine(peers)) return assigned.filter((address) => !isLoopback(address));
  return assigned.length > 0 ? assigned : listed;
}

/** The addresses to which the route shows an address of this copy that the others can reach. */
export function routeTargets(peers: readonly ResolvedPeer[]): string[] {
  const all = ipv4First(peers.flatMap(({ addresses }) => addresses));
  return isOneMachine(peers) ? all : all.filter((address) => !isLoopback(address));
}

/** The choice while no peer resolves. A link-local IPv6 address is useless without its interface. */
export function guessAddress(own: readonly string[]): string | undefined {
  return ipv4First(own).find((address) => !isLoopback(address) && !address.startsWith('fe80:'));
}

export function isLoopback(host: string): boolean {
  return /^(127\.[\d.]+|::1|localhost)$/.test(host);
}

function isOneMachine(peers: readonly ResolvedPeer[]): boolean {
  return peers.every(({ addresses }) => addresses.length > 0 && addresses.every(isLoopback));
}

/** So that all copies choose the same family. */
function ipv4First(addresses: readonly string[]): string[] {
  return addresses.toSorted((one, other) => Number(isIPv6(one)) - Number(isIPv6(other)));
}
