/**
 * Term and vote never go back, also not over restarts. Commit and applied never go back within a process, and a restart
 * begins at the later of the persisted commit index and the state. Dissertation, figure 3.1.
 */
import type { LogWrite } from '@understudy/raft-node';
import type { StartState } from '@understudy/raft-node/testing';
import { Violation } from '../violation.js';
import type { Check, LoadedFacts } from './check.js';
import type { Ledger } from './ledger.js';
import type { Observed } from './observed.js';

export class Monotonic implements Check {
  readonly name = 'monotonic';
  // Of the log that was opened last, by member.
  private readonly persistedCommit = new Map<number, number>();

  constructor(private readonly ledger: Ledger) {}

  onLoaded({ id }: Observed, { commit }: LoadedFacts): void {
    this.persistedCommit.set(id, commit);
  }

  onStart({ id, seen }: Observed, { applied, hardState }: StartState): void {
    const { term, vote } = this.ledger.member(id).durableHard;
    this.ascending(id, term, vote, hardState);
    const persisted = this.persistedCommit.get(id) ?? 0;
    const begin = Math.max(persisted, applied.index);
    if (hardState.commit < begin) {
      const what = `state at ${applied.index} and persisted commit ${persisted}`;
      throw new Violation(this.name, `member ${id} starts at commit ${hardState.commit}, with ${what}`);
    }
    seen.term = hardState.term;
    seen.commit = hardState.commit;
    seen.applied = applied.index;
  }

  onAppend({ id }: Observed, { hardState }: LogWrite): void {
    if (hardState === null) return;
    const { term, vote } = this.ledger.member(id).queuedHard;
    this.ascending(id, term, vote, hardState);
  }

  onTerm({ id, seen }: Observed, before: number): void {
    if (seen.term < before)
      throw new Violation(this.name, `member ${id} goes back from term ${before} to ${seen.term}`);
  }

  onCommit({ id, seen }: Observed, before: number): void {
    if (seen.commit >= before) return;
    throw new Violation(this.name, `member ${id} goes back from commit ${before} to ${seen.commit}`);
  }

  onApplied({ id, seen }: Observed, before: number): void {
    if (seen.applied < before) {
      throw new Violation(this.name, `member ${id} goes back from applied ${before} to ${seen.applied}`);
    }
    if (seen.applied <= seen.commit) return;
    throw new Violation(this.name, `member ${id} has applied ${seen.applied}; its commit is ${seen.commit}`);
  }

  private ascending(
    id: number,
    term: number,
    vote: number,
    next: { readonly term: number; readonly vote: number },
  ): void {
    if (next.term > term || (next.term === term && (vote === 0 || next.vote === vote))) return;
    const what = `from term ${term} with a vote for ${vote} to term ${next.term} with one for ${next.vote}`;
    throw new Violation(this.name, `member ${id} goes back ${what}`);
  }
}
