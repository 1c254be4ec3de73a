/**
 * Runs `decideGeneration` for a machine with generations, through all of its modes: before it serves a cluster, while it has no
 * leader, and now and then while it leads. It keeps the clocks that the decision needs. The mode loop executes the result.
 */
import { formatId, randomId } from '@understudy/state-machine';
import type { Disk } from '@understudy/store';
import type { GenerationDecision, Renewal, RunningMachine, Yield } from '../bootstrap/decision.js';
import { DEFAULT_LEASE_MS, decideGeneration, SETTLE_MS } from '../bootstrap/generation.js';
import { type GenerationRecord, writeGenerationRecord } from '../bootstrap/generation-file.js';
import { Census } from '../bootstrap/sources/census.js';
import type { Config } from '../config/config.js';
import type { GenerationOptions } from '../config/generation-options.js';
import type { Check } from '../identity/survey-loop.js';
import { type Answer, reportsIn } from '../peers/discovery.js';
import { type GenerationReport, MAX_REPORTED, type ReplacedCluster } from '../peers/generation-report.js';
import type { PeerPort } from '../peers/peer-port.js';
import type { Logger } from '../telemetry/logger.js';
import { LeaderContact } from './leader-contact.js';
import { type ClusterMode, clusterIdOf, memberUrlsOf, positionOf } from './mode-position.js';

const TICK_MS = { serving: 500, starting: 50 } as const;
/** The pause between two probes. It grows with the number of machines, since each asks all. */
const PAUSE_MS = { unsettled: 400, leading: 5000, perMachine: 50 } as const;
/** Most elections are over by then. */
const ELECTION_MS = 1000;
/** A reason is logged when it has lasted this long. */
const PATIENCE_MS = 5000;
/** If the process was paused for this long during a probe, the answers are outdated. */
const PAUSED_MS = 2000;

export interface GenerationWatchDeps {
  readonly logger: Logger;
  readonly disk: Disk;
  readonly peerPort: Pick<PeerPort, 'dial'>;
  /** Null while the machine has no cluster, or changes its mode. */
  readonly mode: () => ClusterMode | null;
  readonly execute: (change: Renewal | Yield) => void;
}

export class GenerationWatch implements Check {
  readonly #deps: GenerationWatchDeps;
  readonly #config: Config;
  readonly #options: GenerationOptions;
  readonly #census: Census;
  readonly #contact = new LeaderContact();
  readonly #processId = formatId(randomId());
  readonly #peerUrl: string;
  #record: GenerationRecord;
  #writes: Promise<unknown> = Promise.resolve();
  #isStopped = false;
  /** It has a leader again after an absence, and has not probed since. */
  #hasReturned = false;
  #isListed = false;
  #unusableMemberId = 0;
  /** A machine that cannot serve has asked since the last probe. */
  #wasCalled = false;
  #tickedAtMs = performance.now();
  /** The longest time between two ticks during the present probe. */
  #longestGapMs = 0;
  #probedAtMs = Number.NEGATIVE_INFINITY;
  #decision: GenerationDecision = { kind: 'serve' };
  #warning: { readonly reason: string; dueAtMs: number } | null = null;
  #serving: { readonly clusterId: string; readonly sinceMs: number } | null = null;
  /** It has served, and yielded since. Clones have one cluster id, so the id does not show that. */
  #hasYielded = false;
  /** No client of this machine has renewed a lease after this time. */
  #ledAtMs = performance.now();
  #strandedAtMs = performance.now();
  #lostAtMs: number | null = null;
  /** When each lease expires that was granted by a cluster which this machine has left. */
  #formerLeases = new Map<string, number>();

  constructor(deps: GenerationWatchDeps, config: Config, options: GenerationOptions, record: GenerationRecord) {
    this.#deps = deps;
    this.#config = config;
    this.#options = options;
    this.#record = record;
    this.#peerUrl = config.advertisePeerUrls[0] ?? '';
    this.#census = new Census(config, options.goneAfterMs, record.absentMs);
  }

