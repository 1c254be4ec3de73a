/** The rows of the ladder table for a migration from etcd: whether one is awaited, its progress, its proof and etcd's users. */

import { MigratedUsers, MigrationProof } from '@understudy/protocol';
import type { StoreRecord, StoreWrite } from '@understudy/store';
import { readVersioned, withVersion } from '@understudy/store/internal';
import type { MigrationRecord } from '../records/migration-record.js';

const ROW_VERSION = 1;
const RECORD_ROW = 17;
const PROOF_ROW = 18;
/** These two exist since cluster version 5. */
const AWAITED_ROW = 19;
const USERS_ROW = 20;

export class MigrationRows {
  /** A migration is awaited or has begun, and has not opened the cluster: nothing else may read or change keys and leases. */
  isClosed = false;
  #record: MigrationRecord | null = null;
  #proof: MigrationProof | null = null;
  #isAwaited = false;
  #pinnedUsers: MigratedUsers | null = null;
  readonly #dirty = new Set<number>();

  /** Null if there is no migration. */
  get record(): MigrationRecord | null {
    return this.#record;
  }

  /** Null unless the phase is proven or open. */
  get proof(): MigrationProof | null {
    return this.#proof;
  }

  /** etcd's users from before the last fence, if that fence disables its permission checks. */
  get pinnedUsers(): MigratedUsers | null {
    return this.#pinnedUsers;
  }

  /** Closes the cluster before a migration begins. */
  setAwaited(): void {
    this.#isAwaited = true;
    this.#place(this.#record);
    this.#dirty.add(AWAITED_ROW);
  }

  pinUsers(users: MigratedUsers | null): void {
    if (users === this.#pinnedUsers) return;
    this.#pinnedUsers = users && MigratedUsers.decode(MigratedUsers.encode(users).slice());
    this.#dirty.add(USERS_ROW);
  }

  setRecord(record: MigrationRecord | null): void {
    this.#place(record);
    this.#dirty.add(RECORD_ROW);
  }

  setProof(proof: MigrationProof | null): void {
    if (proof === this.#proof) return;
    // A copy, since decoded bytes are views of a log entry.
    this.#proof = proof && MigrationProof.decode(MigrationProof.encode(proof).slice());
    this.#dirty.add(PROOF_ROW);
  }

  /** Rows changed since the last call, for the next flush. */
  takeWrites(prefix: number): StoreWrite[] {
    const writes = [...this.#dirty].map((row): StoreWrite => {
      return { type: 'put', key: Uint8Array.of(prefix, row), value: withVersion(ROW_VERSION, this.#contentOf(row)) };
    });
    this.#dirty.clear();
    return writes;
  }

  /** Loads a row from the database. False if it is none of these. */
  load({ key: [, row = 0], value }: StoreRecord): boolean {
    if (row < RECORD_ROW || row > USERS_ROW) return false;
    const content = readVersioned(value, ROW_VERSION, 'row of the migration from etcd');
    const bytes = typeof content === 'string' ? Buffer.from(content, 'base64') : null;
    if (row === AWAITED_ROW) this.#isAwaited = content === true;
    if (row === PROOF_ROW) this.#proof = bytes && MigrationProof.decode(bytes);
    if (row === USERS_ROW) this.#pinnedUsers = bytes && MigratedUsers.decode(bytes);
    this.#place(row === RECORD_ROW ? (content as MigrationRecord | null) : this.#record);
    return true;
  }

  #contentOf(row: number): unknown {
    if (row === RECORD_ROW) return this.#record;
    if (row === AWAITED_ROW) return this.#isAwaited;
    if (row === PROOF_ROW) return this.#proof && toBase64(MigrationProof.encode(this.#proof));
    return this.#pinnedUsers && toBase64(MigratedUsers.encode(this.#pinnedUsers));
  }

  #place(record: MigrationRecord | null): void {
    this.#record = record;
    this.isClosed = record === null ? this.#isAwaited : record.phase !== 'open';
  }
}

function toBase64(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString('base64');
}
