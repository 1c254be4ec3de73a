/** The TLS flags for clients, and those for members. */

import { basename, join } from 'node:path';
import { getCiphers } from 'node:tls';
import { ConfigError } from '@understudy/data-dir';
import type { TlsFiles } from '@understudy/rpc-server';
import { usesTls } from '../net/address-kinds.js';
import type { FilledOptions } from './defaults.js';
import { CombinationError, conflictError, requireTogether } from './flag-errors.js';

/** The subdirectory of the data directory for self-signed certificates. */
export const CERTIFICATES = 'fixtures';

/** The names of the flags for clients, and of those for members. */
export const TLS_FLAGS = {
  client: {
    cert: 'cert-file',
    key: 'key-file',
    ca: 'trusted-ca-file',
    auth: 'client-cert-auth',
    auto: 'auto-tls',
    dialCert: 'client-cert-file',
    dialKey: 'client-key-file',
    crl: 'client-crl-file',
    commonNames: 'client-cert-allowed-cn',
    hosts: 'client-cert-allowed-hostname',
  },
  peer: {
    cert: 'peer-cert-file',
    key: 'peer-key-file',
    ca: 'peer-trusted-ca-file',
    auth: 'peer-client-cert-auth',
    auto: 'peer-auto-tls',
    dialCert: 'peer-client-cert-file',
    dialKey: 'peer-client-key-file',
    crl: 'peer-crl-file',
    commonNames: 'peer-cert-allowed-cn',
    hosts: 'peer-cert-allowed-hostname',
  },
} as const;

type Side = keyof typeof TLS_FLAGS;
/** How remote certificates are verified. */
type Checks = Pick<TlsFiles, 'trustedCaFile' | 'clientCertAuth' | 'crlFile' | 'allowedCommonNames' | 'allowedHosts'>;
type Given = ReturnType<typeof givenFor>;

/** The values of the flags in `TLS_FLAGS`. */
function givenFor(options: FilledOptions, side: Side) {
  const of = <T>(client: T, peer: T): T => (side === 'client' ? client : peer);
  return {
    cert: of(options.certFile, options.peerCertFile) ?? '',
    key: of(options.keyFile, options.peerKeyFile) ?? '',
    ca: of(options.trustedCaFile, options.peerTrustedCaFile) ?? '',
    auth: of(options.clientCertAuth, options.peerClientCertAuth),
    auto: of(options.autoTls, options.peerAutoTls),
    dialCert: of(options.clientCertFile, options.peerClientCertFile) ?? '',
    dialKey: of(options.clientKeyFile, options.peerClientKeyFile) ?? '',
    crl: of(options.clientCrlFile, options.peerCrlFile) ?? '',
    commonNames: of(options.clientCertAllowedCn, options.peerCertAllowedCn),
    hosts: of(options.clientCertAllowedHostname, options.peerCertAllowedHostname),
  };
}

/**
 * Null without TLS. `urls` has the URLs to listen on and to advertise, by flag: those with https need a certificate. One
 * that the server makes itself is kept in `dataDir`, where etcd has it.
 */
export function tlsFiles(
  { options, dataDir }: { readonly options: FilledOptions; readonly dataDir: string },
  side: Side,
  urls: Readonly<Record<string, readonly string[]>>,
): TlsFiles | null {
  const names = TLS_FLAGS[side];
  const given = givenFor(options, side);
  const { cert: certFile, key: keyFile } = given;
  // As in etcd, an explicit certificate takes precedence.
  const isAuto = certFile === '' && keyFile === '' && given.auto;
  requireTogether({ [names.cert]: certFile, [names.key]: keyFile });
  requireTogether({ [names.dialCert]: given.dialCert, [names.dialKey]: given.dialKey });
  for (const [flag, list] of Object.entries(urls)) {
    const secure = list.find(usesTls);
    if (secure !== undefined && certFile === '' && !isAuto) {
      throw ConfigError.forFlag(flag, `${secure} requires TLS; set --${names.cert} and --${names.key}`);
    }
  }
  const checks = checksOf(given, side, whyUnchecked(given, side, isAuto));
  if (certFile === '' && !isAuto) return null;
  const made = join(dataDir, CERTIFICATES, side);
  return {
    ...(isAuto
      ? {
          certFile: join(made, 'cert.pem'),
          keyFile: join(made, 'key.pem'),
          selfSigned: {
            hosts: [...new Set(Object.values(urls).flatMap((list) => list.flatMap(hostsOf)))],
            validityYears: options.selfSignedCertValidityYears,
          },
        }
      : { certFile, keyFile }),
    ciphers: cipherSuites(options.cipherSuites),
    clientCertFile: given.dialCert,
    clientKeyFile: given.dialKey,
    ...checks,
    ...(side === 'client' && !isAuto ? dialCa(options) : {}),
    ...versions(options),
  };
}

