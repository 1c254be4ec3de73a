// The part of a `Keyspace` on which locks, elections, updates and registrations are built. `Keyspace` documents each member.
import type { RequestOp } from '@understudy/protocol';
import type { WriteOptions } from '../contracts/call-options.js';
import type { Bytes, KeyRange } from '../kv/key-range.js';
import type { DeleteResult, GetResult, RangeResult } from '../kv/kv-results.js';
import type { TxnSpec } from '../kv/txn.js';
import type { TxnResultOf } from '../kv/txn-types.js';
import type { Leases } from '../leases/leases.js';
import type { Watcher, WatchOptions } from '../watch/watcher.js';
import type { GetOptions, RangeOptions } from './key-options.js';

export interface Keys {
  readonly lease: Leases;
  readonly clusterSignal: AbortSignal;
  get(key: Bytes, options: GetOptions): Promise<GetResult>;
  getAll(prefix: Bytes, options: RangeOptions): Promise<RangeResult>;
  delete(key: Bytes, options: WriteOptions): Promise<DeleteResult>;
  txn<const S extends readonly RequestOp[] = [], const F extends readonly RequestOp[] = []>(
    txn: TxnSpec<S, F>,
    options: WriteOptions,
  ): Promise<TxnResultOf<S, F>>;
  watch(keys: Bytes | KeyRange, options: WatchOptions): Watcher;
}
