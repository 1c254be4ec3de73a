// Users and TLS, against a real server that requires both.
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePorts, lacks, SERVER_BIN, ServerProcess, type TestCluster, waitUntil } from '@understudy/testbed';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Client, ClientError } from '../../src/index.js';
import { type Certificates, makeCertificates } from './certificates.js';
import { describeWays, START_MS, type Way } from './ways.js';

describeWays('users and roles', (way) => {
  let cluster: TestCluster;
  let root: Client;
  beforeAll(async () => {
    cluster = await way.start({ voters: 1 });
    root = way.connect({ endpoints: cluster.endpoints, auth: { user: 'root', password: 'r1' } });
  }, START_MS);
  afterAll(async () => {
    await root?.close();
    await cluster?.stop();
  });

  it('credentials are ignored while authentication is disabled, and used once it is enabled', async () => {
    await root.put('before', '1');
    await root.auth.userAdd('root', { password: 'r1' });
    await root.auth.userGrantRole('root', 'root');
    await expect(root.auth.logIn('root', 'r1')).rejects.toThrow('not enabled');
    // etcd 3.4 does not have this call.
    if (way.kind !== 'etcd') expect((await root.auth.status()).enabled).toBe(false);
    await root.auth.enable();
    // The same connection, opened when no token was needed.
    await root.put('after', '2');
    if (way.kind !== 'etcd') expect((await root.auth.status()).enabled).toBe(true);
    expect((await root.auth.userGet('root')).roles).toEqual(['root']);
  });

  it('a role gives its permissions and no others', async () => {
    await root.auth.roleAdd('own');
    await root.auth.roleGrantPermission('own', 'readwrite', { prefix: 'own/' });
    await root.auth.roleGrantPermission('own', 'read', 'before');
    await root.auth.userAdd('alice', { password: 'a1' });
    await root.auth.userGrantRole('alice', 'own');
    const alice = way.connect({ endpoints: cluster.endpoints, auth: { user: 'alice', password: 'a1' } });
    await alice.put('own/x', '1');
    expect((await alice.get('before')).kv?.text()).toBe('1');
    await expect(alice.put('before', '2')).rejects.toMatchObject({
      code: 'PERMISSION_DENIED',
      outcome: 'not-applied',
    });
    // Each change of users or roles increments the revision, and old tokens are refused: writes succeed nevertheless.
    for (let round = 1; round <= 5; round++) {
      await root.auth.roleAdd(`r${round}`);
      await alice.put('own/x', String(round));
    }
    expect((await alice.get('own/x')).kv?.version).toBe(6);
    await root.auth.roleRevokePermission('own', { prefix: 'own/' });
    await expect(alice.put('own/x', '9')).rejects.toMatchObject({ code: 'PERMISSION_DENIED' });
    expect((await root.auth.roleGet('own')).perm).toHaveLength(1);
    await alice.close();
  });

  it('watches, locks and waiters survive a password change, even if credentials() learns of it late', async () => {
    await root.auth.userAdd('bob', { password: 'old' });
    await root.auth.userGrantRole('bob', 'root');
    let password = 'old';
    const credentials = async () => ({ user: 'bob', password });
    await using bob = way.connect({ endpoints: cluster.endpoints, credentials }, { timeoutMs: 60_000 });
    const watcher = bob.watch('rotated');
    const [lock] = await Promise.all([bob.lock('l', { ttl: 600 }), watcher.started]);
    const next = bob.lock('l', { ttl: 600 });
    await waitUntil('the second caller waits', async () => (await root.getAll('l/')).count === 2);
    const failed = once(bob.connections, 'failed');
    await root.auth.userChangePassword('bob', 'new');
    // etcd does not end the watches of a user whose token has become invalid, so only a call finds that out.
    const read = way.kind === 'etcd' && bob.get('rotated');
    await failed;
    password = 'new';
    await read;
    await root.put('rotated', 'yes');
    expect((await watcher.updates().next()).value?.events[0]?.kv.text()).toBe('yes');
    await bob.lease.keepAliveOnce(lock.lease);
    expect(lock.held()).toBe(true);
    await Promise.all([lock.release(), next, way.kind === 'understudy' && bob.ladder.picture()]);
  });

  it('calls, watches and locks go on when credentials() names a new user, and the old one loses its role', async () => {
    for (const name of ['blue', 'green']) {
      await root.auth.userAdd(name, { password: 'p' });
      await root.auth.userGrantRole(name, 'root');
    }
    let user = 'blue';
    await using app = way.connect({ endpoints: cluster.endpoints, credentials: () => ({ user, password: 'p' }) });
    const watcher = app.watch('colour');
    const [lock] = await Promise.all([app.lock('colours', { ttl: 600 }), watcher.started]);
    user = 'green';
    await root.auth.userRevokeRole('blue', 'root');
    await app.put('colour', user);
    expect((await watcher.updates().next()).value?.events[0]?.kv.text()).toBe(user);
    expect(lock.held()).toBe(true);
    await root.auth.userRevokeRole('green', 'root');
    await expect(app.get('colour')).rejects.toMatchObject({ code: 'PERMISSION_DENIED' });
    await expect(app.watch('colour').started).rejects.toMatchObject({ code: 'PERMISSION_DENIED' });
  });

  it('a password change invalidates the old login, and calls without a user are refused', async () => {
    await root.auth.userChangePassword('alice', 'a2');
    const old = way.connect({ endpoints: cluster.endpoints, auth: { user: 'alice', password: 'a1' } });
    await expect(old.get('before')).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' });
    await old.close();
    const nobody = way.connect({ endpoints: cluster.endpoints });
    const refused = await nobody.get('before').catch((error: ClientError) => error);
    expect(refused).toMatchObject({ message: 'etcdserver: user name is empty', outcome: 'not-applied' });
    await nobody.close();
    await root.auth.disable();
  });
});

