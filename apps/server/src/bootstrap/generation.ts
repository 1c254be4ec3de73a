/**
 * The rules for a running machine with generations. A cluster that can never have a quorum again is replaced
 * by a new one, with a new id. That is safe because:
 *
 * 1. Every machine that is listed or known has answered, or is gone. So no voter is overlooked.
 * 2. Each of them nominates one machine, and that one acts only if all have nominated it. So there is one successor.
 * 3. A machine nominates only after its clients' leases have expired. So no old lock is held beside a new one.
 *
 * If a machine was wrongly taken to be gone, there may be two clusters: `rival-clusters.ts` has the rules for that. Pure.
 */
import { formatDuration, quorumSize } from '@understudy/membership';
import { type Answer, reportsIn } from '../peers/discovery.js';
import type { GenerationReport, ReplacedCluster } from '../peers/generation-report.js';
import type { Answers, GenerationDecision, GenerationInput, RunningMachine, Stalled } from './decision.js';
import { planBootstrap } from './new-cluster.js';
import { checkRivals, findSuccessor, hasLeader, hasReplaced, yieldTo } from './rival-clusters.js';

/** The key in `absentMs` for the members of a cluster of which only the id is remembered. */
export const UNKNOWN_MEMBERS = '*';
/** The time to live that is assumed for leases that nobody has reported. */
export const DEFAULT_LEASE_MS = 10_000;
/** Time for an election among machines that have just met, and for renewals that were under way. */
export const SETTLE_MS = 2000;
/** Much longer than a standby takes to register, or a member to learn of its removal. */
const STRANDED_MS = 15_000;

export function decideGeneration(own: RunningMachine, answers: Answers, options: GenerationInput): GenerationDecision {
  const decision = decideByReports(own, answers, options);
  if (decision.kind !== 'yield') return decision;
  // The names may not list the members of the other cluster.
  const [cluster = decision.cluster] = reportsIn(
    answers.machines.filter(({ machine }) => machine?.peerUrl === decision.peerUrl),
  );
  return { ...decision, cluster };
}

function decideByReports(own: RunningMachine, answers: Answers, options: GenerationInput): GenerationDecision {
  const { report } = own;
  const all = [report, ...answers.machines.flatMap((answer) => otherMachineIn(answer, report) ?? [])];
  const mayGiveUp = options.isAutomatic || all.some(({ isRequested }) => isRequested);
  const successor = findSuccessor(report, all);
  if (successor !== undefined) return yieldTo(successor, []);
  if (own.hasLeader || all.some((one) => one.clusterId === report.clusterId && hasLeader(one))) {
    const conflict = checkRivals(report, all, mayGiveUp) ?? checkStranded(own, answers, mayGiveUp);
    return conflict ?? checkMoved(own, answers) ?? { kind: 'serve' };
  }
  const obstacle = whyIncomplete(own, all, answers, options) ?? whyNotLost(report, all);
  if (obstacle !== null) return { kind: 'stalled', reason: obstacle };
  if (!mayGiveUp) return lost('restore their data, or call cluster.recover() to go on with the data that is left');
  if (own.leasesLeftMs > 0) return lost('a new generation starts when the locks of this copy have expired');
  return replaceLost(own, all, options);
}

/** Null if the answer is this machine's own, or not from a machine of this deployment. */
function otherMachineIn(answer: Answer, own: GenerationReport): GenerationReport | null {
  const other = answer.generation ?? ofEarlierRelease(answer);
  if (other === null || other.processId === own.processId) return null;
  const isRelated =
    other.clusterId === own.clusterId || other.replaced.some(({ clusterId }) => clusterId === own.clusterId);
  const sharesName = other.processId === '' ? !answer.isUnlisted : other.names.some((name) => own.names.includes(name));
  return isRelated || sharesName ? other : null;
}

/** Such a machine counts for its cluster's quorum, but neither nominates, starts a generation, nor yields. */
function ofEarlierRelease(answer: Answer): GenerationReport | null {
  if (answer.machine === undefined) return null;
  const { peerUrl, memberId: id = '' } = answer.machine;
  const passive = { processId: '', names: [], replaced: [], nominee: null, isListed: false, isRequested: false };
  const base = { ...passive, peerUrl, servingSinceMs: 0, isIdle: false, absentMs: {}, member: null };
  if (answer.kind !== 'member') return { ...base, clusterId: answer.kind === 'remembers' ? answer.clusterId : null };
  const { clusterId, leaderId, appliedIndex, members, revision = appliedIndex } = answer.report;
  const voterSets = [members.filter(({ isLearner }) => !isLearner).map((voter) => voter.id)];
  // A learner may still name a leader that has died.
  const member = {
    id,
    leaderId: voterSets.flat().includes(id) ? leaderId : '',
    voterSets,
    appliedIndex,
    revision,
    canVote: true,
    logEnd: null,
  };
  return { ...base, clusterId, member };
}

/** A machine that has followed a clone knows another history than the leader's, and has to join anew. */
function checkStranded(own: RunningMachine, { machines }: Answers, mayGiveUp: boolean): GenerationDecision | null {
  const { clusterId, member } = own.report;
  if (own.strandedForMs < STRANDED_MS || (member !== null && !mayGiveUp)) return null;
  const leader = machines.find((answer) => {
    if (answer.kind !== 'member' || answer.report.clusterId !== clusterId) return false;
    const { leaderId, members } = answer.report;
    const isServing = leaderId === answer.machine?.memberId && Boolean(answer.generation?.servingSinceMs);
    return isServing && !members.some(({ id }) => id === member?.id);
  });
  return leader?.generation === undefined ? null : yieldTo(leader.generation, []);
}

