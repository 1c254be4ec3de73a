/**
 * How this process leaves its cluster: it polls the leader until its member is removed, or the timeout expires. It votes
 * and serves meanwhile. This also decides whether a shutdown begins with leaving.
 */

import { setTimeout as delay } from 'node:timers/promises';
import {
  RefusedChange,
  type ReplicaSet,
  replicasOf,
  unconnectedVoters,
  unregister,
} from '@understudy/cluster/internal';
import { connectedGroup, formatDuration, quorumSize } from '@understudy/membership';
import { etcdErrorName, RpcError, StatusCode } from '@understudy/protocol';
import { hasLeft } from '@understudy/state-machine';
import { withTimeout } from '@understudy/waiting';
import type { Config } from '../config/config.js';
import { peerTimeoutMs } from '../config/peer-timeout.js';
import { MAX_LEAVE_TIMEOUT_MS } from '../ladder/api/departure-service.js';
import type { Logger } from '../telemetry/logger.js';
import type { PeerMode } from './peer-mode.js';
import type { StandbyMode } from './standby-mode.js';

/** Whether a server has left its cluster; if not, why. */
export type LeaveResult = { readonly left: true } | { readonly left: false; readonly reason: string };

export interface OwnDepartureDeps {
  readonly logger: Logger;
  readonly config: () => Config;
  readonly replicaSet: () => ReplicaSet | undefined;
  /** `none` before a bootstrap and after an end without a member; `changing` between two modes; `ended` if it ended as a member. */
  readonly mode: () => PeerMode | StandbyMode | 'none' | 'changing' | 'ended';
  /** All replicas stop, so none can take a vote. */
  readonly isSetStopping: () => boolean;
  readonly whyAwaitSuccessor: () => Promise<string | null>;
}

const ASK_EVERY_MS = 200;
const ANSWER_TIMEOUT_MS = 2000;
const LOG_EVERY_MS = 2000;
/** The timeout when the only voter of several replicas restarts. DNS may return a stale address for 30 s. */
const RESTART_TIMEOUT_MS = 45_000;

export class OwnDeparture {
  readonly #deps: OwnDepartureDeps;
  #running: Promise<LeaveResult> | null = null;

  constructor(deps: OwnDepartureDeps) {
    this.#deps = deps;
  }

  get isRunning(): boolean {
    return this.#running !== null;
  }

