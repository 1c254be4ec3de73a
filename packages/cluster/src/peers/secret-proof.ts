/**
 * How a standby proves that it has the cluster's secret without sending it: the leader chooses a challenge for each
 * connection, and the standby answers with an HMAC. A proof is of no use on another connection or for another machine.
 */
import { createHmac, randomBytes, timingSafeEqual } from 'node:crypto';
import type { StandbyReport } from '../records/standby-messages.js';

export const MAX_LISTED_SECRETS = 8;
const CHALLENGE_BYTES = 32;
const PROOF_BYTES = 32;

type Subject = Pick<StandbyReport, 'clusterId' | 'registration' | 'peerUrls'>;

export function newChallenge(): Uint8Array {
  return randomBytes(CHALLENGE_BYTES);
}

export function proofOf(secret: Uint8Array, challenge: Uint8Array, subject: Subject): Uint8Array {
  const { clusterId, registration, peerUrls } = subject;
  const signed = ['understudy standby', Buffer.from(challenge).toString('hex'), clusterId, registration, peerUrls];
  return createHmac('sha256', secret).update(JSON.stringify(signed)).digest();
}

/** Whether any of the proofs was made with any of the secrets. */
export function provesAny(
  proofs: readonly Uint8Array[],
  secrets: readonly Uint8Array[],
  challenge: Uint8Array,
  subject: Subject,
): boolean {
  return secrets.some((secret) => includesProof(proofs, proofOf(secret, challenge, subject)));
}

export function includesProof(proofs: readonly Uint8Array[], expected: Uint8Array): boolean {
  return proofs.some((proof) => proof.length === expected.length && timingSafeEqual(proof, expected));
}

/** Splits concatenated proofs, and ignores more than a file can have secrets. */
export function splitProofs(bytes: Uint8Array = new Uint8Array(0)): Uint8Array[] {
  const length = Math.min(Math.floor(bytes.length / PROOF_BYTES), MAX_LISTED_SECRETS + 1);
  return Array.from({ length }, (_, at) => bytes.subarray(at * PROOF_BYTES, (at + 1) * PROOF_BYTES));
}
