import { EventEmitter } from 'node:events';
import { etcdErrors, KVService, RpcError, WatchService } from '@understudy/protocol';
import { ServiceTableBuilder, type StreamHandler, type StreamSink } from '@understudy/rpc-server';
import { expect, it, vi } from 'vitest';
import { Access } from '../../src/auth/access.js';
import { DataStreams } from '../../src/dispatch/data-streams.js';
import { Dispatcher } from '../../src/dispatch/dispatcher.js';
import type { Member } from '../../src/member/member.js';
import { CLOSED_FOR_MIGRATION, isClosed } from '../../src/member/migration-status.js';
import { RpcCounts } from '../../src/telemetry/rpc-counts.js';

const { range } = KVService.methods;
const CLOSED = { text: CLOSED_FOR_MIGRATION.text };

/** A member that has applied nothing yet. */
function lateMember(flags = {}): Member {
  const config = { initialRootPassword: null, ...flags };
  const mvcc = { revision: 1, auth: { enabled: false, revision: 1 }, stats: () => ({ leases: 0 }) };
  const state = Object.assign(new EventEmitter(), {
    mvcc,
    ladder: { migration: { isClosed: false, record: null }, pendingRaise: null },
  });
  const metrics = { rpcs: new RpcCounts() };
  const findings = { isWithheld: () => false, identity: { secondLeader: null } };
  return { state, config, metrics, findings, node: new EventEmitter(), replay: { over: true } } as unknown as Member;
}

it('the flag closes a member before it has applied anything', () => {
  expect([true, false].map((awaitMigration) => isClosed(lateMember({ awaitMigration })))).toEqual([true, false]);
});

it.each([
  ['answer', async () => range.output.create()],
  ['error', () => Promise.reject(RpcError.from(etcdErrors.compacted))],
])('a read that learns of a migration at its barrier gives no %s of the copy', async (_what, read) => {
  const member = lateMember();
  const table = new ServiceTableBuilder();
  table.add(range, () => {
    member.state.ladder.migration.isClosed = true;
    return read();
  });
  const dispatcher = new Dispatcher(member, table, new Access(member, null, 60_000));
  await expect(
    dispatcher.unary(range, range.input.create(), { raw: null, timeoutMs: undefined }),
  ).rejects.toMatchObject(CLOSED);
});

it('a stream sends nothing of a copy that is not announced yet', async () => {
  const member = lateMember();
  const sink = { send: vi.fn(), end: vi.fn() };
  const opener = vi.fn((_gated: StreamSink) => ({ onClose: () => undefined }) as unknown as StreamHandler);
  new DataStreams(member).open(WatchService.methods.watch, sink, opener);
  member.state.ladder.migration.isClosed = true;
  opener.mock.calls[0]?.[0].send({});
  await Promise.resolve();
  expect([sink.send.mock.calls, sink.end.mock.calls]).toMatchObject([[], [[CLOSED]]]);
});

it('an idle stream ends when its member is outvoted', () => {
  const member = lateMember();
  const sink = { send: vi.fn(), end: vi.fn() };
  const handler = { onClose: vi.fn() };
  new DataStreams(member).open(WatchService.methods.watch, sink, () => handler as unknown as StreamHandler);
  Object.assign(member.state, { isOutvoted: true }).emit('outvoted');
  expect(sink.end.mock.calls).toMatchObject([[{ text: expect.stringContaining('awaits repair'), retryable: true }]]);
  expect(handler.onClose).toHaveBeenCalledOnce();
});
