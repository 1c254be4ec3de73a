/**
 * Runs one machine through its roles. It waits to bootstrap, stands by or is a member. A member that is removed becomes a
 * standby, and a standby that is activated becomes a member, without a restart.
 */

import assert from 'node:assert';
import { clearStandbyInfo, newStandbyInfo, writeStandbyInfo } from '../directory/standby-info.js';
import { SetAsideData } from '../identity/set-aside-data.js';
import { SurveyLoop } from '../identity/survey-loop.js';
import type { LocalMachine } from '../member/local-machine.js';
import { bareReport } from '../peers/cluster-memory.js';
import { formatId } from '../records/member-id.js';
import type { ClusterReport } from '../records/member-view.js';
import { type BootstrapMode, waitToBootstrap } from './bootstrap-mode.js';
import type { MachineHost } from './host.js';
import { type Departure, type LeaveOptions, leaveCluster, type Membership } from './leave.js';
import type { MemberMode } from './member-mode.js';
import type { ClusterChange, Exclusion, ModeEnd } from './mode.js';
import { openMember, type StartContext } from './open-member.js';
import { openStandby, type StandbyMode } from './standby-mode.js';

type MachineEnd =
  { readonly kind: 'stopped' | 'removed' | 'left' } | { readonly kind: 'failed'; readonly error: unknown };

const FROM_DISK: StartContext = { activation: null, rolledBack: null };

/** The host binds its ports first, and closes them at the end. Only its `options` are read before this returns. */
export function runMachine<Member extends MemberMode, Standby extends StandbyMode>(
  host: MachineHost<Member, Standby>,
): Machine<Member, Standby> {
  return new Machine(host);
}

export class Machine<Member extends MemberMode, Standby extends StandbyMode = StandbyMode> {
  /** Resolves when the first mode is open. If it rejects, nothing is left open, and `ended` stays pending. */
  readonly started: Promise<void>;
  readonly #end = Promise.withResolvers<MachineEnd>();
  /** Never rejects. */
  readonly ended = this.#end.promise;
  readonly #host: MachineHost<Member, Standby>;
  readonly #shared: Omit<LocalMachine, 'options'>;
  #mode: Member | Standby | BootstrapMode | null = null;
  #isStopping = false;
  #hasEnded = false;
  /** Whether the cluster still had this machine as a member when its last mode ended. */
  #wasMember = false;

  constructor(host: MachineHost<Member, Standby>) {
    const { logger, disk, endpoint, dials } = host;
    const setAside = new SetAsideData(host.options().dataDir, disk);
    const surveys = new SurveyLoop((err) => logger.error({ err }, 'could not check the other machines'));
    const release = (): void => {
      endpoint.release();
      host.onRelease?.();
    };
    this.#host = host;
    this.#shared = { logger, disk, endpoint, dials, setAside, surveys, release };
    this.started = this.#start();
  }

  /** Null between two modes, and after the end. */
  get mode(): Member | Standby | BootstrapMode | null {
    return this.#mode;
  }

  /** Also true after the end. */
  get isStopping(): boolean {
    return this.#isStopping || this.#hasEnded;
  }

  /** Ends the present mode, and opens no other; wait for `ended`. */
  stop(): void {
    this.#isStopping = true;
    this.#mode?.stop();
  }

