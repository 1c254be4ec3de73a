import { lacks } from '@understudy/testbed';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { base64 } from '../json-call.js';
import { Api } from './api.js';
import { PROTOCOLS } from './protocols.js';
import { ROLES, Way } from './way.js';

describe.skipIf(lacks('openssl')).each(ROLES)('at a %s, a user with a certificate', { tags: ['slow'] }, (role) => {
  const way = new Way(role, true);

  beforeAll(async () => {
    await way.start(['--client-cert-auth']);
    const api = new Api(way, 'gRPC');
    // The machines' own certificate has the name `server`.
    for (const name of ['root', 'server', 'alice']) await api.must('auth/user/add', { name, password: 'pw' });
    for (const user of ['root', 'server']) await api.must('auth/user/grant', { user, role: 'root' });
    await api.must('auth/role/add', { name: 'own' });
    await api.must('auth/role/grant', { name: 'own', perm: { permType: 'READWRITE', key: base64('own') } });
    await api.must('auth/user/grant', { user: 'alice', role: 'own' });
    await api.must('auth/enable', {});
    await way.synced();
    api.disconnect();
  });
  afterAll(() => way.end());

  it.each(PROTOCOLS)(
    'has its own rights over %s, if that has such logins, and a token takes precedence',
    async (protocol) => {
      const api = new Api(way, protocol);
      onTestFinished(() => api.disconnect());
      const put = async (key: string, token?: string) =>
        (await api.call('kv/put', { key: base64(key) }, token))['error'];
      const nobody = 'etcdserver: user name is empty';
      const expected = protocol === 'JSON' ? [nobody, nobody] : [undefined, 'etcdserver: permission denied'];
      expect([await put('own'), await put('other')]).toEqual(expected);
      const { token } = await api.must('auth/authenticate', { name: 'root', password: 'pw' });
      expect(await put('other', token as string)).toBeUndefined();
    },
  );
});
