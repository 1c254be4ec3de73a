/**
 * Decides whether the log of a directory is in its LevelDB or in its segments. Format 1 has only the LevelDB. Its release
 * does not see segments: it takes them for a lost log, and begins a recovering one in the LevelDB. That must never be
 * believed instead of the segments.
 */

import { promisify } from 'node:util';
import type { Store } from '@understudy/store';
import { readRecord } from '../checks/scan.js';
import type { LogStore } from '../contracts/log-store.js';
import { encodeIdentity } from '../records/identity.js';
import { IDENTITY_KEY, STATE_KEY } from '../records/keys.js';
import { decodeState, encodeState, type LogState } from '../records/log-state.js';

/** The only record of a LevelDB beside segments: the identity of no member. The release of format 1 stops at it. */
const NOBODY = encodeIdentity({
  memberId: 0,
  clusterId: 0,
  directoryId: '0'.repeat(32),
  bootCount: 0,
  formerClusterId: 0,
});

/** True if the LevelDB has a log. If there are segments, only a state record means that: others may be left of a move. */
export async function hasLog(level: Store, hasSegments: boolean): Promise<boolean> {
  if (stateOf(level) !== undefined) return true;
  return !hasSegments && !isOnlyLock(level) && (await hasRecords(level));
}

/** True if the LevelDB has a log that is not recovering. */
export function hasWholeLog(level: Store): boolean {
  return stateOf(level)?.recovery === null;
}

/**
 * For a LevelDB that has a log beside segments: the segments, if that log is recovering and they have everything that it
 * has or misses; else null. `open` is only called if it is recovering; what it opened is closed unless it is returned.
 */
export async function segmentsInstead(level: Store, open: () => Promise<LogStore>): Promise<LogStore | null> {
  const begun = stateOf(level);
  const acknowledged = begun?.recovery?.highWaterIndex ?? 0;
  if (begun == null || acknowledged === 0) return null;
  const segments = await open();
  const kept = stateOf(segments);
  if (kept != null && kept.last.index >= Math.max(acknowledged, begun.last.index))
    return continued(segments, kept, begun);
  await promisify(segments.close).call(segments);
  return null;
}

/** The segments with the batch counter, term and vote of the other log, which the high-water record has followed. */
function continued(segments: LogStore, kept: LogState, begun: LogState): LogStore {
  // After a start that ended before it had emptied the LevelDB.
  if (kept.counter > begun.counter) return segments;
  const [own, other] = [kept.hardState, begun.hardState];
  const { term, vote } = other.term > own.term || (other.term === own.term && other.vote !== 0) ? other : own;
  let state: Uint8Array | null = encodeState({
    ...kept,
    counter: begun.counter + 1,
    hardState: { term, vote, commit: kept.hardState.commit },
  });
  return {
    getSync: (key) => (state !== null && Buffer.compare(key, STATE_KEY) === 0 ? state : segments.getSync(key)),
    batch: (writes, options, then) => {
      state = null;
      segments.batch(writes, options, then);
    },
    cursor: (range) => segments.cursor(range),
    clear: (range, then) => segments.clear(range, then),
    close: (then) => segments.close(then),
  };
}

/**
 * Leaves the LevelDB beside segments as nothing but their lock, and frees the space of its records. The state record
 * goes first, since it decides where the log is. The identity is replaced last: until then, a later start does this
 * again.
 */
export async function leaveOnlyLock(level: Store): Promise<void> {
  if (isOnlyLock(level)) return;
  if (await hasRecords(level)) {
    await promisify(level.batch).call(level, [{ type: 'del', key: STATE_KEY }], { sync: true });
    await promisify(level.clear).call(level, { lt: IDENTITY_KEY });
    await promisify(level.reclaim).call(level, {});
  }
  await promisify(level.batch).call(level, [{ type: 'put', key: IDENTITY_KEY, value: NOBODY }], { sync: true });
}

export function isOnlyLock(level: Store): boolean {
  const identity = level.getSync(IDENTITY_KEY);
  return identity !== undefined && Buffer.compare(identity, NOBODY) === 0;
}

/** Undefined if there is no state record, null if it is damaged. */
function stateOf(store: LogStore): LogState | null | undefined {
  const record = readRecord(store, STATE_KEY, decodeState);
  if (record === null) return undefined;
  return record.ok ? record.value : null;
}

async function hasRecords(level: Store): Promise<boolean> {
  const cursor = level.cursor({});
  try {
    return (await promisify(cursor.next).call(cursor, 1)).length > 0;
  } finally {
    cursor.close();
  }
}
