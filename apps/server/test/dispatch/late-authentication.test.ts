import { EventEmitter } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Automation } from '@understudy/cluster/internal/ladder';
import type { Caller } from '@understudy/mvcc';
import {
  AlarmAction,
  AuthService,
  ClusterService,
  etcdErrors,
  isReadOnlyCall,
  KVService,
  LeaseService,
  type MethodDescriptor,
  PutRequest,
  RpcError,
  StatusCode,
  services,
  WatchCreateRequest,
  WatchRequest,
  type WatchResponse,
} from '@understudy/protocol';
import { type Call, ServiceTableBuilder, type StreamHandler } from '@understudy/rpc-server';
import {
  authChange,
  type Command,
  commands,
  encodeEntry,
  ReplicatedState,
  StateDirectory,
} from '@understudy/state-machine';
import { waitUntil } from '@understudy/testbed';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { Access } from '../../src/auth/access.js';
import { hashOfToken, newSecret, tokenOf } from '../../src/auth/simple-tokens.js';
import { Dispatcher } from '../../src/dispatch/dispatcher.js';
import { LeaderCalls } from '../../src/dispatch/leader-calls.js';
import { addClusterService } from '../../src/ladder/api/cluster-service.js';
import { LeaseCheckpoints } from '../../src/lease/lease-checkpoints.js';
import { addLeaseService } from '../../src/lease/lease-service.js';
import { errorForReason } from '../../src/member/errors.js';
import type { Member } from '../../src/member/member.js';
import { MemberCounts } from '../../src/telemetry/member-counts.js';
import { OperationTimings } from '../../src/telemetry/operation-timings.js';
import { RpcCounts } from '../../src/telemetry/rpc-counts.js';
import { addWatchService } from '../../src/watch/watch-stream.js';
import { roomOf } from '../memory-mvcc.js';

const { methods } = AuthService;
const NOBODY = { text: 'etcdserver: user name is empty' };

let directory: string;
let state: ReplicatedState;
let member: Member;
let access: Access;
let table: ServiceTableBuilder;
let calls: LeaderCalls;
let index = 0;
/** What the others have acknowledged, and this member applies when it asks for it. */
let news: (() => void)[];

function apply<Request extends object>(command: Command<Request>, request: Request, caller?: Caller): void {
  index += 1;
  const data = encodeEntry(command, command.codec.encode(request), caller);
  state.apply({ index, term: 1, data, local: undefined });
  state.appliedTo(index, 1);
}

function change<I extends object>(method: MethodDescriptor<I>, request: Partial<I> = {}): void {
  apply(commands.changeAuth, authChange(method, method.input.create(request)));
}

const enable = (): void => change(methods.authEnable);
const disable = (): void => void state.mvcc.auth.disable();

/** A token of root's, which is known once it is applied. */
function grantToken(): { token: string; grant: () => void } {
  const secret = newSecret();
  const grant = (): void => {
    const { revision } = state.mvcc.auth;
    apply(commands.grantToken, { user: 'root', revision, hash: hashOfToken(secret) });
  };
  return { token: tokenOf(secret, index + 2), grant };
}

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'late-authentication-'));
  state = await ReplicatedState.open({ directory: await StateDirectory.open(directory), mvccOptions: {} });
  [news, index] = [[], 0];
  change(methods.userAdd, { name: 'root', hashedPassword: 'hash' });
  change(methods.userGrantRole, { user: 'root', role: 'root' });
  const readBarrier = async (): Promise<void> => {
    for (const tell of news.splice(0)) tell();
  };
  const header = (revision = state.mvcc.revision) => ({ clusterId: 1, memberId: 1, revision, raftTerm: 1 });
  member = {
    ...{ state, readBarrier, header, isLearner: false, replay: { over: true } },
    memory: roomOf(state.mvcc),
    findings: { isWithheld: () => false, identity: { secondLeader: null } },
    config: {
      initialRootPassword: null,
      electionTimeoutMs: 1000,
      maxRequestBytes: 1024 * 1024,
      watchProgressIntervalMs: 50,
    },
    node: Object.assign(new EventEmitter().setMaxListeners(0), {
      isLeader: false,
      leader: 2,
      callPeer: () => Promise.reject(new Error()),
      commitBarrier: async () => undefined,
      scanUnapplied: () => false,
    }),
    metrics: {
      counts: new MemberCounts(),
      rpcs: new RpcCounts(),
      operations: new OperationTimings(),
    },
  } as unknown as Member;
  table = new ServiceTableBuilder();
  calls = new LeaderCalls(member);
  access = new Access(member, null, 60_000);
});
afterEach(async () => {
  await state.close();
  await rm(directory, { recursive: true, force: true });
});

