/** Judges the certificate of each client of a TLS server. One that is refused gets an alert, and a line in the log. */
import type { X509Certificate } from 'node:crypto';
import type { EventEmitter } from 'node:events';
import type { PeerCertificate, Server, TLSSocket } from 'node:tls';
import { type CertificateFault, type CertificateRules, certificateFault, chainFault } from './certificate-fault.js';
import type { RefusalLog } from './refusal-log.js';
import { closeWithAlert, trafficSecretIn } from './tls-alert.js';

/** A client chooses the names in its certificate. */
const MAX_LOGGED_CHARACTERS = 300;

/** For a server that asks for certificates. */
export function judgeClients(server: Server, rules: () => CertificateRules, refusals: RefusalLog): void {
  const secrets = new WeakMap<TLSSocket, Buffer>();
  server.prependListener('keylog', (line, socket) => {
    const secret = trafficSecretIn(line);
    if (secret !== null) secrets.set(socket, secret);
  });
  const admits = (socket: TLSSocket): boolean => {
    const secret = secrets.get(socket);
    secrets.delete(socket);
    const now = rules();
    // Null if the connection has closed; an empty object if the client has sent no certificate.
    const certificate: PeerCertificate | null = socket.getPeerCertificate(now.revoked.length > 0);
    if (certificate === null) return false;
    const fault = faultOf(socket, certificate, now);
    if (fault === null) {
      // A renegotiation of TLS 1.2 may bring another certificate, which Node would not judge. Go has none either.
      socket.on('secure', () => socket.destroy());
      return true;
    }
    const refusal = { client: clientOf(socket), subject: subjectOf(certificate), reason: shortened(fault.reason) };
    closeWithAlert(socket, fault.alert, secret);
    refusals.log(refusal, 'refused the certificate of a client');
    return false;
  };
  // A refused connection stays open for a moment, and a listener cannot keep it from the other listeners.
  const { emit } = server as EventEmitter;
  server.emit = (event: string | symbol, ...args: unknown[]): boolean =>
    (event !== 'secureConnection' || admits(args[0] as TLSSocket)) && emit.call(server, event, ...args);
  // Node would close the connection first, without an alert.
  Object.assign(server, { rejectUnauthorized: false });
}

/** Logs the handshakes that end with an error of TLS, such as the client's alert about this server's certificate. */
export function logFailedHandshakes(server: Server, refusals: RefusalLog): void {
  server.prependListener('tlsClientError', ({ reason }: Error & { reason?: string }, socket) => {
    // Without a reason the connection was merely closed, as by a probe.
    if (reason !== undefined) refusals.log({ client: clientOf(socket), reason }, 'a TLS handshake has failed');
  });
}

function faultOf(socket: TLSSocket, certificate: PeerCertificate, rules: CertificateRules): CertificateFault | null {
  // First, since Node calls a resumed session without a certificate authorized.
  if (certificate.raw === undefined) return { alert: 'missing', reason: 'the client has sent none' };
  if (!socket.authorized) return chainFault(String(socket.authorizationError));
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

function clientOf(socket: TLSSocket): string {
  return socket.remoteAddress ?? 'unknown';
}

function subjectOf({ subject }: PeerCertificate): string {
  const parts = Object.entries(subject ?? {}).map(([name, value]) => `${name}=${value}`);
  return shortened(parts.join(', '));
}

function shortened(text: string): string {
  return text.length > MAX_LOGGED_CHARACTERS ? `${text.slice(0, MAX_LOGGED_CHARACTERS)}...` : text;
}
