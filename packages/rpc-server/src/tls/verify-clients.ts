/**
 * Applies allowed names and CRLs to the clients of a TLS server, after Node has verified their chains. A connection is
 * passed on only if every check has succeeded.
 */
import type { X509Certificate } from 'node:crypto';
import type { PeerCertificate, Server, TLSSocket } from 'node:tls';
import { type CertificateRules, certificateFault, chainFault, NO_CERTIFICATE } from './certificate-fault.js';
import { identityOf, logRefusedCertificate } from './handshake-log.js';
import type { RefusalLog } from './refusal-log.js';

/** The server's current connection listeners get only accepted clients. Later ones find a refused socket destroyed. */
export function verifyClients(server: Server, rules: () => CertificateRules, refusals: RefusalLog): void {
  // An HTTP server gets a connection again after each upgrade that it ignores.
  const accepted = new WeakSet<TLSSocket>();
  const listeners = server.rawListeners('secureConnection');
  server.removeAllListeners('secureConnection');
  server.on('secureConnection', (socket) => {
    if (!accepted.has(socket) && !admit(socket, rules(), refusals)) return;
    accepted.add(socket);
    for (const listener of listeners) listener.call(server, socket);
  });
}

/** Destroys the socket of a client that is refused. */
function admit(socket: TLSSocket, rules: CertificateRules, refusals: RefusalLog): boolean {
  let fault: string | null;
  try {
    fault = faultOf(socket, rules);
  } catch (error) {
    fault = `it could not be verified: ${(error as Error).message}`;
  }
  if (fault === null) {
    // A TLS 1.2 renegotiation could bring another certificate. etcd allows none either.
    socket.on('secure', () => socket.destroy());
    return true;
  }
  const identity = identityOf(socket);
  socket.on('error', () => undefined).destroy();
  logRefusedCertificate(refusals, identity, fault);
  return false;
}

function faultOf(socket: TLSSocket, rules: CertificateRules): string | null {
  const certificate: PeerCertificate | null = socket.getPeerCertificate(rules.revoked.length > 0);
  // Node calls a resumed session without a certificate authorized.
  if (certificate?.raw === undefined) return NO_CERTIFICATE;
  if (!socket.authorized) return chainFault(String(socket.authorizationError));
  // A resumed session keeps the result of its first handshake.
  if (socket.isSessionReused() && Date.parse(certificate.valid_to) < Date.now()) return chainFault('CERT_HAS_EXPIRED');
  let sent: readonly Buffer[] | undefined;
  const wasSent = ({ raw }: X509Certificate): boolean => {
    sent ??= sentBy(socket);
    return sent.some((one) => one.equals(raw));
  };
  return certificateFault({ certificate, wasSent }, rules);
}

/** In DER. Only for rare cases: Node answers once for a connection, and never frees the intermediates. */
function sentBy(socket: TLSSocket): Buffer[] {
  const sent: Buffer[] = [];
  for (let next = socket.getPeerX509Certificate(); next !== undefined; next = next.issuerCertificate) {
    sent.push(next.raw);
  }
  return sent;
}
