/**
 * The rules for a cluster without a leader. If it can never have a quorum again, it is replaced by a new one, with a new
 * id. That is safe because:
 *
 * 1. Every machine that is listed or known has answered, or is gone. So no voter is overlooked.
 * 2. Those that have answered are a majority of the copies. So at most one side of a partition acts.
 * 3. Each of them nominates one machine, and that one acts only if all have nominated it. So there is one successor.
 * 4. A machine nominates only after its clients' leases have expired. So no old lock is held beside a new one.
 *
 * If a machine was wrongly taken to be gone, there may be two clusters: `rivals.ts` has the rules for that. Pure.
 */
import { formatDuration, quorumSize } from '@understudy/membership';
import { NOT_LISTED, UNKNOWN_MEMBERS, whyUnanswered } from './census.js';
import { type Decision, SETTLE_MS, type Situation, type Stalled, yieldTo } from './decision.js';
import {
  claimOn,
  clusterOf,
  countOf,
  hasLeader,
  hasQuorum,
  hasReplaced,
  isAskedToYield,
  type Machines,
} from './machines.js';
import type { GenerationReport, ReplacedCluster } from './report.js';
import { awaitRequest } from './rivals.js';

export function decideWithoutLeader(situation: Situation): Decision {
  const { own, all, sightings, isAutomatic, leasesLeftMs } = situation;
  const successor = all.find((other) => hasLeader(other) && claimOn(other, own, all) !== undefined);
  if (successor !== undefined && own.member === null) return yieldTo(successor);
  const isRequested = all.some((one) => one.isRequested);
  const minority = whyMinority(situation, isRequested);
  const obstacle = whyNotLost(own, all) ?? whyUnanswered(sightings) ?? minority ?? whyIncomplete(situation);
  if (obstacle !== null) return { kind: 'stalled', reason: obstacle, isMinority: minority !== null };
  if (successor !== undefined) return yieldTo(successor);
  const rival = all.find(hasLeader);
  const hasData = clusterOf(own, all).some(({ member }) => member !== null);
  if (rival !== undefined && hasData && !isAutomatic && !isAskedToYield(own, all))
    return { ...lost(awaitRequest(rival).reason), needsRequest: true };
  if (!isAutomatic && !isRequested)
    return lost('restore their data, or call cluster.recover() to go on with the data that is left');
  if (leasesLeftMs > 0) return lost('a new generation starts when the locks of this copy have expired');
  return replaceLost(situation);
}

/** The app may have been scaled down during the outage, so a request overrides a number that is only remembered. */
function whyMinority({ all, expectedCopies }: Situation, isRequested: boolean): string | null {
  const remembered = isRequested ? [] : all.map(({ copies }) => copies);
  const total = Math.max(expectedCopies ?? 1, ...remembered);
  if (countOf(all) >= quorumSize(total)) return null;
  const [which, remedy] =
    total !== expectedCopies
      ? ['the cluster last had', 'call cluster.recover()']
      : ['are expected', 'lower expectedCopies'];
  return `a new generation needs ${quorumSize(total)} of the ${total} copies that ${which}, and only ${countOf(all)} can be reached; start more copies, or ${remedy} if the others are gone for good`;
}

/** Null if `all` are all machines that run. */
function whyIncomplete({ own, all, goneAfterMs }: Situation): string | null {
  if (!all.some(({ isListed }) => isListed)) return NOT_LISTED;
  const absent = Object.entries(own.absentMs).filter(([, ms]) => ms < goneAfterMs);
  if (absent.length > 0) {
    const urls = absent.map(([url]) => (url === UNKNOWN_MEMBERS ? 'the former voters' : url)).sort();
    return `no answer from ${urls.join(', ')}; a copy counts as gone when peers has not listed it for ${formatDuration(goneAfterMs)}`;
  }
  const starting = all.find(({ clusterId }) => clusterId === null);
  return starting === undefined ? null : `${starting.peerUrl} is starting`;
}

/** If another cluster works, this machine only has to join it. Otherwise none must be able to elect a leader. */
function whyNotLost(own: GenerationReport, all: Machines): string | null {
  const mayElect = (all.some(hasLeader) ? [own] : all).some((one) => hasQuorum(clusterOf(one, all)));
  return mayElect ? 'the voters are electing one' : null;
}

function replaceLost({ own, all, lostForMs }: Situation): Decision {
  const isSettled = lostForMs >= SETTLE_MS;
  const working = all.find(hasLeader);
  if (working !== undefined) return isSettled ? yieldTo(working) : lost(`this copy joins ${working.peerUrl}`);

  const best = bestSurvivor(all);
  const isNominated = all.every(({ nominee }) => nominee === own.processId);
  if (best !== own || !isNominated || !isSettled) {
    return { ...lost(`${best.peerUrl} starts a new generation when all copies agree`), nominee: best.processId };
  }
  const keepsData = Boolean(own.member?.logEnd);
  const replaced = [...new Set(all.flatMap(({ clusterId }) => clusterId || []))].map(
    (clusterId): ReplacedCluster => ({
      clusterId,
      cause: 'majority-lost',
      lost: keepsData && clusterId === own.clusterId ? 'recent-changes' : 'everything',
    }),
  );
  return { kind: 'renew', replaced, keepsData };
}

/** The most recent log of the latest generation, as in an election. All machines choose the same one. */
function bestSurvivor(machines: Machines): GenerationReport {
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
