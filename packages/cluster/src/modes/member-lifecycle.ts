/**
 * How a member ends: it is stopped, it fails, or its cluster rejects it. This decides what the machine becomes then,
 * and the host closes what it has built on the member.
 */

import { deferred } from '@understudy/waiting';
import { isOnlyVoter } from '../member/identity/own-identity.js';
import { RunningCheck, type RunningCheckDeps } from '../member/identity/running-check.js';
import type { LocalMachine } from '../member/local-machine.js';
import { type ClusterMember, memberReport } from '../member/start-member.js';
import { bareReport } from '../peers/cluster-memory.js';
import { type MemberRejection, type Rejections, rejectionByState } from '../peers/rejection.js';
import { formatId } from '../records/member-id.js';
import type { ClusterReport } from '../records/member-view.js';
import type { ModeEnd } from './mode.js';

export interface LifecycleHost extends Pick<RunningCheckDeps, 'member' | 'address' | 'status' | 'updateUrls'> {
  readonly rejections: Rejections;
  /** The member's own state says that it was removed: it must stop serving, but keeps its vote. */
  onLeaving(): void;
  /** Stops the host's tasks, and calls `closeMember`. */
  close(end: ModeEnd, closeMember: () => Promise<void>): Promise<void>;
  /** Stops the host's tasks after a failure. Resolves with the error to report; never rejects. */
  abort(error: unknown): Promise<unknown>;
  /** Detaches the host's ports at once, and resolves when its own writes to the directory have ended. */
  release?(): Promise<void>;
  /** If set, a member that its cluster knows with another directory fails with this error, instead of standing by. */
  readonly refuseWiped?: (() => Promise<Error>) | undefined;
}

/** The cluster rejects this member; its disk has not failed. */
export class MemberRejectedError extends Error {
  override readonly name = 'MemberRejectedError';
}

/** Phases only follow in this order, and any may be skipped. */
type Phase =
  | 'running'
  /** Its own state says that it was removed. */
  | 'leaving'
  | 'stopping'
  | 'failed';

export class MemberLifecycle {
  readonly #machine: LocalMachine;
  readonly #host: LifecycleHost;
  readonly #member: ClusterMember;
  readonly #identity: RunningCheck;
  #phase: Phase = 'running';
  /** The cluster as this member knew it when it learned of its removal. */
  #lastCluster: ClusterReport | null = null;
  readonly #end = deferred<ModeEnd>();
  readonly ended = this.#end.promise;

  constructor(machine: LocalMachine, host: LifecycleHost) {
    const { member, rejections } = host;
    this.#machine = machine;
    this.#host = host;
    this.#member = member;
    this.#identity = new RunningCheck(
      {
        ...machine,
        ...host,
        isLeaving: () => this.#phase === 'leaving',
        standBy: (cluster, reason) => this.#setAside(cluster, reason),
      },
      machine.options,
    );
    machine.surveys.add(this.#identity);
    member.node.on('fatal', (error) => void this.#fail(error));
    member.state.on('failure', (error) => void this.#fail(error));
    rejections.on('rejection', (why) => this.rejected(why));
  }

  get phase(): Phase {
    return this.#phase;
  }

  /** Acts on the rejections that came during the start. Returns true if the member may serve. */
  begin(): boolean {
    const { id, life, state } = this.#member;
    if (rejectionByState(id, life, state) === 'leaving') this.rejected('leaving');
    for (const why of this.#host.rejections.heard) this.rejected(why);
    return this.#phase === 'running';
  }

  /** Only the first call counts. Never rejects. */
  async stop(end: ModeEnd, whileClosed?: () => Promise<void>): Promise<void> {
    if (!this.#beginStopping()) return;
    this.stopChecks();
    const { node, state } = this.#member;
    try {
      await this.#host.close(end, async () => {
        await node.stop({ handOver: end.kind === 'stopped' && state.confState.voters.length > 1 });
        await this.#release();
      });
      await whileClosed?.();
      // A failure during the stop is the outcome, even if `#fail` has not reported it yet.
      if (this.#phase !== 'failed') this.#end.resolve(end);
    } catch (error) {
      await this.#fail(error);
    }
  }

  stopChecks(): void {
    this.#identity.stop();
    this.#machine.surveys.remove(this.#identity);
  }

  rejected(why: MemberRejection): void {
    const { id, node, state } = this.#member;
    // Nobody else can have removed an only voter, so the answer comes from a fork, which the identity check reports.
    if (why === 'removed' && node.isLeader && isOnlyVoter(id, state)) return;
    if (why === 'leaving' || why === 'removed') {
      // Read while the state is open and a leader is known: the standby mode starts with this report.
      this.#lastCluster ??= memberReport(this.#member) ?? this.#bareReport;
      if (why === 'removed') void this.stop({ kind: 'removed', cluster: this.#lastCluster });
      else if (this.#phase === 'running') this.#leave();
    } else if (why === 'rolled-back') {
      // It was already opened as an older copy, and refetches.
      if (this.#member.log.recovering?.voteProven === false) return;
      const forgotten = 'another member knows of a later state of this data directory';
      void this.stop({ kind: 'rolled-back', forgotten });
    } else if (why === 'other-directory') {
      const { refuseWiped } = this.#host;
      if (refuseWiped === undefined)
        this.#setAside(this.#bareReport, 'the cluster knows this member with another data directory');
      else if (this.#beginStopping()) void refuseWiped().then((error) => this.#fail(error));
    } else if (!this.#isPublished) {
      const { dataDir } = this.#machine.options;
      const text = `another process runs on a copy of the data directory ${dataDir}, under the same member id; this one stops. Give it an empty directory and add it as a new member`;
      void this.#fail(new MemberRejectedError(text));
    }
  }

  /** The replicated state has this incarnation as the member: another process with the same id runs on the copy. */
  get #isPublished(): boolean {
    const { id, life: incarnation, state } = this.#member;
    return state.members.get(id)?.life?.lifeId === incarnation.lifeId;
  }

  /** The member keeps its vote until another one confirms the removal: see `MemberRejection`. */
  #leave(): void {
    this.#phase = 'leaving';
    this.#machine.logger.info('this member was removed from the cluster; it leaves when another member confirms that');
    this.#host.onLeaving();
  }

  get #bareReport(): ClusterReport {
    return bareReport(formatId(this.#member.clusterId));
  }

  /** The process continues as a standby. */
  #setAside(cluster: ClusterReport, reason: string): void {
    void this.stop({ kind: 'removed', cluster, reason });
  }

  /** Returns false if it has begun to stop already, or has failed. */
  #beginStopping(): boolean {
    if (this.#phase === 'stopping' || this.#phase === 'failed') return false;
    this.#phase = 'stopping';
    return true;
  }

  async #fail(error: unknown): Promise<void> {
    if (this.#phase === 'failed') return;
    this.#phase = 'failed';
    this.stopChecks();
    const explained = await this.#host.abort(error);
    void this.#release();
    this.#end.resolve({ kind: 'failed', error: explained });
    // For a program that continues without the member; the failure itself has been reported.
    await this.#member.node.stop().catch(() => undefined);
  }

  async #release(): Promise<void> {
    this.#machine.endpoint.release();
    await Promise.all([this.#host.release?.(), this.#member.knownFile.close()]);
  }
}