  /** Resolves when nothing is written any more. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#writes;
  }

  /** To be called before a member can publish its present address. */
  begins(mode: ClusterMode): void {
    const clusterId = clusterIdOf(mode);
    if (this.#record.last !== null || clusterId === '') return;
    const stored = mode.kind === 'peer' ? mode.member.state.members.get(mode.memberId)?.peerUrls[0] : undefined;
    this.#keep({ last: { clusterId, peerUrl: stored ?? this.#peerUrl } });
  }

  /** Whether clients must not write or renew leases here, since another cluster may do the same. */
  get isWithheld(): boolean {
    const isUnchecked = this.#servingSinceMs === null || this.#hasReturned || this.#mayBeTakenForGone;
    return isUnchecked || this.#decision.kind === 'withhold';
  }

  /** Why the cluster does not work, if the last probe has found that out. */
  get obstacle(): string | null {
    const decision = this.#decision;
    if (decision.kind === 'stalled') return `there is no leader: ${decision.reason}`;
    return decision.kind === 'withhold' ? decision.reason : null;
  }

  whyNotReady(): string | null {
    if (this.isWithheld) return this.obstacle ?? 'checking that peers leads to one cluster';
    const held = [...this.#formerLeases].filter(([, endMs]) => endMs > performance.now());
    return held.some(([id]) => this.#options.leases().has(id)) ? 'it still holds locks of its former cluster' : null;
  }

  /** The report for another machine. */
  answer(caller: string | undefined): GenerationReport {
    if (caller !== undefined && caller !== this.#peerUrl) {
      this.#census.addCaller(caller);
      this.#wasCalled = true;
    }
    const report = this.#report();
    const absentMs = Object.fromEntries(Object.entries(report.absentMs).slice(0, MAX_REPORTED));
    return { ...report, absentMs, names: report.names.slice(0, MAX_REPORTED) };
  }

  /** Resolves when it is durable that the next cluster of this machine replaces these. */
  async leaveCluster({ kind, replaced }: Renewal | Yield, wasMember: boolean): Promise<void> {
    this.#hasYielded ||= kind === 'yield' && wasMember && this.#serving !== null;
    this.#stopServing();
    // The data of earlier generations is lost with that of the last one.
    const keepsData = replaced.some(({ lost }) => lost === 'recent-changes');
    const earlier = this.#record.replaced.map((one) => (keepsData ? one : { ...one, lost: 'everything' as const }));
    await this.#save({ replaced: replaced.length === 0 ? [] : merge(earlier, replaced) });
  }

  /** A recovery has failed on the data of this member. */
  markUnusable(memberId: number): void {
    this.#unusableMemberId = memberId;
  }

  get #servingSinceMs(): number | null {
    const mode = this.#deps.mode();
    return mode !== null && this.#serving?.clusterId === clusterIdOf(mode) ? this.#serving.sinceMs : null;
  }

  get #nominee(): string | null {
    return this.#decision.kind === 'stalled' ? (this.#decision.nominee ?? null) : null;
  }

  #report(): GenerationReport {
    const mode = this.#deps.mode();
    const isStalled = mode !== null && !this.#contact.has(mode);
    const nominee = isStalled ? this.#nominee : null;
    const isUnused = mode?.kind === 'standby' && this.#serving === null && this.#options.leases().size === 0;
    return {
      processId: this.#processId,
      peerUrl: this.#peerUrl,
      names: this.#config.join,
      clusterId: mode && clusterIdOf(mode),
      member: mode?.kind === 'peer' ? positionOf(mode, !isStalled, mode.memberId !== this.#unusableMemberId) : null,
      replaced: this.#record.replaced,
      servingSinceMs: this.#servingSinceMs,
      isListed: this.#isListed,
      isRequested: this.#options.isRequested(),
      nominee,
      isIdle: isUnused && isStalled && nominee !== this.#processId,
      absentMs: this.#census.absentMs,
    };
  }

  get tickMs(): number {
    return this.#servingSinceMs === null ? TICK_MS.starting : TICK_MS.serving;
  }

  /** Ticks go on during a probe, which may wait long for name servers. */
  tick(): boolean {
    this.#longestGapMs = Math.max(this.#longestGapMs, performance.now() - this.#tickedAtMs);
    if (performance.now() - this.#tickedAtMs >= PAUSED_MS) this.#strandedAtMs = performance.now();
    this.#tickedAtMs = performance.now();
    const mode = this.#deps.mode();
    if (mode === null) return false;
    void this.#contact.refresh(mode);
    const hasLeader = this.#contact.has(mode);
    if (hasLeader) this.#noteLeader(mode);
    if (hasLeader || this.#decision.kind !== 'serve') this.#strandedAtMs = performance.now();
    return this.#isDue(mode, hasLeader);
  }

  async run(): Promise<void> {
    const mode = this.#deps.mode();
    if (mode === null) return;
    const hadLeader = this.#contact.has(mode);
    const clusterId = clusterIdOf(mode);
    this.#longestGapMs = 0;
    const machines = await this.#probe(hadLeader ? null : memberUrlsOf(mode));
    if (this.#isStopped || this.#deps.mode() !== mode || clusterIdOf(mode) !== clusterId) return;
    // Of two leaders, at least one finds the other only if each asks after its own election.
    if (this.#contact.has(mode) !== hadLeader) return;
    if (Math.max(this.#longestGapMs, performance.now() - this.#tickedAtMs) >= PAUSED_MS) return;
    const { isAutomatic, goneAfterMs } = this.#options;
    const input = {
      isAutomatic,
      goneAfterMs,
      expect: this.#config.bootstrap?.expect ?? 1,
      nonce: formatId(randomId()),
    };
    this.#learn(clusterId, machines);
    const decision = decideGeneration(this.#machine(hadLeader), { machines, reports: reportsIn(machines) }, input);
    this.#note(decision);
    if (decision.kind === 'renew' || decision.kind === 'yield') this.#deps.execute(decision);
    // A standby forwards renewals to a leader even if it is not registered there.
    else if (decision.kind !== 'stalled') this.#noteLeader(mode);
    if (decision.kind === 'serve' && hadLeader) this.#serve(clusterId);
  }

  #noteLeader(mode: ClusterMode): void {
    this.#hasReturned ||= this.#mayBeTakenForGone;
    // A standby follows a recovered cluster without yielding.
    if (this.#serving !== null && this.#serving.clusterId !== clusterIdOf(mode)) this.#stopServing();
    this.#ledAtMs = performance.now();
    if (this.#decision.kind === 'stalled') this.#note({ kind: 'serve' });
  }

  /** After such a pause or outage, its cluster may have been replaced. */
  get #mayBeTakenForGone(): boolean {
    return performance.now() - this.#ledAtMs > Math.max(this.#options.goneAfterMs, SETTLE_MS);
  }

  #isDue(mode: ClusterMode, hasLeader: boolean): boolean {
    const pausedMs = performance.now() - this.#probedAtMs;
    if (pausedMs < PAUSE_MS.unsettled) return false;
    if (!hasLeader) return performance.now() - this.#ledAtMs >= ELECTION_MS;
    const isLeader = mode.kind === 'peer' && mode.member.node.isLeader;
    return this.isWithheld || this.#wasCalled || (isLeader && pausedMs >= PAUSE_MS.leading);
  }

  async #probe(memberUrls: readonly string[] | null): Promise<Answer[]> {
    const { dial } = this.#deps.peerPort;
    this.#wasCalled = false;
    const machines = await this.#census.take(
      this.obstacle === null ? dial : { ...dial, caller: this.#peerUrl },
      memberUrls,
    );
    this.#probedAtMs = performance.now() + machines.length * PAUSE_MS.perMachine;
    this.#isListed = machines.some(
      ({ generation, isUnlisted, isIndirect }) =>
        generation?.processId === this.#processId && !isUnlisted && !isIndirect,
    );
    return machines;
  }

  #learn(clusterId: string, machines: readonly Answer[]): void {
    const heard = machines.flatMap(({ generation }) =>
      generation?.clusterId === clusterId ? generation.replaced : [],
    );
    // A crash may have prevented the replacement that was recorded.
    const replaced = merge(heard, this.#record.replaced).filter((former) => former.clusterId !== clusterId);
    const { goneAfterMs } = this.#options;
    const capped = Object.entries(this.#census.absentMs).map(([url, ms]) => [url, Math.min(ms, goneAfterMs)]);
    this.#keep({ replaced, absentMs: Object.fromEntries(capped) });
  }

  #machine(hasLeader: boolean): RunningMachine {
    const nowMs = performance.now();
    const unreportedMs = this.#serving === null ? 0 : DEFAULT_LEASE_MS;
    const longestMs = [...this.#options.leases().values()].reduce((one, other) => Math.max(one, other), unreportedMs);
    return {
      report: this.#report(),
      hasLeader,
      hasMoved: this.#record.last?.peerUrl !== this.#peerUrl,
      leasesLeftMs: this.#ledAtMs + longestMs + SETTLE_MS - nowMs,
      strandedForMs: nowMs - this.#strandedAtMs,
      lostForMs: nowMs - (this.#lostAtMs ?? nowMs),
    };
  }

  #note(decision: GenerationDecision): void {
    const nowMs = performance.now();
    this.#decision = decision;
    this.#census.nominee = this.#nominee;
    this.#lostAtMs = decision.kind === 'stalled' && decision.isLost ? (this.#lostAtMs ?? nowMs) : null;
    if (decision.kind === 'serve') {
      this.#census.reset();
      this.#keep({ absentMs: {} });
    }
    const reason = this.obstacle;
    if (reason !== this.#warning?.reason) {
      this.#warning = reason === null ? null : { reason, dueAtMs: nowMs + PATIENCE_MS };
    } else if (nowMs >= this.#warning.dueAtMs) {
      this.#warning.dueAtMs = Number.POSITIVE_INFINITY;
      this.#deps.logger.warn({ code: `generation-${decision.kind}` }, reason);
    }
  }

  #serve(clusterId: string): void {
    this.#hasReturned = false;
    if (this.#serving !== null) return;
    this.#serving = { clusterId, sinceMs: Date.now() };
    const { last, replaced } = this.#record;
    if (last !== null && (last.clusterId !== clusterId || this.#hasYielded)) {
      const former = replaced.find((one) => one.clusterId === last.clusterId);
      const { cause = 'clusters-met', lost = 'everything' } = former ?? {};
      this.#options.onChange({ cause, lost, clusterId, formerClusterId: last.clusterId });
    }
    this.#hasYielded = false;
    this.#keep({ last: { clusterId, peerUrl: this.#peerUrl } });
  }

  #stopServing(): void {
    this.#serving = null;
    const leases = [...this.#options.leases()];
    this.#formerLeases = new Map(leases.map(([id, ttlMs]) => [id, this.#ledAtMs + ttlMs + SETTLE_MS]));
  }

  #keep(changes: Partial<GenerationRecord>): void {
    if (JSON.stringify({ ...this.#record, ...changes }) === JSON.stringify(this.#record)) return;
    this.#save(changes).catch((err: unknown) => this.#deps.logger.warn({ err }, 'could not write the generation file'));
  }

  #save(changes: Partial<GenerationRecord>): Promise<void> {
    this.#record = { ...this.#record, ...changes };
    const written = this.#writes.then(() => writeGenerationRecord(this.#config.dataDir, this.#record, this.#deps.disk));
    this.#writes = written.catch(() => undefined);
    return written;
  }
}

function merge(...lists: (readonly ReplacedCluster[])[]): ReplacedCluster[] {
  return [...new Map(lists.flat().map((former) => [former.clusterId, former])).values()].slice(-MAX_REPORTED);
}
