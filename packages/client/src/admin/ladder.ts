// How machines move between standby, learner and voter: what happens, what would happen, and an operator's commands.
import {
  AddedRole,
  type AddMemberResponse,
  type CancelLeaveResponse,
  type ClusterStatusResponse,
  type DemoteMemberResponse,
  DepartureService,
  type DrainResponse,
  LadderService,
  type LeaveResponse,
  ObserverService,
  type PauseResponse,
  type PolicyField,
  type PolicyGetResponse,
  type PolicySetResponse,
  type PromoteMemberResponse,
  type ReplaceMemberResponse,
  type ResumeResponse,
  type StandbyApproveResponse,
  type StandbyListResponse,
  type StandbyRemoveResponse,
  WhatIfCommand,
  type WhatIfRequest,
  type WhatIfResponse,
} from '@understudy/protocol';
import type { Dispatcher } from '../calls/dispatcher.js';
import { choice, known, type Names, wrong } from '../contracts/arguments.js';
import { CALL_OPTIONS, type CallOptions, NO_OPTIONS } from '../contracts/call-options.js';
import type { ClusterPicture } from './cluster-picture.js';
import { type LeaveOptions, leave } from './leave.js';
import type { Observers, PictureOptions } from './observers.js';

/** Settings by name, written as on the command line: `{ failoverAfter: '2s' }`. The value `default` resets one. */
export type PolicyWords = Readonly<Record<string, string>>;

export interface SetPolicyOptions extends CallOptions {
  /** The change is refused if the policy has another version. Default: any. */
  readonly version?: number | undefined;
}

export interface AddedMember {
  /** `http(s)://host:port`: where the other members reach it. */
  readonly peerUrls: readonly string[];
  /** Default `join`: a learner that votes as soon as it is in sync. */
  readonly role?: 'join' | 'learner' | 'reader' | 'voter' | undefined;
  /** When a `learner` is promoted: `manual` (the default), `auto`, or some of `join,size,failover`. */
  readonly promote?: string | undefined;
  readonly zone?: string | undefined;
}

/** A scenario for `Ladder.whatIf`. First the machines fail, then the policy changes, then the command is given. */
export interface WhatIf {
  /** The members and standbys that fail, by name, id in hexadecimal or registration. */
  readonly fail?: readonly string[] | undefined;
  readonly failZones?: readonly string[] | undefined;
  readonly policy?: PolicyWords | undefined;
  /** Plan as if the automation were not paused. */
  readonly ignorePaused?: boolean | undefined;
  readonly command?:
    | (Partial<AddedMember> & {
        /**
         * One of: add, remove, promote, demote, replace, update, drain, cancel-drain, leave, move-leader, approve,
         * remove-standby, pause, resume
         */
        readonly type: string;
        /** The machine that the command applies to, named as in `fail`; for `add`, the name of the new member. */
        readonly machine?: string | undefined;
        /** For `replace`: the name of the new member. */
        readonly name?: string | undefined;
        /** For `leave`: see `LeaveOptions.waitMs`. */
        readonly waitMs?: number | undefined;
      })
    | undefined;
}

const { methods } = LadderService;
const ROLES = { join: AddedRole.JOIN, learner: AddedRole.LEARNER, reader: AddedRole.READER, voter: AddedRole.VOTER };
const ADDED: Names<AddedMember> = { peerUrls: true, role: true, promote: true, zone: true };
const WHAT_IF: Names<WhatIf> = { fail: true, failZones: true, policy: true, ignorePaused: true, command: true };
const SET_POLICY: Names<SetPolicyOptions> = { ...CALL_OPTIONS, version: true };

/**
 * Observes and controls how machines move between standby, learner and voter. Any user may read. Commands need the role
 * root, and a refusal says why. `cluster.memberRemove` removes a member.
 */
export class Ladder {
  private readonly dispatcher: Dispatcher;
  private readonly observers: Observers;

  /** Not for applications: a `Client` creates the instances. */
  constructor(dispatcher: Dispatcher, observers: Observers) {
    this.dispatcher = dispatcher;
    this.observers = observers;
  }

  /**
   * Yields the state of the cluster at once, then after each change and about once a second. Needs no quorum, and fails
   * over to another endpoint. A slow consumer skips states, but no events. Ends when the signal is aborted or the
   * client is closed.
   * @throws ClientError if the login is refused; DEADLINE_EXCEEDED if there is no first picture in time
   */
  observe(options: PictureOptions = {}): AsyncGenerator<ClusterPicture, void, undefined> {
    return this.observers.observe(options);
  }

  /** The current state of the cluster: the first value that `observe` yields. */
  picture(options: PictureOptions = {}): Promise<ClusterPicture> {
    return this.observers.first(options);
  }

  /**
   * What the leader would do, step by step. Changes nothing. A command that would be refused has the reason in `refusal`.
   * @throws ClientError NOT_FOUND for an unknown machine or zone; INVALID_ARGUMENT for a wrong policy or command
   */
  async whatIf(scenario: WhatIf = {}, options: CallOptions = NO_OPTIONS): Promise<WhatIfResponse> {
    const { policy = {}, command, ...rest } = known(scenario, WHAT_IF);
    const given = command && known(command, { ...ADDED, type: true, machine: true, name: true, waitMs: true });
    const request = {
      ...rest,
      policy: fieldsOf(policy),
      command: given && WhatIfCommand.create(given as WhatIfCommand),
    };
    return await this.dispatcher.ask(ObserverService.methods.whatIf, request as WhatIfRequest, options);
  }

  /** The cluster as its leader sees it. It needs a quorum. */
  status(options: CallOptions = NO_OPTIONS): Promise<ClusterStatusResponse> {
    return this.dispatcher.ask(methods.clusterStatus, {}, options);
  }

