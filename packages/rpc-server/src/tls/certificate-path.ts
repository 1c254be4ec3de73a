/**
 * Verifies a client's chain that did not come with a handshake (RFC 5280, section 6.1). Node offers OpenSSL's validation
 * only within a handshake. The machine that held the handshake has checked the key and the form of the certificates, so this
 * checks what depends on the trusted CAs. A chain with a constraint that it does not evaluate is refused.
 */
import type { X509Certificate } from 'node:crypto';
import type { PeerCertificate } from 'node:tls';
import { type CertificateRules, certificateFault, chainFault, NO_CERTIFICATE } from './certificate-fault.js';
import { contentOf, elementsOf, INTEGER, SEQUENCE } from './der.js';

const EXTENSIONS_TAG = 0xa3;
const BOOLEAN = 0x01;
const CLIENT_AUTH = '1.3.6.1.5.5.7.3.2';
/** Object identifiers in DER, as hexadecimal digits. */
const BASIC_CONSTRAINTS = '551d13';
const NAME_CONSTRAINTS = '551d1e';
/** Besides the basic constraints: key usage, alternative names, policies and extended key usage. */
const MAY_BE_CRITICAL: ReadonlySet<string> = new Set([BASIC_CONSTRAINTS, '551d0f', '551d11', '551d20', '551d25']);

interface Extension {
  readonly id: string;
  readonly isCritical: boolean;
  readonly value: Buffer;
}

/** `sent` has the client's certificate first. Returns why it is refused; null if it is accepted. May throw on bad DER. */
export function pathFault(sent: readonly X509Certificate[], rules: CertificateRules, nowMs: number): string | null {
  const [leaf, ...issuers] = sent;
  if (leaf === undefined) return NO_CERTIFICATE;
  // A CA may stand beside its renewal, which has the same key.
  const byValidity = (a: X509Certificate, b: X509Certificate): number =>
    Number(timeFault(a, nowMs) !== null) - Number(timeFault(b, nowMs) !== null);
  const chain = chainOf(leaf, [...rules.trusted, ...issuers].sort(byValidity));
  const anchorAt = chain.findIndex((one) => rules.trusted.some(({ raw }) => raw.equals(one.raw)));
  if (anchorAt < 0) return chainFault('UNABLE_TO_GET_ISSUER_CERT');
  for (const [depth, one] of chain.slice(0, anchorAt + 1).entries()) {
    const fault = timeFault(one, nowMs) ?? constraintFault(one, depth, depth === anchorAt);
    if (fault !== null) return fault;
  }
  return certificateFault({ certificate: linked(chain), wasSent: () => true }, rules);
}

/** Each certificate is followed by the first candidate that has signed it. */
function chainOf(leaf: X509Certificate, candidates: readonly X509Certificate[]): X509Certificate[] {
  const chain = [leaf];
  for (let last = leaf; ;) {
    const isNew = ({ raw }: X509Certificate): boolean => !chain.some((one) => one.raw.equals(raw));
    const issuer = candidates.find((one) => last.checkIssued(one) && isNew(one) && last.verify(one.publicKey));
    if (issuer === undefined) return chain;
    chain.push(issuer);
    last = issuer;
  }
}

function timeFault({ validFrom, validTo }: X509Certificate, nowMs: number): string | null {
  if (!(Date.parse(validFrom) <= nowMs)) return chainFault('CERT_NOT_YET_VALID');
  return nowMs <= Date.parse(validTo) ? null : chainFault('CERT_HAS_EXPIRED');
}

/** `depth` is 0 for the client's certificate. */
function constraintFault(certificate: X509Certificate, depth: number, isAnchor: boolean): string | null {
  // Node gives the extended key usages under this name; undefined or null without that extension.
  if (certificate.keyUsage?.includes(CLIENT_AUTH) === false) return chainFault('INVALID_PURPOSE');
  const extensions = extensionsOf(certificate);
  if (extensions.some(({ id, isCritical }) => id === NAME_CONSTRAINTS || (isCritical && !MAY_BE_CRITICAL.has(id)))) {
    return 'its chain has name constraints or another extension that only a direct connection can check';
  }
  if (depth === 0) return null;
  // A root of version 1 has no extension with which to say that it is a CA.
  const isOldRoot = isAnchor && extensions.length === 0 && certificate.checkIssued(certificate);
  if (!certificate.ca && !isOldRoot) return 'its issuer is not a CA';
  return depth - 1 > maxIntermediatesOf(extensions) ? 'its chain is longer than one of its CAs allows' : null;
}

function extensionsOf({ raw }: X509Certificate): Extension[] {
  const first = (bytes: Buffer): Buffer => contentOf(elementsOf(bytes).next().value, SEQUENCE);
  const found = [...elementsOf(first(first(raw)))].find(({ tag }) => tag === EXTENSIONS_TAG);
  if (found === undefined) return [];
  return [...elementsOf(first(found.content))].map(({ content }) => {
    const fields = [...elementsOf(content)];
    return {
      id: fields[0]?.content.toString('hex') ?? '',
      isCritical: fields[1]?.tag === BOOLEAN && fields[1].content[0] !== 0,
      value: fields.at(-1)?.content ?? Buffer.alloc(0),
    };
  });
}

function maxIntermediatesOf(extensions: readonly Extension[]): number {
  const constraints = extensions.find(({ id }) => id === BASIC_CONSTRAINTS);
  const fields = constraints ? [...elementsOf(contentOf(elementsOf(constraints.value).next().value, SEQUENCE))] : [];
  const limit = fields.find(({ tag }) => tag === INTEGER)?.content;
  return limit === undefined ? Number.POSITIVE_INFINITY : limit.readIntBE(0, limit.length);
}

/** The chain in the form that a handshake gives. */
function linked(chain: readonly X509Certificate[]): PeerCertificate {
  return chain
    .map((one): PeerCertificate => one.toLegacyObject())
    .reduceRight((issuerCertificate, one) => ({ ...one, issuerCertificate }));
}
