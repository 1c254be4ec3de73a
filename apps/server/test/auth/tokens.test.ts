import { createHmac, generateKeyPairSync } from 'node:crypto';
import type { AuthState } from '@understudy/mvcc';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { Jwt } from '../../src/auth/jwt.js';
import { type HashCost, hashCost, PasswordHash } from '../../src/auth/password-hash.js';
import { hashOfToken, newSecret, SimpleTokens, tokenOf } from '../../src/auth/simple-tokens.js';
import { JWT_METHODS, parseAuthToken } from '../../src/config/auth-token.js';

const CHEAP = { N: 2 ** 10, r: 8, p: 1 };
/** Making one takes long. */
const RSA = [generateKeyPairSync('rsa', { modulusLength: 2048 }), generateKeyPairSync('rsa', { modulusLength: 2048 })];

function pems(method: string, other = false): { publicKey: Buffer; privateKey: Buffer } {
  if (method.startsWith('HS')) return { publicKey: Buffer.from('secret'), privateKey: Buffer.from('secret') };
  const curve = { ES256: 'prime256v1', ES384: 'secp384r1', ES512: 'secp521r1' }[method];
  const pair =
    method === 'EdDSA'
      ? generateKeyPairSync('ed25519')
      : curve === undefined
        ? (RSA[other ? 1 : 0] as (typeof RSA)[number])
        : generateKeyPairSync('ec', { namedCurve: curve });
  return {
    publicKey: Buffer.from(pair.publicKey.export({ type: 'spki', format: 'pem' })),
    privateKey: Buffer.from(pair.privateKey.export({ type: 'pkcs8', format: 'pem' })),
  };
}

const claims = { username: 'u', revision: 7 };
const now = 1_000_000;
const part = (value: object): string => Buffer.from(JSON.stringify(value)).toString('base64url');

