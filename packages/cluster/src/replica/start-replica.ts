/** Connects a replica's port, its machine and its calls. */

import { EventEmitter } from 'node:events';
import { definedSettings } from '@understudy/membership/internal';
import { linkSignals } from '@understudy/waiting';
import { toClusterError } from '../channel/to-cluster-error.js';
import { type Machine, runMachine } from '../machine/run-machine.js';
import type { StandbyMode } from '../machine/standby-mode.js';
import { ClusterError, invalidArgument } from '../runtime/errors.js';
import type { ReplicaState } from '../state/contracts.js';
import { unwrapResult } from '../state/typed/command-result.js';
import { isDefinition, type StateDefinition } from '../state/typed/define-state.js';
import { type Commands, DefinedState } from '../state/typed/defined-state.js';
import { copyValue } from '../state/values.js';
import { Backups } from './backups.js';
import { Calls } from './calls.js';
import { type LeaderGuard, LeaderScope } from './leader-scope.js';
import {
  checkedUrl,
  MAX_INTEGER,
  type ReplicaConfig,
  type ReplicaEnvironment,
  resolveOptions,
  type StartOptions,
  SYSTEM_ENVIRONMENT,
} from './options.js';
import { copyResult } from './query-result.js';
import type {
  CallOptions,
  DetailedStatus,
  Explanation,
  LeaderWork,
  Members,
  ProposeOptions,
  ReadOptions,
  ReadyOptions,
  ReplicaPolicy,
  RunningReplica,
  TypedReplica,
} from './replica.js';
import { replicaHost } from './replica-host.js';
import type { ReplicaDeps, ReplicaMember } from './replica-member.js';
import { ReplicaPort } from './replica-port.js';
import { leadWhile, type ReplicaEvents, watchValues } from './subscriptions.js';

const LEAVE_TIMEOUT_MS = 60_000;

const NO_MEMBER: Omit<DetailedStatus, 'waitsFor'> = {
  role: null,
  isLeader: false,
  logEnd: null,
  leader: null,
  term: 0,
  appliedIndex: 0,
  lag: 0,
  pendingProposals: 0,
  lastSaveMs: null,
  version: 0,
  clusterVersion: 0,
  difference: null,
};

type AnyDefinition = StateDefinition<object, Commands<object>>;

/**
 * Starts one machine of a cluster. Depending on its directory and its peers, it bootstraps, joins, stands by or restarts.
 * Resolves when the port and the directory are open, and does not wait for the cluster: see `ready`. If it rejects, with
 * ClusterError, nothing is left open.
 */
export function startReplica<Data extends object, Functions extends Commands<Data>>(
  options: Omit<StartOptions, 'state'> & { readonly state: StateDefinition<Data, Functions> },
): Promise<TypedReplica<Data, Functions>>;
/** The same for a state that takes its commands as bytes. */
export function startReplica<State extends ReplicaState>(options: StartOptions<State>): Promise<RunningReplica<State>>;
export function startReplica(options: StartOptions): Promise<unknown> {
  return startReplicaOn(SYSTEM_ENVIRONMENT, options);
}

export async function startReplicaOn<State extends ReplicaState>(
  environment: ReplicaEnvironment,
  options: StartOptions<State>,
): Promise<RunningReplica<State>> {
  const config = resolveOptions(options, environment);
  const port = new ReplicaPort(config);
  try {
    await port.listen();
    return await ReplicaHandle.start(port, { ...config, dial: port.encryption?.dial ?? config.dial });
  } catch (error) {
    port.close();
    throw toClusterError(error);
  }
}

class ReplicaHandle<State extends ReplicaState> implements RunningReplica<State> {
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
  readonly #backups: Backups;
  readonly #definition: AnyDefinition | null;
  readonly #events: ReplicaEvents = new EventEmitter();
  readonly #scope = new LeaderScope();
  readonly #stopping = new AbortController();
  #endError: ClusterError | null = null;

