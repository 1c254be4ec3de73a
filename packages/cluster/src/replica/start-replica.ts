/** Connects a replica's port, its modes and its calls. */

import type { PolicySettings } from '@understudy/membership';
import { toClusterError } from '../channel/to-cluster-error.js';
import { SetAsideData } from '../identity/set-aside-data.js';
import { SurveyLoop } from '../identity/survey-loop.js';
import { definedSettings } from '../ladder/current-policy.js';
import { type BootstrapHost, waitToBootstrap } from '../modes/bootstrap-mode.js';
import { ModeLoop } from '../modes/mode-loop.js';
import { unregister } from '../modes/standby.js';
import { DEFAULT_ADVICE } from '../runtime/advice.js';
import { ClusterError } from '../runtime/errors.js';
import type { ReplicaState } from '../state/contracts.js';
import { Calls } from './calls.js';
import { newDecider } from './decide-start.js';
import type { ReplicaMachine, ReplicaMember } from './member-mode.js';
import { openReplicaMember } from './open-member.js';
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
import { ReplicaPort } from './replica-port.js';
import { openReplicaStandby, type ReplicaStandby } from './standby-mode.js';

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
  const replica = new RunningReplica(resolveOptions(options, environment));
  await replica.start();
  return replica;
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
  readonly #machine: ReplicaMachine<State>;
  readonly #loop: ModeLoop<ReplicaMember<State>, ReplicaStandby>;
  readonly #calls: Calls<State>;
  #bootstrapWaitsFor = 'asking the peers whether there is a cluster';
  #endError: ClusterError | null = null;

  constructor(config: ReplicaConfig<State>) {
    const machine = replicaMachine(config);
    this.url = config.url;
    this.#machine = machine;
    const bootstrap: BootstrapHost = {
      newDecider: (disk) => newDecider(config, disk),
      intervalMs: 2 * config.heartbeatIntervalMs,
      onWait: (reason) => {
        this.#bootstrapWaitsFor = reason;
      },
    };
    const onLeaderChange = (): void => void this.#calls.disconnect();
    this.#loop = new ModeLoop<ReplicaMember<State>, ReplicaStandby>(machine, {
      openMember: (context) => openReplicaMember(machine, context),
      openStandby: (cluster) => openReplicaStandby(machine, cluster, onLeaderChange),
      onBegin: (mode) => {
        if (mode.kind === 'peer') mode.member.node.on('leader-change', onLeaderChange);
      },
      openBootstrap: () => waitToBootstrap(machine, bootstrap),
    });
    this.#calls = new Calls(
      { mode: () => this.#loop.mode, waitsFor: () => this.status().waitsFor, endError: () => this.#endError },
      config,
    );
    this.ended = this.#loop.ended.then((end) => {
      this.#close();
      this.#endError =
        end.kind === 'failed' ? toClusterError(end.error) : new ClusterError('stopped', 'this replica has stopped');
      if (end.kind === 'failed') throw this.#endError;
    });
  }

  async start(): Promise<void> {
    try {
      await this.#machine.endpoint.listen();
      await this.#loop.start();
    } catch (error) {
      this.#close();
      throw toClusterError(error);
    }
  }

  status(): ReplicaStatus {
    const { mode } = this.#loop;
    if (mode !== null && mode.kind !== 'bootstrap') return mode.status();
    const waitsFor =
      mode === null ? (this.#endError?.message ?? 'this machine is changing its role') : this.#bootstrapWaitsFor;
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
      await this.#calls.retry({ ...options, timeoutMs: options?.timeoutMs ?? LEAVE_TIMEOUT_MS }, true, (leftMs) =>
        this.#askToLeave(leftMs),
      );
    } catch (error) {
      // A member's loop ends by itself, once another member has confirmed the removal.
      if (this.#endError === null || (await this.#loop.ended).kind !== 'left') throw error;
    }
    await this.stop();
  }

  async stop(): Promise<void> {
    this.#endError ??= new ClusterError('stopped', 'this replica is stopping');
    this.#loop.stop();
    await this.#loop.ended;
    await this.#calls.disconnect();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }

  /** Resolves if the machine is not a member, and may stop. */
  async #askToLeave(leftMs: number): Promise<void> {
    const { mode } = this.#loop;
    if (mode?.kind === 'bootstrap' || (mode?.kind === 'standby' && (await unregister(mode, leftMs)))) return;
    const waitsFor =
      mode?.kind === 'peer' && mode.isServing
        ? await this.#calls.ask<string | null>(
            { kind: 'leave', id: mode.memberId, withinMs: leftMs },
            { timeoutMs: leftMs },
          )
        : null;
    throw new ClusterError('unavailable', `this machine has not left: ${waitsFor ?? this.status().waitsFor}`, {
      outcome: 'unknown',
    });
  }

  async #change(kind: 'add-learner' | 'promote' | 'remove', url: string, options?: CallOptions): Promise<void> {
    await this.#calls.ask({ kind, url: checkedUrl('url', url) }, options);
  }

  #close(): void {
    void this.#calls.disconnect();
    this.#machine.surveys.stop();
    this.#machine.endpoint.close();
  }
}

function replicaMachine<State extends ReplicaState>(config: ReplicaConfig<State>): ReplicaMachine<State> {
  const { dataDir, url, peers, logger, disk, dial, electionTimeoutMs } = config;
  const namedUrls = peers.filter((peer) => peer !== url);
  return {
    config,
    logger,
    disk,
    endpoint: new ReplicaPort(config),
    dials: () => ({ peer: dial, client: dial }),
    setAside: new SetAsideData(dataDir, disk),
    surveys: new SurveyLoop((err) => logger.error({ err }, 'could not check the other machines')),
    options: {
      dataDir,
      electionTimeoutMs,
      namedUrls,
      restartUrls: namedUrls,
      peerUrls: [url],
      mayJoin: true,
      hasDynamicAddresses: false,
      advice: DEFAULT_ADVICE,
    },
  };
}
