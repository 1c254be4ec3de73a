/**
 * Each member compares its keys with those of the voters, and takes only itself out of service: if a majority of all voters
 * outvotes it in two rounds in a row. The verdict holds until it agrees with a majority. `RepairSupervisor` replaces its
 * state meanwhile. Other differences are only reported.
 */
import { namedMember, repeat } from '@understudy/cluster/internal/machine';
import type { OutvotedState } from '@understudy/data-dir/internal';
import { type Problem, problemOf } from '@understudy/membership';
import { BackupService } from '@understudy/protocol';
import type { LeaderCalls } from '../dispatch/leader-calls.js';
import type { RepairStatus } from '../member/findings.js';
import type { Member } from '../member/member.js';
import { compareHashes, type HashRound } from './hash-round.js';

const TICK_MS = 250;
/** The interval after a round that has found a difference, or could not be completed. */
const UNSETTLED_INTERVAL_MS = 5000;
/** The share of a core that the hashes for all members may take on one of them. */
const CPU_SHARE = 0.005;
const BACKUP_TIMEOUT_MS = 600_000;

export interface HashCheckDeps {
  readonly member: Member;
  readonly calls: Pick<LeaderCalls, 'ask' | 'call'>;
  readonly repair: RepairStatus;
  readonly outvotedState: OutvotedState;
}

/** Each member asks for one hash in a round, so a voter computes as many as there are members. */
export function pauseForCost(hashMs: number, members: number): number {
  return (hashMs * members) / CPU_SHARE;
}

export class HashCheck {
  readonly #deps: HashCheckDeps;
  readonly #stopTicks: () => void;
  #isStopped = false;
  /** Infinite during a check. */
  #dueAtMs: number;
  /** The CPU time of the running check's hashes, on the slowest member. */
  #costMs = 0;
  /** A replaced state may be waiting for `#afterReplacement`. */
  #mayBeReplaced = true;
  #isBackingUp = false;

