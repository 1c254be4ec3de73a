/**
 * What the planner asks for, as a closed union. The executor carries out the actions one at a time, in the given order.
 * Before each one it compares the term and the config index with the cluster's; if either has changed, it drops the
 * rest of the plan.
 */
import type { AlarmKind } from '../view/alarm.js';
import type { PromoteTriggers, PromotionKind } from '../view/cluster-view.js';
import type { StandbyPurpose } from '../view/standby-view.js';

interface Planned {
  /** The executor acts only while the cluster still has this term and this configuration. */
  readonly term: number;
  readonly configIndex: number;
  /** A description of the action and its reason, for an operator. */
  readonly text: string;
}

/** Makes these learners voters in one change: simple for one, joint for two. Changes the configuration. */
export interface PromoteAction extends Planned {
  readonly type: 'promote';
  /** The learners to promote, in ascending order. */
  readonly memberIds: readonly number[];
}

/** Makes the learner a voter and the voter a learner, in one joint change. Changes the configuration. */
export interface SwapAction extends Planned {
  readonly type: 'swap';
  readonly promoteId: number;
  readonly demoteId: number;
}

export type RemovalCause =
  /** There are more voters than `activeSize`. */
  | 'over-size'
  /** The member was unreachable for `removeDelayMs`. */
  | 'silent'
  /** The member's machine is back without its data, or the member can never vote again. */
  | 'lost'
  /** An operator is draining the member. */
  | 'drained'
  /** The member is leaving or scaled away; or it is down, and would cost the quorum when such a voter stops. */
  | 'left'
  /** The member's replacement has become a voter. */
  | 'replaced'
  /** A learner that the automation added made no progress for `learnerStallMs`, or is down and not needed. */
  | 'stalled'
  /** The member was added and has never started. */
  | 'never-started'
  /** A learner that the automation added is no longer needed. */
  | 'surplus';

/**
 * Takes these members out of the configuration; they become standbys. Simple for one, joint for two. Changes the
 * configuration.
 */
export interface RemoveAction extends Planned {
  readonly type: 'remove';
  /** The members to remove, in ascending order; never the leader. */
  readonly memberIds: readonly number[];
  readonly cause: RemovalCause;
  /** Whether the removal counts against `maxAutoRemovals`. If so, the executor records it in `ClusterView.removals`. */
  readonly automatic: boolean;
}

/**
 * Adds the standby to the configuration as a learner with a new member id. The entry names the token of the
 * reservation: when it is applied, it is refused unless the registry still has that token for that standby. Changes the
 * configuration.
 */
export interface ActivateAction extends Planned {
  readonly type: 'activate';
  readonly registrationId: number;
  readonly token: number;
  readonly purpose: StandbyPurpose;
  readonly forMemberId: number;
  /** The new member's `MemberView.promotion`. Its `origin` is `automation`. */
  readonly promotion: PromotionKind;
  readonly triggers: Partial<PromoteTriggers>;
}

/** Reserves this standby for a purpose; the executor makes the token. Changes the registry. */
export interface ReserveAction extends Planned {
  readonly type: 'reserve';
  readonly registrationId: number;
  readonly purpose: StandbyPurpose;
  readonly forMemberId: number;
}

/** Releases a reservation. Changes the registry. */
export interface ReleaseAction extends Planned {
  readonly type: 'release';
  readonly registrationId: number;
  readonly token: number;
}

/**
 * Drops standbys that have been unreachable for `removeDelayMs`, or are disconnected and scaled away. Changes the
 * registry.
 */
export interface ForgetAction extends Planned {
  readonly type: 'forget';
  /** The standbys to drop, in ascending order. */
  readonly registrationIds: readonly number[];
}

/** Transfers leadership, since this leader is the next to be removed; its successor removes it. */
export interface TransferAction extends Planned {
  readonly type: 'transfer-leadership';
  readonly toId: number;
}

/** Raises an alarm, or clears one whose cause is gone. */
export interface AlarmAction extends Planned {
  readonly type: 'alarm';
  readonly alarm: AlarmKind;
  readonly memberId: number;
  readonly raised: boolean;
}

/**
 * Sets `activeSize` from the number of replicas, or from the voters if no operator has set it. The executor also sets
 * `activeSizeBy`. Changes the policy.
 */
export interface FixSizeAction extends Planned {
  readonly type: 'fix-active-size';
  readonly size: number;
}

export type Action =
  | PromoteAction
  | SwapAction
  | RemoveAction
  | ActivateAction
  | ReserveAction
  | ReleaseAction
  | ForgetAction
  | TransferAction
  | AlarmAction
  | FixSizeAction;

/**
 * An action that changes the Raft configuration. A plan has at most one of these, and none together with a transfer of
 * leadership.
 */
export type ConfigAction = PromoteAction | SwapAction | RemoveAction | ActivateAction;

export function changesConfig(action: Action): action is ConfigAction {
  return action.type === 'promote' || action.type === 'swap' || action.type === 'remove' || action.type === 'activate';
}
