/**
 * One pod from its creation to its deletion, as scheduler and kubelet would lead it: bound to a node, started, probed,
 * restarted with a back-off, and ended within its grace period.
 */
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, closeSync, openSync, readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { childrenOf } from '../../children.js';
import { type KubeObject, type Pod, pathOf } from '../kube-objects.js';
import type { PodDns } from '../network.js';
import { probe } from './probes.js';
import { Sandbox, type SandboxDeps } from './sandbox.js';

/** What a scenario decides for a pod. */
export interface Placement extends PodDns {
  readonly node: string;
  /** The container's output, and lines that begin with "#" for what happens to it. */
  readonly logFile: string;
  /** While it is true the pod does not start, as on a slow node. */
  isHeld(): boolean;
}

type Phase = 'Pending' | 'Running' | 'Succeeded' | 'Failed';

const RETRY_MS = 300;
const BACK_OFF_MS = [0, 10_000, 20_000, 40_000];

export class PodLife {
  readonly #deps: SandboxDeps;
  readonly placement: Placement;
  /** As the API has it. */
  pod: Pod;
  sandbox: Sandbox | null = null;
  /** How often the container has ended without being asked to, or was killed for its probes or its full grace period. */
  crashes = 0;
  /** Its program is past its startup: it has answered a readiness probe, or has exited. */
  hasStarted = false;
  #process: ChildProcess | null = null;
  /** The process that has been sent SIGTERM. */
  #stopping: ChildProcess | null = null;
  #phase: Phase = 'Pending';
  #isReady = false;
  #graceSeconds = Number.POSITIVE_INFINITY;
  #reports: Promise<unknown> = Promise.resolve();
  readonly #ending = new AbortController();

  constructor(deps: SandboxDeps, pod: Pod, placement: Placement) {
    this.#deps = deps;
    this.pod = pod;
    this.placement = placement;
  }

