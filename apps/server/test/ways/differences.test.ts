import { readFileSync } from 'node:fs';
import { lacks } from '@understudy/testbed';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { base64 } from '../json-call.js';
import { ALL_KEYS, Api } from './api.js';
import { DIFFERENCES, type Difference, expectedAt } from './differences.js';
import type { Json } from './protocols.js';
import { ROLES, Way } from './way.js';

const LOWER_LIMITS = ['--max-request-bytes=2000', '--max-txn-ops=2'];
const key = base64('k');

const outcomeOf = (answer: Json): string => ('error' in answer ? 'refused' : 'served');

function whose(answer: Json, way: Way): string {
  return 'error' in answer ? 'refused' : ownerOf(Number((answer['header'] as Json)['member_id']), way);
}

function ownerOf(id: number, { entrance, leader }: Way): string {
  if (id === entrance.server.memberId) return 'own';
  return id === leader.server.memberId ? "leader's" : `of member ${id}`;
}

/** Each finds out what its row says, by one call or several. `stop.test.ts` and `grpc.test.ts` check the other rows. */
const PROBES: Record<Exclude<Difference, 'stop' | 'unread'>, (api: Api, way: Way) => Promise<string[]>> = {
  async http(_, way) {
    const { status } = await way.http('/v3/kv/put', JSON.stringify({ key }));
    return [{ 200: 'served', 307: 'redirected' }[status] ?? `status ${status}`];
  },
  header: async ({ call }, way) => [
    whose(await call('kv/put', { key }), way),
    whose(await call('kv/range', { key }), way),
  ],
  serializable: async ({ call }, way) => [whose(await call('kv/range', { key, serializable: true }), way)],
  async metrics(_, way) {
    const answer = await way.http('/metrics');
    const { text } = answer.headers.location === undefined ? answer : await way.http(answer.headers.location);
    return [ownerOf(Number.parseInt(/^etcd_server_id{server_id="(\w+)"/m.exec(text)?.[1] ?? '', 16), way)];
  },
  hash: async ({ call }, way) => [
    whose(await call('maintenance/hash', {}), way),
    whose(await call('maintenance/hashkv', {}), way),
  ],
  moveLeader: async ({ call }, { leader }) => [
    outcomeOf(await call('maintenance/transfer-leadership', { targetID: `${leader.server.memberId}` })),
  ],
  async limits({ call }) {
    const large = await call('kv/put', { key, value: base64('v'.repeat(3000)) });
    const many = await call('kv/txn', { success: Array(3).fill({ requestRange: ALL_KEYS }) });
    return [large, many].map((answer) => ('error' in answer ? 'own' : "leader's"));
  },
};

it('the manual has the table of differences', () => {
  const manual = readFileSync(new URL('../../../../docs/reference/clients.md', import.meta.url), 'utf8');
  const [head, ...rows] = [['subject', ...ROLES], ...Object.values(DIFFERENCES)].map((row) => `| ${row.join(' | ')} |`);
  expect(manual.split('\n\n')).toContain([head, '|---|---|---|---|---|', ...rows].join('\n'));
});

describe.skipIf(lacks('openssl')).each(ROLES)('a %s does what the table says', { tags: ['slow'] }, (role) => {
  const way = new Way(role, true);

  beforeAll(async () => {
    await way.start(['--standby-mode=auto'], LOWER_LIMITS);
  });
  afterAll(() => way.end());

  it.each(Object.keys(PROBES) as (keyof typeof PROBES)[])('in the row %s', async (difference) => {
    for (const protocol of ['gRPC', 'WebSocket'] as const) {
      const api = new Api(way, protocol);
      onTestFinished(() => api.disconnect());
      const found = await PROBES[difference](api, way);
      expect(found, protocol).toEqual(found.map(() => expectedAt(role, difference)));
    }
  });
});
