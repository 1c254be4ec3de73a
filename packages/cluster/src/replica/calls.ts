/** Takes a user's call to where it is answered, in whatever role the machine has. */

import { randomBytes } from 'node:crypto';
import type { RolloutQuestion } from '@understudy/membership';
import { CallChannel } from '../channel/call-channel.js';
import { toClusterError } from '../channel/to-cluster-error.js';
import type { Machine } from '../machine/run-machine.js';
import { unconnectedVoters } from '../member/health/peer-faults.js';
import { memberReport } from '../member/start-member.js';
import { parseId } from '../records/member-id.js';
import type { ClusterReport } from '../records/member-view.js';
import { ClusterError, invalidArgument } from '../runtime/errors.js';
import type { ReplicaState } from '../state/contracts.js';
import {
  type CommandHeader,
  encodeEntry,
  encodeIdentified,
  MAX_COMMAND_BYTES,
  MAX_NAME_CHARACTERS,
  USER_COMMAND,
} from '../state/entries.js';
import type { IdentifiedAnswer } from '../state/identified-command.js';
import type { LeaderRequest } from './leader-requests.js';
import { type LeaderGuard, type LeaderScope, leadershipEnded } from './leader-scope.js';
import type { ReplicaConfig } from './options.js';
import type { CallOptions, ProposeOptions, ReadOptions } from './replica.js';
import type { ReplicaMember, ReplicaRequest } from './replica-member.js';
import { type RetriedCall, runCall } from './retried-call.js';

/** These may be sent again even if their outcome is unknown. */
const IDEMPOTENT: readonly ReplicaRequest['kind'][] = ['list', 'explain', 'promote', 'leave'];
/** The default timeout of a command with an id, in attempts. */
const IDENTIFIED_ATTEMPTS = 4;

export interface CallsDeps<State extends ReplicaState> extends Pick<RetriedCall<unknown>, 'endError'> {
  readonly mode: () => Machine<ReplicaMember<State>>['mode'];
  readonly waitsFor: () => string | null;
  readonly scope: LeaderScope;
}

export class Calls<State extends ReplicaState> {
  readonly #deps: CallsDeps<State>;
  readonly #config: ReplicaConfig;
  readonly #defaultTimeoutMs: number;
  #channel: CallChannel<ReplicaRequest> | null = null;
  /** Resolves when all former channels are closed. */
  #disconnected = Promise.resolve();
  /** The highest index that an answer has named since the leader changed. */
  #answeredIndex = 0;
  /** An automatic id is this and a count. */
  readonly #idPrefix = randomBytes(9).toString('base64');
  #automaticIds = 0;

  constructor(deps: CallsDeps<State>, config: ReplicaConfig) {
    this.#deps = deps;
    this.#config = config;
    this.#defaultTimeoutMs = 5000 + 2 * config.electionTimeoutMs;
  }

  /** `name` is the function of a state from `defineState`, whose commands always have an id. */
  propose(command: Uint8Array, options?: ProposeOptions, name?: string): Promise<unknown> {
    const refusal = refuseCommand(command);
    if (refusal !== null) return Promise.reject(refusal);
    const guard = options?.unguarded === true ? undefined : this.#deps.scope.guard;
    if (name !== undefined) return this.#proposeOnce(command, name, options, guard);
    // The caller may reuse its buffer before a retry.
    if (options?.id !== undefined) return this.#proposeOnce(Buffer.from(command), undefined, options, guard);
    const entry = encodeEntry(USER_COMMAND, command);
    return this.retry(options, false, (timeoutMs) => {
      if (guard !== undefined)
        return this.#leaderOf(guard).member.node.propose(entry, { timeoutMs, local: true, leaderTerm: guard.term });
      const mode = this.#deps.mode();
      if (mode?.kind === 'peer' && mode.isCurrent) return mode.member.node.propose(entry, { timeoutMs, local: true });
      return this.#toLeader({ kind: 'propose' }, entry, timeoutMs);
    });
  }

  async read<Value>(
    query: (state: State, member: ReplicaMember<State>) => Value,
    options?: ReadOptions,
  ): Promise<Value> {
    const outcome = await this.retry(options, true, async (timeoutMs) => {
      const mode = this.#deps.mode();
      if (mode?.kind === 'standby' && mode.loop.cluster?.members.length) {
        const becomesLearner = mode.loop.spareLearners ?? this.#config.givenPolicy.spareLearners;
        if (!becomesLearner) throw standbyError(mode.loop.cluster);
      }
      if (mode?.kind !== 'peer' || !mode.isServing) throw this.#unavailable();
      if (options?.local !== true) await mode.member.node.readBarrier({ timeoutMs });
      const readable = options?.local === true ? mode.readable() : mode.readableByThisCode();
      // The query's own error must be neither converted nor retried.
      try {
        return { value: query(readable, mode) };
      } catch (error) {
        return { error };
      }
    });
    if ('error' in outcome) throw outcome.error;
    return outcome.value;
  }

