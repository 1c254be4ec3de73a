/** The TLS flags for clients, and those for members. */
import { basename, join } from 'node:path';
import type { SecureVersion } from 'node:tls';
import { ConfigError } from '@understudy/data-dir';
import type { TlsFiles } from '@understudy/rpc-server';
import { cipherSuites } from './cipher-suites.js';
import type { ParsedFlags } from './command-line.js';
import { inRange, listOf } from './flag-values.js';

/** The folder of the data directory for certificates that the server makes itself. */
export const CERTIFICATES = 'fixtures';

/** The names of the flags for clients, and of those for members. */
const NAMES = {
  client: {
    ...{ cert: 'cert-file', key: 'key-file', ca: 'trusted-ca-file', auth: 'client-cert-auth', auto: 'auto-tls' },
    ...{ dialCert: 'client-cert-file', dialKey: 'client-key-file', crl: 'client-crl-file' },
    ...{ commonNames: 'client-cert-allowed-cn', hosts: 'client-cert-allowed-hostname' },
  },
  peer: {
    ...{ cert: 'peer-cert-file', key: 'peer-key-file', ca: 'peer-trusted-ca-file' },
    ...{ auth: 'peer-client-cert-auth', auto: 'peer-auto-tls' },
    ...{ dialCert: 'peer-client-cert-file', dialKey: 'peer-client-key-file', crl: 'peer-crl-file' },
    ...{ commonNames: 'peer-cert-allowed-cn', hosts: 'peer-cert-allowed-hostname' },
  },
} as const;
const MAX_VALIDITY_YEARS = 100;

type Side = keyof typeof NAMES;
/** How the certificates of others are judged. */
type Checks = Pick<TlsFiles, 'trustedCaFile' | 'clientCertAuth' | 'crlFile' | 'allowedCommonNames' | 'allowedHosts'>;

/**
 * Null without TLS. `urls` has the URLs to listen on and to advertise, by flag: those with https need a certificate. One
 * that the server makes itself is kept in `dataDir`, where etcd has it.
 */
export function tlsFiles(
  flags: ParsedFlags,
  side: Side,
  dataDir: string,
  urls: Readonly<Record<string, readonly string[]>>,
): TlsFiles | null {
  const names = NAMES[side];
  const text = (flag: string): string => flags.text(flag) ?? '';
  const [certFile, keyFile] = [text(names.cert), text(names.key)];
  // As in etcd, a certificate that is given counts.
  const isAuto = certFile === '' && keyFile === '' && flags.boolean(names.auto) === true;
  if ((certFile === '') !== (keyFile === '')) throw new ConfigError(`--${names.cert} and --${names.key} go together`);
  if ((text(names.dialCert) === '') !== (text(names.dialKey) === '')) {
    throw new ConfigError(`--${names.dialCert} and --${names.dialKey} go together`);
  }
  for (const [flag, list] of Object.entries(urls)) {
    const secure = list.find((url) => url.startsWith('https:') || url.startsWith('unixs:'));
    if (secure !== undefined && certFile === '' && !isAuto) {
      throw new ConfigError(`--${flag}: ${secure} asks for TLS; give --${names.cert} and --${names.key}`);
    }
  }
  const checks = checksOf(flags, names, whyUnchecked(flags, side, isAuto));
  if (certFile === '' && !isAuto) return null;
  const made = join(dataDir, CERTIFICATES, side);
  return {
    ...(isAuto
      ? {
          ...{ certFile: join(made, 'cert.pem'), keyFile: join(made, 'key.pem') },
          selfSigned: {
            hosts: [...new Set(Object.values(urls).flatMap((list) => list.flatMap(hostsOf)))],
            validityYears: inRange(flags, 'self-signed-cert-validity', 1, 1, MAX_VALIDITY_YEARS),
          },
        }
      : { certFile, keyFile }),
    ciphers: cipherSuites(flags.text('cipher-suites')),
    ...{ clientCertFile: text(names.dialCert), clientKeyFile: text(names.dialKey) },
    ...checks,
    ...versions(flags),
  };
}

/** Why the certificates of others cannot be checked; null if they can. */
function whyUnchecked(flags: ParsedFlags, side: Side, isAuto: boolean): string | null {
  const names = NAMES[side];
  if (!isAuto) return flags.text(names.cert) === undefined ? `without --${names.cert} there is no TLS` : null;
  if (side === 'peer') return `with --${names.auto} no authority signs the certificates of members`;
  return flags.text(names.ca) === undefined ? `--${names.auto} is given without --${names.ca}` : null;
}

/** As in etcd, the flags have no effect if `unchecked` gives a reason. Unlike there, the log says so. */
function checksOf(flags: ParsedFlags, names: (typeof NAMES)[Side], unchecked: string | null): Checks {
  const text = (flag: string): string => flags.text(flag) ?? '';
  const clientCertAuth = flags.boolean(names.auth) ?? false;
  const asking = [...(clientCertAuth ? [names.auth] : []), ...[names.commonNames, names.hosts].filter(text)];
  if (unchecked !== null) {
    const given = [...asking, ...[names.ca, names.crl].filter(text)].map((flag) => `--${flag}`);
    if (given.length > 0) flags.warn?.(`${given.join(', ')}: ${unchecked}, so anybody may connect`);
    return { trustedCaFile: '', clientCertAuth: false, crlFile: '', allowedCommonNames: [], allowedHosts: [] };
  }
  if (asking.length > 0 && text(names.ca) === '') {
    throw new ConfigError(`--${asking[0]}: needs --${names.ca}; to trust every public authority would be unsafe`);
  }
  if (text(names.commonNames) !== '' && text(names.hosts) !== '') {
    throw new ConfigError(`--${names.commonNames}: goes without --${names.hosts}`);
  }
  if (text(names.crl) !== '' && text(names.ca) === '') {
    flags.warn?.(`--${names.crl}: without --${names.ca} nobody has to show a certificate, so anybody may connect`);
  }
  return {
    ...{ trustedCaFile: text(names.ca), clientCertAuth, crlFile: text(names.crl) },
    ...{ allowedCommonNames: listOf(text(names.commonNames)), allowedHosts: listOf(text(names.hosts)) },
  };
}

const VERSIONS: ReadonlyMap<string, SecureVersion> = new Map([
  ['TLS1.2', 'TLSv1.2'],
  ['TLS1.3', 'TLSv1.3'],
]);

function versions(flags: ParsedFlags): Pick<TlsFiles, 'minVersion' | 'maxVersion'> {
  const [min, max] = ['tls-min-version', 'tls-max-version'].map((flag) => {
    const text = flags.text(flag);
    if (text !== undefined && !VERSIONS.has(text)) {
      throw new ConfigError(`--${flag}: "${text}" is not one of ${[...VERSIONS.keys()].join(', ')}`);
    }
    return VERSIONS.get(text ?? '');
  });
  if (min === 'TLSv1.3' && max === 'TLSv1.2') {
    throw new ConfigError('--tls-min-version: TLS1.3 is above --tls-max-version, TLS1.2');
  }
  return { ...(min === undefined ? {} : { minVersion: min }), ...(max === undefined ? {} : { maxVersion: max }) };
}

/** A unix socket has no host. etcdctl checks the name of its file, up to a colon; other clients check `localhost`. */
function hostsOf(url: string): string[] {
  if (!url.startsWith('unix')) return [new URL(url).hostname.replace(/^\[|\]$/g, '')];
  const [file = ''] = basename(url).split(':');
  return /^[!-~]+$/.test(file) ? ['localhost', file] : ['localhost'];
}
