// Bits flip in the value files of members. The tests of one cluster build on each other.
import { open, readdir, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { Client } from '@understudy/client';
import {
  IntegrityPeerService,
  KVService,
  PutRequest,
  RangeRequest,
  StateReadRequest,
  TxnRequest,
} from '@understudy/protocol';
import { TestCluster, type TestMember, waitUntil } from '@understudy/testbed';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { capture } from '../capture.js';

const KEYS = 60;
/** The first one is larger than a peer call, and too large for the cache, from which a member would repair it. */
const valueFor = (key: number): string => `<value ${key}>`.padEnd(key === 0 ? 1_300_000 : 1000, '.');

let cluster: TestCluster;
let client: Client;

const ctl = (...args: string[]) => capture([`--endpoints=${cluster.endpoints.join()}`, ...args]);
const logs = ({ process }: TestMember, text: string) => waitUntil(text, async () => process.output.includes(text));

async function stateFiles({ dataDir }: TestMember, ending: string): Promise<string[]> {
  const state = join(dataDir, 'member', 'state');
  const names = await readdir(state, { recursive: true });
  return names.filter((name) => name.endsWith(ending)).map((name) => join(state, name));
}

async function corrupt(member: TestMember, key: number): Promise<void> {
  await waitUntil(`value ${key} is on disk`, async () => {
    for (const path of await stateFiles(member, '.values')) {
      const at = (await readFile(path)).indexOf(`<value ${key}>`);
      if (at === -1) continue;
      const file = await open(path, 'r+');
      await file.write('=', at);
      await file.close();
      return true;
    }
    return false;
  });
}

async function expectAllValues(): Promise<void> {
  for (const endpoint of cluster.endpoints) {
    const { kvs } = await client.range({ prefix: 'key/' }, { endpoint });
    expect(kvs.filter((kv, key) => kv.text() === valueFor(key)).length).toBe(KEYS);
  }
}

async function start(voters: number, ...flags: string[]): Promise<void> {
  // The log is too short to rebuild a state.
  cluster = await TestCluster.start({
    voters,
    flags: [...flags, '--snapshot-count=10', '--snapshot-catchup-entries=5'],
  });
  client = new Client({ endpoints: cluster.endpoints }, { timeoutMs: 60_000 });
  for (const member of cluster.members) await logs(member, 'the cluster has a new version');
  for (let key = 0; key < KEYS; key++) await client.put(`key/${100 + key}`, valueFor(key), { retry: 'at-least-once' });
}

async function stop(): Promise<void> {
  await client?.close();
  await cluster?.stop();
}

describe('members with corrupt records', { timeout: 180_000 }, () => {
  beforeAll(() => start(3), 180_000);
  afterAll(stop);

  it('repair each other if each is corrupt in another place', async () => {
    for (const [at, member] of cluster.members.entries()) await corrupt(member, at);
    const { code, stdout } = await ctl('scrub', '--cluster');
    expect([code, stdout]).toEqual([0, expect.stringMatching(/^(.*healthy; .*repaired records: 1\n){3}$/)]);
    await expectAllValues();
    expect((await ctl('events')).stdout).toMatch(/n\d found corruption.*n\d repaired its state/s);
    expect((await ctl('status')).stdout).toMatch(/VERIFIED\n.* ago\n/);
  });

  it('give no records to a client', async () => {
    const request = StateReadRequest.create({ scanFrom: Uint8Array.of(0) });
    await expect(client.call(IntegrityPeerService.methods.read, request)).rejects.toMatchObject({
      code: 'UNIMPLEMENTED',
    });
  });

  it('keep their states if all restart while corrupt, and reassemble them', async () => {
    await Promise.all(cluster.members.map(({ process }) => process.end('SIGKILL')));
    for (const [at, member] of cluster.members.entries()) await corrupt(member, 10 + at);
    const [first, ...others] = cluster.members as [TestMember, ...TestMember[]];
    first.process.start();
    await logs(first, 'the repair of the state waits');
    expect(await (await fetch(`${first.clientUrl}/readyz`)).text()).toContain('STATE CORRUPT: no healthy leader');
    const read = client.get('key/130', { endpoint: first.clientUrl, consistency: 'serializable', retry: 'never' });
    await expect(read).rejects.toThrow('the state of this member is damaged');
    expect(await stateFiles(first, '.damaged')).toHaveLength(1);

    for (const { process } of others) process.start();
    for (const member of cluster.members) await logs(member, 'replaced the damaged state');
    await expectAllValues();
    expect(await stateFiles(first, '.damaged')).toEqual([]);
  });

  it('keep serving the other keys if a record has no good copy, and say so', async () => {
    for (const member of cluster.members) await corrupt(member, 0);
    const { code, stdout } = await ctl('scrub', '--cluster');
    expect([code, stdout.match(/CORRUPT/g)?.length]).toEqual([1, 3]);
    await waitUntil('the problem', async () => (await ctl('status')).stdout.includes('no reachable member has a copy'));
    expect((await client.get('key/121')).kv?.text()).toBe(valueFor(21));
    for (const endpoint of cluster.endpoints) expect((await fetch(`${endpoint}/readyz`)).status).toBe(200);
  });

  it('apply a write whose response needs that record, and fail only the response', async () => {
    const requestPut = PutRequest.create({ key: Buffer.from('other'), value: Buffer.from('written') });
    const requestRange = RangeRequest.create({ key: Buffer.from('key/100') });
    const txn = client.call(KVService.methods.txn, TxnRequest.create({ success: [{ requestRange }, { requestPut }] }));
    await expect(txn).rejects.toThrow('the request was applied');
    for (const endpoint of cluster.endpoints) expect((await client.get('other', { endpoint })).kv?.version).toBe(1);
  });

  it('say why a write waits, also if nobody can log in meanwhile', async () => {
    await logs(cluster.member('n1'), 'key/100');
    for (const command of ['user add root:r', 'user grant-role root root', 'auth enable']) {
      expect(await ctl(...command.split(' '))).toMatchObject({ code: 0 });
    }
    expect(await ctl('--user=root:r', 'put', 'key/100', '--ignore-value')).toMatchObject({ code: 1 });
    const { stdout } = await ctl('--user=root:r', 'status');
    expect(stdout.replace(/\s+/g, ' ')).toContain('cannot repair it: a write waits for it');
    expect(stdout).not.toContain('an election takes');
  });

  it('leave a sole survivor from which all other keys can be salvaged', async () => {
    await Promise.all(cluster.members.map(({ process }) => process.end('SIGKILL')));
    const survivor = cluster.member('n2');
    // With its saved index, the state would open.
    for (const index of await stateFiles(survivor, '.index')) await rm(index, { recursive: true });
    survivor.process.start();
    await waitUntil('the state is set aside', async () =>
      (await fetch(`${survivor.clientUrl}/readyz`).then((answer) => answer.text())).includes('STATE CORRUPT'),
    );
    await survivor.process.stop();
    expect(await ctl('recover', survivor.dataDir, '--yes')).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('--salvage'),
    });
    const { code, stdout, stderr } = await ctl('recover', survivor.dataDir, '--yes', '--salvage');
    expect([code, stderr, stdout.match(/^lost key: \S+/gm)]).toEqual([0, '', ['lost key: "key/100"']]);
    expect(stdout).toContain('doubtful key: "key/100"');
    survivor.process.start();
    await survivor.process.answers(`${survivor.clientUrl}/readyz`);
    const at = [`--endpoints=${survivor.clientUrl}`, '--user=root:r'];
    expect((await capture([...at, 'get', '--prefix', 'key/'])).stdout.match(/<value \d+>/g)).toHaveLength(KEYS - 1);
    expect(await capture([...at, 'scrub'])).toMatchObject({ code: 0 });
    expect(await readdir(join(survivor.dataDir, 'member', 'before-salvage'))).toHaveLength(1);
  });
});

describe('a corrupt leader of two voters that cannot fetch records', { timeout: 180_000 }, () => {
  beforeAll(() => start(2, '--scrub-interval=0', '--max-cluster-version=4', '--cluster-version-delay=0'), 180_000);
  afterAll(stop);

  it('hands over, and takes a snapshot from its successor', async () => {
    const leader = await cluster.leader();
    await corrupt(leader, 0);
    await capture([`--endpoints=${leader.clientUrl}`, 'scrub']);
    await logs(leader, 'replaced the damaged state');
    expect(leader.process.output).toContain('handed the leadership to a healthy member');
    await expectAllValues();
  });
});
