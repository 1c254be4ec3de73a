// The endpoints of a run: from the flags or by DNS, and with TLS if the flags ask for it and the endpoint has no
// scheme.
import type { SrvRecord } from 'node:dns';
import { resolveSrv } from 'node:dns/promises';
import { CtlError, ExitCode } from './exit-code.js';

export interface Discovery {
  /** The domain of `--discovery-srv`; empty if it is not given. */
  readonly domain: string;
  /** Empty: the usual one. */
  readonly service: string;
}

type Resolver = (name: string) => Promise<readonly SrvRecord[]>;

const HAS_SCHEME = /:\/\/|^unixs?:(?!\d+$)/;

/** With `https://` if an endpoint has no scheme and TLS is wanted. */
export function withScheme(endpoint: string, tls: boolean): string {
  return tls && !HAS_SCHEME.test(endpoint) ? `https://${endpoint}` : endpoint;
}

export function usesTls(endpoint: string): boolean {
  return /^(https:\/\/|wss:\/\/|unixs:(?!\d+$))/.test(endpoint);
}

/** Converts an endpoint to a URL; it may have the form HOST:PORT. */
export function endpointUrl(endpoint: string, tls: boolean): string {
  return HAS_SCHEME.test(endpoint) ? endpoint : `${tls ? 'https' : 'http'}://${endpoint}`;
}

/** The client URLs of members that may be dialled: no sockets, and none without TLS if a given endpoint has it. */
export function memberEndpoints(
  members: readonly { clientUrls: readonly string[] }[],
  given: readonly string[],
): string[] {
  const scheme = given.some(usesTls) ? 'https:' : 'http';
  return members.flatMap(({ clientUrls }) => clientUrls).filter((url) => url.startsWith(scheme));
}

/**
 * The endpoints in the SRV records `_etcd-client-ssl._tcp` and `_etcd-client._tcp` of a domain name.
 * @throws CtlError if there are none
 */
export async function discoverEndpoints(
  { domain, service }: Discovery,
  insecure: boolean,
  resolve: Resolver = resolveSrv,
): Promise<string[]> {
  const suffix = service === '' ? '' : `-${service}`;
  const names = [
    { name: `_etcd-client-ssl${suffix}._tcp.${domain}`, scheme: 'https' },
    { name: `_etcd-client${suffix}._tcp.${domain}`, scheme: 'http' },
  ].filter(({ scheme }) => insecure || scheme === 'https');
  const failures: string[] = [];
  const found = await Promise.all(
    names.map(async ({ name, scheme }) => {
      try {
        const records = await resolve(name);
        return records.map(({ name: host, port }) => `${scheme}://${host.replace(/\.$/, '')}:${port}`);
      } catch (error) {
        const { code = '', message } = error as NodeJS.ErrnoException;
        failures.push(`lookup ${name}: ${NOTHING.has(code) ? 'no such host' : message}`);
        return [];
      }
    }),
  );
  const endpoints = found.flat();
  if (endpoints.length > 0) return endpoints;
  throw new CtlError(ExitCode.error, `dns lookup errors: ${failures.join(' and ')}`);
}

const NOTHING: ReadonlySet<string> = new Set(['ENOTFOUND', 'ENODATA']);