describe('a JSON Web Token', () => {
  beforeEach(() => void vi.useFakeTimers({ toFake: ['Date'], now }));
  afterEach(() => void vi.useRealTimers());

  it.each(JWT_METHODS)('of %s returns the signed claims, until it expires', (method) => {
    const jwt = new Jwt({ method, ...pems(method) }, 5000);
    const token = jwt.sign(claims);
    expect(jwt.verify(token)).toEqual(claims);
    vi.setSystemTime(now + 4999);
    expect(jwt.verify(token)).toEqual(claims);
    vi.setSystemTime(now + 5000);
    expect(jwt.verify(token)).toBeNull();
  });

  it.each([
    ['without an end', {}, 7],
    ['with 0 as its end', { exp: 0 }, 7],
    ['that has begun', { nbf: 1000 }, 7],
    ['with claims that mean nothing here', { iss: 'them', aud: ['others'], iat: 9e9 }, 7],
    ['with a revision beyond what a double holds', { revision: 1e19 }, Number.MAX_SAFE_INTEGER],
    ['with a fraction as its revision', { revision: 7.5 }, 7],
    ['that has not begun', { nbf: 1001 }, undefined],
    ['with text as its end', { exp: '9999999999' }, undefined],
    ['with text as its revision', { revision: '7' }, undefined],
    ['with a negative revision', { revision: -1 }, undefined],
    ['without a user', { username: undefined, sub: 'u' }, undefined],
  ])('of another issuer %s is judged by its claims', (_, more, revision) => {
    const body = `${part({ alg: 'HS256', kid: 'one' })}.${part({ ...claims, ...more })}`;
    const token = `${body}.${createHmac('sha256', 'secret').update(body).digest('base64url')}`;
    expect(new Jwt({ method: 'HS256', ...pems('HS256') }, 5000).verify(token)?.revision).toBe(revision);
  });

  it('may have any bytes as its secret, also those of a key file', () => {
    const jwt = new Jwt({ ...pems('ES256'), method: 'HS256' }, 5000);
    expect(jwt.verify(jwt.sign(claims))).toEqual(claims);
  });

  it('is refused if anything in it was altered, or if another key has signed it', () => {
    const jwt = new Jwt({ method: 'RS256', ...pems('RS256') }, 5000);
    const [header, payload, signature] = jwt.sign(claims).split('.') as [string, string, string];
    const root = part({ exp: 9e9, revision: 7, username: 'root' });
    for (const token of [
      `${header}.${root}.${signature}`,
      `${part({ alg: 'RS256', typ: 'JWT', more: 1 })}.${payload}.${signature}`,
      `${header}.${payload}.${signature.slice(0, -4)}AAAA`,
      `${header}.${payload}.`,
      `${header}.${payload}`,
      `${header}.${payload}.${signature}.`,
      new Jwt({ method: 'RS256', ...pems('RS256', true) }, 5000).sign(claims),
      '',
      '..',
      'x.y.z',
    ]) {
      expect([token, jwt.verify(token)]).toEqual([token, null]);
    }
  });

  it('must have the configured algorithm, whatever its header says', () => {
    const { publicKey, privateKey } = pems('RS256');
    const jwt = new Jwt({ method: 'RS256', publicKey, privateKey }, 5000);
    const payload = part({ exp: 9e9, ...claims });
    const none = `${part({ alg: 'none' })}.${payload}.`;
    const body = `${part({ alg: 'HS256' })}.${payload}`;
    const confused = `${body}.${createHmac('sha256', publicKey).update(body).digest('base64url')}`;
    expect([jwt.verify(none), jwt.verify(confused)]).toEqual([null, null]);
  });

  it('is verified by a member that has the public key alone, and signed by none such', () => {
    const { publicKey, privateKey } = pems('ES256');
    const shown = new Jwt({ method: 'ES256', publicKey, privateKey: null }, 5000);
    const token = new Jwt({ method: 'ES256', publicKey, privateKey }, 5000).sign(claims);
    expect([shown.canSign, shown.verify(token)]).toEqual([false, claims]);
  });

  it.each([
    ['a key of another type', { method: 'ES256', ...pems('RS256') }, 'needs a key of type ec'],
    ['another curve', { method: 'ES384', ...pems('ES256') }, 'needs a key on secp384r1'],
    [
      'keys of two pairs',
      { ...pems('RS256'), method: 'RS256', publicKey: pems('RS256', true).publicKey },
      'do not belong',
    ],
    ['no key', { method: 'RS256', publicKey: null, privateKey: null }, 'needs pub-key'],
    ['a file that is no key', { ...pems('HS256'), method: 'RS256' }, 'priv-key is not a key in PEM'],
    ['no secret', { method: 'HS256', publicKey: null, privateKey: null }, 'needs a secret'],
    ['an unknown method', { method: 'none', publicKey: null, privateKey: null }, 'is not one of'],
  ])('is not configured with %s', (_, keys, message) => {
    expect(() => new Jwt(keys, 5000)).toThrow(message);
  });

  it.each([
    ['bcrypt', 'is not one of simple, jwt'],
    ['jwt', 'sign-method "" is not one of'],
    ['jwt,sign-method=none', 'sign-method "none"'],
    ['jwt,sign-method=RS256,pub-key=/nowhere/x.pem', 'pub-key cannot be read'],
    ['jwt,sign-method=RS256,ttl=soon', 'ttl "soon"'],
  ])('is not configured by %s', (text, message) => {
    expect(() => parseAuthToken(text)).toThrow(message);
  });
});

describe('simple tokens', () => {
  const auth = { stillProven: (_user: string, revision: number) => revision >= 5 } as unknown as AuthState;
  const grant = (secret: string, revision = 5) => ({ user: 'u', revision, hash: hashOfToken(secret) });

  it('live as long as they are used, and no longer', () => {
    const tokens = new SimpleTokens(1000);
    const secret = newSecret();
    tokens.granted(grant(secret), 0);
    const token = tokenOf(secret, 12);
    for (const at of [900, 1800, 2700]) expect(tokens.userOf(token, auth, at)).toBe('u');
    expect(tokens.userOf(token, auth, 3700)).toBeNull();
    expect(tokens.userOf(token, auth, 3700)).toBeNull();
    expect(tokens.size).toBe(0);
  });

  it('are dropped when they are no longer valid, and expired ones when new ones come', () => {
    const tokens = new SimpleTokens(1000);
    tokens.granted(grant('old', 4), 0);
    expect(tokens.userOf('old.1', auth, 1)).toBeNull();
    for (let i = 0; i < 10; i++) tokens.granted(grant(`s${i}`), 0);
    tokens.granted(grant('late'), 1000);
    expect([tokens.size, tokens.userOf('late.1', auth, 1001)]).toEqual([1, 'u']);
  });
});

