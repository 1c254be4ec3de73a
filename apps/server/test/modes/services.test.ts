import { randomBytes } from 'node:crypto';
import { Client } from '@understudy/client';
import { LadderService } from '@understudy/protocol';
import { waitUntil } from '@understudy/testbed';
import { afterEach, describe, expect, it, onTestFinished } from 'vitest';
import { RpcSocket } from '../../src/net/rpc-socket.js';
import { base64, jsonCall } from '../json-call.js';
import { type LoneServer, startLoneServer } from '../lone-server.js';

let lone: LoneServer;
let client: Client;

async function begin(...flags: string[]): Promise<void> {
  lone = await startLoneServer(flags);
  client = new Client({ endpoints: [lone.clientUrl] });
}

afterEach(async () => {
  await client.close();
  await lone.end();
});

const SHORT_LEASES = ['--election-timeout=200', '--heartbeat-interval=20'];

async function metrics(): Promise<Map<string, number>> {
  const text = await (await fetch(`${lone.clientUrl}/metrics`)).text();
  const rows = [...text.matchAll(/^([a-z_]+(?:\{[^}]*\})?) (\S+)$/gm)];
  return new Map(rows.map(([, name, value]) => [name as string, Number(value)]));
}

describe('leases', () => {
  it('a key goes with its lease, and stays as long as the lease is kept alive', async () => {
    await begin(...SHORT_LEASES);
    const grant = async (): Promise<string> => {
      const { body } = await jsonCall(lone.clientUrl, '/v3/lease/grant', { TTL: '3' });
      return body['ID'] as string;
    };
    // The kept lease is the older one, so it would end first.
    const [kept, ends] = [await grant(), await grant()];
    for (const [key, lease] of [
      ['ends', ends],
      ['kept', kept],
    ] as const) {
      await jsonCall(lone.clientUrl, '/v3/kv/put', { key: base64(key), value: base64('x'), lease });
    }
    await waitUntil('the lease that nobody keeps has ended', async () => {
      await jsonCall(lone.clientUrl, '/v3/lease/keepalive', { ID: kept });
      return (await client.get('ends')).kv === undefined;
    });
    expect((await client.get('kept')).kv?.text()).toBe('x');
    const left = await jsonCall(lone.clientUrl, '/v3/lease/timetolive', { ID: ends });
    expect(left.body).toMatchObject({ TTL: '-1' });
  });
});

describe('compaction', () => {
  it('is done automatically once history is older than the retention', async () => {
    await begin('--auto-compaction-retention=200ms');
    for (let i = 0; i < 5; i++) await client.put('key', String(i));
    const { header } = await client.put('key', 'last');
    await waitUntil('compacted', async () => {
      const compacted = (await metrics()).get('etcd_debugging_mvcc_compact_revision') ?? 0;
      return compacted >= header.revision;
    });
    await expect(client.get('key', { revision: header.revision - 1 })).rejects.toMatchObject({ code: 'OUT_OF_RANGE' });
    expect((await client.get('key')).kv?.text()).toBe('last');
  });

  it('does not change the hash of the revision that it compacts', async () => {
    await begin();
    for (let i = 0; i < 20; i++) await client.put(`key/${i % 3}`, String(i));
    const { header } = await client.delete('key/1');
    const hash = async (revision: number): Promise<unknown> => {
      const { body } = await jsonCall(lone.clientUrl, '/v3/maintenance/hashkv', { revision });
      return { hash: body['hash'], compacted: body['compact_revision'], revision: body['hash_revision'] };
    };
    const before = await hash(header.revision);
    expect(before).toEqual({ hash: expect.any(Number), compacted: '-1', revision: String(header.revision) });
    await client.compact(header.revision, { physical: true });
    expect(await hash(header.revision)).toEqual(before);
    expect(await hash(0)).toMatchObject({ compacted: String(header.revision) });
  });

  it('a physical one is answered when the records are gone', async () => {
    await begin();
    for (let i = 0; i < 50; i++) await client.put('key', String(i));
    const { header } = await client.put('key', 'last');
    const before = (await metrics()).get('etcd_mvcc_db_total_size_in_use_in_bytes') as number;
    const answer = await jsonCall(lone.clientUrl, '/v3/kv/compaction', { revision: header.revision, physical: true });
    expect(answer.status).toBe(200);
    expect((await metrics()).get('etcd_mvcc_db_total_size_in_use_in_bytes')).toBeLessThan(before / 10);
  });
});

