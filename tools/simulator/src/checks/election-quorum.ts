/**
 * A leader is a voter and has the durable votes of a quorum of voters; no member votes for two candidates in one term.
 * Learners and standbys never count, stand or lead. Dissertation, sections 3.4 and 4.2.1.
 */
import { type ConfState, type Message, MessageType } from '@understudy/raft-core';
import type { LogWrite } from '@understudy/raft-node';
import { Violation } from '../violation.js';
import type { Check } from './check.js';
import type { Ledger } from './ledger.js';
import type { Observed } from './observed.js';

export class ElectionQuorum implements Check {
  readonly name = 'election-quorum';

  constructor(private readonly ledger: Ledger) {}

  onSend({ confBefore, core, id }: Observed, message: Message): void {
    const { term, to, type } = message;
    if (type === MessageType.PreVote && ![confBefore, core?.confState].some((conf) => conf && isVoter(conf, id))) {
      throw new Violation(this.name, `member ${id} stands for term ${term} and is no voter`);
    }
    if (type !== MessageType.VoteResp || message.reject) return;
    this.voted(term, id, to);
    // The vote was granted and overtaken within one turn: the durable term is later, so the member can no longer vote
    // for another candidate in this one.
    if (this.ledger.member(id).durableHard.term > term) this.ledger.recordVote(term, id, to);
  }

  onAppend({ id }: Observed, { hardState }: LogWrite): void {
    if (hardState !== null && hardState.vote !== 0) this.voted(hardState.term, id, hardState.vote);
  }

  onLeader({ core, id, seen }: Observed): void {
    if (core === null) return;
    const { confState } = core;
    if (!isVoter(confState, id)) throw new Violation(this.name, `member ${id} leads term ${seen.term} and is no voter`);
    const votes = this.ledger.votes.get(seen.term);
    const granted = (voter: number): boolean => votes?.get(voter) === id;
    if (this.ledger.isQuorum(confState, granted)) return;
    const of = `[${confState.voters.join(' ')}] and [${confState.votersOutgoing.join(' ')}]`;
    const has = [...this.ledger.members.keys()].filter(granted).join(' ');
    throw new Violation(this.name, `member ${id} leads term ${seen.term} of ${of} with the durable votes of [${has}]`);
  }

  private voted(term: number, voter: number, candidate: number): void {
    const before = this.ledger.votes.get(term)?.get(voter);
    if (before === undefined || before === candidate) return;
    throw new Violation(this.name, `member ${voter} votes for ${before} and for ${candidate} in term ${term}`);
  }
}

function isVoter({ voters, votersOutgoing }: ConfState, id: number): boolean {
  return voters.includes(id) || votersOutgoing.includes(id);
}
