/** Describes whom this machine admits, from the URLs that it listens on and the files that its ports have loaded. */
import { createHash } from 'node:crypto';
import { keyIdOf } from '@understudy/backup/internal';
import { type CertificateExpiry, type MachineSecurity, PortSecurity } from '@understudy/protocol';
import type { TlsCertificates } from '@understudy/rpc-server';
import { expiryState } from '@understudy/rpc-server/internal';
import { tokenSchemeOf } from '../auth/jwt-keys.js';
import type { Config } from '../config/config.js';
import { usesTls } from '../net/address-kinds.js';

export type CertifiedPorts = Record<'clientPort' | 'peerPort', { readonly certificates: TlsCertificates | null }>;

type ClientUrls = Pick<Config, 'listenClientUrls' | 'listenClientHttpUrls'>;
type InUse = TlsCertificates['inUse'];

/** A standby's report must stay below 64 KiB. The bundle of all public CAs has fewer entries. */
const MAX_ENTRIES = 200;

/** Returns a function, since files are replaced, certificates expire and a standby's client URLs change while it runs. */
export function ownSecurity(config: Config, ports: CertifiedPorts): (urls?: ClientUrls) => MachineSecurity {
  const tokenKey = config.jwt === null ? '' : tokenSchemeOf(config.jwt);
  const [backupKeyId] = config.backup?.keys.map(keyIdOf) ?? [];
  return (urls = config) => ({
    clients: describePort(clientUrlsOf(urls), ports.clientPort.certificates),
    peers: describePort(config.listenPeerUrls, ports.peerPort.certificates),
    certificates: ownCertificates(config, ports),
    certificateLogin: config.clientTls?.clientCertAuth === true,
    unusableFlags: [ports.clientPort, ports.peerPort]
      .flatMap(({ certificates }) => certificates?.unusableFlags ?? [])
      .map((flag) => (config.clusterDir ? 'cluster-dir' : flag)),
    tokenKey,
    hasSecret: config.clusterSecret !== null,
    encryptsBackups: config.backup === null ? undefined : config.backup.keys.length > 0,
    backupKeyId,
  });
}

/** Empty if the machine neither serves nor joins with TLS, since its certificates are then not in use. */
export function ownCertificates(config: Config, { clientPort, peerPort }: CertifiedPorts): CertificateExpiry[] {
  if (![...clientUrlsOf(config), ...config.listenPeerUrls, ...config.join].some(usesTls)) return [];
  return [clientPort, peerPort]
    .flatMap(({ certificates }) => certificates?.inUse.expiries ?? [])
    .map((expiry) => {
      const { flag, isCa, expiresAtMs } = expiry;
      return { flag, isCa, expiresMs: expiresAtMs, state: expiryState(expiry, Date.now()) };
    });
}

function clientUrlsOf({ listenClientUrls, listenClientHttpUrls }: ClientUrls): string[] {
  return [...listenClientUrls, ...listenClientHttpUrls];
}

function describePort(urls: readonly string[], certificates: TlsCertificates | null): PortSecurity {
  const plainUrls = urls.filter((url) => !usesTls(url));
  if (certificates === null || !urls.some(usesTls)) return PortSecurity.create({ plainUrls });
  const { allowedCommonNames = [], allowedHosts = [], minVersion, ciphers } = certificates.files;
  const { certificate, trusted, revoked } = certificates.inUse;
  const names = `${certificate.subject}\n${certificate.subjectAltName}`.match(/(?<=CN=|DNS:|IP Address:)[^,\n]+/g);
  return {
    plainUrls,
    hasTls: true,
    ...describeCas(trusted),
    ...describeRevoked(revoked),
    allowedCns: allowedCommonNames.toSorted().slice(0, MAX_ENTRIES),
    allowedHosts: allowedHosts.toSorted().slice(0, MAX_ENTRIES),
    ownNames: names?.slice(0, MAX_ENTRIES) ?? [],
    requiresTls13: minVersion === 'TLSv1.3',
    ciphers: ciphers === '' ? [] : ciphers.split(':'),
  };
}

const describeCas = oncePerFile((trusted: InUse['trusted']) => {
  const cas = trusted.toSorted((a, b) => a.raw.compare(b.raw)).slice(0, MAX_ENTRIES);
  return {
    caKeys: cas.map(({ publicKey }) => digest(publicKey.export({ type: 'spki', format: 'der' }))),
    caSubjects: cas.map(({ subject = '' }) => digest(subject)),
    caIssuers: cas.map(({ issuer = '' }) => digest(issuer)),
  };
});

const describeRevoked = oncePerFile((lists: InUse['revoked']) => {
  const serials = [...new Set(lists.flatMap((list) => [...list.serials]))];
  return { revoked: serials.length, revokedDigest: digest(serials.sort().join()) };
});

/** A file may be long, and its content is the same object until it is loaded again. */
function oncePerFile<Content extends object, Result>(describe: (content: Content) => Result): typeof describe {
  const results = new WeakMap<Content, Result>();
  return (content) => {
    const result = results.get(content) ?? describe(content);
    results.set(content, result);
    return result;
  };
}

function digest(data: string | Buffer): string {
  return createHash('sha256').update(data).digest('base64url').slice(0, 12);
}