  /** All settings of the automation, with their defaults. */
  policy(options: CallOptions = NO_OPTIONS): Promise<PolicyGetResponse> {
    return this.dispatcher.ask(methods.policyGet, {}, options);
  }

  /** Changes all of these settings, or none. @throws ClientError INVALID_ARGUMENT */
  async setPolicy(settings: PolicyWords, options: SetPolicyOptions = NO_OPTIONS): Promise<PolicySetResponse> {
    const all = fieldsOf(settings);
    const fields = all.filter(({ value }) => value !== 'default');
    const reset = all.filter(({ value }) => value === 'default').map(({ name }) => name);
    const request = { fields, reset, version: options.version ?? 0 };
    return await this.dispatcher.ask(methods.policySet, request, options, SET_POLICY);
  }

  /** Stops all automatic changes until `resume`. */
  pause(options: CallOptions = NO_OPTIONS): Promise<PauseResponse> {
    return this.dispatcher.ask(methods.pause, {}, options);
  }

  resume(options: CallOptions = NO_OPTIONS): Promise<ResumeResponse> {
    return this.dispatcher.ask(methods.resume, {}, options);
  }

  /** Adds a member, whose machine is then started with the returned members as its cluster. */
  async add(member: AddedMember, options: CallOptions = NO_OPTIONS): Promise<AddMemberResponse> {
    const { peerUrls, role = 'join', promote = '', zone = '' } = known(member, ADDED);
    const request = { peerUrls: peerUrls as string[], role: choice('role', role, ROLES), promote, zone };
    return await this.dispatcher.ask(methods.memberAdd, request, options);
  }

  /** Promotes a learner that has caught up to voter. */
  promote(id: number, options: CallOptions = NO_OPTIONS): Promise<PromoteMemberResponse> {
    return this.dispatcher.ask(methods.memberPromote, { id }, options);
  }

  /** Demotes a voter to learner; only a command promotes it again. */
  demote(id: number, options: CallOptions = NO_OPTIONS): Promise<DemoteMemberResponse> {
    return this.dispatcher.ask(methods.memberDemote, { id }, options);
  }

  /** Starts replacing a voter by the machine at `by.peerUrls`, or without them by a standby or a learner. */
  async replace(
    id: number,
    by: Partial<Pick<AddedMember, 'peerUrls' | 'zone'>> = {},
    options: CallOptions = NO_OPTIONS,
  ): Promise<ReplaceMemberResponse> {
    const { peerUrls = [], zone = '' } = known(by, { peerUrls: true, zone: true });
    return await this.dispatcher.ask(methods.memberReplace, { id, peerUrls: peerUrls as string[], zone }, options);
  }

  /** Marks a member for removal. A voter is replaced first if possible, and removed only once that is safe. */
  drain(id: number, options: CallOptions = NO_OPTIONS): Promise<DrainResponse> {
    return this.dispatcher.ask(methods.drain, { id, cancel: false }, options);
  }

  cancelDrain(id: number, options: CallOptions = NO_OPTIONS): Promise<DrainResponse> {
    return this.dispatcher.ask(methods.drain, { id, cancel: true }, options);
  }

  /**
   * Removes a member gracefully: it hands over its leadership and its vote, and its process shuts down. A machine with
   * the same address may join again. Resolves when it has left, or after `waitMs` with `left: false` and the reason in
   * `waitsFor`. Aborting the call withdraws the request.
   * @throws ClientError NOT_FOUND; FAILED_PRECONDITION for a voter that cannot be spared; PERMISSION_DENIED without the role root
   */
  leave(id: number, options: LeaveOptions = NO_OPTIONS): Promise<LeaveResponse> {
    return leave(this.dispatcher, id, options);
  }

  /**
   * Withdraws the request that a member leaves, if there is one. The answer has `left: true` if that was too late.
   * @throws ClientError NOT_FOUND; FAILED_PRECONDITION if the member's own process is stopping; PERMISSION_DENIED without
   * the role root
   */
  cancelLeave(id: number, options: CallOptions = NO_OPTIONS): Promise<CancelLeaveResponse> {
    return this.dispatcher.ask(DepartureService.methods.cancelLeave, { id }, options);
  }

  /** The standbys. One that waits for an approval has the reason in `untrusted`. */
  standbyList(options: CallOptions = NO_OPTIONS): Promise<StandbyListResponse> {
    return this.dispatcher.ask(methods.standbyList, {}, options);
  }

  /**
   * Lets the leader activate a standby that it does not trust yet. `standby` is its name, its registration or a peer URL.
   * @throws ClientError NOT_FOUND; FAILED_PRECONDITION if several machines match; PERMISSION_DENIED without the role root
   */
  standbyApprove(standby: string, options: CallOptions = NO_OPTIONS): Promise<StandbyApproveResponse> {
    return this.dispatcher.ask(methods.standbyApprove, { standby }, options);
  }

  /**
   * Deletes the registration of a standby that is gone. If its machine returns, it registers again.
   * @throws ClientError as `standbyApprove` does; FAILED_PRECONDITION also while the standby is connected
   */
  standbyRemove(standby: string, options: CallOptions = NO_OPTIONS): Promise<StandbyRemoveResponse> {
    return this.dispatcher.ask(methods.standbyRemove, { standby }, options);
  }
}

function fieldsOf(settings: PolicyWords): PolicyField[] {
  const isRecord = typeof settings === 'object' && settings !== null && !Array.isArray(settings);
  if (!isRecord) throw wrong('policy', settings, 'an object of settings');
  return Object.entries(settings).map(([name, value]) => ({ name, value }));
}
