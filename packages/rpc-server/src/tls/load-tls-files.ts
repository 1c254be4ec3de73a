/**
 * Reads and checks the files of the TLS flags. An error names the flag, the file and the cause. A certificate that has
 * expired or is not valid yet is only a warning, since clocks may be wrong.
 */

import { X509Certificate } from 'node:crypto';
import { createSecureContext, type SecureVersion } from 'node:tls';
import { type KeyPair, readCertificates, readKeyPair, type TextFileError } from '@understudy/text-files';
import { watchLocalAddresses } from './certificate-maker.js';
import { type Expiry, endOf, expiryOf, issuersOf, lastToExpire } from './expiry.js';
import { flagError } from './port-error.js';
import { RENEW_BEFORE_MS, type SelfSigned } from './self-signed.js';

export interface TlsFiles {
  readonly certFile: string;
  readonly keyFile: string;
  /** Clients must have a certificate signed by one of these authorities; if empty, they need none. */
  readonly trustedCaFile: string;
  /** The common name of a client's certificate is its user name. */
  readonly clientCertAuth: boolean;
  /** OpenSSL's names; if empty, its defaults. */
  readonly ciphers: string;
  /** Shown when this process dials others, if that is to be another certificate; both or none. */
  readonly clientCertFile?: string;
  readonly clientKeyFile?: string;
  /**
   * Without `trustedCaFile`: if one of these authorities has signed `certFile`, they are trusted when this process dials
   * others, in place of the system's.
   */
  readonly dialCaFile?: string;
  /** A list of revoked certificates, which are refused. */
  readonly crlFile?: string;
  /** If given, certificates of others must have one of these common names. */
  readonly allowedCommonNames?: readonly string[];
  /** If given, certificates of others must be for one of these host names or addresses. */
  readonly allowedHosts?: readonly string[];
  /** By default, TLS 1.2 and 1.3 are supported. */
  readonly minVersion?: SecureVersion;
  readonly maxVersion?: SecureVersion;
  /** If given, this process makes the certificate itself, and accepts any when it dials others. */
  readonly selfSigned?: SelfSigned;
  /**
   * If given, `certFile` and `keyFile` are those of a CA, from which this function issues the certificate of this process.
   * It is called again when the files change, halfway to each expiry, and when the machine gets an address that a certificate
   * for `0.0.0.0` or `::` lacks. All CAs in `certFile` are trusted for dialling.
   */
  readonly issue?: (ca: KeyPair) => KeyPair;
}

export interface Identity {
  /** Both in PEM. */
  readonly cert: string;
  readonly key: string;
}

export interface LoadedTls extends Identity {
  /** The first certificate of `cert`. */
  readonly certificate: X509Certificate;
  /** The certificate that this process presents when it dials. */
  readonly dialling: Identity;
  /** In PEM. */
  readonly ca: string | null;
  /** The authorities of the servers that this process dials, in PEM; null for the system's. */
  readonly dialCa: string | null;
  /** The certificates in `ca`. */
  readonly trusted: readonly X509Certificate[];
  /** By flag, without its dashes. */
  readonly expiresAtMs: ReadonlyMap<string, number>;
  /** This process's certificates, their CAs, and the last of the trusted CAs. */
  readonly expiries: readonly Expiry[];
  /** Set if this process issues its own certificate; returns null until a new one is due. It reads no file. */
  readonly reissue?: () => LoadedTls | null;
  /** Set with `reissue`: the key of the CA, in PEM. */
  readonly issuerKey?: string;
  readonly warnings: readonly string[];
}

