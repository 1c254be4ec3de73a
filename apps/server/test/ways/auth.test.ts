import { afterEach, describe, expect, it } from 'vitest';
import { base64 } from '../json-call.js';
import { ALL_KEYS, METHODS, type OpenCall } from './api.js';
import { describeApis } from './describe-ways.js';
import { DENIED, key, put, usersAt } from './users.js';

const NOBODY = 'user name is empty';

describeApis([], (api, way) => {
  const { call, must } = api;
  const { begin, refusal, removeUsers, tokenOf } = usersAt(api, way);
  /** In every role, as `docs/reference/security.md` says. */
  const isStatusOpen = api.protocol === 'WebSocket';
  afterEach(removeUsers);

  /** Each call of the result renews the lease on the same stream, and resolves with the answer as text. */
  function renewing(ID: unknown, token: string): () => Promise<string> {
    let stream: OpenCall | undefined;
    return async () => {
      stream?.send({ ID });
      stream ??= api.open('lease/keepalive', { ID }, { token });
      return JSON.stringify(await stream.next());
    };
  }

  it('a permission that covers no key is refused', async () => {
    await must('auth/role/add', { name: 'r' });
    for (const range of [key('b', 'a'), key('b', 'b'), key('')]) {
      expect(await refusal('auth/role/grant', { name: 'r', perm: range })).toBe('invalid auth management');
    }
    expect(await must('auth/role/get', { role: 'r' })).not.toHaveProperty('perm');
  });

  it('an empty new password is refused, and the old one stays', async () => {
    await begin();
    const root = await tokenOf('root');
    expect(await refusal('auth/user/changepw', { name: 'u', password: '' }, root)).toBe('invalid auth management');
    await tokenOf('u');
  });

  describe('with authentication', () => {
    it('a caller without a user can only get the status and log in', async () => {
      await begin();
      const asked: [string, object][] = [
        ['kv/range', key('a')],
        ['kv/put', put('a')],
        ['kv/deleterange', key('a')],
        ['kv/txn', { success: [{ requestRange: key('a') }] }],
        ['kv/compaction', { revision: 1 }],
        ['lease/grant', { TTL: 60 }],
        ['lease/revoke', { ID: 1 }],
        ['lease/timetolive', { ID: 1 }],
        ['lease/leases', {}],
        ['cluster/member/list', {}],
        ['cluster/member/add', { peerURLs: ['http://127.0.0.1:1'] }],
        ['maintenance/alarm', {}],
        ['maintenance/hash', {}],
        ['maintenance/hashkv', {}],
        ['maintenance/defragment', {}],
        ['maintenance/snapshot', {}],
        ['maintenance/transfer-leadership', {}],
        ['auth/enable', {}],
        ['auth/disable', {}],
        ['auth/user/list', {}],
        ['auth/user/get', { name: 'u' }],
        ['auth/role/get', { role: 'role-u' }],
        ['auth/user/add', { name: 'x' }],
        ['lock/lock', { name: base64('a') }],
        ['lock/unlock', { key: base64('a') }],
        ['election/leader', { name: base64('a') }],
        ['election/campaign', { name: base64('a') }],
      ];
      for (const [path, body] of asked) expect([path, await refusal(path, body)]).toEqual([path, NOBODY]);
      expect((await call('maintenance/status', {}))['error']).toBe(isStatusOpen ? undefined : `etcdserver: ${NOBODY}`);
      expect((await must('auth/status', {}))['enabled']).toBe(true);
      expect(await refusal('kv/range', key('a'), 'nonsense')).toBe('invalid auth token');
      expect(await refusal('kv/put', put('a'), 'nonsense.99999999')).toBe('invalid auth token');
    });

    it('a user reads and writes what its roles permit, and nothing else', async () => {
      const { root, u } = await begin();
      await must('kv/put', put('b'), u);
      await must('kv/range', key('a', 'm'), u);
      await must('kv/range', key('r'), u);
      await must('kv/put', put('w'), u);
      await must('kv/deleterange', key('a', 'm'), u);
      const denied: [string, object][] = [
        ['kv/range', key('m')],
        ['kv/range', key('a', 'n')],
        ['kv/range', key('a', '\0')],
        ['kv/range', key('w')],
        ['kv/put', put('r')],
        ['kv/put', put('w', { prev_kv: true })],
        ['kv/deleterange', key('r')],
        ['kv/deleterange', { ...key('w'), prev_kv: true }],
        ['kv/deleterange', key('a', '\0')],
        ['kv/compaction', { revision: 1 }],
        ['maintenance/hashkv', {}],
        ['maintenance/alarm', { action: 'ACTIVATE', alarm: 'NOSPACE' }],
        ['auth/user/list', {}],
        ['auth/user/changepw', { name: 'u', password: 'x' }],
        ['cluster/member/add', { peerURLs: ['http://127.0.0.1:1'] }],
      ];
      for (const [path, body] of denied)
        expect([path, body, await refusal(path, body, u)]).toEqual([path, body, DENIED]);
      await must('maintenance/alarm', {}, u);
      await must('kv/put', put('zzz'), root);
      await must('kv/range', ALL_KEYS, root);
      await must('kv/compaction', { revision: await api.revision(root) }, root);
    });

    it('a transaction is judged in all its parts: compares, both branches, prev_kv, leases, nested ones', async () => {
      const { root, u } = await begin();
      const txn = (body: object): Promise<string> => refusal('kv/txn', body, u);
      const compare = [{ target: 'VERSION', result: 'EQUAL', key: base64('z'), version: '0' }];
      const inRange = [{ target: 'VERSION', result: 'EQUAL', ...key('a', 'z'), version: '0' }];
      const lease = (await must('lease/grant', { TTL: 60 }, root))['ID'];
      await must('kv/put', put('secret', { lease }), root);
      const parts: object[] = [
        { compare },
        { compare: inRange },
        { success: [{ requestRange: key('z') }] },
        { failure: [{ requestRange: key('z') }] },
        { success: [{ requestPut: put('r') }] },
        { success: [{ requestPut: put('w', { prev_kv: true }) }] },
        { success: [{ requestPut: put('a', { lease }) }] },
        { failure: [{ requestDeleteRange: { ...key('w'), prev_kv: true } }] },
        { success: [{ requestDeleteRange: key('a', 'z') }] },
      ];
      for (const part of parts) {
        expect([part, await txn(part)]).toEqual([part, DENIED]);
        const nested = { success: [{ requestTxn: { failure: [{ requestTxn: part }] } }] };
        expect([nested, await txn(nested)]).toEqual([nested, DENIED]);
      }
      await must(
        'kv/txn',
        { success: [{ requestTxn: { success: [{ requestPut: put('a', { prev_kv: true }) }] } }] },
        u,
      );
    });

    it('revoking a lease needs write permission for all its keys, and listing them read permission', async () => {
      const { root, u } = await begin();
      const lease = (await must('lease/grant', { TTL: 600 }, u))['ID'];
      await must('kv/put', put('a', { lease }), u);
      const shown = await must('lease/timetolive', { ID: lease, keys: true }, u);
      expect(shown['keys']).toEqual([base64('a')]);
      await must('kv/put', put('r', { lease }), root);
      expect(await refusal('lease/revoke', { ID: lease }, u)).toBe(DENIED);
      expect(await refusal('kv/put', put('b', { lease }), u)).toBe(DENIED);
      await must('lease/timetolive', { ID: lease, keys: true }, u);
      await must('kv/put', put('secret', { lease }), root);
      expect(await refusal('lease/timetolive', { ID: lease, keys: true }, u)).toBe(DENIED);
      await must('lease/timetolive', { ID: lease }, u);
      await must('lease/revoke', { ID: lease }, root);
      expect((await must('kv/range', key('a'), u))['kvs'] ?? []).toEqual([]);
    });

    it('listing leases needs read permission for the keys of all of them', async () => {
      const { root, u } = await begin();
      const lease = (await must('lease/grant', { TTL: 600 }, root))['ID'];
      await must('kv/put', put('a', { lease }), root);
      await must('kv/put', put('r', { lease }), root);
      expect((await must('lease/leases', {}, u))['leases']).toEqual([{ ID: lease }]);
      await must('kv/put', put('w', { lease }), root);
      expect(await refusal('lease/leases', {}, u)).toBe(DENIED);
      expect((await must('lease/leases', {}, root))['leases']).toEqual([{ ID: lease }]);
    });

    it('renewing a lease needs write permission for all its keys, each time', async () => {
      const { root, u } = await begin();
      const lease = (await must('lease/grant', { TTL: 600 }, u))['ID'];
      await must('kv/put', put('a', { lease }), u);
      const renew = renewing(lease, u);
      expect(await renew()).toContain('"TTL":"600"');
      await must('auth/role/add', { name: 'other' }, root);
      expect(await renew()).toContain('"TTL":"600"');
      await must('kv/put', put('z', { lease }), root);
      expect(await renew()).toContain(DENIED);
      expect(await refusal('lease/keepalive', { ID: lease }, u)).toBe(DENIED);
      await must('lease/keepalive', { ID: lease }, root);

      const own = (await must('lease/grant', { TTL: 600 }, u))['ID'];
      for (const end of [
        () => must('auth/user/changepw', { name: 'u', password: 'new' }, root),
        () => must('auth/user/delete', { name: 'u' }, root),
      ]) {
        const token = (await tokenOf('u', 'new').catch(() => undefined)) ?? (await tokenOf('u'));
        const renewOwn = renewing(own, token);
        expect(await renewOwn()).toContain('"TTL":"600"');
        await end();
        expect(await renewOwn()).toContain('invalid auth token');
      }
    });

    it('a lock and an election need read and write permission for their whole line', async () => {
      const { root, u } = await begin();
      const { key: held } = await must('lock/lock', { name: base64('b') }, u);
      await must('lock/unlock', { key: held }, u);
      for (const name of ['m', 'r', 'w']) {
        expect([name, await refusal('lock/lock', { name: base64(name) }, u)]).toEqual([name, DENIED]);
        expect([name, await refusal('election/campaign', { name: base64(name) }, u)]).toEqual([name, DENIED]);
      }
      expect(await refusal('election/leader', { name: base64('w') }, u)).toBe(DENIED);
      const { key: foreign } = await must('lock/lock', { name: base64('m') }, root);
      expect(await refusal('lock/unlock', { key: foreign }, u)).toBe(DENIED);
    });

    it('a user sees itself and its roles; root sees all of them', async () => {
      const { root, u } = await begin();
      expect((await must('auth/user/get', { name: 'u' }, u))['roles']).toEqual(['role-u']);
      expect((await must('auth/role/get', { role: 'role-u' }, u))['perm']).toHaveLength(3);
      await must('auth/role/add', { name: 'root' }, root);
      const everything = [{ permType: 'READWRITE', range_end: base64('\0') }];
      expect((await must('auth/role/get', { role: 'root' }, root))['perm']).toEqual(everything);
      expect((await must('maintenance/status', {}, u))['leader']).toMatch(/^\d+$/);
      expect(await refusal('auth/user/get', { name: 'root' }, u)).toBe(DENIED);
      expect(await refusal('auth/role/get', { role: 'root' }, u)).toBe(DENIED);
      expect((await must('auth/user/list', {}, root))['users']).toEqual(['root', 'u']);
      expect((await must('auth/status', {}, root))['enabled']).toBe(true);
    });

    it('root cannot lock all users out, and only root can change users and roles', async () => {
      const { root, u } = await begin();
      expect(await refusal('auth/user/delete', { name: 'root' }, root)).toBe('invalid auth management');
      expect(await refusal('auth/user/revoke', { name: 'root', role: 'root' }, root)).toBe('invalid auth management');
      expect(await refusal('auth/disable', {}, u)).toBe(DENIED);
      await must('auth/disable', {}, root);
      await must('kv/put', put('anything'));
      await must('kv/put', put('anything'), 'a token that nobody asks for');
    });

    it('a wrong password, no such user and a user without a password get nothing', async () => {
      const { root } = await begin();
      await must('auth/user/add', { name: 'cert', options: { no_password: true } }, root);
      const failed = 'authentication failed, invalid user ID or password';
      expect(await refusal('auth/authenticate', { name: 'u', password: 'x' })).toBe(failed);
      expect(await refusal('auth/authenticate', { name: 'nobody', password: 'x' })).toBe(failed);
      expect(await refusal('auth/authenticate', { name: 'cert', password: '' })).toBe(
        'auth: authentication failed, password was given for no password user',
      );
    });

    it('a token ends with the password and with the user, and stays through other changes', async () => {
      const { root, u } = await begin();
      await must('auth/role/add', { name: 'more' }, root);
      await must('kv/put', put('a'), u);
      await must('auth/user/changepw', { name: 'u', password: 'new' }, root);
      expect(await refusal('kv/put', put('a'), u)).toBe('invalid auth token');
      const { token } = await must('auth/authenticate', { name: 'u', password: 'new' });
      await must('kv/put', put('a'), token as string);
      await must('auth/user/delete', { name: 'u' }, root);
      expect(await refusal('kv/put', put('a'), token as string)).toBe('invalid auth token');
    });

    it('a watch and a token lose a permission together with the role', async () => {
      const { root, u } = await begin();
      const watch = api.open('watch', { create_request: key('a', 'm') }, { token: u });
      expect(await watch.next()).toMatchObject({ created: true });
      await must('kv/put', put('a'), root);
      expect(await watch.next()).toHaveProperty('events');
      await must('auth/role/revoke', { role: 'role-u', ...key('a', 'm') }, root);
      expect(await refusal('kv/range', key('a'), u)).toBe(DENIED);
      await must('kv/put', { key: base64('a'), value: base64('hidden') }, root);
      expect(await watch.next()).toMatchObject({
        canceled: true,
        cancel_reason: 'rpc error: code = PermissionDenied desc = etcdserver: permission denied',
      });
      expect(JSON.stringify(watch.answers)).not.toContain(base64('hidden'));
    });

    it('a watch of what one may not read is refused as etcd refuses it', async () => {
      const { u } = await begin();
      const watch = async (body: object, token?: string) =>
        (await call('watch', { create_request: body }, token))['cancel_reason'];
      const denied = 'rpc error: code = PermissionDenied desc = etcdserver: permission denied';
      expect(await watch(key('m'), u)).toBe(denied);
      expect(await watch(key('a', '\0'), u)).toBe(denied);
      expect(await watch(key('w'), u)).toBe(denied);
      expect(await watch(key('a'))).toBe('rpc error: code = InvalidArgument desc = etcdserver: user name is empty');
      expect(await watch(key('a'), 'x')).toBe(
        'rpc error: code = Unauthenticated desc = etcdserver: invalid auth token',
      );
    });
  });

  describe('every method of the table', () => {
    /** The methods that need no user. */
    const OPEN = ['AuthStatus', 'Authenticate', 'Locate', 'Register'];
    const name = { name: base64('z') };
    const leader = { leader: { ...name, key: base64('z/1'), rev: '1', lease: '9' } };
    /** Requests that touch what the user may not touch, by method or by permission. */
    const TOUCHING: Readonly<Record<string, object>> = {
      ...{ Step: { session: 's' }, lease_list: {}, alarm: { action: 'ACTIVATE', alarm: 'NOSPACE' } },
      ...{ range: key('z'), put: put('z'), delete_range: key('z'), write_all: { revision: 1 } },
      ...{ txn: { compare: [{ key: base64('z') }] }, watch: { create_request: key('z') } },
      ...{
        lease_revoke: { ID: 9 },
        lease_keys: { ID: 9, keys: true },
        own_user: { name: 'root' },
        own_role: { role: 'root' },
      },
      ...{
        Lock: name,
        Unlock: key('z'),
        Campaign: name,
        Leader: name,
        Observe: name,
        Proclaim: leader,
        Resign: leader,
      },
    };
    const said = async (path: string, body: object, token?: string) => JSON.stringify(await call(path, body, token));

    it('needs a user, except for four, and a permission, except for those that are open to any user', async () => {
      const { root } = await begin();
      await must('lease/grant', { ID: 9, TTL: 600 }, root);
      await must('kv/put', put('z', { lease: 9 }), root);
      await must('auth/user/add', { name: 'e', password: 'pw-e' }, root);
      const e = await tokenOf('e');
      expect(METHODS.size).toBeGreaterThan(60);
      const denied: string[] = [];
      for (const [path, { name: method, permission }] of METHODS) {
        if (OPEN.includes(method)) expect([path, permission]).toEqual([path, 'none']);
        else if (method !== 'Status' || !isStatusOpen) {
          const body = TOUCHING[method] ?? TOUCHING[permission] ?? {};
          expect([path, await said(path, body)]).toEqual([path, expect.stringContaining(NOBODY)]);
          // The status judges its caller by itself.
          if (permission === 'user' || method === 'Status') continue;
          expect([path, await said(path, body, e)]).toEqual([path, expect.stringContaining(DENIED)]);
          denied.push(path);
        }
      }
      expect(denied.length).toBeGreaterThan(50);
    });
  });
});
