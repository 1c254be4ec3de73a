/** The automation of membership, with what the server adds: inspection, and answers to rollouts. */

import type { Automation } from '@understudy/cluster/internal/ladder';
import type { Call } from '@understudy/rpc-server';
import type { Member } from '../member/member.js';
import type { Inspector } from './inspection/inspector.js';
import type { ListedMachines } from './listed-machines.js';
import { RolloutAnswers } from './rollout-answers.js';

export interface Ladder extends Automation<Call, Inspector> {
  readonly rollout: RolloutAnswers;
  /** Missing without `--cluster-dir`. */
  readonly listed?: ListedMachines | undefined;
}

export function ladderOf(member: Member, automation: Automation<Call, Inspector>): Ladder {
  return {
    ...automation,
    rollout: new RolloutAnswers(member, automation.policy, automation.executor),
  };
}