describe('the quota', () => {
  it.each([
    [2_000, 5, /^Run "ctl alarm disarm"/],
    [36_000, 5, /^Run "ctl compact 2".*Then run "ctl alarm disarm"\.$/],
    [2_000, 6, /^The leader clears the alarm(?!.*disarm)/],
    [36_000, 6, /^(?!.*disarm)Run "ctl compact 2".*Nothing compacts.*never compacted.*The leader clears/],
  ])(
    'has an alarm whose remedy fits a use of %i of 40000 bytes in cluster version %i',
    async (bytes, version, remedy) => {
      await begin('--quota-backend-bytes=40000', `--max-cluster-version=${version}`);
      await waitUntil('the version is raised', () => lone.services.member.state.version === version);
      await client.put('key', 'x'.repeat(bytes));
      await expect(client.put('key', 'x'.repeat(40_000))).rejects.toThrow('space exceeded');
      expect((await client.ladder.status()).problems?.items[0]?.remedy).toMatch(remedy);
    },
  );

  it('has an alarm that advises no compaction which would be refused', async () => {
    await begin('--quota-backend-bytes=40000');
    await client.compact((await client.put('key', 'x'.repeat(36_000))).header.revision);
    await expect(client.put('key', 'x'.repeat(40_000))).rejects.toThrow('space exceeded');
    expect((await client.ladder.status()).problems?.items[0]?.remedy).toMatch(/^No history.*--quota-backend-bytes/);
  });

  it('raises an alarm that refuses writes which need space and allows those that release some, until it is disarmed', async () => {
    // In this version, the leader does not clear it.
    await begin('--quota-backend-bytes=40000', '--max-cluster-version=5');
    const lease = await jsonCall(lone.clientUrl, '/v3/lease/grant', { TTL: '600' });
    await client.put('large', 'x'.repeat(30_000));
    const noSpace = { code: 'RESOURCE_EXHAUSTED', message: expect.stringContaining('database space exceeded') };
    await expect(client.put('larger', 'x'.repeat(30_000))).rejects.toMatchObject(noSpace);
    // There would be room for this one; the alarm is what refuses it.
    await expect(client.put('more', 'x')).rejects.toMatchObject(noSpace);
    const txn = (success: object[]): ReturnType<typeof jsonCall> => jsonCall(lone.clientUrl, '/v3/kv/txn', { success });
    expect((await txn([{ requestPut: { key: base64('more') } }])).status).toBe(429);
    expect((await jsonCall(lone.clientUrl, '/v3/lease/grant', { TTL: '60' })).status).toBe(429);
    const health = await fetch(`${lone.clientUrl}/health`);
    expect([health.status, await health.json()]).toEqual([503, { health: 'false', reason: 'ALARM NOSPACE' }]);
    expect((await fetch(`${lone.clientUrl}/health?exclude=NOSPACE`)).status).toBe(200);
    const status = await jsonCall(lone.clientUrl, '/v3/maintenance/status', {});
    expect(status.body['errors']).toEqual([expect.stringMatching(/^memberID:\d+ alarm:NOSPACE $/)]);
    const raised = [{ memberID: expect.any(String), alarm: 'NOSPACE' }];
    const alarm = (body: object): ReturnType<typeof jsonCall> =>
      jsonCall(lone.clientUrl, '/v3/maintenance/alarm', body);
    const listed = (await alarm({})).body['alarms'] as { memberID: string }[];
    expect(listed).toEqual(raised);
    expect((await alarm({ alarm: 'CORRUPT' })).body['alarms'] ?? []).toEqual([]);

    expect((await txn([{ requestDeleteRange: { key: base64('large') } }])).status).toBe(200);
    const { revision } = (await client.get('large')).header;
    await jsonCall(lone.clientUrl, '/v3/kv/compaction', { revision, physical: true });
    expect((await jsonCall(lone.clientUrl, '/v3/lease/revoke', { ID: lease.body['ID'] })).status).toBe(200);
    await expect(client.put('more', 'x')).rejects.toMatchObject(noSpace);
    const disarm = { action: 'DEACTIVATE', memberID: listed[0]?.memberID, alarm: 'NOSPACE' };
    expect((await alarm(disarm)).body['alarms']).toEqual(raised);
    expect((await alarm(disarm)).body['alarms'] ?? []).toEqual([]);
    await client.put('more', 'x');
    expect((await fetch(`${lone.clientUrl}/health`)).status).toBe(200);
  });
});

