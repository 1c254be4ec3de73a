/** Turns the expiries that a machine reports into its problem. Pure. */
import { type Problem, problemOf } from '@understudy/membership';
import type { CertificateExpiry } from '@understudy/protocol';

export function certificateProblems(
  machine: Parameters<typeof problemOf>[1],
  certificates: readonly CertificateExpiry[],
): Problem[] {
  const expired = certificates.filter(({ state }) => state === 'expired');
  const due = certificates.filter(({ state }) => state === 'due');
  if (expired.length > 0) return [problemOf('certificate-expired', machine, describe(expired))];
  return due.length > 0 ? [problemOf('certificate-expiring', machine, describe(due))] : [];
}

function describe(certificates: readonly CertificateExpiry[]): string {
  const files = new Set(certificates.map(({ flag, isCa }) => `${isCa ? 'a CA in ' : ''}--${flag}`));
  const first = new Date(Math.min(...certificates.map(({ expiresMs }) => expiresMs)));
  return `${[...files].join(' and ')} (${first.toUTCString()})`;
}
