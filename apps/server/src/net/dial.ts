/** How this machine connects to others. */

import type { Dial } from '@understudy/cluster/internal/peers';
import type { DialTls, ForwardOptions, TlsCertificates } from '@understudy/rpc-server';
import { systemNames } from './dns/names.js';
import { locatePeers } from './locate-peers.js';

export const SYSTEM_DIAL: Dial = {
  tls: undefined,
  connect: undefined,
  lookup: systemNames.lookup,
  locate: locatePeers,
};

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