  constructor(deps: HashCheckDeps) {
    const { member, repair } = deps;
    this.#deps = deps;
    const isUnsettled = member.isOutvoted || member.isStateLost;
    this.#dueAtMs = performance.now() + this.#intervalMs(isUnsettled);
    this.#stopTicks = repeat(member, Math.max(TICK_MS, member.config.heartbeatIntervalMs), () => {
      if (performance.now() >= this.#dueAtMs) void this.#run();
    });
    member.state.on('installed', () => {
      repair.outvotedBy = null;
    });
  }

  stop(): void {
    this.#isStopped = true;
    this.#stopTicks();
  }

  /** Only the leader reports them, since it compares all members. */
  problems(): Problem[] {
    const { member, repair } = this.#deps;
    if (!member.node.isLeader || member.isOutvoted) return [];
    const known = [...repair.differing].filter(([id]) => member.state.members.get(id) !== undefined);
    return known.map(([id, detail]) => problemOf('members-differ', namedMember(member.state, id), detail));
  }

  #intervalMs(isUnsettled: boolean): number {
    const { hashCheckIntervalMs } = this.#deps.member.config;
    return isUnsettled ? Math.min(hashCheckIntervalMs, UNSETTLED_INTERVAL_MS) : hashCheckIntervalMs;
  }

  async #run(): Promise<void> {
    const { member, repair } = this.#deps;
    this.#dueAtMs = Number.POSITIVE_INFINITY;
    this.#costMs = 0;
    const isDone = await this.#check().catch((error: unknown) => {
      member.logger.debug({ err: error }, 'could not compare the keys with those of the other members');
      return false;
    });
    const intervalMs = this.#intervalMs(!isDone || member.isOutvoted || repair.differing.size > 0);
    const members = member.state.members.list().length;
    this.#dueAtMs = performance.now() + Math.max(intervalMs, pauseForCost(this.#costMs, members));
  }

  /** False if it should be repeated soon. */
  async #check(): Promise<boolean> {
    const { member, repair } = this.#deps;
    if (member.state.members.list().length === 1 && !member.isOutvoted) {
      repair.differing.clear();
      return true;
    }
    const first = await this.#round();
    const isNew = ([id, verdict]: [number, string]): boolean =>
      id === member.id && verdict === 'outvoted'
        ? !member.isOutvoted
        : verdict !== 'agrees' && !repair.differing.has(id);
    const last = first !== null && [...first.verdicts].some(isNew) ? await this.#round() : first;
    if (first === null || last === null) return false;
    const verdicts = new Map([...last.verdicts].filter(([id, verdict]) => first.verdicts.get(id) === verdict));
    const round = { ...last, verdicts };
    this.#noteDifferences(round);
    await this.#followOwnVerdict(round);
    return verdicts.size === last.verdicts.size;
  }

  async #round(): Promise<HashRound | null> {
    const { member, calls, repair } = this.#deps;
    const onCost = (ownMs: number, peerMs: number): void => {
      repair.hashMs = ownMs;
      this.#costMs += Math.max(ownMs, peerMs);
    };
    const round = await compareHashes({ member, calls, onCost });
    if (round === null || this.#isStopped) return null;
    const verdicts = [...round.verdicts.values()];
    if (verdicts.some((verdict) => verdict !== 'agrees')) repair.comparisons.different += 1;
    else if (verdicts.length > 0) repair.comparisons.equal += 1;
    else repair.comparisons.inconclusive += 1;
    return round;
  }

  /** A difference stays known while its member cannot be compared. */
  #noteDifferences({ verdicts, repairing, revision }: HashRound): void {
    const { member, repair } = this.#deps;
    for (const id of repair.differing.keys()) {
      const isOver = verdicts.get(id) === 'agrees' || member.state.members.get(id) === undefined;
      if (isOver || repairing.includes(id)) repair.differing.delete(id);
    }
    const hasMajority = [...verdicts.values()].includes('agrees');
    const detail = hasMajority
      ? 'a majority of the voters agrees on other keys'
      : 'no majority of the voters agrees, so nothing is replaced';
    for (const [id, verdict] of verdicts) {
      if (verdict === 'agrees' || repair.differing.get(id) === detail) continue;
      repair.differing.set(id, detail);
      const { text } = problemOf('members-differ', namedMember(member.state, id), detail);
      member.logger.error({ code: 'members-differ', revision }, text);
    }
  }

  async #followOwnVerdict({ verdicts, index, voters }: HashRound): Promise<void> {
    const { member, repair, outvotedState } = this.#deps;
    const { state } = member;
    const verdict = verdicts.get(member.id);
    if (verdict !== 'outvoted') repair.outvotedBy = null;
    if (verdict === 'outvoted') {
      const { mvcc } = state;
      state.setOutvoted(true);
      await outvotedState.mark();
      const majority = voters.filter((id) => verdicts.get(id) === 'agrees');
      if (state.mvcc === mvcc) repair.outvotedBy = { index, voters, majority };
    } else if (verdict === 'agrees') {
      if (member.isOutvoted) {
        await outvotedState.unmark('in-use');
        state.setOutvoted(false);
        member.logger.info('the keys of this member agree with those of a majority again');
      }
      if (this.#mayBeReplaced && !this.#isBackingUp) void this.#afterReplacement();
    }
  }

  /** The replaced state may have been the source of backups, so the next restore must not depend on those. Never rejects. */
  async #afterReplacement(): Promise<void> {
    const { member, calls, outvotedState } = this.#deps;
    this.#isBackingUp = true;
    try {
      if (await outvotedState.isMarked('kept')) {
        const call = { raw: null, timeoutMs: BACKUP_TIMEOUT_MS };
        if (member.config.backup) await calls.call(BackupService.methods.now, { changesOnly: false }, call);
        await outvotedState.unmark('kept');
        member.logger.info(
          { path: outvotedState.keptAt },
          'the new state agrees with a majority; the old one may be deleted',
        );
      }
      this.#mayBeReplaced = false;
    } catch (error) {
      if (!this.#isStopped)
        member.logger.warn({ err: error }, 'the full backup after a repair has failed, and will be retried');
    } finally {
      this.#isBackingUp = false;
    }
  }
}
