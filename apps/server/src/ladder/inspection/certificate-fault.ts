/** What a machine can find wrong with its own certificate for clients. It does not know which CAs they trust. */
import { X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import type { TlsCertificates } from '@understudy/rpc-server';

/** Continues a sentence that begins with the certificate; empty if there is no fault. */
export function certificateFault(certificates: TlsCertificates | null, clientUrls: readonly string[]): string {
  const [pem] = [certificates?.serverOptions().cert ?? []].flat();
  const hosts = clientUrls
    .filter((url) => url.startsWith('https:'))
    .map((url) => new URL(url).hostname.replace(/^\[|\]$/g, ''));
  if (pem === undefined || hosts.length === 0) return '';
  const certificate = new X509Certificate(pem);
  if (Date.parse(certificate.validTo) < Date.now()) return 'has expired';
  const isNamed = hosts.some((host) => (isIP(host) === 0 ? certificate.checkHost(host) : certificate.checkIP(host)));
  return isNamed ? '' : `is not valid for ${hosts.join(' or ')}`;
}
