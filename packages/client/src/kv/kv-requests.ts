// Converts the arguments of puts, reads and deletes to requests of the protocol; direct calls and transactions share
// this.
import {
  type DeleteRangeRequest,
  type PutRequest,
  type RangeRequest,
  SortOrder,
  SortTarget,
} from '@understudy/protocol';
import { choice, flag, leaseId, whole } from '../contracts/arguments.js';
import { type Bytes, type KeyRange, toBytes, toWireRange } from './key-range.js';

/** A lease id; a number only if it is a safe integer. */
export type LeaseId = bigint | number;

export interface PutFields {
  /** The key is deleted when this lease ends. Default: none. */
  readonly lease?: LeaseId | undefined;
  /** Return the previous version. */
  readonly prevKv?: boolean | undefined;
  /** Keep the key's value; `value` must be empty. Fails with `INVALID_ARGUMENT` if the key does not exist. */
  readonly ignoreValue?: boolean | undefined;
  /** Keep the key's lease. */
  readonly ignoreLease?: boolean | undefined;
}

export interface ReadFields {
  /** Read the store as it was at this revision. Default: the newest. */
  readonly revision?: number | undefined;
  /**
   * `linearizable` (the default) sees every write that was answered before the read began. `serializable` is answered
   * from one member's own state, which may be behind; the header has the revision of that state.
   */
  readonly consistency?: 'linearizable' | 'serializable' | undefined;
}

export interface RangeFields extends ReadFields {
  /** The most keys to return. Default 0: all. */
  readonly limit?: number | undefined;
  /** The field to sort by. Default: the key, ascending. */
  readonly sortBy?: 'key' | 'version' | 'create' | 'modify' | 'value' | undefined;
  readonly order?: 'ascend' | 'descend' | undefined;
  readonly keysOnly?: boolean | undefined;
  readonly countOnly?: boolean | undefined;
  /** These four bounds are inclusive; 0 means no bound. */
  readonly minModRevision?: number | undefined;
  readonly maxModRevision?: number | undefined;
  readonly minCreateRevision?: number | undefined;
  readonly maxCreateRevision?: number | undefined;
}

export interface DeleteFields {
  /** Return what was deleted. */
  readonly prevKv?: boolean | undefined;
}

const TARGETS = {
  key: SortTarget.KEY,
  version: SortTarget.VERSION,
  create: SortTarget.CREATE,
  modify: SortTarget.MOD,
  value: SortTarget.VALUE,
} as const;

const SERIALIZABLE = { linearizable: false, serializable: true } as const;
const ORDERS = { ascend: SortOrder.ASCEND, descend: SortOrder.DESCEND } as const;

export function putRequest(key: Bytes, value: Bytes, fields: PutFields): PutRequest {
  return {
    key: toBytes(key),
    value: toBytes(value, 'value'),
    lease: leaseId(fields.lease ?? 0n),
    prevKv: flag('prevKv', fields.prevKv),
    ignoreValue: flag('ignoreValue', fields.ignoreValue),
    ignoreLease: flag('ignoreLease', fields.ignoreLease),
  };
}

export function rangeRequest(keys: Bytes | KeyRange, fields: RangeFields): RangeRequest {
  const { key, rangeEnd } = toWireRange(keys);
  // A sort target without an order means ascending, as in etcd's tools.
  const sorted = fields.sortBy !== undefined || fields.order !== undefined;
  const consistency = fields.consistency ?? 'linearizable';
  return {
    key,
    rangeEnd,
    limit: whole('limit', fields.limit),
    revision: whole('revision', fields.revision),
    sortOrder: sorted ? choice('order', fields.order ?? 'ascend', ORDERS) : SortOrder.NONE,
    sortTarget: choice('sortBy', fields.sortBy ?? 'key', TARGETS),
    serializable: choice('consistency', consistency, SERIALIZABLE),
    keysOnly: flag('keysOnly', fields.keysOnly),
    countOnly: flag('countOnly', fields.countOnly),
    minModRevision: whole('minModRevision', fields.minModRevision),
    maxModRevision: whole('maxModRevision', fields.maxModRevision),
    minCreateRevision: whole('minCreateRevision', fields.minCreateRevision),
    maxCreateRevision: whole('maxCreateRevision', fields.maxCreateRevision),
  };
}

export function deleteRequest(keys: Bytes | KeyRange, fields: DeleteFields): DeleteRangeRequest {
  const { key, rangeEnd } = toWireRange(keys);
  return { key, rangeEnd, prevKv: flag('prevKv', fields.prevKv) };
}
