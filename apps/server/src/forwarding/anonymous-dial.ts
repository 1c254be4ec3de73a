/** How a standby dials the members for a caller whom it has not verified. */
import { createSecureContext, type SecureContext, TLSSocket } from 'node:tls';
import type { DialTls, TlsCertificates } from '@understudy/rpc-server';

const NEEDS_CERTIFICATE =
  'the cluster requires a client certificate, and this standby verifies none on this port; connect to a voter, or give the standby --trusted-ca-file and https client URLs';

export class AnonymousDial {
  /** Verifies the member as usual, and presents no certificate. */
  readonly tls: DialTls;
  /** What callers are told, if the last member that was reached has asked for a certificate. */
  refusal: string | null = null;

  constructor(certificates: TlsCertificates) {
    const options = (): DialTls => ({ ...certificates.dial, cert: '', key: '' });
    // Making a context takes longer than a handshake, so one is kept until the files change.
    const contexts = new WeakMap<SecureContext, SecureContext>();
    const get = (): SecureContext => {
      const context = contexts.get(certificates.dialContext) ?? createSecureContext(options());
      contexts.set(certificates.dialContext, context);
      return context;
    };
    this.tls = Object.defineProperty(options(), 'secureContext', { enumerable: true, get });
  }

  track(connection: object): void {
    if (!(connection instanceof TLSSocket)) return;
    connection.once('secureConnect', () => {
      this.refusal = null;
    });
    connection.once('error', ({ code }: NodeJS.ErrnoException) => {
      if (code === 'ERR_SSL_TLSV13_ALERT_CERTIFICATE_REQUIRED') this.refusal = NEEDS_CERTIFICATE;
    });
  }
}
