/** Commands that change keys, and that compact their history. */
import { CompactionRequest, DeleteRangeRequest, KVService, PutRequest, TxnRequest } from '@understudy/protocol';
import { command } from './command.js';
import { bytesOfPut, bytesOfTxn } from './space-needed.js';

const { methods } = KVService;

export const put = command({
  kind: 1,
  since: 1,
  codec: PutRequest,
  permission: methods.put.permission,
  needsSpace: bytesOfPut,
  reusesRequest: true,
  apply: (request, { mvcc }) => mvcc.put(request),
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
  apply: (request, { mvcc }) => mvcc.startDeleteRange(request),
  observe: (_result, { counts }) => {
    counts.deletes += 1;
  },
});

export const txn = command({
  kind: 3,
  since: 1,
  codec: TxnRequest,
  permission: methods.txn.permission,
  needsSpace: bytesOfTxn,
  reusesRequest: true,
  apply: (request, { mvcc }) => mvcc.startTxn(request),
  observe: (result, { counts }) => {
    if (result.ok) counts.addTxn(result);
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
