/** Takes a user's call to where it is answered, in whatever role the machine has. */

import { CallChannel } from '../channel/call-channel.js';
import type { Machine } from '../machine/run-machine.js';
import { memberReport } from '../member/start-member.js';
import type { ClusterReport } from '../records/member-view.js';
import { ClusterError, invalidArgument } from '../runtime/errors.js';
import { encodeEntry, USER_COMMAND } from '../state/cluster-state-machine.js';
import type { ReplicaState } from '../state/contracts.js';
import type { LeaderRequest } from './leader-requests.js';
import type { ReplicaConfig } from './options.js';
import type { CallOptions } from './replica.js';
import { MAX_COMMAND_BYTES, type ReplicaMember, type ReplicaRequest } from './replica-member.js';
import { type RetriedCall, runCall } from './retried-call.js';

/** These may be sent again even if their outcome is unknown. */
const IDEMPOTENT: readonly ReplicaRequest['kind'][] = ['list', 'explain', 'promote', 'leave'];

export interface CallsDeps<State extends ReplicaState> extends Pick<RetriedCall<unknown>, 'endError'> {
  readonly mode: () => Machine<ReplicaMember<State>>['mode'];
  readonly waitsFor: () => string | null;
}

export class Calls<State extends ReplicaState> {
  readonly #deps: CallsDeps<State>;
  readonly #config: ReplicaConfig;
  readonly #defaultTimeoutMs: number;
  #channel: CallChannel<ReplicaRequest> | null = null;
  /** Resolves when all former channels are closed. */
  #disconnected = Promise.resolve();

  constructor(deps: CallsDeps<State>, config: ReplicaConfig) {
    this.#deps = deps;
    this.#config = config;
    this.#defaultTimeoutMs = 5000 + 2 * config.electionTimeoutMs;
  }

  propose(command: Uint8Array, options?: CallOptions): Promise<unknown> {
    const refusal = refuseCommand(command);
    if (refusal !== null) return Promise.reject(refusal);
    const entry = encodeEntry(USER_COMMAND, command);
    return this.retry(options, false, (timeoutMs) => {
      const mode = this.#deps.mode();
      if (mode?.kind === 'peer' && mode.isCurrent) return mode.member.node.propose(entry, { timeoutMs });
      return this.#toLeader({ kind: 'propose' }, entry, timeoutMs);
    });
  }

  async read<Value>(query: (state: State) => Value, options?: CallOptions): Promise<Value> {
    if (typeof query !== 'function') throw invalidArgument('query', 'must be a function');
    const outcome = await this.retry(options, true, async (timeoutMs) => {
      const mode = this.#deps.mode();
      if (mode?.kind === 'standby' && mode.loop.cluster?.members.length) throw standbyError(mode.loop.cluster);
      if (mode?.kind !== 'peer' || !mode.isServing) throw this.#unavailable();
      await mode.member.node.readBarrier({ timeoutMs });
      const { readable } = mode.member.state;
      if (readable === null) throw new ClusterError('unavailable', 'the state is being replaced');
      // The query's own error must be neither converted nor retried.
      try {
        return { value: query(readable) };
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

  retry<Value>(
    options: CallOptions | undefined,
    isIdempotent: boolean,
    attempt: RetriedCall<Value>['attempt'],
  ): Promise<Value> {
    const timeoutMs = options?.timeoutMs ?? this.#defaultTimeoutMs;
    return runCall({ timeoutMs, signal: options?.signal, isIdempotent, attempt, endError: this.#deps.endError });
  }

  /** For a change of leader, and for the end. Calls that were sent get an election timeout to be answered. */
  disconnect(): Promise<void> {
    const retired = this.#channel?.retire(this.#config.electionTimeoutMs);
    this.#channel = null;
    this.#disconnected = this.#disconnected.then(() => retired);
    return this.#disconnected;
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
      this.#channel = new CallChannel(url, this.#config.secret, this.#config.dial);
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

function standbyError({ members }: ClusterReport): ClusterError {
  const voters = members.flatMap(({ isLearner, peerUrls }) => (isLearner ? [] : peerUrls)).sort();
  return new ClusterError('standby', `a standby has no state; read on a voter: ${voters.join(', ')}`, { voters });
}
