/**
 * The process as a founder that waits for the other machines: see `founding-plan.ts`. It has no log and is not ready.
 * Its peer port answers 404, and says that it never had a cluster.
 */
import { setTimeout } from 'node:timers/promises';
import { lockStandby, newStandbyInfo, readStandbyInfo, writeStandbyInfo } from '@understudy/data-dir';
import type { ClientPort } from '@understudy/rpc-server';
import type { Config } from '../config/config.js';
import type { Environment } from '../environment.js';
import type { PeerPort } from '../peers/peer-port.js';
import type { StatefulSet } from '../peers/stateful-set.js';
import { type FoundingRule, listedFounding } from '../start/founding-plan.js';
import { OpenFounding, openFoundingDeps } from '../start/open-founding.js';
import { podFounding } from '../start/pod-founding.js';
import { otherUrls, type StartPlan } from '../start/start-plan.js';
import type { Logger } from '../telemetry/logger.js';
import type { ModeEnd } from './mode.js';

/** Machines that are started together need about this long. A reason that lasts longer is logged, once. */
const PATIENCE_MS = 2000;

export interface FoundingModeDeps {
  readonly environment: Environment;
  readonly logger: Logger;
  readonly peerPort: PeerPort;
  readonly clientPort: ClientPort;
  /** Null unless this is a pod. */
  readonly statefulSet: StatefulSet | null;
}

/** Throws if the disk cannot be used. */
export async function openFoundingMode(deps: FoundingModeDeps, config: Config): Promise<FoundingMode> {
  const { disk } = deps.environment;
  const unlock = await lockStandby(config.dataDir, disk);
  try {
    // Durable before anybody hears of it: after a crash, this machine must find the member that was made for it.
    const info = (await readStandbyInfo(config.dataDir, disk)) ?? newStandbyInfo(null);
    await writeStandbyInfo(config.dataDir, info, disk);
    return new FoundingMode(deps, config, info.registration, unlock);
  } catch (error) {
    await unlock();
    throw error;
  }
}

function ruleOf({ peerPort, statefulSet }: FoundingModeDeps, config: Config): FoundingRule {
  const { dial } = peerPort;
  if (config.statefulSet && statefulSet) return podFounding(config, config.statefulSet, statefulSet, dial);
  if (config.bootstrap) return new OpenFounding(openFoundingDeps(dial), config, config.bootstrap);
  return listedFounding(config, dial);
}

export class FoundingMode {
  readonly kind = 'founding';
  readonly memberId = 0;
  /** Never resolves: the next mode joins the cluster. */
  readonly joined = new Promise<void>(() => undefined);
  readonly ended: Promise<ModeEnd>;
  readonly #deps: FoundingModeDeps;
  readonly #config: Config;
  readonly #registration: string;
  readonly #rule: FoundingRule;
  readonly #abort = new AbortController();

  constructor(deps: FoundingModeDeps, config: Config, registration: string, unlock: () => Promise<void>) {
    this.#deps = deps;
    this.#config = config;
    this.#registration = registration;
    this.#rule = ruleOf(deps, config);
    deps.peerPort.standBy(() => ({ kind: 'none', registration, view: this.#rule.view }));
    deps.logger.info({ machines: otherUrls(config) }, 'asking the other machines whether there is a cluster');
    this.ended = this.#run()
      .catch((error: unknown): ModeEnd => ({ kind: 'failed', error }))
      // A lock that cannot be released ends with the process.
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
    let wait = { topic: '', sinceMs: 0 };
    const logged = new Set<string>();
    while (true) {
      const plan = await unlessAborted(this.#rule.plan(this.#registration), signal);
      if (plan === null) return null;
      if (plan.kind !== 'wait') return plan;
      this.#deps.clientPort.explainWait(`waiting: ${plan.reason}`);
      if (plan.topic !== wait.topic) wait = { topic: plan.topic, sinceMs: performance.now() };
      if (performance.now() - wait.sinceMs >= PATIENCE_MS && !logged.has(plan.topic)) {
        logged.add(plan.topic);
        this.#deps.logger.warn(`waiting: ${plan.reason}`);
      }
      await setTimeout(this.#rule.intervalMs, undefined, { signal }).catch(() => undefined);
      if (signal.aborted) return null;
    }
  }
}

/** A stop does not wait for name servers or machines that are silent. */
function unlessAborted<Result>(result: Promise<Result>, signal: AbortSignal): Promise<Result | null> {
  return new Promise((resolve, reject) => {
    const aborted = (): void => resolve(null);
    signal.addEventListener('abort', aborted);
    result.then(resolve, reject).finally(() => signal.removeEventListener('abort', aborted));
  });
}
