/**
 * Keeps the leader's findings fresh while all is well. Members and the next candidates are checked when they are due.
 * All other standbys share a fixed budget, so their number does not change the cost. Nothing is replicated: a new leader
 * checks for itself, and a machine that restarts is checked anew.
 */

import { isDeepStrictEqual } from 'node:util';
import { formatId } from '@understudy/cluster/internal/tables';
import {
  type ClusterView,
  type Inspection,
  type MemberView,
  nextCandidates,
  type StandbyView,
  type Verdict,
  verdictOf,
} from '@understudy/membership';
import type { MachineSecurity } from '@understudy/protocol';
import type { Member } from '../../member/member.js';
import { Findings } from './findings.js';
import { probeLinks } from './probe-links.js';
import { type Ask, idOf, type Machine } from './questions.js';
import { type Timing, timingOf } from './timing.js';

export interface InspectorDeps {
  readonly member: Pick<Member, 'state' | 'config' | 'isUnattended'>;
  readonly ask: Ask;
  /** An object that stands for the present connection of a standby; undefined if it has none. */
  readonly connectionOf: (registrationId: number) => object | undefined;
  /** Called for each inspected standby whenever the checks advance. */
  readonly onVerdict?: (registrationId: number, verdict: Verdict) => void;
}

/** The rounds between two probes. */
const ROUNDS = { urgent: 1, candidate: 3, other: 12 } as const;
/** The budget of probes for other standbys: what each round adds, and the most that is saved up. */
const PROBES_PER_ROUND = 1;
const MAX_SAVED_PROBES = 8;

export class Inspector {
  /** When `advance` has work even if the view stays the same. */
  dueAtMs = 0;
  readonly #deps: InspectorDeps;
  readonly #onNews: () => void;
  readonly #timing: Timing;
  /** By term, id and boot count. */
  #members = new Map<string, Findings>();
  readonly #standbys = new WeakMap<object, Findings>();
  /** The machines that `hurry` was called for. */
  readonly #awaited = new WeakSet<Findings>();
  #budget = { probes: MAX_SAVED_PROBES, atMs: 0 };

  /** `onNews` is called when a plan may have changed. */
  constructor(deps: InspectorDeps, onNews: () => void) {
    this.#deps = deps;
    this.#onNews = onNews;
    this.#timing = timingOf(deps.member.config);
  }

