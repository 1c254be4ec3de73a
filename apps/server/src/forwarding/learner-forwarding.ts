/**
 * Forwards the calls of a member that does not vote, but has clients: a learner that the leader may promote by itself,
 * and a removed member that is about to stand by. Its own state may be far behind, so it would make a write wait for all
 * of the log.
 */

import { setTimeout } from 'node:timers/promises';
import { readKnownMembers } from '@understudy/cluster/internal/directory';
import { type Find, searchCluster } from '@understudy/cluster/internal/machine';
import { relationTo } from '@understudy/cluster/internal/peers';
import { type ClusterReport, clusterReport, formatId, hasLeft } from '@understudy/cluster/internal/tables';
import {
  type HealthCheckResponse,
  HealthService,
  IntegrityService,
  KVService,
  MaintenanceService,
  type MethodDescriptor,
  type RangeRequest,
  ServingStatus,
} from '@understudy/protocol';
import type { Call, RpcTarget } from '@understudy/rpc-server';
import { peerTimeoutMs } from '../config/peer-timeout.js';
import type { CallForwarder } from '../dispatch/dispatcher.js';
import { isNodeLocal } from '../dispatch/learner-methods.js';
import { withinDeadline } from '../dispatch/within-deadline.js';
import { forwardsAsLearner } from '../member/health/detectors.js';
import type { Member } from '../member/member.js';
import type { OpenMember } from '../member/open/open-member.js';
import type { PeerPort } from '../peers/peer-port.js';
import type { ClusterSource, ForwardingPort } from './forwarding-port.js';
import { LIVENESS_TIMEOUT_MS } from './unreachable-members.js';
import { VoterConnection } from './voter-connection.js';

export interface LearnerForwardingDeps extends Pick<OpenMember, 'files' | 'founding'> {
  readonly clientPort: ForwardingPort;
  readonly peerPort: Pick<PeerPort, 'dial'>;
}

/** A voter that took no connection is left out for so long. */
const RETRY_MS = 3000;
/** A removal is applied within a few round trips. */
const REMOVAL_POLL_MS = 10;

const { hash, hashKV, moveLeader } = MaintenanceService.methods;
/** An answer of another member would be taken for this one's. */
const OF_THIS_MEMBER: ReadonlySet<string> = new Set([hash.path, hashKV.path, moveLeader.path]);

export class LearnerForwarding implements CallForwarder, ClusterSource {
  readonly #member: Member;
  readonly #port: ForwardingPort;
  readonly #bootstrap: OpenMember['founding'];
  readonly #files: OpenMember['files'];
  readonly #search: Find;
  readonly #connections = new Set<VoterConnection>();
  /** When each client URL last failed, on the clock of `performance.now()`. */
  readonly #failedAtMs = new Map<string, number>();
  /** What others report. It counts until the member's own state is as new. */
  #reported: ClusterReport | null;
  /** Set while the others are asked for this member's role. */
  #asking: Promise<void> | null = null;

