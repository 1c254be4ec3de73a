/** Serve, wait, yield to another cluster, or start a new generation? Decided after each survey. Pure. */
import { reportsIn } from '@understudy/cluster/internal/peers';
import { NOT_LISTED, whyUnanswered } from './census.js';
import { type Decision, type Situation, yieldTo } from './decision.js';
import { decideWithoutLeader } from './lost-cluster.js';
import { clusterOf, hasLeader, isAskedToYield } from './machines.js';
import { awaitRequest, checkClones, checkRivals } from './rivals.js';

/** Much longer than a standby takes to register, or a member to learn of its removal. */
const STRANDED_MS = 15_000;

export function decide(situation: Situation): Decision {
  const decision = decideByReports(situation);
  if (decision.kind !== 'yield') return decision;
  // The names may not list the members of the other cluster.
  const [cluster = decision.cluster] = reportsIn(
    situation.sightings.filter(({ machine }) => machine?.peerUrl === decision.peerUrl),
  );
  return { ...decision, cluster };
}

function decideByReports(situation: Situation): Decision {
  const isLed = situation.hasLeader || clusterOf(situation.own, situation.all).some(hasLeader);
  const rivalry = checkRivals(situation, isLed);
  if (rivalry?.kind === 'yield') return rivalry;
  if (!isLed) return decideWithoutLeader(situation);
  const results = [checkClones(situation), rivalry, checkStranded(situation), checkMoved(situation)].filter(
    (result) => result !== null,
  );
  return results.find(({ kind }) => kind !== 'serve') ?? results[0] ?? { kind: 'serve' };
}

/** A machine that has followed a clone knows another history than the leader's, and has to join anew. */
function checkStranded({ own, all, sightings, strandedForMs, isAutomatic }: Situation): Decision | null {
  const { clusterId, member } = own;
  if (strandedForMs < STRANDED_MS) return null;
  const leader = sightings.find((answer) => {
    if (answer.kind !== 'member' || answer.report.clusterId !== clusterId) return false;
    const { leaderId, members } = answer.report;
    const isServing = leaderId === answer.machine?.memberId && Boolean(answer.generation?.servingSinceMs);
    return isServing && !members.some(({ id }) => id === member?.id);
  });
  if (leader?.generation === undefined) return null;
  const mayGiveUp = member === null || isAutomatic || isAskedToYield(own, all);
  return mayGiveUp ? yieldTo(leader.generation) : awaitRequest(leader.generation);
}

/** An only voter at a new address may run on an image, and so may any machine that it has not heard from. */
function checkMoved({ own, sightings, hasMoved }: Situation): Decision | null {
  if (!hasMoved || own.servingSinceMs !== null || own.member?.voterSets.flat().length !== 1) return null;
  const obstacle = whyUnanswered(sightings) ?? (own.isListed ? null : NOT_LISTED);
  if (obstacle === null) return null;
  return {
    kind: 'withhold',
    reason: `the data comes from another address, and others may have a clone of it: ${obstacle}`,
  };
}
