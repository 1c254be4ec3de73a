/** Commands that change keys, and that compact their history. */
import {
  CompactionRequest,
  DeleteRangeRequest,
  KVService,
  PutRequest,
  type RequestOp,
  TxnRequest,
} from '@understudy/protocol';
import { command } from './command.js';
import { rangeDeletion, txnDeletion } from './deletions.js';

/** What a key adds to the state, beyond its own bytes and those of its value. */
const KEY_OVERHEAD_BYTES = 256;

const { methods } = KVService;

export const put = command({
  kind: 1,
  since: 1,
  codec: PutRequest,
  permission: methods.put.permission,
  needsSpace: bytesOfPut,
  reusesRequest: true,
  apply: (request, { mvcc }, _entry, allowance) => mvcc.put(request, allowance),
  // Including refused ones, as in etcd.
  observe: (_result, { counts }) => {
    counts.puts += 1;
  },
});

export const deleteRange = command({
  kind: 2,
  since: 1,
  codec: DeleteRangeRequest,
  permission: methods.deleteRange.permission,
  // Deleting must be possible when there is no space.
  needsSpace: 0,
  reusesRequest: true,
  apply: (request, { mvcc }, _entry, allowance) => mvcc.startDeleteRange(request, allowance),
  observe: (result, { counts, listener }, request, caller) => {
    counts.deletes += 1;
    const deletion = result.ok ? rangeDeletion(request, result, caller) : null;
    if (deletion !== null) listener.deleted(deletion);
  },
});

export const txn = command({
  kind: 3,
  since: 1,
  codec: TxnRequest,
  permission: methods.txn.permission,
  needsSpace: bytesOfTxn,
  reusesRequest: true,
  apply: (request, { mvcc }, _entry, allowance) => mvcc.startTxn(request, allowance),
  observe: (result, { counts, listener }, request, caller) => {
    if (!result.ok) return;
    counts.addTxn(result);
    const deletion = txnDeletion(request, result, caller);
    if (deletion !== null) listener.deleted(deletion);
  },
});

export const compact = command({
  kind: 4,
  since: 1,
  codec: CompactionRequest,
  permission: methods.compact.permission,
  needsSpace: 0,
  apply: ({ revision }, { mvcc }) => mvcc.compact(revision),
  observe: (result, { counts }) => {
    if (result.ok) counts.compactionBegan();
  },
});

/** Proposed by the leader, by `--auto-compaction-mode`. */
export const compactByPolicy = command({ ...compact, kind: 45, since: 1, permission: null });

function bytesOfPut({ key, value }: PutRequest): number {
  return KEY_OVERHEAD_BYTES + key.length + value.length;
}

/** Bytes of the larger branch. */
function bytesOfTxn({ success, failure }: TxnRequest): number {
  return Math.max(bytesOfOps(success), bytesOfOps(failure));
}

function bytesOfOps(ops: readonly RequestOp[]): number {
  let bytes = 0;
  for (const { requestPut, requestTxn } of ops) {
    if (requestPut !== undefined) bytes += bytesOfPut(requestPut);
    else if (requestTxn !== undefined) bytes += bytesOfTxn(requestTxn);
  }
  return bytes;
}
