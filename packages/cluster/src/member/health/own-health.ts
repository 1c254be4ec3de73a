/**
 * A member looks for faults in itself. It logs when one begins and ends, and its node reports it to the leader. A
 * leader that cannot write hands over to a voter that can.
 */

import { describeFault } from '@understudy/membership';
import type { Disk } from '@understudy/store';
import type { WalLevel } from '@understudy/wal-level';
import { dataDirectoryOf } from '../../directory/data-directory.js';
import { repeatWithTime } from '../../runtime/repeat.js';
import type { LocalMember } from '../local-member.js';
import { DiskProbe } from './disk-probe.js';
import { type DiskFinding, DiskWatch, type Writer } from './disk-watch.js';
import { faultNumber, isFarBehind, stallLimitMs } from './faults.js';

const CHECK_INTERVAL_MS = 200;
/** Between two attempts to hand over, in election timeouts. One that fails holds all writes back for one of them. */
const HANDOVER_TIMEOUTS = 5;

export interface WatchedStorage {
  readonly disk: Disk;
  readonly log: WalLevel;
  /** A counter that changes when a write of the log completes. */
  readonly logProgress: () => number;
  readonly state: Omit<Writer, 'probe'>;
  /** The host has found that too little space is left. */
  readonly isFull?: () => boolean;
  readonly onWritable?: (writable: boolean) => void;
}

export class OwnHealth {
  readonly #member: LocalMember;
  readonly #storage: WatchedStorage;
  readonly #watch: DiskWatch;
  #finding: DiskFinding | null = null;
  #foundAtMs = 0;
  #handOverAtMs = 0;

  constructor(member: LocalMember, storage: WatchedStorage) {
    this.#member = member;
    this.#storage = storage;
    const { dataDir, electionTimeoutMs, heartbeatIntervalMs } = member.config;
    const folders = dataDirectoryOf(dataDir);
    const log: Writer = {
      isWriting: () => storage.log.appendAgeMs() > 0,
      // A new term or vote takes a second sync, which ends with its batch.
      progress: () => storage.logProgress() + storage.log.statistics().batches,
      probe: new DiskProbe(storage.disk, folders.wal),
    };
    const state: Writer = {
      ...storage.state,
      probe: new DiskProbe(storage.disk, folders.state),
    };
    this.#watch = new DiskWatch(log, state, stallLimitMs(electionTimeoutMs));
    // Always on the node's ticks, so the checks last exactly as long as the member answers heartbeats.
    repeatWithTime(member, Math.max(CHECK_INTERVAL_MS, heartbeatIntervalMs), (elapsedMs) => this.#check(elapsedMs));
    if (this.#isVoteLost) member.logger.error(`this member ${describeFault('vote-lost')}; the leader replaces it`);
    this.#check(0);
  }

  /** Stops the probes only: a member that stops waits for its last writes, and these may hang too. */
  stop(): void {
    this.#watch.stop();
  }

  get #isVoteLost(): boolean {
    return this.#storage.log.recovering?.voteProven === false;
  }

  #check(elapsedMs: number): void {
    const { node, config } = this.#member;
    this.#watch.elapse(elapsedMs);
    const finding =
      this.#watch.finding ?? (this.#storage.isFull?.() ? { fault: 'disk-full', folder: config.dataDir } : null);
    if (finding?.fault !== this.#finding?.fault) this.#changed(finding);
    node.reportFault(faultNumber(finding?.fault ?? (this.#isVoteLost ? 'vote-lost' : null)));
    if (finding === null || !node.isLeader) return;
    if (finding.fault !== 'disk-stalled' || this.#isWorseThanQuorum()) this.#handOver();
  }

  /**
   * If the quorum's disks are as slow as this one, a handover only adds a long election. So a stall must have left this
   * leader far behind its followers, or have lasted for a second limit.
   */
  #isWorseThanQuorum(): boolean {
    const { node, config } = this.#member;
    const limitMs = stallLimitMs(config.electionTimeoutMs);
    const { peers, uncommittedMs } = node.status();
    const behindMs = peers.find(({ id }) => id === node.id)?.behindMs ?? 0;
    const lags = behindMs > limitMs / 2 && isFarBehind(behindMs, uncommittedMs);
    return lags || performance.now() - this.#foundAtMs > limitMs;
  }

  #changed(finding: DiskFinding | null): void {
    const { logger } = this.#member;
    const nowMs = performance.now();
    if (this.#finding === null) this.#foundAtMs = nowMs;
    this.#finding = finding;
    this.#storage.onWritable?.(finding === null);
    if (finding === null)
      logger.info({ ms: Math.round(nowMs - this.#foundAtMs) }, 'the disk of this member works again');
    else logger.error(finding, `this member ${describeFault(finding.fault)}; it is not ready, and counts as down`);
  }

  #handOver(): void {
    const { node, config, logger } = this.#member;
    const nowMs = performance.now();
    if (nowMs < this.#handOverAtMs) return;
    this.#handOverAtMs = nowMs + HANDOVER_TIMEOUTS * config.electionTimeoutMs;
    node.transferLeadership('any').catch((error: unknown) => logger.debug({ err: error }, 'could not hand over yet'));
  }
}
