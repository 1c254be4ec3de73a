/**
 * Campaigns and votes. Dissertation, section 3.4; 3.6.1 (who may be voted for), 9.6 (pre-vote), 6.2 and 4.2.3 (members
 * with an active leader ignore candidates), 3.10 (transfer).
 *
 * With `patientElections`, no retry discards a vote that is on its way. A member that is storing its vote neither
 * campaigns nor grants a pre-vote, and a candidate keeps its term and its votes until it wins the next pre-vote. So a new
 * term begins only if a quorum has no vote left to deliver.
 */
import { Campaign } from './campaign.js';
import { addCommitHint } from './commit-hint.js';
import { isConfChange } from './conf-change-codec.js';
import { Message, MessageType } from './message.js';
import type { VoteOutcome } from './quorum.js';
import type { Raft } from './raft.js';
import { fail } from './raft-error.js';
import { StateType } from './ready.js';
import { broadcastAppend } from './replication.js';
import { becomeCandidate, becomeFollower, becomeLeader, becomePreCandidate, castVote } from './role.js';

/**
 * Starts a campaign, unless this member must not: a leader, a learner, or a member with a config change still to apply.
 */
export function startCampaign(raft: Raft, campaign: Campaign): void {
  if (raft.state === StateType.Leader || !raft.promotable()) return;
  const unapplied = unappliedConfChange(raft);
  raft.campaignAwaitingEntries = unapplied === 'pending' ? campaign : null;
  if (unapplied === 'none') runCampaign(raft, campaign);
}

/** A campaign that this member starts by itself: with the pre-vote if that is on. */
export function ownCampaign(raft: Raft): void {
  startCampaign(raft, raft.options.preVote ? Campaign.PreVote : Campaign.Election);
}

/** The host has loaded entries: a campaign may have waited for them. */
export function resumeCampaign(raft: Raft): void {
  const campaign = raft.campaignAwaitingEntries;
  if (campaign !== null) startCampaign(raft, campaign);
}

/** The host reported the leader dead: forget it, and take turns at pre-votes. */
export function handleDeadLeader(raft: Raft): void {
  if (!raft.options.crashFailover || raft.state !== StateType.Follower || raft.lead === 0) return;
  const dead = raft.lead;
  raft.lead = 0;
  if (raft.failover.begin(rankWithout(raft, dead), raft.options.heartbeatTicks)) startCampaign(raft, Campaign.PreVote);
}

/** An existing leader reaches a member before that member's first turn. */
const LEADER_SPEAKS_FIRST_TURNS = 2;

/** A quorum is connected and no leader is known, as after a full outage: take turns at pre-votes. */
export function handleLeaderless(raft: Raft): void {
  const { options, failover, state, lead } = raft;
  if (!options.crashFailover || state !== StateType.Follower || lead !== 0 || failover.running) return;
  failover.begin(LEADER_SPEAKS_FIRST_TURNS + rankWithout(raft, 0), options.heartbeatTicks);
}

function rankWithout(raft: Raft, dead: number): number {
  let rank = 0;
  for (const { id } of raft.tracker.voters) if (id < raft.id && id !== dead) rank++;
  return rank;
}

/** True if a vote or pre-vote request must be dropped, since this member has an active leader or is electing one. */
export function ignoresCandidate(raft: Raft, message: Message): boolean {
  if (message.context === Campaign.Transfer) return false;
  if (raft.isStoringVote && message.type === MessageType.PreVote) return true;
  return raft.options.checkQuorum && raft.lead !== 0 && raft.electionElapsed < raft.options.electionTicks;
}

/** Vote and PreVote of this term, or of a later one that was adopted; the term of a PreVote is never adopted. */
export function handleVoteRequest(raft: Raft, message: Message): void {
  const { from, term, type } = message;
  const free = mayVoteFor(raft, message);
  const granted = free && raft.log.isUpToDate(message.index, message.logTerm);
  // A granted pre-vote carries the requested term, a refusal carries ours. Learners vote too if asked: the candidate
  // may know of a promotion that has not reached them yet.
  const answer = new Message(responseType(type), from, raft.id, granted ? term : raft.term);
  if (!granted) addCommitHint(raft, message, answer);
  answer.reject = !granted;
  // A granted pre-vote promises nothing, so it depends on no write.
  if (granted && type === MessageType.PreVote && raft.options.patientElections) raft.send(answer);
  else raft.sendAfterAppend(answer);
  if (!granted) return;
  if (type === MessageType.Vote) {
    raft.electionElapsed = 0;
    castVote(raft, from);
  } else if (raft.failover.running || raft.options.patientElections) {
    yieldTo(raft, from);
  }
}

