/** How a server shuts down: it waits for load balancers, then leaves its cluster or waits for the quorum if it must. */
import { setTimeout } from 'node:timers/promises';
import { type ReplicaSet, replicasOf } from '@understudy/cluster/internal/ladder';
import { type Machine, unconnectedVoters } from '@understudy/cluster/internal/machine';
import { connectedGroup, quorumSize } from '@understudy/membership';
import type { Config } from '../config/config.js';
import { MAX_LEAVE_TIMEOUT_MS } from '../ladder/api/departure-service.js';
import type { Logger } from '../telemetry/logger.js';
import type { PeerMode } from './peer-mode.js';
import type { StandbyMode } from './standby-mode.js';

/** Whether a server has left its cluster; if not, why. */
export type LeaveResult = { readonly left: true } | { readonly left: false; readonly reason: string };

interface Stoppable {
  readonly config: Config;
  readonly replicaSet: ReplicaSet | undefined;
  /** All replicas stop, so none can take a vote. */
  readonly isSetStopping: boolean;
  readonly machine: Machine<PeerMode, StandbyMode>;
  readonly isOrchestrated: boolean;
  readonly isStopping: boolean;
  readonly ended: Promise<unknown>;
  whyAwaitSuccessor(): Promise<string | null>;
  beforeStop(): Promise<void>;
  stop(): Promise<void>;
}

/** The timeout when the only voter of several replicas restarts. DNS may return a stale address for 30 s. */
const RESTART_TIMEOUT_MS = 45_000;

export class Shutdown {
  readonly #server: Stoppable;
  readonly #logger: Logger;
  #leaving: Promise<LeaveResult> | null = null;
  #handOverFailure: string | undefined;

  constructor(server: Stoppable, logger: Logger) {
    this.#server = server;
    this.#logger = logger;
  }

  /** See `ServerEnd`. It is set before the server stops. */
  get handOverFailure(): string | undefined {
    return this.#handOverFailure;
  }

  get isLeaving(): boolean {
    return this.#leaving !== null;
  }

  /** Stops the server only if it has left. Rejects only if `timeoutMs` is out of range. */
  async leave(timeoutMs: number = this.#timeoutMs): Promise<LeaveResult> {
    if (!(typeof timeoutMs === 'number' && timeoutMs >= 1 && timeoutMs <= MAX_LEAVE_TIMEOUT_MS)) {
      throw new RangeError(`timeoutMs must be from 1 to ${MAX_LEAVE_TIMEOUT_MS}, not ${String(timeoutMs)}`);
    }
    const result = await this.#leave(timeoutMs);
    if (result.left) await this.#server.stop();
    return result;
  }

  async stop(): Promise<void> {
    const server = this.#server;
    const { stopDelayMs } = server.config;
    if (stopDelayMs > 0) await Promise.race([server.ended, setTimeout(stopDelayMs, undefined, { ref: false })]);
    if (server.isOrchestrated && !server.isStopping) {
      const timeoutMs = await this.#timeToLeave();
      if (timeoutMs === null) await server.beforeStop();
      else this.#handOverFailure = await this.#leaveBeforeStop(timeoutMs);
    }
    await server.stop();
  }

  /** How long a shutdown may try to leave. Null if the machine keeps its vote, since it is expected back. */
  async #timeToLeave(): Promise<number | null> {
    if (this.#server.config.leaveOnStop) return this.#timeoutMs;
    const set = this.#server.replicaSet;
    await set?.refresh?.().catch(() => undefined);
    if (this.#isScaledAway) return this.#timeoutMs;
    if (this.#server.isSetStopping) return null;
    // Writes would stop until it is back, although another replica could take over.
    const { mode } = this.#server.machine;
    if (mode?.kind !== 'peer') return null;
    const { voters } = mode.member.state.confState;
    const isOnlyVoter = voters.length === 1 && voters[0] === mode.memberId;
    return isOnlyVoter && (replicasOf(set)?.count ?? 0) > 1 ? Math.min(RESTART_TIMEOUT_MS, this.#timeoutMs) : null;
  }

  /** Resolves with the reason if it had to leave, could not, and is needed. Never rejects. */
  async #leaveBeforeStop(timeoutMs: number): Promise<string | undefined> {
    const result = await this.#leave(timeoutMs);
    const isExpectedBack = !this.#server.config.leaveOnStop && !this.#isScaledAway;
    return result.left || isExpectedBack || !this.#isNeededForQuorum ? undefined : result.reason;
  }

  /** Calls that overlap share one attempt. */
  #leave(timeoutMs: number): Promise<LeaveResult> {
    this.#leaving ??= this.#attempt(Math.ceil(timeoutMs)).finally(() => {
      this.#leaving = null;
    });
    return this.#leaving;
  }

  async #attempt(timeoutMs: number): Promise<LeaveResult> {
    const server = this.#server;
    const result = await server.machine.leave({
      timeoutMs,
      // While the last number of replicas holds, a refusal by the API may be a passing fault.
      whyGiveUp: () => (server.isSetStopping && !this.#isScaledAway ? 'all replicas stop' : null),
      whyKeepTrying: async (refusal, isLastVoter) => {
        if (this.#mayLeaveLater) return refusal;
        return isLastVoter ? server.whyAwaitSuccessor() : null;
      },
    });
    if (result.kind === 'left' || result.kind === 'unconfirmed') return { left: true };
    if (result.kind === 'ended') return { left: false, reason: 'the server has ended' };
    this.#logger.warn({ code: result.kind }, `this member has not left the cluster: ${result.reason}`);
    return { left: false, reason: result.reason };
  }

  /** Voters that have stopped without leaving are still in the configuration, so only connected ones count. */
  get #isNeededForQuorum(): boolean {
    const { mode } = this.#server.machine;
    if (mode?.kind !== 'peer') return false;
    const { voters } = mode.member.state.confState;
    const connected = voters.filter((id) => id !== mode.memberId && !unconnectedVoters(mode.member).includes(id));
    // Only the leader knows whether the others reach each other, and only its stop makes that matter.
    const others = mode.member.node.isLeader
      ? connectedGroup(
          mode.automation.executor.view().members.filter(({ id, answers }) => answers && connected.includes(id)),
        ).length
      : connected.length;
    return voters.includes(mode.memberId) && others < quorumSize(voters.length);
  }

  get #timeoutMs(): number {
    return this.#server.config.leaveTimeoutMs;
  }

  get #isScaledAway(): boolean {
    const { name, advertisePeerUrls: peerUrls } = this.#server.config;
    const set = this.#server.replicaSet;
    return (set?.ordinalOf({ name, peerUrls }) ?? -1) >= (replicasOf(set)?.count ?? Number.POSITIVE_INFINITY);
  }

  /**
   * The leader moves the vote of a replica that is scaled away by itself. A replica that has just restarted is unreachable
   * or unfit until DNS has its new address.
   */
  get #mayLeaveLater(): boolean {
    if (this.#isScaledAway) return true;
    const { mode } = this.#server.machine;
    if (mode?.kind !== 'peer' || this.#server.replicaSet === undefined) return false;
    const { confState, standbys } = mode.member.state;
    return confState.learners.length > 0 || standbys.list().some(({ drained, untrusted }) => !drained && !untrusted);
  }
}
