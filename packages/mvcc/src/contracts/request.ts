/**
 * The requests that the state machine applies, with the fields of etcd's protocol. Revisions are safe integers: the
 * decoder must saturate above 2^53. Requests may be invalid; `request-check.ts` checks them.
 */

export const SortOrder = { none: 0, ascend: 1, descend: 2 } as const;
export type SortOrder = (typeof SortOrder)[keyof typeof SortOrder];

export const SortTarget = { key: 0, version: 1, create: 2, mod: 3, value: 4 } as const;
export type SortTarget = (typeof SortTarget)[keyof typeof SortTarget];

export interface RangeRequest {
  readonly key: Uint8Array;
  /** The exclusive end. Empty: only `key`. `\0`: every key from `key` on. */
  readonly rangeEnd: Uint8Array;
  /** 0 or below: no limit. */
  readonly limit: number;
  /** 0 or below: the current revision. */
  readonly revision: number;
  readonly sortOrder: number;
  readonly sortTarget: number;
  /** Not used here: the host orders reads and writes. */
  readonly serializable: boolean;
  readonly keysOnly: boolean;
  readonly countOnly: boolean;
  /** Bounds are inclusive; 0 means no bound. */
  readonly minModRevision: number;
  readonly maxModRevision: number;
  readonly minCreateRevision: number;
  readonly maxCreateRevision: number;
}

export interface PutRequest {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
  /** 0n: no lease. */
  readonly lease: bigint;
  readonly prevKv: boolean;
  /** Keep the current value of the key; `value` must be empty. */
  readonly ignoreValue: boolean;
  /** Keep the current lease of the key; `lease` must be 0n. */
  readonly ignoreLease: boolean;
}

export interface DeleteRangeRequest {
  readonly key: Uint8Array;
  readonly rangeEnd: Uint8Array;
  readonly prevKv: boolean;
}

export const CompareResult = { equal: 0, greater: 1, less: 2, notEqual: 3 } as const;
export type CompareResult = (typeof CompareResult)[keyof typeof CompareResult];

export const CompareTarget = { version: 0, create: 1, mod: 2, value: 3, lease: 4 } as const;
export type CompareTarget = (typeof CompareTarget)[keyof typeof CompareTarget];

/** `result` relates the stored value to the given one: `greater` holds if stored > given. */
export interface Compare {
  readonly result: number;
  readonly target: number;
  readonly key: Uint8Array;
  /** As in a range request. The comparison must hold for every key of the range. */
  readonly rangeEnd: Uint8Array;
  /** The field that `target` selects is used. If it is absent, it counts as zero or empty. */
  readonly version?: number | undefined;
  readonly createRevision?: number | undefined;
  readonly modRevision?: number | undefined;
  readonly value?: Uint8Array | undefined;
  readonly lease?: bigint | undefined;
}

/** Exactly one is set. */
export interface RequestOp {
  readonly requestRange?: RangeRequest | undefined;
  readonly requestPut?: PutRequest | undefined;
  readonly requestDeleteRange?: DeleteRangeRequest | undefined;
  readonly requestTxn?: TxnRequest | undefined;
}

export interface TxnRequest {
  readonly compare: readonly Compare[];
  readonly success: readonly RequestOp[];
  readonly failure: readonly RequestOp[];
}
