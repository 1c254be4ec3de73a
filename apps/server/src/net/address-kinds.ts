/** What the host of a URL says about who can reach it. The URLs are canonical; a unix socket has no host. */
import { networkInterfaces } from 'node:os';

/** The host of a URL, without the brackets of an IPv6 address; empty for a unix socket. */
export function hostOf(url: string): string {
  return url.startsWith('http') ? new URL(url).hostname.replace(/^\[|\]$/g, '') : '';
}

/** @param host as it is written in a URL */
export function withHost(url: string, host: string): string {
  return url.replace(/(?<=:\/\/).*(?=:\d+$)/, host);
}

export function isLoopback(url: string): boolean {
  return /^(127\.[\d.]+|::1|(.+\.)?localhost\.?)$/.test(hostOf(url));
}

/** It stands for all interfaces, and is good for listening only. */
export function isWildcard(url: string): boolean {
  return ['0.0.0.0', '::'].includes(hostOf(url));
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
