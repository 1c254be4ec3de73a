/** A leader has every entry that was ever committed, and no committed entry is replaced. Dissertation, section 3.2. */
import type { LogWrite } from '@understudy/raft-node';
import { Violation } from '../violation.js';
import type { Check } from './check.js';
import type { Ledger } from './ledger.js';
import type { Observed } from './observed.js';

export class LeaderCompleteness implements Check {
  readonly name = 'leader-completeness';

  constructor(private readonly ledger: Ledger) {}

  onLeader({ id, seen }: Observed): void {
    const { commit, committed } = this.ledger;
    const last = committed.get(commit);
    const { queued } = this.ledger.member(id);
    if (last === undefined || last.term > seen.term || queued.holds(commit, last.term)) return;
    const here = `has term ${queued.term(commit)} there, and ends at ${queued.last}`;
    const what = `${commit} of term ${last.term} is committed; member ${id}, leader of term ${seen.term}, ${here}`;
    throw new Violation(this.name, what);
  }

  onAppend({ id }: Observed, { entries }: LogWrite): void {
    const { queued } = this.ledger.member(id);
    for (const { index, term } of entries) {
      const committed = this.ledger.committed.get(index);
      if (committed === undefined) return;
      // An earlier leader that has not learned of the commit may have its own entries at this index.
      if (committed.term === term || (term < committed.term && queued.term(index) !== committed.term)) continue;
      const what = `${index} of term ${committed.term} is committed; member ${id} puts term ${term} there`;
      throw new Violation(this.name, what);
    }
  }
}