  ask<Answer>(request: LeaderRequest, options?: CallOptions): Promise<Answer> {
    return this.retry(
      options,
      IDEMPOTENT.includes(request.kind),
      (timeoutMs) => this.#toLeader(request, undefined, timeoutMs) as Promise<Answer>,
    );
  }

  /** One attempt. Null if a voter may stop now; `lastReason` if the time runs out. */
  async whyNoVoterMayStop(leftMs: number, lastReason: string | null): Promise<string | null> {
    const mode = this.#deps.mode();
    const question: RolloutQuestion = {
      memberId: mode?.memberId ?? 0,
      registrationId: mode?.kind === 'standby' ? parseId(mode.loop.registration) : undefined,
      unconnectedIds: mode?.kind === 'peer' ? unconnectedVoters(mode.member) : [],
      waitingIds: [],
    };
    try {
      return (await this.#toLeader(
        { kind: 'rollout', question },
        undefined,
        Math.min(leftMs, this.#defaultTimeoutMs),
      )) as string | null;
    } catch (cause) {
      const { code, message } = toClusterError(cause);
      return code === 'timeout' ? (lastReason ?? message) : message;
    }
  }

  retry<Value>(
    options: CallOptions | undefined,
    isIdempotent: boolean,
    attempt: RetriedCall<Value>['attempt'],
    defaultTimeoutMs = this.#defaultTimeoutMs,
  ): Promise<Value> {
    const { scope, endError } = this.#deps;
    const timeoutMs = options?.timeoutMs ?? defaultTimeoutMs;
    return scope.outside(() => runCall({ timeoutMs, signal: options?.signal, isIdempotent, attempt, endError }));
  }

  /** For a change of leader, and for the end. Calls that were sent get an election timeout to be answered. */
  disconnect(): Promise<void> {
    const retired = this.#channel?.retire(this.#config.electionTimeoutMs);
    this.#channel = null;
    this.#answeredIndex = 0;
    this.#disconnected = this.#disconnected.then(() => retired);
    return this.#disconnected;
  }

