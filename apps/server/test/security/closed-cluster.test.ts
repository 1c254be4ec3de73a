import { copyFileSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Client } from '@understudy/client';
import { ClusterSecurity, LadderService } from '@understudy/protocol';
import { securityLine } from '@understudy/protocol/internal';
import { certificateMaker } from '@understudy/rpc-server/internal';
import { lacks } from '@understudy/testbed';
import { readKeyPair } from '@understudy/text-files';
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import type { RunningServer } from '../../src/running-server.js';
import { Machines } from '../machines.js';
import { ALL_PROTOCOLS, post, readsOver, SECRET } from './callers.js';
import { HAS_OWN_HOST, httpsUrlOf, newOwnHost, SecuredCluster } from './secured-cluster.js';
import { SETUPS, type Settings } from './setups.js';

const NO_CLIENT_CA = { 'trusted-ca-file': undefined, 'client-cert-auth': undefined };
const DEFAULT_URLS = { 'listen-client-urls': undefined, 'listen-peer-urls': undefined };

let cluster: SecuredCluster;

async function start(setup: string, more: Settings = {}): Promise<void> {
  cluster = await SecuredCluster.start({ ...SETUPS[setup]?.settings, ...more });
}

async function restartThird(changes: Settings): Promise<RunningServer> {
  await cluster.restart(cluster.third, changes);
  await cluster.third.server.joined;
  return cluster.third.server;
}

const file = (name: string): string => join(cluster.machines.directory, name);
const line = async (): Promise<string> => securityLine((await cluster.status()).security ?? ClusterSecurity.create());
const schemes = ({ clientUrls, peerUrls }: RunningServer) =>
  [...clientUrls, ...peerUrls].map((url) => url.split(':')[0]);

describe.skipIf(lacks('openssl'))('a standby beside voters that require client certificates', () => {
  beforeAll(() => start('client certificates'));
  afterAll(() => cluster.end());

  it('gives nothing to a caller whom it has not verified, and says why', async () => {
    await restartThird(NO_CLIENT_CA);
    const url = httpsUrlOf(cluster.third);
    expect(await readsOver(url, { tls: {}, token: '' })).toEqual([]);
    expect(await post(`${url}/v3/kv/range`, { rejectUnauthorized: false }, '', '{}')).toContain('--trusted-ca-file');
    await expect.poll(cluster.problems).toContain('n3 warning refuses-clients');
    await expect.poll(line).toMatch(/^Security: closed. Login: off. Clients: mutual TLS. Peers: mutual TLS. The first/);
  });

  it('serves local apps at a loopback URL and at a socket, but not at a port for all addresses', async () => {
    const socket = `unix://${file('socket')}`;
    const { clientUrl } = cluster.third;
    const { clientUrls } = await restartThird({ 'listen-client-urls': `${clientUrl},${socket},http://0.0.0.0:0` });
    expect(await readsOver(clientUrl, { tls: null, token: '' })).toEqual(ALL_PROTOCOLS);
    await using local = new Client({ endpoints: [socket] }, { followLeader: false });
    expect((await local.get(SECRET.key)).kv?.text()).toBe(SECRET.value);
    expect(await readsOver(clientUrls[2] as string, { tls: null, token: '' })).toEqual([]);
    await expect.poll(cluster.problems).toContain('n3 info local-port');
  });

  it.runIf(HAS_OWN_HOST)('uses TLS on its default URLs', async () => {
    expect(schemes(await restartThird(DEFAULT_URLS))).toEqual(['https', 'https']);
  });

  it('gets no place with a plain peer port, and gets it once that has TLS', async () => {
    await restartThird({ 'listen-peer-urls': cluster.third.peerUrl.replace('https', 'http') });
    const fields = [{ name: 'activeSize', value: '3' }];
    await cluster.admin.call(LadderService.methods.policySet, { fields, reset: [], version: 0 });
    await expect
      .poll(cluster.problems)
      .toEqual(expect.arrayContaining(['n3 critical admits-more', 'n3 warning unfit']));
    expect((await cluster.status()).members).toHaveLength(2);
    await restartThird({});
    await expect.poll(async () => (await cluster.status()).voters).toBe(3);
  });
});