  /** The view with the findings. */
  annotate(view: ClusterView): ClusterView {
    const { mvcc } = this.#deps.member.state;
    const { heapBytes, totalBytes } = mvcc.memory();
    const members = view.members.map((member) => {
      if (!mayVote(member)) return member;
      const findings = this.#findingsOf(view, member);
      return {
        ...member,
        inspection: this.#inspectionOf(view, member),
        unconnectedIds: findings.report?.unconnected,
      };
    });
    const standbys = view.standbys.map((standby) =>
      isInspected(standby) ? { ...standby, inspection: this.#inspectionOf(view, standby) } : standby,
    );
    const stateSize = { bytes: mvcc.stats().bytes, heapBytes, totalBytes, staysSmall: this.#deps.member.isUnattended };
    return { ...view, members, standbys, stateSize };
  }

  /** When the oldest report of a working voter's links was made; null if one has made none. */
  linksCheckedAtMs(view: ClusterView): number | null {
    const times = workingVoters(view).map((voter) => this.#findingsOf(view, voter).report?.atMs);
    return times.every((atMs) => atMs !== undefined) ? Math.min(...times) : null;
  }

  /** What this run of the member has last reported. */
  securityOf(view: ClusterView, member: MemberView): MachineSecurity | undefined {
    return this.#findingsOf(view, member).security;
  }

  /** Has the machine checked within a round, outside the budget. */
  hurry(view: ClusterView, machine: Machine): void {
    this.#awaited.add(this.#findingsOf(view, machine));
    this.dueAtMs = 0;
  }

  /** Starts the checks that are due. `view` is annotated. */
  advance(view: ClusterView): void {
    const { members } = view;
    const working = members.filter(
      ({ answers, started, replication }) => answers && started && replication !== 'snapshot',
    );
    this.#members = new Map(members.map((one) => [this.#runOf(view, one), this.#findingsOf(view, one)]));
    this.dueAtMs = performance.now() + this.#timing.roundMs;
    const voters = workingVoters(view);
    const epoch = this.#epochOf(view);
    const candidates = new Set<Machine>(nextCandidates(view));
    const due = [...working.filter(mayVote), ...view.standbys.filter(isInspected)].flatMap((machine) => {
      const findings = this.#findingsOf(view, machine);
      const verdict = verdictOf(view, machine);
      if (!('id' in machine)) this.#deps.onVerdict?.(machine.registrationId, verdict);
      const pace = this.#paceOf(machine, findings, candidates.has(machine) || verdict.state === 'unfit');
      const circumstances = circumstancesOf(machine, epoch);
      const atMs = findings.probeDueAtMs(circumstances, ROUNDS[pace] * this.#timing.roundMs, this.#timing);
      const isFree =
        'id' in machine || candidates.has(machine) || this.#isUrgent(machine, findings) || findings.isInDoubt;
      return this.#isDue(atMs) ? [{ machine, findings, circumstances, atMs, isFree }] : [];
    });
    for (const { machine, findings, circumstances, isFree } of due.sort((a, b) => a.atMs - b.atMs || 0)) {
      if (isFree || this.#spendBudget()) void this.#probe(view, machine, findings, circumstances);
    }
    for (const member of working) this.#poll(view, member, voters);
  }

  #paceOf(machine: Machine, findings: Findings, isWatched: boolean): keyof typeof ROUNDS {
    if (this.#isUrgent(machine, findings)) return 'urgent';
    if ('id' in machine) return machine.role === 'voter' ? 'other' : 'candidate';
    return isWatched ? 'candidate' : 'other';
  }

  /** A standby that is not reserved now; it may have become so since the view was made. */
  #isSpare(machine: Machine): boolean {
    return (
      !('id' in machine) && this.#deps.member.state.standbys.get(formatId(machine.registrationId))?.reservation === null
    );
  }

  #isUrgent(machine: Machine, findings: Findings): boolean {
    return ('reservation' in machine && machine.reservation !== null) || this.#awaited.has(findings);
  }

  /** A missing link is asked about often, so that its return is noticed soon. So is a certificate in its last round. */
  #poll(view: ClusterView, member: MemberView, voters: readonly MemberView[]): void {
    const findings = this.#findingsOf(view, member);
    const lacksLink = voters.some(({ id }) => member.unconnectedIds?.includes(id));
    const isExpiring = findings.security?.certificates.some(
      ({ state, expiresMs }) => state !== 'expired' && expiresMs - Date.now() < this.#timing.roundMs,
    );
    const intervalMs = lacksLink || isExpiring ? this.#timing.retryMs : this.#timing.roundMs;
    if (this.#isDue(findings.askedAtMs + intervalMs)) void this.#ask(view, member, []);
  }

  async #probe(view: ClusterView, machine: Machine, findings: Findings, circumstances: string): Promise<void> {
    const voters = workingVoters(view).filter(({ id }) => id !== idOf(machine));
    findings.isProbing = true;
    this.#awaited.delete(findings);
    const links = await probeLinks(machine, voters, (asked, dial) => this.#ask(view, asked, dial));
    findings.isProbing = false;
    findings.attempted(links, circumstances, performance.now());
    // The fault may be at the other end.
    if (findings.isInDoubt)
      for (const voter of voters)
        if (links.links.some(({ voterId, failure }) => voterId === voter.id && failure !== '')) this.hurry(view, voter);
    // A plan takes long with many standbys, and a routine check of one can wait for the next round.
    const isRoutine = links.isClean && this.#isSpare(machine) && verdictOf(view, machine).state !== 'unfit';
    if (!isRoutine) this.#onNews();
  }

  async #ask(view: ClusterView, machine: Machine, dial: readonly number[]): ReturnType<Ask> {
    const findings = this.#findingsOf(view, machine);
    const before = findings.report?.unconnected;
    const askedAtMs = performance.now();
    findings.askedAtMs = Number.POSITIVE_INFINITY;
    const answer = await this.#deps.ask(machine, dial);
    findings.askedAtMs = askedAtMs;
    if (answer === null) return null;
    findings.answered(answer, performance.now());
    if (workingVoters(view).some(({ id }) => answer.unconnected.includes(id))) this.dueAtMs = 0;
    if ('id' in machine && !isDeepStrictEqual(before, answer.unconnected)) this.#onNews();
    return answer;
  }

  /** If it is not, `dueAtMs` notes when it will be. */
  #isDue(atMs: number): boolean {
    // What is nearly due is done now, so that the leader wakes once a round.
    if (atMs <= performance.now() + this.#timing.retryMs / 2) return true;
    this.dueAtMs = Math.min(this.dueAtMs, atMs);
    return false;
  }

  #spendBudget(): boolean {
    const atMs = performance.now();
    const earned = (PROBES_PER_ROUND * (atMs - this.#budget.atMs)) / this.#timing.roundMs;
    const probes = Math.min(MAX_SAVED_PROBES, this.#budget.probes + earned);
    if (probes >= 1) this.#budget = { probes: probes - 1, atMs };
    return probes >= 1;
  }

  #inspectionOf(view: ClusterView, machine: Machine): Inspection | null {
    const findings = this.#findingsOf(view, machine);
    const { report, probed } = findings;
    const profile = report?.profile ?? null;
    // Other machines are compared with the profiles of the voters, so those count before their links are probed.
    if (probed === null)
      return report !== null && 'role' in machine && machine.role === 'voter'
        ? { profile, atMs: report.atMs, links: [] }
        : null;
    // Nothing is activated or promoted on a result from before the last change of voters, nor activated on an old one.
    const isReserved = 'reservation' in machine && machine.reservation !== null;
    const isNext = isReserved || ('role' in machine && machine.role === 'learner');
    if (isNext && !findings.isCurrent(circumstancesOf(machine, this.#epochOf(view)))) return null;
    return isReserved && performance.now() - probed.atMs > 2 * this.#timing.roundMs ? null : { profile, ...probed };
  }

  /** Changes whenever a working voter comes, goes, restarts or moves. */
  #epochOf(view: ClusterView): string {
    return workingVoters(view)
      .map((voter) => `${this.#runOf(view, voter)} ${voter.peerUrls}`)
      .join();
  }

  #findingsOf(view: ClusterView, machine: Machine): Findings {
    return 'id' in machine
      ? findingsIn(this.#members, this.#runOf(view, machine))
      : findingsIn(this.#standbys, this.#deps.connectionOf(machine.registrationId) ?? machine);
  }

  #runOf({ term }: ClusterView, { id }: MemberView): string {
    return `${term} ${id} ${this.#deps.member.state.members.get(id)?.life?.bootCount}`;
  }
}

function findingsIn<Key>(
  all: Pick<Map<Key, Findings>, 'get'> & { set(key: Key, value: Findings): void },
  key: Key,
): Findings {
  const findings = all.get(key) ?? new Findings();
  all.set(key, findings);
  return findings;
}

function circumstancesOf(machine: Machine, epoch: string): string {
  return 'id' in machine ? `${epoch} ${machine.peerUrls}` : epoch;
}

function mayVote({ role }: MemberView): boolean {
  return role === 'voter' || role === 'learner';
}

/** The cluster does not dial the URLs of a machine that it does not trust. */
function isInspected({ connected, standbyOnly, drained, untrusted }: StandbyView): boolean {
  return connected && !standbyOnly && !drained && untrusted === undefined;
}

function workingVoters({ members }: ClusterView): MemberView[] {
  return members.filter(({ role, answers }) => role === 'voter' && answers);
}
