/** One run of a scenario: a release with a writer, the steps that are done to it, and what they have cost. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ordinalOf } from './kube-objects.js';
import { type Outcome, seconds } from './outcome.js';
import { CHART, type Release } from './release.js';
import { Writer } from './writer.js';

export interface StepOptions {
  /** All pods are gone for a while, so writes must stop. */
  readonly isOutage?: boolean;
  /** The cluster cannot go on without it. */
  readonly byPerson?: boolean;
}

export class Trial {
  readonly release: Release;
  #writer: Writer | null = null;
  readonly #steps: string[] = [];
  #personSteps = 0;
  #longestGapMs = 0;
  #longestOutageMs = 0;
  #failedInOutages = 0;
  #lost: number | null = null;
  readonly #beganMs = Date.now();

  constructor(release: Release) {
    this.release = release;
  }

  /** Each setting as `--set` takes it. Resolves when the first write is acknowledged. */
  async install(...settings: string[]): Promise<void> {
    await this.release.shell(`helm install understudy ${CHART} ${settings.map((one) => `--set ${one}`).join(' ')}`);
    await this.startWriter();
  }

  /** Waits for the pods first. The writer goes through the clients' service. */
  async startWriter(): Promise<void> {
    const { release } = this;
    await release.rolledOut();
    const ca = await release.secret('understudy-tls', 'ca.crt');
    const password = await release.secret('understudy-root', 'password');
    this.#writer ??= new Writer(release.lab.writer, { ca, password }, join(release.tenant.logFolder, 'writer.log'));
    this.#writer.start(`https://${release.host()}:2379`);
    await this.#nextWrite();
  }

  async stopWriter(): Promise<void> {
    await this.#writer?.stop();
  }

  /** Ends when all pods are ready and a write has succeeded. The votes may still be moving then. */
  async step(name: string, action: () => Promise<unknown>, { isOutage, byPerson }: StepOptions = {}): Promise<void> {
    const writer = this.#writer as Writer;
    const [beganMs, failedBefore] = [Date.now(), writer.failed.length];
    this.release.note(`step: ${name}`);
    if (byPerson === true) this.#personSteps += 1;
    try {
      await action();
      await this.release.rolledOut();
      await (writer.isRunning ? this.#nextWrite() : this.startWriter());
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
    const { release } = this;
    const writer = this.#writer as Writer;
    const ordinals = release.pods.map(ordinalOf);
    const size = Math.min(mostVoters, ordinals.length - 1 + (ordinals.length % 2));
    await this.step('votes settle', () => release.voters(...ordinals.slice(0, size)));
    await writer.stop();
    const missing = await Promise.all(ordinals.map((one) => writer.missingAt(`https://${release.host(one)}:2379`)));
    this.#lost = new Set(missing.flat()).size;
  }

  /** `problem` is why the scenario has not come to its end: a person would have had to step in. */
  outcome(name: string, problem: string | null): Outcome {
    const { everLived, logFolder } = this.release.tenant;
    return {
      ...{ name, problem, steps: this.#steps, logFolder, durationMs: Date.now() - this.#beganMs },
      acknowledged: this.#writer?.acknowledged.length ?? 0,
      lost: this.#lost,
      clusters: clustersIn(logFolder),
      personSteps: this.#personSteps + Number(problem !== null),
      longestGapMs: this.#longestGapMs,
      longestOutageMs: this.#longestOutageMs,
      failed: (this.#writer?.failed.length ?? 0) - this.#failedInOutages,
      failedInOutages: this.#failedInOutages,
      crashes: everLived.reduce((sum, { crashes }) => sum + crashes, 0),
    };
  }

  #nextWrite(): Promise<void> {
    const nowMs = Date.now();
    return this.release.until('a write succeeds', () => (this.#writer as Writer).lastWriteMs > nowMs);
  }
}

/** By the pods' logs: the foundings, or the ids of the clusters that were served, if those are more. */
function clustersIn(logFolder: string): number {
  const files = readdirSync(logFolder).filter((name) => name.startsWith('understudy-'));
  const log = files.map((name) => readFileSync(join(logFolder, name), 'utf8')).join('');
  const served = new Set(log.match(/"cluster":"\w+"(?=.*"msg":"serving")/g));
  return Math.max(served.size, log.match(/"msg":"(bootstrapping|founding) a new cluster/g)?.length ?? 0);
}
