/**
 * The simple tokens that are valid on this member. Every member receives the hash of each token through the log, and
 * deletes it some time after its last use there. Nothing is stored on disk: after a restart clients log in again, which
 * they do by themselves. A token becomes invalid when the user's password changes, when the user is deleted, and when
 * authentication is disabled.
 */
import { createHash, randomBytes } from 'node:crypto';
import type { AuthState } from '@understudy/mvcc';
import type { TokenGrant } from '@understudy/state-machine';

const TOKEN_BYTES = 18;
/** Only a client that logs in this often reaches the limit; the least recently used tokens are dropped. */
const MAX_TOKENS = 100_000;

interface KnownToken {
  readonly user: string;
  readonly revision: number;
  expiresAtMs: number;
}

export class SimpleTokens {
  readonly #ttlMs: number;
  /** The tokens by hash, least recently used first. */
  readonly #known = new Map<string, KnownToken>();

  constructor(ttlMs: number) {
    this.#ttlMs = ttlMs;
  }

  get size(): number {
    return this.#known.size;
  }

  granted({ hash, user, revision }: TokenGrant, nowMs: number): void {
    for (const [old, { expiresAtMs }] of this.#known) {
      if (expiresAtMs > nowMs && this.#known.size < MAX_TOKENS) break;
      this.#known.delete(old);
    }
    this.#known.set(hash, { user, revision, expiresAtMs: nowMs + this.#ttlMs });
  }

  /** The user of the token; null if the token is unknown or no longer valid. Counts as a use. */
  userOf(token: string, auth: AuthState, nowMs: number): string | null {
    const hash = hashOfToken(token);
    const known = this.#known.get(hash);
    if (known === undefined) return null;
    this.#known.delete(hash);
    if (known.expiresAtMs <= nowMs || !auth.stillProven(known.user, known.revision)) return null;
    known.expiresAtMs = nowMs + this.#ttlMs;
    this.#known.set(hash, known);
    return known.user;
  }
}

/** The secret part of a new token. */
export function newSecret(): string {
  return randomBytes(TOKEN_BYTES).toString('base64url');
}

/** Builds a token. It includes its log index, so that a lagging member can tell a new token from an invalid one. */
export function tokenOf(secret: string, index: number): string {
  return `${secret}.${index}`;
}

export function hashOfToken(token: string): string {
  const [secret = ''] = token.split('.');
  return createHash('sha256').update(secret).digest('hex');
}
