/**
 * The one answer to "could this machine vote?". Activation, promotion, rollouts, what-if, the status and alerts all use
 * it. It does not say whether the machine is wanted, has caught up, or is as large as the voters.
 * What was not checked is never called fit.
 */
import { type ClusterView, MemberRole, type MemberView, membersInRole } from '../view/cluster-view.js';
import { describeFault } from '../view/fault.js';
import type { StandbyView } from '../view/standby-view.js';
import { capacityReasons } from './capacity.js';
import { linkReasons } from './links.js';
import { reason, type VerdictReason } from './reason.js';
import { peerTlsReasons, settingReasons } from './settings.js';

export interface Verdict {
  readonly state: 'fit' | 'unfit' | 'unverified';
  /** Why the machine is unfit or unverified; empty if it is fit. For an unfit one, only the disqualifying reasons. */
  readonly reasons: readonly VerdictReason[];
  /** When the machine was inspected; null if it has not been. */
  readonly checkedAtMs: number | null;
}

type Machine = MemberView | StandbyView;

const NOT_CHECKED = reason('not-checked', 'unknown', 'it has not been checked yet');
const NOT_CONNECTED = reason('not-connected', 'blocks', 'it is not connected to the leader', 'Start or reconnect it.');

export function verdictOf(view: ClusterView, machine: MemberView | StandbyView): Verdict {
  const all = [...admissionReasons(view, machine), ...inspectionReasons(view, machine)];
  const faults = all.filter(({ effect }) => effect !== 'unknown');
  const checkedAtMs = machine.inspection?.atMs ?? null;
  if (faults.length > 0) return { state: 'unfit', reasons: faults, checkedAtMs };
  return { state: all.length > 0 ? 'unverified' : 'fit', reasons: all, checkedAtMs };
}

/** The findings that keep a learner from voting. Those that only limit it are ignored if an operator has chosen it. */
export function promotionObstacles(view: ClusterView, learner: MemberView, isChosen: boolean): VerdictReason[] {
  return inspectionReasons(view, learner).filter(
    ({ effect }) => effect === 'blocks' || (effect === 'limits' && !isChosen),
  );
}

export function describeReasons(reasons: readonly Pick<VerdictReason, 'text'>[]): string {
  return reasons.map(({ text }) => text).join('; ');
}

function admissionReasons(view: ClusterView, machine: Machine): VerdictReason[] {
  const { protocol } = machine;
  const reasons: VerdictReason[] = [];
  if ('connected' in machine) {
    if (machine.untrusted !== undefined) reasons.push(reason('not-approved', 'blocks', machine.untrusted));
    if (!machine.connected) reasons.push(NOT_CONNECTED);
    if (protocol === null) reasons.push(reason('version', 'blocks', 'it has not reported its protocol versions'));
  } else if (machine.fault != null) reasons.push(reason('fault', 'blocks', `it ${describeFault(machine.fault)}`));
  else if (!machine.answers) reasons.push(NOT_CONNECTED);
  if (protocol !== null && (view.protocol < protocol.min || view.protocol > protocol.max)) {
    const text = `it supports protocol ${protocol.min} to ${protocol.max}, and the cluster uses ${view.protocol}`;
    reasons.push(reason('version', 'blocks', text, "Install the voters' release on it."));
  }
  return reasons;
}

function inspectionReasons(view: ClusterView, machine: Machine): VerdictReason[] {
  const { inspection } = machine;
  const { stateSize } = view;
  if (inspection == null || stateSize === undefined) return [NOT_CHECKED];
  const voters = membersInRole(view, MemberRole.Voter).filter(({ id }) => !('id' in machine) || id !== machine.id);
  const answering = voters.filter(({ answers }) => answers);
  const links = [...peerTlsReasons(machine, voters), ...linkReasons(inspection, answering)];
  const { profile } = inspection;
  if (profile === null) return [...links, NOT_CHECKED];
  const profiles = voters.flatMap((voter) => voter.inspection?.profile ?? []);
  return [...capacityReasons(profile, profiles, stateSize), ...settingReasons(profile, profiles), ...links];
}
