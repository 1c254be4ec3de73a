/** The names that a certificate proves, by the rules of Go's TLS and so of etcd. */
import { X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import type { PeerCertificate } from 'node:tls';

/** If the subject has several, the last one. */
export function commonNameOf({ subject }: PeerCertificate): string | undefined {
  return [subject?.CN].flat().at(-1);
}

/**
 * Only the subject's alternative names count, never its common name. Case does not matter. A wildcard is the whole first
 * label of a name, and stands for exactly one label.
 */
export function isForHost({ raw, subjectaltname = '' }: PeerCertificate, host: string): boolean {
  const address = host.replace(/^\[(.*)\]$/, '$1');
  if (isIP(address) !== 0) return !address.includes('%') && new X509Certificate(raw).checkIP(address) !== undefined;
  const name = host.toLowerCase().replace(/\.$/, '');
  const wildcard = name.replace(/^[\w-]+\./, '*.');
  // Node escapes the commas within a name.
  const names = subjectaltname.toLowerCase().split(', ');
  return names.includes(`dns:${name}`) || names.includes(`dns:${wildcard}`);
}
