/**
 * Handles one message: first the rule of terms (dissertation, section 3.3), then the rules of the member's role.
 */
import { handleAppendResponse, handleHeartbeatResponse, isAnswer, noteRecovery } from './answers.js';
import { Campaign } from './campaign.js';
import { takeCommitHint } from './commit-hint.js';
import { handleVoteRequest, handleVoteResponse, ignoresCandidate, startCampaign } from './election.js';
import { handleSnapshotRequest } from './lost-state.js';
import { checksProposalTerms, LOCAL_APPEND_THREAD, LOCAL_APPLY_THREAD, type Message, MessageType } from './message.js';
import { proposeEntries } from './proposal.js';
import type { Raft } from './raft.js';
import { handleReadIndexResponse, handleReadRequest } from './read-index.js';
import { StateType } from './ready.js';
import { handleAppend, handleHeartbeat, handleSnapshot, takeDeferredSnapshot } from './receiving.js';
import { handleRecovering, noteStranger } from './recovery.js';
import type { StepResult } from './results.js';
import { becomeFollower } from './role.js';
import { handleAppendDone, handleApplyDone, handleSnapshotDone } from './storage-work.js';
import { forwardTransfer, transferLeadership } from './transfer.js';

const OK: StepResult = Object.freeze({ ok: true });
const LOCAL_MESSAGE: StepResult = Object.freeze({ ok: false, reason: 'local-message' });
const STALE_PROPOSAL: StepResult = Object.freeze({ ok: false, reason: 'stale-proposal' });
const UNKNOWN_PEER: StepResult = Object.freeze({ ok: false, reason: 'unknown-peer' });

/** A message from outside: from a peer, or from the host's storage threads. */
export function stepFromOutside(raft: Raft, message: Message): StepResult {
  const { from, type } = message;
  if (from !== LOCAL_APPEND_THREAD && from !== LOCAL_APPLY_THREAD) {
    if (isLocal(type)) return LOCAL_MESSAGE;
    if (raft.recovery !== null) noteStranger(raft, message);
    if (isResponse(type) && raft.tracker.get(from) === undefined) return UNKNOWN_PEER;
  }
  return step(raft, message);
}

export function step(raft: Raft, message: Message): StepResult {
  const { term, type } = message;
  if (type === MessageType.VoteResp || type === MessageType.PreVoteResp) takeCommitHint(raft, message);
  if (term !== 0 && term !== raft.term) {
    if (term < raft.term) {
      handleOldTerm(raft, message);
      return OK;
    }
    if (!adoptTerm(raft, message)) return OK;
  }
  switch (type) {
    case MessageType.StorageAppendResp:
      handleAppendDone(raft, message);
      return OK;
    case MessageType.StorageApplyResp:
      handleApplyDone(raft, message);
      stepDeferredSnapshot(raft);
      return OK;
    case MessageType.Vote:
    case MessageType.PreVote:
      handleVoteRequest(raft, message);
      return OK;
    case MessageType.Prop: {
      if (message.logTerm !== 0 && message.logTerm !== raft.term) return STALE_PROPOSAL;
      const result = proposeEntries(raft, message.from, message.entries);
      return result.ok ? OK : result;
    }
    case MessageType.ReadIndex:
      handleReadRequest(raft, message);
      return OK;
    case MessageType.Recovering:
      handleRecovering(raft, message);
      return OK;
    default:
      if (raft.state === StateType.Leader) stepLeader(raft, message);
      else if (raft.state === StateType.Follower) stepFollower(raft, message);
      else stepCandidate(raft, message);
      return OK;
  }
}

function stepLeader(raft: Raft, message: Message): void {
  const progress = raft.tracker.get(message.from);
  if (progress === undefined) return;
  if (isAnswer(message) && (message.recovery !== 0 || progress.recovering)) noteRecovery(raft, progress, message);
  if (isAnswer(message) && message.session !== 0 && message.session !== progress.session) {
    if (raft.options.replicationSessions) return;
  }
  switch (message.type) {
    case MessageType.AppResp:
      handleAppendResponse(raft, progress, message);
      return;
    case MessageType.HeartbeatResp:
      handleHeartbeatResponse(raft, progress, message);
      return;
    case MessageType.SnapshotRequest:
      handleSnapshotRequest(raft, progress, message);
      return;
    case MessageType.TransferLeader:
      transferLeadership(raft, progress);
      return;
  }
}

