/**
 * What a leader sends: appends, snapshots, heartbeats. Dissertation, section 3.5; sections 5.3 and 10.2 for snapshots
 * and pipelining. Members whose flow is paused are sent no appends.
 */
import { entriesSize, payloadSize } from './entry.js';
import { MessageType, NO_ENTRIES, setChecksProposalTerms } from './message.js';
import { NO_LIMIT } from './options.js';
import { type Progress, ProgressState } from './progress.js';
import type { Raft } from './raft.js';
import { UNKNOWN_TERM } from './raft-log.js';
import type { Snapshot } from './snapshot.js';

/** Sends an append, possibly empty, to every member whose flow is not paused. */
export function broadcastAppend(raft: Raft): void {
  const { members } = raft.tracker;
  for (let i = 0; i < members.length; i++) {
    const progress = members[i] as Progress;
    if (progress.id !== raft.id) maybeSendAppend(raft, progress, true);
  }
}

/** True if something was sent. */
export function maybeSendAppend(raft: Raft, progress: Progress, sendIfEmpty: boolean): boolean {
  if (progress.paused() || progress.awaitingEntries) return false;
  const prevIndex = progress.next - 1;
  const prevTerm = raft.log.term(prevIndex);
  if (prevTerm === UNKNOWN_TERM) return maybeSendSnapshot(raft, progress);
  let entries = NO_ENTRIES;
  const catchesUp = progress.isLearner && progress.next <= raft.log.committed;
  const allowed = catchesUp ? progress.catchUpBytes : NO_LIMIT;
  // If the window is full, only empty appends are sent: if everything in the window was lost, one of them reveals it.
  if (allowed > 0 && (progress.state !== ProgressState.Replicate || !progress.inflights.full())) {
    const maxBytes = Math.min(raft.options.maxAppendBytes, allowed);
    const read = raft.log.slice(progress.next, raft.log.lastIndex() + 1, maxBytes);
    if (read === 'pending') {
      progress.awaitingEntries = true;
      return false;
    }
    if (typeof read === 'string') return sendIfEmpty && maybeSendSnapshot(raft, progress);
    entries = read;
  }
  if (entries.length === 0 && !sendIfEmpty) return false;
  const message = raft.message(MessageType.App, progress.id);
  message.index = prevIndex;
  message.logTerm = prevTerm;
  message.entries = entries;
  message.commit = raft.log.committed;
  message.session = progress.session;
  setChecksProposalTerms(message, raft.options.proposalTerms);
  raft.send(message);
  if (allowed !== NO_LIMIT) progress.sentCatchUp(entriesSize(entries));
  progress.sentAppend(entries.length, payloadSize(entries), raft.log.committed);
  return true;
}

/** Sends each member one heartbeat, with the newest roll call or read round that waits for confirmation. */
export function broadcastHeartbeat(raft: Raft): void {
  for (const progress of raft.tracker.members) if (progress.id !== raft.id) sendHeartbeat(raft, progress);
}

export function sendHeartbeat(raft: Raft, progress: Progress): void {
  // At most what the member is known to have: beyond that it may lack entries or have different ones.
  const commit = Math.min(progress.match, raft.log.committed);
  const message = raft.message(MessageType.Heartbeat, progress.id);
  message.commit = commit;
  message.context = raft.reads.numberToSend();
  message.session = progress.session;
  setChecksProposalTerms(message, raft.options.proposalTerms);
  raft.send(message);
  progress.sentHeartbeat(commit);
}

/** Advances the commit index. Only an entry of the leader's own term is committed by counting. Section 3.6.2. */
export function maybeCommit(raft: Raft): boolean {
  const { log } = raft;
  const index = raft.tracker.committed();
  if (index <= log.committed || !log.matches(index, raft.term)) return false;
  log.commitTo(index);
  return true;
}

/** The host has loaded entries: sends to the members that waited for them. */
export function resumeAppends(raft: Raft): void {
  for (const progress of raft.tracker.members) {
    if (!progress.awaitingEntries) continue;
    progress.awaitingEntries = false;
    fillWindow(raft, progress);
  }
}

/** Sends as many appends as the window holds, none of them empty. */
export function fillWindow(raft: Raft, progress: Progress): void {
  while (maybeSendAppend(raft, progress, false));
}

function maybeSendSnapshot(raft: Raft, progress: Progress): boolean {
  // A member that does not answer is not sent a whole snapshot.
  if (!progress.recentActive) return false;
  const snapshot = raft.log.snapshot(progress.id);
  if (snapshot === 'unavailable') return false;
  progress.becomeSnapshot(snapshot.index);
  sendSnapshot(raft, progress, snapshot);
  return true;
}

export function sendSnapshot(raft: Raft, progress: Progress, snapshot: Snapshot): void {
  const message = raft.message(MessageType.Snap, progress.id);
  message.snapshot = snapshot;
  message.session = progress.session;
  raft.send(message);
}
