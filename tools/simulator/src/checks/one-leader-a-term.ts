/** At most one leader a term, and entries are acknowledged only to that one. Dissertation, section 3.2: election safety. */
import { type Message, MessageType } from '@understudy/raft-core';
import { Violation } from '../violation.js';
import type { Check } from './check.js';
import type { Observed } from './observed.js';

export class OneLeaderATerm implements Check {
  readonly name = 'one-leader-a-term';
  private readonly leaders = new Map<number, number>();

  onSend({ id }: Observed, { index, reject, term, to, type }: Message): void {
    // An answer without an index tells a former leader of the new term.
    if (type !== MessageType.AppResp || reject || index === 0 || this.leaders.get(term) === to) return;
    throw new Violation(this.name, `member ${id} acknowledges ${index} to ${to}, which does not lead term ${term}`);
  }

  onLeader({ id, seen }: Observed): void {
    const other = this.leaders.get(seen.term);
    if (other !== undefined && other !== id) {
      throw new Violation(this.name, `members ${other} and ${id} both lead in term ${seen.term}`);
    }
    this.leaders.set(seen.term, id);
  }
}
