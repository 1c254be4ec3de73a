/** The grant of a token to an authenticated user, as encoded in the log: with the hash of the token, never the token. */
import { readVersioned, withVersion } from '@understudy/store/internal';

export interface TokenGrant {
  readonly user: string;
  /** The auth revision at which the password was checked. */
  readonly revision: number;
  /** SHA-256 of the token, hexadecimal. */
  readonly hash: string;
}

const GRANT_VERSION = 1;

export function encodeTokenGrant(grant: TokenGrant): Uint8Array {
  return withVersion(GRANT_VERSION, grant);
}

export function decodeTokenGrant(bytes: Uint8Array): TokenGrant {
  return readVersioned(bytes, GRANT_VERSION, 'grant of a token') as TokenGrant;
}
