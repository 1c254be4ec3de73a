/**
 * `--auto-tls` and `--peer-auto-tls`: a certificate that this process makes for itself. It encrypts, but does not
 * authenticate the other side. It is kept until it expires, so that clients may trust the file.
 */
import { generateKeyPairSync, randomBytes, sign, X509Certificate } from 'node:crypto';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { isIP } from 'node:net';
import { hostname, networkInterfaces } from 'node:os';
import { dirname } from 'node:path';

export interface SelfSigned {
  /** Host names and IP addresses, without brackets. For `0.0.0.0` and `::`, every address of this machine. */
  readonly hosts: readonly string[];
  readonly validityYears: number;
}

const DAY_MS = 86_400_000;
const ECDSA_WITH_SHA256 = '1.2.840.10045.4.3.2';
const ORGANISATION = '2.5.4.10';

/** Makes both files, unless there are some that are still valid. Returns whether it did. */
export async function ensureSelfSigned(certFile: string, keyFile: string, options: SelfSigned): Promise<boolean> {
  if (await isValid(certFile, keyFile)) return false;
  const { cert, key } = await makeCertificate(options);
  for (const file of [certFile, keyFile]) await mkdir(dirname(file), { recursive: true, mode: 0o700 });
  await writeFile(keyFile, key, { mode: 0o600 });
  await writeFile(certFile, cert);
  return true;
}

async function isValid(certFile: string, keyFile: string): Promise<boolean> {
  try {
    await readFile(keyFile);
    return Date.parse(new X509Certificate(await readFile(certFile)).validTo) > Date.now();
  } catch (error) {
    const { code, syscall } = error as NodeJS.ErrnoException;
    // A file that cannot be read may be valid, and clients may trust it.
    if (syscall !== undefined && code !== 'ENOENT') throw error;
    // The file is missing, or incomplete after a crash: it is made again.
    return false;
  }
}

async function makeCertificate({ hosts, validityYears }: SelfSigned): Promise<{ cert: string; key: string }> {
  // Loaded only if it is needed, since that takes a while.
  const [{ AsnConvert, OctetString }, x509] = await Promise.all([
    import('@peculiar/asn1-schema'),
    import('@peculiar/asn1-x509'),
  ]);
  const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const extension = (extnID: string, value: object, critical = false): InstanceType<typeof x509.Extension> =>
    new x509.Extension({ extnID, critical, extnValue: new OctetString(AsnConvert.serialize(value)) });
  const name = new x509.Name([
    new x509.RelativeDistinguishedName([
      new x509.AttributeTypeAndValue({
        type: ORGANISATION,
        value: new x509.AttributeValue({ utf8String: 'understudy' }),
      }),
    ]),
  ]);
  const { digitalSignature, keyCertSign } = x509.KeyUsageFlags;
  const algorithm = new x509.AlgorithmIdentifier({ algorithm: ECDSA_WITH_SHA256 });
  const toBeSigned = new x509.TBSCertificate({
    version: x509.Version.v3,
    // Positive, and without a zero in front.
    serialNumber: Uint8Array.from([0x40, ...randomBytes(15)]).buffer,
    signature: algorithm,
    issuer: name,
    subject: name,
    validity: new x509.Validity({
      // Clocks differ.
      notBefore: new Date(Date.now() - DAY_MS),
      notAfter: new Date(Date.now() + validityYears * 365 * DAY_MS),
    }),
    subjectPublicKeyInfo: AsnConvert.parse(
      publicKey.export({ type: 'spki', format: 'der' }),
      x509.SubjectPublicKeyInfo,
    ),
    extensions: new x509.Extensions([
      extension(x509.id_ce_basicConstraints, new x509.BasicConstraints({ cA: true }), true),
      extension(x509.id_ce_keyUsage, new x509.KeyUsage(digitalSignature | keyCertSign), true),
      extension(x509.id_ce_extKeyUsage, new x509.ExtendedKeyUsage([x509.id_kp_serverAuth, x509.id_kp_clientAuth])),
      extension(
        x509.id_ce_subjectAltName,
        new x509.SubjectAlternativeName(
          withLocalAddresses(hosts).map(
            (host) => new x509.GeneralName(isIP(host) === 0 ? { dNSName: host } : { iPAddress: host }),
          ),
        ),
      ),
    ]),
  });
  const signature = sign('sha256', Buffer.from(AsnConvert.serialize(toBeSigned)), privateKey);
  const certificate = new x509.Certificate({
    tbsCertificate: toBeSigned,
    signatureAlgorithm: algorithm,
    signatureValue: Uint8Array.from(signature).buffer,
  });
  return {
    cert: new X509Certificate(Buffer.from(AsnConvert.serialize(certificate))).toString(),
    key: privateKey.export({ type: 'pkcs8', format: 'pem' }) as string,
  };
}

function withLocalAddresses(hosts: readonly string[]): readonly string[] {
  const isAny = hosts.some((host) => host === '0.0.0.0' || host === '::');
  const addresses = Object.values(networkInterfaces()).flatMap((all) => all ?? []);
  // A scope, as in fe80::1%eth0, is no part of a certificate.
  const local = isAny ? [hostname(), 'localhost', ...addresses.map(({ address }) => address.replace(/%.*/, ''))] : [];
  return [...new Set([...hosts, ...local])];
}
