/**
 * How a leader handles answers of members, and the host's reports about them. Answers of another replication session
 * were sent before the member lost data; they are dropped before they get here.
 */
import { type Message, MessageType } from './message.js';
import { type Progress, ProgressState } from './progress.js';
import type { Raft } from './raft.js';
import { releaseReads } from './read-index.js';
import { broadcastAppend, fillWindow, maybeCommit, maybeSendAppend } from './replication.js';
import { sendTimeoutNow } from './transfer.js';

/** Also handles the leader's own answer, once its entries are durable. */
export function handleAppendResponse(raft: Raft, progress: Progress, message: Message): void {
  progress.recentActive = true;
  if (message.reject) {
    handleRejection(raft, progress, message);
    return;
  }
  // No member can have an entry that this log lacks.
  if (message.index > raft.log.lastIndex()) return;
  const moved = progress.maybeUpdate(message.index);
  if (!moved && !(progress.match === message.index && progress.state === ProgressState.Probe)) return;
  advanceState(raft, progress, message.index);
  if (maybeCommit(raft)) {
    broadcastAppend(raft);
  } else if (progress.id !== raft.id && progress.canBumpCommit(raft.log.committed)) {
    maybeSendAppend(raft, progress, true);
  }
  if (progress.id === raft.id) return;
  // The answer freed a part of the window: with small appends, enough for several.
  fillWindow(raft, progress);
  if (progress.id === raft.leadTransferee && progress.match === raft.log.lastIndex()) sendTimeoutNow(raft, progress.id);
}

export function handleHeartbeatResponse(raft: Raft, progress: Progress, message: Message): void {
  progress.recentActive = true;
  progress.flowPaused = false;
  // Even if the member's window is full: an empty append finds out whether its contents were lost. And even if a probed
  // member has everything: its answer lets it replicate again.
  if (progress.match < raft.log.lastIndex() || progress.state === ProgressState.Probe) {
    maybeSendAppend(raft, progress, true);
  }
  if (message.context > progress.readAck) {
    progress.readAck = message.context;
    releaseReads(raft);
  }
}

/** The host could not reach the member: what was sent ahead of the answers is probably lost. */
export function handleUnreachable(progress: Progress): void {
  if (progress.state === ProgressState.Replicate) progress.becomeProbe();
}

/** The host reports how the sending of a snapshot ended. */
export function handleSnapshotStatus(progress: Progress, failed: boolean): void {
  if (progress.state !== ProgressState.Snapshot) return;
  if (failed) progress.pendingSnapshot = 0;
  progress.becomeProbe();
  // After a success, the member itself answers. After a failure, the next attempt is a heartbeat later.
  progress.flowPaused = true;
}

/** The member lost a part of its log: its earlier acknowledgements no longer count. */
export function beginSession(raft: Raft, progress: Progress): void {
  progress.restart(raft.log.lastIndex() + 1, 0, raft.tracker.newSession());
  progress.recentActive = true;
  maybeSendAppend(raft, progress, true);
}

/** The member reports that it is recovering or, in an answer of the session that began for it, that it has finished. */
export function noteRecovery(raft: Raft, progress: Progress, message: Message): void {
  const recoveryId = message.recovery;
  if (recoveryId === 0) {
    if (message.session === progress.session) progress.recovering = false;
  } else if (recoveryId !== progress.recoveryId) {
    beginSession(raft, progress);
    progress.recoveryId = recoveryId;
    progress.recovering = true;
  }
}

export function isAnswer(message: Message): boolean {
  return message.type === MessageType.AppResp || message.type === MessageType.HeartbeatResp;
}

/**
 * The member refused what followed `message.index`, and its hint says how far its log may agree. The terms of this log
 * narrow that down: no entry above the hint can match if its term is higher here than there, so whole terms are
 * skipped.
 */
function handleRejection(raft: Raft, progress: Progress, message: Message): void {
  const { index, logTerm, rejectHint } = message;
  const next = logTerm > 0 ? raft.log.findConflict(rejectHint, logTerm) : rejectHint;
  if (!progress.maybeDecrement(index, next)) return;
  if (progress.state === ProgressState.Replicate) progress.becomeProbe();
  maybeSendAppend(raft, progress, true);
}

function advanceState(raft: Raft, progress: Progress, index: number): void {
  if (progress.state === ProgressState.Probe) {
    progress.becomeReplicate();
  } else if (progress.state === ProgressState.Replicate) {
    progress.inflights.freeTo(index);
  } else if (progress.match + 1 >= raft.log.firstIndex()) {
    // Whichever snapshot it has installed, appends can continue from there.
    progress.becomeProbe();
    progress.becomeReplicate();
  }
}