describe('a member that cannot be reached', () => {
  it("is named in the member's view with the reason, and is no error of a healthy member", async () => {
    await begin();
    const { clientUrl } = lone;
    // There is a server, and no member behind its port.
    await jsonCall(clientUrl, '/v3/cluster/member/add', { peerURLs: [clientUrl], isLearner: true });
    const socket = new RpcSocket(clientUrl, { tls: undefined, connect: undefined }, { maxFrameBytes: 2 ** 24 });
    onTestFinished(() => socket.close('the test has ended'));
    await waitUntil('the view says so', async () => {
      const { faults } = await socket.session.unary(LadderService.methods.memberView, {}, {});
      return faults.some((text) => /^member [0-9a-f]{16} cannot be reached: ./.test(text));
    });
    expect((await jsonCall(clientUrl, '/v3/maintenance/status', {})).body).not.toHaveProperty('errors');
  });
});

describe('the sizes of the state', () => {
  const status = async (): Promise<{ total: number; inUse: number }> => {
    const { body } = await jsonCall(lone.clientUrl, '/v3/maintenance/status', {});
    return { total: Number(body['dbSize']), inUse: Number(body['dbSizeInUse']) };
  };

  it('never have more in use than in total, also if the files are smaller than the records', async () => {
    // LevelDB compresses, and has long values too before version 4.
    await begin('--max-cluster-version=3');
    for (let i = 0; i < 20; i++) await client.put('key', 'x'.repeat(100_000));
    await jsonCall(lone.clientUrl, '/v3/maintenance/defragment', {});
    const { total, inUse } = await status();
    expect(inUse).toBeGreaterThan(2_000_000);
    expect(total).toBe(inUse);
    const values = await metrics();
    expect(values.get('etcd_mvcc_db_total_size_in_bytes')).toBe(inUse);
    expect(values.get('understudy_state_disk_bytes')).toBeLessThan(inUse / 2);
  });

  it('are the size of its files, including deleted data, and that of its records', async () => {
    await begin();
    // What compresses badly takes its own size on disk.
    const value = (): Buffer => randomBytes(100_000);
    for (let i = 0; i < 120; i++) await client.put('key', value());
    await jsonCall(lone.clientUrl, '/v3/maintenance/hash', {});
    const full = await status();
    expect(full.inUse).toBeGreaterThan(12_000_000);
    expect((await metrics()).get('understudy_state_disk_bytes')).toBeGreaterThan(12_000_000);
    expect(full.total).toBeLessThan(24_000_000);
    const { revision } = (await client.get('key')).header;
    await jsonCall(lone.clientUrl, '/v3/kv/compaction', { revision, physical: true });
    const compacted = await status();
    expect(compacted.inUse).toBeLessThan(200_000);
    expect(compacted.total).toBeGreaterThan(8_000_000);
    await jsonCall(lone.clientUrl, '/v3/maintenance/defragment', {});
    // What one table of LevelDB holds of both, the record and its deletion, may stay.
    expect((await status()).total).toBeLessThan(6_000_000);
  });
});

