/** What this member says about itself: its release, since when it runs, and its disk. */

import type { IntegrityReport, MemberReport } from '@understudy/protocol';
import { withTimeout } from '@understudy/waiting';
import { ownProblems } from '../../member/health/problems.js';
import { logEndOf } from '../../member/log-end.js';
import type { Member } from '../../member/member.js';
import type { OpenMember } from '../../member/open/open-member.js';
import { stateSizes } from '../../member/state-sizes.js';
import { SERVER_VERSION } from '../../version.js';
import type { OwnTimings } from './own-timings.js';

export interface OwnReportDeps {
  readonly member: Member;
  readonly files: OpenMember['files'];
  readonly timings: OwnTimings;
}

const MEASURE_EVERY_MS = 5000;
/** A disk that hangs must not block the report: it has the last figures then. */
const DISK_WAIT_MS = 100;

export class OwnReport {
  readonly #deps: OwnReportDeps;
  readonly #startedMs = Date.now();
  #role: string;
  #roleSinceMs = this.#startedMs;
  #freeBytes: number | undefined;
  /** Infinite during a measurement. */
  #measureAtMs = 0;

  constructor(deps: OwnReportDeps) {
    this.#deps = deps;
    this.#role = this.#roleNow;
    deps.member.node.on('leader-change', () => this.#noteRole());
    deps.member.state.on('members', () => this.#noteRole());
  }

  async take(): Promise<MemberReport> {
    if (performance.now() >= this.#measureAtMs) await withTimeout(this.#measure(), DISK_WAIT_MS);
    const { id, node, state, config, metrics, memory } = this.#deps.member;
    const { onDisk, inUse } = stateSizes(state);
    const { lastIndex, applied } = node.status();
    return {
      id,
      version: SERVER_VERSION,
      startedMs: this.#startedMs,
      roleSinceMs: this.#roleSinceMs,
      diskBytes: onDisk,
      usedBytes: inUse,
      quotaBytes: config.quotaBackendBytes,
      memoryPercent: Math.round(100 * memory.usedShare()),
      freeBytes: this.#freeBytes,
      keys: state.mvcc.stats().keys,
      lastIndex,
      logEnd: logEndOf(this.#deps.member),
      integrity: integrityOf(this.#deps.member),
      performance: { ...this.#deps.timings.read(), clients: { items: metrics.clients.heaviest(performance.now()) } },
      appliedIndex: applied,
      ageMs: 0,
      problems: { items: ownProblems(this.#deps.member) },
    };
  }

  get #roleNow(): string {
    const { node, hasLearnerRole } = this.#deps.member;
    return node.isLeader ? 'leader' : hasLearnerRole() ? 'learner' : 'voter';
  }

  #noteRole(): void {
    if (this.#role !== this.#roleNow) this.#roleSinceMs = Date.now();
    this.#role = this.#roleNow;
  }

  async #measure(): Promise<void> {
    const { member, files } = this.#deps;
    this.#measureAtMs = Number.POSITIVE_INFINITY;
    const [free] = await Promise.allSettled([files.disk.freeBytes?.(files.folder), member.state.diskUsage.look()]);
    const bytes = free.status === 'fulfilled' ? free.value : undefined;
    this.#freeBytes = Number.isSafeInteger(bytes) ? bytes : undefined;
    this.#measureAtMs = performance.now() + MEASURE_EVERY_MS;
  }
}

function integrityOf({ state, findings, isCorrupt }: Member): IntegrityReport {
  const { verifiedAtMs, passProgress } = state.integrity.status();
  const { hashMs } = findings.repair;
  return {
    corrupt: isCorrupt,
    verifiedMs: Math.floor(verifiedAtMs ?? 0),
    passPercent: passProgress === null ? undefined : Math.floor(100 * passProgress),
    setAside: [...findings.repair.setAside],
    position: state.position ?? undefined,
    hashMs: hashMs === undefined ? undefined : Math.ceil(hashMs),
  };
}