describe.skipIf(lacks('openssl'))('a cluster with passwords', () => {
  const linesOf = (message: string) =>
    cluster.voters.flatMap(({ lines }) => lines).filter(({ msg }) => msg === message);
  const clientOf = (user: string, password: string): Client =>
    new Client(
      { endpoints: [httpsUrlOf(cluster.voters[0])], tls: { rejectUnauthorized: false }, auth: { user, password } },
      { followLeader: false },
    );
  const eventsOf = async (client: Client) =>
    (await client.ladder.picture()).events.map(({ user, text }) => `${user}: ${text}`);

  beforeAll(async () => {
    await start('passwords');
    await cluster.admin.auth.userAdd('app', { password: 'app-password' });
  });
  afterAll(() => cluster.end());

  it('does not trust a certificate that comes with a plain peer URL', async () => {
    await cluster.restart(cluster.third, { 'listen-peer-urls': cluster.third.peerUrl.replace('https', 'http') });
    await expect.poll(cluster.problems).toContain('n3 warning needs-approval');
    await cluster.third.logs(/needs https peer URLs/);
  });

  it('records who changes users and who downloads a snapshot, and shows the names only to root', async () => {
    const { admin } = cluster;
    await admin.auth.userAdd('new\nuser', { password: 'never-logged' });
    await admin.auth.userGrantRole('new\nuser', 'root');
    for await (const _ of admin.maintenance.snapshot());
    const expected = ['root: user add "new\\nuser"', 'root: user grant-role "new\\nuser" root', 'root: snapshot save'];
    await expect.poll(() => eventsOf(admin)).toEqual(expect.arrayContaining(expected));
    const logged = linesOf('a command was given').map(({ user, command }) => `${user}: ${command}`);
    expect(logged).toEqual(expect.arrayContaining(expected));
    expect(JSON.stringify(cluster.voters.map(({ lines }) => lines))).not.toContain('never-logged');
    await using app = clientOf('app', 'app-password');
    expect(await eventsOf(app)).toContain('root: a change of users or roles');
    expect((await eventsOf(app)).join()).not.toContain('nuser');
  });

  it('logs a denied command, and failed logins at a limited rate', async () => {
    await using app = clientOf('app', 'app-password');
    await expect(app.auth.userDelete('root')).rejects.toMatchObject({ code: 'PERMISSION_DENIED' });
    const download = app.maintenance.snapshot()[Symbol.asyncIterator]().next();
    await expect(download).rejects.toMatchObject({ code: 'PERMISSION_DENIED' });
    const denied = linesOf('a command was denied').map(({ user, reason }) => `${user}: ${reason}`);
    expect(denied.sort()).toEqual(['app: Snapshot needs the role root', 'app: UserDelete needs the role root']);
    const url = `${httpsUrlOf(cluster.voters[0])}/v3/auth/authenticate`;
    const logIn = (name: string) =>
      post(url, { rejectUnauthorized: false }, '', JSON.stringify({ name, password: 'guess' }));
    await logIn('app');
    await Promise.all(Array.from({ length: 50 }, (_, at) => logIn(`user${at}`)));
    const failed = linesOf('a login failed');
    expect(failed[0]).toMatchObject({ user: 'app', client: '127.0.0.1', reason: 'the password is wrong' });
    expect(failed.length).toBeLessThanOrEqual(40);
    expect(JSON.stringify(failed)).not.toContain('guess');
  });
});

