/**
 * Tells a client why its certificate is refused, by a fatal alert (RFC 8446, section 6). Node lets a certificate be
 * judged only when the handshake has ended, and has no call that sends an alert. At that moment the server's last
 * records are not sent yet, so the alert takes their place: in TLS 1.2 in the clear, in TLS 1.3 as the first record
 * under the server's traffic secret. Nothing may be sent after it.
 */
import { type CipherGCMTypes, createCipheriv, createHmac } from 'node:crypto';
import type { Socket } from 'node:net';
import type { TLSSocket } from 'node:tls';

const DESCRIPTIONS = { bad: 42, revoked: 44, expired: 45, 'unknown-authority': 48, missing: 116 } as const;
export type Alert = keyof typeof DESCRIPTIONS;

/** TLS 1.2 has no alert for a missing certificate. */
const HANDSHAKE_FAILURE = 40;
/** How long the client has to read the alert. */
const LINGER_MS = 1000;
const FATAL = 2;
const ALERT_RECORD = 21;
const ENCRYPTED_RECORD = 23;
const TAG_BYTES = 16;
const NONCE_BYTES = 12;
const SUITES: Readonly<Record<string, { cipher: string; hash: string; keyBytes: number }>> = {
  TLS_AES_128_GCM_SHA256: { cipher: 'aes-128-gcm', hash: 'sha256', keyBytes: 16 },
  TLS_AES_256_GCM_SHA384: { cipher: 'aes-256-gcm', hash: 'sha384', keyBytes: 32 },
  TLS_CHACHA20_POLY1305_SHA256: { cipher: 'chacha20-poly1305', hash: 'sha256', keyBytes: 32 },
};

/** The server's traffic secret, if this line of the event 'keylog' has it. */
export function trafficSecretIn(line: Buffer): Buffer | null {
  const [label, , secret = ''] = line.toString().trim().split(' ');
  return label === 'SERVER_TRAFFIC_SECRET_0' ? Buffer.from(secret, 'hex') : null;
}

/** In the turn in which the handshake ends. The connection is closed whether the alert can be sent or not. */
export function closeWithAlert(socket: TLSSocket, alert: Alert, trafficSecret: Buffer | undefined): void {
  const record = recordOf(socket, alert, trafficSecret);
  const { _parent: connection } = socket as { _parent?: Socket | null };
  if (record === null || !connection) return void socket.destroy();
  // Only this direction ends now. A request that met a closed socket would reset the connection, and hide the alert.
  connection.on('error', () => undefined).end(record);
  const linger = setTimeout(() => socket.destroy(), LINGER_MS);
  socket.on('error', () => socket.destroy());
  socket.on('end', () => socket.destroy());
  socket.on('close', () => clearTimeout(linger));
  socket.resume();
}

function recordOf(socket: TLSSocket, alert: Alert, secret: Buffer | undefined): Buffer | null {
  if (socket.getProtocol() === 'TLSv1.2') {
    const description = alert === 'missing' ? HANDSHAKE_FAILURE : DESCRIPTIONS[alert];
    // In a resumed session the server has begun to encrypt.
    return socket.isSessionReused() ? null : Buffer.from([...headerOf(ALERT_RECORD, 2), FATAL, description]);
  }
  const suite = SUITES[socket.getCipher().standardName];
  if (suite === undefined || secret === undefined) return null;
  const content = Buffer.from([FATAL, DESCRIPTIONS[alert], ALERT_RECORD]);
  const header = headerOf(ENCRYPTED_RECORD, content.length + TAG_BYTES);
  const key = expandLabel(suite.hash, secret, 'key', suite.keyBytes);
  const nonce = expandLabel(suite.hash, secret, 'iv', NONCE_BYTES);
  const cipher = createCipheriv(suite.cipher as CipherGCMTypes, key, nonce, { authTagLength: TAG_BYTES });
  return Buffer.concat([header, cipher.setAAD(header).update(content), cipher.final(), cipher.getAuthTag()]);
}

function headerOf(type: number, length: number): Buffer {
  return Buffer.from([type, 3, 3, 0, length]);
}

/** HKDF-Expand-Label of section 7.1, for no more bytes than the hash has. */
function expandLabel(hash: string, secret: Buffer, name: string, bytes: number): Buffer {
  const label = Buffer.from(`tls13 ${name}`);
  const firstBlock = Buffer.from([0, bytes, label.length, ...label, 0, 1]);
  return createHmac(hash, secret).update(firstBlock).digest().subarray(0, bytes);
}
