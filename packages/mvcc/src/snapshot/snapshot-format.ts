/**
 * The layout of a snapshot file, which contains all records of a state at one moment.
 *
 *   magic      7 bytes "UNDSNAP", then the format version, u8
 *   header     length u32, JSON
 *   records    each: key length u32, value length u32, key, value; keys as in the store, without the prefix byte
 *   end        0xffffffff, u32
 *   padding    zeros, until the length is a multiple of 512, as etcd's tools expect of a snapshot
 *   trailer    32 bytes: SHA-256 of everything before
 *
 * Numbers are little-endian.
 */
import type { RecordsSum } from '../records/records-sum.js';

export const MAGIC = Buffer.from('UNDSNAP');
export const FORMAT_VERSION = 1;
/** Magic, version, length of the header. */
export const PREAMBLE_BYTES = 12;
export const RECORD_HEADER_BYTES = 8;
export const END_MARK = 0xffff_ffff;
export const BLOCK_BYTES = 512;
export const TRAILER_BYTES = 32;
/** Greater sizes mean damage. */
export const MAX_HEADER_BYTES = 64 * 1024;
export const MAX_RECORD_BYTES = 256 * 1024 * 1024;

/** Identifies a snapshot of etcd, which is a bbolt database: the first page has this number after its header. */
export const BBOLT_MAGIC = { at: 16, value: 0xed0c_daed } as const;

export interface SnapshotHeader {
  /** 16 hexadecimal digits. */
  readonly clusterId: string;
  /** The member that made the snapshot. */
  readonly memberId: string;
  /** Index and term of the last applied entry. */
  readonly index: number;
  readonly term: number;
  readonly revision: number;
  /** Over all records, including those of users, roles, leases and alarms. */
  readonly sum: RecordsSum;
}
