/**
 * Applies lists of revoked certificates to a chain. As in etcd, they apply to the certificates that the other side
 * sends, by serial number alone. Trusted authorities are an exception, since clients with OpenSSL send them unasked:
 * only the list of its own issuer revokes one, and nothing revokes a root.
 */
import { X509Certificate } from 'node:crypto';
import type { DetailedPeerCertificate, PeerCertificate } from 'node:tls';
import { issuerAndSerialOf, type RevocationList } from './revocation-list.js';

export interface Revocation {
  readonly revoked: readonly RevocationList[];
  readonly trusted: readonly X509Certificate[];
}

export interface Presented {
  /** With its chain, which Node completes from the trusted authorities. */
  readonly certificate: PeerCertificate;
  /** Whether this authority came from the other side. */
  wasSent(authority: X509Certificate): boolean;
}

/** Why the chain is refused; null if it is not. */
export function revocationOf(presented: Presented, { revoked, trusted }: Revocation): string | null {
  if (revoked.length === 0) return null;
  const chain = chainOf(presented.certificate);
  const found = chain.find((one, at) => {
    const { issuer, serial } = issuerAndSerialOf(one.raw);
    const lists = revoked.filter(({ serials }) => serials.has(serial));
    if (at === 0 || lists.length === 0) return lists.length > 0;
    if (!trusted.some(({ raw }) => raw.equals(one.raw))) return true;
    return !one.checkIssued(one) && lists.some((list) => list.issuer.equals(issuer)) && presented.wasSent(one);
  });
  if (found !== undefined) {
    const which = found === chain[0] ? 'it' : `its CA ${found.subject.replaceAll('\n', ', ')}`;
    return `${which} is revoked, by the serial number ${found.serialNumber}`;
  }
  // Without authorities of our own, those of the system have signed it.
  if (trusted.length === 0 || isSigned(chain, trusted)) return null;
  return 'it came with a CA that has the name of another, so its revocation cannot be checked';
}

function chainOf(certificate: PeerCertificate): X509Certificate[] {
  const chain = new Set<PeerCertificate>();
  let next: PeerCertificate | undefined = certificate;
  // A root is its own issuer.
  for (; next !== undefined && !chain.has(next); next = (next as DetailedPeerCertificate).issuerCertificate) {
    chain.add(next);
  }
  return [...chain].map(({ raw }) => new X509Certificate(raw));
}

/** Node links a chain by names. A forged namesake of a revoked intermediate could hide it. */
function isSigned([first, ...rest]: readonly X509Certificate[], trusted: readonly X509Certificate[]): boolean {
  if (first === undefined) return false;
  const isBy = (issuer: X509Certificate): boolean => first.checkIssued(issuer) && first.verify(issuer.publicKey);
  if (trusted.some((one) => one.raw.equals(first.raw) || isBy(one))) return true;
  return rest[0] !== undefined && isBy(rest[0]) && isSigned(rest, trusted);
}
