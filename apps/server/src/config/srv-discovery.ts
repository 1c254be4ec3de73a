/**
 * Finds peers by DNS, as etcd does: from the SRV records `_etcd-server._tcp` of a domain, and `_etcd-server-ssl._tcp`
 * for peers with TLS. Every machine gets the same list in the same order, as a bootstrap requires.
 */
import type { SrvRecord } from 'node:dns';
import { resolveSrv } from 'node:dns/promises';
import { canonicalUrl } from '@understudy/cluster/internal/peers';
import { ConfigError } from '@understudy/data-dir';
import { withTimeout } from '@understudy/waiting';
import { systemNames } from '../net/dns/names.js';
import type { ServerOptions } from './server-options.js';

export interface SrvConfig {
  /** The names of the records, for peers with TLS and without. */
  readonly names: { readonly https: string; readonly http: string };
  /** `--bootstrap-expect`; without it, all machines of the records are initial members. */
  readonly expect: number | undefined;
}

export type SrvResolver = (name: string) => Promise<readonly SrvRecord[]>;

export interface SrvAnswer {
  readonly urls: readonly string[];
  /** Why the records of a scheme are not known. A name without records is no failure. */
  readonly failures: { readonly https?: string; readonly http?: string };
}

/** The second one also tries the search list of resolv.conf, which the first does not know. */
const RESOLVERS: readonly SrvResolver[] = [(name) => resolveSrv(name), (name) => systemNames.services(name)];
const NO_RECORDS: ReadonlySet<unknown> = new Set(['ENOTFOUND', 'ENODATA']);
/** The timeout allows failover from a name server that is down. */
const TIMEOUT_MS = 7000;

/** Null without `--discovery-srv`. */
export function srvFlags(options: ServerOptions): SrvConfig | null {
  const { discoverySrv: domain, discoverySrvName: suffix } = options;
  if (domain === undefined) return null;
  if (!/^[\w-]+(\.[\w-]+)*\.?$/.test(domain)) throw ConfigError.forFlag('discovery-srv', `"${domain}" is not a domain`);
  const service = (base: string): string => `_${base}${suffix === undefined ? '' : `-${suffix}`}._tcp.${domain}`;
  return {
    names: { https: service('etcd-server-ssl'), http: service('etcd-server') },
    expect: options.bootstrapExpect,
  };
}

/** The peer URLs of the records. Never rejects. */
export async function lookUpPeers({ names }: SrvConfig, resolvers = RESOLVERS): Promise<SrvAnswer> {
  const failures: Record<string, string> = {};
  const urlsBy = async (resolve: SrvResolver, scheme: 'https' | 'http'): Promise<string[]> => {
    try {
      return scheme in failures ? [] : urlsOf(scheme, await inTime(resolve(names[scheme])));
    } catch (error) {
      const { code, message } = error as NodeJS.ErrnoException;
      if (!NO_RECORDS.has(code)) failures[scheme] = `could not look up ${names[scheme]}: ${message}`;
      return [];
    }
  };
  for (const resolve of resolvers) {
    const urls = (await Promise.all([urlsBy(resolve, 'https'), urlsBy(resolve, 'http')])).flat();
    if (urls.length > 0) return { urls: [...new Set(urls)], failures };
  }
  return { urls: [], failures };
}

/** Explains an answer that has no URLs. */
export function whyNoPeers({ names }: SrvConfig, { failures }: SrvAnswer): string {
  const schemes = ['http', 'https'] as const;
  const empty = schemes.filter((scheme) => failures[scheme] === undefined).map((scheme) => names[scheme]);
  const none = empty.length === 0 ? [] : [`there are no SRV records ${empty.join(' or ')}`];
  return [...none, ...schemes.flatMap((scheme) => failures[scheme] ?? [])].join('; ');
}

function inTime<T>(answer: Promise<T>): Promise<T> {
  return withTimeout(answer, TIMEOUT_MS, () => {
    throw new Error('the name servers do not answer');
  });
}

function urlsOf(scheme: string, found: readonly SrvRecord[]): string[] {
  return (
    found
      .map((record) => ({ ...record, name: record.name.toLowerCase().replace(/\.$/, '') }))
      // The target "." means that there is no such service.
      .filter(({ name }) => name !== '')
      .sort((a, b) => a.priority - b.priority || b.weight - a.weight || compareText(a.name, b.name) || a.port - b.port)
      .map(({ name, port }) => canonicalUrl(new URL(`${scheme}://${name}:${port}`)))
  );
}

function compareText(a: string, b: string): number {
  return a === b ? 0 : a < b ? -1 : 1;
}
