/** Rebuilds the state from its records: with the saved index if there is one that fits, else from all of them. */
import type { Damage } from '../contracts/mvcc-error.js';
import type { ResolvedOptions } from '../contracts/options.js';
import { revisionRange, stateRange } from '../records/record-key.js';
import { RunningSum } from '../records/records-sum.js';
import { KvState } from '../state/kv-state.js';
import { IndexedRecords } from './indexed-records.js';
import type { MvccDeps } from './mvcc-deps.js';
import { type Opened, OpenScan } from './open-scan.js';
import { UnreadCheck } from './unread-check.js';

type StateOutcome =
  | { readonly ok: true; readonly state: KvState; readonly opened: Opened; readonly unread: UnreadCheck | null }
  | { readonly ok: false; readonly damage: Damage };

type Done = (error: Error | null, outcome: StateOutcome | null) => void;

export function openState(deps: MvccDeps, options: ResolvedOptions, done: Done): void {
  const { store, prefix, savedIndex, expectedSum } = deps;
  if (savedIndex === undefined || deps.records !== undefined) {
    openFromAll(deps, options, done);
    return;
  }
  const state = new KvState(deps, options);
  const sum = new RunningSum();
  const records = new IndexedRecords(store, prefix, savedIndex, state, sum);
  const scan = new OpenScan(
    records,
    state,
    expectedSum,
    options.openRecords,
    (error, outcome) => {
      const { unread } = records;
      if (error !== null) done(error, null);
      else if (outcome?.ok !== true || unread === null) openFromAll(deps, options, done);
      else {
        // Opened now, while the store is as the index says.
        const cursor = store.cursor(revisionRange(prefix, 0, unread.revision));
        done(null, opened(state, outcome.opened, new UnreadCheck(cursor, unread.sum, unread.revision)));
      }
    },
    sum,
  );
  scan.run();
}

function openFromAll(deps: MvccDeps, options: ResolvedOptions, done: Done): void {
  const { store, prefix, records, expectedSum } = deps;
  const state = new KvState(deps, options);
  const cursor = records ?? store.cursor(stateRange(prefix));
  new OpenScan(cursor, state, expectedSum, options.openRecords, (error, outcome) => {
    done(error, outcome?.ok === true ? opened(state, outcome.opened, null) : outcome);
  }).run();
}

function opened(state: KvState, from: Opened, unread: UnreadCheck | null): StateOutcome {
  if (from.meta !== null) state.restoreRevisions(from.meta);
  return { ok: true, state, opened: from, unread };
}