describe('maintenance', () => {
  const call = (path: string, body: object = {}): ReturnType<typeof jsonCall> =>
    jsonCall(lone.clientUrl, `/v3/maintenance/${path}`, body);

  it('releases disk space, and returns hashes that change with the state', async () => {
    await begin();
    await client.put('key', 'value');
    const before = [(await call('hash')).body['hash'], (await call('hashkv')).body['hash']];
    expect([(await call('hash')).body['hash'], (await call('hashkv')).body['hash']]).toEqual(before);
    expect((await call('defragment')).status).toBe(200);
    expect([(await call('hash')).body['hash'], (await call('hashkv')).body['hash']]).toEqual(before);
    await client.put('key', 'other');
    const after = [(await call('hash')).body['hash'], (await call('hashkv')).body['hash']];
    expect([after[0] === before[0], after[1] === before[1]]).toEqual([false, false]);
  });
});

describe('/metrics', () => {
  it('counts what is applied, and feeds the times of the disk', async () => {
    await begin();
    const before = await metrics();
    await client.put('a', '1');
    await jsonCall(lone.clientUrl, '/v3/kv/txn', {
      success: [
        { requestPut: { key: base64('b') } },
        { requestPut: { key: base64('c') } },
        { requestDeleteRange: { key: base64('a') } },
      ],
    });
    const after = await metrics();
    const grown = (name: string): number => (after.get(name) as number) - (before.get(name) as number);
    expect(grown('etcd_mvcc_put_total')).toBe(3);
    expect(grown('etcd_mvcc_delete_total')).toBe(1);
    expect(grown('etcd_mvcc_txn_total')).toBe(1);
    expect(grown('etcd_disk_wal_fsync_duration_seconds_count')).toBeGreaterThanOrEqual(2);
    expect(after.has('etcd_disk_backend_commit_duration_seconds_count')).toBe(true);
    expect(after.get('etcd_server_is_leader')).toBe(1);
    expect(after.get('understudy_event_loop_lag_seconds{quantile="0.5"}')).toBeGreaterThanOrEqual(0);
  });

  it('times requests and commands by operation, and shows compactions, alarms and probes', async () => {
    await begin();
    for (let i = 0; i < 5; i++) await client.put('a', String(i));
    const { header } = await client.get('a');
    await client.compact(header.revision, { physical: true });
    await jsonCall(lone.clientUrl, '/v3/maintenance/alarm', { action: 'ACTIVATE', alarm: 'NOSPACE' });
    await expect(client.put('a', 'x')).rejects.toMatchObject({ code: 'RESOURCE_EXHAUSTED' });
    await fetch(`${lone.clientUrl}/readyz`);
    const now = await metrics();
    const of = (name: string, labels: string): number | undefined => now.get(`${name}{${labels}}`);
    expect(of('etcd_server_request_duration_seconds_count', 'type="Put",success="true"')).toBe(5);
    expect(of('etcd_server_apply_duration_seconds_count', 'version="v3",op="Put",success="true"')).toBe(5);
    expect(of('etcd_server_range_duration_seconds_count', 'success="true"')).toBe(1);
    expect(now.get('etcd_debugging_mvcc_db_compaction_keys_total')).toBe(4);
    expect(now.get('etcd_debugging_mvcc_db_compaction_total_duration_milliseconds_count')).toBe(1);
    expect(Date.now() / 1000 - (now.get('etcd_debugging_mvcc_db_compaction_last') as number)).toBeLessThan(600);
    expect([...now.keys()].filter((name) => name.startsWith('etcd_debugging_server_alarms'))).toEqual([
      expect.stringContaining('alarm_type="NOSPACE"'),
    ]);
    expect(of('etcd_server_healthcheck', 'type="readyz",name="linearizable_read"')).toBe(1);
  });
});
