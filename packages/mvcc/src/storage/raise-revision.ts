/**
 * Raises the revision of a restored state above all revisions that its former clients may have seen, and marks
 * everything before as compacted. So a read or a watch at an earlier revision gets an error, instead of silently
 * missing writes that the restore has undone.
 */
import type { Store, StoreWrite } from '@understudy/store';
import { MAX_RAISED_REVISION } from '../history/recovered-revision.js';
import { metaKey } from '../records/record-key.js';
import { RecordKind, type RecordsSum, RunningSum } from '../records/records-sum.js';
import { decodeMeta, encodeMeta, stateChecksumOf } from '../records/state-record.js';
import { FIRST_REVISION } from '../state/kv-state.js';

export interface RaisedRevision {
  /** To be written in one batch with `sum`, before the state is opened. */
  readonly write: StoreWrite;
  readonly sum: RecordsSum;
  readonly revision: number;
}

/** `sum` is the sum of the stored state. Throws a RangeError if the new revision would be above 2^52. */
export function raiseRevision(store: Store, prefix: number, sum: RecordsSum, by: number): RaisedRevision {
  const key = metaKey(prefix);
  const stored = store.getSync(key);
  const before = stored === undefined ? { revision: FIRST_REVISION, scrubbed: -1 } : decodeMeta(stored);
  const revision = before.revision + by;
  if (!Number.isSafeInteger(by) || by < 1 || revision > MAX_RAISED_REVISION) {
    throw new RangeError(
      `the revision cannot go up by ${by}: it is ${before.revision}, and may come to ${MAX_RAISED_REVISION}`,
    );
  }
  const value = encodeMeta({ revision, compacted: revision, scrubbed: before.scrubbed });
  const running = new RunningSum(sum);
  if (stored !== undefined) running.subtract(RecordKind.meta, 0, 0, stateChecksumOf(stored));
  running.add(RecordKind.meta, 0, 0, stateChecksumOf(value));
  return { write: { type: 'put', key, value }, sum: running.value(), revision };
}
