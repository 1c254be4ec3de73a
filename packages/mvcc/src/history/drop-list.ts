/**
 * The versions that compaction deletes in one flush, for a saved index that still has them: for each key, the newest one
 * that goes. A list may be applied twice, or to an index that has none of them.
 *
 * It is a CRC-32 of the rest, a format version, and for each key main, sub, the length of its name and the name. All
 * numbers are little-endian; main is a double.
 */
import { crc32 } from 'node:zlib';
import { ByteList, viewOf } from '../collections/byte-list.js';
import { keyOf } from '../contracts/key-bytes.js';
import type { KeyEntry } from '../key-index/key-entry.js';
import { RecordKind, type RunningSum } from '../records/records-sum.js';
import type { KvState } from '../state/kv-state.js';

const FORMAT_VERSION = 1;
const VERSION_AT = 4;
const HEADER_BYTES = 8;
const SUB_AT = 8;
const LENGTH_AT = 12;
const NAME_AT = 16;
/** Only very long names reach this before the limit on the number of deletions. */
const FULL_BYTES = 4 * 1024 * 1024;

export class DropList {
  private readonly list = new ByteList();

  constructor() {
    this.list.extend(HEADER_BYTES);
  }

  get isFull(): boolean {
    return this.list.length >= FULL_BYTES;
  }

  /** The key loses its versions up to `position`. */
  add(entry: KeyEntry, position: number): void {
    const at = this.list.extend(NAME_AT + entry.keyLength);
    const { bytes, view } = this.list;
    view.setFloat64(at, entry.mainAt(position), true);
    view.setUint32(at + SUB_AT, entry.subAt(position), true);
    view.setUint32(at + LENGTH_AT, entry.keyLength, true);
    entry.copyKey(bytes, at + NAME_AT);
  }

  encode(): Uint8Array {
    const { view, written } = this.list;
    view.setUint32(VERSION_AT, FORMAT_VERSION, true);
    view.setUint32(0, crc32(written.subarray(VERSION_AT)), true);
    return written;
  }
}

/** Removes the versions from a state that is being opened, and from the sum over them. A damaged list is ignored. */
export function applyDropList(list: Uint8Array, state: KvState, sum: RunningSum): void {
  if (list.length < HEADER_BYTES) return;
  const view = viewOf(list);
  if (view.getUint32(VERSION_AT, true) !== FORMAT_VERSION) return;
  if (view.getUint32(0, true) !== crc32(list.subarray(VERSION_AT))) return;
  for (let at = HEADER_BYTES; at < list.length;) {
    const end = at + NAME_AT + view.getUint32(at + LENGTH_AT, true);
    const key = keyOf(list.subarray(at + NAME_AT, end));
    dropUpTo(state, sum, key, view.getFloat64(at, true), view.getUint32(at + SUB_AT, true));
    at = end;
  }
}

function dropUpTo(state: KvState, sum: RunningSum, key: string, main: number, sub: number): void {
  const entry = state.index.get(key);
  if (entry === undefined) return;
  const dropped = entry.countBeforeVersion(main, sub + 1);
  for (let position = 0; position < dropped; position++) {
    sum.subtract(RecordKind.revision, entry.mainAt(position), entry.subAt(position), entry.checksumAt(position));
    state.records--;
    state.bytes -= entry.sizeAt(position);
  }
  if (dropped < entry.count) {
    entry.dropOldest(dropped);
    return;
  }
  // What has replaced its last version is newer than the index.
  if (entry.live) state.index.addLive(entry, -1, main);
  state.leases.attach(entry, null);
  state.index.remove(key);
}
