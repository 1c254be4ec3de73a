/** Finds the callers whom one port admits and another refuses. Pure. */
import type { PortSecurity } from '@understudy/protocol';
import { TLS_FLAGS } from '../config/tls-flags.js';

/** One way in which a machine admits more than a voter. */
export interface Gap {
  readonly text: string;
  /** Continues the sentence "Restart it with". */
  readonly closedBy: string;
  readonly isOtherCa?: boolean;
}

export type Side = keyof typeof TLS_FLAGS;

/** From the weakest to the strongest. */
export const PROTECTIONS = ['plain', 'tls', 'mutual-tls'] as const;

/** What protects the weakest URL of the port. A port without URLs admits nobody, so it counts as the strongest. */
export function protectionOf({ plainUrls, hasTls, caKeys }: PortSecurity): (typeof PROTECTIONS)[number] {
  if (plainUrls.length > 0) return 'plain';
  return hasTls && caKeys.length === 0 ? 'tls' : 'mutual-tls';
}

/** Callers without TLS, or without a certificate. */
export function* anonymousGaps(side: Side, own: PortSecurity, voter: PortSecurity): Generator<Gap> {
  if (!isStrict(voter)) return;
  if (own.plainUrls.length > 0) {
    const urlFlags = side === 'client' ? '--listen-client-urls and --listen-client-http-urls' : '--listen-peer-urls';
    yield {
      text: `it accepts ${side}s without TLS at ${own.plainUrls.join()}`,
      closedBy: `only https URLs in ${urlFlags}`,
    };
  }
  if (own.hasTls && own.caKeys.length === 0 && voter.caKeys.length > 0) {
    yield gap(`it accepts ${side}s without a certificate`, TLS_FLAGS[side].ca);
  }
}

/** Callers whose TLS settings or certificate the voter refuses. */
export function* handshakeGaps(side: Side, own: PortSecurity, voter: PortSecurity): Generator<Gap> {
  const flags = TLS_FLAGS[side];
  if (!isStrict(voter) || !own.hasTls) return;
  if (voter.requiresTls13 && !own.requiresTls13) yield gap('it accepts TLS 1.2', 'tls-min-version');
  if (allowsMore(own.ciphers, voter.ciphers)) yield gap('it accepts other cipher suites', 'cipher-suites');
  if (own.caKeys.length === 0 || voter.caKeys.length === 0) return;
  if (trustsMore(own, voter)) yield { ...gap(`it trusts another CA for ${side}s`, flags.ca), isOtherCa: true };
  // A machine never dials itself, so its list of peers need not have its own name.
  const implied = side === 'peer' ? voter.ownNames : [];
  if (allowsMore(own.allowedCns, voter.allowedCns, implied)) {
    yield gap(`it accepts ${side} certificates with other common names`, flags.commonNames);
  }
  if (allowsMore(own.allowedHosts, voter.allowedHosts, implied)) {
    yield gap(`it accepts ${side} certificates for other hosts`, flags.hosts);
  }
  // A list that differs and is not longer must lack an entry.
  if (own.revokedDigest !== voter.revokedDigest && own.revoked <= voter.revoked) {
    yield gap(`it accepts revoked ${side} certificates`, flags.crl);
  }
}

export function gap(text: string, flag: string): Gap {
  return { text, closedBy: `the same --${flag} as the strictest voter` };
}

/** A port with a plain URL refuses nobody. */
function isStrict({ hasTls, plainUrls }: PortSecurity): boolean {
  return hasTls && plainUrls.length === 0;
}

/** An empty list allows everything. */
function allowsMore(own: readonly string[], voters: readonly string[], implied: readonly string[] = []): boolean {
  if (voters.length === 0) return false;
  return own.length === 0 || own.some((entry) => !voters.includes(entry) && !implied.includes(entry));
}

/** An intermediate of a CA that the voter trusts admits nobody new. */
function trustsMore({ caKeys, caSubjects, caIssuers }: PortSecurity, voter: PortSecurity): boolean {
  return caKeys.some((key, at) => {
    const isIntermediate = caIssuers[at] !== caSubjects[at] && voter.caSubjects.includes(caIssuers[at] ?? '');
    return !voter.caKeys.includes(key) && !isIntermediate;
  });
}
