export { type Permission, PermissionType, type UserRecord } from './auth/auth-record.js';
export type { AuthOutcome, AuthState, Caller } from './auth/auth-state.js';
export type { Event, KeyValue } from './contracts/key-value.js';
export { bytesOfResults, EventType, RESULT_BYTES } from './contracts/key-value.js';
export type { Damage, MvccErrorCode } from './contracts/mvcc-error.js';
export { isDamagedRecord, MvccError } from './contracts/mvcc-error.js';
export type { MvccOptions } from './contracts/options.js';
export { resolveOptions } from './contracts/options.js';
export type { AuthReason, Outcome, Reason, Refusal } from './contracts/outcome.js';
export type {
  Compare,
  DeleteRangeRequest,
  PutRequest,
  RangeRequest,
  RequestOp,
  TxnRequest,
} from './contracts/request.js';
export { CompareResult, CompareTarget, SortOrder, SortTarget } from './contracts/request.js';
export type {
  DeleteRangeResponse,
  PutResponse,
  RangeResponse,
  ResponseHeader,
  ResponseOp,
  TxnResponse,
} from './contracts/response.js';
export { type RevisionRaise, recoveredRevision, revisionFloor } from './history/recovered-revision.js';
export type { HashSteps, HashWalk, KvHash } from './history/state-hash.js';
export type { LeaseView } from './key-index/lease-table.js';
export type { PrefixSize } from './key-index/prefix-sizes.js';
export type { LeaseCheckpoint, Lessor } from './leases/lessor.js';
export type { OpenOutcome } from './mvcc.js';
export { Mvcc } from './mvcc.js';
export type { MvccStats } from './mvcc-stats.js';
export { verifyRecord } from './records/record-damage.js';
export type { RecordsSum } from './records/records-sum.js';
export type { Memory, MemoryUse } from './requests/memory-use.js';
export { type Allowance, NO_RESPONSE } from './requests/omissions.js';
export type { RangeCursor } from './requests/range-cursor.js';
export { checkDeleteRange, checkPermission, checkPut, checkRange, checkTxn } from './requests/request-check.js';
export type { WriteSize } from './requests/response-size.js';
export type { Comparisons, OpenTxn } from './requests/txn.js';
export { KvSalvage } from './salvage/kv-salvage.js';
export { sumOfRecord } from './salvage/record-sum.js';
export { VersionPool } from './salvage/version-pool.js';
export type { EtcdHash } from './snapshot/etcd-hash.js';
export type { HistoryCopy } from './snapshot/history-copy.js';
export { packSnapshot } from './snapshot/pack-snapshot.js';
export type { SnapshotChange, SnapshotContent } from './snapshot/snapshot-content.js';
export type { SnapshotHeader } from './snapshot/snapshot-format.js';
export type { ParsedSnapshot } from './snapshot/snapshot-parser.js';
export {
  type ReadSnapshotOptions,
  readSnapshot,
  type SnapshotSink,
  type SnapshotStatus,
  verifySnapshot,
} from './snapshot/snapshot-reader.js';
export { encodeSnapshot, writeSnapshot } from './snapshot/snapshot-writer.js';
export { type UnpackedSnapshot, unpackSnapshot } from './snapshot/unpack-snapshot.js';
export { LongChange } from './state/long-change.js';
export type { FlushBatch, FlushWalk } from './storage/flush.js';
export type { IndexSave } from './storage/index-save.js';
export type { SavedIndex } from './storage/indexed-records.js';
export type { MvccDeps } from './storage/mvcc-deps.js';
export { type RaisedRevision, raiseRevision } from './storage/raise-revision.js';
export type { StoredRecords, StoredVersion } from './storage/stored-records.js';
export type { CheckOutcome, UnreadCheck } from './storage/unread-check.js';
export { type Alarm, type AlarmTable, AlarmType } from './tables/alarm-table.js';
export type { LongRevision } from './watch/long-revision.js';
export type { Watch, WatchBatch, WatchRequest, WatchSink } from './watch/watcher.js';
