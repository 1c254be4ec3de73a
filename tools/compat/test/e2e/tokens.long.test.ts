// JSON Web Tokens of another issuer get the same verdicts from etcd 3.7 and from this server.
import { generateKeyPairSync, sign } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { lacks } from '@understudy/testbed';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type SideBySide, startSideBySide } from '../../src/side-by-side.js';

/** The first run builds etcd. */
const START_MS = 1_800_000;
const NOW = Math.floor(Date.now() / 1000);
const HOUR = 3600;
/** Of users and roles, when root is set up. */
const REVISION = 4;
const OLD = 'etcdserver: revision of auth store is old';
const [SERVED, INVALID] = ['served', 'etcdserver: invalid auth token'];
const newKeys = () => generateKeyPairSync('ec', { namedCurve: 'P-256' });
const keys = newKeys();

function tokenOf(claims: object, header: object = {}, key = keys.privateKey): string {
  const parts = [
    { alg: 'ES256', typ: 'JWT', ...header },
    { username: 'root', revision: REVISION, ...claims },
  ];
  const body = parts.map((part) => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.');
  return `${body}.${sign('sha256', Buffer.from(body), { key, dsaEncoding: 'ieee-p1363' }).toString('base64url')}`;
}

/** `ours` is given if this server differs on purpose; docs/reference/compatibility.md has the reason. */
const TABLE: readonly (readonly [what: string, token: string, etcd: string, ours?: string])[] = [
  ['with an end', tokenOf({ exp: NOW + 9 * HOUR }), SERVED],
  ['without an end', tokenOf({}), SERVED],
  ['after the word Bearer', `Bearer ${tokenOf({})}`, SERVED],
  ['that has ended', tokenOf({ exp: NOW - 1 }), INVALID],
  ['with a fraction in its end', tokenOf({ exp: NOW + 9 * HOUR + 0.5 }), SERVED],
  ['with text as its end', tokenOf({ exp: String(NOW + 9 * HOUR) }), INVALID],
  ['with null as its end', tokenOf({ exp: null }), INVALID],
  ['with 0 as its end', tokenOf({ exp: 0 }), SERVED],
  ['that has begun', tokenOf({ nbf: NOW - HOUR }), SERVED],
  ['that has not begun', tokenOf({ nbf: NOW + 9 * HOUR }), INVALID],
  ['with text as its beginning', tokenOf({ nbf: 'now' }), INVALID],
  ['that is issued in the future', tokenOf({ iat: NOW + 9 * HOUR }), SERVED],
  ['with an issuer and an audience', tokenOf({ iss: 'them', aud: ['others'], sub: 7 }), SERVED],
  ['with a key id and without a type', tokenOf({}, { kid: 'one', typ: undefined }), SERVED],
  ['with a critical header', tokenOf({}, { crit: ['x'], x: 1 }), SERVED, INVALID],
  ['of another key', tokenOf({}, {}, newKeys().privateKey), INVALID],
  ['of another algorithm', tokenOf({}, { alg: 'ES384' }), INVALID],
  ['without a signature', tokenOf({}, { alg: 'none' }).replace(/[^.]+$/, ''), INVALID],
  ['without a user', tokenOf({ username: undefined, sub: 'root' }), INVALID],
  ['of an unknown user', tokenOf({ username: 'nobody' }), 'etcdserver: permission denied'],
  ['with an empty user', tokenOf({ username: '' }), 'etcdserver: permission denied'],
  ['without a revision', tokenOf({ revision: undefined }), INVALID],
  ['with text as its revision', tokenOf({ revision: String(REVISION) }), INVALID],
  ['with a fraction as its revision', tokenOf({ revision: REVISION + 0.5 }), SERVED],
  ['with an old revision', tokenOf({ revision: REVISION - 1 }), OLD],
  ['with the revision 0', tokenOf({ revision: 0 }), 'etcdserver: user name is empty'],
];

/** `served`, or the text of the error. */
async function post(url: string, path: string, body: object, token = ''): Promise<string> {
  const headers = token === '' ? {} : { authorization: token };
  const answer = await fetch(`${url}/v3/${path}`, { method: 'POST', headers, body: JSON.stringify(body) });
  return ((await answer.json()) as { message?: string }).message ?? SERVED;
}

describe.skipIf(lacks('go'))('a server that has only the public key', () => {
  let directory: string;
  let servers: SideBySide | undefined;

  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), 'tokens-'));
    const keyFile = join(directory, 'public.pem');
    writeFileSync(keyFile, keys.publicKey.export({ type: 'spki', format: 'pem' }));
    servers = await startSideBySide([`--auth-token=jwt,pub-key=${keyFile},sign-method=ES256`]);
    const enabled = await servers.ask(async ({ client }) => {
      await post(client, 'auth/user/add', { name: 'root', password: 'x' });
      await post(client, 'auth/role/add', { name: 'root' });
      await post(client, 'auth/user/grant', { user: 'root', role: 'root' });
      return post(client, 'auth/enable', {});
    });
    expect(enabled).toEqual({ etcd: SERVED, ours: SERVED });
  }, START_MS);
  afterAll(async () => {
    await servers?.stop();
    rmSync(directory, { recursive: true });
  });

  for (const [what, token, etcd, ours = etcd] of TABLE) {
    it.for(['kv/put', 'kv/range'])(`judges a token ${what}, at %s`, async (path) => {
      expect(await servers?.ask(({ client }) => post(client, path, { key: 'YQ==' }, token))).toEqual({ etcd, ours });
    });
  }

  it.for([REVISION + 1, 2 ** 63])(
    'takes the later revision %d for reads too, which etcd does not',
    async (revision) => {
      const ask = (path: string) =>
        servers?.ask(({ client }) => post(client, path, { key: 'YQ==' }, tokenOf({ revision })));
      expect(await ask('kv/put')).toEqual({ etcd: SERVED, ours: SERVED });
      expect(await ask('kv/range')).toEqual({ etcd: OLD, ours: SERVED });
    },
  );
});
