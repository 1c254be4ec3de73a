// The options of the calls that read and write keys, and the names that each call accepts.
import type { Names } from '../contracts/arguments.js';
import { CALL_OPTIONS, type CallOptions, WRITE_OPTIONS, type WriteOptions } from '../contracts/call-options.js';
import type { DeleteFields, PutFields, RangeFields, ReadFields } from '../kv/kv-requests.js';

export interface PutOptions extends PutFields, WriteOptions {}

export const PUT_OPTIONS: Names<PutOptions> = {
  ...WRITE_OPTIONS,
  lease: true,
  prevKv: true,
  ignoreValue: true,
  ignoreLease: true,
};

export interface GetOptions extends ReadFields, CallOptions {}
export interface RangeOptions extends RangeFields, CallOptions {}

export const RANGE_OPTIONS: Names<RangeOptions> = {
  ...CALL_OPTIONS,
  revision: true,
  consistency: true,
  limit: true,
  sortBy: true,
  order: true,
  keysOnly: true,
  countOnly: true,
  minModRevision: true,
  maxModRevision: true,
  minCreateRevision: true,
  maxCreateRevision: true,
};

export interface DeleteOptions extends DeleteFields, WriteOptions {}

export const DELETE_OPTIONS: Names<DeleteOptions> = { ...WRITE_OPTIONS, prevKv: true };

export interface ScanOptions extends ReadFields, CallOptions {
  /** Leave out the values. */
  readonly keysOnly?: boolean | undefined;
  /** Keys that are requested and held at a time. Default 1000. */
  readonly pageKeys?: number | undefined;
}

export const SCAN_OPTIONS: Names<ScanOptions> = {
  ...CALL_OPTIONS,
  revision: true,
  consistency: true,
  keysOnly: true,
  pageKeys: true,
};
