/** One run of a scenario: a release with a writer, the steps that are done to it, and what they have cost. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ordinalOf } from './kube-objects.js';
import { type Outcome, seconds } from './outcome.js';
import type { Release } from './release.js';
import { SplitWatch } from './split-watch.js';
import { Writer } from './writer.js';

export interface StepOptions {
  /** All pods are gone for a while, so writes must stop. */
  readonly isOutage?: boolean;
  /** The cluster cannot go on without it. */
  readonly byPerson?: boolean;
}

export class Trial {
  readonly release: Release;
  readonly writer: Writer;
  readonly #splitWatch: SplitWatch;
  readonly #figures: string[] = [];
  readonly #steps: string[] = [];
  #personSteps = 0;
  #longestGapMs = 0;
  #longestOutageMs = 0;
  #failedInOutages = 0;
  readonly #lost = new Set<string>();
  readonly #beganMs = Date.now();

  constructor(release: Release) {
    this.release = release;
    this.writer = new Writer(release.lab.writer, join(release.tenant.logFolder, 'writer.log'));
    this.#splitWatch = new SplitWatch(release);
  }

  /** Each setting as `--set` takes it. Resolves when the first write is acknowledged. */
  async install(...settings: string[]): Promise<void> {
    await this.release.install(...settings);
    await this.startWriter();
  }

  /** Waits for the pods first. The writer goes through the clients' service or one pod, and also trusts `extraCa`. */
  async startWriter(extraCa = '', ordinal?: number): Promise<void> {
    const { release } = this;
    await release.rolledOut();
    const ca = (await release.secret('understudy-tls', 'ca.crt')) + extraCa;
    const password = await release.secret('understudy-root', 'password');
    this.writer.start(release.endpoint(ordinal), { ca, password });
    await this.#nextWrite();
  }

  /** While `during` runs, the writer bypasses the service. */
  async writingToPod(ordinal: number, during: () => Promise<unknown>): Promise<void> {
    await this.writer.stop();
    await this.startWriter('', ordinal);
    await during();
    await this.writer.stop();
    await this.startWriter();
  }

  /** Adds a measurement to the outcome. */
  record(figure: string): void {
    this.release.note(figure);
    this.#figures.push(figure);
  }

  /** Ends when all pods are ready, a write has succeeded and all earlier ones were read back. Votes may still be moving. */
  async step(name: string, action: () => Promise<unknown>, { isOutage, byPerson }: StepOptions = {}): Promise<void> {
    const { writer } = this;
    const [beganMs, failedBefore] = [Date.now(), writer.failed.length];
    this.release.note(`step: ${name}`);
    if (byPerson === true) this.#personSteps += 1;
    try {
      await action();
      await this.release.rolledOut();
      await (writer.isRunning ? this.#nextWrite() : this.startWriter());
      await this.#readBack();
    } finally {
      const [gapMs, failed] = [writer.longestGapMs(beganMs), writer.failed.length - failedBefore];
      if (isOutage === true) {
        this.#longestOutageMs = Math.max(this.#longestOutageMs, gapMs);
        this.#failedInOutages += failed;
      } else this.#longestGapMs = Math.max(this.#longestGapMs, gapMs);
      this.#steps.push(`${name}: ${seconds(Date.now() - beganMs)}, gap ${seconds(gapMs)}, ${failed} failed`);
    }
  }

  /** Waits until the lowest ordinals have the votes, and then reads all keys through each pod. */
  async verify(mostVoters = 3): Promise<void> {
    const { release, writer } = this;
    const ordinals = release.pods.map(ordinalOf);
    const size = Math.min(mostVoters, ordinals.length - 1 + (ordinals.length % 2));
    const settle = () => release.voters(...ordinals.slice(0, size));
    await (writer.isRunning ? this.step('votes settle', settle) : settle());
    await writer.stop();
    await Promise.all(ordinals.map((ordinal) => this.#readBack(ordinal)));
    if (this.#splitWatch.clusterIds.size === 0) throw new Error('no ready pod has reported its cluster id');
  }

  async stop(): Promise<void> {
    this.#splitWatch.stop();
    await this.writer.stop();
  }

  /** `problem` is why the scenario has not come to its end: a person would have had to step in. */
  outcome(name: string, problem: string | null): Outcome {
    const { everLived, logFolder } = this.release.tenant;
    return {
      ...{ name, problem, steps: this.#steps, logFolder, durationMs: Date.now() - this.#beganMs },
      acknowledged: this.writer.acknowledged.length,
      lost: this.#lost.size,
      split: this.#splitWatch.split,
      figures: this.#figures,
      clusters: Math.max(clustersIn(logFolder), this.#splitWatch.clusterIds.size),
      personSteps: this.#personSteps + Number(problem !== null),
      longestGapMs: this.#longestGapMs,
      longestOutageMs: this.#longestOutageMs,
      failed: this.writer.failed.length - this.#failedInOutages,
      failedInOutages: this.#failedInOutages,
      crashes: everLived.reduce((sum, { crashes }) => sum + crashes, 0),
    };
  }

  /** Through one pod, or through the service. */
  async #readBack(ordinal?: number): Promise<void> {
    for (const key of await this.writer.missingAt(this.release.endpoint(ordinal))) this.#lost.add(key);
  }

  #nextWrite(): Promise<void> {
    const nowMs = Date.now();
    return this.release.until('a write succeeds', () => this.writer.lastWriteMs > nowMs);
  }
}

/** By the pods' logs: the bootstraps, or the ids of the clusters that were served, if those are more. */
function clustersIn(logFolder: string): number {
  const files = readdirSync(logFolder).filter((name) => name.startsWith('understudy-'));
  const log = files.map((name) => readFileSync(join(logFolder, name), 'utf8')).join('');
  const served = new Set(log.match(/"cluster":"\w+"(?=.*"msg":"serving")/g));
  return Math.max(served.size, log.match(/"msg":"(bootstrapping|founding) a new cluster/g)?.length ?? 0);
}