/** --trusted-ca-file would ask every client for a certificate. Without it, a standby must still trust the members. */
function dialCa({ peerCertFile = '', peerTrustedCaFile = '' }: FilledOptions): Pick<TlsFiles, 'dialCaFile'> {
  return peerCertFile === '' || peerTrustedCaFile === '' ? {} : { dialCaFile: peerTrustedCaFile };
}

/** Why the certificates of others cannot be checked; null if they can. */
function whyUnchecked(given: Given, side: Side, isAuto: boolean): string | null {
  const names = TLS_FLAGS[side];
  if (!isAuto) return given.cert === '' ? `without --${names.cert} there is no TLS` : null;
  if (side === 'peer') return `with --${names.auto} no CA signs peer certificates`;
  return given.ca === '' ? `--${names.auto} is given without --${names.ca}` : null;
}

/** A flag that restricts who may connect is refused if it would have no effect, which etcd accepts in silence. */
function checksOf(given: Given, side: Side, unchecked: string | null): Checks {
  const names = TLS_FLAGS[side];
  const restricting = (['auth', 'commonNames', 'hosts', 'crl', 'ca'] as const).find((key) => given[key]);
  if (unchecked !== null) {
    if (restricting !== undefined) {
      const why = `has no effect: ${unchecked}, so anybody may connect. Correct that, or remove the flag`;
      throw ConfigError.forFlag(names[restricting], why);
    }
    return { trustedCaFile: '', clientCertAuth: false, crlFile: '', allowedCommonNames: [], allowedHosts: [] };
  }
  if (restricting !== undefined && given.ca === '') {
    const why =
      restricting === 'crl' ? 'no certificate is required without it' : 'trusting every public CA would be unsafe';
    throw ConfigError.forFlag(names[restricting], `needs --${names.ca}; ${why}`);
  }
  if (given.commonNames !== undefined && given.hosts !== undefined) {
    throw conflictError(names.commonNames, names.hosts);
  }
  return {
    trustedCaFile: given.ca,
    clientCertAuth: given.auth,
    crlFile: given.crl,
    allowedCommonNames: given.commonNames ?? [],
    allowedHosts: given.hosts ?? [],
  };
}

const VERSIONS = { 'TLS1.2': 'TLSv1.2', 'TLS1.3': 'TLSv1.3' } as const;

function versions({
  tlsMinVersion: min,
  tlsMaxVersion: max,
}: FilledOptions): Pick<TlsFiles, 'minVersion' | 'maxVersion'> {
  if (min > max)
    throw new CombinationError('tls-min-version', ['tls-max-version'], `${min} is above --tls-max-version, ${max}`);
  return { minVersion: VERSIONS[min], maxVersion: VERSIONS[max] };
}

/** A unix socket has no host. etcdctl checks the name of its file, up to a colon; other clients check `localhost`. */
function hostsOf(url: string): string[] {
  if (!url.startsWith('unix')) return [new URL(url).hostname.replace(/^\[|\]$/g, '')];
  const [file = ''] = basename(url).split(':');
  return /^[!-~]+$/.test(file) ? ['localhost', file] : ['localhost'];
}

/** The key exchange and the cipher in Go's name of a suite of TLS 1.2. Those of TLS 1.3 have one name in both. */
const GO_NAME = /^TLS_(RSA|ECDHE_RSA|ECDHE_ECDSA)_WITH_(.+)$/;
const BROKEN = /RC4|3DES|DES-CBC3/;

/** Takes Go's names or OpenSSL's. Returns OpenSSL's, separated by colons; empty for its defaults. */
function cipherSuites(names: readonly string[] = []): string {
  const known = new Set(getCiphers().map((cipher) => cipher.toUpperCase()));
  const suites = names.map((given) => {
    const suite = openSslName(given);
    if (known.has(suite.toUpperCase())) return suite;
    const why = BROKEN.test(given)
      ? 'is unsafe, since its cipher is broken; leave it out'
      : 'is not a known cipher suite';
    throw ConfigError.forFlag('cipher-suites', `"${given}" ${why}`);
  });
  return suites.join(':');
}

function openSslName(name: string): string {
  const [, exchange, cipher] = GO_NAME.exec(name) ?? [];
  if (cipher === undefined) return name;
  const short = cipher
    .replace('AES_', 'AES')
    .replace('_CBC', '')
    .replace(/(?<=POLY1305)_SHA256$/, '');
  return (exchange === 'RSA' ? short : `${exchange}_${short}`).replaceAll('_', '-');
}
