import { cp } from 'node:fs/promises';
import { Client } from '@understudy/client';
import { LadderService } from '@understudy/protocol';
import { Authority, lacks, waitUntil } from '@understudy/testbed';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { type Machine, Machines, QUICK_POLICY } from '../machines.js';

const { clusterStatus, policyGet, policySet } = LadderService.methods;
const SECRET = 'a secret that is long enough';

let machines: Machines;
let leader: Machine;
let root: Client;
const clients: Client[] = [];

beforeEach(async () => {
  machines = await Machines.open();
});
afterEach(async () => {
  await Promise.all(clients.splice(0).map((client) => client.close()));
  await machines.end();
});

function clientOf({ clientUrl }: Machine, user: string): Client {
  const client = new Client({ endpoints: [clientUrl], auth: { user, password: 'pw' } }, { timeoutMs: 20_000 });
  clients.push(client);
  return client;
}

async function startLeader(flags: readonly string[] = [], scheme = 'http'): Promise<void> {
  leader = await (await machines.add('n1', scheme)).start(`--policy=${QUICK_POLICY} failoverAfter=1s`, ...flags);
  await leader.server.joined;
}

async function turnUsersOn(): Promise<void> {
  const setup = new Client({ endpoints: [leader.clientUrl] });
  for (const user of ['root', 'alice']) await setup.auth.userAdd(user, { password: 'pw' });
  await setup.auth.userGrantRole('root', 'root');
  await setup.auth.enable();
  await setup.close();
  root = clientOf(leader, 'root');
}

const join = (name: string, ...flags: string[]) => machines.start(name, `--join=${leader.clientUrl}`, ...flags);
const wantVoters = (size: number) =>
  root.call(policySet, { fields: [{ name: 'activeSize', value: `${size}` }], reset: [], version: 0 });
const status = async () => (await root.call(clusterStatus, {})).explain.join('\n');
const becomesMember = ({ name }: Machine) =>
  waitUntil(`${name} is a member`, async () => (await root.cluster.memberList()).members.some((m) => m.name === name));
const trusted = async () =>
  (await root.ladder.standbyList()).standbys.filter((one) => one.untrusted === undefined).map(({ name }) => name);

