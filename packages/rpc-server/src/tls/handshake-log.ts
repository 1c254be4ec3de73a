/** Logs why a TLS server refuses a client. Nothing here decides whether a client is served. */
import type { Server, TLSSocket } from 'node:tls';
import { chainFault, NO_CERTIFICATE } from './certificate-fault.js';
import type { RefusalLog } from './refusal-log.js';

/** A client chooses the names in its certificate. */
const MAX_LOGGED_CHARACTERS = 300;

interface ClientIdentity {
  readonly client: string;
  readonly subject: string;
}

export function logRefusedCertificate(refusals: RefusalLog, identity: ClientIdentity, reason: string): void {
  refusals.log({ ...identity, reason: shortened(reason) }, 'refused the certificate of a client');
}

/** Logs the chains that Node rejects, and TLS errors such as a client's alert about this server's certificate. */
export function logFailedHandshakes(server: Server, refusals: RefusalLog, requestsCertificates: boolean): void {
  const identities = requestsCertificates ? recordIdentities(server) : null;
  server.prependListener('tlsClientError', ({ code, reason }: NodeJS.ErrnoException & { reason?: string }, socket) => {
    const identity = identities?.get(socket) ?? identityOf(socket);
    if (socket.authorizationError) {
      logRefusedCertificate(refusals, identity, chainFault(String(socket.authorizationError)));
    } else if (code === 'ERR_SSL_PEER_DID_NOT_RETURN_A_CERTIFICATE') {
      logRefusedCertificate(refusals, identity, NO_CERTIFICATE);
    } else if (reason !== undefined) {
      // Without a reason the connection was merely closed, as by a probe.
      refusals.log({ client: identity.client, reason }, 'a TLS handshake has failed');
    }
  });
}

/**
 * Node reports a rejected chain after closing the socket, when its address and certificate are gone. 'keylog' is the
 * only event that exposes the socket earlier; the key material is ignored.
 */
function recordIdentities(server: Server): WeakMap<TLSSocket, ClientIdentity> {
  const identities = new WeakMap<TLSSocket, ClientIdentity>();
  server.prependListener('keylog', (_line, socket) => {
    if (identities.has(socket)) return;
    identities.set(socket, { client: addressOf(socket), subject: '' });
    socket.prependOnceListener('secure', () => identities.set(socket, identityOf(socket)));
  });
  return identities;
}

export function identityOf(socket: TLSSocket): ClientIdentity {
  const names = Object.entries(socket.getPeerCertificate()?.subject ?? {}).map(([name, value]) => `${name}=${value}`);
  return { client: addressOf(socket), subject: shortened(names.join(', ')) };
}

function addressOf(socket: TLSSocket): string {
  return socket.remoteAddress ?? 'unknown';
}

function shortened(text: string): string {
  return text.length > MAX_LOGGED_CHARACTERS ? `${text.slice(0, MAX_LOGGED_CHARACTERS)}...` : text;
}
