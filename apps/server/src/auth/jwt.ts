/**
 * JSON Web Tokens (RFC 7519), validated as in etcd. A token needs the signature of the one configured algorithm and
 * key, and the claims `username` and `revision`. `exp` and `nbf` count if it has them. No other claim is checked, so
 * whoever has the private key can issue tokens.
 */
import { createSigner, createVerifier } from 'fast-jwt';
import type { JwtMethod } from '../config/auth-token.js';
import { checkedKeys, type JwtKeys } from './jwt-keys.js';

export interface JwtClaims {
  readonly username: string;
  /** The revision of users and roles. */
  readonly revision: number;
}

export class Jwt {
  readonly #ttlMs: number;
  /** Throws unless the signature is good and the token has begun. */
  readonly #claimsOf: (token: string) => Record<string, unknown>;
  /** Null: this member only verifies. */
  readonly #sign: ((claims: Record<string, unknown>) => string) | null;

  /** Throws an Error that describes the fault of the keys. */
  constructor(keys: JwtKeys, ttlMs: number) {
    const { verifying, signing } = checkedKeys(keys);
    const algorithm = keys.method as JwtMethod;
    this.#ttlMs = ttlMs;
    this.#claimsOf = createVerifier({ key: verifying, algorithms: [algorithm], ignoreExpiration: true });
    this.#sign = signing === null ? null : createSigner({ key: signing, algorithm, noTimestamp: true });
  }

  get canSign(): boolean {
    return this.#sign !== null;
  }

  sign({ username, revision }: JwtClaims): string {
    if (this.#sign === null) throw new Error('there is no private key to sign with');
    return this.#sign({ exp: Math.floor((Date.now() + this.#ttlMs) / 1000), revision, username });
  }

  /** Null if the token is not one of this cluster, was altered, has expired or is not valid yet. */
  verify(token: string): JwtClaims | null {
    let claims: Record<string, unknown>;
    try {
      claims = this.#claimsOf(token);
    } catch {
      return null;
    }
    // For etcd an `exp` of 0 is none, which issuers in Go write for a field that is not set.
    const { username, revision, exp = 0 } = claims;
    if (typeof exp !== 'number' || (exp !== 0 && exp * 1000 <= Date.now())) return null;
    if (typeof username !== 'string' || typeof revision !== 'number' || revision < 0) return null;
    // Other issuers do not know the revision, and write a very large one.
    return { username, revision: Math.min(Math.trunc(revision), Number.MAX_SAFE_INTEGER) };
  }
}
