/**
 * The metrics of /metrics, in Prometheus' text format. A metric that means the same as one of etcd has etcd's name.
 * Values that the server has anyway are read at each scrape, and cost nothing otherwise.
 */
import { Counter, Registry } from 'prom-client';
import { ClientLoads } from './client-loads.js';
import type { DiskTimings } from './disk-timings.js';
import type { EventLoopLag } from './event-loop-lag.js';
import { MemberCounts } from './member-counts.js';
import { MemberMetrics } from './member-metrics.js';
import { OperationTimings } from './operation-timings.js';
import { type PeerMetrics, peerRegistry } from './peer-metrics.js';
import type { PeerTimings } from './peer-timings.js';
import { ProbeCounts } from './probe-counts.js';
import { processRegistry } from './process-metrics.js';
import { RpcCounts } from './rpc-counts.js';
import { type MetricsSource, stateRegistry } from './state-metrics.js';

/** Metrics that are measured in the process, and not read from the member. */
export interface ProcessMetrics {
  readonly lag: EventLoopLag;
  readonly disk: DiskTimings;
  readonly peers: PeerTimings;
}

export interface MetricsOptions {
  /** Whether to also record how long each gRPC call took. */
  readonly extensive: boolean;
}

interface Seen {
  readonly member: MetricsSource;
  readonly peers: readonly PeerMetrics[];
}

export class ServerMetrics {
  readonly #registry = new Registry();
  readonly leaderChanges: Counter;
  readonly proposalsFailed: Counter;
  readonly #parts: Registry[];
  readonly #measure: () => Seen;
  /** The values of the last scrape, all taken at the same moment. */
  #seen: Seen;
  readonly rpcs: RpcCounts;

  readonly counts = new MemberCounts();
  readonly works: MemberMetrics;
  readonly operations = new OperationTimings();
  readonly probes = new ProbeCounts();
  readonly clients = new ClientLoads();

  constructor(
    source: () => MetricsSource,
    peers: () => readonly PeerMetrics[],
    { lag, disk, peers: peerTimings }: ProcessMetrics,
    { extensive }: MetricsOptions = { extensive: false },
  ) {
    this.#measure = () => {
      lag.measure();
      return { member: source(), peers: peers() };
    };
    this.#seen = this.#measure();
    const member = (): MetricsSource => this.#seen.member;
    this.rpcs = new RpcCounts(extensive);
    this.works = new MemberMetrics(
      this.counts,
      () => member().applied,
      () => disk.walBytes,
    );
    const registers = [this.#registry];
    const counter = (name: string, help: string): Counter => new Counter({ name, help, registers });
    this.leaderChanges = counter('etcd_server_leader_changes_seen_total', 'Changes of leader seen by this member.');
    this.proposalsFailed = counter('etcd_server_proposals_failed_total', 'Proposals that failed on this member.');
    this.#parts = [
      this.#registry,
      this.rpcs.registry,
      this.works.registry,
      this.operations.registry,
      this.probes.registry,
      this.clients.registry,
      stateRegistry(member),
      peerRegistry(
        () => member().memberId,
        () => this.#seen.peers,
      ),
      processRegistry(lag),
      disk.registry,
      peerTimings.registry,
    ];
  }

  /** Adds the metrics of parts that are made after this one. */
  include(...registries: readonly Registry[]): void {
    this.#parts.push(...registries);
  }

  get contentType(): string {
    return this.#registry.contentType;
  }

  text(): Promise<string> {
    this.#seen = this.#measure();
    return Registry.merge(this.#parts).metrics();
  }
}
