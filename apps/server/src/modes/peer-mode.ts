/**
 * The process as a member. Once the ports are bound it opens data directory, log, state, transport, node and services,
 * in this order, and closes them in the opposite one.
 */

import { setTimeout } from 'node:timers/promises';
import { explainDiskFull } from '@understudy/data-dir';
import { ClusterService } from '@understudy/protocol';
import { type ClusterReport, formatId } from '@understudy/state-machine';
import { markWiped, wipedText } from '../bootstrap/wiped-mark.js';
import type { Config } from '../config/config.js';
import { LeaderCalls } from '../dispatch/leader-calls.js';
import type { Environment } from '../environment.js';
import type { ForwardingPort } from '../forwarding/forwarding-port.js';
import type { SurveyLoop } from '../identity/survey-loop.js';
import { deferred } from '../member/deferred.js';
import { identityOptions } from '../member/identity/identity-options.js';
import type { OwnAddress } from '../member/identity/own-address.js';
import { isOnlyVoter } from '../member/identity/own-identity.js';
import { RunningCheck } from '../member/identity/running-check.js';
import type { Dials } from '../member/identity/sightings.js';
import {
  type OpenMember,
  openMember,
  reportOf,
  type StartContext,
  type StartedMember,
} from '../member/open/open-member.js';
import { Rejections } from '../member/open/rejections.js';
import { saveIndexBeforeStop } from '../member/save-index.js';
import { bareReport } from '../peers/cluster-memory.js';
import type { PeerPort } from '../peers/peer-port.js';
import { type MemberRejection, rejectionByState } from '../peers/rejection.js';
import type { Logger } from '../telemetry/logger.js';
import { openTraces, type Traces } from '../telemetry/traces.js';
import type { Mode, ModeEnd } from './mode.js';
import { type OpenServices, openServices, type ServicesDeps } from './open-services.js';

export interface PeerModeDeps
  extends Pick<ServicesDeps, 'replicaSet' | 'rollout' | 'ownCluster' | 'isWithheld' | 'setAside'> {
  readonly environment: Environment;
  readonly logger: Logger;
  readonly peerPort: PeerPort;
  readonly clientPort: ForwardingPort;
  readonly surveys: SurveyLoop;
}

/**
 * If this machine is not a member, returns what it is instead. Throws if it cannot start; then nothing is left open but
 * the ports.
 */
export async function openPeerMode(
  deps: PeerModeDeps,
  config: Config,
  context: StartContext,
): Promise<PeerMode | Exclude<StartedMember, { kind: 'member' }>> {
  const traces = config.tracing ? await openTraces(config.tracing, deps.logger) : null;
  const rejections = new Rejections();
  const started = await openMember({ ...deps, dials: dialsOf(deps), onRejected: rejections.report }, config, context);
  if (started.kind !== 'member') return started;
  const { member, address } = started;
  try {
    // The node may have failed before there was a listener.
    if (member.node.failure !== null) throw member.node.failure;
    const mode = new PeerMode({ ...deps, traces, address }, config, member, rejections);
    await mode.open();
    return mode;
  } catch (error) {
    deps.peerPort.release();
    // The first error is the cause; one from closing must not replace it.
    await member.node.stop().catch(() => undefined);
    throw error;
  }
}

function dialsOf({ peerPort: { dial }, clientPort: { dialTls } }: PeerModeDeps): Dials {
  return { peer: dial, client: dialTls === undefined ? dial : { ...dial, tls: dialTls } };
}

/** The cluster rejects this member; its disk has not failed. */
export class MemberRejectedError extends Error {
  override readonly name = 'MemberRejectedError';
}

interface RunningDeps extends PeerModeDeps {
  readonly traces: Traces | null;
  readonly address: OwnAddress;
}

/** Phases only follow in this order, and any may be skipped. */
type Phase =
  | 'running'
  /** Its own state says that it was removed. */
  | 'leaving'
  | 'stopping'
  | 'failed';

export class PeerMode implements Mode {
  readonly kind = 'peer';
  readonly #deps: RunningDeps;
  readonly #config: Config;
  readonly member: OpenMember;
  readonly services: OpenServices;
  readonly #rejections: Rejections;
  readonly #identity: RunningCheck;
  #phase: Phase = 'running';
  #indexSaved: Promise<void> | undefined;
  /** The cluster as this member knew it when it learned of its removal. */
  #lastCluster: ClusterReport | null = null;
  readonly joined: Promise<void>;
  readonly #end = deferred<ModeEnd>();
  readonly ended = this.#end.promise;

