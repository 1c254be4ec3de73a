/**
 * Meets the needs that no learner is assigned to. Each gets a reserved standby; when the need is due, or earlier by
 * `warmReserve`, that standby is activated with the token of its reservation. So a need leads to one activation, however
 * many leaders plan it. A reservation without a need, or of an earlier term, is released.
 */
import { activationDueAt } from '../rules/down-time.js';
import { findMember, type MemberView } from '../view/cluster-view.js';
import { counted, thereAre } from '../view/counted.js';
import { isLeaver, isScaledAway } from '../view/replicas.js';
import { describeStandby, type Reservation, type StandbyView } from '../view/standby-view.js';
import type { Action } from './action.js';
import { type Assignment, countLearners } from './assignment.js';
import type { Hold } from './hold.js';
import type { Need } from './need.js';
import { holdMember, type Situation } from './situation.js';
import { holdSpares, maxLearnersForRepair, spareNeeds } from './spare-learners.js';
import { bestStandby, describeIneligible, largerStandby, whyIneligible } from './standby-choice.js';
import { act, type Candidate, type Step, stamp } from './step.js';
import { ZoneSpread } from './zone-spread.js';

export interface StandbyPlan {
  /** Changes of the registry; a plan may have any number. */
  readonly registry: readonly Action[];
  /** At most one activation. */
  readonly step: Step;
  /** Needs that neither a learner nor a standby can meet. */
  readonly unmet: readonly Need[];
  /** The voters whose places a standby is reserved for. */
  readonly awaited: ReadonlySet<number>;
}

interface Reserved {
  readonly standby: StandbyView;
  readonly reservation: Reservation;
}

export function planStandbys(situation: Situation, assignments: readonly Assignment[]): StandbyPlan {
  const forgotten = situation.view.standbys.filter((standby) => isOverdue(situation, standby));
  const present = situation.view.standbys
    .filter((standby) => !isOverdue(situation, standby))
    .sort((a, b) => a.registrationId - b.registrationId);
  const { open, holds } = openNeeds(situation, assignments);
  if (open.length === 0) open.push(...spareNeeds(situation));
  const reserved = present.flatMap((standby): Reserved[] =>
    standby.reservation === null ? [] : [{ standby, reservation: standby.reservation }],
  );
  const kept = keep(situation, open, reserved);
  const released = reserved.filter((one) => ![...kept.values()].includes(one));
  // A released standby may be the best for another place; it is then reserved anew.
  const taken = new Set([...kept.values()].map(({ standby }) => standby));
  const free = new Set(
    present.filter((standby) => !taken.has(standby) && whyIneligible(situation, standby) === undefined),
  );
  const registry: Action[] = [];
  if (forgotten.length > 0) registry.push(forget(situation, forgotten));
  registry.push(...released.map((stale) => release(situation, stale)));
  const unmet: Need[] = [];
  const awaited = new Set<number>();
  const needs = assignments.map(({ need }) => need);
  const zones = new ZoneSpread(situation, needs);
  for (const { learner } of assignments) if (learner !== undefined) zones.fill(learner.zone);
  for (const { standby } of kept.values()) zones.fill(standby.zone);
  for (const need of open) {
    const chosen = kept.has(need)
      ? undefined
      : bestStandby(
          situation.view,
          [...free].filter((one) => accepts(need, one)),
          zones,
        );
    if (chosen !== undefined) {
      free.delete(chosen);
      taken.add(chosen);
      zones.fill(chosen.zone);
      registry.push(reserve(situation, need, chosen));
    } else if (!kept.has(need)) {
      unmet.push(need);
      const voter = findMember(situation.view, need.forMemberId);
      // The machine of a lost voter is about to become a standby.
      if (!voter?.lost)
        holds.push(holdMember(voter ?? { id: 0 }, 'no-standby', `${need.text}; ${describeIneligible(situation)}`));
      continue;
    }
    awaited.add(need.forMemberId);
  }
  // A new leader reserves the first standby that connects, before it knows the sizes.
  for (const [need, one] of kept) {
    const larger = need.movesTo === undefined ? largerStandby(situation.view, one.standby, free, zones) : undefined;
    if (larger === undefined) continue;
    kept.delete(need);
    registry.push(release(situation, one), reserve(situation, need, larger));
    break;
  }
  const idle = present.filter((standby) => !taken.has(standby));
  holds.push(...holdSpares(situation, idle));
  return { registry, step: activation(situation, kept, holds), unmet, awaited };
}

function accepts({ movesTo }: Need, standby: StandbyView): boolean {
  return movesTo === undefined || movesTo === standby;
}

function isOverdue({ view, policy, nowMs }: Situation, standby: StandbyView): boolean {
  return !standby.connected && (isScaledAway(view, standby) || nowMs - standby.lastSeenMs >= policy.removeDelayMs);
}

/** The needs that a standby may meet: no learner is assigned, and the policy allows a promotion for it. */
function openNeeds({ policy, view }: Situation, assignments: readonly Assignment[]): { open: Need[]; holds: Hold[] } {
  const open: Need[] = [];
  const holds: Hold[] = [];
  for (const { need, learner } of assignments) {
    if (learner !== undefined) continue;
    const trigger = need.purpose === 'failover' ? 'failover' : 'size';
    if (policy.autoPromote[trigger]) {
      open.push(need);
      continue;
    }
    const subject: Pick<MemberView, 'id'> = findMember(view, need.forMemberId) ?? { id: 0 };
    holds.push(
      holdMember(
        subject,
        'trigger-off',
        `${need.text}; no standby is activated for that, since autoPromote is without ${trigger}`,
      ),
    );
  }
  return { open, holds };
}

