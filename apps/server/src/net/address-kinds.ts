/** What the host of a URL says about who can reach it. The URLs are canonical; a unix socket has no host. */

import { isIPv6 } from 'node:net';
import { type NetworkInterfaceInfo, networkInterfaces } from 'node:os';
import { hostOf, isWildcard } from '@understudy/cluster/internal/peers';

export function isLoopback(url: string): boolean {
  return /^(127\.[\d.]+|::1|(.+\.)?localhost\.?)$/.test(hostOf(url));
}

/** Whether this URL leads here only from this machine. */
export function isLocalOnly(url: string): boolean {
  return hostOf(url) === '' || isLoopback(url) || isWildcard(url);
}

/** The host is loopback or the address of an interface. False for other names. */
export function isOfThisMachine(url: string): boolean {
  const host = hostOf(url);
  return isLocalOnly(url) || interfaceAddresses().some(({ address }) => address === host);
}

/** This machine's addresses at which others can call it. */
export function networkAddresses(): string[] {
  return interfaceAddresses().flatMap(({ address, internal }) => (internal || /^fe80:/.test(address) ? [] : address));
}

/** An IP address as it is written in a URL. */
export function inUrl(address: string): string {
  return isIPv6(address) ? `[${address}]` : address;
}

export function interfaceAddresses(): NetworkInterfaceInfo[] {
  try {
    return Object.values(networkInterfaces()).flatMap((addresses = []) => addresses);
  } catch {
    // A sandbox may forbid the question, as systemd does without AF_NETLINK.
    return [];
  }
}

/** Whether a port that listens at this URL takes connections only from this machine. */
export function listensLocally(url: string): boolean {
  return url.startsWith('unix') || isLoopback(url);
}

export function usesTls(url: string): boolean {
  return /^(https|unixs):/.test(url);
}