/** Vote and pre-vote responses of the present campaign; others are outdated. */
export function handleVoteResponse(raft: Raft, { from, reject, term, type }: Message): void {
  if (type === MessageType.VoteResp) {
    if (raft.state === StateType.Candidate) countVote(raft, from, !reject);
  } else if (raft.options.patientElections && !reject) {
    if (term === raft.term + 1) countPreVote(raft, from, true);
  } else if (raft.state === StateType.PreCandidate) {
    countPreVote(raft, from, !reject);
  }
}

function countPreVote(raft: Raft, from: number, granted: boolean): void {
  if (recordAnswer(raft, raft.preVotes, from, granted) === 'won') runCampaign(raft, Campaign.Election);
}

function countVote(raft: Raft, from: number, granted: boolean): void {
  if (recordAnswer(raft, raft.votes, from, granted) !== 'won') return;
  becomeLeader(raft);
  broadcastAppend(raft);
}

/** Records a member's first answer, and ends a campaign that is lost. */
function recordAnswer(raft: Raft, votes: Map<number, boolean>, from: number, granted: boolean): VoteOutcome {
  if (!votes.has(from)) votes.set(from, granted);
  const outcome = raft.tracker.voteOutcome(votes);
  if (outcome === 'lost') becomeFollower(raft, raft.term, 0);
  return outcome;
}

function runCampaign(raft: Raft, campaign: Campaign): void {
  const preVote = campaign === Campaign.PreVote;
  if (preVote) becomePreCandidate(raft);
  else becomeCandidate(raft);
  const type = preVote ? MessageType.PreVote : MessageType.Vote;
  const term = preVote ? raft.term + 1 : raft.term;
  const lastIndex = raft.log.lastIndex();
  const lastTerm = raft.log.lastTerm();
  const countsAtOnce = preVote && raft.options.patientElections;
  for (const { id } of raft.tracker.voters) {
    if (id === raft.id) {
      // Its own vote counts once it is durable.
      if (!countsAtOnce) raft.sendAfterAppend(new Message(responseType(type), id, id, term));
      continue;
    }
    const request = new Message(type, id, raft.id, term);
    request.index = lastIndex;
    request.logTerm = lastTerm;
    request.context = campaign === Campaign.Transfer ? Campaign.Transfer : 0;
    raft.send(request);
  }
  if (countsAtOnce) countPreVote(raft, raft.id, true);
}

function mayVoteFor(raft: Raft, { from, term, type }: Message): boolean {
  // A member that lost entries could help to elect a leader that lacks them.
  if (raft.recovery !== null) return false;
  return (
    raft.vote === from || (raft.vote === 0 && raft.lead === 0) || (type === MessageType.PreVote && term > raft.term)
  );
}

/** Two members whose pre-votes cross would split the vote: the one with the lower id goes first. */
function yieldTo(raft: Raft, to: number): void {
  raft.failover.yieldTurn(raft.options.heartbeatTicks);
  if (raft.state === StateType.PreCandidate && to < raft.id) becomeFollower(raft, raft.term, 0);
}

/** Whether a committed config change is not applied yet: until then, this member may not know who votes. */
function unappliedConfChange(raft: Raft): 'none' | 'some' | 'pending' {
  const { log } = raft;
  for (let lo = Math.max(log.applied, raft.noConfChangeTo) + 1; lo <= log.committed;) {
    const entries = log.slice(lo, log.committed + 1, raft.options.maxCommittedBytesPerReady);
    if (entries === 'pending') return 'pending';
    if (typeof entries === 'string')
      fail(`entry ${lo} is not applied and ${entries}; the log begins at ${log.firstIndex()}`);
    for (const entry of entries) if (isConfChange(entry)) return 'some';
    lo += entries.length;
    // If the next entries must be fetched, the search resumes here: by then the host may have dropped the earlier ones.
    raft.noConfChangeTo = lo - 1;
  }
  return 'none';
}

function responseType(request: MessageType): MessageType {
  return request === MessageType.Vote ? MessageType.VoteResp : MessageType.PreVoteResp;
}
