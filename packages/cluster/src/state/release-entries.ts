/**
 * The entries that give a typed state its first value and its versions, from cluster version 6 on. A request may be larger
 * than an entry, so it travels in parts: `key u48 | number of the part u32 | number of parts u32 | bytes`, little-endian.
 */

import { randomInt } from 'node:crypto';
import { encodeClone } from './clone-format.js';
import { encodeEntry, RELEASE_PART } from './entries.js';
import { decodeValue } from './typed/encoding.js';
import type { PathTree } from './typed/paths.js';

/** Records the paths of the state for the first time. */
export interface Adoption {
  readonly kind: 'adoption';
  /** The version of the proposer's code, whose shape the state has. */
  readonly version: number;
  /** The hash of the proposer's fields. */
  readonly shape: string;
  readonly paths: PathTree;
  /** The first value of a new cluster. */
  readonly initial: object | undefined;
}

/** Raises the version, runs `migrate`, and records the paths of that version. */
export interface Migration {
  readonly kind: 'migration';
  readonly version: number;
  readonly paths: PathTree;
  readonly time: number;
}

export type ReleaseRequest = Adoption | Migration;

/** The first parts of a request, in base64. They are part of the checkpoint. */
export interface PendingParts {
  readonly key: number;
  readonly parts: readonly string[];
}

const KEY_BYTES = 6;
const NUMBER_AT = KEY_BYTES;
const COUNT_AT = NUMBER_AT + 4;
const HEADER_BYTES = COUNT_AT + 4;
const PART_BYTES = 1024 * 1024;

/** The entries must be proposed in order. */
export function encodeRelease(request: ReleaseRequest): Uint8Array[] {
  // The tree has two levels for each level of `initial`, which may be too many for a clone.
  const bytes = encodeClone({ ...request, paths: JSON.stringify(request.paths) });
  const header = Buffer.alloc(HEADER_BYTES);
  const count = Math.ceil(bytes.length / PART_BYTES);
  header.writeUIntLE(randomInt(2 ** (8 * KEY_BYTES) - 1), 0, KEY_BYTES);
  header.writeUInt32LE(count, COUNT_AT);
  return Array.from({ length: count }, (_, number) => {
    header.writeUInt32LE(number, NUMBER_AT);
    const part = bytes.subarray(number * PART_BYTES, (number + 1) * PART_BYTES);
    return encodeEntry(RELEASE_PART, Buffer.concat([header, part]));
  });
}

/** Returns the request after its last part. A first part replaces an incomplete request, whose proposer may have failed. */
export function addPart(tables: { pendingParts: PendingParts | null }, entry: Buffer): ReleaseRequest | null {
  const key = entry.readUIntLE(0, KEY_BYTES);
  const number = entry.readUInt32LE(NUMBER_AT);
  const pending = number === 0 ? { key, parts: [] } : tables.pendingParts;
  if (pending?.key !== key || pending.parts.length !== number) return null;
  const parts = [...pending.parts, entry.toString('base64', HEADER_BYTES)];
  const isComplete = parts.length === entry.readUInt32LE(COUNT_AT);
  tables.pendingParts = isComplete ? null : { key, parts };
  if (!isComplete) return null;
  const request = decodeValue<Record<'paths', string>>(Buffer.concat(parts.map((part) => Buffer.from(part, 'base64'))));
  return { ...request, paths: JSON.parse(request.paths) } as ReleaseRequest;
}
