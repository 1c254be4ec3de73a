/** When the certificates in use expire, and from when on an operator must hear of it. */
import type { X509Certificate } from 'node:crypto';
import type { Logger } from '../calls/logger.js';

export interface Expiry {
  /** The flag whose file has the certificate, without its dashes. */
  readonly flag: string;
  readonly isCa: boolean;
  /** Both in Unix time. dueAtMs <= expiresAtMs */
  readonly dueAtMs: number;
  readonly expiresAtMs: number;
}

const DAY_MS = 86_400_000;
const MAX_NOTICE_MS = 14 * DAY_MS;
/** Tools renew a short-lived certificate after half to four fifths of its lifetime. That must raise no alarm. */
const NOTICE_SHARE = 1 / 6;

export function expiryState({ dueAtMs, expiresAtMs }: Expiry, nowMs: number): 'valid' | 'due' | 'expired' {
  if (nowMs >= expiresAtMs) return 'expired';
  return nowMs >= dueAtMs ? 'due' : 'valid';
}

export function expiryOf(certificate: X509Certificate, flag: string, isCa: boolean): Expiry {
  const expiresAtMs = endOf(certificate);
  const noticeMs = Math.max(0, NOTICE_SHARE * (expiresAtMs - Date.parse(certificate.validFrom)));
  return { flag, isCa, expiresAtMs, dueAtMs: expiresAtMs - Math.min(MAX_NOTICE_MS, noticeMs) };
}

export function endOf({ validTo }: X509Certificate): number {
  return Date.parse(validTo);
}

export function lastToExpire(certificates: readonly X509Certificate[]): X509Certificate | undefined {
  return certificates.toSorted((a, b) => endOf(b) - endOf(a))[0];
}

/** The CAs among `candidates` on which a certificate depends. If a CA was renewed with its key, the renewal counts. */
export function issuersOf(certificate: X509Certificate, candidates: readonly X509Certificate[]): X509Certificate[] {
  const others = candidates.filter(({ publicKey }) => !publicKey.equals(certificate.publicKey));
  const issuer = lastToExpire(others.filter((ca) => certificate.checkIssued(ca) && certificate.verify(ca.publicKey)));
  return issuer === undefined ? [] : [issuer, ...issuersOf(issuer, others)];
}

/** Logs each certificate that is due or has expired: at once, and then daily. */
export class ExpiryLog {
  readonly #logger: Logger;
  readonly #logged = new Set<string>();
  #day = 0;

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  check(expiries: readonly Expiry[], nowMs: number): void {
    const day = Math.floor(nowMs / DAY_MS);
    if (day !== this.#day) this.#logged.clear();
    this.#day = day;
    for (const expiry of expiries) {
      const state = expiryState(expiry, nowMs);
      if (state === 'valid') continue;
      const [code, verb] = state === 'due' ? ['certificate-expiring', 'expires'] : ['certificate-expired', 'expired'];
      const what = `--${expiry.flag}: the ${expiry.isCa ? 'CA ' : ''}certificate`;
      const text = `${what} ${verb} at ${new Date(expiry.expiresAtMs).toISOString()}; replace the file, which needs no restart`;
      if (!this.#logged.has(text)) this.#logger.warn({ code }, text);
      this.#logged.add(text);
    }
  }
}
