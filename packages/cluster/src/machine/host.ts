/** What differs between the two hosts of `runMachine`, the server and `startReplica`. A host decides the order of no steps. */

import type { WalLevel, WalLevelDeps, WalLevelOptions } from '@understudy/wal-level';
import type { Decision, DiskState, MemberPlan } from '../bootstrap/decision.js';
import type { StoredIdentity } from '../bootstrap/restart.js';
import type { Check } from '../identity/survey-loop.js';
import type { IdentityOptions, LocalMachine } from '../member/local-machine.js';
import type { OpenedLog } from '../member/member-log.js';
import type { ClusterMember, NodeSettings } from '../member/start-member.js';
import type { MemberMode, MemberStart } from './member-mode.js';
import type { ClusterChange, ModeEnd } from './mode.js';
import type { StandbyMode, StandbySettings } from './standby-mode.js';

export interface MachineHost<Member extends MemberMode, Standby extends StandbyMode = StandbyMode>
  extends Pick<LocalMachine, 'logger' | 'disk' | 'endpoint' | 'dials'> {
  /** Read again for each mode. */
  options(): IdentityOptions;

  /**
   * Returns a function that probes the other machines, and decides what a directory without a log becomes. While the
   * machine `isWaiting`, that function is called again after each `probeIntervalMs`.
   */
  newDecider(disk: DiskState, isWaiting: boolean): () => Promise<Decision>;
  readonly probeIntervalMs: number;
  onWait?(reason: string): void;

  /** Called before each attempt to open the directory as a member. */
  prepareMember(start: { readonly isBootstrap: boolean }): Promise<MemberHost<Member>>;
  prepareStandby(start: { readonly wasMember: boolean }): Promise<StandbySettings>;
  /** Attaches the host's services. */
  serveStandby(mode: StandbyMode): Standby;
  onBegin(mode: Member | Standby): void;
  /** A mode ends: the host detaches it from its other ports. */
  onRelease?(): void;

  /** If set, a removed member ends the machine instead of standing by, and a later start fails with this error. */
  readonly refuseRemoved?: ((memberId: number) => Error) | undefined;
  /** The host's own checks of other machines. They may close a mode to change the cluster. */
  readonly checks?: readonly Check[];
  /** Resolves with the change for which the host has closed the mode, if any. */
  changeAfter?(end: ModeEnd, memberId: number): Promise<ClusterChange | null>;
}

/** The storage and the services for one start of a member. The methods are called in this order. */
export interface MemberHost<Mode extends MemberMode> {
  readonly logOptions: WalLevelOptions;
  readonly onLogSync?: WalLevelDeps['onSync'];
  /** Resolves with true if it has filled the empty directory from a backup. */
  restore?(plan: MemberPlan): Promise<boolean>;
  /** Opens an existing log, and repairs it if necessary. */
  openLog(wal: WalLevelDeps, options: WalLevelOptions): Promise<WalLevel>;
  /** Rejects if the directory must not be used with these ids. The log has not been changed or created yet. */
  checkIds?(ids: Pick<StoredIdentity, 'clusterId' | 'memberId'>): Promise<void>;
  /** Called before the log of a new member is created, so that what it stores is there at every later start. */
  beforeNewLog?(plan: MemberPlan): Promise<void>;
  /** Opens the state, and checks that it belongs to the log. */
  openState(log: OpenedLog): Promise<Mode['member']['state']>;
  nodeSettings(state: Mode['member']['state']): NodeSettings;
  /** Attaches the host's services. */
  serve(start: MemberStart<ClusterMember<Mode['member']['state'], Mode['member']['node']>>): Mode;
  /** Resolves with the error to report for a start that has failed. */
  explain?(error: unknown): Promise<unknown>;
}
