/** What protects a cluster, in one line. `ctl status` and the console both print it. Pure. */
import type { ClusterSecurity } from '../gen/index.js';

const PROTECTIONS: Readonly<Record<string, string>> = { plain: 'no TLS', tls: 'TLS', 'mutual-tls': 'mutual TLS' };

const UNITS = [
  ['years', 365 * 86_400_000],
  ['days', 86_400_000],
  ['hours', 3_600_000],
  ['minutes', 60_000],
] as const;

export function securityLine(security: ClusterSecurity): string {
  const { requiresLogin, clients, peers, encryptsBackups, expiresInMs, unchecked } = security;
  const sentences = [
    `Security: ${verdictOf(security)}.`,
    `Login: ${requiresLogin ? 'required' : 'off'}.`,
    `Clients: ${PROTECTIONS[clients] ?? clients}.`,
    `Peers: ${PROTECTIONS[peers] ?? peers}.`,
  ];
  if (encryptsBackups !== undefined) sentences.push(`Backups: ${encryptsBackups ? 'encrypted' : 'not encrypted'}.`);
  if (expiresInMs !== undefined) sentences.push(expirySentence(expiresInMs));
  if (unchecked > 0) sentences.push(`Not checked: ${unchecked} ${unchecked === 1 ? 'machine' : 'machines'}.`);
  return sentences.join(' ');
}

function verdictOf({ requiresLogin, clients, peers, exposed, unchecked }: ClusterSecurity): string {
  if (clients === 'unknown' || peers === 'unknown') return 'unknown';
  if (!requiresLogin && clients !== 'mutual-tls') return 'open to anyone';
  if (clients === 'plain' || peers !== 'mutual-tls' || exposed > 0) return 'partly open';
  return unchecked > 0 ? 'unknown' : 'closed';
}

function expirySentence(leftMs: number): string {
  if (leftMs <= 0) return 'A certificate has expired.';
  const [unit, unitMs] = UNITS.find(([, ms]) => leftMs >= 2 * ms) ?? ['seconds', 1000];
  return `The first certificate expires in ${Math.floor(leftMs / unitMs)} ${unit}.`;
}
