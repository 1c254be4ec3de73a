/**
 * Scans a log beside a state machine whose durable position is known. A damaged log is scanned again as a compaction of
 * the damage would leave it, so what is kept passes the same checks as any log. Writes nothing.
 */
import { compareBytes } from '@understudy/store';
import { type LogStore, visitRange } from '../contracts/log-store.js';
import { decodeIdentity } from '../records/identity.js';
import { ENTRIES_END, entryKey, IDENTITY_KEY, INSTALL_KEY, SNAPSHOT_KEY, STATE_KEY } from '../records/keys.js';
import { type AppliedEntry, encodeState, type LogPoint, type LogState, pointOf } from '../records/log-state.js';
import { decodeSnapshot } from '../records/snapshot-record.js';
import { anchorAfterDamage, type DamagedLog, provenBounds, withAppliedTail } from './applied-damage.js';
import { EntryRuns } from './entry-runs.js';
import { type LogScan, readIntactEntry, readRecord, type ScanDeps, scanLog } from './scan.js';

export interface AppliedScan extends LogScan {
  /** Set if the log is healthy only once its damage is compacted. Records beyond its end go up to `highestIndex`. */
  readonly compacted?: { readonly highestIndex: number };
}

type ScanDone = (error: unknown, scan: AppliedScan | null) => void;

/** Scans the log, treating damage up to `applied` as compacted. Without `applied`, this is `scanLog`. */
export function scanApplied(
  deps: ScanDeps & { readonly store: LogStore },
  applied: AppliedEntry | undefined,
  done: ScanDone,
): void {
  if (applied === undefined) {
    scanLog(deps, done);
    return;
  }
  const { store } = deps;
  // `work` may throw, since it reads the store. What `then` throws is not the result of the scan.
  const step = <T>(work: () => T, then: (value: T) => void): void => {
    let value: T;
    try {
      value = work();
    } catch (error) {
      done(error, null);
      return;
    }
    then(value);
  };
  const rescan = (log: DamagedLog): void =>
    scanLog({ ...deps, store: viewOf(store, log) }, (error, scan) => {
      if (scan === null) done(error, null);
      else if (scan.verdict.kind === 'damaged')
        step(
          () => onlyProven(log, scan),
          (proven) => done(null, proven),
        );
      else done(null, { ...scan, compacted: { highestIndex: log.runs.highestIndex } });
    });
  const survey = (log: DamagedLog): void =>
    findRuns(store, log, (error) => {
      if (error !== null) done(error, null);
      else
        step(
          () => compactedState(store, log),
          (state) => rescan({ ...log, state }),
        );
    });
  scanLog({ ...deps, onEntry: () => undefined }, (error, scan) => {
    if (scan === null) return done(error, null);
    if (scan.verdict.kind !== 'damaged') return scanLog(deps, done);
    step(
      () => damagedLog(store, scan, { index: applied.index, term: applied.term }),
      (log) => (log === null ? scanLog(deps, done) : survey(log)),
    );
  });
}

/** Null without a state record, or if the log never had the applied entry. */
function damagedLog(store: LogStore, { evidence }: LogScan, applied: AppliedEntry): DamagedLog | null {
  if (evidence.state?.ok !== true) return null;
  const found = evidence.state.value;
  const acknowledged = evidence.highWater.kind === 'read' ? evidence.highWater.highWater : null;
  if (applied.index > Math.max(found.last.index, acknowledged?.lastIndex ?? 0)) return null;
  if (applied.term > Math.max(found.hardState.term, acknowledged?.term ?? 0)) return null;
  const identity = readRecord(store, IDENTITY_KEY, decodeIdentity);
  const state = withAppliedTail(found, evidence, applied, identity?.ok ? identity.value.bootCount : null);
  const pointAt = (index: number): LogPoint | null => {
    const read = readIntactEntry(store, index);
    return read && pointOf(read);
  };
  return { state, runs: new EntryRuns(state.last), applied, pointAt };
}

function findRuns(store: LogStore, { state, runs }: DamagedLog, done: (error: Error | null) => void): void {
  visitRange(
    store,
    { gte: entryKey(state.anchor.index + 1), lt: ENTRIES_END },
    (records, next) => {
      for (const { key, value } of records) runs.add(key, value);
      next(null);
    },
    done,
  );
}

/** The record of a snapshot that the state machine contains may be lost too. */
function compactedState(store: LogStore, log: DamagedLog): LogState {
  const { snapshotIndex } = log.state;
  const snapshot = readRecord(store, SNAPSHOT_KEY, decodeSnapshot);
  const isKept = (snapshot?.ok && snapshot.value.index === snapshotIndex) || snapshotIndex > log.applied.index;
  return { ...beginningAfter(anchorAfterDamage(log), log.state), snapshotIndex: isKept ? snapshotIndex : 0 };
}

function beginningAfter(anchor: LogPoint, state: LogState): LogState {
  const commit = Math.max(state.hardState.commit, anchor.index);
  return { ...state, anchor, hardState: { ...state.hardState, commit } };
}

/** The store with `state` as its state record, and without the records whose deletion was lost. */
function viewOf(store: LogStore, { state, runs }: DamagedLog): ScanDeps['store'] {
  const end = runs.mayContinue ? ENTRIES_END : entryKey(state.last.index + 1);
  const unused = unusedKeys(state);
  return {
    getSync: (key) => {
      if (compareBytes(key, STATE_KEY) === 0) return encodeState(state);
      return unused.some((other) => compareBytes(key, other) === 0) ? undefined : store.getSync(key);
    },
    cursor: ({ lt = end, ...range }) => store.cursor({ ...range, lt: compareBytes(lt, end) < 0 ? lt : end }),
  };
}

/** The keys of the snapshot and the install, as far as the state does not refer to them. */
export function unusedKeys({ snapshotIndex, installIndex }: LogState): Uint8Array[] {
  return [...(snapshotIndex === 0 ? [SNAPSHOT_KEY] : []), ...(installIndex === 0 ? [INSTALL_KEY] : [])];
}

function onlyProven(log: DamagedLog, scan: LogScan): LogScan {
  const { anchor, last } = provenBounds(log, scan.evidence, scan.intact);
  const first = log.state.anchor.index + 1;
  return {
    ...scan,
    intact: last,
    evidence: { ...scan.evidence, state: { ok: true, value: beginningAfter(anchor, log.state) } },
    leftovers: anchor.index < first ? scan.leftovers : { from: scan.leftovers?.from ?? first, through: anchor.index },
  };
}
