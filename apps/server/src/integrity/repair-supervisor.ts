/**
 * While this member is corrupt, gathers the facts for `nextStep`, carries out its decision, and says what the repair waits
 * for. It reports no fault to the leader: the log is intact, so the member votes as usual and is not replaced.
 */

import { repeat } from '@understudy/cluster/internal/machine';
import { backoffMs } from '@understudy/waiting';
import { discardSetAside } from './discard-set-aside.js';
import { nextStep, type Situation, type Step } from './next-step.js';
import { reassemble } from './reassembly.js';
import type { RepairDeps } from './repair-deps.js';
import { replaceOutvoted } from './replace-outvoted.js';

const CHECK_INTERVAL_MS = 500;
/** The number of election timeouts for an election after a start, and between two attempts to hand over. */
const SETTLE_TIMEOUTS = 3;
const MAX_BACKOFF_MS = 30_000;

export class RepairSupervisor {
  readonly #deps: RepairDeps;
  readonly #stopping = new AbortController();
  readonly #stopChecks: () => void;
  #isChecking = false;
  #lackingSinceMs: number | null = null;
  #leaderCorruptSinceMs: number | null = null;
  /** Handovers hold writes back, and a reassembly reads whole states, so both back off. */
  #backoff = { attempts: 0, untilMs: 0 };

  constructor(deps: RepairDeps) {
    this.#deps = deps;
    if (deps.member.isStateLost) this.#backOff();
    this.#stopChecks = repeat(deps.member, CHECK_INTERVAL_MS, () => void this.#check());
  }

  stop(): void {
    this.#stopChecks();
    this.#stopping.abort();
  }