describe('passwords', () => {
  it('match their own hash, and none matches without a hash', async () => {
    const passwords = new PasswordHash(CHEAP);
    const [hash, same] = await Promise.all([passwords.of('secret'), passwords.of('secret')]);
    expect(hash).not.toBe(same);
    expect(hash).not.toContain('secret');
    expect(await passwords.matches('secret', hash)).toBe(true);
    expect(await passwords.matches('Secret', hash)).toBe(false);
    expect(await passwords.matches('', undefined)).toBe(false);
    expect(await passwords.matches('secret', '')).toBe(false);
  });

  it.each([
    'scrypt$32768$8$1$MDEyMzQ1Njc4OWFiY2RlZg==$Nui/98EKsTl3DyaSIPz3SvARe0YqUtfUVkX8cfjqvTY=',
    'scrypt$16384$8$5$MDEyMzQ1Njc4OWFiY2RlZg==$xvrTWnH9T4xvgBx60grtAbRtr+Go5GS9qYITjE1Gpk0=',
  ])('match a hash that was made at another cost: %s', async (stored) => {
    const passwords = new PasswordHash(CHEAP);
    expect([await passwords.matches('secret', stored), await passwords.matches('Secret', stored)]).toEqual([
      true,
      false,
    ]);
  });

  it('that were right need no further hash, until another one is set', async () => {
    const passwords = new PasswordHash(hashCost(10));
    const [hash, next] = await Promise.all([passwords.of('secret'), passwords.of('other')]);
    expect(await passwords.matches('secret', hash)).toBe(true);
    // Whoever needs a hash now has to wait behind these.
    const busy = [passwords.of('x'), passwords.of('y')].map((hashed) => hashed.then(() => 'waited'));
    expect(await Promise.race([...busy, passwords.matches('secret', hash)])).toBe(true);
    expect(await passwords.matches('secret', next)).toBe(false);
  });

  it('wait for their turn, and only for as long as their callers do', async () => {
    const passwords = new PasswordHash(CHEAP);
    const gone = new AbortController();
    const asked = Array.from({ length: 500 }, (_, number) =>
      passwords.of('x', number % 2 === 0 ? undefined : gone.signal),
    );
    gone.abort();
    const refused = (await Promise.allSettled(asked)).filter(({ status }) => status === 'rejected');
    // The first two had their turn at once.
    expect(refused).toHaveLength(249);
    expect(refused[0]).toMatchObject({ reason: { message: 'etcdserver: too many requests' } });
    await passwords.of('later');
  });

  it('take twice as long with each step of their cost, in the same memory', () => {
    const work = ({ N, r, p }: HashCost): number => N * r * p;
    for (let cost = 5; cost <= 20; cost++) expect(work(hashCost(cost))).toBe(2 * work(hashCost(cost - 1)));
    expect(hashCost(20)).toMatchObject({ N: hashCost(10).N });
  });
});

it("one user's wrong passwords do not delay the login of another", async () => {
  const passwords = new PasswordHash(CHEAP);
  const hash = await passwords.of('right');
  let refused = 0;
  const storm = Array.from({ length: 100 }, (_, at) =>
    passwords.matches(`${at}`, hash, undefined, 'app').then(() => refused++),
  );
  expect(await passwords.matches('right', hash, undefined, 'late')).toBe(true);
  expect(refused).toBeLessThan(80);
  await Promise.all(storm);
});