  constructor(deps: RunningDeps, config: Config, member: OpenMember, rejections: Rejections) {
    this.#deps = deps;
    this.#config = config;
    this.member = member;
    this.#rejections = rejections;
    const reopen = (whileClosed: () => Promise<void>): void => void this.#stop({ kind: 'damaged' }, false, whileClosed);
    this.services = openServices({ ...deps, opened: member, onRejected: rejections.report, reopen }, config);
    this.joined = this.services.joined;
    this.#identity = this.#checkIdentity();
    deps.surveys.add(this.#identity);
    member.node.on('fatal', (error) => void this.#fail(error));
    member.state.on('failure', (error) => void this.#fail(error));
    rejections.on('rejection', (why) => this.rejected(why));
  }

  get memberId(): number {
    return this.member.id;
  }

  /** Begins to serve clients, unless the cluster rejects this member. To be called once. */
  async open(): Promise<void> {
    const { logger, clientPort } = this.#deps;
    const { services } = this;
    const { id, clusterId, state } = this.member;
    try {
      await services.checkBeforeServing();
    } catch (error) {
      this.#stopTasks();
      services.backend.close();
      throw error;
    }
    if (rejectionByState(id, this.member.life, state) === 'leaving') this.rejected('leaving');
    for (const why of this.#rejections.heard) this.rejected(why);
    if (this.#phase !== 'running') {
      // The port closes only a backend that it has served.
      services.backend.close();
      return;
    }
    clientPort.open(services.backend, services.probes);
    const client = this.#config.listenClientUrls;
    void this.member.ballast.keep();
    logger.info({ id: formatId(id), cluster: formatId(clusterId), client }, 'serving');
  }

  #checkIdentity(): RunningCheck {
    const { member } = this;
    const { id, node } = member;
    const leaderCalls = new LeaderCalls(this.services.member);
    const timeoutMs = 5 * this.#config.electionTimeoutMs;
    const updateUrls = (peerUrls: readonly string[]): Promise<unknown> =>
      node.isLeader
        ? this.services.ladder.commands.update(id, peerUrls, { raw: null, timeoutMs })
        : leaderCalls.ask(node.leader, ClusterService.methods.memberUpdate, { id, peerUrls: [...peerUrls] }, timeoutMs);
    return new RunningCheck(
      {
        ...this.#deps,
        member,
        updateUrls,
        status: this.services.member,
        dials: () => dialsOf(this.#deps),
        isLeaving: () => this.#phase === 'leaving',
        standBy: (cluster, reason) => this.#setAside(cluster, reason),
      },
      identityOptions(this.#config),
    );
  }

  /** Saves the index first, in full service: the clients of a single member have nowhere else to go. */
  stop(): void {
    if (this.#phase === 'stopping' || this.#phase === 'failed') return;
    const { state } = this.member;
    this.#indexSaved ??= saveIndexBeforeStop(state);
    void this.#indexSaved.then(() => this.#stop({ kind: 'stopped' }, state.confState.voters.length > 1));
  }

  /** Ends the mode without a handover. The process continues. */
  close(): void {
    void this.#stop({ kind: 'closed' }, false);
  }

  rejected(why: MemberRejection): void {
    const { id, node, state } = this.member;
    // Nobody else can have removed an only voter, so the answer comes from a fork, which the identity check reports.
    if (why === 'removed' && node.isLeader && isOnlyVoter(id, state)) return;
    if (why === 'leaving' || why === 'removed') {
      // Read while the state is open and a leader is known: the standby mode starts with this report.
      this.#lastCluster ??= reportOf(this.member) ?? this.#bareReport;
      if (why === 'removed') void this.#stop({ kind: 'removed', cluster: this.#lastCluster }, false);
      else if (this.#phase === 'running') void this.#leave();
    } else if (why === 'rolled-back') {
      // It was already opened as an older copy, and refetches.
      if (this.member.log.recovering?.voteProven === false) return;
      const forgotten = 'another member knows of a later state of this data directory';
      void this.#stop({ kind: 'rolled-back', forgotten }, false);
    } else if (why === 'other-directory') {
      if (this.#config.join.length === 0) void this.#failAsWiped();
      else this.#setAside(this.#bareReport, 'the cluster knows this member with another data directory');
    } else if (!this.#isPublished) {
      const { dataDir } = this.#config;
      const text = `another process runs on a copy of the data directory ${dataDir}, under the same member id; this one stops. Give it an empty directory and add it as a new member`;
      void this.#fail(new MemberRejectedError(text));
    }
  }

  /** The replicated state has this incarnation as the member: another process with the same id runs on the copy. */
  get #isPublished(): boolean {
    const { id, life: incarnation, state } = this.member;
    return state.members.get(id)?.life?.lifeId === incarnation.lifeId;
  }

  /** Stops serving clients, but keeps the vote until another member confirms the removal: see `MemberRejection`. */
  async #leave(): Promise<void> {
    this.#phase = 'leaving';
    this.#deps.logger.info('this member was removed from the cluster; it leaves when another member confirms that');
    this.services.drain();
    this.services.stop();
    if (this.services.isAskedToLeave()) {
      // Whoever asked may know no other endpoint, and asks again. After that, no client must connect: the process exits.
      await setTimeout(this.#config.electionTimeoutMs / 2);
      if (this.#phase !== 'leaving') return;
      this.#deps.clientPort.drain();
    }
    // Open requests may finish: one of them may be the request for this removal.
    this.services.backend.drain();
    await setTimeout(this.#config.electionTimeoutMs);
    if (this.#phase === 'leaving') this.#deps.clientPort.release();
  }

  get #bareReport(): ClusterReport {
    return bareReport(formatId(this.member.clusterId));
  }

  /** The process continues as a standby. */
  #setAside(cluster: ClusterReport, reason: string): void {
    void this.#stop({ kind: 'removed', cluster, reason }, false);
  }

  /** Returns false if it has begun to stop already, or has failed. */
  #beginStopping(): boolean {
    if (this.#phase === 'stopping' || this.#phase === 'failed') return false;
    this.#phase = 'stopping';
    return true;
  }

  #stopTasks(): void {
    this.#identity.stop();
    this.#deps.surveys.remove(this.#identity);
    this.services.stop();
  }

  async #failAsWiped(): Promise<void> {
    if (!this.#beginStopping()) return;
    const { dataDir } = this.#config;
    const { identity } = this.member.log;
    this.#deps.clientPort.release();
    await markWiped(dataDir, identity, this.#deps.environment.disk).catch((error: unknown) =>
      this.#deps.logger.warn({ err: error }, 'could not mark the data directory'),
    );
    await this.#fail(new MemberRejectedError(wipedText(dataDir, identity)));
  }

  async #stop(end: ModeEnd, handOver: boolean, whileClosed?: () => Promise<void>): Promise<void> {
    if (!this.#beginStopping()) return;
    this.services.drain();
    const lastSteps = end.kind === 'stopped' ? this.services.finish() : null;
    // The background loops need a member that accepts proposals.
    this.#stopTasks();
    // If the process continues in another mode, its client port stays open.
    const isRemoved = end.kind === 'removed' && end.reason === undefined;
    const exits =
      end.kind === 'stopped' || (isRemoved && (this.#config.onRemoval === 'exit' || this.services.isAskedToLeave()));
    if (exits) this.#deps.clientPort.drain();
    try {
      if (lastSteps !== null) await lastSteps;
      await this.member.node.stop({ handOver });
      await this.#release();
      await whileClosed?.();
      // The next mode does not wait for the collector.
      const lastSpans = this.#deps.traces?.close();
      if (exits && lastSpans !== undefined) await lastSpans;
      // A failure during the stop is the outcome, even if `#fail` has not reported it yet.
      if (this.#phase !== 'failed') this.#end.resolve(end);
    } catch (error) {
      await this.#fail(error);
    }
  }

  async #fail(error: unknown): Promise<void> {
    if (this.#phase === 'failed') return;
    this.#phase = 'failed';
    this.services.failed();
    this.#stopTasks();
    const explained = await explainDiskFull(error, this.#config.dataDir, this.member.ballast);
    // Let the calls that failed with it be answered first.
    await new Promise((resolve) => setImmediate(resolve));
    void this.#release();
    void this.#deps.traces?.close();
    this.#end.resolve({ kind: 'failed', error: explained });
    // For a program that continues after the server; the failure itself has been reported.
    await this.member.node.stop().catch(() => undefined);
  }

  /** Resolves when all writes to the data directory have ended. */
  async #release(): Promise<void> {
    this.#deps.clientPort.release();
    this.#deps.peerPort.release();
    await Promise.all([this.member.ballast.stop(), this.member.knownFile.close()]);
  }
}
