/**
 * The leader clears the alarms NOSPACE that members have raised, once every voter that answers has capacity again.
 * Learners do not count, since they propose no writes. A voter that is down raises the alarm again if it returns full.
 */
import { nameById, repeat } from '@understudy/cluster/internal/machine';
import { describeFault } from '@understudy/membership';
import { AlarmType } from '@understudy/mvcc';
import { ObserverService } from '@understudy/protocol';
import { commands } from '@understudy/state-machine';
import type { LeaderCalls } from '../dispatch/leader-calls.js';
import { NEARLY_FULL, percent } from '../member/health/space-problems.js';
import type { Member } from '../member/member.js';
import { AlarmHold } from './alarm-hold.js';

const CHECK_INTERVAL_MS = 1000;
const MIN_ANSWER_MS = 1000;

export interface SpaceAlarmDeps {
  readonly member: Member;
  readonly leaderCalls: LeaderCalls;
  /** Gets the decision, with its reason. */
  readonly onCleared: (text: string) => void;
}

export class SpaceAlarm {
  readonly stop: () => void;
  readonly #deps: SpaceAlarmDeps;
  readonly #hold = new AlarmHold();
  #isChecking = false;

  constructor(deps: SpaceAlarmDeps) {
    this.#deps = deps;
    this.stop = repeat(deps.member, CHECK_INTERVAL_MS, () => void this.#tick());
  }

  async #tick(): Promise<void> {
    const { member } = this.#deps;
    const isRaised = member.state.mvcc.alarms.list(AlarmType.noSpace).some(({ origin }) => origin === 'member');
    const mayClear = this.#hold.isOver(isRaised, performance.now());
    if (!isRaised || !member.node.isLeader) member.spaceObstacle = null;
    else if (!this.#isChecking) {
      this.#isChecking = true;
      await this.#check(mayClear).catch((err: unknown) =>
        member.logger.debug({ err }, 'could not clear the alarm NOSPACE yet'),
      );
      this.#isChecking = false;
    }
  }

  async #check(mayClear: boolean): Promise<void> {
    const { member, onCleared } = this.#deps;
    const { term } = member.node;
    // A new leader may not have applied the writes that filled the database.
    await member.readBarrier({ raw: null, timeoutMs: undefined });
    const { voters } = member.state.confState;
    const ofPeers = await Promise.all(voters.filter((id) => id !== member.id).map((id) => this.#askPeer(id)));
    member.spaceObstacle = ownObstacle(member) ?? ofPeers.find((text) => text !== null) ?? null;
    if (!mayClear || member.spaceObstacle !== null) return;
    const result = await member.propose(commands.clearSpaceAlarms, {}, { timeoutMs: undefined, leaderTerm: term });
    if (!result.ok || result.alarms.length === 0) return;
    this.#hold.cleared(performance.now());
    const text = 'clear alarm NOSPACE: every voter that answers has capacity again';
    member.logger.info({ alarms: result.alarms }, text);
    onCleared(text);
  }

  /** Null if the voter has capacity, or is down. */
  async #askPeer(id: number): Promise<string | null> {
    const { member, leaderCalls } = this.#deps;
    const timeoutMs = Math.max(MIN_ANSWER_MS, member.config.electionTimeoutMs);
    const answer = await leaderCalls
      .ask(id, ObserverService.methods.report, { withState: false }, timeoutMs)
      .catch(() => null);
    const name = nameById(member.state, id);
    if (answer?.report === undefined) {
      const isUp = member.node.status().peers.some((peer) => peer.id === id && peer.recentActive);
      return isUp ? `${name} has not reported its capacity` : null;
    }
    const { quotaBytes, problems } = answer.report;
    return voterObstacle(member, name, quotaBytes, problems?.items.some(({ code }) => code === 'disk-full') === true);
  }
}

/** The memory limits of all voters are in the state. */
function ownObstacle(member: Member): string | null {
  const { memory, config } = member;
  return isFull(memory.usedShare(), memory.usedShare(1))
    ? `the data takes ${percent(memory.usedShare())} of the memory that the smallest voter has for it`
    : voterObstacle(member, config.name, config.quotaBackendBytes, member.diskFull());
}

/** By the size of the leader's state, since the voter may be behind. */
function voterObstacle({ state }: Member, name: string, quotaBytes: number, isDiskFull: boolean): string | null {
  const { bytes, tombstoneBytes } = state.mvcc.stats();
  if (isFull(bytes / quotaBytes, (bytes - tombstoneBytes) / quotaBytes))
    return `${name} uses ${percent(bytes / quotaBytes)} of its quota`;
  return isDiskFull ? `${name} ${describeFault('disk-full')}` : null;
}

/** Deleted keys do not count against the margin: the last ones are freed only after a later write, which the alarm refuses. */
function isFull(share: number, shareWithoutDeleted: number): boolean {
  return share >= 1 || shareWithoutDeleted > NEARLY_FULL;
}