  /** Resolves when the pod is gone. */
  async live(): Promise<void> {
    const { signal } = this.#ending;
    await this.#retry(() => this.#bind(), signal);
    while (this.placement.isHeld() && !signal.aborted) await sleep(RETRY_MS);
    await this.#retry(async () => {
      this.sandbox = await Sandbox.make(this.#deps, await this.#call<Pod>('GET'), this.placement);
    }, signal);
    await this.#restartUntilDone();
    if (!signal.aborted) await once(signal, 'abort');
    await this.sandbox?.remove();
    await this.#reports;
    const options = { gracePeriodSeconds: 0, preconditions: { uid: this.pod.metadata.uid } };
    await this.#call('DELETE', '', options).catch(() => undefined);
  }

  /** The pod is being deleted. A second deletion can shorten the grace period. */
  end(graceSeconds: number): void {
    if (graceSeconds >= this.#graceSeconds) return;
    this.#graceSeconds = graceSeconds;
    this.#ending.abort();
    void this.#stop(graceSeconds);
  }

  /** Process 1 of the container; null unless it runs the program of the image. */
  get pid(): number | null {
    try {
      const [pid = 0] = childrenOf(this.#process?.pid ?? 0);
      return /^(sh|unshare|chroot|env)\n/.test(readFileSync(`/proc/${pid}/comm`, 'utf8')) ? null : pid;
    } catch {
      return null;
    }
  }

  /** Sends the signal to process 1 of the container, as soon as that runs the program of the image. */
  async signal(name: NodeJS.Signals): Promise<void> {
    for (const parent = this.#process; parent !== null && parent === this.#process; await sleep(20)) {
      const { pid } = this;
      if (pid === null) continue;
      try {
        this.#note(name);
        return void process.kill(pid, name);
      } catch {
        // It has just exited.
      }
    }
  }

  /** The scheduler leaves a pod alone while one of its claims is missing or is being deleted. */
  async #bind(): Promise<void> {
    const { metadata, spec } = this.pod;
    for (const { persistentVolumeClaim: claim } of spec.volumes ?? []) {
      if (claim === undefined) continue;
      const path = pathOf('persistentvolumeclaims', metadata.namespace, claim.claimName);
      const found = await this.#deps.api.call<KubeObject>('GET', path);
      if (found.metadata.deletionTimestamp !== undefined) throw new Error(`${claim.claimName} is being deleted`);
    }
    const { name, uid } = metadata;
    await this.#call('POST', '/binding', { metadata: { name, uid }, target: { name: this.placement.node } });
  }

  async #restartUntilDone(): Promise<void> {
    const { signal } = this.#ending;
    for (let restarts = 0; !signal.aborted; restarts++) {
      const code = await this.#runContainer(this.sandbox as Sandbox);
      if (signal.aborted || this.pod.spec.restartPolicy === 'Never') {
        return this.#report(code === 0 ? 'Succeeded' : 'Failed', false);
      }
      this.crashes += 1;
      this.#report('Running', false);
      await sleep(BACK_OFF_MS[restarts] ?? BACK_OFF_MS.at(-1), null, { signal }).catch(() => undefined);
    }
  }

  async #runContainer(sandbox: Sandbox): Promise<number | null> {
    const { containers, terminationGracePeriodSeconds } = this.pod.spec;
    this.#note(`start of ${containers[0].image} at ${sandbox.address}`);
    const log = openSync(this.placement.logFile, 'a');
    this.#process = sandbox.start(['ignore', log, log]);
    closeSync(log);
    this.#report('Running', false);
    const exited = new AbortController();
    const listener = {
      ready: (isReady: boolean, answer: string) => {
        this.hasStarted = true;
        this.#note(isReady ? 'ready' : `not ready: ${answer}`);
        if (isReady !== this.#isReady) this.#report('Running', isReady);
      },
      dead: (answer: string) => {
        this.#note(`not live: ${answer}`);
        void this.#stop(terminationGracePeriodSeconds);
      },
    };
    void probe(containers[0], sandbox.address, listener, exited.signal);
    const [code, signal] = await once(this.#process, 'exit');
    exited.abort();
    this.hasStarted = true;
    this.#process = null;
    this.#note(`exit with ${code ?? signal}`);
    return code;
  }

  async #stop(graceSeconds: number): Promise<void> {
    const running = this.#process;
    // A second SIGTERM would make the server exit at once.
    if (this.#stopping !== running) void this.signal('SIGTERM');
    this.#stopping = running;
    await sleep(graceSeconds * 1000);
    if (running === null || running !== this.#process) return;
    if (graceSeconds >= this.pod.spec.terminationGracePeriodSeconds) this.crashes += 1;
    await this.signal('SIGKILL');
  }

  #report(phase: Phase, ready: boolean): void {
    [this.#phase, this.#isReady] = [phase, ready];
    this.#reports = this.#reports.then(() => this.#retry(() => this.#sendStatus(), this.#ending.signal, true));
  }

  #sendStatus(): Promise<unknown> {
    const [{ name, image }] = this.pod.spec.containers;
    const [ip, ready, now] = [this.sandbox?.address, this.#isReady, new Date().toISOString()];
    const terminated = {
      exitCode: Number(this.#phase === 'Failed'),
      reason: this.#phase === 'Failed' ? 'Error' : 'Completed',
    };
    const state = this.#phase === 'Running' ? { running: {} } : { terminated };
    const conditions = ['ContainersReady', 'Ready'].map((type) => {
      return { type, status: ready ? 'True' : 'False', lastTransitionTime: now };
    });
    const containerStatuses = [{ name, image, imageID: '', ready, restartCount: this.crashes, state }];
    const status = { phase: this.#phase, podIP: ip, podIPs: [{ ip }], conditions, containerStatuses };
    return this.#call('PATCH', '/status', { metadata: { uid: this.pod.metadata.uid }, status });
  }

  /** Until it succeeds or `signal` is aborted. Each new cause of failure gets a line in the log. */
  async #retry(attempt: () => Promise<unknown>, signal: AbortSignal, atLeastOnce = false): Promise<void> {
    for (let cause = ''; !signal.aborted || (atLeastOnce && cause === ''); await sleep(RETRY_MS)) {
      try {
        return void (await attempt());
      } catch (error) {
        if (String(error) !== cause) this.#note(`waiting: ${error}`);
        cause = String(error);
      }
    }
  }

  #call<T>(method: 'GET' | 'POST' | 'PATCH' | 'DELETE', subresource = '', body?: object): Promise<T> {
    const { namespace, name } = this.pod.metadata;
    return this.#deps.api.call<T>(method, `${pathOf('pods', namespace, name)}${subresource}`, body);
  }

  #note(text: string): void {
    appendFileSync(this.placement.logFile, `# ${new Date().toISOString()} ${text.trim()}\n`);
  }
}
