/**
 * Proves the shared secret on one connection. Each side sends a random challenge, and signs its handshake messages
 * together with both challenges and its role. So a message cannot be replayed, sent back, or changed to name another
 * member.
 */
import { createHmac, randomBytes, timingSafeEqual } from 'node:crypto';
import { HANDSHAKE_FORMAT, MessageKind } from './protocol.js';

export type HandshakeRole = 'dialler' | 'responder';

const CHALLENGE_HEADER = Buffer.from([HANDSHAKE_FORMAT, MessageKind.challenge]);
const NONCE_BYTES = 32;
const SIGNATURE_BYTES = 32;

export function newChallenge(): Buffer {
  return Buffer.concat([CHALLENGE_HEADER, randomBytes(NONCE_BYTES)]);
}

export function isChallenge(message: Buffer): boolean {
  return message.subarray(0, -NONCE_BYTES).equals(CHALLENGE_HEADER);
}

export class HandshakeSigner {
  readonly #ownKey: Buffer;
  readonly #peerKey: Buffer;

  constructor(secret: Uint8Array, role: HandshakeRole, ownChallenge: Buffer, peerChallenge: Buffer) {
    this.#ownKey = keyOf(secret, role, ownChallenge, peerChallenge);
    this.#peerKey = keyOf(secret, role === 'dialler' ? 'responder' : 'dialler', peerChallenge, ownChallenge);
  }

  sign(message: Buffer): Buffer {
    return Buffer.concat([message, hmac(this.#ownKey, message)]);
  }

  /** The message without its signature; null unless the peer has signed it for this connection. */
  verify(signed: Buffer): Buffer | null {
    if (signed.length < SIGNATURE_BYTES) return null;
    const message = signed.subarray(0, -SIGNATURE_BYTES);
    return timingSafeEqual(signed.subarray(-SIGNATURE_BYTES), hmac(this.#peerKey, message)) ? message : null;
  }
}

function keyOf(secret: Uint8Array, sender: HandshakeRole, ofSender: Buffer, ofReceiver: Buffer): Buffer {
  return hmac(secret, Buffer.concat([Buffer.from(`understudy peer ${sender}`), ofSender, ofReceiver]));
}

function hmac(key: Uint8Array, message: Buffer): Buffer {
  return createHmac('sha256', key).update(message).digest();
}
