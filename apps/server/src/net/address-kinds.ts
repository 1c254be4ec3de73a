/** What the host of a URL says about who can reach it. The URLs are canonical; a unix socket has no host. */

import { networkInterfaces } from 'node:os';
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
  return isLocalOnly(url) || interfaceAddresses().includes(host);
}

function interfaceAddresses(): string[] {
  try {
    return Object.values(networkInterfaces()).flatMap((addresses = []) => addresses.map(({ address }) => address));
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