  /** Each attempt names an index before all attempts that may still be applied: see `applyIdentified`. */
  async #proposeOnce(
    command: Uint8Array,
    name: string | undefined,
    options: ProposeOptions | undefined,
    guard: LeaderGuard | undefined,
  ): Promise<unknown> {
    const auto = name !== undefined && (options?.id ?? null) === null ? 1 : undefined;
    const id = auto ? this.#idPrefix + this.#automaticIds++ : options?.id;
    if (typeof id !== 'string' || id === '' || id.length > MAX_NAME_CHARACTERS)
      throw invalidArgument('id', `must be a string of 1 to ${MAX_NAME_CHARACTERS} characters`);
    let inDoubtAfter: number | undefined;
    const attempt = async (leftMs: number): Promise<IdentifiedAnswer> => {
      const mode = this.#deps.mode();
      const after = inDoubtAfter ?? Math.max(this.#answeredIndex, knownIndex(mode));
      const header: CommandHeader = { id, after, name, auto, time: name === undefined ? undefined : Date.now() };
      const entry = encodeIdentified(header, command);
      const timeoutMs = Math.min(leftMs, this.#defaultTimeoutMs);
      let here: Promise<IdentifiedAnswer | null> | null = null;
      if (guard !== undefined)
        here = this.#tryGuarded(guard, header, entry, timeoutMs, !auto || inDoubtAfter !== undefined);
      else if (mode?.kind === 'peer' && mode.isCurrent) here = mode.identified.tryHere(header, entry, timeoutMs);
      let answer: IdentifiedAnswer;
      try {
        const local = here && (await here);
        answer = local ?? ((await this.#toLeader({ kind: 'propose-once' }, entry, timeoutMs)) as IdentifiedAnswer);
      } catch (cause) {
        const error = toClusterError(cause);
        if (error.outcome === 'unknown') inDoubtAfter = after;
        // The attempt may have been dropped with its connection, or by a leader that failed.
        const isLost = (error.code === 'timeout' && timeoutMs < leftMs) || (error.code === 'failed' && here === null);
        throw isLost ? new ClusterError('unavailable', error.message, error) : error;
      }
      this.#answeredIndex = Math.max(this.#answeredIndex, answer.index);
      if (answer.kind === 'expired' && inDoubtAfter === undefined)
        throw new ClusterError('unavailable', 'this machine is far behind the leader');
      return answer;
    };
    const answer = await this.retry(options, true, attempt, IDENTIFIED_ATTEMPTS * this.#defaultTimeoutMs);
    if (answer.kind === 'result') return answer.value;
    throw noResultError(answer, name, inDoubtAfter === undefined ? 'not-applied' : 'unknown');
  }

  /** Never forwards. After the leadership has ended, an id that `mayBeKnown` still gets the answer that it has had. */
  async #tryGuarded(
    guard: LeaderGuard,
    header: CommandHeader,
    entry: Uint8Array,
    timeoutMs: number,
    mayBeKnown: boolean,
  ): Promise<IdentifiedAnswer> {
    if (!guard.stands()) {
      const mode = this.#deps.mode();
      const known = mayBeKnown && mode?.kind === 'peer' ? await mode.identified.lookUp(header, timeoutMs) : null;
      if (known === null) throw leadershipEnded(guard);
      return known;
    }
    const { identified, member } = this.#leaderOf(guard);
    const confirm = async (): Promise<void> => {
      await member.node.readBarrier({ timeoutMs });
      if (!guard.stands()) throw new ClusterError('unavailable', 'the leader is changing');
      this.#leaderOf(guard).readableByThisCode();
    };
    return identified.asLeader(entry, timeoutMs, confirm, guard.term) as Promise<IdentifiedAnswer>;
  }

  /** Throws unless the leadership stands, and this member accepts commands. */
  #leaderOf(guard: LeaderGuard): ReplicaMember<State> {
    const mode = this.#deps.mode();
    if (mode?.kind !== 'peer' || !guard.stands()) throw leadershipEnded(guard);
    if (!mode.isCurrent) throw this.#unavailable();
    return mode;
  }

  #toLeader(request: ReplicaRequest, entry: Uint8Array | undefined, timeoutMs: number): Promise<unknown> {
    const mode = this.#deps.mode();
    if (mode?.kind === 'peer' && mode.member.node.isLeader) return mode.answer(request, entry, timeoutMs);
    // Only a registration shows that the leader belongs to this standby's cluster, and not to a copy of it.
    const cluster =
      mode?.kind === 'peer'
        ? memberReport(mode.member)
        : mode?.kind === 'standby' && mode.loop.registered
          ? mode.loop.cluster
          : null;
    const url = cluster?.members.find(({ id }) => id === cluster.leaderId)?.peerUrls[0];
    if (cluster === null || url === undefined) throw this.#unavailable();
    if (this.#channel?.url !== url || this.#channel.isClosed) {
      void this.disconnect();
      this.#channel = new CallChannel(url, this.#config.secrets, this.#config.dial);
    }
    return this.#channel.call({ clusterId: cluster.clusterId, request, timeoutMs }, entry);
  }

  #unavailable(): ClusterError {
    return new ClusterError('unavailable', this.#deps.waitsFor() ?? 'the leader is changing');
  }
}

function refuseCommand(command: Uint8Array): ClusterError | null {
  if (!(command instanceof Uint8Array)) return invalidArgument('command', 'must be a Uint8Array');
  if (command.length <= MAX_COMMAND_BYTES) return null;
  return new ClusterError('too-large', `the command has ${command.length} bytes, and may have ${MAX_COMMAND_BYTES}`);
}

/** An index that the log has reached. */
function knownIndex(mode: ReturnType<CallsDeps<ReplicaState>['mode']>): number {
  if (mode?.kind === 'peer') return mode.member.node.appliedIndex;
  return mode?.kind === 'standby' ? (mode.loop.cluster?.appliedIndex ?? 0) : 0;
}

function noResultError(
  answer: IdentifiedAnswer,
  name: string | undefined,
  outcome: ClusterError['outcome'],
): ClusterError {
  if (answer.kind === 'not-deployed')
    return new ClusterError(
      'refused',
      `the command ${name} needs all members upgraded: ${answer.memberName} does not have it`,
      { outcome, reason: 'not-deployed' },
    );
  if (answer.kind === 'other-command')
    return invalidArgument('id', `it was used for the command ${answer.name}; give ${name} an id of its own`);
  return answer.kind === 'expired'
    ? new ClusterError('timeout', 'the command is not retried, since its id may have been forgotten meanwhile', {
        outcome,
      })
    : new ClusterError('too-large', 'a command with this id was applied, but its result is no longer kept', {
        outcome: 'unknown',
      });
}

function standbyError({ members }: ClusterReport): ClusterError {
  const voters = members.flatMap(({ isLearner, peerUrls }) => (isLearner ? [] : peerUrls)).sort();
  return new ClusterError('standby', `a standby has no state; read on a voter: ${voters.join(', ')}`, { voters });
}
