/** Three voters with small heaps, whose keys have more bytes than one answer may take. */
import { createInterface } from 'node:readline';
import { Readable } from 'node:stream';
import { Client } from '@understudy/client';
import { TestCluster, type TestMember } from '@understudy/testbed';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { base64 } from '../json-call.js';

const KEYS = 400;
const VALUE = Buffer.alloc(100_000, 'v');
const SMALL_HEAP = { NODE_OPTIONS: '--max-old-space-size=80' };
const TOO_LARGE = { outcome: 'not-applied', message: expect.stringContaining('the answer would take') };

let cluster: TestCluster;

function connect(member: number, transport: 'grpc' | 'websocket' = 'grpc'): Client {
  const { clientUrl } = cluster.members[member] as TestMember;
  const client = new Client({ endpoints: [clientUrl] }, { transport, timeoutMs: 60_000 });
  onTestFinished(() => client.close());
  return client;
}

beforeAll(async () => {
  cluster = await TestCluster.prepare({ flags: ['--election-timeout=5000'] });
  for (const { process } of cluster.members) process.start([], SMALL_HEAP);
  await Promise.all(cluster.members.map(({ process, clientUrl }) => process.answers(`${clientUrl}/readyz`)));
});
afterAll(() => cluster.stop());

/** Returns the next revision. */
async function fill(client: Client, prefix: string): Promise<number> {
  let revision = 0;
  for (let at = 0; at < KEYS; at++) revision = (await client.put(`${prefix}${at}`, VALUE)).header.revision;
  return revision + 1;
}

async function previousBytes(client: Client, startRevision: number): Promise<number[]> {
  const lengths: number[] = [];
  for await (const { prevKv } of client.watch({ prefix: 'jobs/' }, { prevKv: true, startRevision })) {
    if (lengths.push(prevKv?.value.length ?? 0) === KEYS) break;
  }
  return lengths;
}

async function previousBytesInJson({ clientUrl }: TestMember, revision: number, fragment: boolean): Promise<number[]> {
  const range = { key: base64('jobs/'), range_end: base64('jobs0') };
  const body = JSON.stringify({ create_request: { ...range, prev_kv: true, start_revision: revision, fragment } });
  const input = Readable.fromWeb((await fetch(`${clientUrl}/v3/watch`, { method: 'POST', body })).body as never);
  onTestFinished(() => void input.destroy());
  const lengths: number[] = [];
  for await (const line of createInterface({ input })) {
    const { events = [] } = JSON.parse(line).result as { events?: { prev_kv: { value: string } }[] };
    for (const { prev_kv } of events) lengths.push(Buffer.byteLength(prev_kv.value, 'base64'));
    if (lengths.length === KEYS) break;
  }
  return lengths;
}

it('a deletion with previous values is refused, and one without them reaches every watch with previous values', async () => {
  const client = connect(0, 'websocket');
  const revision = await fill(client, 'jobs/');
  await expect(client.delete({ prefix: 'jobs/' }, { prevKv: true })).rejects.toMatchObject(TOO_LARGE);
  const [, second, third] = cluster.members as [TestMember, TestMember, TestMember];
  const early = [previousBytes(connect(1), revision), previousBytesInJson(third, revision, true)];
  expect(await client.delete({ prefix: 'jobs/' })).toMatchObject({ deleted: KEYS, header: { revision } });
  const late = [previousBytes(connect(2, 'websocket'), revision), previousBytesInJson(second, revision, false)];
  expect(await Promise.all([...early, ...late])).toEqual(Array(4).fill(Array(KEYS).fill(VALUE.length)));
  expect(cluster.members.map(({ process }) => process.running)).toEqual([true, true, true]);
});

it('the keys of a lease are listed until they would not fit', async () => {
  const client = connect(0);
  const { id } = await client.lease.grant(600);
  const attach = (at: number) => client.put(`${at}`.padEnd(VALUE.length), '', { lease: id });
  await attach(0);
  expect((await client.lease.timeToLive(id, { keys: true })).keys).toHaveLength(1);
  for (let at = 1; at < KEYS; at++) await attach(at);
  await expect(client.lease.timeToLive(id, { keys: true })).rejects.toMatchObject({ message: TOO_LARGE.message });
});
