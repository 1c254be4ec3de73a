/**
 * The first frames of a channel's connection. Each side sends a nonce. Then the caller proves a secret, by an HMAC of
 * both nonces, and only then the member proves the same one.
 */

import { createHmac } from 'node:crypto';
import { includesProof, newChallenge } from '../peers/secret-proof.js';

type Side = 'caller' | 'member';
export type HandshakeProgress = 'pending' | 'proven' | 'other-secret' | 'invalid';

/** Tells the caller why it is refused. */
const NO_PROOF = new Uint8Array(0);

export class Handshake {
  readonly #side: Side;
  /** A caller has exactly one. */
  readonly #secrets: readonly Uint8Array[];
  readonly #send: (frame: Uint8Array) => void;
  readonly #nonce = newChallenge();
  #otherNonce: Uint8Array | null = null;

  constructor(side: Side, secrets: readonly Uint8Array[], send: (frame: Uint8Array) => void) {
    this.#side = side;
    this.#secrets = secrets;
    this.#send = send;
  }

  get hasNonces(): boolean {
    return this.#otherNonce !== null;
  }

  begin(): void {
    this.#send(this.#nonce);
  }

  receive(frame: Uint8Array): HandshakeProgress {
    return this.#otherNonce === null ? this.#onNonce(frame) : this.#onProof(frame, this.#otherNonce);
  }

  #onNonce(otherNonce: Uint8Array): HandshakeProgress {
    if (otherNonce.length !== this.#nonce.length) return 'invalid';
    this.#otherNonce = otherNonce;
    if (this.#side === 'caller') this.#prove(this.#secrets[0], otherNonce);
    return 'pending';
  }

  #onProof(proof: Uint8Array, otherNonce: Uint8Array): HandshakeProgress {
    const other = this.#side === 'caller' ? 'member' : 'caller';
    const shared = this.#secrets.find((secret) => includesProof([proof], sign(secret, other, this.#nonce, otherNonce)));
    if (this.#side === 'member') this.#prove(shared, otherNonce);
    return shared === undefined ? 'other-secret' : 'proven';
  }

  #prove(secret: Uint8Array | undefined, otherNonce: Uint8Array): void {
    this.#send(secret === undefined ? NO_PROOF : sign(secret, this.#side, otherNonce, this.#nonce));
  }
}

function sign(secret: Uint8Array, prover: Side, challenge: Uint8Array, nonce: Uint8Array): Buffer {
  return createHmac('sha256', secret).update(`understudy channel ${prover}`).update(challenge).update(nonce).digest();
}
