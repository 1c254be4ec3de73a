/**
 * The replicated table of members. It does not contain roles: they are only in the Raft configuration. A voter that a
 * joint configuration removes is a member until the cluster leaves that configuration, which may need its vote. The ids
 * of removed members are kept for ever, since an id is never reused.
 */
import type { StoreRecord, StoreWrite } from '@understudy/store';
import { decodeMemberRecord, encodeMemberRecord, type MemberRecord } from '../records/member-record.js';

/** The first byte of each member's key in the state database. */
export const MEMBER_PREFIX = 0x02;
const REMOVED_PREFIX = 0x03;

/** The value of a removed member's row. A longer value is the record of a member that is leaving. */
const REMOVED_MARK = new Uint8Array([1]);

export class MemberTable {
  readonly #members = new Map<number, MemberRecord>();
  /** Voters that the joint configuration removes. Each has a record in #members. */
  readonly #leaving = new Set<number>();
  readonly #removed = new Set<number>();
  /** Ids whose rows differ from the database. */
  #dirty = new Set<number>();
  /** Cached, since members are listed often and change rarely. */
  #sorted: readonly MemberRecord[] | null = null;

  get(id: number): MemberRecord | undefined {
    return this.#members.get(id);
  }

  /** Ascending by id. */
  list(): readonly MemberRecord[] {
    this.#sorted ??= [...this.#members.values()].sort((a, b) => a.id - b.id);
    return this.#sorted;
  }

  wasRemoved(id: number): boolean {
    return this.#removed.has(id);
  }

  put(record: MemberRecord): void {
    this.#members.set(record.id, record);
    this.#sorted = null;
    this.#dirty.add(record.id);
  }

  remove(id: number): void {
    this.#members.delete(id);
    this.#sorted = null;
    this.#removed.add(id);
    this.#dirty.add(id);
  }

  /** `removeLeft` removes the member when it is no longer an outgoing voter. */
  beginRemoval(id: number): void {
    this.#leaving.add(id);
    this.#dirty.add(id);
  }

  removeLeft(outgoingVoters: readonly number[]): void {
    for (const id of [...this.#leaving]) {
      if (outgoingVoters.includes(id)) continue;
      this.#leaving.delete(id);
      this.remove(id);
    }
  }

  /** An independent table on which changes can be tried. It must not be stored. */
  copy(): MemberTable {
    const copy = new MemberTable();
    for (const [id, record] of this.#members) copy.#members.set(id, record);
    for (const id of this.#leaving) copy.#leaving.add(id);
    for (const id of this.#removed) copy.#removed.add(id);
    return copy;
  }

  /** Rows changed since the last call, for the next flush. */
  takeWrites(): StoreWrite[] {
    const writes: StoreWrite[] = [];
    for (const id of this.#dirty) {
      const record = this.#members.get(id);
      if (record === undefined || this.#leaving.has(id)) {
        const value = record === undefined ? REMOVED_MARK : encodeMemberRecord(record);
        writes.push({ type: 'del', key: rowKey(MEMBER_PREFIX, id) });
        writes.push({ type: 'put', key: rowKey(REMOVED_PREFIX, id), value });
      } else {
        writes.push({ type: 'put', key: rowKey(MEMBER_PREFIX, id), value: encodeMemberRecord(record) });
      }
    }
    this.#dirty = new Set();
    return writes;
  }

  /** Loads a row from the database. */
  load(row: StoreRecord): void {
    if (row.key[0] !== MEMBER_PREFIX && row.value.length === REMOVED_MARK.length) {
      this.#removed.add(rowId(row.key));
      return;
    }
    const record = decodeMemberRecord(row.value);
    this.#members.set(record.id, record);
    this.#sorted = null;
    if (row.key[0] !== MEMBER_PREFIX) this.#leaving.add(record.id);
  }
}

function rowKey(prefix: number, id: number): Uint8Array {
  const key = Buffer.alloc(8);
  key[0] = prefix;
  key.writeUInt8(Math.floor(id / 2 ** 48), 1);
  key.writeUIntBE(id % 2 ** 48, 2, 6);
  return key;
}

function rowId(key: Uint8Array): number {
  const bytes = Buffer.from(key);
  return bytes.readUInt8(1) * 2 ** 48 + bytes.readUIntBE(2, 6);
}
