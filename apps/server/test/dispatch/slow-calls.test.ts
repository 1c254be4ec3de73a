import {
  AuthService,
  ClusterService,
  ElectionService,
  KVService,
  LockService,
  MaintenanceService,
  type MethodDescriptor,
  PutRequest,
  RangeRequest,
} from '@understudy/protocol';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { DEFAULTS } from '../../src/config/defaults.js';
import { MeasuredCalls } from '../../src/dispatch/measured-calls.js';
import type { Member } from '../../src/member/member.js';
import { ClientLoads } from '../../src/telemetry/client-loads.js';

const { range, put, txn } = KVService.methods;
let lines: Record<string, unknown>[];
let clients: ClientLoads;
let calls: MeasuredCalls;

beforeEach(() => {
  vi.useFakeTimers();
  lines = [];
  const logger = { warn: (fields: object) => lines.push(JSON.parse(JSON.stringify(fields))) };
  clients = new ClientLoads();
  const metrics = { clients, counts: { slowCalls: 0 } };
  calls = new MeasuredCalls({ unary: vi.fn(), stream: vi.fn() }, {
    config: DEFAULTS,
    logger,
    metrics,
  } as unknown as Member);
});
afterEach(() => vi.useRealTimers());

function took(ms: number, method: MethodDescriptor, client: string, fields: object = {}): void {
  const identity = { user: 'app', revision: 1, lasting: true };
  const call = {
    raw: null,
    timeoutMs: undefined,
    client,
    identity,
    token: 'secret',
    arrivedMs: performance.now() - ms,
  };
  calls.unaryEnded(method, method.input.create(fields), call, 7);
}

it('reads and writes have their own thresholds, and calls that wait by design have none', () => {
  took(100, range, 'a:1');
  took(101, range, 'b:1');
  took(300, put, 'c:1');
  took(301, put, 'd:1');
  took(9000, LockService.methods.lock, 'e:1');
  took(9000, ElectionService.methods.campaign, 'f:1');
  took(9000, MaintenanceService.methods.defragment, 'g:1');
  expect(lines.map(({ client }) => client)).toEqual(['b:1', 'd:1']);
});

it('a line has the range as short text, and no value, password or token', () => {
  const requestPut = PutRequest.create({ key: Buffer.from('k'), value: Buffer.from('secret') });
  const requestRange = RangeRequest.create({
    key: Buffer.from('a\n\\\xff', 'latin1'),
    rangeEnd: Buffer.alloc(999, 'z'),
  });
  took(500, put, 'a:1', requestPut);
  took(500, txn, 'b:1', {
    success: [{ requestPut }, { requestTxn: txn.input.create({ failure: [{ requestRange }] }) }],
  });
  took(500, AuthService.methods.authenticate, 'c:1', { name: 'app', password: 'secret' });
  const common = { user: 'app', responseBytes: 7, durationMs: 500, suppressed: 0 };
  expect(lines).toEqual([
    { ...common, client: 'a:1', method: put.path, key: 'k', requestBytes: 11 },
    expect.objectContaining({ key: 'a\\x0a\\x5c\\xff', rangeEnd: `${'z'.repeat(200)}...` }),
    { ...common, client: 'c:1', method: AuthService.methods.authenticate.path },
  ]);
});

it('a flood from one connection or host hides no other, and suppressed lines are counted', () => {
  for (let at = 0; at < 100; at++) took(500, range, 'a:0');
  for (let at = 1; at <= 100; at++) took(500, range, `a:${at}`);
  took(500, range, 'b:1');
  expect(lines.map(({ client, suppressed }) => `${client} ${suppressed}`).join()).toBe(
    'a:0 0,a:1 99,a:2 0,a:3 0,a:4 0,b:1 96',
  );
  for (let at = 0; at < 100; at++) took(500, range, `host${at}:1`);
  vi.advanceTimersByTime(1000);
  took(500, range, 'a:0');
  expect(lines.slice(20)).toMatchObject([{ client: 'a:0', suppressed: 86 }]);
});

it('the calls that a heavy one delays do not hide it', () => {
  for (let at = 0; at < 100; at++) took(200, range, `host${at}:1`);
  took(6000, range, 'heavy:1');
  expect(lines.at(-1)).toMatchObject({ client: 'heavy:1' });
});

it('a list counts while it runs, and once after it has ended', () => {
  const request = RangeRequest.create({ rangeEnd: Buffer.from('b') });
  const call = { raw: null, timeoutMs: undefined, client: 'a:1', arrivedMs: performance.now() };
  void calls.unary(range, request, call);
  vi.advanceTimersByTime(2000);
  expect(clients.heaviest(performance.now())).toMatchObject([{ calls: 0, busyUs: 2e6 }]);
  calls.unaryEnded(range, request, call, 0);
  expect(clients.heaviest(performance.now())).toMatchObject([{ calls: 1, busyUs: 2e6 }]);
});

it('polls of the members and the status make no heavy client, but are logged if slow', () => {
  took(400, ClusterService.methods.memberList, 'standby:1');
  took(1, MaintenanceService.methods.status, 'supervisor:1');
  took(1, put, 'app:1');
  expect(clients.heaviest(performance.now())).toMatchObject([{ address: 'app:1' }]);
  expect(lines).toMatchObject([{ client: 'standby:1' }]);
});
