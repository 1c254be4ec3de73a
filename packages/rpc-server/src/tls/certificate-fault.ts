/** Which certificates of others are refused, and why: by what TLS has found, by name, and by lists of revoked ones. */
import { commonNameOf, isForHost } from './certificate-names.js';
import type { TlsFiles } from './load-tls-files.js';
import { type Presented, type Revocation, revocationOf } from './revoked-chain.js';
import type { Alert } from './tls-alert.js';

export interface CertificateFault {
  readonly alert: Alert;
  readonly reason: string;
}

/** The conditions for a certificate that a trusted authority has signed. */
export type CertificateRules = Revocation & Pick<TlsFiles, 'allowedCommonNames' | 'allowedHosts'>;

/** For the code with which OpenSSL has refused a chain. */
export function chainFault(code: string): CertificateFault {
  if (code === 'CERT_HAS_EXPIRED') return { alert: 'expired', reason: 'it has expired, or one of its authorities has' };
  if (code === 'CERT_NOT_YET_VALID') {
    return { alert: 'expired', reason: 'it is not valid yet, or one of its authorities is not; compare the clocks' };
  }
  if (/^UNABLE_TO_(GET_ISSUER|VERIFY_LEAF)|SELF_SIGNED/.test(code)) {
    return { alert: 'unknown-authority', reason: 'no trusted authority has signed it, or an intermediate is missing' };
  }
  const reason = code === 'INVALID_PURPOSE' ? 'its key usages do not allow client authentication' : code;
  return { alert: 'bad', reason };
}

/** Null if the certificate is accepted. */
export function certificateFault(presented: Presented, rules: CertificateRules): CertificateFault | null {
  const { certificate } = presented;
  const { allowedCommonNames = [], allowedHosts = [] } = rules;
  const revocation = revocationOf(presented, rules);
  if (revocation !== null) return { alert: 'revoked', reason: revocation };
  const name = commonNameOf(certificate) ?? '';
  if (allowedCommonNames.length > 0 && !allowedCommonNames.includes(name)) {
    return { alert: 'bad', reason: `its common name "${name}" is not allowed` };
  }
  if (allowedHosts.length > 0 && !allowedHosts.some((host) => isForHost(certificate, host))) {
    return { alert: 'bad', reason: `it is for ${certificate.subjectaltname ?? 'no host'}, not for an allowed host` };
  }
  return null;
}
