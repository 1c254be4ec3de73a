/**
 * With `spareLearners`, the standbys that no repair needs become learners, up to `maxLearners`. They are the automation's
 * learners like any other, except that they are not surplus.
 */
import { describeMember } from '../view/cluster-view.js';
import { thereAre } from '../view/counted.js';
import { describeStandby, type StandbyView } from '../view/standby-view.js';
import { countLearners, isHopeful } from './assignment.js';
import type { Hold } from './hold.js';
import type { Need } from './need.js';
import type { Situation } from './situation.js';
import { whyIneligible } from './standby-choice.js';

type Obstacle = Pick<Hold, 'reason' | 'text'>;

const SPARE: Need = { purpose: 'size', forMemberId: 0, due: true, dueAtMs: null, text: 'spareLearners is on' };
const IN_TURN: Obstacle = { reason: 'next', text: 'standbys become learners one at a time, after repairs' };

/** The need for one more learner, if a standby can meet it now. */
export function spareNeeds(situation: Situation): Need[] {
  const { view, policy } = situation;
  if (!policy.spareLearners || obstacleToAll(situation) !== undefined) return [];
  return view.standbys.some((standby) => whyIneligible(situation, standby) === undefined) ? [SPARE] : [];
}

/** Why each of these is still a standby. */
export function holdSpares(situation: Situation, standbys: readonly StandbyView[]): Hold[] {
  if (!situation.policy.spareLearners) return [];
  const common = obstacleToAll(situation) ?? IN_TURN;
  return standbys.map((standby) => {
    const own = standby.drained ? 'removed by an operator' : whyIneligible(situation, standby);
    const obstacle: Obstacle = own === undefined ? common : { reason: 'no-standby', text: `it is ${own}` };
    const text = `${describeStandby(standby)} is not a learner: ${obstacle.text}`;
    return { memberId: 0, registrationId: standby.registrationId, reason: obstacle.reason, text, untilMs: null };
  });
}

export function keepsLearners(situation: Situation): boolean {
  return situation.policy.spareLearners === true && countLearners(situation) <= situation.policy.maxLearners;
}

/** Spares may fill `maxLearners` and be unable to vote, so repairs get as many places again. */
export function maxLearnersForRepair({ policy }: Situation): number {
  return policy.spareLearners ? 2 * policy.maxLearners : policy.maxLearners;
}

function obstacleToAll(situation: Situation): Obstacle | undefined {
  const { learners, policy } = situation;
  const count = countLearners(situation);
  if (count >= policy.maxLearners) {
    const text = `${thereAre(count, 'learner')}, and maxLearners is ${policy.maxLearners}`;
    return { reason: 'too-many-learners', text };
  }
  // A second copy of the state would slow down the first, which a repair may be waiting for.
  const copying = learners.find((one) => (!one.started || one.replication === 'snapshot') && isHopeful(situation, one));
  return copying && { reason: 'next', text: `${describeMember(copying)} copies the state first` };
}
