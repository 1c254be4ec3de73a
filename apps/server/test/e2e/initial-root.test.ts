/** `--initial-root-password-file` on three real voters. The tests of the cluster are the steps of one story. */
import { generateKeyPairSync } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { answerAsEmpty, TestCluster, type TestMember, waitUntil } from '@understudy/testbed';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { checkRootFlags, initialRootPassword } from '../../src/config/root-password.js';

const directory = mkdtempSync(join(tmpdir(), 'initial-root-'));
afterAll(() => rmSync(directory, { recursive: true }));

function fileWith(name: string, content: string | Uint8Array): string {
  writeFileSync(join(directory, name), content);
  return join(directory, name);
}

describe('the file of the password', () => {
  it('loses its byte-order mark and line end, but no space', () => {
    expect(initialRootPassword(fileWith('edited', '\ufeff sésame \r\n'))).toBe(' sésame ');
  });

  it.each([{ requireAuth: true }, { resetRootPassword: true }])('is needed for %j', (options) => {
    expect(() => checkRootFlags(options)).toThrow('needs --initial-root-password-file');
  });

  it.each([
    ['is empty', '\n'],
    ['has more than one line', 'a\nb\n'],
    ['is not UTF-8', Uint8Array.of(0xfc)],
    ['has more than 4096 bytes', 'a'.repeat(4097)],
  ])('is refused if it %s', (cause, content) => {
    const file = fileWith('bad', content);
    expect(() => initialRootPassword(file)).toThrow(new RegExp(`--initial-root-password-file: ${file}.* ${cause}`));
  });
});

describe('a new cluster with a password for root', () => {
  const PUT = { key: 'YQ==', value: 'Yg==' };
  let cluster: TestCluster;
  let first: TestMember;

  beforeAll(async () => {
    cluster = await TestCluster.prepare({ flags: [`--initial-root-password-file=${fileWith('root', 'sesame\n')}`] });
    first = cluster.member('n1');
  });

  afterAll(() => cluster.stop());

  async function post(
    path: string,
    body: object,
    token = '',
    member = first,
  ): Promise<{ message?: string; token?: string }> {
    const init = { method: 'POST', body: JSON.stringify(body), headers: token === '' ? {} : { authorization: token } };
    return (await (await fetch(`${member.clientUrl}/v3/${path}`, init)).json()) as object;
  }

  const logIn = (password: string) => post('auth/authenticate', { name: 'root', password });

  it('refuses a client without a user from the first moment on, and is not ready before root can log in', async () => {
    first.process.start();
    const isMember = () => waitUntil('it is a member', async () => (await fetch(`${first.peerUrl}/members`)).ok);
    await answerAsEmpty(cluster.member('n2').peerUrl, () => answerAsEmpty(cluster.member('n3').peerUrl, isMember));
    const early = await waitUntil('an answer of the member', async () => {
      const answer = await post('kv/range', { key: PUT.key, serializable: true });
      return answer.message === 'starting' ? null : answer;
    });
    expect(early.message).toContain('authentication is not enabled yet');
    for (const member of cluster.members.slice(1)) member.process.start();
    await first.process.answers(`${first.clientUrl}/readyz`);
    expect((await post('kv/put', PUT)).message).toBe('etcdserver: user name is empty');
  });

  it('lets root in with that password only', async () => {
    expect((await logIn('other')).message).toContain('authentication failed');
    expect(await post('kv/put', PUT, (await logIn('sesame')).token)).toMatchObject({ header: { revision: '2' } });
  });

  it('leaves authentication off at a restart, if root has turned it off', async () => {
    await post('auth/disable', {}, (await logIn('sesame')).token);
    await first.process.stop();
    first.process.start();
    await first.process.answers(`${first.clientUrl}/health`);
    expect(await post('kv/put', PUT)).toMatchObject({ header: { revision: '3' } });
  });

  async function restart(...flags: string[]): Promise<void> {
    await first.process.stop();
    first.process.start(flags);
    await first.process.answers(`${first.clientUrl}/readyz`);
  }

  it.each([{ password: 'squatter' }, { options: { no_password: true } }])(
    'enables it with --require-auth, although anybody has created root with %j',
    async (root) => {
      await post('auth/user/delete', { name: 'root' });
      expect(await post('auth/user/add', { name: 'root', ...root })).toHaveProperty('header');
      await restart('--require-auth');
      expect((await post('kv/put', PUT)).message).toBe('etcdserver: user name is empty');
      expect((await post('auth/disable', {}, (await logIn('sesame')).token)).message).toContain('--require-auth');
      await restart();
      expect(await post('auth/disable', {}, (await logIn('sesame')).token)).toHaveProperty('header');
    },
  );

  it('enables it again if it is disabled through a member without --require-auth', async () => {
    await restart('--require-auth');
    const { token } = await logIn('sesame');
    expect(await post('auth/disable', {}, token, cluster.member('n2'))).toHaveProperty('header');
    await waitUntil('root logs in', async () => 'token' in (await logIn('sesame')));
  });

  it('keeps a changed password, until one voter resets it for all members', async () => {
    await post('auth/user/changepw', { name: 'root', password: 'lost' }, (await logIn('sesame')).token);
    await restart('--require-auth');
    const { token } = await logIn('lost');
    expect(token).toBeDefined();
    await restart('--reset-root-password');
    await waitUntil('the reset', () => first.process.output.includes('the password of root is reset'));
    for (const member of cluster.members) {
      expect(await post('auth/authenticate', { name: 'root', password: 'sesame' }, '', member)).toHaveProperty('token');
      expect(await post('kv/put', PUT, token, member)).not.toHaveProperty('header');
    }
  });

  it('neither sets a password nor enables authentication for a root without one', async () => {
    await restart();
    await post('auth/disable', {}, (await logIn('sesame')).token);
    await post('auth/user/delete', { name: 'root' });
    await post('auth/user/add', { name: 'root', options: { no_password: true } });
    await post('auth/user/grant', { user: 'root', role: 'root' });
    for (const member of cluster.members) {
      const change = await post('auth/user/changepw', { name: 'root', password: 'new' }, '', member);
      expect(change.message).toContain('created without a password');
      expect((await post('auth/enable', {}, '', member)).message).toContain('root could not log in');
    }
  });

  it('enables it for such a root if another service issues tokens, and a reset gives root a password', async () => {
    const { publicKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
    const key = fileWith('issuer.pem', publicKey.export({ type: 'spki', format: 'pem' }));
    await restart(`--auth-token=jwt,pub-key=${key},sign-method=ES256`);
    expect(await post('auth/enable', {})).toHaveProperty('header');
    await restart('--reset-root-password');
    await waitUntil('root logs in', async () => 'token' in (await logIn('sesame')));
    for (const member of cluster.members) {
      expect(await post('auth/authenticate', { name: 'root', password: 'sesame' }, '', member)).toHaveProperty('token');
    }
  });
});
