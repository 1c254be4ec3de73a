/**
 * What a leader knows of one member's log, and when it may send to it.
 *
 * - probe: match is uncertain; one append at a time, until an answer comes.
 * - replicate: match is known; appends are sent ahead of the answers, within the window of `inflights`.
 * - snapshot: a snapshot is on its way; nothing else is sent.
 *
 * Dissertation, sections 3.5 (probing back from a conflict) and 10.2.1 (pipelining). A progress never sends anything
 * itself, and never decreases `match`: a member that lost part of its log gets a new session instead.
 */
import { Inflights } from './inflights.js';
import { fail } from './raft-error.js';

export const ProgressState = { Probe: 0, Replicate: 1, Snapshot: 2 } as const;
export type ProgressState = (typeof ProgressState)[keyof typeof ProgressState];

export class Progress {
  /** The member has every entry up to here durably. match < next. */
  match = 0;
  /** The next entry to send; in `snapshot`, pendingSnapshot + 1. */
  next: number;
  state: ProgressState = ProgressState.Probe;
  /** Index of the snapshot on its way; 0 unless in `snapshot`. */
  pendingSnapshot = 0;
  /** A message came from the member since the last check of the quorum. */
  recentActive = false;
  /** The next append waits for an answer to an append or to a heartbeat. */
  flowPaused = false;
  /** The entries at `next` are being read from disk; sending resumes when they are in memory. */
  awaitingEntries = false;
  /** Bytes of already committed entries that may still be sent to it while it is a learner, by `entrySize`. */
  catchUpBytes: number;
  /** Highest read round that the member has confirmed. */
  readAck = 0;
  /** The member reports that it is recovering: it counts in no quorum. */
  recovering = false;
  /** Identifies the recovery of the member that is running, or ended in this session; 0 for none. */
  recoveryId = 0;
  readonly inflights: Inflights;
  /**
   * Highest commit index sent. It decreases if the messages that carried it were lost: sentCommit < next in `probe`,
   * sentCommit = pendingSnapshot on entering `snapshot`.
   */
  private sentCommit = 0;

  constructor(
    readonly id: number,
    next: number,
    public isLearner: boolean,
    /** Answers of another session are from before the member lost data; 0 if sessions are off. */
    public session: number,
    maxInflightMessages: number,
    maxInflightBytes: number,
    private readonly firstCatchUpBytes: number,
  ) {
    this.next = next;
    this.catchUpBytes = firstCatchUpBytes;
    this.inflights = new Inflights(maxInflightMessages, maxInflightBytes);
  }

  /** A new leadership, or a new session: only the end of the leader's log is known. */
  restart(next: number, match: number, session: number): void {
    this.resetTo(ProgressState.Probe);
    this.match = match;
    this.next = next;
    this.session = session;
    this.recentActive = false;
    this.readAck = 0;
    this.recovering = false;
    // Each leadership must learn of a recovery again, also that it is over.
    this.recoveryId = 0;
    this.catchUpBytes = this.firstCatchUpBytes;
    this.sentCommit = 0;
  }

  becomeProbe(): void {
    // If a snapshot was sent and has arrived, probing begins behind it, as behind a match.
    const pending = this.state === ProgressState.Snapshot ? this.pendingSnapshot : 0;
    this.resetTo(ProgressState.Probe);
    this.next = Math.max(this.match, pending) + 1;
    this.sentCommit = Math.min(this.sentCommit, this.next - 1);
  }

  becomeReplicate(): void {
    this.resetTo(ProgressState.Replicate);
    this.next = this.match + 1;
  }

  becomeSnapshot(index: number): void {
    this.resetTo(ProgressState.Snapshot);
    this.pendingSnapshot = index;
    this.next = index + 1;
    this.sentCommit = index;
  }

  paused(): boolean {
    return this.state === ProgressState.Snapshot || this.flowPaused;
  }

  /** An append with `count` entries of `bytes` payload bytes was sent. */
  sentAppend(count: number, bytes: number, commit: number): void {
    if (this.state === ProgressState.Replicate) {
      if (count > 0) {
        this.next += count;
        this.inflights.add(this.next - 1, bytes);
      }
      // If this fills the window, or it was full already, nothing more is sent until an answer comes.
      this.flowPaused = this.inflights.full();
    } else if (this.state === ProgressState.Probe) {
      if (count > 0) this.flowPaused = true;
    } else {
      fail(`append sent to ${this.id} while snapshot ${this.pendingSnapshot} is on its way`);
    }
    this.sentCommit = commit;
  }

  /** Deducts from `catchUpBytes`. A small remainder is dropped: it would cost an append and a disk write of its own. */
  sentCatchUp(bytes: number): void {
    const left = this.catchUpBytes - bytes;
    this.catchUpBytes = left < bytes ? 0 : left;
  }

  sentHeartbeat(commit: number): void {
    this.sentCommit = commit;
  }

  /** Whether the member would learn something from this commit index. */
  canBumpCommit(commit: number): boolean {
    return commit > this.sentCommit && this.sentCommit < this.next - 1;
  }

  /** The member has everything up to `index`. False if that was known. */
  maybeUpdate(index: number): boolean {
    if (index <= this.match) return false;
    this.match = index;
    this.next = Math.max(this.next, index + 1);
    this.flowPaused = false;
    return true;
  }

  /**
   * The member refused an append that follows `rejected`; the logs may agree up to `hint`. False if the answer is
   * outdated.
   */
  maybeDecrement(rejected: number, hint: number): boolean {
    if (this.state === ProgressState.Replicate) {
      if (rejected <= this.match) return false;
      this.next = this.match + 1;
    } else {
      // Only one append is on its way while probing: any other answer is outdated.
      if (this.next - 1 !== rejected) return false;
      // The member refuses what it acknowledged before: it lost it, or the answer is very late. The leader asks again a
      // heartbeat later.
      if (rejected <= this.match) return false;
      this.next = Math.max(Math.min(rejected, hint + 1), this.match + 1);
      this.flowPaused = false;
    }
    this.sentCommit = Math.min(this.sentCommit, this.next - 1);
    return true;
  }

  private resetTo(state: ProgressState): void {
    this.state = state;
    this.flowPaused = false;
    this.awaitingEntries = false;
    this.pendingSnapshot = 0;
    this.inflights.reset();
  }
}
