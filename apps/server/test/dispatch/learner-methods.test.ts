import { EventEmitter } from 'node:events';
import {
  KVService,
  LeaseService,
  MaintenanceService,
  type MethodDescriptor,
  StatusCode,
  WatchService,
} from '@understudy/protocol';
import { ServiceTableBuilder } from '@understudy/rpc-server';
import { describe, expect, it } from 'vitest';
import type { Access } from '../../src/auth/access.js';
import { Dispatcher } from '../../src/dispatch/dispatcher.js';
import type { Member } from '../../src/member/member.js';
import { RpcCounts } from '../../src/telemetry/rpc-counts.js';

const { put } = KVService.methods;
const { leaseKeepAlive } = LeaseService.methods;
const { snapshot } = MaintenanceService.methods;
const { watch } = WatchService.methods;
const text = 'etcdserver: rpc not supported for learner';

describe.each([
  ['a learner', false],
  ['a reader', true],
])('%s', (_name, isReader) => {
  const table = new ServiceTableBuilder();
  const opened = (): never => expect.fail('it is opened');
  table.addStream(watch, opened);
  table.addStream(leaseKeepAlive, opened);
  table.addStream(snapshot, opened);
  table.add(put, () => expect.fail('it is called'));
  const metrics = { rpcs: new RpcCounts() };
  const member = {
    isLearner: true,
    isReader,
    metrics,
    node: new EventEmitter(),
    config: { initialRootPassword: null },
    state: { members: new Map() },
  } as unknown as Member;
  const dispatcher = new Dispatcher(member, table, {} as Access);
  const call = { raw: null, timeoutMs: undefined };
  const open = (method: MethodDescriptor) => () =>
    dispatcher.stream(method, { send: () => true, end: () => undefined }, call);

  it('refuses the streams that it does not serve so that the Go client of etcd tries another member', () => {
    for (const method of (isReader ? [leaseKeepAlive] : [watch, leaseKeepAlive]) as unknown as MethodDescriptor[]) {
      expect(open(method)).toThrow(expect.objectContaining({ code: StatusCode.UNAVAILABLE, text }));
    }
  });

  it('refuses other calls with the code of etcd, after which that client tries another member too', async () => {
    const refusal = { code: StatusCode.FAILED_PRECONDITION, text };
    expect(open(snapshot as unknown as MethodDescriptor)).toThrow(expect.objectContaining(refusal));
    const writing = dispatcher.unary(put as unknown as MethodDescriptor, put.input.create({}), call);
    await expect(writing).rejects.toMatchObject(refusal);
  });
});
