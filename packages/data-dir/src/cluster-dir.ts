/** What the server and `ctl` both know of the folder that `ctl init` makes. FORMAT.md of the server describes it. */
import type { LookupAddress } from 'node:dns';
import { lookup } from 'node:dns/promises';
import { isIP, isIPv6 } from 'node:net';
import { hostname, networkInterfaces } from 'node:os';

export {
  BOOTSTRAP_INTENTS,
  BOOTSTRAP_PATH,
  type BootstrapAnswer,
  type BootstrapIntent,
  type BootstrapRequest,
  bootstrapProof,
} from './bootstrap-request.js';

export const CLUSTER_FILES = { settings: 'understudy.yaml', caCert: 'ca.crt', caKey: 'ca.key' } as const;

/** The file of a data directory with the token of the folder that it was started with. */
export const TOKEN_FILE = 'cluster-dir-token';

/** The exit code of `understudy check` for unusable settings: EX_CONFIG of sysexits.h. */
export const CHECK_FAILED = 78;

/** The name of this machine, unless `--name` gives one. */
export function machineName(): string {
  return hostname();
}

/** The host as it is written in a URL. Throws an Error unless `text` is a host name or the address of one machine. */
export function parseHost(text: string): string {
  const bare = text.trim().replace(/^\[(.*)\]$/, '$1');
  // A URL would read 10.0.1 and 10.0.0.010 as other addresses.
  const isHost = isIP(bare) !== 0 || /^([\w-]+\.)*[\w-]*[a-z][\w-]*\.?$/i.test(bare);
  const url = `https://${isIPv6(bare) ? `[${bare}]` : bare.replace(/\.$/, '')}`;
  if (isHost && URL.canParse(url) && bare !== '0.0.0.0' && bare !== '::') return new URL(url).hostname;
  throw new Error(`${JSON.stringify(text)} is not a host name or an IP address; give one without a scheme or a port`);
}

/** Those of the hosts that mean this machine. A name that does not resolve counts if it is this machine's host name. */
export async function ownHostsAmong(
  hosts: readonly string[],
  resolve = (name: string): Promise<readonly LookupAddress[]> => lookup(name, { all: true }),
): Promise<string[]> {
  const own = Object.values(networkInterfaces()).flatMap((all = []) => all.map(({ address }) => address));
  const isOwn = (host: string): Promise<boolean> =>
    resolve(host.replace(/^\[|\]$/g, '')).then(
      // Debian maps a machine's own name to 127.0.1.1.
      (found) => found.some(({ address }) => own.includes(address) || address.startsWith('127.')),
      () => `${host}.`.startsWith(`${hostname().toLowerCase()}.`),
    );
  const answers = await Promise.all(hosts.map(isOwn));
  return hosts.filter((_, at) => answers[at]);
}
