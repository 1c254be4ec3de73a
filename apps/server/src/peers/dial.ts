/** How this machine connects to others. */
import type { LookupFunction } from 'node:net';
import { createSecureContext, type SecureContext } from 'node:tls';
import type { DialTls, TlsCertificates } from '@understudy/rpc-server';
import type { Connect } from '@understudy/transport-ws';
import { systemNames } from './names/names.js';

export interface Dial {
  /** For https; if undefined, Node's default authorities are trusted and no client certificate is sent. */
  readonly tls: DialTls | undefined;
  /** Undefined for the system's network. */
  readonly connect: Connect | undefined;
  /** Undefined for `dns.lookup`. Its time is no part of that for the dial: see `dialDeadline`. */
  readonly lookup?: LookupFunction | undefined;
}

export const SYSTEM_DIAL: Dial = { tls: undefined, connect: undefined, lookup: systemNames.lookup };

const contexts = new WeakMap<TlsCertificates, { readonly files: string; readonly context: SecureContext }>();

/** With one context for all connections, until the files change: making it takes longer than a handshake. */
export function dialTlsOf(certificates: TlsCertificates | null): DialTls | undefined {
  if (certificates === null) return undefined;
  const { dial } = certificates;
  const get = (): SecureContext => {
    const files = `${dial.cert}${dial.key}${dial.ca}`;
    let made = contexts.get(certificates);
    if (made?.files !== files) made = { files, context: createSecureContext({ ...certificates.dial }) };
    contexts.set(certificates, made);
    return made.context;
  };
  return Object.defineProperty(dial, 'secureContext', { enumerable: true, get });
}