describe.skipIf(lacks('openssl'))('TLS', () => describeWays('with client certificates', testTls));

function testTls(way: Way): void {
  let directory: string;
  let files: Certificates;
  let server: ServerProcess;
  let endpoint: string;
  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), 'understudy-client-tls-'));
    files = makeCertificates(directory, 'alice');
    const [client, peer] = await freePorts(2);
    endpoint = `https://127.0.0.1:${client}`;
    const [program = '', ...script] = way.kind === 'etcd' ? ['etcd'] : [process.execPath, SERVER_BIN];
    server = new ServerProcess(program, [
      ...script,
      '--name=n1',
      `--data-dir=${join(directory, 'data')}`,
      `--listen-client-urls=${endpoint}`,
      `--advertise-client-urls=${endpoint}`,
      `--listen-peer-urls=http://127.0.0.1:${peer}`,
      `--initial-advertise-peer-urls=http://127.0.0.1:${peer}`,
      `--initial-cluster=n1=http://127.0.0.1:${peer}`,
      `--cert-file=${files.server.cert}`,
      `--key-file=${files.server.key}`,
      `--trusted-ca-file=${files.ca}`,
      '--client-cert-auth',
    ]);
    server.start();
    const client1 = way.connect({ endpoints: [endpoint], tls: tls() });
    await waitUntil(
      'the server answers over TLS',
      async () => {
        await client1.put('a', '1', { timeoutMs: 1000 });
        return true;
      },
      START_MS,
    );
    await client1.close();
  }, START_MS);
  afterAll(async () => {
    await server?.stop();
    rmSync(directory, { recursive: true, force: true });
  });

  function tls() {
    const { ca, client } = files;
    return { ca: readFileSync(ca), cert: readFileSync(client.cert), key: readFileSync(client.key) };
  }

  it('a client with the CA and a certificate reads, writes and watches', async () => {
    await using client = way.connect({ endpoints: [endpoint], tls: tls() });
    const watcher = client.watch('a');
    await watcher.started;
    await client.put('a', '2');
    for await (const { kv } of watcher) {
      expect(kv.text()).toBe('2');
      break;
    }
  });

  it.each([
    ['without a certificate of its own', () => ({ ca: readFileSync(files.ca) })],
    ['that does not know the authority', () => ({ ...tls(), ca: undefined as unknown as Buffer })],
    ['that wants another name in it', () => ({ ...tls(), servername: 'elsewhere.example' })],
  ])('a client %s gets no answer, and is told why', async (_title, options) => {
    await using client = way.connect({ endpoints: [endpoint], tls: options() }, { timeoutMs: 1500 });
    const error = await client.get('a').catch((caught: ClientError) => caught);
    expect(error).toMatchObject({ code: 'DEADLINE_EXCEEDED', outcome: 'not-applied' });
    expect((error as ClientError).message).toMatch(/certificate|altname|alert|socket|closed|reset/i);
  });
}