  /** Calls that overlap share one attempt. Rejects only if `timeoutMs` is out of range. */
  async leave(timeoutMs: number = this.#timeoutMs): Promise<LeaveResult> {
    if (!(typeof timeoutMs === 'number' && timeoutMs >= 1 && timeoutMs <= MAX_LEAVE_TIMEOUT_MS)) {
      throw new RangeError(`timeoutMs must be from 1 to ${MAX_LEAVE_TIMEOUT_MS}, not ${String(timeoutMs)}`);
    }
    this.#running ??= this.#leave(Math.ceil(timeoutMs)).finally(() => {
      this.#running = null;
    });
    return this.#running;
  }

  /** Resolves with the reason if it had to leave, could not, and is needed. Never rejects. */
  async leaveBeforeStop(timeoutMs: number): Promise<string | undefined> {
    const result = await this.leave(timeoutMs);
    const isExpectedBack = !this.#deps.config().leaveOnStop && !this.#isScaledAway;
    return result.left || isExpectedBack || !this.#isNeededForQuorum ? undefined : result.reason;
  }

  /** Voters that have stopped without leaving are still in the configuration, so only connected ones count. */
  get #isNeededForQuorum(): boolean {
    const mode = this.#deps.mode();
    if (typeof mode === 'string' || mode.kind !== 'peer') return false;
    const { voters } = mode.member.state.confState;
    const connected = voters.filter((id) => id !== mode.memberId && !unconnectedVoters(mode.member).includes(id));
    // Only the leader knows whether the others reach each other, and only its stop makes that matter.
    const others = mode.member.node.isLeader
      ? connectedGroup(
          mode.services.ladder.executor.view().members.filter(({ id, answers }) => answers && connected.includes(id)),
        ).length
      : connected.length;
    return voters.includes(mode.memberId) && others < quorumSize(voters.length);
  }

  get #timeoutMs(): number {
    return this.#deps.config().leaveTimeoutMs;
  }

  get #isScaledAway(): boolean {
    const { name, advertisePeerUrls: peerUrls } = this.#deps.config();
    const set = this.#deps.replicaSet();
    return (set?.ordinalOf({ name, peerUrls }) ?? -1) >= (replicasOf(set)?.count ?? Number.POSITIVE_INFINITY);
  }

  /**
   * The leader moves the vote of a replica that is scaled away by itself. A replica that has just restarted is unreachable
   * or unfit until DNS has its new address.
   */
  #mayLeaveLater(mode: PeerMode | 'changing'): boolean {
    if (this.#isScaledAway) return true;
    if (mode === 'changing' || this.#deps.replicaSet() === undefined) return false;
    const { confState, standbys } = mode.member.state;
    return confState.learners.length > 0 || standbys.list().some(({ drained, untrusted }) => !drained && !untrusted);
  }

  /** How long a shutdown may try to leave. Null if the machine keeps its vote, since it is expected back. */
  async timeToLeave(): Promise<number | null> {
    if (this.#deps.config().leaveOnStop) return this.#timeoutMs;
    const set = this.#deps.replicaSet();
    await set?.refresh?.().catch(() => undefined);
    if (this.#isScaledAway) return this.#timeoutMs;
    if (this.#deps.isSetStopping()) return null;
    // Writes would stop until it is back, although another replica could take over.
    const mode = this.#deps.mode();
    if (typeof mode === 'string' || mode.kind !== 'peer') return null;
    const { voters } = mode.member.state.confState;
    const isOnlyVoter = voters.length === 1 && voters[0] === mode.memberId;
    return isOnlyVoter && (replicasOf(set)?.count ?? 0) > 1 ? Math.min(RESTART_TIMEOUT_MS, this.#timeoutMs) : null;
  }

  async #leave(timeoutMs: number): Promise<LeaveResult> {
    const { logger } = this.#deps;
    const untilMs = performance.now() + timeoutMs;
    let waitsFor = 'no leader has answered';
    let logged = { text: '', atMs: Number.NEGATIVE_INFINITY };
    for (;;) {
      const mode = this.#deps.mode();
      const leftMs = Math.ceil(untilMs - performance.now());
      if (mode === 'none') return { left: true };
      if (mode === 'ended') return { left: false, reason: 'the server has ended' };
      if (mode !== 'changing' && mode.kind === 'standby') {
        if (await unregister(mode, Math.min(leftMs, ANSWER_TIMEOUT_MS))) return { left: true };
        continue;
      }
      if (leftMs <= 0) {
        if (mode !== 'changing' && hasLeft(mode.memberId, mode.member.state)) return { left: true };
        return this.#stay('leave-timed-out', `after ${formatDuration(timeoutMs)}: ${waitsFor}`);
      }
      // While the last number of replicas holds, a refusal by the API may be a passing fault.
      if (this.#deps.isSetStopping() && !this.#isScaledAway) return this.#stay('leave-refused', 'all replicas stop');
      const answer = mode === 'changing' ? null : await ask(mode, this.#deps.config(), leftMs);
      waitsFor = answer?.text ?? waitsFor;
      if (answer?.isFinal === true && !this.#mayLeaveLater(mode)) {
        const isLast = mode !== 'changing' && mode.member.state.confState.voters.every((id) => id === mode.memberId);
        const awaited = isLast ? await withTimeout(this.#deps.whyAwaitSuccessor(), leftMs) : null;
        if (!awaited) return this.#stay(isLast ? 'last-voter' : 'leave-refused', answer.text);
        waitsFor = awaited;
      }
      if (answer !== null && waitsFor !== logged.text && performance.now() - logged.atMs >= LOG_EVERY_MS) {
        logger.info(`leaving the cluster: ${waitsFor}`);
        logged = { text: waitsFor, atMs: performance.now() };
      }
      await delay(Math.min(ASK_EVERY_MS, leftMs));
    }
  }

  #stay(code: string, reason: string): LeaveResult {
    this.#deps.logger.warn({ code }, `this member has not left the cluster: ${reason}`);
    return { left: false, reason };
  }
}

interface Answer {
  readonly text: string;
  /** A retry would not help. */
  readonly isFinal: boolean;
}

/** Resolves with null if there is nothing to report. Never rejects. */
async function ask({ services, memberId, member }: PeerMode, config: Config, leftMs: number): Promise<Answer | null> {
  // Its mode ends when another member confirms the removal.
  if (hasLeft(memberId, member.state)) return null;
  const timeoutMs = Math.min(leftMs, peerTimeoutMs(config, ANSWER_TIMEOUT_MS));
  try {
    const asked = services.leave({ id: memberId, timeoutMs: leftMs, stops: true }, { raw: null, timeoutMs });
    const answer = await withTimeout(asked, timeoutMs);
    return answer === undefined || answer.left ? null : { text: answer.waitsFor, isFinal: false };
  } catch (error) {
    if (!(error instanceof RpcError)) return { text: String(error), isFinal: false };
    return { text: error.cause instanceof RefusedChange ? error.cause.message : error.text, isFinal: isRefusal(error) };
  }
}

/** The member is the last machine, or the cluster version is too low. */
function isRefusal({ text, code }: RpcError): boolean {
  const name = etcdErrorName(text);
  return code === StatusCode.FAILED_PRECONDITION && (name === undefined || name === 'notCapable');
}
