/**
 * Gathers the inputs of `checkPod` while a pod runs, and keeps the cluster record up to date while it leads. The last
 * answer of the API stays in force during an outage, so an outage changes no pod's readiness.
 */

import type { Check } from '@understudy/cluster/internal/machine';
import type { Answer } from '@understudy/cluster/internal/peers';
import type { ClusterReport } from '@understudy/cluster/internal/tables';
import { JOINED_PODS, podUrls, type StatefulSetConfig } from '../config/pod-options.js';
import type { Logger } from '../telemetry/logger.js';
import { isUpToDate, NOT_READ, type RecordReading, recordName } from './cluster-record.js';
import { checkPod, isRecorded, type PodProblem, votingPods } from './pod-check.js';
import { clusterIdIn, replicasFor } from './pod-survey.js';
import type { StatefulSet } from './stateful-set.js';

/** How often the pod looks at its own state. That takes no request. */
const TICK_MS = 500;
/** How often it reads the record: while all is well, and while it is not. */
const QUIET_INTERVAL_MS = 10_000;
const RETRY_INTERVAL_MS = 2000;

export interface RecordWatchDeps {
  readonly logger: Logger;
  readonly set: StatefulSet;
  /** The cluster of this pod, with the leader that it has now; null if it has no cluster. */
  readonly cluster: () => ClusterReport | null;
  /** Null unless this pod is a leader that a quorum has just answered. */
  readonly failureTolerance: () => number | null;
  readonly survey: (urls: readonly string[]) => Promise<readonly Answer[]>;
}

export class RecordWatch implements Check {
  readonly tickMs = TICK_MS;
  readonly #deps: RecordWatchDeps;
  readonly #pod: StatefulSetConfig;
  #isStopped = false;
  #record: RecordReading = NOT_READ;
  #answers: readonly Answer[] = [];
  /** The cluster as it was when the two above were asked for, and the time of the answers. */
  #asked: { readonly own: ClusterReport; readonly atMs: number } | null = null;
  /**
   * The cluster that has been checked. Without a record, only a check with a leader counts: of two clusters that start
   * together, at least one then sees the other's leader.
   */
  #checkedId = '';
  #problem: PodProblem | null = null;
  /** Why the last write has failed; null if it has not. */
  #writeFailure: string | null = null;

  constructor(deps: RecordWatchDeps, pod: StatefulSetConfig) {
    this.#deps = deps;
    this.#pod = pod;
  }

  stop(): void {
    this.#isStopped = true;
  }

  /** What the last check has found. */
  get problem(): PodProblem | null {
    return this.#problem;
  }

  /** Null if the pod may be ready. */
  whyNotReady(): string | null {
    if (this.#problem !== null) return this.#problem.detail;
    const isChecked = this.#deps.cluster()?.clusterId === this.#checkedId;
    return isChecked ? null : 'it is not known yet whether this pod belongs to the cluster of its StatefulSet';
  }

  tick(): boolean {
    return true;
  }

  async run(): Promise<void> {
    const own = this.#deps.cluster();
    if (own === null) return;
    const isDue = this.#isDue(own);
    if (isDue) await this.#ask(own);
    const check = (): PodProblem | null =>
      checkPod({ pod: this.#pod, own, record: this.#record, answers: this.#answers, scale: this.#deps.set.scale });
    // Replacing the record of another cluster takes fresh answers.
    const mayWrite = isDue || (this.#writeFailure === null && isRecorded(this.#record, own));
    if (mayWrite && check() === null) await this.#write(own.clusterId);
    if (this.#isStopped) return;
    if (own.leaderId !== '' || isRecorded(this.#record, own)) this.#checkedId = own.clusterId;
    this.#report(check());
  }

  #isDue({ clusterId, leaderId }: ClusterReport): boolean {
    const asked = this.#asked;
    if (asked === null || asked.own.clusterId !== clusterId || asked.own.leaderId !== leaderId) return true;
    const seesOther = this.#answers.some((answer) => (clusterIdIn(answer) ?? clusterId) !== clusterId);
    const isQuiet =
      !seesOther && this.#problem === null && this.#writeFailure === null && this.#record.kind !== 'absent';
    return performance.now() - asked.atMs >= (isQuiet ? QUIET_INTERVAL_MS : RETRY_INTERVAL_MS);
  }

  async #ask(own: ClusterReport): Promise<void> {
    const { set, survey } = this.#deps;
    await this.#read();
    const recorded = this.#record.kind === 'found' ? this.#record.voters : [];
    const count = Math.max(set.wanted() ?? JOINED_PODS, replicasFor(recorded));
    this.#answers = isRecorded(this.#record, own) ? [] : await survey(podUrls(this.#pod, count));
    this.#asked = { own, atMs: performance.now() };
  }

  async #read(): Promise<void> {
    const reading = await this.#deps.set.record.read();
    if (reading.kind === 'forbidden' && this.#record.kind !== 'forbidden') {
      this.#deps.logger.warn(
        `the service account may not read ConfigMap ${recordName(this.#pod)}, so an empty pod may bootstrap a second cluster beside volumes that are scaled away; give it the verbs "get", "create" and "patch" on that name`,
      );
    }
    if (reading.kind !== 'unknown') this.#record = reading;
  }

  /** Does nothing unless this pod leads that cluster now, and the record is outdated. */
  async #write(clusterId: string): Promise<void> {
    const { set, logger } = this.#deps;
    const [known, lastFailure] = [this.#record, this.#writeFailure];
    this.#writeFailure = null;
    if (known.kind === 'forbidden' || known.kind === 'unknown' || set.isDeleted) return;
    const [own, failureTolerance, scale] = [this.#deps.cluster(), this.#deps.failureTolerance(), set.scale];
    if (own?.clusterId !== clusterId || failureTolerance === null || scale === null) return;
    const { areInUse } = set.storageDefaults;
    const record = {
      clusterId,
      voters: votingPods(this.#pod, own),
      failureTolerance,
      ownerUid: scale.volumeOwnerUid,
      labels: scale.volumeLabels,
      storageDefaults: areInUse || (known.storageDefaults ?? areInUse),
    };
    if (isUpToDate(known, record)) return;
    const name = `ConfigMap ${recordName(this.#pod)}`;
    try {
      if ((await set.record.write(record, known.version)) && !isRecorded(known, own)) {
        const formerCluster = known.kind === 'found' ? known.clusterId : undefined;
        logger.info({ cluster: clusterId, formerCluster }, `recorded this cluster in ${name}`);
      }
      await this.#read();
    } catch (error) {
      this.#writeFailure = (error as Error).message;
      if (this.#writeFailure !== lastFailure) logger.warn(`could not write ${name}: ${this.#writeFailure}`);
    }
  }

  #report(problem: PodProblem | null): void {
    if (problem !== null && problem.detail !== this.#problem?.detail) {
      this.#deps.logger.error({ code: problem.code }, `not ready: ${problem.detail}`);
    }
    this.#problem = problem;
  }
}
