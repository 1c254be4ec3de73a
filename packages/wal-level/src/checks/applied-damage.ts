/**
 * Decides what to keep of a damaged log, given the last entry that the state machine has durably applied. Entries up to
 * it are not needed, so their damage is a compaction. Entries after it are kept only if they are proven. Pure.
 */
import { chainAfterSnapshot, sameChain } from '../records/chain.js';
import { isExact } from '../records/high-water.js';
import type { AppliedEntry, LogPoint, LogState } from '../records/log-state.js';
import type { EntryRuns } from './entry-runs.js';
import type { LogEvidence } from './inspect.js';

export interface DamagedLog {
  readonly state: LogState;
  readonly runs: EntryRuns;
  readonly applied: AppliedEntry;
  /** Null if the entry's record is not intact. */
  readonly pointAt: (index: number) => LogPoint | null;
}

/**
 * The state after the last acknowledged batch, if the last batches are lost and all their entries are applied; else
 * `state`. `bootCount` is that of the log's identity record: the lost batch of a start may have begun a recovery.
 */
export function withAppliedTail(
  state: LogState,
  { highWater: read, systemBootId }: LogEvidence,
  applied: AppliedEntry,
  bootCount: number | null,
): LogState {
  if (read.kind !== 'read' || !read.complete) return state;
  const { highWater } = read;
  const { counter, lastIndex, chain, term, vote } = highWater;
  const isCertain = isExact(highWater, systemBootId) && highWater.bootCount === bootCount && !highWater.voteLost;
  if (!isCertain || state.counter >= counter || lastIndex !== applied.index) return state;
  return { ...state, counter, hardState: { term, vote, commit: lastIndex }, last: { ...applied, chain } };
}

/** The point after which the log begins once its damage up to the applied entry is compacted. */
export function anchorAfterDamage({ state: { anchor, last }, runs, applied, pointAt }: DamagedLog): LogPoint {
  if (applied.index < anchor.index) return anchor;
  const isAllApplied = applied.index === last.index && applied.term === last.term;
  const run = isAllApplied ? runs.proven : runs.containing(applied.index + 1);
  if (run === undefined) return isAllApplied ? last : anchor;
  if (sameChain(run.before, anchor.chain)) return anchor;
  if (run.first.index <= applied.index) return pointAt(applied.index)?.term === applied.term ? run.first : anchor;
  return run.first.term >= applied.term ? { ...applied, chain: run.before } : anchor;
}

/** The bounds of a log that has lost entries after `intact`, without those that a lost write may have overwritten. */
export function provenBounds(
  log: DamagedLog,
  evidence: LogEvidence,
  intact: LogPoint,
): Pick<LogState, 'anchor' | 'last'> {
  const {
    state: { anchor },
    applied,
    pointAt,
  } = log;
  const proven = provenIndex(log, evidence, intact);
  if (proven === intact.index) return { anchor, last: intact };
  if (proven >= applied.index) return { anchor, last: (proven > anchor.index && pointAt(proven)) || anchor };
  const last = applied.index <= intact.index ? pointAt(applied.index) : null;
  if (last?.term === applied.term) return { anchor, last };
  const restart = { ...applied, chain: chainAfterSnapshot(applied.index, applied.term) };
  return { anchor: restart, last: restart };
}

/** An entry was never overwritten if it is committed, or has the term of a later one that is proven (log matching). */
function provenIndex({ state, runs }: DamagedLog, { highWater: read }: LogEvidence, intact: LogPoint): number {
  const { anchor, last, counter, hardState } = state;
  if (intact.term !== last.term && intact.term !== runs.proven?.first.term) return anchor.index;
  if (read.kind !== 'read' || counter >= read.highWater.counter) return intact.index;
  // The state record is outdated too. Only the leader of a later term can have overwritten its end.
  const isEndKept = read.highWater.term === last.term || sameChain(read.highWater.chain, last.chain);
  return isEndKept ? intact.index : Math.max(anchor.index, Math.min(intact.index, hardState.commit));
}