  static async start<State extends ReplicaState>(
    port: ReplicaPort,
    config: ReplicaConfig<State>,
  ): Promise<RunningReplica<State>> {
    const replica = new ReplicaHandle(port, config);
    await replica.#machine.started;
    return replica;
  }

  private constructor(port: ReplicaPort, config: ReplicaConfig<State>) {
    this.url = config.url;
    this.#config = config;
    this.#calls = new Calls(
      {
        mode: () => this.#machine.mode,
        waitsFor: () => this.status().waitsFor,
        endError: () => this.#endError,
        scope: this.#scope,
      },
      config,
    );
    const currentMember = (options: CallOptions) => this.#calls.read((_state, member) => member, options);
    this.#backups = new Backups({ currentMember, stopping: this.#stopping.signal }, config.dataDir);
    const deps: ReplicaDeps = { port, askLeader: (request, timeoutMs) => this.#calls.ask(request, { timeoutMs }) };
    this.#definition = isDefinition(config.state) ? config.state : null;
    this.#events.setMaxListeners(0).on('leader', () => void this.#calls.disconnect());
    this.#machine = runMachine(replicaHost(deps, config, this.#events));
    this.ended = this.#machine.ended.then((end) => {
      void this.#calls.disconnect();
      port.close();
      this.#endError =
        end.kind === 'failed' ? toClusterError(end.error) : new ClusterError('stopped', 'this replica has stopped');
      this.#stopping.abort();
      this.#scope.close();
      if (end.kind === 'failed') throw this.#endError;
    });
  }

  status(): DetailedStatus {
    const { mode } = this.#machine;
    if (mode?.kind === 'peer') return mode.status();
    if (mode?.kind !== 'standby')
      return {
        ...NO_MEMBER,
        waitsFor: mode?.waitsFor ?? this.#endError?.message ?? 'this machine is changing its role',
      };
    const { cluster, registered } = mode.loop;
    const leader = cluster?.members.find(({ id }) => registered && id === cluster.leaderId)?.peerUrls[0] ?? null;
    return { ...NO_MEMBER, role: 'standby', leader, waitsFor: whyStandbyWaits(mode, this.#config) };
  }

  ready(options?: ReadyOptions): Promise<void> {
    let waitsFor: string | null = null;
    return this.#calls.retry({ ...options, timeoutMs: options?.timeoutMs ?? MAX_INTEGER }, true, async (leftMs) => {
      waitsFor = this.status().waitsFor ?? (options?.forRollout ? await this.#whyRolloutWaits(leftMs, waitsFor) : null);
      if (waitsFor !== null) throw new ClusterError('unavailable', waitsFor);
    });
  }

  /** Takes the arguments of `RunningReplica` or of `TypedReplica`, as the state requires. */
  propose(command: Uint8Array | string, second?: unknown, third?: ProposeOptions): Promise<ReturnType<State['apply']>> {
    const result =
      this.#definition === null
        ? this.#calls.propose(command as Uint8Array, second as ProposeOptions | undefined)
        : this.#proposeNamed(this.#definition, command as string, second, third);
    return result as Promise<ReturnType<State['apply']>>;
  }

  async read<Value>(query: (state: State) => Value, options?: ReadOptions): Promise<Value> {
    checkFunction('query', query);
    return this.#read(this.#definition === null ? query : (state) => copyResult(query(state)) as Value, options);
  }

  async *watch<Value>(
    query: (state: State) => Value,
    options?: Pick<CallOptions, 'signal'>,
  ): AsyncGenerator<Value, void> {
    checkFunction('query', query);
    const { signal, abort, unlink } = linkSignals(this.#stopping.signal, options?.signal);
    const read = (local: boolean) =>
      this.#read((state) => copyValue(query(state)), { local, signal, timeoutMs: MAX_INTEGER });
    try {
      yield* watchValues(this.#events, read, signal);
      if (this.#endError !== null && this.#endError.code !== 'stopped') throw this.#endError;
    } finally {
      abort();
      unlink();
    }
  }

  async whileLeader(work: LeaderWork<this['propose']>, options?: Pick<CallOptions, 'signal'>): Promise<void> {
    checkFunction('work', work);
    const { signal, unlink } = linkSignals(this.#stopping.signal, options?.signal);
    const member = () => (this.#machine.mode?.kind === 'peer' ? this.#machine.mode : null);
    const scope = this.#scope;
    const run = (guard: LeaderGuard, signal: AbortSignal): unknown => {
      const propose: ReplicaHandle<State>['propose'] = (...all) => scope.inside(guard, () => this.propose(...all));
      return work({ signal, term: guard.term, propose });
    };
    await scope.outside(() => leadWhile({ events: this.#events, scope, member }, run, signal)).finally(unlink);
  }

  backup(file: string, options?: CallOptions): Promise<void> {
    return this.#backups.make(file, options);
  }

  explain(options?: CallOptions): Promise<Explanation> {
    return this.#calls.ask({ kind: 'explain' }, options);
  }

  async setPolicy(settings: ReplicaPolicy, options?: CallOptions): Promise<void> {
    await this.#calls.ask({ kind: 'set-policy', settings: definedSettings({ ...settings }) }, options);
  }

  async leave(options?: CallOptions): Promise<void> {
    try {
      const timeoutMs = options?.timeoutMs ?? LEAVE_TIMEOUT_MS;
      await this.#calls.retry({ ...options, timeoutMs }, false, () => this.#leave(timeoutMs, options?.signal));
    } catch (error) {
      if (options?.signal?.aborted) await this.#cancelLeave();
      // The machine may have left before this call.
      if (this.#endError === null || (await this.#machine.ended).kind !== 'left') throw error;
    }
    await this.stop();
  }

  async stop(): Promise<void> {
    this.#endError ??= new ClusterError('stopped', 'this replica is stopping');
    this.#stopping.abort();
    this.#machine.stop();
    await this.#machine.ended;
    await this.#backups.idle;
    await this.#calls.disconnect();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }

  #read<Value>(query: (state: State) => Value, options: ReadOptions | undefined): Promise<Value> {
    return this.#calls.read(
      (state) => query(this.#definition && state instanceof DefinedState ? state.data : state),
      options,
    );
  }

  /** The leader is asked last, so that its answer includes the verdict of the comparison. */
  async #whyRolloutWaits(leftMs: number, lastReason: string | null): Promise<string | null> {
    const { mode } = this.#machine;
    const comparing = mode?.kind === 'peer' ? mode.requestComparison() : null;
    return (await this.#calls.whyNoVoterMayStop(leftMs, lastReason)) ?? comparing;
  }

  async #proposeNamed(
    { encode }: AnyDefinition,
    name: string,
    input: unknown,
    options?: ProposeOptions,
  ): Promise<unknown> {
    return unwrapResult(await this.#calls.propose(encode(name, input as never), options, name));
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

  /** Never rejects: a request that cannot be withdrawn expires at its timeout. */
  async #cancelLeave(): Promise<void> {
    const { mode } = this.#machine;
    if (mode?.kind !== 'peer') return;
    await this.#calls.ask({ kind: 'cancel-leave', id: mode.memberId }, undefined).catch(() => undefined);
  }

  async #change(kind: 'add-learner' | 'promote' | 'remove', url: string, options?: CallOptions): Promise<void> {
    await this.#calls.ask({ kind, url: checkedUrl('url', url) }, options);
  }
}

function checkFunction(name: string, value: unknown): void {
  if (typeof value !== 'function') throw invalidArgument(name, 'must be a function');
}

function whyStandbyWaits({ loop }: StandbyMode, { url, peers }: ReplicaConfig): string | null {
  if (loop.registered) return loop.spareLearners ? 'this standby is not a learner yet; explain() says why' : null;
  const reason = loop.waitsFor ?? 'this standby is not registered with a leader';
  return loop.cluster !== null || peers.includes(url)
    ? reason
    : `${reason}. This machine bootstraps no cluster, since its url is not in peers`;
}
