/** How this machine connects to others. */
import type { LookupFunction } from 'node:net';
import type { DialTls, ForwardOptions, TlsCertificates } from '@understudy/rpc-server';
import type { Connect } from '@understudy/transport-ws';
import { systemNames } from './dns/names.js';

export interface Dial {
  /** The TLS options for https; if undefined, Node's default CAs are trusted and no client certificate is sent. */
  readonly tls: DialTls | undefined;
  /** Undefined for the system's network. */
  readonly connect: Connect | undefined;
  /** Undefined for `dns.lookup`. Its time is no part of that for the dial: see `dialDeadline`. */
  readonly lookup?: LookupFunction | undefined;
  /** This machine's cluster secrets, if `survey` is to compare them with those of the machines that it asks. */
  readonly secrets?: readonly Uint8Array[];
  /** This machine's peer URL, if the machines that `survey` asks are to ask it in turn. */
  readonly caller?: string;
}

export const SYSTEM_DIAL: Dial = { tls: undefined, connect: undefined, lookup: systemNames.lookup };

/** Builds TLS options with one context for all connections. */
export function dialTlsOf(certificates: TlsCertificates | null): DialTls | undefined {
  if (certificates === null) return undefined;
  const get = (): unknown => certificates.dialContext;
  return Object.defineProperty(certificates.dial, 'secureContext', { enumerable: true, get });
}

/** The options for verified connections over the network of `dial`. */
export function verifiedBy(verify: ForwardOptions['verify'], { connect, lookup }: Dial): ForwardOptions {
  // The cast is sound: a network's streams have what Node's HTTP needs of a socket.
  return { verify, lookup, connect: connect as ForwardOptions['connect'] };
}