function stepFollower(raft: Raft, message: Message): void {
  switch (message.type) {
    case MessageType.App:
      hearFromLeader(raft, message);
      handleAppend(raft, message);
      return;
    case MessageType.Heartbeat:
      hearFromLeader(raft, message);
      handleHeartbeat(raft, message);
      return;
    case MessageType.Snap:
      hearFromLeader(raft, message);
      handleSnapshot(raft, message);
      return;
    case MessageType.TransferLeader:
      forwardTransfer(raft, message.from);
      return;
    case MessageType.TimeoutNow:
      startCampaign(raft, Campaign.Transfer);
      return;
    case MessageType.ReadIndexResp:
      handleReadIndexResponse(raft, message);
      return;
  }
}

function stepCandidate(raft: Raft, message: Message): void {
  switch (message.type) {
    case MessageType.App:
    case MessageType.Heartbeat:
    case MessageType.Snap:
      // The sender won this term, or still leads it.
      becomeFollower(raft, message.term, message.from);
      stepFollower(raft, message);
      return;
    case MessageType.VoteResp:
    case MessageType.PreVoteResp:
      handleVoteResponse(raft, message);
      return;
  }
}

function stepDeferredSnapshot(raft: Raft): void {
  const message = takeDeferredSnapshot(raft);
  if (message !== null) step(raft, message);
}

function hearFromLeader(raft: Raft, message: Message): void {
  raft.electionElapsed = 0;
  raft.lead = message.from;
  raft.isStoringVote = false;
  raft.leadChecksProposalTerms = checksProposalTerms(message);
  raft.campaignAwaitingEntries = null;
  raft.failover.end();
  if (raft.recovery !== null) raft.recovery.leaderlessTicks = 0;
}

/** Handles a later term. False if the message is not handled further. */
function adoptTerm(raft: Raft, message: Message): boolean {
  const { from, reject, term, type } = message;
  if (type === MessageType.Vote || type === MessageType.PreVote) {
    if (ignoresCandidate(raft, message)) return false;
  }
  // The term of a pre-vote, and of a granted pre-vote, belongs to an election that may never take place.
  if (type === MessageType.PreVote || (type === MessageType.PreVoteResp && !reject)) return true;
  const fromLeader = type === MessageType.App || type === MessageType.Heartbeat || type === MessageType.Snap;
  becomeFollower(raft, term, fromLeader ? from : 0);
  return true;
}

function handleOldTerm(raft: Raft, message: Message): void {
  const { checkQuorum, preVote } = raft.options;
  switch (message.type) {
    case MessageType.Heartbeat:
    case MessageType.App:
      // An outdated leader must learn the new term. Otherwise it would neither be replaced nor step down: members that
      // pre-vote, or that have an active leader, do not raise its term.
      if (checkQuorum || preVote) raft.sendAfterAppend(raft.message(MessageType.AppResp, message.from));
      return;
    case MessageType.PreVote: {
      // Otherwise a candidate that cannot win would go on asking.
      const answer = raft.message(MessageType.PreVoteResp, message.from);
      answer.reject = true;
      raft.sendAfterAppend(answer);
      return;
    }
    case MessageType.StorageAppendResp:
      // The entries may have been replaced since; a snapshot is committed in every term.
      handleSnapshotDone(raft, message);
      return;
  }
}

/** Messages that only the host's own threads may send. */
function isLocal(type: MessageType): boolean {
  switch (type) {
    case MessageType.Hup:
    case MessageType.Beat:
    case MessageType.Unreachable:
    case MessageType.SnapStatus:
    case MessageType.CheckQuorum:
    case MessageType.ForgetLeader:
    case MessageType.StorageAppend:
    case MessageType.StorageAppendResp:
    case MessageType.StorageApply:
    case MessageType.StorageApplyResp:
      return true;
    default:
      return false;
  }
}

/** Messages that are only valid from members of the configuration. */
function isResponse(type: MessageType): boolean {
  switch (type) {
    case MessageType.AppResp:
    case MessageType.VoteResp:
    case MessageType.PreVoteResp:
    case MessageType.HeartbeatResp:
    case MessageType.ReadIndexResp:
    case MessageType.Recovering:
    case MessageType.SnapshotRequest:
      return true;
    default:
      return false;
  }
}
