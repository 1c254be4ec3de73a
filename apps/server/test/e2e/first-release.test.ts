/** A server beside a stand-in, which gives the recorded answers of other releases. */
import { once } from 'node:events';
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import { join } from 'node:path';
import { TestCluster, type TestMember, waitUntil } from '@understudy/testbed';
import { afterAll, afterEach, beforeAll, expect, it } from 'vitest';
import { WebSocket } from 'ws';
import { filesIn } from './mixed-releases.js';

const WAYS_OUT = /runs 0\.1\.0.*Stop all machines.*or upgrade all of them to 0\.2\.0 first/;
const OTHER_CLUSTER = '00000000000000ff';

interface Report {
  readonly clusterId: string;
  readonly members: readonly { readonly id: string; readonly name: string; readonly directoryId: string }[];
}

interface StandIn {
  /** The header `server` of the client port. */
  readonly server: string;
  /** The first builds of 0.1.0 send no headers about themselves. */
  readonly isEarly?: boolean;
  readonly peerCluster?: string;
  readonly clientCluster?: string;
}

let cluster: TestCluster;
let own: TestMember;
let other: TestMember;
let report: Report;
const servers: Server[] = [];

const recordOf = ({ name }: TestMember) => report.members.find((one) => one.name === name) as Report['members'][0];
const knownFile = (): string => join(own.dataDir, 'member', 'known-members');

async function serve(url: string, headers: Record<string, string>, body: object): Promise<void> {
  const server = createServer((_request, response) => response.writeHead(200, headers).end(JSON.stringify(body)));
  servers.push(server.listen(Number(new URL(url).port), '127.0.0.1'));
  await once(server, 'listening');
}

/** It takes the addresses of `other`. */
async function standIn({ server, isEarly, peerCluster = report.clusterId, ...more }: StandIn): Promise<void> {
  const { id: memberId, directoryId } = recordOf(other);
  const identity = { clusterId: more.clientCluster ?? peerCluster, memberId, directoryId, soleVoterIndex: null };
  const machine = { 'understudy-machine': other.peerUrl, 'understudy-member': memberId };
  await serve(other.peerUrl, isEarly ? {} : machine, { ...report, clusterId: peerCluster });
  await serve(other.clientUrl, isEarly ? {} : { server, 'understudy-identity': JSON.stringify(identity) }, {});
}

/** Starts `own` like a member that has not run this release yet, and names the other machines only by its flags. */
function startFirst(): void {
  rmSync(knownFile(), { force: true });
  own.process.start();
}

/** The hello of c1fa51d8, which has protocol 5. Resolves with the number of the reason for its refusal. */
async function greetAsEarlyBuild(member: TestMember): Promise<number> {
  const { id, directoryId } = recordOf(member);
  const hello = Buffer.concat([Buffer.from([1, 1, 0, 1, 0, 5, 0, directoryId.length]), Buffer.alloc(32)]);
  for (const [at, hex] of [report.clusterId, id, recordOf(own).id, '63'].entries())
    hello.writeBigUInt64BE(BigInt(`0x${hex}`), 8 + 8 * at);
  const socket = new WebSocket(`${own.peerUrl}/understudy/peer`);
  await once(socket, 'open');
  socket.send(Buffer.concat([hello, Buffer.from(directoryId)]));
  const [answer] = await once(socket, 'message');
  socket.terminate();
  return answer[2];
}

beforeAll(async () => {
  cluster = await TestCluster.start({ flags: ['--ballast-bytes=0'] });
  [own, other] = cluster.members as [TestMember, TestMember];
  report = await waitUntil('all members have published themselves', async () => {
    const answer = (await (await fetch(`${own.peerUrl}/members`)).json()) as Report;
    const isStored = readFileSync(knownFile(), 'utf8').includes('ownProtocol');
    return isStored && answer.members.every(({ directoryId }) => directoryId !== '') && answer;
  });
  await Promise.all(cluster.members.map(({ process }) => process.end('SIGKILL')));
});

afterEach(async () => {
  await Promise.all(cluster.members.map(({ process }) => process.running && process.end('SIGKILL')));
  await Promise.all(servers.splice(0).map((server) => once(server.close(), 'close')));
});

afterAll(() => cluster.stop());

it('a member that has joined with this release refuses 0.1.0, and stops only if it is left without a quorum', async () => {
  await standIn({ server: 'understudy/0.1.0' });
  own.process.start();
  await own.process.answers(`${own.peerUrl}/members`);
  expect(await greetAsEarlyBuild(other)).toBe(6);
  await waitUntil('the log says why', () => /a member is refused: it runs 0\.1\.0/.test(own.process.output));
  await greetAsEarlyBuild(cluster.member('n3'));
  expect(await own.process.exited()).toMatchObject({ code: 1 });
  expect(own.process.output.split('\n').at(-1)).toMatch(WAYS_OUT);
});

it.each<[string, StandIn]>([
  ['the last build', { server: 'understudy/0.1.0' }],
  ['the first build', { server: '', isEarly: true }],
])('a first start beside %s of 0.1.0 exits with code 1, and changes no byte', async (_build, answers) => {
  await standIn(answers);
  rmSync(knownFile(), { force: true });
  const before = filesIn(own.dataDir);
  startFirst();
  expect(await own.process.exited()).toMatchObject({ code: 1 });
  expect(own.process.output.split('\n').at(-1)).toMatch(WAYS_OUT);
  expect(filesIn(own.dataDir)).toEqual(before);
});

it('a new machine does not join 0.1.0, and creates no directory', async () => {
  await standIn({ server: 'understudy/0.1.0' });
  const { process, dataDir } = await cluster.prepareMachine('new', [`--join=${other.peerUrl}`]);
  process.start();
  expect(await process.exited()).toMatchObject({ code: 1 });
  expect(process.output).toMatch(WAYS_OUT);
  expect(existsSync(dataDir)).toBe(false);
});

it('a new machine is not stopped by 0.1.0 of another cluster at the address of a member', async () => {
  await standIn({ server: 'understudy/0.2.0' });
  await serve(cluster.member('n3').peerUrl, {}, { ...report, clusterId: OTHER_CLUSTER });
  const { process, dataDir } = await cluster.prepareMachine('newer', [`--join=${other.peerUrl}`]);
  process.start();
  await waitUntil('the check is over', () => existsSync(dataDir) || !process.running);
  expect(process.output).not.toContain('0.1.0');
});

it.each<[string, StandIn]>([
  ['0.2.0', { server: 'understudy/0.2.0' }],
  ['a proxy', { server: 'nginx' }],
  ['0.1.0 of another cluster', { server: 'understudy/0.1.0', peerCluster: OTHER_CLUSTER }],
  ['a client URL that leads to another cluster', { server: 'understudy/0.1.0', clientCluster: OTHER_CLUSTER }],
])('a first start goes on beside %s', async (_what, answers) => {
  await standIn(answers);
  startFirst();
  await own.process.answers(`${own.peerUrl}/members`);
  expect(own.process.running).toBe(true);
});