/** Throws PortError. `prefix` is the prefix of the flags in errors. */
export function loadTlsFiles(files: TlsFiles, prefix: '' | 'peer-'): LoadedTls {
  const { certFile, keyFile, trustedCaFile, clientCertFile = '', clientKeyFile = '' } = files;
  const flag = (name: string): string => `--${prefix}${name}`;
  try {
    const own = readKeyPair(certFile, keyFile);
    const { certificate, cert, key } = own;
    refuseWeakKey(own, certFile);
    const dialling = clientCertFile === '' ? own : readKeyPair(clientCertFile, clientKeyFile);
    const authorities = trustedCaFile === '' ? [] : readCertificates(trustedCaFile);
    const noAuthority = `${flag('trusted-ca-file')}: ${trustedCaFile}: no CA certificate in it`;
    const expiresAtMs = new Map([[`${prefix}cert-file`, endOf(certificate)]]);
    if (dialling !== own) expiresAtMs.set(`${prefix}client-cert-file`, endOf(dialling.certificate));
    // An authority stays in the file beside its successor, so the last one counts.
    if (authorities.length > 0) expiresAtMs.set(`${prefix}trusted-ca-file`, Math.max(...authorities.map(endOf)));
    const ca = trustedCaFile === '' ? null : authorities.map(String).join('');
    const loaded = {
      certificate,
      cert,
      key,
      dialling: { cert: dialling.cert, key: dialling.key },
      ca,
      dialCa: ca ?? ownAuthorities(files),
      trusted: authorities,
      expiresAtMs,
      expiries: [...expiriesOf(files, prefix, { own, dialling, authorities })],
      warnings: [
        ...(trustedCaFile === '' || authorities.some(canSign) ? [] : [`${noAuthority}; only its own are accepted`]),
        ...outOfDate(certificate, `${flag('cert-file')}: ${certFile}`),
        ...authorities.flatMap((authority) => outOfDate(authority, `${flag('trusted-ca-file')}: ${trustedCaFile}`)),
      ],
    };
    return files.issue ? withIssued(loaded, own, files.issue) : loaded;
  } catch (error) {
    const { file, message } = error as TextFileError;
    const flags = { 'cert-file': certFile, 'key-file': keyFile, 'trusted-ca-file': trustedCaFile };
    const others = {
      'client-cert-file': clientCertFile,
      'client-key-file': clientKeyFile,
      'peer-trusted-ca-file': files.dialCaFile,
    };
    const [name = 'cert-file'] = Object.entries({ ...flags, ...others }).find(([, one]) => one === file) ?? [];
    throw flagError(`${prefix}${name}`, message);
  }
}

/** Each Node has its own limits, such as on the length of an RSA key. Without this check, the port would fail to listen. */
function refuseWeakKey({ cert, key }: KeyPair, file: string): void {
  try {
    createSecureContext({ cert, key });
  } catch (error) {
    const message = `${file}: Node ${process.version} refuses this certificate: ${(error as Error).message}`;
    throw Object.assign(new Error(message), { file });
  }
}

/** Puts a new certificate in the place of the CA's own. The expiries stay those of the CA, since this one is renewed. */
function withIssued(loaded: LoadedTls, ca: KeyPair, issue: (ca: KeyPair) => KeyPair): LoadedTls {
  const own = issue(ca);
  const issuedAtMs = Date.now();
  // A clock that is set back may make the certificate invalid too.
  const isFresh = (): boolean => Date.now() >= issuedAtMs && Date.now() < (issuedAtMs + endOf(own.certificate)) / 2;
  const lacksAddress = watchLocalAddresses(own.certificate);
  return {
    ...loaded,
    ...own,
    dialling: loaded.dialling.key === ca.key ? own : loaded.dialling,
    dialCa: ca.cert,
    issuerKey: ca.key,
    reissue: () => (isFresh() && !lacksAddress() ? null : withIssued(loaded, ca, issue)),
  };
}

/** Those of `dialCaFile`; null unless one of them has signed this process's certificate, or another one of its chain. */
function ownAuthorities({ certFile, dialCaFile = '' }: TlsFiles): string | null {
  if (dialCaFile === '') return null;
  const authorities = readCertificates(dialCaFile);
  const isOwn = readCertificates(certFile).some((own) => authorities.some(({ publicKey }) => own.verify(publicKey)));
  return isOwn ? authorities.map(String).join('') : null;
}

function* expiriesOf(
  { selfSigned }: TlsFiles,
  prefix: string,
  { own, dialling, authorities }: { own: KeyPair; dialling: KeyPair; authorities: readonly X509Certificate[] },
): Generator<Expiry> {
  const caFlag = `${prefix}trusted-ca-file`;
  for (const pair of new Set([own, dialling])) {
    const flag = `${prefix}${pair === own ? '' : 'client-'}cert-file`;
    const expiry = expiryOf(pair.certificate, flag, false);
    // A certificate that this process renews is due only if the renewal fails.
    yield pair === own && selfSigned
      ? { ...expiry, flag: `${prefix}auto-tls`, dueAtMs: expiry.expiresAtMs - RENEW_BEFORE_MS / 2 }
      : expiry;
    const sent = pair.cert.split(/(?=-----BEGIN)/).map((pem) => new X509Certificate(pem));
    for (const issuer of issuersOf(pair.certificate, [...authorities, ...sent])) {
      yield expiryOf(issuer, authorities.includes(issuer) ? caFlag : flag, true);
    }
  }
  const last = lastToExpire(authorities);
  if (last !== undefined) yield expiryOf(last, caFlag, true);
}

/** An old root may not say that it is an authority. */
function canSign({ ca, issuer, subject }: X509Certificate): boolean {
  return ca || issuer === subject;
}

function outOfDate({ subject, validFrom, validTo }: X509Certificate, source: string): string[] {
  const name = subject.replaceAll('\n', ', ');
  if (Date.parse(validTo) < Date.now()) return [`${source}: the certificate of ${name} has expired, on ${validTo}`];
  if (Date.parse(validFrom) > Date.now())
    return [`${source}: the certificate of ${name} is not valid before ${validFrom}`];
  return [];
}
