/** The rows of the ladder table for a move from etcd: how far it is, and its proof, which has etcd's users. */
import { MigrationProof } from '@understudy/protocol';
import type { StoreRecord, StoreWrite } from '@understudy/store';
import type { MigrationRecord } from '../records/migration-record.js';
import { readVersioned, withVersion } from '../records/versioned-json.js';

const ROW_VERSION = 1;
const RECORD_ROW = 17;
const PROOF_ROW = 18;

export class MigrationRows {
  /** A move has begun and has not opened the cluster: nothing else may read or change keys and leases. */
  isClosed = false;
  #record: MigrationRecord | null = null;
  #proof: MigrationProof | null = null;
  readonly #dirty = new Set<number>();

  /** Null if there is no move. */
  get record(): MigrationRecord | null {
    return this.#record;
  }

  /** Null unless the phase is proven or open. */
  get proof(): MigrationProof | null {
    return this.#proof;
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
      const content = row === RECORD_ROW ? this.#record : this.#proof && toBase64(MigrationProof.encode(this.#proof));
      return { type: 'put', key: Uint8Array.of(prefix, row), value: withVersion(ROW_VERSION, content) };
    });
    this.#dirty.clear();
    return writes;
  }

  /** Loads a row from the database. False if it is none of these. */
  load({ key: [, row], value }: StoreRecord): boolean {
    if (row !== RECORD_ROW && row !== PROOF_ROW) return false;
    const content = readVersioned(value, ROW_VERSION, 'row of the migration from etcd');
    if (row === RECORD_ROW) this.#place(content as MigrationRecord | null);
    else this.#proof = content === null ? null : MigrationProof.decode(Buffer.from(content as string, 'base64'));
    return true;
  }

  #place(record: MigrationRecord | null): void {
    this.#record = record;
    this.isClosed = record !== null && record.phase !== 'open';
  }
}

function toBase64(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString('base64');
}
