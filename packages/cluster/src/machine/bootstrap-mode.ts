/**
 * The process while the bootstrap decision is to wait: it probes the other machines until there is another decision. It
 * has no log and is not ready. Its peer port answers 404, and says that it never had a cluster.
 */

import assert from 'node:assert';
import { setTimeout } from 'node:timers/promises';
import { unlessAborted } from '@understudy/waiting';
import type { StartPlan, Wait } from '../bootstrap/decision.js';
import { newStandbyInfo, readStandbyInfo, writeStandbyInfo } from '../directory/standby-info.js';
import { lockStandby } from '../directory/standby-lock.js';
import type { LocalMachine } from '../member/local-machine.js';
import type { MachineHost } from './host.js';
import type { ModeEnd } from './mode.js';

/** Machines that are started together need about this long. A reason that lasts longer is logged, once. */
const PATIENCE_MS = 2000;
/** An operator who starts them by hand needs longer. After this, the reason is repeated as a warning. */
const WARNING_MS = 60_000;

type Decider = Pick<MachineHost<never>, 'newDecider' | 'probeIntervalMs' | 'onWait'>;

/** Throws if the disk cannot be used. */
export async function waitToBootstrap(machine: LocalMachine, host: Decider, wait: Wait): Promise<BootstrapMode> {
  const { disk, options } = machine;
  const unlock = await lockStandby(options.dataDir, disk);
  try {
    // The registration is durable before it is announced: after a crash, this machine must find the member that was made for it.
    const info = (await readStandbyInfo(options.dataDir, disk)) ?? newStandbyInfo(null);
    await writeStandbyInfo(options.dataDir, info, disk);
    return new BootstrapMode(machine, host, wait, info.registration, unlock);
  } catch (error) {
    await unlock();
    throw error;
  }
}

export class BootstrapMode {
  readonly kind = 'bootstrap';
  readonly memberId = 0;
  readonly ended: Promise<ModeEnd>;
  waitsFor = 'asking the peers whether there is a cluster';
  readonly #machine: LocalMachine;
  readonly #host: Decider;
  readonly #registration: string;
  readonly #abort = new AbortController();
  /** The latest `Wait.view`, which the peer port tells the other machines. */
  #view: string | undefined;

  constructor(machine: LocalMachine, host: Decider, { view }: Wait, registration: string, unlock: () => Promise<void>) {
    this.#machine = machine;
    this.#host = host;
    this.#registration = registration;
    this.#view = view;
    machine.endpoint.standBy(() => ({ kind: 'none', registration, view: this.#view }));
    machine.logger.info(
      { machines: machine.options.namedUrls },
      'asking the other machines whether there is a cluster',
    );
    this.ended = this.#run()
      .catch((error: unknown): ModeEnd => ({ kind: 'failed', error }))
      // If this fails, the lock is released when the process exits.
      .finally(() => unlock().catch(() => undefined));
  }

  stop(): void {
    this.#abort.abort();
  }

  async #run(): Promise<ModeEnd> {
    const { disk, release, options } = this.#machine;
    const plan = await this.#wait().finally(release);
    if (plan === null) return { kind: 'stopped' };
    if (plan.kind !== 'standby') return { kind: 'activated', plan };
    const info = { registration: this.#registration, cluster: plan.cluster };
    await writeStandbyInfo(options.dataDir, info, disk);
    return { kind: 'exists' };
  }

  /** Null if the mode is stopped. */
  async #wait(): Promise<StartPlan | null> {
    const { signal } = this.#abort;
    const standby = { registration: this.#registration, cluster: null };
    const decide = this.#host.newDecider({ hasLog: false, standby, isUnused: true }, true);
    let wait = { topic: '', sinceMs: 0 };
    const logged = new Set<string>();
    while (true) {
      // A stop does not wait for name servers or machines that are unreachable.
      const decision = await unlessAborted(decide(), signal, () => null);
      if (decision === null) return null;
      if (decision.kind === 'refuse') throw decision.error;
      assert(decision.kind !== 'ask' && decision.kind !== 'reopen', `a waiting machine cannot ${decision.kind}`);
      if (decision.kind !== 'wait') return decision;
      const { reason, topic, view, needsOperator = false } = decision;
      this.#view = view ?? this.#view;
      this.waitsFor = `waiting: ${reason}`;
      this.#host.onWait?.(this.waitsFor);
      if (topic !== wait.topic) wait = { topic, sinceMs: performance.now() };
      const waitedMs = performance.now() - wait.sinceMs;
      const level = needsOperator || waitedMs >= WARNING_MS ? 'warn' : 'info';
      if ((needsOperator || waitedMs >= PATIENCE_MS) && !logged.has(`${level} ${topic}`)) {
        logged.add(`${level} ${topic}`);
        this.#machine.logger[level]({ code: 'waiting-to-bootstrap' }, this.waitsFor);
      }
      await setTimeout(this.#host.probeIntervalMs, undefined, { signal }).catch(() => undefined);
      if (signal.aborted) return null;
    }
  }
}
