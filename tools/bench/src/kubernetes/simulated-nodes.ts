/** Stands in for the kubelets: renews the nodes' leases, reports scheduled pods as running, and removes deleted ones. */
import { setTimeout as delay } from 'node:timers/promises';
import { waitUntil } from '@understudy/testbed';
import type { ControlPlane } from './control-plane.js';
import { nodeLease, type Pod, readyNode, runningStatus } from './objects.js';

const NODES = '/api/v1/nodes';
const LEASES = '/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases';
const PODS = '/api/v1/namespaces/default/pods';
const RENEW_MS = 10_000;

export class SimulatedNodes {
  /** Renewals that failed, and changes of pods that failed despite retries. */
  failures = 0;
  readonly #plane: ControlPlane;
  readonly #stopped = new AbortController();
  readonly #pods = new Map<string, Pod>();
  readonly #started = new Set<string>();
  readonly #removed = new Set<string>();

  constructor(plane: ControlPlane) {
    this.#plane = plane;
  }

  get pods(): Pod[] {
    return [...this.#pods.values()];
  }

  /** Resolves when pods can be scheduled on all nodes. */
  async start(count: number): Promise<void> {
    const { api } = this.#plane;
    const names = Array.from({ length: count }, (_, index) => `node-${index}`);
    for (const name of names) {
      await api.call('POST', NODES, readyNode(name));
      await api.call('POST', LEASES, nodeLease(name));
    }
    void this.#renewLeases(names);
    void api.follow<Pod>(PODS, (pod, isGone) => this.#podChanged(pod, isGone), {
      onList: () => this.#pods.clear(),
      signal: this.#stopped.signal,
    });
    await this.#plane.until('no node is tainted', async () => {
      const { items } = await api.call<{ items: { spec: { taints?: unknown } }[] }>('GET', NODES);
      return items.every(({ spec }) => spec.taints === undefined);
    });
  }

  stop(): void {
    this.#stopped.abort();
  }

  /** At a fixed rate, however long the responses take. */
  async #renewLeases(names: readonly string[]): Promise<void> {
    const intervalMs = RENEW_MS / names.length;
    const began = performance.now();
    for (let sent = 0; !this.#stopped.signal.aborted; sent += 1) {
      const name = names[sent % names.length] as string;
      this.#countFailure(this.#plane.api.call('PATCH', `${LEASES}/${name}`, nodeLease(name)));
      // The jitter keeps one side from always being just behind the other.
      await delay(Math.max(0, began + (sent + Math.random()) * intervalMs - performance.now()));
    }
  }

  #podChanged(pod: Pod, isGone: boolean): void {
    const { api } = this.#plane;
    const { name, deletionTimestamp } = pod.metadata;
    if (isGone) this.#pods.delete(name);
    else this.#pods.set(name, pod);
    if (isGone || pod.spec.nodeName === undefined) return;
    if (deletionTimestamp === undefined) {
      const status = runningStatus(pod, this.#started.size + 1);
      this.#once(this.#started, name, () => api.call('PATCH', `${PODS}/${name}/status`, { status }));
    } else {
      this.#once(this.#removed, name, () => api.call('DELETE', `${PODS}/${name}`, { gracePeriodSeconds: 0 }));
    }
  }

  /** Changes a pod that is not in `handled` yet, and retries while the pod exists. */
  #once(handled: Set<string>, name: string, change: () => Promise<unknown>): void {
    if (handled.has(name)) return;
    handled.add(name);
    const isObsolete = (): boolean => this.#stopped.signal.aborted || !this.#pods.has(name);
    this.#countFailure(waitUntil(`${name} is changed`, () => isObsolete() || change()));
  }

  #countFailure(request: Promise<unknown>): void {
    request.catch(() => {
      this.failures += 1;
    });
  }
}