function ask(method: object, request: object = {}, call: Partial<Call> = {}): Promise<object> {
  const dispatcher = new Dispatcher(member, table, access, calls);
  return dispatcher.unary(method as MethodDescriptor, request, { raw: null, timeoutMs: 2000, ...call });
}

describe('a member that has not yet applied the entry that enables authentication', () => {
  it('refuses anonymous reads, by every method', async () => {
    const reading = services
      .flatMap((service) => Object.values<MethodDescriptor>(service.methods))
      .filter((method) => method.kind === 'unary' && method.permission !== 'none')
      .filter((method) => isReadOnlyCall(method, method.input.create({ action: AlarmAction.GET })));
    expect(reading.length).toBeGreaterThan(15);
    for (const method of reading) {
      // As reads do: the state that they are answered from is newer than the one in which they began.
      table.add(method as MethodDescriptor<object, object, 'unary'>, async () => {
        enable();
        return method.output.create();
      });
      await expect(ask(method, method.input.create()), method.path).rejects.toMatchObject(NOBODY);
      disable();
    }
  });

  it('applies it before it lists members, even if the list need not be linearizable', async () => {
    addClusterService(table, member, calls, {} as Automation['commands']);
    const { memberList } = ClusterService.methods;
    expect(await ask(memberList)).toHaveProperty('members');
    news.push(enable);
    await expect(ask(memberList)).rejects.toMatchObject(NOBODY);
    disable();
    Object.assign(member, { readBarrier: () => Promise.reject(new Error('nobody leads')) });
    expect(await ask(memberList)).toHaveProperty('members');
  });

  it('applies it before it forwards a call to the leader', async () => {
    const passedOn: object[] = [];
    const { leaseTimeToLive } = LeaseService.methods;
    table.add(
      leaseTimeToLive,
      calls.add(leaseTimeToLive, () => Promise.reject(new Error('it does not lead'))),
    );
    Object.assign(member.node, { callPeer: async (to: number) => passedOn.push({ to }) });
    news.push(enable);
    await expect(ask(leaseTimeToLive)).rejects.toMatchObject(NOBODY);
    expect(passedOn).toEqual([]);
  });

  it('proposes a command again with its user if it was refused for having none', async () => {
    const { token, grant } = grantToken();
    const callers: (string | undefined)[] = [];
    table.add(KVService.methods.put, async (_request, { identity }) => {
      callers.push(identity?.user);
      if (callers.length === 1) enable();
      if (identity === undefined) throw errorForReason('user-empty');
      return KVService.methods.put.output.create();
    });
    news.push(grant);
    await ask(KVService.methods.put, PutRequest.create(), { token });
    expect(callers).toEqual([undefined, 'root']);
  });

  it('renews no lease for an anonymous caller, on a stream that is older than authentication', async () => {
    addLeaseService(table, member, calls, access, new LeaseCheckpoints(member));
    Object.assign(member.node, { callPeer: () => new Promise(() => undefined) });
    const ended = new Promise((resolve) => {
      const sink = { send: () => true, end: resolve };
      const dispatcher = new Dispatcher(member, table, access, calls);
      const method = LeaseService.methods.leaseKeepAlive as unknown as MethodDescriptor;
      const stream = dispatcher.stream(method, sink, { raw: null, timeoutMs: undefined });
      setImmediate(() => {
        enable();
        stream.onMessage(LeaseService.methods.leaseKeepAlive.input.create({ id: 7n }));
      });
    });
    expect(await ended).toMatchObject(NOBODY);
  });
});

