/** Parses lists of URLs and `--initial-cluster`, in etcd's format. */
import { canonicalUrl } from '@understudy/cluster/internal/peers';
import { ConfigError } from './config-error.js';

/** What a flag takes beside http(s)://host:port. */
export interface ExtraUrls {
  /** Port 0: the system chooses one. */
  readonly anyPort?: boolean;
  /** Unix sockets: unix://PATH, or unixs://PATH with TLS. */
  readonly sockets?: boolean;
}

/** The URLs of a list in canonical form, in the given order. Each must be http(s)://host:port without a path. */
export function parseUrls(text: string, flag: string, extra: ExtraUrls = {}): string[] {
  const urls = text
    .split(',')
    .map((part) => part.trim())
    .filter((part) => part !== '');
  if (urls.length === 0) throw ConfigError.forFlag(flag, 'needs at least one URL');
  return urls.map((url) => parseUrl(url, flag, extra));
}

/** The scheme and the path of a unix socket; the two slashes between them may be left out. */
const SOCKET = /^(unixs?):(?:\/\/|(?!\/\/))([^?#]+)$/;

function parseUrl(text: string, flag: string, { anyPort = false, sockets = false }: ExtraUrls): string {
  if (SOCKET.test(text) && sockets) return text.replace(SOCKET, '$1://$2');
  if (/^unixs?:/.test(text) && sockets) throw ConfigError.forFlag(flag, `"${text}" needs a path, without "?" or "#"`);
  let url: URL;
  try {
    url = new URL(text);
  } catch {
    throw ConfigError.forFlag(flag, `"${text}" is not a URL; write it as http://HOST:PORT`);
  }
  if (url.protocol !== 'http:' && url.protocol !== 'https:') {
    throw ConfigError.forFlag(
      flag,
      `"${text}" has scheme "${url.protocol.slice(0, -1)}"; ${sockets ? 'http, https, unix and unixs' : 'only http and https'} are supported`,
    );
  }
  if (url.pathname !== '/' || url.search !== '' || url.hash !== '' || url.username !== '') {
    throw ConfigError.forFlag(flag, `"${text}" must not have a path, a query or a user`);
  }
  const [, host = ''] = /^\w+:\/\/([\d.]+)/.exec(text) ?? [];
  if (/(^|\.)0\d/.test(host)) {
    throw ConfigError.forFlag(flag, `"${text}" would mean ${url.hostname}; write ${host} without leading zeros`);
  }
  if (url.port === '0' && !anyPort) {
    throw ConfigError.forFlag(flag, `"${text}" has port 0; other machines need the actual port`);
  }
  return canonicalUrl(url);
}

/**
 * Parses `name=url,name=url2,other=url` to a map from names to peer URLs, in the given order. A member that was added
 * but has not started has no name: `member add` prints it as `=url`.
 */
export function parseInitialCluster(text: string): Map<string, string[]> {
  const cluster = new Map<string, string[]>();
  for (const part of text.split(',').filter((piece) => piece.trim() !== '')) {
    const split = part.indexOf('=');
    if (split < 0) throw ConfigError.forFlag('initial-cluster', `"${part}" is not NAME=URL`);
    const name = part.slice(0, split).trim();
    const [url] = parseUrls(part.slice(split + 1), 'initial-cluster') as [string];
    const urls = cluster.get(name) ?? [];
    urls.push(url);
    cluster.set(name, urls);
  }
  const seen = new Map<string, string>();
  for (const [name, urls] of cluster) {
    for (const url of urls) {
      const other = seen.get(url);
      if (other !== undefined)
        throw ConfigError.forFlag('initial-cluster', `${url} is given to "${other}" and "${name}"`);
      seen.set(url, name);
    }
  }
  return cluster;
}
