/** `--initial-root-password-file` on three real voters. The tests of the cluster are the steps of one story. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { TestCluster, type TestMember, waitUntil } from '@understudy/testbed';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { initialRootPassword } from '../../src/config/root-password.js';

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

  it.each([
    ['is empty', '\n'],
    ['has more than one line', 'a\nb\n'],
    ['is not UTF-8', Uint8Array.of(0xfc)],
    ['has more than 4096 bytes', 'a'.repeat(4097)],
  ])('is refused if it %s', (cause, content) => {
    const file = fileWith('bad', content);
    expect(() => initialRootPassword(file)).toThrow(`--initial-root-password-file: ${file} ${cause}`);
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

  async function post(path: string, body: object, token = ''): Promise<{ message?: string; token?: string }> {
    const init = { method: 'POST', body: JSON.stringify(body), headers: token === '' ? {} : { authorization: token } };
    return (await (await fetch(`${first.clientUrl}/v3/${path}`, init)).json()) as object;
  }

  const logIn = (password: string) => post('auth/authenticate', { name: 'root', password });

  it('refuses a client without a user from the first moment on, and is not ready before root can log in', async () => {
    first.process.start();
    const early = await waitUntil('an answer', () => post('kv/range', { key: PUT.key, serializable: true }));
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
});
