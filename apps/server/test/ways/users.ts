/** The users and requests of the tests of authentication. */
import { expect } from 'vitest';
import { base64 } from '../json-call.js';
import type { Api } from './api.js';
import type { Way } from './way.js';

export const put = (key: string, more: object = {}): object => ({ key: base64(key), value: base64('v'), ...more });
export const key = (name: string, end?: string): object => ({
  key: base64(name),
  range_end: end === undefined ? '' : base64(end),
});
export const DENIED = 'permission denied';

export function usersAt({ call, must }: Api, way: Pick<Way, 'synced'>) {
  /** The text of the error that a call must end with. */
  async function refusal(path: string, body: object, token?: string): Promise<string> {
    const answer = await call(path, body, token);
    expect(answer, path).toHaveProperty('error');
    return (answer['error'] as string).replace('etcdserver: ', '');
  }

  async function tokenOf(name: string, password = `pw-${name}`): Promise<string> {
    return (await must('auth/authenticate', { name, password }))['token'] as string;
  }

  async function addUser(name: string, ...permissions: [type: string, key: string, end?: string][]): Promise<void> {
    await must('auth/user/add', { name, password: `pw-${name}` });
    if (name === 'root') {
      await must('auth/user/grant', { user: name, role: 'root' });
      return;
    }
    await must('auth/role/add', { name: `role-${name}` });
    await must('auth/user/grant', { user: name, role: `role-${name}` });
    for (const [permType, key, end] of permissions) {
      const perm = { permType, key: base64(key), range_end: end === undefined ? '' : base64(end) };
      await must('auth/role/grant', { name: `role-${name}`, perm });
    }
  }

  /** root, and `u` who reads and writes [a, m), reads [r, s) and writes [w, x). Resolves with their tokens. */
  async function begin(): Promise<{ root: string; u: string }> {
    await addUser('root');
    await addUser('u', ['READWRITE', 'a', 'm'], ['READ', 'r', 's'], ['WRITE', 'w', 'x']);
    await must('auth/enable', {});
    await way.synced();
    return { root: await tokenOf('root'), u: await tokenOf('u') };
  }

  /** Disables authentication, and deletes all users and roles. */
  async function removeUsers(): Promise<void> {
    if ((await must('auth/status', {}))['enabled']) await must('auth/disable', {}, await tokenOf('root'));
    const [{ users = [] }, { roles = [] }] = await Promise.all([
      must('auth/user/list', {}),
      must('auth/role/list', {}),
    ]);
    await Promise.all([
      ...(users as string[]).map((name) => must('auth/user/delete', { name })),
      ...(roles as string[]).map((role) => must('auth/role/delete', { role })),
    ]);
  }

  return { refusal, tokenOf, begin, removeUsers };
}