  /** The caller stops the machine if it has left. Never rejects. */
  leave(options: LeaveOptions): Promise<Departure> {
    return leaveCluster(this.#local, () => this.#membership, options);
  }

  get #membership(): Membership {
    if (this.#hasEnded) return this.#wasMember ? 'ended' : 'none';
    return this.#mode?.kind === 'bootstrap' ? 'none' : (this.#mode ?? 'changing');
  }

  get #local(): LocalMachine {
    return { ...this.#shared, options: this.#host.options() };
  }

  async #start(): Promise<void> {
    const { setAside, surveys } = this.#shared;
    try {
      await setAside.refresh();
      for (const check of this.#host.checks ?? []) surveys.add(check);
      await this.#open(FROM_DISK);
    } catch (error) {
      surveys.stop();
      throw error;
    }
    const finish = (end: MachineEnd): void => {
      this.#hasEnded = true;
      surveys.stop();
      this.#end.resolve(end);
    };
    this.#run().then(finish, (error: unknown) => finish({ kind: 'failed', error }));
  }

  async #run(): Promise<MachineEnd> {
    let kind: 'stopped' | 'removed' = 'stopped';
    for (let mode = this.mode; mode !== null; mode = this.mode) {
      const end = await mode.ended;
      this.#mode = null;
      const isExcluded = end.kind === 'removed' || end.kind === 'set-aside';
      this.#wasMember = mode.kind === 'peer' && !isExcluded;
      if (end.kind === 'failed') return end;
      if (isExcluded && mode.kind === 'peer' && mode.isAskedToLeave()) {
        await this.#setAside(mode.memberId, end.cluster, isRedundant(end));
        return { kind: 'left' };
      }
      if (mode.kind === 'peer') kind = isExcluded ? 'removed' : 'stopped';
      if (!this.#isStopping) await this.#openNext(end, mode.memberId);
    }
    return { kind };
  }

  /** Opens no mode if the loop is to end. */
  async #openNext(end: ModeEnd, memberId: number): Promise<void> {
    const change = await this.#host.changeAfter?.(end, memberId);
    if (change) return this.#changeCluster(change, memberId);
    if (end.kind === 'activated') return this.#open({ ...FROM_DISK, activation: end.plan });
    if (end.kind === 'damaged' || end.kind === 'exists') return this.#open(FROM_DISK);
    if (end.kind === 'rolled-back') return this.#open({ ...FROM_DISK, rolledBack: end.forgotten });
    if (end.kind === 'set-aside' || (end.kind === 'removed' && !this.#host.refuseRemoved))
      return this.#standByAfter(memberId, end);
  }

  /** Each step is atomic. After a crash between two, the machine is still in its former cluster, and decides again. */
  async #changeCluster(change: ClusterChange, memberId: number): Promise<void> {
    if (change.kind === 'yield') {
      if (memberId !== 0) return this.#standByAfter(memberId, { ...change, kind: 'set-aside' });
      await this.#newRegistration(change.cluster);
      return this.#standBy(change.cluster, false);
    }
    const { plan } = change;
    if (plan !== null && memberId !== 0) await this.#setAside(memberId, bareReport(formatId(plan.clusterId)), false);
    return this.#open({ ...FROM_DISK, activation: plan });
  }

  /** Opens a member if there is a log, or if one is to be created. */
  async #open(context: StartContext): Promise<void> {
    this.#assertBetweenModes('open the directory');
    const { refuseRemoved } = this.#host;
    const opened = await openMember(this.#local, this.#host, context);
    switch (opened.kind) {
      case 'peer':
        return this.#beginAsMember(opened);
      case 'standby':
        return this.#standBy(opened.cluster, false);
      case 'wait':
        return this.#begin(await waitToBootstrap(this.#local, this.#host, opened));
      case 'removed':
        if (refuseRemoved) throw refuseRemoved(opened.memberId);
        return this.#standByAfter(opened.memberId, opened);
      case 'set-aside':
        return this.#standByAfter(opened.memberId, opened);
    }
  }

  async #beginAsMember(mode: Member): Promise<void> {
    const { options, disk } = this.#local;
    try {
      await clearStandbyInfo(options.dataDir, disk);
    } catch (error) {
      mode.close();
      await mode.ended;
      throw error;
    }
    this.#begin(mode);
  }

  async #standByAfter(memberId: number, why: Exclusion): Promise<void> {
    const { cluster } = why;
    const directory = await this.#setAside(memberId, cluster, isRedundant(why));
    const cause = why.kind === 'removed' ? `member ${formatId(memberId)} was removed from the cluster` : why.reason;
    const level = why.kind === 'removed' ? 'info' : 'warn';
    this.#shared.logger[level]({ directory }, `${cause}; its data is set aside, and this machine stands by`);
    await this.#standBy(cluster, true);
  }

  async #standBy(cluster: ClusterReport | null, wasMember: boolean): Promise<void> {
    this.#assertBetweenModes('stand by');
    const settings = await this.#host.prepareStandby({ wasMember });
    this.#begin(this.#host.serveStandby(await openStandby(this.#local, settings, cluster)));
  }

  #begin(mode: Member | Standby | BootstrapMode): void {
    this.#mode = mode;
    if (mode.kind !== 'bootstrap') this.#host.onBegin(mode);
    // `stop` may have been called between two modes, when there was none to stop.
    if (this.#isStopping) mode.stop();
  }

  /** The standby file is written first: after a crash before the log is archived there are both, and the log counts. */
  async #setAside(memberId: number, cluster: ClusterReport | null, hasReceipt: boolean): Promise<string> {
    this.#assertBetweenModes(`set the data of member ${formatId(memberId)} aside`);
    await this.#newRegistration(cluster);
    return this.#shared.setAside.add(memberId, hasReceipt ? cluster : null);
  }

  #newRegistration(cluster: ClusterReport | null): Promise<void> {
    const { options, disk } = this.#local;
    return writeStandbyInfo(options.dataDir, newStandbyInfo(cluster), disk);
  }

  /** A machine has one role at a time, and the former one no longer answers its peers. */
  #assertBetweenModes(step: string): void {
    const { backend, isStandingBy } = this.#shared.endpoint;
    assert(this.#mode === null, `cannot ${step} in the mode ${this.#mode?.kind}`);
    assert(
      backend === null && !isStandingBy,
      `cannot ${step} while the port answers as ${backend?.memberId ?? 'a standby'}`,
    );
  }
}

/** Whether the cluster is known to have every write that the member has acknowledged. */
function isRedundant(why: Exclusion): boolean {
  return why.kind === 'removed' && !why.mayHaveOwnWrites;
}
