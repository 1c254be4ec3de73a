// Which cluster the client talks to. Revisions, leases and locks have a meaning only in one history, so everything that
// depends on them listens to `signal`. Each connection is checked when it opens, and closes if another cluster answers.

import { ClusterService, type ResponseHeader, RpcError, type StatusResponse } from '@understudy/protocol';
import type { ClientError } from '../contracts/client-error.js';
import { otherCluster, rolledBack } from '../contracts/cluster-change.js';
import { sleepInBackground } from '../runtime/timers.js';
import { takesTraffic } from './balancer.js';
import type { Connection } from './connection.js';
import type { EndpointState } from './endpoint-state.js';
import { hedged } from './hedge.js';
import type { Platform } from './platform.js';

export interface ClusterIdentityDeps {
  readonly pinnedId: number | undefined;
  readonly scopes: Platform['scopes'];
  /** The configured endpoints. */
  readonly states: () => readonly EndpointState[];
  /** Called before `signal` is aborted. */
  readonly onChange: (change: ClientError) => void;
}

const RECHECK_MS = 500;
/** A cluster without a leader in so many checks in a row is not just holding an election. */
const LEADERLESS_CHECKS = 7;
/** How often a status is requested, until a proxy passes it to a given member. */
const STATUS_ATTEMPTS = 7;

export class ClusterIdentity {
  /** Undefined until the first endpoint has answered, unless it is pinned. */
  id: number | undefined;
  readonly pinnedId: number | undefined;
  private readonly deps: ClusterIdentityDeps;
  private readonly timeoutMs: number;
  private history = new AbortController();
  // the highest in any answer of this history
  private revision = 0;
  private isRechecking = false;

  constructor(deps: ClusterIdentityDeps, timeoutMs: number) {
    this.deps = deps;
    this.timeoutMs = timeoutMs;
    this.pinnedId = deps.pinnedId;
    this.id = deps.pinnedId;
  }

  /** Aborted with a ClientError when the present history ends; the next one has its own signal. */
  get signal(): AbortSignal {
    return this.history.signal;
  }

  /** A gRPC proxy keeps its connection across a restore, so there an older revision is a reason to check again. */
  observe({ revision }: ResponseHeader, connection?: Connection): void {
    if (revision >= this.revision) this.revision = revision;
    else if (!this.isRechecking && revision > 0 && connection?.isGrpc) void this.recheck(connection);
  }

  /** Undefined if a new connection leads to the client's cluster. It may become that if no endpoint is left of the former. */
  check(state: EndpointState, connection: Connection): ClientError | undefined {
    if (this.deps.states().includes(state)) {
      this.id ??= connection.clusterId;
      if (this.candidatesBesides(state).length === 0) this.changeTo(connection);
    }
    return this.mismatch(connection);
  }

  /** While an endpoint leads to another cluster: changes to that one once the client's own is unreachable or leaderless. */
  async changeWhenLost(state: EndpointState, connection: Connection): Promise<void> {
    const isRelevant = (): boolean => state.connection === connection && this.deps.states().includes(state);
    for (let leaderless = 0; isRelevant(); await sleepInBackground(RECHECK_MS)) {
      const candidates = this.candidatesBesides(state);
      if (candidates.length === 0 || leaderless === LEADERLESS_CHECKS) return this.changeTo(connection);
      const [theirs, ...ours] = await Promise.all([state, ...candidates].map((each) => this.status(each.connection)));
      const isReplaced = (theirs?.leader ?? 0) !== 0 && ours.every((status) => status?.leader === 0);
      leaderless = isReplaced ? leaderless + 1 : 0;
    }
  }

  /**
   * Ends the history if the cluster has lost revisions that the client has seen: a restored or emptied cluster may keep
   * its id. A member may also just lag, which only a quorum can tell. Without one, the check continues in the background.
   */
  async checkRevision(connection: Connection, seen = this.revision, signal = this.signal): Promise<void> {
    if (await this.compareRevision(connection, seen, signal)) return;
    void sleepInBackground(RECHECK_MS).then(() => this.checkRevision(connection, seen, signal));
  }

  private async recheck(connection: Connection): Promise<void> {
    if (!this.deps.states().some((state) => state.connection === connection)) return;
    this.isRechecking = true;
    await this.compareRevision(connection, this.revision, this.signal);
    await sleepInBackground(RECHECK_MS);
    this.isRechecking = false;
  }

  /** Returns false if the member is behind, and no quorum has told why. */
  private async compareRevision(connection: Connection, seen: number, signal: AbortSignal): Promise<boolean> {
    if (seen === 0 || signal.aborted) return true;
    const status = await this.status(connection);
    if (!status?.header?.revision || status.header.revision >= seen || status.isLearner) return true;
    const revision = status.leader === 0 ? undefined : await this.committedRevision(connection);
    if (revision !== undefined && revision < seen && !signal.aborted) {
      this.endHistory(rolledBack(connection.endpoint.name, connection.clusterId, seen, revision));
    }
    return revision !== undefined;
  }

  private mismatch({ endpoint, clusterId }: Connection): ClientError | undefined {
    const { id = clusterId } = this;
    return id === clusterId ? undefined : otherCluster(endpoint.name, id, clusterId);
  }

  // The endpoints at which the client's cluster may still serve it.
  private candidatesBesides(state: EndpointState): EndpointState[] {
    return this.deps.states().filter((each) => each !== state && !each.isUnreachable && takesTraffic(each.role));
  }

  private changeTo(connection: Connection): void {
    const change = this.mismatch(connection);
    if (change === undefined) return;
    this.id = this.pinnedId ?? connection.clusterId;
    this.endHistory(change);
  }

  private endHistory(change: ClientError): void {
    const ended = this.history;
    this.history = new AbortController();
    this.revision = 0;
    this.deps.onChange(change);
    this.deps.scopes.outside(() => ended.abort(change));
  }

  /** Only the member that has passed the barrier is known to have caught up. */
  private async committedRevision(connection: Connection): Promise<number | undefined> {
    const barrier = await this.readBarrier(connection);
    if (barrier === undefined || connection.verify(barrier) !== undefined) return undefined;
    if (barrier.revision > 0) return barrier.revision;
    for (let attempt = 0; attempt < STATUS_ATTEMPTS; attempt += 1) {
      const header = (await this.status(connection))?.header;
      // At etcd, this header followed a refused read, which another member may have answered.
      if (header === undefined || (connection.etcd !== undefined && connection.spreadsCalls)) return undefined;
      if (header.memberId === barrier.memberId) return header.revision;
    }
    return undefined;
  }

  // The member list serves as a read barrier that needs no permission for a key. In etcd 3.4 it is not a barrier.
  private async readBarrier(connection: Connection): Promise<ResponseHeader | undefined> {
    if (connection.etcd !== undefined) {
      const result = await hedged(connection.etcd.confirmLeader, { signal: AbortSignal.timeout(this.timeoutMs) });
      return result instanceof RpcError ? undefined : result;
    }
    const list = connection.ask(ClusterService.methods.memberList, { linearizable: true }, this.timeoutMs);
    return (await list.catch(() => undefined))?.header;
  }

  private async status(connection: Connection | undefined): Promise<StatusResponse | undefined> {
    if (connection?.isOpen !== true) return undefined;
    return await connection.status().catch(() => undefined);
  }
}
