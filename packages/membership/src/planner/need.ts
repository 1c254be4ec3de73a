/**
 * The places that need a voter: a voter is silent or slow, there are too few, or one is being drained. A need says when
 * it may be acted on; before that, a learner or standby is only kept ready for it.
 */

import { formatAge } from '../policy/duration.js';
import { describeSilence, failoverDueAt } from '../rules/down-time.js';
import { flappingUntil } from '../rules/flapping.js';
import { staysSlow } from '../rules/pace.js';
import { describeMember, type MemberView } from '../view/cluster-view.js';
import { isLeaver } from '../view/replicas.js';
import type { StandbyPurpose, StandbyView } from '../view/standby-view.js';
import { worstFirst } from './over-size.js';
import type { Situation } from './situation.js';
import { describeSize } from './size-text.js';

export interface Need {
  readonly purpose: StandbyPurpose;
  /** The voter that needs a replacement; 0 for a place that is empty. */
  readonly forMemberId: number;
  /** Whether the need may be acted on now. */
  readonly due: boolean;
  /** When it may be acted on; null if it is due already. */
  readonly dueAtMs: number | null;
  /** What is missing, for an operator. */
  readonly text: string;
  /** Set if the voter works, and its vote moves to this machine and no other. */
  readonly movesTo?: MemberView | StandbyView;
  /** Set if the voter works but is slow, so that only a fast machine may take its vote. */
  readonly wantsFast?: true;
}

/**
 * The most urgent first: voters that have been silent for long enough, then missing voters, then voters that fell
 * silent just now, then slow ones.
 */
export function needsOf(situation: Situation): Need[] {
  const silent = silentNeeds(situation);
  const slow = slowNeeds(situation).filter((need) => silent.every((other) => other.forMemberId !== need.forMemberId));
  return [...silent.filter(({ due }) => due), ...sizeNeeds(situation), ...silent.filter(({ due }) => !due), ...slow];
}

/** A slow leader hands over by a rule of its own first. A shrink removes slow voters before sound ones. */
function slowNeeds({ view, policy, staying, excess }: Situation): Need[] {
  if (excess > 0) return [];
  return staying
    .filter(({ id, answers, track }) => answers && id !== view.leaderId && staysSlow(track, policy))
    .map((voter) => {
      const text = `${describeMember(voter)} has been slow for ${formatAge(voter.track.slowForMs ?? 0)}`;
      return { purpose: 'failover', forMemberId: voter.id, due: true, dueAtMs: null, text, wantsFast: true };
    });
}

function silentNeeds(situation: Situation): Need[] {
  const { policy, nowMs, staying, excess } = situation;
  const flapping = new Set(staying.filter((voter) => flappingUntil(voter, policy, nowMs) !== null));
  const failing = worstFirst(
    situation,
    staying.filter((voter) => !voter.answers || flapping.has(voter)),
  );
  // Voters beyond the wanted size are not replaced.
  return failing.slice(excess).flatMap((voter): Need[] => {
    const who = describeMember(voter);
    const place = { purpose: 'failover', forMemberId: voter.id } as const;
    if (flapping.has(voter)) return [{ ...place, due: true, dueAtMs: null, text: `${who} keeps becoming unreachable` }];
    const dueAtMs = failoverDueAt(voter, policy);
    if (dueAtMs === null) return [];
    const due = nowMs >= dueAtMs;
    return [{ ...place, due, dueAtMs: due ? null : dueAtMs, text: `${who} ${describeSilence(voter, nowMs)}` }];
  });
}

function sizeNeeds(situation: Situation): Need[] {
  const { view, staying, target, leaving } = situation;
  const drained = leaving.filter(({ draining }) => draining);
  const count = Math.max(0, target - staying.length);
  return Array.from({ length: count }, (_, place): Need => {
    const voter: MemberView | undefined = drained[place];
    if (voter !== undefined) {
      const text = `${describeMember(voter)} ${isLeaver(view, voter) ? 'is leaving' : 'is being drained'}`;
      return { purpose: 'drain', forMemberId: voter.id, due: true, dueAtMs: null, text };
    }
    return { purpose: 'size', forMemberId: 0, due: true, dueAtMs: null, text: describeSize(situation) };
  });
}
