import { Readable } from 'node:stream';
import { readSnapshot } from '@understudy/mvcc';
import { StatusCode } from '@understudy/protocol';
import { expect, it } from 'vitest';
import { base64 } from '../json-call.js';
import { ALL_KEYS } from './api.js';
import { describeApis } from './describe-ways.js';
import type { Json } from './protocols.js';

const key = base64('key');
const value = base64('value');

/** With the status that the JSON gateway gives each. */
const BAD_CALLS: readonly [string, string, object, number, RegExp][] = [
  ['an empty key', '/v3/kv/put', { value: base64('x') }, 400, /etcdserver: key is not provided/],
  ['an unknown lease', '/v3/kv/put', { key, lease: '77' }, 404, /requested lease not found/],
  ['a future revision', '/v3/kv/range', { key, revision: '999999' }, 400, /future revision/],
  ['a future compaction', '/v3/kv/compaction', { revision: '999999' }, 400, /future revision/],
  ['an unknown member', '/v3/cluster/member/remove', { ID: '77' }, 404, /member not found/],
  [
    'a transaction of 129 operations',
    '/v3/kv/txn',
    { success: Array.from({ length: 129 }, (_, i) => ({ requestPut: { key: base64(`k${i}`) } })) },
    400,
    /too many operations in txn request/,
  ],
  [
    'a key put twice in one transaction',
    '/v3/kv/txn',
    { success: [1, 2].map(() => ({ requestPut: { key } })) },
    400,
    /duplicate key given in txn request/,
  ],
  [
    'a value over --max-request-bytes',
    '/v3/kv/put',
    { key, value: base64('v'.repeat(1_572_865)) },
    400,
    /request is too large/,
  ],
];

describeApis([], (api, way) => {
  const { call, must } = api;
  const fill = (keys: number, bytes: number) =>
    Promise.all(
      Array.from({ length: keys }, (_, i) =>
        must('kv/put', { key: base64(`key${i}`), value: base64('v'.repeat(bytes)) }),
      ),
    );

  it.each(BAD_CALLS)('%s is refused, and changes nothing', async (_what, path, request, status, text) => {
    const before = await api.revision();
    expect((await call(path, request))['error']).toMatch(text);
    if (api.protocol === 'JSON') expect((await way.http(path, JSON.stringify(request))).status).toBe(status);
    expect(await api.revision()).toBe(before);
  });

  it('a compacted revision is refused', async () => {
    await fill(2, 1);
    const revision = await api.revision();
    await must('kv/compaction', { revision });
    expect(await call('kv/range', { key, revision: revision - 1 })).toEqual({
      code: StatusCode.OUT_OF_RANGE,
      error: expect.stringContaining('required revision has been compacted'),
    });
  });

  it('the status has sizes above 0 without any key', async () => {
    const size = expect.stringMatching(/^[1-9]/);
    expect(await call('maintenance/status', {})).toMatchObject({ dbSize: size, dbSizeInUse: size });
  });

  it('a watch goes on after its request has ended, and ends when its client cancels it', async () => {
    const watch = api.open('watch', { create_request: { key } });
    watch.halfClose();
    expect(await watch.next()).toMatchObject({ created: true });
    expect(await way.watchCount()).toBe(1);
    await must('kv/put', { key, value });
    expect(await watch.next()).toMatchObject({ events: [{ kv: { key, value } }] });
    watch.cancel();
    await expect.poll(() => way.watchCount()).toBe(0);
  });

  it('a watch ends when its client disconnects', async () => {
    await must('watch', { create_request: { key } });
    api.disconnect();
    await expect.poll(() => way.watchCount()).toBe(0);
  });

  it('renewals are answered in order, and their stream ends after the last', async () => {
    await must('lease/grant', { ID: 77, TTL: 60 });
    const renewals = api.open('lease/keepalive', { ID: 77 });
    for (const ID of [78, 77]) renewals.send({ ID });
    renewals.halfClose();
    expect((await renewals.all()).map(({ ID, TTL = 0 }) => `${ID}: ${TTL}`)).toEqual(['77: 60', '78: 0', '77: 60']);
  });

  it('the alarm about damage refuses every change, and shows', async () => {
    await must('kv/put', { key, value });
    const alarm = { action: 'ACTIVATE', memberID: '77', alarm: 'CORRUPT' };
    await must('maintenance/alarm', alarm);
    const corrupt = { code: StatusCode.DATA_LOSS, error: expect.stringContaining('corrupt cluster') };
    expect([await call('kv/put', { key }), await call('kv/deleterange', { key })]).toEqual([corrupt, corrupt]);
    expect(await call('kv/range', { key })).toMatchObject({ kvs: [{ value }] });
    await way.synced();
    expect(JSON.parse((await way.http('/health')).text)).toEqual({ health: 'false', reason: 'ALARM CORRUPT' });
    await must('maintenance/alarm', { ...alarm, action: 'DEACTIVATE' });
    await must('kv/put', { key });
  });

  it('a snapshot is a complete file that describes its content', async () => {
    await must('kv/put', { key });
    await must('kv/compaction', { revision: await api.revision(), physical: true });
    await fill(10, 30_000);
    await must('kv/deleterange', { key });
    await must('auth/user/add', { name: api.protocol, password: 'secret' });
    const parts = await api.open('maintenance/snapshot', {}).all();
    expect(parts.length).toBeGreaterThan(3);
    const bytes = Buffer.concat(parts.map(({ blob }) => Buffer.from(blob as string, 'base64')));
    const status = await readSnapshot(Readable.from([bytes]), 1);
    expect(status).toMatchObject({ keys: 10, revision: await api.revision(), bytes: bytes.length });
  });

  it('a range of long values is complete, also beside a write', async () => {
    await fill(12, 1024 * 1024);
    const [{ kvs }] = await Promise.all([must('kv/range', ALL_KEYS), must('kv/put', { key, value })]);
    const sizes = (kvs as Json[]).map((kv) => Buffer.byteLength(kv['value'] as string, 'base64'));
    expect(sizes.filter((size) => size === 1024 * 1024)).toHaveLength(12);
  });
});