  async #check(): Promise<void> {
    const { member, host, setAside } = this.#deps;
    setAside.closeDiscarded();
    this.#deps.repair.setAside = setAside.names;
    if (this.#isChecking) return;
    this.#isChecking = true;
    try {
      if (member.isCorrupt) {
        const situation = await this.#situation();
        if (situation !== null) await this.#carryOut(nextStep(situation));
      } else {
        this.#reset();
        if (setAside.names.length > 0) await discardSetAside(member, host.states, this.#stopping.signal);
      }
    } catch (error) {
      if (!this.#stopping.signal.aborted) this.#failed(error as Error);
    } finally {
      this.#isChecking = false;
    }
  }

  /** Null if the member was repaired or stopped meanwhile. */
  async #situation(): Promise<Situation | null> {
    const { member, host, peers } = this.#deps;
    const { node, state } = member;
    const freeBytes = (await host.states.disk.freeBytes?.(member.config.dataDir)) ?? Number.POSITIVE_INFINITY;
    const healthy = await peers.survey();
    const corruption = member.isStateLost
      ? 'lost'
      : member.isOutvoted
        ? 'outvoted'
        : state.integrity.status().corruption;
    if (corruption === null || this.#stopping.signal.aborted) return null;
    this.#deps.repair.hasHealthyPeer = healthy.length > 0;
    const nowMs = performance.now();
    const isLacking = typeof corruption === 'object' && corruption.lacksCopies && healthy.length > 0;
    this.#lackingSinceMs = isLacking ? (this.#lackingSinceMs ?? nowMs) : null;
    // An election or a handover is no reason to give up on a snapshot, so the time without a leader counts too.
    const awaitsLeader =
      node.leader === 0
        ? this.#leaderCorruptSinceMs !== null || healthy.length > 0
        : !node.isLeader && !healthy.includes(node.leader);
    this.#leaderCorruptSinceMs = awaitsLeader ? (this.#leaderCorruptSinceMs ?? nowMs) : null;
    const status = node.status();
    const { outvotedBy } = this.#deps.repair;
    const agreeing = healthy.filter((id) => outvotedBy?.majority.includes(id) ?? true);
    const [successor] = status.peers
      .filter(({ id, isLearner, recovering, fault }) => agreeing.includes(id) && !isLearner && !recovering && !fault)
      // A voter that needs a snapshot cannot get one from this member.
      .filter(({ match }) => match + 1 >= status.firstIndex)
      .sort((a, b) => b.match - a.match);
    const stateBytes = Math.max(state.mvcc.stats().bytes, peers.stateBytes);
    return {
      corruption,
      hasMajority: this.#hasMajority(agreeing),
      stateBytes,
      lackingMs: nowMs - (this.#lackingSinceMs ?? nowMs),
      leader: node.isLeader ? 'self' : healthy.includes(node.leader) ? 'healthy' : 'none',
      leaderCorruptMs: this.#leaderCorruptSinceMs === null ? null : nowMs - this.#leaderCorruptSinceMs,
      successor: successor?.id ?? 0,
      isInstalling: status.installing,
      isFeedingPeer:
        typeof corruption === 'object' &&
        !corruption.blocksApply &&
        status.peers.some(({ snapshot }) => snapshot != null),
      canFetch: peers.canFetch,
      missingBytes: Math.max(0, stateBytes - freeBytes),
    };
  }

  #hasMajority(agreeing: readonly number[]): boolean {
    const { member, peers, repair } = this.#deps;
    if (repair.outvotedBy === null || !agreeing.includes(member.node.leader)) return false;
    const { index, voters } = repair.outvotedBy;
    const { confState } = member.state;
    if (confState.votersOutgoing.length > 0 || confState.voters.join() !== voters.join()) return false;
    return 2 * agreeing.filter((id) => peers.appliedIndexOf(id) >= index).length > voters.length;
  }

  async #carryOut(step: Step): Promise<void> {
    const { member, host } = this.#deps;
    if (step.kind === 'wait') return this.#waitFor(step.obstacle);
    if (step.kind === 'replace-outvoted') return replaceOutvoted(this.#deps, this.#stopping.signal);
    if (step.kind === 'take-snapshot') {
      member.logger.warn('the corrupt state is replaced with a snapshot from the leader; this member reopens');
      return host.reopen(() => host.states.markCurrentDamaged());
    }
    if (performance.now() < this.#backoff.untilMs) return;
    try {
      if (step.kind === 'hand-over') {
        await member.node.transferLeadership(step.to);
        member.logger.info('handed the leadership to a healthy member');
      } else {
        const failure = await reassemble(this.#deps, this.#stopping.signal);
        if (failure !== null) this.#waitFor(`no healthy leader can send a snapshot, and ${failure}`);
      }
    } finally {
      this.#backOff();
    }
  }

  #backOff(): void {
    const attempts = this.#backoff.attempts + 1;
    const baseMs = SETTLE_TIMEOUTS * this.#deps.member.config.electionTimeoutMs;
    const untilMs = performance.now() + backoffMs(attempts, { baseMs, maxMs: MAX_BACKOFF_MS, factor: 1.5 });
    this.#backoff = { attempts, untilMs };
  }

  #reset(): void {
    this.#backoff = { attempts: 0, untilMs: 0 };
    this.#lackingSinceMs = null;
    this.#deps.repair.hasHealthyPeer = false;
    this.#waitFor('');
  }

  #failed(error: Error): void {
    const { member } = this.#deps;
    if (member.isCorrupt) this.#waitFor(error.message);
    else member.logger.debug({ err: error }, 'the damaged state is kept for now');
  }

  #waitFor(obstacle: string): void {
    const { repair, member } = this.#deps;
    const { logger, state } = member;
    // Only the log names keys: the status is open to users who may not read them.
    const keys = state.integrity.status().corruption?.lackingKeys.map((key) => Buffer.from(key).toString());
    if (obstacle !== '' && obstacle !== repair.obstacle)
      logger.warn({ keys }, `the repair of the state waits: ${obstacle}`);
    repair.obstacle = obstacle;
  }
}
