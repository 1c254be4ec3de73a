/** The automation of membership, with what the server adds: inspection, answers to rollouts, and the cluster version. */

import { type Automation, type ExecutorDeps, startAutomation } from '@understudy/cluster/internal';
import type { Call } from '@understudy/rpc-server';
import type { Member } from '../member/member.js';
import { Inspector, type InspectorDeps } from './inspection/inspector.js';
import { RolloutAnswers } from './rollout-answers.js';
import { VersionRaiser } from './version-raiser.js';

export interface Ladder extends Automation<Call, Inspector> {
  readonly rollout: RolloutAnswers;
  readonly version: VersionRaiser;
}

interface LadderDeps extends Omit<ExecutorDeps<Inspector>, 'newInspector'> {
  readonly member: Member;
  readonly inspection?: Omit<InspectorDeps, 'member'>;
}

export function assembleLadder(deps: LadderDeps): Ladder {
  const { member, policy, inspection } = deps;
  const newInspector = inspection && ((onNews: () => void) => new Inspector({ ...inspection, member }, onNews));
  const automation = startAutomation({ ...deps, newInspector });
  return {
    ...automation,
    rollout: new RolloutAnswers(member, policy, automation.executor),
    version: new VersionRaiser(member),
  };
}
