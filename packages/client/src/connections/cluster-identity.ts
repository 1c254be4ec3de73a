// Which cluster the client talks to. Revisions, leases and locks have a meaning only in one history, so everything that
// depends on them listens to `signal`. A connection never changes its cluster, so each is checked once.
import { ClusterService, type ResponseHeader, type StatusResponse } from '@understudy/protocol';
import type { ClientError } from '../contracts/client-error.js';
import { otherCluster, rolledBack } from '../contracts/cluster-change.js';
import { sleepInBackground } from '../runtime/timers.js';
import { takesTraffic } from './balancer.js';
import type { Connection } from './connection.js';
import type { EndpointState } from './endpoint-state.js';

export interface ClusterIdentityDeps {
  readonly pinnedId: number | undefined;
  /** The configured endpoints. */
  readonly states: () => readonly EndpointState[];
  /** Called before `signal` is aborted. */
  readonly onChange: (change: ClientError) => void;
}

const RECHECK_MS = 500;
/** A cluster without a leader in so many checks in a row is not just holding an election. */
const LEADERLESS_CHECKS = 7;

export class ClusterIdentity {
  /** Undefined until the first endpoint has answered, unless it is pinned. */
  id: number | undefined;
  readonly pinnedId: number | undefined;
  private readonly deps: ClusterIdentityDeps;
  private readonly timeoutMs: number;
  private history = new AbortController();
  // the highest in any answer of this history
  private revision = 0;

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

  observe({ revision }: ResponseHeader): void {
    if (revision > this.revision) this.revision = revision;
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
    if (seen === 0 || signal.aborted) return;
    const status = await this.status(connection);
    if (status?.header === undefined || status.header.revision >= seen || status.isLearner) return;
    const revision = status.leader === 0 ? undefined : await this.committedRevision(connection);
    if (revision === undefined)
      void sleepInBackground(RECHECK_MS).then(() => this.checkRevision(connection, seen, signal));
    else if (revision < seen && !signal.aborted) {
      this.endHistory(rolledBack(connection.endpoint.name, connection.clusterId, seen, revision));
    }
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
    ended.abort(change);
  }

  // The member list serves as a read barrier that needs no permission for a key. In etcd 3.4 it is not a barrier.
  private async committedRevision(connection: Connection): Promise<number | undefined> {
    if (connection.etcd !== undefined) {
      const failure = await connection.etcd.confirmLeader(AbortSignal.timeout(this.timeoutMs));
      return failure === undefined ? (await this.status(connection))?.header?.revision : undefined;
    }
    return await connection.ask(ClusterService.methods.memberList, { linearizable: true }, this.timeoutMs).then(
      async () => (await this.status(connection))?.header?.revision,
      () => undefined,
    );
  }

  private async status(connection: Connection | undefined): Promise<StatusResponse | undefined> {
    if (connection?.isOpen !== true) return undefined;
    return await connection.status().catch(() => undefined);
  }
}
