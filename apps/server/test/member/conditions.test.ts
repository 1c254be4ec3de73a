// Causes each condition on a running server, and compares its calls, probes and status with the row of the table.
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import {
  AlarmType,
  AuthService,
  etcdErrors,
  HealthService,
  KVService,
  LeaseService,
  MaintenanceService,
  type MethodDescriptor,
  RpcError,
  ServingStatus,
  WatchCreateRequest,
  WatchService,
} from '@understudy/protocol';
import { CONDITIONS, type Condition, type ConditionCode, listConditions } from '@understudy/protocol/internal';
import { waitUntil } from '@understudy/testbed';
import { expect, it, onTestFinished, vi } from 'vitest';
import { systemEnvironment as environment } from '../../src/environment.js';
import { localProblems } from '../../src/member/health/problems.js';
import type { Member } from '../../src/member/member.js';
import type { Attachment } from '../../src/modes/attachment.js';
import type { PeerMode } from '../../src/modes/peer-mode.js';
import { Ports } from '../../src/modes/ports.js';
import type { StandbyMode } from '../../src/modes/standby-mode.js';
import { Server } from '../../src/server.js';
import { resolveStart, type StartOptions } from '../../src/start-options.js';

const ANY_PORT = ['http://127.0.0.1:0'];
/** The numbers that a node reports for its disk. */
const FAULTS = { stalled: 1, failed: 3 };
const key = Buffer.from('k');
const ignore = (): void => undefined;

async function start(options: StartOptions = {}) {
  const dataDir = await mkdtemp(`${tmpdir()}/understudy-conditions-`);
  const urls = { listenPeerUrls: ANY_PORT, listenClientUrls: ANY_PORT, listenMetricsUrls: ANY_PORT };
  const { logger, config } = await resolveStart({
    ...urls,
    dataDir,
    logLevel: 'silent',
    ballastBytes: 0,
    leaveOnStop: true,
    ...options,
  });
  const ports = new Ports({ logger, environment, routes: undefined }, config);
  const check = { tickMs: 1000, tick: () => false, run: async () => undefined };
  const attachment: Attachment = { check, whyUnconfirmed: () => null, stop: ignore };
  const deps = {
    logger,
    environment,
    ports,
    replicaSet: undefined,
    firstStart: undefined,
    onMode: undefined,
    attach: async () => [attachment],
  };
  const server = await Server.start(deps, await ports.listen());
  onTestFinished(async () => {
    vi.restoreAllMocks();
    await server.stop();
    await rm(dataDir, { recursive: true });
  });
  await server.joined;
  await waitUntil('it is ready', async () => (await server.readiness.whyNotReady()) === null);
  return { server, attachment };
}

const servicesOf = (server: Server) => (server.mode as PeerMode).services;
const get = (server: Server, path: string) => fetch(`${server.config.listenMetricsUrls[0]}${path}`);
const fails = async (server: Server, path: string) => (await get(server, path)).status === 503;

/** Resolves with the first answer, also of a stream. */
async function ask(server: Server, descriptor: object, fields: object): Promise<object> {
  const method = descriptor as MethodDescriptor;
  const { dispatcher } = servicesOf(server);
  const [request, call] = [method.input.create(fields), { raw: null, timeoutMs: 5000 }];
  if (method.kind === 'unary') return dispatcher.unary(method, request, call);
  return new Promise((resolve, reject) => {
    const send = (answer: object): boolean => {
      resolve(answer);
      return true;
    };
    const stream = dispatcher.stream(method, { send, end: reject }, call);
    onTestFinished(() => stream.onClose());
    stream.onMessage(request);
  });
}

async function failsGrpc(server: Server, service = ''): Promise<boolean> {
  const answer = await ask(server, HealthService.methods.check, { service });
  return 'status' in answer && answer.status === ServingStatus.NOT_SERVING;
}

async function failedChecks(server: Server): Promise<string[]> {
  return (await (await get(server, '/readyz?verbose')).text()).match(/(?<=\[-\])\w+/g) ?? [];
}

