/** The ladder: the automation, the registry of standbys, and the services for operators. */

import { CurrentPolicy, type ReplicaSet } from '@understudy/cluster/internal';
import type { Verdict } from '@understudy/membership';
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
import { asker } from './inspection/questions.js';
import { assembleLadder, type Ladder } from './ladder.js';
import { type OpenRegistrar, openRegistrar } from './standby-registration.js';

export interface LadderContext {
  readonly ladder: Ladder;
  readonly standbys: OpenRegistrar;
}

/** Throws ConfigError if the flags have an invalid policy. */
export function startLadder(
  { member, opened, tasks, leaderCalls }: FeatureContext,
  { peerPort, clientPort, replicaSet }: Ports & { readonly replicaSet?: ReplicaSet | undefined },
): LadderContext {
  const policy = new CurrentPolicy(member);
  const metrics = new LadderMetrics();
  const standbys = openRegistrar(member, () => policy.policy);
  const answer = memberAnswer(member, opened, { peerPort, clientPort });
  leaderCalls.serve(InspectionPeerService.methods.inspect, answer);
  const inspection = {
    ask: asker(member, leaderCalls, peerPort, answer),
    connectionOf: (registrationId: number) => standbys.registrar.connectionOf(registrationId),
    onVerdict: (registrationId: number, verdict: Verdict) => standbys.registrar.setVerdict(registrationId, verdict),
  };
  const ladder = assembleLadder({
    member,
    policy,
    standbys: standbys.registrar,
    transport: opened.transport,
    metrics,
    replicaSet,
    inspection,
  });
  for (const task of [ladder.version, ladder.executor, ladder.departures, standbys]) tasks.add(task);
  member.state.on('members', () => ladder.version.check());
  member.metrics.include(
    metrics.registry,
    reserveRegistry(member, ladder.executor),
    problemRegistry(() => visibleProblems(member, ladder, standbys.registrar)),
  );
  return { ladder, standbys };
}

export function installLadder({ table, member, leaderCalls, ladder, standbys }: FeatureContext & LadderContext): void {
  addClusterService(table, member, leaderCalls, ladder.commands);
  addLadderService(table, member, leaderCalls, ladder, standbys.registrar);
  addDepartureService(table, member, leaderCalls, ladder.departures);
}
