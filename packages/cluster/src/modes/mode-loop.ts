/**
 * The changes of role of one machine. A member that is removed becomes a standby, and a standby that is activated
 * becomes a member, without a restart. The host opens the modes.
 */
import { deferred } from '@understudy/waiting';
import type { MemberPlan } from '../bootstrap/decision.js';
import { clearStandbyInfo, newStandbyInfo, writeStandbyInfo } from '../directory/standby-info.js';
import type { IdentityOptions, LocalMachine } from '../member/local-machine.js';
import type { StartContext } from '../member/member-log.js';
import type { NoMember } from '../member/start-member.js';
import { bareReport } from '../peers/cluster-memory.js';
import { formatId } from '../records/member-id.js';
import type { ClusterReport } from '../records/member-view.js';
import type { BootstrapMode } from './bootstrap-mode.js';
import type { Mode, ModeEnd } from './mode.js';

export interface MemberMode extends Mode {
  readonly kind: 'peer';
  /** The member is asked to leave, or was when it was removed: the loop ends then. */
  isAskedToLeave(): boolean;
}

/** Stand by for another cluster; or open the data directory again, with a `plan` as a new, empty cluster. */
export type ClusterChange =
  | { readonly kind: 'yield'; readonly cluster: ClusterReport; readonly reason: string }
  | { readonly kind: 'reopen'; readonly plan: MemberPlan | null };

export interface ModeHost<Peer, Standing> {
  /** A removed member ends the loop, instead of becoming a standby. */
  readonly endsOnRemoval?: boolean;
  openMember(context: StartContext): Promise<Peer | NoMember>;
  openStandby(cluster: ClusterReport | null, wasMember: boolean): Promise<Standing>;
  openBootstrap(): Promise<BootstrapMode>;
  onBegin?(mode: Peer | Standing | BootstrapMode): void;
  /** Resolves with the change for which the host has closed the mode, if any. */
  changeAfter?(end: ModeEnd, memberId: number): Promise<ClusterChange | null> | undefined;
}

export type LoopEnd =
  | { readonly kind: 'stopped' | 'removed' | 'left' }
  | { readonly kind: 'failed'; readonly error: unknown };

type LoopMachine = Pick<LocalMachine, 'logger' | 'disk' | 'setAside'> & {
  readonly options: Pick<IdentityOptions, 'dataDir'>;
};

const FROM_DISK: StartContext = { activation: null, rolledBack: null };

export class ModeLoop<Peer extends MemberMode, Standing extends Mode & { readonly kind: 'standby' }> {
  readonly #machine: LoopMachine;
  readonly #host: ModeHost<Peer, Standing>;
  #mode: Peer | Standing | BootstrapMode | null = null;
  #isStopping = false;
  #wasMember = false;
  readonly #end = deferred<LoopEnd>();
  /** Never rejects. */
  readonly ended = this.#end.promise;

  constructor(machine: LoopMachine, host: ModeHost<Peer, Standing>) {
    this.#machine = machine;
    this.#host = host;
  }

  /** Null between two modes, and after the end. */
  get mode(): Peer | Standing | BootstrapMode | null {
    return this.#mode;
  }

  get isStopping(): boolean {
    return this.#isStopping;
  }

  /** Whether the cluster still had this machine as a member when its last mode ended. */
  get wasMember(): boolean {
    return this.#wasMember;
  }

  /** Resolves when the first mode is open. If it rejects, no mode is open. */
  async start(): Promise<void> {
    await this.#machine.setAside.refresh();
    await this.#open(FROM_DISK);
    this.#run().then(this.#end.resolve, (error: unknown) => this.#end.resolve({ kind: 'failed', error }));
  }

  /** Ends the present mode, and opens no other; wait for `ended`. */
  stop(): void {
    this.#isStopping = true;
    this.#mode?.stop();
  }

