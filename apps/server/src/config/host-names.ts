/** The Host names and origins that the client port accepts, from the flags. */
import { HostGuard } from '@understudy/rpc-server';
import type { Config } from './config.js';

/** The hosts of the URLs that this process listens on and advertises. */
function ownHosts({
  listenClientUrls,
  listenClientHttpUrls,
  advertiseClientUrls,
  listenMetricsUrls,
}: Pick<Config, 'listenClientUrls' | 'listenClientHttpUrls' | 'advertiseClientUrls' | 'listenMetricsUrls'>): string[] {
  const urls = [...listenClientUrls, ...listenClientHttpUrls, ...advertiseClientUrls, ...listenMetricsUrls];
  // A unix socket has no name.
  return urls.filter((url) => url.startsWith('http')).map((url) => new URL(url).hostname.replace(/^\[|\]$/g, ''));
}

/** A person who is told `127.0.0.1` often types `localhost`, and the reverse. */
const normalizeLoopback = (origin: string): string => origin.replace(/\/\/localhost(?=:|$)/, '//127.0.0.1');

const originOf = (url: string): string[] => (/^https?:/.test(url) && URL.canParse(url) ? [new URL(url).origin] : []);

/** The web origins of those URLs that have one, each once. */
export function originsOf(urls: readonly string[]): string[] {
  return [...new Set(urls.flatMap(originOf))];
}

/**
 * The guard for every port that clients use. `machineUrls` are the client URLs of the cluster's machines: a console that
 * one of them has served fails over to this machine if that one crashes.
 */
export function hostGuard(
  config: Parameters<typeof ownHosts>[0] & Pick<Config, 'hostWhitelist' | 'corsOrigins' | 'console' | 'clusterDir'>,
  machineUrls: () => readonly string[] = () => [],
): HostGuard {
  return new HostGuard({
    ownHosts: [...ownHosts(config), ...(config.clusterDir?.hosts ?? [])],
    extraHosts: config.hostWhitelist,
    origins: config.corsOrigins,
    isSibling: (origin) =>
      config.console && originsOf(machineUrls()).map(normalizeLoopback).includes(normalizeLoopback(origin)),
  });
}
