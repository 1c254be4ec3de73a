/** Connects a replica's port, its machine and its calls. */

import type { PolicySettings } from '@understudy/membership';
import { definedSettings } from '@understudy/membership/internal';
import { toClusterError } from '../channel/to-cluster-error.js';
import { type Machine, runMachine } from '../machine/run-machine.js';
import type { StandbyMode } from '../machine/standby-mode.js';
import { ClusterError } from '../runtime/errors.js';
import type { ReplicaState } from '../state/contracts.js';
import { Calls } from './calls.js';
import {
  checkedUrl,
  MAX_INTEGER,
  type ReplicaConfig,
  type ReplicaEnvironment,
  type ReplicaOptions,
  resolveOptions,
  SYSTEM_ENVIRONMENT,
} from './options.js';
import type { CallOptions, Explanation, Members, Replica, ReplicaStatus } from './replica.js';
import { replicaHost } from './replica-host.js';
import type { ReplicaDeps, ReplicaMember } from './replica-member.js';
import { ReplicaPort } from './replica-port.js';

const LEAVE_TIMEOUT_MS = 60_000;

/**
 * Starts one machine of a cluster. Depending on its directory and its peers, it bootstraps, joins, stands by or restarts.
 * Resolves when the port and the directory are open, and does not wait for the cluster: see `ready`. If it rejects, with
 * ClusterError, nothing is left open.
 */
export function startReplica<State extends ReplicaState>(options: ReplicaOptions<State>): Promise<Replica<State>> {
  return startReplicaOn(SYSTEM_ENVIRONMENT, options);
}

export async function startReplicaOn<State extends ReplicaState>(
  environment: ReplicaEnvironment,
  options: ReplicaOptions<State>,
): Promise<Replica<State>> {
  const config = resolveOptions(options, environment);
  const port = new ReplicaPort(config);
  try {
    await port.listen();
    return await RunningReplica.start(port, config);
  } catch (error) {
    port.close();
    throw toClusterError(error);
  }
}

class RunningReplica<State extends ReplicaState> implements Replica<State> {
  readonly url: string;
  readonly ended: Promise<void>;
  readonly members: Members = {
    list: (options) => this.#calls.ask({ kind: 'list' }, options),
    addLearner: (url, options) => this.#change('add-learner', url, options),
    promote: (url, options) => this.#change('promote', url, options),
    remove: (url, options) => this.#change('remove', url, options),
  };
  readonly #config: ReplicaConfig;
  readonly #machine: Machine<ReplicaMember<State>>;
  readonly #calls: Calls<State>;
  #endError: ClusterError | null = null;

  static async start<State extends ReplicaState>(
    port: ReplicaPort,
    config: ReplicaConfig<State>,
  ): Promise<Replica<State>> {
    const replica = new RunningReplica(port, config);
    await replica.#machine.started;
    return replica;
  }

  private constructor(port: ReplicaPort, config: ReplicaConfig<State>) {
    this.url = config.url;
    this.#config = config;
    this.#calls = new Calls(
      { mode: () => this.#machine.mode, waitsFor: () => this.status().waitsFor, endError: () => this.#endError },
      config,
    );
    const deps: ReplicaDeps = { port, askLeader: (request, timeoutMs) => this.#calls.ask(request, { timeoutMs }) };
    this.#machine = runMachine(replicaHost(deps, config, () => void this.#calls.disconnect()));
    this.ended = this.#machine.ended.then((end) => {
      void this.#calls.disconnect();
      port.close();
      this.#endError =
        end.kind === 'failed' ? toClusterError(end.error) : new ClusterError('stopped', 'this replica has stopped');
      if (end.kind === 'failed') throw this.#endError;
    });
  }

  status(): ReplicaStatus {
    const { mode } = this.#machine;
    if (mode?.kind === 'peer') return mode.status();
    if (mode?.kind === 'standby')
      return { role: 'standby', isLeader: false, waitsFor: whyUnregistered(mode, this.#config), logEnd: null };
    const waitsFor = mode?.waitsFor ?? this.#endError?.message ?? 'this machine is changing its role';
    return { role: null, isLeader: false, waitsFor, logEnd: null };
  }

  ready(options?: CallOptions): Promise<void> {
    return this.#calls.retry({ ...options, timeoutMs: options?.timeoutMs ?? MAX_INTEGER }, true, async () => {
      const { waitsFor } = this.status();
      if (waitsFor !== null) throw new ClusterError('unavailable', waitsFor);
    });
  }

  propose(command: Uint8Array, options?: CallOptions): Promise<ReturnType<State['apply']>> {
    return this.#calls.propose(command, options) as Promise<ReturnType<State['apply']>>;
  }

  read<Value>(query: (state: State) => Value, options?: CallOptions): Promise<Value> {
    return this.#calls.read(query, options);
  }

  explain(options?: CallOptions): Promise<Explanation> {
    return this.#calls.ask({ kind: 'explain' }, options);
  }

  async setPolicy(settings: PolicySettings, options?: CallOptions): Promise<void> {
    await this.#calls.ask({ kind: 'set-policy', settings: definedSettings({ ...settings }) }, options);
  }

  async leave(options?: CallOptions): Promise<void> {
    try {
      const timeoutMs = options?.timeoutMs ?? LEAVE_TIMEOUT_MS;
      await this.#calls.retry({ ...options, timeoutMs }, false, () => this.#leave(timeoutMs, options?.signal));
    } catch (error) {
      // The machine may have left before this call.
      if (this.#endError === null || (await this.#machine.ended).kind !== 'left') throw error;
    }
    await this.stop();
  }

  async stop(): Promise<void> {
    this.#endError ??= new ClusterError('stopped', 'this replica is stopping');
    this.#machine.stop();
    await this.#machine.ended;
    await this.#calls.disconnect();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }

  /** Resolves if the machine is not a member, and may stop. */
  async #leave(timeoutMs: number, signal: AbortSignal | undefined): Promise<void> {
    const result = await this.#machine.leave({ timeoutMs, whyGiveUp: () => (signal?.aborted ? 'aborted' : null) });
    if (result.kind === 'left') return;
    if (result.kind === 'leave-refused' || result.kind === 'last-voter')
      throw new ClusterError('refused', result.reason);
    const details = { outcome: 'unknown' } as const;
    if (result.kind === 'ended')
      throw new ClusterError(
        this.#endError?.code ?? 'stopped',
        'this replica has ended before it could leave',
        details,
      );
    throw new ClusterError('unavailable', `this machine has not left: ${result.reason}`, details);
  }

  async #change(kind: 'add-learner' | 'promote' | 'remove', url: string, options?: CallOptions): Promise<void> {
    await this.#calls.ask({ kind, url: checkedUrl('url', url) }, options);
  }
}

function whyUnregistered({ loop }: StandbyMode, { url, peers }: ReplicaConfig): string | null {
  if (loop.registered) return null;
  const reason = loop.waitsFor ?? 'this standby is not registered with a leader';
  return loop.cluster !== null || peers.includes(url)
    ? reason
    : `${reason}. This machine bootstraps no cluster, since its url is not in peers`;
}
