import { cp } from 'node:fs/promises';
import { askCluster } from '@understudy/cluster/internal/peers';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { jsonCall } from '../json-call.js';
import { type Machine, Machines } from '../machines.js';

type Three = [Machine, Machine, Machine];

const QUICK = ['--heartbeat-interval=50', '--election-timeout=500'];

let machines: Machines;
let members: Three;
beforeEach(async () => {
  machines = await Machines.open();
  members = [await machines.add('a'), await machines.add('b'), await machines.add('c')];
  await startAll(members, () => [listOf(members)]);
});
afterEach(() => machines.end());

const listOf = (all: Machine[]) => `--initial-cluster=${all.map(({ name, peerUrl }) => `${name}=${peerUrl}`)}`;
const urlsOf = (all: Machine[]) => all.map(({ peerUrl }) => peerUrl).sort();

async function startAll(all: Machine[], flags: (machine: Machine) => string[]): Promise<void> {
  await Promise.all(all.map(async (machine) => (await machine.start(...QUICK, ...flags(machine))).server.joined));
}

/** Stops the machine, and copies its directory to a new address. */
async function copyOf(machine: Machine): Promise<Machine> {
  await machine.stop();
  const copy = await machines.add(machine.name);
  await cp(machine.dataDir, copy.dataDir, { recursive: true });
  return copy;
}

async function listedAt({ peerUrl }: Machine): Promise<string[] | undefined> {
  return (await askCluster([peerUrl]))[0]?.members.flatMap(({ peerUrls }) => peerUrls).sort();
}

async function update(at: Machine, { name, peerUrl }: Machine): Promise<void> {
  const id = (await askCluster([at.peerUrl]))[0]?.members.find((member) => member.name === name)?.id;
  const request = { ID: String(BigInt(`0x${id}`)), peerURLs: [peerUrl] };
  await expect.poll(async () => (await jsonCall(at.clientUrl, '/v3/cluster/member/update', request)).status).toBe(200);
}

it.each<[string, (all: Three, own: Machine) => string[]]>([
  ['--initial-cluster', (all) => [listOf(all)]],
  ['--bootstrap-expect', (all) => ['--bootstrap-expect=3', `--join=${urlsOf(all)}`]],
  ['--join of the first', ([first], own) => (own === first ? [] : [`--join=${first.peerUrl}`])],
])('members that all get new addresses find each other through %s', { tags: ['slow'] }, async (_, flags) => {
  const moved = (await Promise.all(members.map(copyOf))) as Three;
  await startAll(moved, (own) => flags(moved, own));
  await expect.poll(() => listedAt(moved[0])).toEqual(urlsOf(moved));
});

it('both sides report it if the old hosts of all voters boot after a move', { tags: ['slow'] }, async () => {
  const moved = (await Promise.all(members.map(copyOf))) as Three;
  await startAll(moved, () => [listOf(moved)]);
  await expect.poll(() => listedAt(moved[0])).toEqual(urlsOf(moved));
  await startAll(members, () => [listOf(members)]);
  for (const [first] of [moved, members]) await first.logs(/the cluster also runs at/);
});

it('a copy of a stopped voter is refused until an operator gives the member its address', async () => {
  const [a, b, c] = members;
  const copy = await copyOf(c);
  await expect(copy.start()).rejects.toThrow(/does not name.*member update.*--force-new-cluster/);
  await update(a, copy);
  await startAll([copy], () => []);
  expect(await listedAt(copy)).toEqual(urlsOf([a, b, copy]));
});

it('a copy of a running voter is refused even if its flags name the cluster', async () => {
  const [a, , c] = members;
  const copy = await copyOf(c);
  await startAll([c], () => []);
  await expect(copy.start(`--join=${a.peerUrl}`)).rejects.toThrow(/runs as the same member/);
});

it('a copy whose flags name other machines does not connect to its original', { tags: ['slow'] }, async () => {
  const [a, , c] = members;
  const copy = await copyOf(c);
  await copy.start(...QUICK, `--join=${(await machines.add('other')).peerUrl}`);
  await copy.logs(/connects only to machines that its flags name/);
  expect(await listedAt(a)).toEqual(urlsOf(members));
});

it('members start one by one beside another cluster at an address in their flags', async () => {
  const [a, b, c] = members;
  await Promise.all([a.stop(), b.stop(), c.wipe()]);
  await startAll([c], () => []);
  await a.start(...QUICK, listOf(members));
  await a.logs(/the members that answer are cluster/);
  await startAll([b], () => [listOf(members)]);
  expect((await jsonCall(b.clientUrl, '/v3/kv/put', { key: 'aw==' })).status).toBe(200);
});
