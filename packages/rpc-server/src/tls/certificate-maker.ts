/** Makes X.509 certificates with P-256 keys. They follow RFC 5280 closely enough for clients that verify strictly. */
import { createHash, generateKeyPairSync, randomBytes, sign, X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import { hostname, networkInterfaces } from 'node:os';
import type { Extension, Name } from '@peculiar/asn1-x509';
import type { KeyPair } from '@understudy/text-files';

export interface CertificateRequest {
  readonly commonName?: string;
  /** Host names and IP addresses, without brackets. `0.0.0.0` and `::` stand for every address of this machine. */
  readonly hosts?: readonly string[];
  readonly usages: readonly ('ca' | 'server' | 'client')[];
  readonly lifetimeMs: number;
  /** A CA with an EC key. Without one, the certificate signs itself. */
  readonly issuer?: KeyPair;
}

type Asn1 = typeof import('@peculiar/asn1-schema') & typeof import('@peculiar/asn1-x509');

/** A certificate is valid from this long before it was made, since clocks differ. */
const BACKDATE_MS = 86_400_000;
const WILDCARDS = ['0.0.0.0', '::'];
const ADDRESS_CHECK_MS = 1000;
const ECDSA_WITH_SHA256 = '1.2.840.10045.4.3.2';
const ORGANISATION = '2.5.4.10';
const COMMON_NAME = '2.5.4.3';

/** The libraries take a while to load, so only a process that makes certificates loads them. */
export async function certificateMaker(): Promise<(request: CertificateRequest) => KeyPair> {
  const [schema, x509] = await Promise.all([import('@peculiar/asn1-schema'), import('@peculiar/asn1-x509')]);
  return (request) => makeCertificate({ ...schema, ...x509 }, request);
}

function makeCertificate(asn1: Asn1, request: CertificateRequest): KeyPair {
  const { AsnConvert } = asn1;
  const ca = request.issuer?.certificate;
  if (ca && !(ca.ca && ca.publicKey.asymmetricKeyType === 'ec'))
    throw new Error('the issuer must be a CA with an EC key');
  const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const keyInfo = AsnConvert.parse(publicKey.export({ type: 'spki', format: 'der' }), asn1.SubjectPublicKeyInfo);
  const own = { subject: nameOf(asn1, request.commonName), subjectPublicKeyInfo: keyInfo };
  const signer = request.issuer
    ? AsnConvert.parse(request.issuer.certificate.raw, asn1.Certificate).tbsCertificate
    : own;
  const signatureAlgorithm = new asn1.AlgorithmIdentifier({ algorithm: ECDSA_WITH_SHA256 });
  const tbsCertificate = new asn1.TBSCertificate({
    ...own,
    version: asn1.Version.v3,
    // Positive, and without a zero in front.
    serialNumber: Uint8Array.from([0x40, ...randomBytes(15)]).buffer,
    signature: signatureAlgorithm,
    issuer: signer.subject,
    validity: new asn1.Validity({ notBefore: fromNow(-BACKDATE_MS), notAfter: fromNow(request.lifetimeMs) }),
    extensions: new asn1.Extensions([
      ...extensionsOf(asn1, request, keyInfo.subjectPublicKey, signer.subjectPublicKeyInfo.subjectPublicKey),
    ]),
  });
  const signature = sign(
    'sha256',
    Buffer.from(AsnConvert.serialize(tbsCertificate)),
    request.issuer?.key ?? privateKey,
  );
  const signatureValue = Uint8Array.from(signature).buffer;
  const signed = new asn1.Certificate({ tbsCertificate, signatureAlgorithm, signatureValue });
  const certificate = new X509Certificate(Buffer.from(AsnConvert.serialize(signed)));
  return { certificate, cert: String(certificate), key: privateKey.export({ type: 'pkcs8', format: 'pem' }) as string };
}

/** A time in a certificate has no fraction of a second. */
function fromNow(ms: number): Date {
  return new Date(1000 * Math.ceil((Date.now() + ms) / 1000));
}

function nameOf(asn1: Asn1, commonName: string | undefined): Name {
  const part = (type: string, utf8String: string) =>
    new asn1.RelativeDistinguishedName([
      new asn1.AttributeTypeAndValue({ type, value: new asn1.AttributeValue({ utf8String }) }),
    ]);
  return new asn1.Name([part(ORGANISATION, 'understudy'), ...(commonName ? [part(COMMON_NAME, commonName)] : [])]);
}

function* extensionsOf(
  asn1: Asn1,
  { usages, hosts = [] }: CertificateRequest,
  ownKey: ArrayBuffer,
  issuerKey: ArrayBuffer,
): Generator<Extension> {
  const extension = (extnID: string, value: object, critical = false): Extension =>
    new asn1.Extension({ extnID, critical, extnValue: new asn1.OctetString(asn1.AsnConvert.serialize(value)) });
  const idOf = (key: ArrayBuffer) => Uint8Array.from(createHash('sha1').update(Buffer.from(key)).digest()).buffer;
  const { digitalSignature, keyCertSign, cRLSign } = asn1.KeyUsageFlags;
  const cA = usages.includes('ca');
  yield extension(asn1.id_ce_basicConstraints, new asn1.BasicConstraints({ cA }), true);
  yield extension(asn1.id_ce_keyUsage, new asn1.KeyUsage(digitalSignature | (cA ? keyCertSign | cRLSign : 0)), true);
  yield extension(asn1.id_ce_subjectKeyIdentifier, new asn1.SubjectKeyIdentifier(idOf(ownKey)));
  const keyIdentifier = new asn1.KeyIdentifier(idOf(issuerKey));
  yield extension(asn1.id_ce_authorityKeyIdentifier, new asn1.AuthorityKeyIdentifier({ keyIdentifier }));
  const purposes = usages.flatMap((usage) => (usage === 'ca' ? [] : asn1[`id_kp_${usage}Auth`]));
  if (purposes.length > 0) yield extension(asn1.id_ce_extKeyUsage, new asn1.ExtendedKeyUsage(purposes));
  const names = withLocalAddresses(hosts).map(
    (host) => new asn1.GeneralName(isIP(host) === 0 ? { dNSName: host } : { iPAddress: host }),
  );
  if (names.length > 0) yield extension(asn1.id_ce_subjectAltName, new asn1.SubjectAlternativeName(names));
}

function withLocalAddresses(hosts: readonly string[]): readonly string[] {
  if (!hosts.some((host) => WILDCARDS.includes(host))) return [...new Set(hosts)];
  return [...new Set([...hosts, hostname(), 'localhost', ...localAddresses()])];
}

/**
 * Returns a function that tells whether this machine has got an address since now, which a certificate for all of its
 * addresses lacks. It may be called for each connection.
 */
export function watchLocalAddresses(certificate: X509Certificate): () => boolean {
  if (!WILDCARDS.some((host) => certificate.checkIP(host))) return () => false;
  // Nobody calls a link-local address, and each container that starts on this machine adds one.
  const isMissing = (address: string): boolean => !address.startsWith('fe80:') && !certificate.checkIP(address);
  const omitted = localAddresses().filter(isMissing);
  let checkedAtMs = performance.now();
  return () => {
    if (performance.now() - checkedAtMs < ADDRESS_CHECK_MS) return false;
    checkedAtMs = performance.now();
    try {
      return localAddresses().some((address) => isMissing(address) && !omitted.includes(address));
    } catch {
      // The system cannot list them while the process has no file descriptors left.
      return false;
    }
  };
}

function localAddresses(): string[] {
  const addresses = Object.values(networkInterfaces()).flatMap((all) => all ?? []);
  // A scope, as in fe80::1%eth0, is no part of a certificate.
  return addresses.map(({ address }) => address.replace(/%.*/, ''));
}
