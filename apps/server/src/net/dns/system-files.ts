/** What a Linux system says about names: /etc/hosts, /etc/resolv.conf and /etc/nsswitch.conf. Pure: only the formats. */
import type { LookupAddress } from 'node:dns';
import { isIP } from 'node:net';

export interface ResolverSettings {
  /** The name servers, in the order in which they are asked; not empty. */
  readonly servers: readonly string[];
  /** Domains that are appended to a name. */
  readonly search: readonly string[];
  /** A name with fewer dots is tried with the domains first. */
  readonly ndots: number;
  /** The timeout of one query to one server. */
  readonly timeoutMs: number;
  /** Rounds over all servers. */
  readonly attempts: number;
}

/** The addresses of each name, which is in lower case. */
export function parseHosts(text: string): ReadonlyMap<string, readonly LookupAddress[]> {
  const hosts = new Map<string, LookupAddress[]>();
  for (const [address = '', ...names] of linesOf(text.toLowerCase())) {
    const family = isIP(address);
    if (family === 0) continue;
    for (const name of names) hosts.set(name, [...(hosts.get(name) ?? []), { address, family }]);
  }
  return hosts;
}

/** Parses the file with the defaults and limits of resolv.conf(5). */
export function parseResolvConf(text: string, env: NodeJS.ProcessEnv, hostname: string): ResolverSettings {
  const servers: string[] = [];
  const options: string[] = [];
  let search = hostname.includes('.') ? [hostname.slice(hostname.indexOf('.') + 1)] : [];
  for (const [keyword, ...values] of linesOf(text)) {
    if (keyword === 'nameserver') servers.push(...values.slice(0, 1));
    else if (keyword === 'search' || keyword === 'domain') search = values;
    else if (keyword === 'options') options.push(...values);
  }
  if (env['LOCALDOMAIN'] !== undefined) search = wordsOf(env['LOCALDOMAIN']);
  options.push(...wordsOf(env['RES_OPTIONS'] ?? ''));
  const option = (name: string, fallback: number, least: number, most: number): number => {
    const value = Number.parseInt(options.findLast((word) => word.startsWith(`${name}:`))?.split(':')[1] ?? '', 10);
    return Number.isNaN(value) ? fallback : Math.min(Math.max(value, least), most);
  };
  return {
    servers: servers.length > 0 ? servers : ['127.0.0.1'],
    search: search.map((domain) => domain.replace(/\.$/, '')).filter((domain) => domain !== ''),
    ndots: option('ndots', 1, 0, 15),
    timeoutMs: 1000 * option('timeout', 5, 1, 30),
    attempts: option('attempts', 2, 1, 5),
  };
}

/** The names that are asked for, in their order. */
export function candidatesOf(name: string, { search, ndots }: ResolverSettings): readonly string[] {
  if (name.endsWith('.')) return [name.slice(0, -1)];
  const completed = search.map((domain) => `${name}.${domain}`);
  return name.split('.').length > ndots ? [name, ...completed] : [...completed, name];
}

/** Whether nsswitch.conf has sources of hosts besides the file and DNS, such as mDNS or LDAP. */
export function hasOtherSources(text: string): boolean {
  const [, sources = ''] = /^\s*hosts:([^#\n]*)/m.exec(text) ?? [];
  return wordsOf(sources.replace(/\[.*?\]/g, ' ')).some((source) => source !== 'files' && source !== 'dns');
}

function linesOf(text: string): string[][] {
  return text.split('\n').map((line) => wordsOf(line.replace(/[#;].*/, '')));
}

function wordsOf(text: string): string[] {
  return text.split(/\s+/).filter((word) => word !== '');
}
