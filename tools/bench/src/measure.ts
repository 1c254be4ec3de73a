/** One load against one running cluster, with the servers' own costs. */
import type { TestCluster, TestMember } from '@understudy/testbed';
import { goLoadPath } from './go-load.js';
import { nodeScript, runLoad } from './load-process.js';
import {
  endedChildrenCpuMs,
  machineBusyMs,
  mainThreadCpuMs,
  peakMemoryMb,
  processUsage,
  totalCpuMs,
} from './process-usage.js';

/** etcd's Go client; or, for puts alone, one in Node: our own, or a minimal one for gRPC, which uses only the leader. */
export type LoadClient = 'go' | 'native' | 'grpc';

/** `../load/main.go` has the same fields, and chooses the operation. */
export interface LoadShape {
  readonly client: LoadClient;
  readonly op:
    | 'put'
    | 'put-many'
    | 'delete'
    | 'get'
    | 'list'
    | 'update'
    | 'renew'
    | 'day'
    | 'fan-out'
    | 'stall'
    | 'failover'
    | 'first-read'
    | 'bystanders';
  /** Each has one request in flight. */
  readonly clients?: number;
  /** The clients share them. They go to the members in turn, and the first to the leader. */
  readonly connections?: number;
  readonly leaderOnly?: boolean;
  /** The connections go to these URLs instead. */
  readonly endpoints?: readonly string[];
  /** A load ends after so many requests, or else after `seconds`. */
  readonly requests?: number;
  readonly seconds?: number;
  readonly perSecond?: number;
  /** The limit for each request of a loop. Default 10. */
  readonly timeoutSeconds?: number;
  readonly valueBytes?: number;
  readonly firstKey?: number;
  /** How many distinct keys; after them, puts begin again with the first. Default: one for each request. */
  readonly keys?: number;
  readonly watchers?: number;
  /** The time between two compactions. Default: there are none. */
  readonly compactSeconds?: number;
  /** Bystanders hold so many leases, through this member. */
  readonly leases?: number;
  readonly leaseEndpoint?: string;
  /** For a cluster with TLS, and with authentication. */
  readonly caFile?: string | undefined;
  readonly token?: string;
}

/** What a load process gets as its argument. */
export type LoadOrder = LoadShape & { readonly endpoints: readonly string[]; readonly leader: string | undefined };

export interface LoadResult {
  /** Requests; of a fan-out, events. */
  readonly answered: number;
  readonly failures: number;
  /** Requests that the process sent before those that count. */
  readonly warmUps?: number;
  /** How long the load took; of a failover, a restart or a deletion, how long the cluster did not serve. */
  readonly seconds: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  /** Counted only in a run with bystanders. */
  readonly lostLeases?: number;
}

export interface Measurement extends LoadResult {
  readonly perSecond: number;
  /** CPU time for an operation: of all members, of the leader, and of the thread of the leader's event loop. */
  readonly clusterCpuUs: number;
  readonly leaderCpuUs: number;
  readonly eventLoopUs: number;
  /** The leader's comes first. */
  readonly rssMb: readonly number[];
  /** The highest of any member since its start. */
  readonly peakMb: number;
  /** CPU that neither the servers nor the load used, in cores. */
  readonly otherCores: number;
}

export type Endpoint = Pick<TestMember, 'clientUrl' | 'tlsUrl'>;

export const urlOf = ({ clientUrl, tlsUrl }: Endpoint): string => tlsUrl ?? clientUrl;

export const pidsOf = (members: readonly TestMember[]): number[] => members.map(({ process }) => process.pid);

export function runShape(members: readonly Endpoint[], shape: LoadShape, onCue?: () => void): Promise<LoadResult> {
  return runLoad(loadCommand(members, shape), onCue);
}

export function loadCommand(members: readonly Endpoint[], shape: LoadShape): string[] {
  const endpoints = (shape.leaderOnly ? members.slice(0, 1) : members).map(urlOf);
  const order: LoadOrder = {
    clients: 1,
    connections: 1,
    keys: shape.requests ?? 1,
    endpoints,
    leader: endpoints[0],
    ...shape,
  };
  const program = shape.client === 'go' ? [goLoadPath()] : nodeScript('./load.ts');
  return [...program, JSON.stringify(order)];
}

export async function leaderFirst(cluster: TestCluster): Promise<[TestMember, ...TestMember[]]> {
  const leader = await cluster.leader();
  return [leader, ...cluster.members.filter((member) => member !== leader)];
}

export async function measure(cluster: TestCluster, shape: LoadShape): Promise<Measurement> {
  const members = await leaderFirst(cluster);
  const pids = pidsOf(members);
  const leader = members[0].process.pid;
  const counters = () => ({
    clusterMs: totalCpuMs(pids),
    leaderMs: processUsage(leader).cpuMs,
    mainThreadMs: mainThreadCpuMs(leader),
    loadMs: endedChildrenCpuMs(),
    machineMs: machineBusyMs(),
    clockMs: performance.now(),
  });
  const before = counters();
  const result = await runShape(members, { ...shape, caFile: cluster.ca?.caFile, token: cluster.token });
  const after = counters();
  const used = (counter: keyof typeof after): number => after[counter] - before[counter];
  const operations = result.answered + (result.warmUps ?? 0);
  return {
    ...result,
    perSecond: result.answered / result.seconds,
    clusterCpuUs: (used('clusterMs') * 1000) / operations,
    leaderCpuUs: (used('leaderMs') * 1000) / operations,
    eventLoopUs: (used('mainThreadMs') * 1000) / operations,
    rssMb: pids.map((pid) => processUsage(pid).rssBytes / 1024 / 1024),
    peakMb: peakMemoryMb(pids),
    otherCores: Math.max(0, (used('machineMs') - used('clusterMs') - used('loadMs')) / used('clockMs')),
  };
}
