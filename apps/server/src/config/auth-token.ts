/** `--auth-token`, with etcd's syntax: the kind of token that a client gets for its password. */

import { ConfigError } from '@understudy/data-dir';
import { readSecretFile } from '@understudy/text-files';
import { parseDurationMs } from './duration.js';

export const JWT_METHODS = [
  'HS256',
  'HS384',
  'HS512',
  'RS256',
  'RS384',
  'RS512',
  'PS256',
  'PS384',
  'PS512',
  'ES256',
  'ES384',
  'ES512',
  'EdDSA',
] as const;
export type JwtMethod = (typeof JWT_METHODS)[number];

export interface JwtConfig {
  readonly method: string;
  readonly publicKey: Buffer | null;
  readonly privateKey: Buffer | null;
  readonly ttlMs: number;
}

const MAX_KEY_FILE_BYTES = 16 * 1024 * 1024;
const JWT_OPTIONS = ['sign-method', 'pub-key', 'priv-key', 'ttl'];

/** Null for simple tokens. As in etcd, an unknown option only gets a warning. */
export function parseAuthToken(text: string, warn?: (text: string) => void): JwtConfig | null {
  const [kind, ...parts] = text.split(',');
  if (kind !== 'simple' && kind !== 'jwt')
    throw ConfigError.forFlag('auth-token', `"${kind}" is not one of simple, jwt`);
  const given = new Map(parts.map((part) => splitOnce(part)));
  for (const name of given.keys()) {
    if (kind === 'simple') warn?.(`--auth-token: "${name}", since simple tokens have no options`);
    else if (!JWT_OPTIONS.includes(name)) warn?.(`--auth-token: "${name}" is not one of ${JWT_OPTIONS.join(', ')}`);
  }
  if (kind === 'simple') return null;
  const method = given.get('sign-method') ?? '';
  if (!(JWT_METHODS as readonly string[]).includes(method)) {
    throw ConfigError.forFlag('auth-token', `sign-method "${method}" is not one of ${JWT_METHODS.join(', ')}`);
  }
  const ttl = given.get('ttl') || '5m';
  const ttlMs = parseDurationMs(ttl, 1000);
  if (ttlMs === null || ttlMs < 1000)
    throw ConfigError.forFlag('auth-token', `ttl "${ttl}" is not a duration of at least 1s`);
  return { method, publicKey: key(given, 'pub-key'), privateKey: key(given, 'priv-key'), ttlMs };
}

function splitOnce(part: string): [string, string] {
  const at = part.indexOf('=');
  return at === -1 ? [part, ''] : [part.slice(0, at), part.slice(at + 1)];
}

function key(given: ReadonlyMap<string, string>, name: string): Buffer | null {
  const path = given.get(name);
  if (path === undefined || path === '') return null;
  try {
    const { bytes, text } = readSecretFile(path, MAX_KEY_FILE_BYTES);
    // An HMAC secret is the exact bytes, as in etcd and in whatever else signs or verifies the tokens.
    return text === null || given.get('sign-method')?.startsWith('HS') ? bytes : Buffer.from(text);
  } catch (error) {
    throw ConfigError.forFlag('auth-token', `${name} cannot be read: ${(error as Error).message}`);
  }
}
