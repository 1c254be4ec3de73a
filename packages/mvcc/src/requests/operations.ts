/**
 * The operations range, put and delete, alone or within a transaction. They see earlier changes of the transaction and
 * do not end the revision. Requests must have been checked: only a range can be refused here, because of its revision.
 */
import { endOf, keyOf } from '../contracts/key-bytes.js';
import { bytesOfResults, type KeyValue, RESULT_BYTES } from '../contracts/key-value.js';
import type { Outcome, Refusal } from '../contracts/outcome.js';
import type { DeleteRangeRequest, PutRequest, RangeRequest } from '../contracts/request.js';
import type { DeleteRangeResponse } from '../contracts/response.js';
import { KeyCursor } from '../key-index/key-cursor.js';
import type { KeyEntry } from '../key-index/key-entry.js';
import { keyValueOf, valueBytesOf } from '../records/version-record.js';
import type { KvState } from '../state/kv-state.js';
import { asDamagedRecord, noSteps, Pace, STEP_KEYS, type Steps } from '../state/long-change.js';
import type { Candidate } from './candidate.js';
import type { Omissions } from './omissions.js';
import { RangeCursor } from './range-cursor.js';
import { readRevision, select } from './selection.js';

/** What a range reads between two checks of its pace. */
const PIECE_KEYS = 16;
const PIECE_BYTES = 256 * 1024;

export interface RangeFound {
  readonly kvs: KeyValue[];
  readonly more: boolean;
  readonly count: number;
}

/** Stands for a range that is left out of an incomplete response. */
export const NOTHING_FOUND: RangeFound = { kvs: [], more: false, count: 0 };

export function runRange(state: KvState, request: RangeRequest): RangeFound | Refusal {
  const revision = readRevision(state, request.revision);
  if (typeof revision !== 'number') return revision;
  const { candidates, count, more } = select(state, request, revision);
  const kvs = new Array<KeyValue>(candidates.length);
  for (let i = 0; i < kvs.length; i++) kvs[i] = (candidates[i] as Candidate).keyValue(state, request.keysOnly);
  return { kvs, more, count };
}

/** Like `runRange`, in steps, for a range that is not a single key. Its revision must have been checked. */
export function* readKeys(state: KvState, request: RangeRequest, pace: Pace, omissions: Omissions): Steps<RangeFound> {
  const revision = request.revision > 0 ? request.revision : state.visibleRevision;
  const cursor = new RangeCursor(state, request, revision, () => {});
  const kvs: KeyValue[] = [];
  try {
    for (let [isPrepared, heldBytes] = [false, 0]; !isPrepared;) {
      isPrepared = cursor.prepare(STEP_KEYS);
      const addedBytes = Math.max(0, cursor.orderedBytes - heldBytes);
      if (!omissions.admits(addedBytes)) return NOTHING_FOUND;
      heldBytes += addedBytes;
      if (!isPrepared) yield;
    }
    for (;;) {
      const piece = cursor.next(PIECE_KEYS, PIECE_BYTES);
      if (piece.length === 0) break;
      if (!omissions.admits(bytesOfResults(piece))) return NOTHING_FOUND;
      for (const kv of piece) kvs.push(kv);
      if (pace.isDue('read', PIECE_KEYS)) yield;
    }
    return { kvs, more: cursor.more, count: cursor.count };
  } finally {
    cursor.close();
  }
}

export function lacksLease(state: KvState, request: PutRequest): boolean {
  return request.lease !== 0n && state.leases.get(request.lease) === undefined;
}

/** Whether the put keeps the value or the lease of a key that does not exist. */
export function lacksPrevious(state: KvState, request: PutRequest): boolean {
  return (request.ignoreValue || request.ignoreLease) && liveEntry(state, request.key) === undefined;
}

/** Returns the previous version if the request asks for it. */
export function runPut(state: KvState, request: PutRequest, omissions: Omissions): KeyValue | undefined {
  let value = request.value;
  let lease = request.lease === 0n ? null : (state.leases.get(request.lease) ?? null);
  let prevKv: KeyValue | undefined;
  if (request.prevKv || request.ignoreValue || request.ignoreLease) {
    const entry = liveEntry(state, request.key);
    if (entry !== undefined) {
      if (request.ignoreLease) lease = entry.lease;
      if (request.ignoreValue) value = valueBytesOf(state.reader.copy(entry, entry.newest));
      if (request.prevKv) prevKv = previousOf(state, entry, omissions);
    }
  }
  state.put(request.key, value, lease);
  return prevKv;
}

export interface Deleted {
  readonly deleted: number;
  readonly prevKvs: KeyValue[];
}

/** For a single key. */
export function deleteKey(state: KvState, request: DeleteRangeRequest, omissions: Omissions): Deleted {
  const entry = liveEntry(state, request.key);
  if (entry === undefined) return { deleted: 0, prevKvs: [] };
  const prevKv = request.prevKv ? previousOf(state, entry, omissions) : undefined;
  state.delete(entry);
  return { deleted: 1, prevKvs: prevKv === undefined ? [] : [prevKv] };
}

/** For a range that is not a single key. */
export function* deleteKeys(
  state: KvState,
  request: DeleteRangeRequest,
  pace: Pace,
  omissions: Omissions,
): Steps<Deleted> {
  const prevKvs: KeyValue[] = [];
  let deleted = 0;
  // Valid for all steps, since deletions do not add keys to the index or remove them from it.
  const cursor = new KeyCursor(state.index, keyOf(request.key), endOf(request.rangeEnd));
  for (let entry = cursor.nextLive(); entry !== null; entry = cursor.nextLive()) {
    if (pace.isDue(request.prevKv && !omissions.any ? 'read' : 'visit')) yield;
    while (request.prevKv && !omissions.any && prevKvs.length === deleted) {
      try {
        const prevKv = previousOf(state, entry, omissions);
        if (prevKv !== undefined) prevKvs.push(prevKv);
      } catch (error) {
        yield asDamagedRecord(error);
      }
    }
    state.delete(entry);
    deleted++;
  }
  return { deleted, prevKvs };
}

/** Like `deleteKeys`, but ends the revision, after the steps of `beforeEnd`. */
export function* deleteRangeInSteps(
  state: KvState,
  request: DeleteRangeRequest,
  omissions: Omissions,
  beforeEnd: () => Steps<void> = noSteps,
): Steps<Outcome<DeleteRangeResponse>> {
  const deleted = yield* deleteKeys(state, request, new Pace(state.now), omissions);
  yield* beforeEnd();
  return omissions.mark(endDeletion(state, deleted));
}

/** Ends the revision of the deletion. */
export function endDeletion(state: KvState, { deleted, prevKvs }: Deleted): Outcome<DeleteRangeResponse> {
  return { ok: true, header: undefined, revision: state.endRevision(), deleted, prevKvs };
}

function previousOf(state: KvState, entry: KeyEntry, omissions: Omissions): KeyValue | undefined {
  if (!omissions.admits(RESULT_BYTES + entry.size)) return undefined;
  try {
    return keyValueOf(state.reader.copy(entry, entry.newest), false);
  } catch (error) {
    omissions.add(error);
    return undefined;
  }
}

function liveEntry(state: KvState, key: Uint8Array): KeyEntry | undefined {
  const entry = state.index.get(keyOf(key));
  return entry?.live === true ? entry : undefined;
}
