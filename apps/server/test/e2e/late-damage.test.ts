/** A member with a large state serves before it has read all of it: it repairs damage that it finds later. */
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Client, op } from '@understudy/client';
import { dataDirectoryOf } from '@understudy/cluster/internal/directory';
import { openLevelStore } from '@understudy/store';
import { completed } from '@understudy/store/testing';
import { TestCluster, type TestMember, waitUntil } from '@understudy/testbed';
import { afterEach, expect, it } from 'vitest';

const TXNS = 120;
const KEYS_A_TXN = 100;

let cluster: TestCluster;
let client: Client;

afterEach(async () => {
  await client.close();
  await cluster.stop();
});

async function databaseOf({ dataDir }: TestMember): Promise<string> {
  const { state } = dataDirectoryOf(dataDir);
  return join(state, (await readFile(join(state, 'CURRENT'), 'utf8')).trim());
}

/** The first version of the state gets another value. LevelDB cannot know. */
async function damageState(database: string): Promise<void> {
  const store = await openLevelStore(database);
  const cursor = store.cursor({ gte: Uint8Array.of(0x10, 3) });
  const key = await new Promise<Uint8Array>((resolve, reject) => {
    cursor.next(1, (error, [first]) => (first === undefined ? reject(error) : resolve(first.key)));
  });
  cursor.close();
  const value = Buffer.from(store.getSync(key) as Uint8Array);
  value[value.length - 1] = 0;
  await completed((done) => store.batch([{ type: 'put', key, value }], { sync: true }, done));
  await completed((done) => store.close(done));
}

it('a member that finds damage while it serves repairs it from its peers', { timeout: 180_000 }, async () => {
  cluster = await TestCluster.start();
  client = new Client({ endpoints: cluster.endpoints }, { timeoutMs: 60_000 });
  for (let txn = 0; txn < TXNS; txn++) {
    const success = Array.from({ length: KEYS_A_TXN }, (_, i) => op.put(`key/${txn}/${i}`, 'value'));
    await client.txn({ compare: [], success });
  }
  const leader = await cluster.leader();
  const member = cluster.members.find((each) => each !== leader) as TestMember;
  await member.process.stop();
  member.process.start();
  const database = await databaseOf(member);
  // The folder gets this name when all its pieces are written.
  await waitUntil('a saved index', async () => (await readdir(`${database}.index`).catch(() => [])).length > 0);
  await member.process.stop();
  await damageState(database);
  member.process.start();
  await waitUntil('the repair', async () => member.process.output.includes('repaired the state on disk'));
  await member.process.answers(`${member.clientUrl}/readyz`);
  const alone = new Client({ endpoints: [member.clientUrl] }, { timeoutMs: 60_000 });
  const { count } = await alone.range({ prefix: 'key/' }, { countOnly: true });
  expect(count).toBe(TXNS * KEYS_A_TXN);
  expect((await alone.get('key/0/0')).kv?.text()).toBe('value');
  await alone.close();
});
