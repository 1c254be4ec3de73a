/**
 * Storage work as messages: what to write and apply, and the answers once that is done. In asynchronous mode they pass
 * through the host's threads; in synchronous mode `advance()` delivers the same answers. Dissertation, section 10.2.1:
 * a leader writes and sends in parallel, and counts itself only when its own write is done.
 */
import { type Entry, entriesSize, payloadSize } from './entry.js';
import type { HardState } from './hard-state.js';
import { maybeAutoLeave } from './membership.js';
import { LOCAL_APPEND_THREAD, LOCAL_APPLY_THREAD, Message, MessageType } from './message.js';
import { releaseUncommitted } from './own-append.js';
import type { Raft } from './raft.js';
import type { Snapshot } from './snapshot.js';

export function appendWork(
  raft: Raft,
  hardState: HardState | null,
  entries: readonly Entry[],
  snapshot: Snapshot | null,
): Message {
  const work = new Message(MessageType.StorageAppend, LOCAL_APPEND_THREAD, raft.id, 0);
  work.entries = entries;
  work.snapshot = snapshot;
  if (hardState !== null) {
    work.term = hardState.term;
    work.vote = hardState.vote;
    work.commit = hardState.commit;
  }
  const responses = raft.messagesAfterAppend;
  // The message that the entries are durable comes last: until then, the leader's own answer finds the terms of its
  // entries in the tail.
  if (needsAppendDone(raft, snapshot)) responses.push(appendDone(raft, snapshot));
  // The array now belongs to the message; an empty one is kept for later answers.
  if (responses.length > 0) work.responses = responses;
  return work;
}

export function applyWork(raft: Raft, entries: readonly Entry[]): Message {
  const work = new Message(MessageType.StorageApply, LOCAL_APPLY_THREAD, raft.id, 0);
  work.entries = entries;
  work.responses = [applyDone(raft, entries)];
  return work;
}

/** True for every Ready while entries are unstable, also for one without entries: see `appendDone`. */
export function needsAppendDone(raft: Raft, snapshot: Snapshot | null): boolean {
  return raft.log.hasUnstable() || snapshot !== null;
}

/**
 * Reports that everything up to the present last entry is durable, in this term. If the term changes first, the answer
 * is dropped: the entries may have been replaced by others, and those by the first ones again, with the same index and
 * term but not durable. That is why a later Ready without entries repeats the report in its own term.
 */
export function appendDone(raft: Raft, snapshot: Snapshot | null): Message {
  const done = new Message(MessageType.StorageAppendResp, raft.id, LOCAL_APPEND_THREAD, raft.term);
  if (raft.log.hasUnstable()) {
    done.index = raft.log.lastIndex();
    done.logTerm = raft.log.lastTerm();
  }
  done.snapshot = snapshot;
  return done;
}

export function applyDone(raft: Raft, entries: readonly Entry[]): Message {
  const done = new Message(MessageType.StorageApplyResp, raft.id, LOCAL_APPLY_THREAD, 0);
  done.entries = entries;
  return done;
}

export function handleAppendDone(raft: Raft, message: Message): void {
  if (message.vote !== 0) raft.isStoringVote = false;
  if (message.index !== 0) raft.log.unstable.stableTo(message.index, message.logTerm);
  handleSnapshotDone(raft, message);
}

export function handleSnapshotDone(raft: Raft, message: Message): void {
  if (message.snapshot === null) return;
  raft.log.unstable.stableSnapshotTo(message.snapshot.index);
  appliedTo(raft, message.snapshot.index, 0);
}

export function handleApplyDone(raft: Raft, message: Message): void {
  const { entries } = message;
  if (entries.length === 0) return;
  appliedTo(raft, (entries[entries.length - 1] as Entry).index, entriesSize(entries));
  releaseUncommitted(raft, payloadSize(entries));
}

function appliedTo(raft: Raft, index: number, bytes: number): void {
  raft.log.appliedTo(Math.max(index, raft.log.applied), bytes);
  maybeAutoLeave(raft);
}
