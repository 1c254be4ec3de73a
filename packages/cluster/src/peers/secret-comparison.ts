/**
 * How a machine without data finds out whether another one shares a cluster secret with it, in one header of a request
 * and of its answer. The caller sends a nonce with its proofs first, so that a stranger gets no HMAC to try guesses on.
 */
import { createHmac } from 'node:crypto';
import { includesProof, newChallenge, splitProofs } from './secret-proof.js';

export const SECRET_HEADER = 'understudy-secret';

const NO_SECRET = 'none';
const NO_MATCH = 'other';

export interface SecretQuestion {
  readonly header: string;
  /** A caller with a verified certificate gets no answer, which is no mismatch. */
  isMismatch(answer: string | undefined): boolean;
}

export function askForSecret(secrets: readonly Uint8Array[]): SecretQuestion {
  const nonce = secrets.length === 0 ? '' : Buffer.from(newChallenge()).toString('hex');
  return {
    header: `${nonce}.${secrets.map((secret) => sign(secret, 'question', nonce).toString('hex')).join('')}`,
    isMismatch: (answer) => {
      if (answer === undefined) return false;
      if (secrets.length === 0) return answer !== NO_SECRET;
      const proofs = [Buffer.from(answer, 'hex')];
      return !secrets.some((secret) => includesProof(proofs, sign(secret, 'answer', nonce)));
    },
  };
}

export function answerForSecret(secrets: readonly Uint8Array[], question: string): string {
  if (secrets.length === 0) return NO_SECRET;
  const [nonce = '', hex = ''] = question.split('.');
  const proofs = splitProofs(Buffer.from(hex, 'hex'));
  const shared = secrets.find((secret) => includesProof(proofs, sign(secret, 'question', nonce)));
  return shared === undefined ? NO_MATCH : sign(shared, 'answer', nonce).toString('hex');
}

function sign(secret: Uint8Array, role: 'question' | 'answer', nonce: string): Buffer {
  return createHmac('sha256', secret)
    .update(JSON.stringify(['understudy bootstrap', role, nonce]))
    .digest();
}