const CALLS = {
  put: [KVService.methods.put, { key }],
  delete: [KVService.methods.deleteRange, { key }],
  renew: [LeaseService.methods.leaseKeepAlive, { id: 1n }],
  read: [KVService.methods.range, { key }],
  localRead: [KVService.methods.range, { key, serializable: true }],
  watch: [WatchService.methods.watch, { createRequest: WatchCreateRequest.create({ key }) }],
  addRole: [AuthService.methods.roleAdd, { name: 'r' }],
  status: [MaintenanceService.methods.status, {}],
} as const;

const REFUSED: Record<NonNullable<Condition['blocks']>, (keyof typeof CALLS)[]> = {
  'client calls': ['put', 'delete', 'renew', 'read', 'localRead', 'watch', 'addRole'],
  'calls that need the state': ['put', 'delete', 'renew', 'read', 'localRead', 'watch', 'addRole'],
  'calls for voters': ['put', 'delete', 'renew', 'read', 'watch', 'addRole'],
  'data calls': ['put', 'delete', 'renew', 'read', 'localRead', 'watch'],
  'data calls that need the leader': ['put', 'delete', 'renew', 'read'],
  'data writes and lease renewals': ['put', 'delete', 'renew'],
  'data writes': ['put', 'delete'],
  'writes that need space': ['put'],
  'writes and linearizable reads': ['put', 'delete', 'renew', 'read', 'addRole'],
  'serializable reads': ['localRead'],
};

function override<T extends object, Name extends keyof T>(target: T, name: Name, value: T[Name]): void {
  Object.defineProperty(target, name, { value, configurable: true });
}

/** An only voter cannot lose its quorum, so Raft's answers are replaced. */
function loseQuorum({ node }: Member): void {
  for (const name of ['propose', 'readBarrier', 'commitBarrier'] as const)
    vi.spyOn(node, name).mockRejectedValue(RpcError.from(etcdErrors.unhealthy));
}

type Cause = (member: Member, started: Awaited<ReturnType<typeof start>>) => unknown;

const CAUSES: Record<Exclude<ConditionCode, 'unregistered' | 'cannot-forward'>, Cause> = {
  stopping: (_, { server }) => servicesOf(server).drain(),
  'no-data': ({ state }) => override(state, 'confState', { ...state.confState, voters: [7] }),
  'not-reader': ignore,
  'state-lost': (member) => override(member, 'isStateLost', true),
  'state-corrupt': ({ state: { integrity } }) => {
    const corruption = { blocksApply: true, lacksCopies: true, lackingKeys: [], detail: 'a record is lost' };
    vi.spyOn(integrity, 'status').mockReturnValue(Object.assign(integrity.status(), { corruption }));
  },
  'no-leader': (member) => {
    override(member.node, 'leader', 0);
    loseQuorum(member);
  },
  learner: (member) => override(member, 'isLearner', true),
  'disk-stalled': ({ node }) => override(node, 'fault', FAULTS.stalled),
  'disk-failed': ({ node }) => override(node, 'fault', FAULTS.failed),
  'disk-full': (member) => override(member, 'diskFull', () => true),
  NOSPACE: (member) => member.raiseAlarm(AlarmType.NOSPACE),
  CORRUPT: (member) => member.raiseAlarm(AlarmType.CORRUPT),
  'revision-pending': ({ state }) => override(state.ladder, 'pendingRaise', {}),
  migrating: ({ config }) => override(config, 'awaitMigration', true),
  stale: (member, { server }) => {
    // A learner of the automation that reaches no voter serves all calls itself.
    Object.assign(member.state.members.get(member.id) ?? {}, { promotion: 'auto', origin: 'automation' });
    servicesOf(server).dispatcher.forwarder = null;
    override(member, 'isLearner', true);
    vi.spyOn(member.staleness, 'check').mockRejectedValue(RpcError.from(etcdErrors.noLeader));
  },
  'second-leader': ({ findings }) => override(findings, 'identity', { secondLeader: { detail: 'n2', isAhead: true } }),
  'no-quorum': loseQuorum,
  'auth-pending': ({ config }) => override(config, 'requireAuth', true),
  'cluster-unconfirmed': (_, { attachment }) => {
    attachment.whyUnconfirmed = () => 'another cluster is recorded';
    attachment.problem = () => ({ code: 'other-cluster', detail: '' });
  },
  withheld: (_, { attachment }) => override(attachment, 'isWithheld', () => true),
  rollout: (_, { server }) => vi.spyOn(server.readiness.gate, 'whyClosed').mockResolvedValue('n2 is down'),
};

