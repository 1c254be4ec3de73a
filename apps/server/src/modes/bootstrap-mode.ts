/**
 * The process while `decide` says to wait: it probes the other machines until there is another decision. It has no log
 * and is not ready. Its peer port answers 404, and says that it never had a cluster.
 */
import assert from 'node:assert';
import { setTimeout } from 'node:timers/promises';
import { lockStandby, newStandbyInfo, readStandbyInfo, writeStandbyInfo } from '@understudy/data-dir';
import type { ClientPort } from '@understudy/rpc-server';
import { decide } from '../bootstrap/decide.js';
import { withNonce } from '../bootstrap/decide-start.js';
import type { DiskState, StartPlan } from '../bootstrap/decision.js';
import { createProbe } from '../bootstrap/probe.js';
import { otherUrls } from '../bootstrap/sources/flags.js';
import type { Config } from '../config/config.js';
import type { Environment } from '../environment.js';
import type { StatefulSet } from '../kubernetes/stateful-set.js';
import type { PeerPort } from '../peers/peer-port.js';
import type { Logger } from '../telemetry/logger.js';
import type { ModeEnd } from './mode.js';

/** Machines that are started together need about this long. A reason that lasts longer is logged, once. */
const PATIENCE_MS = 2000;
/** The pause between two probes. That of a pod is longer, since it may also ask Kubernetes' API. */
const INTERVAL_MS = 200;
const POD_INTERVAL_MS = 1000;

export interface BootstrapModeDeps {
  readonly environment: Environment;
  readonly logger: Logger;
  readonly peerPort: PeerPort;
  readonly clientPort: ClientPort;
  /** Null unless this is a pod. */
  readonly statefulSet: StatefulSet | null;
}

/** Throws if the disk cannot be used. */
export async function openBootstrapMode(deps: BootstrapModeDeps, config: Config): Promise<BootstrapMode> {
  const { disk } = deps.environment;
  const unlock = await lockStandby(config.dataDir, disk);
  try {
    // The registration is durable before it is announced: after a crash, this machine must find the member that was made for it.
    const info = (await readStandbyInfo(config.dataDir, disk)) ?? newStandbyInfo(null);
    await writeStandbyInfo(config.dataDir, info, disk);
    return new BootstrapMode(deps, config, info.registration, unlock);
  } catch (error) {
    await unlock();
    throw error;
  }
}

export class BootstrapMode {
  readonly kind = 'bootstrap';
  readonly memberId = 0;
  /** Never resolves: the next mode joins the cluster. */
  readonly joined = new Promise<void>(() => undefined);
  readonly ended: Promise<ModeEnd>;
  readonly #deps: BootstrapModeDeps;
  readonly #config: Config;
  readonly #registration: string;
  readonly #abort = new AbortController();
  /** The latest `Wait.view`, which the peer port tells the other machines. */
  #view: string | undefined;

  constructor(deps: BootstrapModeDeps, config: Config, registration: string, unlock: () => Promise<void>) {
    this.#deps = deps;
    this.#config = config;
    this.#registration = registration;
    deps.peerPort.standBy(() => ({ kind: 'none', registration, view: this.#view }));
    deps.logger.info({ machines: otherUrls(config) }, 'asking the other machines whether there is a cluster');
    this.ended = this.#run()
      .catch((error: unknown): ModeEnd => ({ kind: 'failed', error }))
      // If this fails, the lock is released when the process exits.
      .finally(() => unlock().catch(() => undefined));
  }

  stop(): void {
    this.#abort.abort();
  }

  async #run(): Promise<ModeEnd> {
    const { environment, peerPort, clientPort } = this.#deps;
    const plan = await this.#wait().finally(() => {
      peerPort.release();
      clientPort.release();
    });
    if (plan === null) return { kind: 'stopped' };
    if (plan.kind !== 'standby') return { kind: 'activated', plan };
    const info = { registration: this.#registration, cluster: plan.cluster };
    await writeStandbyInfo(this.#config.dataDir, info, environment.disk);
    return { kind: 'exists' };
  }

  /** Null if the mode is stopped. */
  async #wait(): Promise<StartPlan | null> {
    const { signal } = this.#abort;
    const { peerPort, statefulSet } = this.#deps;
    const standby = { registration: this.#registration, cluster: null };
    const disk: DiskState = { hasLog: false, standby, isUnused: true };
    const options = withNonce(this.#config);
    const probe = createProbe({ dial: peerPort.dial, statefulSet }, disk, options);
    const intervalMs = statefulSet === null ? INTERVAL_MS : POD_INTERVAL_MS;
    let wait = { topic: '', sinceMs: 0 };
    const logged = new Set<string>();
    while (true) {
      const answers = await unlessAborted(probe(), signal);
      if (answers === null) return null;
      const decision = decide(disk, answers, options);
      if (decision.kind === 'refuse') throw decision.error;
      assert(decision.kind !== 'ask' && decision.kind !== 'reopen', `a waiting machine cannot ${decision.kind}`);
      if (decision.kind !== 'wait') return decision;
      const { reason, topic, view } = decision;
      this.#view = view ?? this.#view;
      this.#deps.clientPort.explainWait(`waiting: ${reason}`);
      if (topic !== wait.topic) wait = { topic, sinceMs: performance.now() };
      if (performance.now() - wait.sinceMs >= PATIENCE_MS && !logged.has(topic)) {
        logged.add(topic);
        this.#deps.logger.warn(`waiting: ${reason}`);
      }
      await setTimeout(intervalMs, undefined, { signal }).catch(() => undefined);
      if (signal.aborted) return null;
    }
  }
}

/** A stop does not wait for name servers or machines that are unreachable. */
function unlessAborted<Result>(result: Promise<Result>, signal: AbortSignal): Promise<Result | null> {
  return new Promise((resolve, reject) => {
    const aborted = (): void => resolve(null);
    signal.addEventListener('abort', aborted);
    result.then(resolve, reject).finally(() => signal.removeEventListener('abort', aborted));
  });
}
