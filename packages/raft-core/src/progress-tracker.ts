/**
 * The configuration in force, and the progress of each of its members. It answers the questions that need
 * both: what is committed, who won, whether a quorum is active, which read round is confirmed.
 *
 * Every member of the configuration has a progress, on followers too; there it is not kept up to date.
 */
import { checkConfState, memberIds } from './changer.js';
import { type ConfState, EMPTY_CONF_STATE } from './conf-state.js';
import type { ResolvedRaftOptions } from './options.js';
import { Progress } from './progress.js';
import { jointVote, majorityIndex, majorityVote, type VoteOutcome } from './quorum.js';
import { fail } from './raft-error.js';

export class ProgressTracker {
  confState: ConfState = EMPTY_CONF_STATE;
  /** Every member, ascending by id: the order in which messages are sent. */
  members: readonly Progress[] = [];
  /** Voters of either half, ascending by id, each once. */
  voters: readonly Progress[] = [];
  private incoming: readonly Progress[] = [];
  private outgoing: readonly Progress[] = [];
  private readonly byId = new Map<number, Progress>();
  private readonly scratch: number[] = [];
  private lastSession = 0;

  constructor(private readonly options: ResolvedRaftOptions) {}

  get(id: number): Progress | undefined {
    return this.byId.get(id);
  }

  /** Whether `id` is a voter, of either half. */
  isVoter(id: number): boolean {
    return this.confState.voters.includes(id) || this.confState.votersOutgoing.includes(id);
  }

  /** Whether `id` is the only voter. */
  isOnlyVoter(id: number): boolean {
    return this.outgoing.length === 0 && this.incoming.length === 1 && this.incoming[0]?.id === id;
  }

  /**
   * Puts a configuration into force. Members in `fresh` get a new progress; probing them begins at the end of the log.
   */
  adopt(confState: ConfState, fresh: readonly number[], lastIndex: number): void {
    const broken = checkConfState(confState);
    if (broken !== null) fail(`configuration at ${lastIndex}: ${broken}`);
    const ids = memberIds(confState);
    for (const id of fresh) this.byId.delete(id);
    for (const id of [...this.byId.keys()]) if (!ids.includes(id)) this.byId.delete(id);
    for (const id of ids) {
      const isLearner = confState.learners.includes(id);
      const known = this.byId.get(id);
      if (known === undefined) this.byId.set(id, this.newProgress(id, isLearner, lastIndex));
      else known.isLearner = isLearner;
    }
    this.confState = confState;
    this.members = ids.map((id) => this.member(id));
    this.voters = this.members.filter(({ id }) => this.isVoter(id));
    this.incoming = confState.voters.map((id) => this.member(id));
    this.outgoing = confState.votersOutgoing.map((id) => this.member(id));
  }

  /** Resets the progress of all members. */
  restart(lastIndex: number, selfId: number): void {
    for (const progress of this.members) {
      progress.restart(lastIndex + 1, progress.id === selfId ? lastIndex : 0, this.newSession());
    }
  }

  newSession(): number {
    return this.options.replicationSessions ? ++this.lastSession : 0;
  }

  /** The highest index that a quorum has. */
  committed(): number {
    return Math.min(this.matchedBy(this.incoming), this.matchedBy(this.outgoing));
  }

  /** The highest read round that a quorum has confirmed. `selfId` needs no confirmation. */
  confirmedRound(selfId: number): number {
    return Math.min(this.confirmedBy(this.incoming, selfId), this.confirmedBy(this.outgoing, selfId));
  }

  /** Whether the other voters are a quorum. */
  isQuorumWithout(ids: readonly number[]): boolean {
    const voteOf = (voters: readonly Progress[]): VoteOutcome => {
      const absent = voters.filter(({ id }) => ids.includes(id)).length;
      return majorityVote(voters.length, voters.length - absent, absent);
    };
    return jointVote(voteOf(this.incoming), voteOf(this.outgoing)) === 'won';
  }

  /** Whether these two are a quorum. A member that is recovering does not count. */
  isQuorumOfTwo(one: number, other: number): boolean {
    return jointVote(pairVote(this.incoming, one, other), pairVote(this.outgoing, one, other)) === 'won';
  }

  /** Whether a quorum has sent a message since `recentActive` was last cleared. */
  quorumActive(): boolean {
    return jointVote(activeVote(this.incoming), activeVote(this.outgoing)) === 'won';
  }

  voteOutcome(votes: ReadonlyMap<number, boolean>): VoteOutcome {
    return jointVote(this.voteIn(this.incoming, votes), this.voteIn(this.outgoing, votes));
  }

  private voteIn(voters: readonly Progress[], votes: ReadonlyMap<number, boolean>): VoteOutcome {
    let granted = 0;
    let rejected = 0;
    for (const { id } of voters) {
      const vote = votes.get(id);
      if (vote === true) granted++;
      else if (vote === false) rejected++;
    }
    return majorityVote(voters.length, granted, rejected);
  }

  private matchedBy(voters: readonly Progress[]): number {
    for (let i = 0; i < voters.length; i++) {
      const voter = voters[i] as Progress;
      this.scratch[i] = voter.recovering ? 0 : voter.match;
    }
    return majorityIndex(this.scratch, voters.length);
  }

  private confirmedBy(voters: readonly Progress[], selfId: number): number {
    for (let i = 0; i < voters.length; i++) {
      const voter = voters[i] as Progress;
      const ack = voter.recovering ? 0 : voter.readAck;
      this.scratch[i] = voter.id === selfId ? Number.MAX_SAFE_INTEGER : ack;
    }
    return majorityIndex(this.scratch, voters.length);
  }

  private newProgress(id: number, isLearner: boolean, lastIndex: number): Progress {
    const { firstCatchUpBytes, maxInflightBytes, maxInflightMessages } = this.options;
    const next = Math.max(lastIndex, 1);
    const progress = new Progress(
      id,
      next,
      isLearner,
      this.newSession(),
      maxInflightMessages,
      maxInflightBytes,
      firstCatchUpBytes,
    );
    // Otherwise the next check of the quorum could depose the leader before the new member has had time to answer.
    progress.recentActive = true;
    return progress;
  }

  private member(id: number): Progress {
    return this.byId.get(id) ?? fail(`member ${id} of ${this.byId.size} has no progress`);
  }
}

function pairVote(voters: readonly Progress[], one: number, other: number): VoteOutcome {
  let granted = 0;
  for (const { id, recovering } of voters) if ((id === one || id === other) && !recovering) granted++;
  return majorityVote(voters.length, granted, voters.length - granted);
}

function activeVote(voters: readonly Progress[]): VoteOutcome {
  let active = 0;
  for (const voter of voters) if (voter.recentActive && !voter.recovering) active++;
  return majorityVote(voters.length, active, voters.length - active);
}