  constructor(member: Member, deps: LearnerForwardingDeps) {
    const { node, state, config } = member;
    this.#member = member;
    this.#port = deps.clientPort;
    this.#bootstrap = deps.founding;
    this.#files = deps.files;
    this.#search = searchCluster(deps.peerPort.dial);
    // The previous mode may have been in another cluster, whose indexes say nothing about this one.
    const previous = this.#port.cluster;
    this.#reported = previous?.clusterId === formatId(member.clusterId) ? previous : null;
    this.#port.follow(config, this);
    node.on('leader-change', () => this.#leaderChanged());
    node.on('tick', (lateMs) => {
      if (lateMs > config.electionTimeoutMs) this.#askWhetherSwappedOut();
    });
    state.on('members', () => {
      if (this.#isLeaving) this.#port.forwardNewConnections();
    });
    this.#askForRole();
  }

  get cluster(): ClusterReport | null {
    const report = this.#newestReport;
    return report && { ...report, founders: this.#bootstrap.founders };
  }

  get #newestReport(): ClusterReport | null {
    const { clusterId, state, node, id } = this.#member;
    const reported = this.#reported;
    const isKnown = this.#record !== undefined || hasLeft(id, state);
    if (isKnown && !this.#isBehindReport) return clusterReport(clusterId, state, node.leader);
    return reported === null || node.leader === 0 ? reported : { ...reported, leaderId: formatId(node.leader) };
  }

  get standbyUrls(): string[] {
    return this.#member.state.standbys.list().flatMap(({ untrusted, clientUrls }) => (untrusted ? [] : clientUrls));
  }

  get forwards(): boolean {
    const record = this.#record;
    if (record !== undefined && this.#member.isLearner) return forwardsAsLearner(record);
    if (record !== undefined) return this.#isBehindReport && this.#reportedSelf?.isLearner === true;
    if (hasLeft(this.#member.id, this.#member.state)) return this.#isLeaving;
    const self = this.#reportedSelf;
    return self?.isLearner === true && forwardsAsLearner(self);
  }

  get votes(): boolean {
    return this.#record !== undefined && !this.#member.isLearner && !this.forwards;
  }

  /** Once it votes, the connections that are still forwarded may lead back to it: it may be the only member. */
  get shunnedUrls(): readonly string[] {
    return this.votes ? [] : this.#member.config.advertiseClientUrls;
  }

  takes(method: MethodDescriptor, request: object, call: Call): boolean {
    if (!this.forwards && this.#asking === null) return false;
    if (call.forwardedBy !== undefined || isNodeLocal(method) || OF_THIS_MEMBER.has(method.path)) return false;
    if (!this.#hasOwnState) return true;
    if (method.path === IntegrityService.methods.rescue.path) return false;
    return !(method.path === KVService.methods.range.path && (request as RangeRequest).serializable);
  }

  async untilRemoved(): Promise<void> {
    const { id, state, config } = this.#member;
    const untilMs = performance.now() + config.electionTimeoutMs;
    while (!hasLeft(id, state) && performance.now() < untilMs) await setTimeout(REMOVAL_POLL_MS);
  }

  async connect({ certificate, token = '' }: Call): Promise<RpcTarget | null> {
    const caller = token === '' ? certificate : undefined;
    await this.#asking;
    const tried = new Set<string>();
    // The leader may change during a dial.
    for (let url = this.#next(tried); url !== undefined; url = this.#next(tried)) {
      const connection = this.#connectionTo(url, caller);
      if (!(await connection.ready())) this.#failedAtMs.set(url, performance.now());
      else if (caller === undefined || caller.refusalAt(new URL(url)) === null) return connection;
      tried.add(url);
    }
    return null;
  }

  /** Whether every call is forwarded now, as by a standby, and a voter would serve it. Never rejects. */
  async isServed(): Promise<boolean> {
    if (!this.forwards || this.#hasOwnState) return false;
    const call = { raw: null, timeoutMs: this.#member.config.electionTimeoutMs };
    // The health of this service is the voter's readiness, which a full store does not affect.
    const asked = this.connect(call).then(
      (voter) => voter?.unary(HealthService.methods.check, { service: MaintenanceService.typeName }, call) ?? {},
    );
    const answer: Partial<HealthCheckResponse> = await withinDeadline(asked, call).catch(() => ({}));
    return answer.status === ServingStatus.SERVING;
  }

  close(): void {
    for (const connection of this.#connections) connection.close();
  }

  get #record() {
    return this.#member.state.members.get(this.#member.id);
  }

  /** Its own record has its directory once it has applied the log up to its first start. */
  get #hasOwnState(): boolean {
    return (this.#record?.directoryId ?? '') !== '';
  }

  get #reportedSelf() {
    return this.#reported?.members.find(({ id }) => id === formatId(this.#member.id));
  }

  get #isBehindReport(): boolean {
    return this.#reported !== null && this.#reported.appliedIndex > this.#member.state.applied.index;
  }

  get #isLeaving(): boolean {
    const { id, state, config } = this.#member;
    return hasLeft(id, state) && config.onRemoval === 'standby';
  }

  #next(tried: ReadonlySet<string>): string | undefined {
    const sinceMs = performance.now() - RETRY_MS;
    const isDue = (url: string): boolean => (this.#failedAtMs.get(url) ?? sinceMs) <= sinceMs;
    return this.forwards ? this.#port.targets().find((url) => !tried.has(url) && isDue(url)) : undefined;
  }

  #connectionTo(url: string, caller: Call['certificate']): VoterConnection {
    for (const open of this.#connections)
      if (open.url === url && open.caller === caller && open.hasCapacity) return open;
    const connection = new VoterConnection(url, this.#port.dial, this.#port.verify, caller);
    this.#connections.add(connection);
    void connection.closed.then(() => this.#connections.delete(connection));
    return connection;
  }

  #leaderChanged(): void {
    if (this.#member.node.leader === 0) return;
    const [leaderUrl] = this.#port.targets();
    this.#failedAtMs.clear();
    this.#askForRole();
    this.#port.leaderChanged();
    const timeoutMs = peerTimeoutMs(this.#member.config, LIVENESS_TIMEOUT_MS);
    for (const open of this.#connections) if (open.url !== leaderUrl) open.closeIfUnresponsive(timeoutMs);
  }

  #askForRole(): void {
    if (this.#record !== undefined) this.#askWhetherSwappedOut();
    else if (this.#reportedSelf === undefined && !hasLeft(this.#member.id, this.#member.state)) this.#askWhoAdded();
  }

  /** A learner without its own record does not know who has added it, nor where clients go. Calls wait for the answer. */
  #askWhoAdded(): void {
    this.#asking ??= readKnownMembers(this.#files.folder, this.#files.disk)
      .catch(() => null)
      .then(async (known) => {
        if (this.#record === undefined)
          await this.#ask(known?.members.filter(({ id }) => id !== this.#member.id) ?? []);
        this.#asking = null;
      });
  }

  /**
   * A voter is swapped out while it is unreachable. Its log tells it so only after everything else that it has missed.
   */
  #askWhetherSwappedOut(): void {
    const { node, state, id, isLearner } = this.#member;
    if (node.leader === 0 || node.isLeader || isLearner || this.#record === undefined) return;
    const leader = state.members.get(node.leader);
    void this.#ask(leader === undefined ? state.members.list().filter((other) => other.id !== id) : [leader]);
  }

  async #ask(members: readonly { readonly peerUrls: readonly string[] }[]): Promise<void> {
    const own = { clusterId: formatId(this.#member.clusterId), founders: this.#bootstrap.founders };
    for (const report of await this.#search(members.flatMap(({ peerUrls }) => peerUrls))) {
      const isNewer = report.appliedIndex >= (this.#reported?.appliedIndex ?? 0);
      if (isNewer && relationTo(own, report) === 'same') this.#reported = report;
    }
  }
}