describe('while users are on', { timeout: 60_000 }, () => {
  it('a new machine forwards clients and says what is missing, until root approves it', async () => {
    await startLeader();
    await turnUsersOn();
    const stranger = await join('s');
    const advice = `run "ctl standby approve ${stranger.registration}" as root`;
    expect(await stranger.logs(/does not become a member/)).toContain(advice);
    expect(await leader.logs(/is not activated/)).toContain(advice);
    const { settings } = await root.call(policyGet, {});
    expect(settings.find(({ name }) => name === 'activeSize')?.value).toBe('auto');
    await wantVoters(3);
    expect(await status()).toMatch(/no standby can be activated: 1 not approved.*neither --cluster-secret-file nor/s);
    await clientOf(stranger, 'root').put('through', 'the standby');
    await expect(clientOf(leader, 'alice').ladder.standbyApprove('s')).rejects.toThrow(/permission denied/);
    await expect(root.ladder.standbyApprove('t')).rejects.toMatchObject({ code: 'NOT_FOUND' });
    await expect(root.ladder.standbyApprove('')).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' });
    await leader.stop();
    await leader.start();
    expect(await trusted()).toEqual([]);
    expect(await root.ladder.standbyApprove('s')).toMatchObject({ changed: true });
    await becomesMember(stranger);
    expect(stranger.log.filter((line) => line.includes('does not become a member'))).toHaveLength(1);
  });

  it('the secret of the cluster makes a machine trusted, and no other secret does', async () => {
    await startLeader([`--cluster-secret-file=${await machines.file('right', SECRET)}`]);
    await turnUsersOn();
    await wantVoters(3);
    const wrong = await join('wrong', `--cluster-secret-file=${await machines.file('wrong', `${SECRET}?`)}`);
    await wrong.logs(/--cluster-secret-file differs from the leader's/);
    await becomesMember(await join('right', `--cluster-secret-file=${await machines.file('line', `${SECRET}\r\n`)}`));
    expect(wrong.server.mode).toBe('standby');
  });

  it('a secret proves nothing to a leader that has none', async () => {
    await startLeader();
    await turnUsersOn();
    const machine = await join('s', `--cluster-secret-file=${await machines.file('secret', SECRET)}`);
    await machine.logs(/the leader has no --cluster-secret-file/);
  });

  it.skipIf(lacks('openssl')).each([true, false])('a peer certificate counts if it is checked: %s', async (checked) => {
    const authority = new Authority(machines.directory);
    const { certFile, keyFile } = authority.sign('peer');
    const files = [`--peer-cert-file=${certFile}`, `--peer-key-file=${keyFile}`];
    const tls = checked ? [...files, `--peer-trusted-ca-file=${authority.caFile}`] : ['--peer-auto-tls'];
    await startLeader(tls, 'https');
    await turnUsersOn();
    const machine = await (await machines.add('s', 'https')).start(`--join=${leader.peerUrl}`, ...tls);
    await machine.server.joined;
    expect(await trusted()).toEqual(checked ? ['s'] : []);
  });

  it('a machine that was registered before stays trusted, and no other gets that by its name, URL or registration', async () => {
    await startLeader();
    const old = await join('old');
    await old.server.joined;
    await turnUsersOn();
    await old.stop();
    const copy = await machines.add('copy');
    await cp(old.dataDir, copy.dataDir, { recursive: true });
    await copy.start(`--join=${leader.peerUrl}`);
    const atItsUrl = await join('at-its-url', `--initial-advertise-peer-urls=${old.peerUrl}`);
    const namesake = await join('old');
    for (const machine of [copy, atItsUrl]) await machine.logs(/has its registration or its peer URLs, and it is not/);
    await namesake.server.joined;
    await expect(root.ladder.standbyApprove('old')).rejects.toThrow(/2 machines are "old"/);
    await wantVoters(3);
    expect(await status()).toContain('1 not approved, 1 not connected');
    await old.start('--zone=another');
    await waitUntil('it is a member', () => old.server.mode === 'peer');
    expect([copy, atItsUrl, namesake].map(({ server }) => server.mode)).toEqual(['standby', 'standby', 'standby']);
  });

  it('a machine is believed that a member has lost its disk only after an approval', async () => {
    await startLeader();
    await turnUsersOn();
    await wantVoters(3);
    const machine = await join('s');
    await machine.server.joined;
    await root.ladder.standbyApprove(machine.peerUrl);
    await becomesMember(machine);
    await machine.wipe();
    await machine.start(`--join=${leader.peerUrl}`);
    await machine.logs(/member s .* has its peer URLs, and it is not trusted/);
    expect(await status()).toContain(`ctl standby approve ${machine.registration}`);
    const isLost = () => leader.log.some((line) => line.includes('is back without its data'));
    expect(isLost() || (await status()).includes('back without its data')).toBe(false);
    await root.ladder.standbyApprove('s');
    await waitUntil('it is a member again', () => machine.server.mode === 'peer');
    expect(isLost()).toBe(true);
  });

  it('a member that an operator adds is the machine at its URL, not the first that says so', async () => {
    await startLeader();
    await turnUsersOn();
    await root.put('key', 'value');
    const wanted = await machines.add('wanted');
    await root.cluster.memberAdd({ peerUrls: [wanted.peerUrl], isLearner: true });
    const thief = await join('thief', `--initial-advertise-peer-urls=${wanted.peerUrl}`);
    await thief.logs(/no connection to the peer/);
    expect((await root.cluster.memberList()).members.map(({ name }) => name).sort()).toEqual(['', 'n1']);
    await thief.stop();
    await becomesMember(await wanted.start(`--join=${leader.clientUrl}`));
  });
});

describe('--cluster-secret-file', () => {
  it('is refused if it is missing, a folder, too short or too long', async () => {
    const start = (file: string) => machines.start('n', `--cluster-secret-file=${file}`);
    await expect(start(`${machines.directory}/none`)).rejects.toThrow(/--cluster-secret-file: .* no such file/);
    await expect(start(machines.directory)).rejects.toThrow(/is a directory/);
    await expect(start(await machines.file('long', 'x'.repeat(5000)))).rejects.toThrow(/more than 4096 bytes/);
    await expect(start(await machines.file('short', `abc${'\n'.repeat(20)}`))).rejects.toThrow(/has 3 bytes/);
  });
});
