/** A member votes only for a candidate whose log is at least as up to date as its own. Dissertation, section 3.6.1. */
import { type Message, MessageType } from '@understudy/raft-core';
import type { LogWrite } from '@understudy/raft-node';
import { Violation } from '../violation.js';
import type { Check } from './check.js';
import type { Ledger } from './ledger.js';
import type { Observed } from './observed.js';

export class UpToDateVote implements Check {
  readonly name = 'up-to-date-vote';
  /** The last request for votes, by candidate. */
  private readonly requests = new Map<number, Pick<Message, 'index' | 'logTerm' | 'term'>>();

  constructor(private readonly ledger: Ledger) {}

  onSend({ id }: Observed, { index, logTerm, term, type }: Message): void {
    if (type === MessageType.Vote) this.requests.set(id, { index, logTerm, term });
  }

  onAppend({ id }: Observed, { entries, hardState, snapshot }: LogWrite): void {
    // If the same write changes the entries, it is not known which log the member had when it voted.
    if (hardState === null || hardState.vote === id || entries.length > 0 || snapshot !== null) return;
    const { term, vote } = hardState;
    const { queued, queuedHard } = this.ledger.member(id);
    const request = this.requests.get(vote);
    if (request?.term !== term || (queuedHard.term === term && queuedHard.vote === vote)) return;
    const { index, logTerm } = request;
    const ownTerm = queued.term(queued.last);
    if (logTerm > ownTerm || (logTerm === ownTerm && index >= queued.last)) return;
    const logs = `whose log ends at ${index} of term ${logTerm}; its own ends at ${queued.last} of term ${ownTerm}`;
    throw new Violation(this.name, `member ${id} votes for ${vote}, ${logs}`);
  }
}