it.each(Object.entries(CAUSES))(
  '%s blocks the calls and fails the probes of its row, and no others',
  async (code, cause) => {
    const row: Condition = CONDITIONS[code as ConditionCode];
    const started = await start({ heartbeatIntervalMs: 30, electionTimeoutMs: 300 });
    const { server } = started;
    const { member } = servicesOf(server);
    await cause(member, started);

    const refused: string[] = [];
    for (const [name, [method, request]] of Object.entries(CALLS))
      await ask(server, method, request).catch(() => refused.push(name));
    expect(refused).toEqual(row.blocks === undefined ? [] : REFUSED[row.blocks]);

    // Otherwise /readyz/reader would always fail.
    override(member, 'isReader', code !== 'not-reader');
    const probes = {
      health: await fails(server, '/health'),
      serializable: await fails(server, '/health?serializable=true'),
      grpc: await failsGrpc(server),
      reader: await fails(server, '/readyz/reader'),
    };
    expect(Object.entries(probes).flatMap(([name, failed]) => (failed ? name : []))).toEqual(
      code === 'no-leader' ? CONDITIONS['no-quorum'].probes : row.probes,
    );
    expect(await failedChecks(server)).toEqual(row.check === undefined ? [] : [row.check]);
    expect((await server.readiness.whyNotReady()) !== null).toBe(row.check !== undefined);
    if (row.excludedAs !== undefined) expect(await fails(server, `/health?exclude=${row.excludedAs}`)).toBe(false);
    expect(localProblems(member).map((problem) => problem.code)).toEqual(
      row.problems === undefined ? [] : [expect.toBeOneOf([...row.problems])],
    );
  },
);

it('an unregistered standby fails the probes of its row', async () => {
  const { server: voter } = await start({ policy: { activeSize: 1 } });
  const { server } = await start({ name: 's', join: voter.config.listenPeerUrls });
  override((server.mode as StandbyMode).loop, 'registered', false);
  expect(await failedChecks(server)).toEqual([CONDITIONS.unregistered.check]);
  expect([await fails(server, '/health'), await fails(server, '/health?serializable=true')]).toEqual([true, true]);
});

it('gRPC health fails for every condition that blocks writes', () => {
  const blocking = listConditions().filter(({ blocks }) => blocks !== undefined && REFUSED[blocks].includes('put'));
  expect(blocking.filter(({ probes }) => !probes.includes('grpc'))).toEqual([]);
});

it('the gRPC health of the maintenance service follows /readyz', async () => {
  const { server } = await start();
  await servicesOf(server).member.raiseAlarm(AlarmType.NOSPACE);
  expect(await failsGrpc(server, MaintenanceService.typeName)).toBe(false);
  await servicesOf(server).member.raiseAlarm(AlarmType.CORRUPT);
  expect(await failsGrpc(server, MaintenanceService.typeName)).toBe(true);
});

it('a stream that is open already renews no lease while writes are withheld', async () => {
  const { server, attachment } = await start();
  const sink = { send: vi.fn(() => true), end: vi.fn() };
  const stream = servicesOf(server).dispatcher.stream(LeaseService.methods.leaseKeepAlive, sink, {
    raw: null,
    timeoutMs: undefined,
  });
  stream.onMessage({ id: 1n });
  await waitUntil('the first renewal is answered', () => sink.send.mock.calls.length > 0);
  attachment.isWithheld = () => true;
  stream.onMessage({ id: 1n });
  await waitUntil('the stream ends', () => sink.end.mock.calls.length > 0);
  expect(sink.send).toHaveBeenCalledOnce();
});