/**
 * Matches each valid reservation with a need: the one that it was made for, or else another, since a learner may have
 * been assigned to the more urgent one meanwhile. A voter that is about to stop goes before a need that is not due.
 */
function keep(situation: Situation, open: readonly Need[], reserved: readonly Reserved[]): Map<Need, Reserved> {
  const kept = new Map<Need, Reserved>();
  const holds = reserved.filter(
    ({ reservation, standby }) =>
      reservation.term === situation.view.term && whyIneligible(situation, standby) === undefined,
  );
  const isFor = (need: Need, { reservation }: Reserved): boolean =>
    need.purpose === reservation.purpose && need.forMemberId === reservation.forMemberId;
  const isForDue = (need: Need, one: Reserved): boolean => need.due && isFor(need, one);
  const isOfLeaver = ({ forMemberId }: Need): boolean =>
    situation.leaving.some((voter) => voter.id === forMemberId && isLeaver(situation.view, voter));
  for (const matches of [isForDue, isOfLeaver, isFor, () => true]) {
    for (const one of holds) {
      if ([...kept.values()].includes(one)) continue;
      const need = open.find(
        (candidate) => !kept.has(candidate) && accepts(candidate, one.standby) && matches(candidate, one),
      );
      if (need !== undefined) kept.set(need, one);
    }
  }
  return kept;
}

function activation(situation: Situation, kept: ReadonlyMap<Need, Reserved>, holds: Hold[]): Step {
  const { policy } = situation;
  const learners = countLearners(situation);
  let candidate: Candidate | null = null;
  for (const [need, { standby, reservation }] of kept) {
    const who = describeStandby(standby);
    const held = (reason: Hold['reason'], text: string, untilMs: number | null): void => {
      holds.push({ memberId: 0, registrationId: standby.registrationId, reason, text, untilMs });
    };
    const dueAtMs = reservedUntil(situation, need, standby);
    if (dueAtMs !== null) {
      const hasStopped = findMember(situation.view, need.forMemberId)?.track.hasStopped === true;
      held('suspect', `${who} is reserved: ${need.text}${hasStopped ? ', after a clean shutdown' : ''}`, dueAtMs);
    } else if (standby.inspection === null) {
      held('probing', `${who} is being checked before it is activated`, null);
    } else if (learners >= maxLearnersForRepair(situation)) {
      const limit = `maxLearners is ${policy.maxLearners}`;
      held('too-many-learners', `${who} is to be activated; ${thereAre(learners, 'learner')}, and ${limit}`, null);
    } else if (candidate !== null) {
      held('next', `${who} is to be activated, and waits for the change that goes first`, null);
    } else {
      const { token } = reservation;
      const { purpose, forMemberId } = need;
      const text = `activate ${who} as a learner: ${need.text}`;
      const { registrationId } = standby;
      // These are the triggers of a former voter too: see `isSpare`.
      const triggers = need.movesTo === undefined ? {} : { join: false };
      const what = { promotion: 'auto', triggers, ...stamp(situation, text) } as const;
      const action = { type: 'activate', registrationId, token, purpose, forMemberId, ...what } as const;
      ({ candidate } = act(action, [], [], registrationId));
    }
  }
  return { candidate, holds };
}

/** When the standby for this need may be activated; null if it may be now. */
function reservedUntil({ view, policy, nowMs }: Situation, need: Need, standby: StandbyView): number | null {
  // Otherwise a short outage of the voter would cost the cluster this standby.
  if (policy.warmReserve === 'auto' && standby.inspection?.profile?.exitsOnRemoval) return need.dueAtMs;
  const voter = need.due ? undefined : findMember(view, need.forMemberId);
  const dueAtMs = voter === undefined ? null : activationDueAt(voter, policy);
  return dueAtMs !== null && nowMs < dueAtMs ? dueAtMs : null;
}

function reserve(situation: Situation, need: Need, standby: StandbyView): Action {
  const { registrationId } = standby;
  const { purpose, forMemberId } = need;
  const text = `reserve ${describeStandby(standby)}: ${need.text}`;
  return { type: 'reserve', registrationId, purpose, forMemberId, ...stamp(situation, text) };
}

function release(situation: Situation, { standby, reservation }: Reserved): Action {
  const { term } = situation.view;
  const who = describeStandby(standby);
  const why = reservation.term === term ? 'it is not needed now' : `its reservation is of term ${reservation.term}`;
  const { registrationId } = standby;
  return { type: 'release', registrationId, token: reservation.token, ...stamp(situation, `release ${who}: ${why}`) };
}

function forget(situation: Situation, standbys: readonly StandbyView[]): Action {
  const registrationIds = standbys.map(({ registrationId }) => registrationId).sort((a, b) => a - b);
  const areGone = standbys.every((standby) => isScaledAway(situation.view, standby));
  const why = areGone ? 'scaled away' : 'unreachable for removeDelay';
  const text = `forget ${counted(standbys.length, 'standby')} that ${standbys.length === 1 ? 'was' : 'were'} ${why}`;
  return { type: 'forget', registrationIds, ...stamp(situation, text) };
}
