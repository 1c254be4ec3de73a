/** How a member issues and keeps tokens. `ways/auth.test.ts` has the permissions. */
import { generateKeyPairSync } from 'node:crypto';
import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { waitUntil } from '@understudy/testbed';
import { afterEach, describe, expect, it } from 'vitest';
import { Api } from '../ways/api.js';
import { DENIED, key, put, usersAt } from '../ways/users.js';
import { Way } from '../ways/way.js';

const way = new Way('leader', false);
const api = new Api(way, 'JSON');
const { must } = api;
const { begin, refusal, tokenOf } = usersAt(api, way);
const start = (...flags: string[]) => way.start(flags).then(begin);

afterEach(() => {
  api.disconnect();
  return way.end();
});

it('an unused token expires', { tags: ['slow'] }, async () => {
  const { u } = await start('--auth-token-ttl=1');
  await waitUntil('the token is forgotten', async () => {
    // Asking is a use: only a pause lets it go.
    await new Promise((resolve) => setTimeout(resolve, 1100));
    return (await way.http('/v3/kv/range', JSON.stringify(key('a')), { headers: { authorization: u } })).status === 401;
  });
});

describe('JSON Web Tokens', { tags: ['slow'] }, () => {
  it('are good until users and roles change, and say so then', async () => {
    const directory = await mkdtemp(join(tmpdir(), 'jwt-'));
    try {
      const { publicKey, privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
      await writeFile(join(directory, 'pub.pem'), publicKey.export({ type: 'spki', format: 'pem' }));
      await writeFile(join(directory, 'priv.pem'), privateKey.export({ type: 'pkcs8', format: 'pem' }));
      const keys = `pub-key=${directory}/pub.pem,priv-key=${directory}/priv.pem`;
      const { root, u } = await start(`--auth-token=jwt,${keys},sign-method=RS256,ttl=5m`);
      const claims = JSON.parse(Buffer.from(u.split('.')[1] as string, 'base64url').toString());
      expect(claims).toMatchObject({ username: 'u', revision: expect.any(Number), exp: expect.any(Number) });
      await must('kv/put', put('a'), u);
      expect(await refusal('kv/put', put('z'), u)).toBe(DENIED);
      await must('auth/role/add', { name: 'more' }, root);
      const old = 'revision of auth store is old';
      expect(await refusal('kv/put', put('a'), u)).toBe(old);
      expect(await refusal('kv/range', key('a'), u)).toBe(old);
      await must('kv/range', key('a'), await tokenOf('u'));
    } finally {
      await rm(directory, { recursive: true });
    }
  });
});

describe('passwords and tokens', () => {
  it('are in no file of the data directory', async () => {
    const { u } = await start();
    await way.leader.stop();
    const files = await readdir(way.leader.dataDir, { recursive: true, withFileTypes: true });
    let bytes = 0;
    for (const file of files.filter((entry) => entry.isFile())) {
      const content = await readFile(join(file.parentPath, file.name));
      bytes += content.length;
      expect([file.name, content.includes('pw-u'), content.includes(u.split('.')[0] as string)]).toEqual([
        file.name,
        false,
        false,
      ]);
    }
    expect(bytes).toBeGreaterThan(0);
  });
});
