/**
 * How a standby proves that it has the cluster's secret without sending it: the leader chooses a challenge for each
 * connection, and the standby answers with an HMAC. A proof is of no use on another connection or for another machine.
 */
import { createHmac, randomBytes, timingSafeEqual } from 'node:crypto';
import type { StandbyReport } from '@understudy/protocol';

const CHALLENGE_BYTES = 32;

type Subject = Pick<StandbyReport, 'clusterId' | 'registration' | 'peerUrls'>;

export function newChallenge(): Uint8Array {
  return randomBytes(CHALLENGE_BYTES);
}

export function proofOf(secret: Uint8Array, challenge: Uint8Array, subject: Subject): Uint8Array {
  const { clusterId, registration, peerUrls } = subject;
  const signed = ['understudy standby', Buffer.from(challenge).toString('hex'), clusterId, registration, peerUrls];
  return createHmac('sha256', secret).update(JSON.stringify(signed)).digest();
}

export function isProof(proof: Uint8Array, secret: Uint8Array, challenge: Uint8Array, subject: Subject): boolean {
  const expected = proofOf(secret, challenge, subject);
  return proof.length === expected.length && timingSafeEqual(proof, expected);
}
