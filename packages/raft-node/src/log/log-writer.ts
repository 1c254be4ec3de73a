/**
 * The core's append thread: gives StorageAppend messages to the log in order, and their responses back when, and only
 * when, everything up to them is durable. So a term, vote or entry is on disk before any message that depends on it
 * leaves. A snapshot install is a barrier: what follows waits for it.
 */
import { type HardState, type Message, NO_ENTRIES } from '@understudy/raft-core';
import type { LogWrite, RaftLog } from '../contracts/raft-log.js';

interface AppendJob {
  readonly message: Message;
  readonly submittedAt: number;
  durable: boolean;
  next: AppendJob | null;
}

export interface LogWriterSink {
  /** Everything up to this message is durable; its responses may be delivered. */
  onDurable(message: Message): void;
  /** A snapshot is to be installed, ending with `write`; call `done` when that is durable. */
  onInstall(message: Message, write: LogWrite, done: () => void): void;
  /** A sync that `ensureCommitSynced` began is done. */
  onCommitSynced(): void;
  onLogFailure(error: Error): void;
}

export class LogWriter {
  // The jobs that are not durable yet, oldest first.
  #head: AppendJob | null = null;
  #tail: AppendJob | null = null;
  // The first of them that was not submitted, because of an install; null if all were.
  #waiting: AppendJob | null = null;
  // The hard state of the last write; decides whether the next one must be synced.
  #term: number;
  #vote: number;
  #commit: number;
  // A commit index that is known to survive a crash. syncedCommit <= commit
  #syncedCommit: number;
  #isSyncingCommit = false;
  // Whether a write has completed since the last tick, and the tick after which one last did.
  #hasProgressed = false;
  #progressedAt = 0;

  constructor(
    private readonly log: RaftLog,
    hardState: HardState,
    private readonly sink: LogWriterSink,
  ) {
    this.#term = hardState.term;
    this.#vote = hardState.vote;
    this.#commit = hardState.commit;
    this.#syncedCommit = hardState.commit;
  }

  get idle(): boolean {
    return this.#head === null;
  }

  /** Ticks for which a write has waited and none has completed; 0 when there is none. To be called at every tick. */
  stalledTicks(now: number): number {
    if (this.#hasProgressed) this.#progressedAt = now - 1;
    this.#hasProgressed = false;
    return this.#head === null ? 0 : now - Math.max(this.#head.submittedAt, this.#progressedAt);
  }

  append(message: Message, now: number): void {
    const job: AppendJob = { message, submittedAt: now, durable: false, next: null };
    if (this.#tail === null) this.#head = job;
    else this.#tail.next = job;
    this.#tail = job;
    this.#waiting ??= job;
    this.#submitWaiting();
  }

  /**
   * Whether a restart would know that `index` is committed; if not, begins a sync. Only for an entry that is being
   * applied, since no install runs then.
   */
  ensureCommitSynced(index: number): boolean {
    if (index <= this.#syncedCommit) return true;
    if (this.#isSyncingCommit) return false;
    this.#isSyncingCommit = true;
    const hardState = { term: this.#term, vote: this.#vote, commit: this.#commit };
    this.log.append({ hardState, entries: NO_ENTRIES, snapshot: null, mustSync: true }, (error) => {
      if (error !== null) return this.sink.onLogFailure(error);
      this.#isSyncingCommit = false;
      this.#syncedCommit = hardState.commit;
      this.sink.onCommitSynced();
    });
    return false;
  }

  #submit(job: AppendJob): void {
    const { message } = job;
    if (message.snapshot !== null) {
      this.sink.onInstall(message, this.#writeOf(message), () => this.#onWritten(job));
      return;
    }
    const write = this.#writeOf(message);
    if (write.hardState === null && write.entries.length === 0) {
      // It has nothing to write, but its responses depend on earlier writes.
      this.#onDone(job);
      return;
    }
    if (write.mustSync) {
      this.log.append(write, (error) => (error === null ? this.#onWritten(job) : this.sink.onLogFailure(error)));
      return;
    }
    // The commit index may be lost in a crash: nothing waits for it, so the write counts as done at once.
    this.log.append(write, (error) => {
      if (error !== null) this.sink.onLogFailure(error);
    });
    this.#onDone(job);
  }

  #writeOf(message: Message): LogWrite {
    const { term, vote, commit, snapshot } = message;
    const hasHardState = term !== 0 || vote !== 0 || commit !== 0;
    const moved = hasHardState && (term !== this.#term || vote !== this.#vote);
    if (hasHardState) this.#commit = commit;
    if (moved) {
      this.#term = term;
      this.#vote = vote;
    }
    return {
      hardState: hasHardState ? { term, vote, commit } : null,
      entries: message.entries.length === 0 ? NO_ENTRIES : message.entries,
      snapshot:
        snapshot === null ? null : { index: snapshot.index, term: snapshot.term, confState: snapshot.confState },
      mustSync: moved || message.entries.length > 0 || snapshot !== null,
    };
  }

  #onWritten(job: AppendJob): void {
    this.#onDone(job);
    this.#submitWaiting();
  }

  #onDone(job: AppendJob): void {
    job.durable = true;
    while (this.#head?.durable) {
      const done = this.#head;
      this.#head = done.next;
      this.#hasProgressed = true;
      // Otherwise one job in the old generation of the heap would keep all later ones, until a full collection.
      done.next = null;
      if (this.#head === null) this.#tail = null;
      this.sink.onDurable(done.message);
    }
  }

  /** An install replaces the log, so it begins when everything before it is durable, and nothing passes it. */
  #submitWaiting(): void {
    for (let job = this.#waiting; job !== null; job = this.#waiting) {
      if (job !== this.#head && (job.message.snapshot !== null || this.#head?.message.snapshot)) return;
      this.#waiting = job.next;
      this.#submit(job);
    }
  }
}
