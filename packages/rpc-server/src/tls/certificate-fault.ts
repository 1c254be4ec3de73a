/** Which certificates of others are refused, and why: by what TLS has found, by name, and by lists of revoked ones. */
import { commonNameOf, isForHost } from './certificate-names.js';
import type { TlsFiles } from './load-tls-files.js';
import { type Presented, type Revocation, revocationOf } from './revoked-chain.js';

export const NO_CERTIFICATE = 'the client has sent none';

/** The conditions for a certificate that a trusted CA has signed. */
export type CertificateRules = Revocation & Pick<TlsFiles, 'allowedCommonNames' | 'allowedHosts'>;

/** Explains the code with which OpenSSL has rejected a chain. */
export function chainFault(code: string): string {
  if (code === 'CERT_HAS_EXPIRED') return 'it has expired, or one of its CAs has';
  if (code === 'CERT_NOT_YET_VALID') {
    return 'it is not valid yet, or one of its CAs is not; compare the clocks';
  }
  if (/^UNABLE_TO_(GET_ISSUER|VERIFY_LEAF)|SELF_SIGNED/.test(code)) {
    return 'no trusted CA has signed it, or an intermediate is missing';
  }
  return code === 'INVALID_PURPOSE' ? 'its key usages do not allow client authentication' : code;
}

/** Why the certificate is refused; null if it is accepted. */
export function certificateFault(presented: Presented, rules: CertificateRules): string | null {
  const { certificate } = presented;
  const { allowedCommonNames = [], allowedHosts = [] } = rules;
  const revocation = revocationOf(presented, rules);
  if (revocation !== null) return revocation;
  const name = commonNameOf(certificate) ?? '';
  if (allowedCommonNames.length > 0 && !allowedCommonNames.includes(name)) {
    return `its common name "${name}" is not allowed`;
  }
  if (allowedHosts.length > 0 && !allowedHosts.some((host) => isForHost(certificate, host))) {
    return `it is for ${certificate.subjectaltname ?? 'no host'}, not for an allowed host`;
  }
  return null;
}