describe.skipIf(lacks('openssl'))('a secured voter', { tags: ['slow'] }, () => {
  afterEach(() => cluster.end());

  it('counts toward no tolerance from the expiry of its certificate until the renewal', async () => {
    await start('passwords');
    await cluster.addThird('voter');
    const valid = ['machine.crt', 'machine.key'].map((name) => readFileSync(file(name), 'utf8')).join('');
    writeFileSync(file('own.pem'), valid);
    await restartThird({ 'peer-cert-file': '@/own.pem', 'peer-key-file': '@/own.pem' });
    const tolerance = async () => (await cluster.status()).failureTolerance;
    await expect.poll(tolerance).toBe(1);
    const make = await certificateMaker();
    const issuer = readKeyPair(file('ca.crt'), file('ca.key'));
    for (const [lifetimeMs, problem, logLine] of [
      [600_000, 'warning certificate-expiring', /--peer-cert-file: the certificate expires at/],
      [1000, 'critical certificate-expired', /--peer-cert-file: the certificate expired at/],
    ] as const) {
      const { cert, key } = make({ hosts: ['127.0.0.1'], usages: ['server', 'client'], lifetimeMs, issuer });
      writeFileSync(file('own.pem'), cert + key);
      await expect.poll(cluster.problems).toContain(`n3 ${problem}`);
      await cluster.third.logs(logLine);
    }
    expect(await tolerance()).toBe(0);
    expect(await line()).toContain('A certificate has expired.');
    writeFileSync(file('own.pem'), valid);
    await expect.poll(tolerance).toBe(1);
    copyFileSync(file('machine.crt'), file('own.pem'));
    await expect.poll(cluster.problems).toContain('n3 warning tls-files-unusable');
  });

  it('is named with another one that has the same mistake', async () => {
    await start('client certificates');
    await cluster.addThird('voter');
    copyFileSync(file('both-cas.crt'), file('trusted.crt'));
    for (const machine of [cluster.third, cluster.voters[1]])
      await cluster.restart(machine, { 'trusted-ca-file': '@/trusted.crt' });
    await expect
      .poll(cluster.problems)
      .toEqual(expect.arrayContaining(['n2 critical admits-more', 'n3 critical admits-more']));
    expect(await line()).toContain('Security: partly open.');
    copyFileSync(file('ca.crt'), file('trusted.crt'));
    await expect.poll(line).toContain('Security: closed.');
  });

  it.runIf(HAS_OWN_HOST)('keeps the schemes of its registered URLs', async () => {
    await start('passwords');
    await cluster.addThird('voter');
    expect(schemes(await restartThird(DEFAULT_URLS))).toEqual(['https', 'https']);
    const peerUrl = `http://${cluster.third.ownHost}:2380`;
    await cluster.admin.cluster.memberUpdate(cluster.third.server.memberId, [peerUrl]);
    await restartThird({ 'listen-peer-urls': peerUrl });
    await expect
      .poll(() => readFileSync(join(cluster.third.dataDir, 'member/known-members'), 'utf8'))
      .toContain(peerUrl);
    // The directory is now that of a member which never had TLS.
    rmSync(join(cluster.third.dataDir, 'client-tls'));
    expect(schemes(await restartThird(DEFAULT_URLS))).toEqual(['http', 'http']);
    await expect.poll(cluster.problems).toContain('n3 critical admits-more');
  });
});

it.runIf(HAS_OWN_HOST)(
  'a standby that gets certificates keeps its plain peer URL while all members have one',
  async () => {
    const machines = await Machines.open();
    onTestFinished(() => machines.end());
    const voter = await machines.start('n1');
    const standby = await machines.add('n2');
    standby.ownHost = newOwnHost();
    const flags = [`--join=${voter.peerUrl}`, '--listen-client-urls=', '--listen-peer-urls='];
    await (await standby.start(...flags)).server.joined;
    await standby.stop();
    await standby.start(...flags, '--auto-tls', '--peer-auto-tls');
    expect(schemes(standby.server)).toEqual(['https', 'http']);
  },
);
