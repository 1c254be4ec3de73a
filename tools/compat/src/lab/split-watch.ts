/** Asks every ready pod of a release for its cluster id, once a second. Pods of two clusters must never both be ready. */
import { Agent } from 'node:https';
import { setTimeout as sleep } from 'node:timers/promises';
import { isReady, ordinalOf, type Pod } from './kube-objects.js';
import type { Release } from './release.js';

const INTERVAL_MS = 1000;

export class SplitWatch {
  /** Every cluster that has had a ready pod. */
  readonly clusterIds = new Set<string>();
  /** The ready pods and their cluster ids when these first differed. */
  split: string | null = null;
  readonly #release: Release;
  readonly #agent = new Agent({ keepAlive: true });
  #isStopped = false;

  constructor(release: Release) {
    this.#release = release;
    void this.#run();
  }

  stop(): void {
    this.#isStopped = true;
    this.#agent.destroy();
  }

  async #run(): Promise<void> {
    for (; !this.#isStopped; await sleep(INTERVAL_MS)) {
      const ready = this.#release.pods.filter(isReady);
      const ids = await Promise.all(ready.map((pod) => this.#clusterIdOf(pod).catch(() => undefined)));
      const distinct = new Set(ids.filter((id) => id !== undefined));
      for (const id of distinct) this.clusterIds.add(id);
      if (distinct.size > 1) this.split ??= ready.map((pod, at) => `${pod.metadata.name} in ${ids[at]}`).join(', ');
    }
  }

  async #clusterIdOf(pod: Pod): Promise<string | undefined> {
    return (await this.#release.report(ordinalOf(pod), this.#agent)).clusterId;
  }
}
