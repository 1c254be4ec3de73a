/**
 * The state with which a damaged log continues: the entries that passed every check, the term and the vote if they are
 * proven, and the mark that the member is recovering. Pure.
 *
 * The high-water record proves term and vote, since it is on disk before a new term or vote is acknowledged. If both of
 * its slots are intact, either the state record is equally new, or the high-water record is newer and has them itself.
 */
import type { HardState } from '@understudy/raft-core';
import type { HighWater, HighWaterRead } from '../records/high-water.js';
import { type LogPoint, type LogState, NEW_LOG_STATE, type StoredRecovery } from '../records/log-state.js';
import type { LogEvidence } from './inspect.js';

/** The state of the log after truncation behind `intact`, with the batch counter of the damaged log. */
export function planRecovery(evidence: Pick<LogEvidence, 'state' | 'highWater'>, intact: LogPoint): LogState {
  const found = evidence.state?.ok === true ? evidence.state.value : null;
  const state = found ?? NEW_LOG_STATE;
  const acknowledged = evidence.highWater.kind === 'read' ? evidence.highWater.highWater : null;
  const promise = provenPromise(found, evidence.highWater);
  const last = found === null ? NEW_LOG_STATE.last : intact;
  const { term, vote } = promise ?? highestPromise(state.hardState, acknowledged);
  const earlier = state.recovery;
  const highWaterIndex = Math.max(state.last.index, earlier?.highWaterIndex ?? 0, acknowledged?.lastIndex ?? 0);
  const highWaterTerm = Math.max(term, earlier?.highWaterTerm ?? 0);
  const voteProven = promise !== null && earlier?.voteProven !== false && acknowledged?.voteLost !== true;
  return {
    counter: Math.max(state.counter, acknowledged?.counter ?? 0),
    hardState: { term, vote, commit: provenCommit(state, last) },
    anchor: state.anchor,
    last,
    // The snapshot and the install that these refer to may be lost too.
    snapshotIndex: 0,
    installIndex: 0,
    recovery: { highWaterIndex, highWaterTerm, voteProven },
  };
}

/**
 * If the lost write had overwritten entries, those are back, with a valid chain. The commit index does not refer to them.
 * An entry with the term of the log's last one was never overwritten, nor was any before it (Raft's log matching).
 */
function provenCommit({ hardState, anchor, last }: LogState, intact: LogPoint): number {
  return Math.min(hardState.commit, intact.term === last.term ? intact.index : anchor.index);
}

type PromiseMade = Pick<HardState, 'term' | 'vote'>;

/** The newest term and vote that were acknowledged; null if a newer one may be lost. */
function provenPromise(state: LogState | null, read: HighWaterRead): PromiseMade | null {
  if (read.kind !== 'read') return null;
  const { highWater, complete } = read;
  // A blank record proves nothing: a start may have made it in the place of a lost one.
  if (state === null && highWater.counter === 0) return null;
  if (state === null || state.counter < highWater.counter) return complete ? highWater : null;
  // The lost slot may be one batch newer than the remaining one.
  if (!complete && state.counter === highWater.counter) return null;
  const { term, vote } = state.hardState;
  const kept = term > highWater.term || (term === highWater.term && (vote === highWater.vote || highWater.vote === 0));
  return kept ? state.hardState : null;
}

/** If nothing is proven, the highest term found is kept. */
function highestPromise(found: PromiseMade, acknowledged: HighWater | null): PromiseMade {
  return acknowledged !== null && acknowledged.term > found.term ? acknowledged : found;
}

/** Combines two recoveries: the higher index and term, and the weaker proof. */
export function weaker(a: StoredRecovery, b: StoredRecovery | null): StoredRecovery {
  return {
    highWaterIndex: Math.max(a.highWaterIndex, b?.highWaterIndex ?? 0),
    highWaterTerm: Math.max(a.highWaterTerm, b?.highWaterTerm ?? 0),
    voteProven: a.voteProven && b?.voteProven !== false,
  };
}
