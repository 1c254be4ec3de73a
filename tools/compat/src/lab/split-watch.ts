/** Asks every ready pod of a release for its cluster id, once a second. Pods of two clusters must never both be ready. */
import { Agent, request } from 'node:https';
import { json } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { isReady, type Pod } from './kube-objects.js';
import type { Release } from './release.js';

const INTERVAL_MS = 1000;
const TIMEOUT_MS = 2000;

export class SplitWatch {
  /** Every cluster that has had a ready pod. */
  readonly clusterIds = new Set<string>();
  /** The ready pods and their cluster ids when these first differed. */
  split: string | null = null;
  readonly #release: Release;
  // It sends no credentials, and must also reach pods whose certificate is for another namespace.
  readonly #agent = new Agent({ keepAlive: true, rejectUnauthorized: false });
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

  async #clusterIdOf({ status }: Pod): Promise<string | undefined> {
    const url = `https://${status.podIP}:2379/v3/maintenance/status`;
    const options = { method: 'POST', agent: this.#agent, signal: AbortSignal.timeout(TIMEOUT_MS) };
    const answer = await new Promise((resolve, reject) => {
      request(url, options, (response) => resolve(json(response)))
        .on('error', reject)
        .end('{}');
    });
    return (answer as { header?: { cluster_id?: string } }).header?.cluster_id;
  }
}
