// Three real members, of which one has a small heap and gets no request from a client.
import { TestCluster, type TestMember, waitUntil } from '@understudy/testbed';
import { expect, it, onTestFinished } from 'vitest';
import { base64, type JsonAnswer, jsonCall } from '../json-call.js';

const SMALL_HEAP = { NODE_OPTIONS: '--max-old-space-size=28' };
/** Several times what the small member has room for. */
const MAX_TXNS = 1000;

async function start(flags: readonly string[]) {
  const cluster = await TestCluster.prepare({ flags: ['--election-timeout=3000', ...flags] });
  onTestFinished(() => cluster.stop());
  const [small, large, other] = cluster.members as [TestMember, TestMember, TestMember];
  const startSmall = (env: Record<string, string>): Promise<void> => {
    small.process.start([], env);
    return small.process.answers(`${small.clientUrl}/readyz`);
  };
  for (const { process } of [large, other]) process.start();
  await startSmall(SMALL_HEAP);
  const call = (path: string, body: object): Promise<JsonAnswer> => jsonCall(large.clientUrl, `/v3/${path}`, body);
  /** Long keys take the most heap for a request. */
  const fill = async (): Promise<unknown> => {
    for (let txn = 0; txn < MAX_TXNS; txn++) {
      const keys = Array.from({ length: 10 }, (_, at) => base64(`k/${txn}/${at}`.padEnd(10_000)));
      const { status, body } = await call('kv/txn', { success: keys.map((key) => ({ request_put: { key } })) });
      if (status !== 200) return body['message'];
    }
    return 'nothing was refused';
  };
  const takesPuts = async (): Promise<boolean> => {
    const { alarms = [] } = (await call('maintenance/alarm', { action: 'GET' })).body as { alarms?: object[] };
    for (const alarm of alarms) await call('maintenance/alarm', { ...alarm, action: 'DEACTIVATE' });
    return (await call('kv/put', { key: base64('next') })).status === 200;
  };
  return { small, large, startSmall, call, fill, takesPuts };
}

it('writes end with NOSPACE before the smallest heap is full, also while that member is down, and go on after a compaction', async () => {
  const { small, large, startSmall, call, fill, takesPuts } = await start([]);
  await waitUntil('the limit is published', () => small.process.output.includes('published the limit of memory'));
  await small.process.stop();
  expect(await fill()).toContain('database space exceeded');
  expect(String((await call('maintenance/status', {})).body['errors'])).toContain(`of heap, and member ${small.name}`);
  expect(large.process.output).toContain('refusing writes for lack of memory');
  expect(await takesPuts()).toBe(false);
  await startSmall(SMALL_HEAP);
  const keys = { key: base64('k/'), range_end: base64('k0') };
  const { header } = (await call('kv/deleterange', keys)).body as { header: { revision: string } };
  await call('kv/compaction', { revision: header.revision, physical: true });
  await waitUntil('puts are accepted again', takesPuts);
  expect((await jsonCall(small.clientUrl, '/v3/kv/range', { key: base64('next') })).body['count']).toBe('1');
}, 180_000);

it('a cluster of the earlier version gets NOSPACE from the small member itself, and goes on when that has more heap', async () => {
  const { small, startSmall, fill, takesPuts } = await start(['--max-cluster-version=2']);
  expect(await fill()).toContain('database space exceeded');
  expect(small.process.running).toBe(true);
  await small.process.stop();
  await startSmall({});
  await waitUntil('puts are accepted again', takesPuts);
}, 180_000);