  async #run(): Promise<LoopEnd> {
    let kind: 'stopped' | 'removed' = 'stopped';
    for (let mode = this.mode; mode !== null; mode = this.mode) {
      const end = await mode.ended;
      this.#mode = null;
      this.#wasMember = mode.kind === 'peer' && end.kind !== 'removed';
      if (end.kind === 'failed') return end;
      if (end.kind === 'removed' && mode.kind === 'peer' && mode.isAskedToLeave()) {
        await this.#setAside(mode.memberId, end.cluster, end.reason === undefined);
        return { kind: 'left' };
      }
      if (end.kind === 'removed') kind = 'removed';
      if (!this.#isStopping) await this.#openNext(end, mode.memberId);
    }
    return { kind };
  }

  #begin(mode: Peer | Standing | BootstrapMode): void {
    this.#mode = mode;
    this.#host.onBegin?.(mode);
    // `stop` may have been called between two modes, when there was none to stop.
    if (this.#isStopping) mode.stop();
  }

  /** Opens no mode if the loop is to end. */
  async #openNext(end: ModeEnd, memberId: number): Promise<void> {
    const change = await this.#host.changeAfter?.(end, memberId);
    if (change) return this.#changeCluster(change, memberId);
    if (end.kind === 'activated') return this.#open({ ...FROM_DISK, activation: end.plan });
    if (end.kind === 'damaged' || end.kind === 'exists') return this.#open(FROM_DISK);
    if (end.kind === 'rolled-back') return this.#open({ ...FROM_DISK, rolledBack: end.forgotten });
    if (end.kind !== 'removed' || (this.#host.endsOnRemoval && end.reason === undefined)) return;
    return this.#standByAfter(memberId, end.cluster, end.reason);
  }

  /** Each step is atomic. After a crash between two, the machine is still in its former cluster, and decides again. */
  async #changeCluster(change: ClusterChange, memberId: number): Promise<void> {
    if (change.kind === 'yield') {
      if (memberId !== 0) return this.#standByAfter(memberId, change.cluster, change.reason);
      await this.#newRegistration(change.cluster);
      return this.#begin(await this.#host.openStandby(change.cluster, false));
    }
    const { plan } = change;
    if (plan !== null && memberId !== 0) await this.#setAside(memberId, bareReport(formatId(plan.clusterId)), false);
    return this.#open({ ...FROM_DISK, activation: plan });
  }

  /** Opens a member if there is a log, or if one is to be created. */
  async #open(context: StartContext): Promise<void> {
    const opened = await this.#host.openMember(context);
    switch (opened.kind) {
      case 'peer':
        await clearStandbyInfo(this.#machine.options.dataDir, this.#machine.disk);
        return this.#begin(opened);
      case 'standby':
        return this.#begin(await this.#host.openStandby(opened.cluster, false));
      case 'wait':
        return this.#begin(await this.#host.openBootstrap());
      case 'removed':
        return this.#standByAfter(opened.memberId, opened.cluster, opened.reason);
    }
  }

  async #standByAfter(memberId: number, cluster: ClusterReport | null, reason: string | undefined): Promise<void> {
    const directory = await this.#setAside(memberId, cluster, reason === undefined);
    const cause = reason ?? `member ${formatId(memberId)} was removed from the cluster`;
    const level = reason === undefined ? 'info' : 'warn';
    this.#machine.logger[level]({ directory }, `${cause}; its data is set aside, and this machine stands by`);
    this.#begin(await this.#host.openStandby(cluster, true));
  }

  /** The standby file is written first: after a crash before the log is archived there are both, and the log counts. */
  async #setAside(memberId: number, cluster: ClusterReport | null, wasRemoved: boolean): Promise<string> {
    await this.#newRegistration(cluster);
    return this.#machine.setAside.add(memberId, wasRemoved ? cluster : null);
  }

  #newRegistration(cluster: ClusterReport | null): Promise<void> {
    return writeStandbyInfo(this.#machine.options.dataDir, newStandbyInfo(cluster), this.#machine.disk);
  }
}