describe('a refusal', () => {
  it('considers grants that this member has not yet applied', async () => {
    enable();
    const { token, grant } = grantToken();
    table.add(KVService.methods.range, async () => KVService.methods.range.output.create());
    await expect(ask(KVService.methods.range, {}, { token })).rejects.toMatchObject({
      text: 'etcdserver: invalid auth token',
    });
    news.push(grant);
    await ask(KVService.methods.range, {}, { token });
    news.push(disable);
    await ask(KVService.methods.range);
  });

  it('is not final if the cluster cannot confirm it', async () => {
    enable();
    Object.assign(member, {
      readBarrier: () => Promise.reject(RpcError.from({ code: 14, text: 'no leader' } as never)),
    });
    table.add(KVService.methods.range, async () => KVService.methods.range.output.create());
    await expect(ask(KVService.methods.range)).rejects.toMatchObject({ text: 'no leader' });
  });

  it('of a watch that the cluster cannot confirm ends the stream, which clients resume elsewhere', async () => {
    enable();
    Object.assign(member, { readBarrier: () => Promise.reject(RpcError.from(etcdErrors.stopped)) });
    addWatchService(table, member, access);
    const [open] = [...table.streams.values()];
    const first = new Promise((resolve) => {
      const sink = { send: (message: object) => resolve(message) === undefined, end: resolve };
      const createRequest = WatchCreateRequest.create({ key: Buffer.from('a') });
      open?.(sink, { raw: null, timeoutMs: undefined }).onMessage(WatchRequest.create({ createRequest }));
    });
    expect(await first).toMatchObject({ code: StatusCode.UNAVAILABLE, text: etcdErrors.stopped.text });
    expect(member.metrics.counts.watchStreams).toBe(0);
  });
});

describe('a watch that is older than authentication', () => {
  let told: WatchResponse[];
  let stream: StreamHandler;

  function watch(call: Partial<Call> = {}): void {
    addWatchService(table, member, access);
    const [open] = [...table.streams.values()];
    told = [];
    const sink = { send: (message: object) => told.push(message as WatchResponse) > 0, end: () => undefined };
    stream = open?.(sink, { raw: null, timeoutMs: undefined, ...call }) as StreamHandler;
    const createRequest = WatchCreateRequest.create({ key: Buffer.from('a') });
    stream.onMessage(WatchRequest.create({ createRequest }));
  }
  const put = (value: string): void => {
    const request = PutRequest.create({ key: Buffer.from('a'), value: Buffer.from(value) });
    const caller = { user: 'root', revision: state.mvcc.auth.revision, lasting: true };
    apply(commands.put, request, caller);
  };
  const values = (): string[] =>
    told.flatMap(({ events }) => events.map(({ kv }) => Buffer.from(kv?.value ?? []).toString()));
  afterEach(() => stream.onClose());

  it('ends before it sends another event to an anonymous caller', async () => {
    watch();
    put('public');
    enable();
    put('secret');
    await waitUntil('the end', () => told.some(({ canceled }) => canceled));
    expect(values()).toEqual(['public']);
    expect(told.at(-1)?.cancelReason).toContain('user name is empty');
  });

  it('goes on, without a gap, for a caller whose token this member applies later', async () => {
    const { token, grant } = grantToken();
    watch({ token });
    put('public');
    enable();
    news.push(grant);
    put('secret');
    await waitUntil('the event', () => values().length === 2);
    put('more');
    expect(values()).toEqual(['public', 'secret', 'more']);
  });
});