/** An only voter at a new address may run on an image, and so may any machine that it has not heard from. */
function checkMoved({ report, hasMoved }: RunningMachine, { machines }: Answers): GenerationDecision | null {
  if (!hasMoved || report.servingSinceMs !== null || report.member?.voterSets.flat().length !== 1) return null;
  const obstacle = whyUnanswered(machines) ?? (report.isListed ? null : NOT_LISTED);
  if (obstacle === null) return null;
  return {
    kind: 'withhold',
    reason: `the data comes from another address, and others may have a clone of it: ${obstacle}`,
  };
}

const NOT_LISTED = 'peers must list the address of each copy, and not that of a load balancer';

function whyUnanswered(machines: readonly Answer[]): string | null {
  const unresolved = machines.find(({ isUnresolved }) => isUnresolved);
  if (unresolved?.kind === 'silent') return unresolved.cause;
  const silent = machines.filter(({ machine, isUnlisted }) => machine === undefined && !isUnlisted);
  return silent.length === 0 ? null : `no answer from ${silent.map(({ url }) => url).join(', ')}, which peers lists`;
}

/** Null if `all` are all machines that run. */
function whyIncomplete(
  { report }: RunningMachine,
  all: readonly GenerationReport[],
  { machines }: Answers,
  { goneAfterMs, expect }: GenerationInput,
): string | null {
  const unanswered = whyUnanswered(machines);
  if (unanswered !== null) return unanswered;
  if (!all.some(({ isListed }) => isListed)) return NOT_LISTED;
  const absent = Object.entries(report.absentMs).filter(([, ms]) => ms < goneAfterMs);
  if (absent.length > 0) {
    const urls = absent.map(([url]) => (url === UNKNOWN_MEMBERS ? 'the former voters' : url)).sort();
    return `no answer from ${urls.join(', ')}; a copy counts as gone when peers has not listed it for ${formatDuration(goneAfterMs)}`;
  }
  const starting = all.find(({ clusterId }) => clusterId === null);
  if (starting !== undefined) return `${starting.peerUrl} is starting`;
  const count = new Set(all.map(({ peerUrl }) => peerUrl)).size;
  return count < expect ? `${count} of the ${expect} copies that are expected have answered` : null;
}

/** If another cluster works, this machine only has to join it. Otherwise none must be able to elect a leader. */
function whyNotLost(own: GenerationReport, all: readonly GenerationReport[]): string | null {
  const clusterIds = new Set((all.some(hasLeader) ? [own] : all).map(({ clusterId }) => clusterId));
  const mayElect = [...clusterIds].some((id) => hasQuorum(all.filter(({ clusterId }) => clusterId === id)));
  return mayElect ? 'the voters are electing one' : null;
}

function hasQuorum(cluster: readonly GenerationReport[]): boolean {
  const members = cluster.flatMap(({ member }) => member ?? []);
  const [newest] = members.toSorted((one, other) => other.appliedIndex - one.appliedIndex);
  const isPresent = (voter: string): boolean => members.some(({ id, canVote }) => id === voter && canVote);
  const sets = newest?.voterSets ?? [];
  return sets.length > 0 && sets.every((voters) => voters.filter(isPresent).length >= quorumSize(voters.length));
}

function replaceLost(
  { report, lostForMs }: RunningMachine,
  all: readonly GenerationReport[],
  { isAutomatic, nonce }: GenerationInput,
): GenerationDecision {
  const earlier = all.filter(({ processId }) => processId === '');
  const current = all.filter(({ processId }) => processId !== '');
  const isSettled = lostForMs >= SETTLE_MS + (earlier.length > 0 ? DEFAULT_LEASE_MS : 0);
  const working = all.find(hasLeader);
  if (working !== undefined) return isSettled ? yieldTo(working, []) : lost(`this copy joins ${working.peerUrl}`);

  const best = bestSurvivor(current);
  const ahead = earlier.find(({ member }) => (member?.appliedIndex ?? 0) > (best.member?.logEnd?.index ?? 0));
  // Temporary data does not outlast an upgrade, so waiting for one would save nothing.
  if (ahead !== undefined && !isAutomatic) return lost(`${ahead.peerUrl} has the latest data; upgrade it first`);
  const isNominated = current.every(({ nominee }) => nominee === report.processId);
  if (best !== report || !isNominated || !isSettled) {
    return { ...lost(`${best.peerUrl} starts a new generation when all copies agree`), nominee: best.processId };
  }
  const hasData = Boolean(report.member?.logEnd);
  const replaced = [...new Set(all.flatMap(({ clusterId }) => clusterId || []))].map(
    (clusterId): ReplacedCluster => ({
      clusterId,
      cause: 'majority-lost',
      lost: hasData && clusterId === report.clusterId ? 'recent-changes' : 'everything',
    }),
  );
  return { kind: 'renew', replaced, plan: hasData ? null : planBootstrap([report.peerUrl], [], nonce) };
}

/** The most recent log of the latest generation, as in an election. All machines choose the same one. */
function bestSurvivor(machines: readonly GenerationReport[]): GenerationReport {
  const ranked = machines.map((machine) => {
    const { term = 0, index = 0 } = machine.member?.logEnd ?? {};
    const isOutdated = machines.some((other) => hasReplaced(other, machine, machines));
    return { machine, term, index, isLatest: Number(index > 0 && !isOutdated) };
  });
  ranked.sort(
    (a, b) =>
      b.isLatest - a.isLatest ||
      b.term - a.term ||
      b.index - a.index ||
      (a.machine.processId < b.machine.processId ? -1 : 1),
  );
  // The cast is sound: this machine is among them.
  return ranked[0]?.machine as GenerationReport;
}

function lost(next: string): Stalled {
  return { kind: 'stalled', isLost: true, reason: `most voters are gone; ${next}` };
}
