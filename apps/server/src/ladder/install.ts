/** The ladder: the automation, the registry of standbys, and the services for operators. */

import type { Registrar } from '@understudy/cluster/internal/ladder';
import type { MemberMode } from '@understudy/cluster/internal/machine';
import { InspectionPeerService } from '@understudy/protocol';
import type { FeatureContext } from '../dispatch/feature.js';
import { LadderMetrics } from '../telemetry/ladder-metrics.js';
import { problemRegistry } from '../telemetry/problem-metrics.js';
import { reserveRegistry } from '../telemetry/reserve-metrics.js';
import { addClusterService } from './api/cluster-service.js';
import { addDepartureService } from './api/departure-service.js';
import { visibleProblems } from './api/ladder-problems.js';
import { addLadderService } from './api/ladder-service.js';
import { memberAnswer, type Ports } from './inspection/answers.js';
import { Inspector } from './inspection/inspector.js';
import { asker } from './inspection/questions.js';
import { type Ladder, ladderOf } from './ladder.js';
import { callListedMachines } from './listed-machines.js';
import { type OpenRegistrar, openRegistrar } from './standby-registration.js';

export interface LadderContext {
  readonly ladder: Ladder;
  readonly standbys: OpenRegistrar;
}

interface AutomationDeps {
  readonly metrics: LadderMetrics;
  readonly newInspector: (onNews: () => void, registrar: Registrar) => Inspector;
}

/** What the server adds to the leader's executor. */
export function automationDeps(
  deps: Ports & Pick<FeatureContext, 'member' | 'opened' | 'leaderCalls'>,
): AutomationDeps {
  const { member, opened, leaderCalls, peerPort } = deps;
  const metrics = new LadderMetrics();
  member.metrics.include(metrics.registry);
  const answer = memberAnswer(member, opened, deps);
  leaderCalls.serve(InspectionPeerService.methods.inspect, answer);
  return {
    metrics,
    newInspector: (onNews, registrar) =>
      new Inspector(
        {
          member,
          ask: asker(member, leaderCalls, peerPort, answer),
          connectionOf: (registrationId) => registrar.connectionOf(registrationId),
          onVerdict: (registrationId, verdict) => registrar.setVerdict(registrationId, verdict),
        },
        onNews,
      ),
  };
}

export function startLadder(
  context: FeatureContext & Ports,
  { automation, registrar }: MemberMode<FeatureContext['opened'], Inspector>,
): LadderContext {
  const { member, tasks } = context;
  const ladder = { ...ladderOf(member, automation), listed: callListedMachines(context, registrar) };
  const standbys = tasks.add(openRegistrar(member, registrar));
  member.metrics.include(
    reserveRegistry(member, ladder.executor),
    problemRegistry(() => visibleProblems(member, ladder, registrar)),
  );
  return { ladder, standbys };
}

export function installLadder({ table, member, leaderCalls, ladder, standbys }: FeatureContext & LadderContext): void {
  addClusterService(table, member, leaderCalls, ladder.commands);
  addLadderService(table, member, leaderCalls, ladder, standbys.registrar);
  addDepartureService(table, member, leaderCalls, ladder.departures);
}
