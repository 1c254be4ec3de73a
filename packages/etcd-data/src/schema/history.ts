/** The bucket `key`: one entry for each change, under its revision. And the rules that every history keeps. */
import { KeyValue } from '@understudy/protocol';
import type { Entry } from '../bolt/bolt-page.js';
import { damaged, EtcdDataError } from '../etcd-data-error.js';
import type { Change, EtcdState } from '../etcd-state.js';
import { decodeAs, encodeAs } from './protobuf-fields.js';

const SEPARATOR_AT = 8;
const SUB_AT = 9;
const REVISION_BYTES = 17;
const SEPARATOR = '_'.charCodeAt(0);
const TOMBSTONE = 't'.charCodeAt(0);
/** The revision of an empty store. No change has it. */
export const FIRST_REVISION = 1;

type Position = Pick<Change, 'modRevision' | 'sub' | 'deleted'>;

export function decodeRevision(bytes: Buffer): Position {
  const deleted = bytes.length === REVISION_BYTES + 1 && bytes[REVISION_BYTES] === TOMBSTONE;
  if ((bytes.length !== REVISION_BYTES && !deleted) || bytes[SEPARATOR_AT] !== SEPARATOR) {
    throw damaged(`0x${bytes.toString('hex', 0, 2 * REVISION_BYTES)} is no revision`);
  }
  const modRevision = bytes.readUInt32BE(0) * 2 ** 32 + bytes.readUInt32BE(4);
  if (!Number.isSafeInteger(modRevision)) {
    throw new EtcdDataError('unsupported', `revision ${bytes.readBigUInt64BE(0)} is above the limit of 2^53 - 1`);
  }
  if (bytes.readUInt32BE(SUB_AT) !== 0) throw damaged(`revision ${modRevision} has more than 2^32 changes`);
  return { modRevision, sub: bytes.readUInt32BE(SUB_AT + 4), deleted };
}

export function encodeRevision({ modRevision, sub, deleted }: Position): Buffer {
  const bytes = Buffer.allocUnsafe(REVISION_BYTES + (deleted ? 1 : 0));
  bytes.writeBigInt64BE(BigInt(modRevision), 0);
  bytes[SEPARATOR_AT] = SEPARATOR;
  bytes.writeBigInt64BE(BigInt(sub), SUB_AT);
  if (deleted) bytes[REVISION_BYTES] = TOMBSTONE;
  return bytes;
}

/** Null for the empty entry by which `etcdutl snapshot restore --bump-revision` raises the revision. */
export function decodeChange(entry: Entry): Change | null {
  const { modRevision, sub, deleted } = decodeRevision(entry.key);
  if (entry.value.length === 0) return null;
  const stored = decodeAs(KeyValue, entry.value, () => `change ${sub} of revision ${modRevision}`);
  if (!deleted && stored.modRevision !== modRevision) {
    throw damaged(`change ${sub} of revision ${modRevision} says that it is of revision ${stored.modRevision}`);
  }
  const { key, value, createRevision, version, lease } = stored;
  return { key, modRevision, sub, deleted, value, createRevision, version, lease };
}

export function encodeChange(change: Change): Entry {
  return { key: encodeRevision(change), value: encodeAs(KeyValue, change.deleted ? { key: change.key } : change) };
}

/** Follows a history, and finds changes that are impossible, out of order or missing. */
export class HistoryCheck {
  /** Of the last change. */
  revision = FIRST_REVISION;
  #sub = -1;
  /** The last revision that lacks a change; only compaction may cause that. */
  #incomplete = -1;

  /** Returns what is wrong with the change, or null. */
  next(change: Change): string | null {
    const { modRevision, sub } = change;
    const isNew = modRevision > this.revision;
    const fault =
      faultOf(change) ?? (isNew || (modRevision === this.revision && sub > this.#sub) ? null : OUT_OF_ORDER);
    if (fault !== null) return `change ${sub} of revision ${modRevision} ${fault}`;
    if (modRevision > this.revision + 1) this.#incomplete = modRevision - 1;
    if (sub !== (isNew ? 0 : this.#sub + 1)) this.#incomplete = modRevision;
    this.revision = modRevision;
    this.#sub = sub;
    return null;
  }

  /** Returns what is wrong with the history as a whole, or null. */
  end({ revision, compactRevision }: EtcdState): string | null {
    if (!isWithin(revision, this.revision))
      return `the revision is ${revision}, and the history ends at ${this.revision}`;
    if (!isWithin(compactRevision, -1, revision)) return `revision ${compactRevision} of ${revision} is compacted`;
    const incomplete = revision > this.revision ? revision : this.#incomplete;
    return incomplete > compactRevision ? `revision ${incomplete} lacks a change, and is not compacted` : null;
  }
}

const OUT_OF_ORDER = 'is out of order';

function faultOf({ key, modRevision, sub, deleted, value, createRevision, version, lease }: Change): string | null {
  if (!isWithin(modRevision, FIRST_REVISION + 1) || !isWithin(sub, 0, 2 ** 31 - 1)) return 'is out of range';
  if (key.length === 0) return 'has no key';
  if (deleted) return value.length === 0 && version === 0 ? null : 'is a deletion with a value or a version';
  if (!isWithin(createRevision, 1, modRevision)) return `has the create revision ${createRevision}`;
  if (lease !== 0n && lease !== BigInt.asIntN(64, lease)) return `has the lease ${lease}`;
  return isWithin(version, 1) ? null : `has the version ${version}`;
}

export function isWithin(value: number, lowest: number, highest = Number.MAX_SAFE_INTEGER): boolean {
  return Number.isInteger(value) && value >= lowest && value <= highest;
}
