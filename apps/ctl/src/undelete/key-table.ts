// The keys of an undelete, each with its old value and its outcome. They may not fit in memory, so they are in a temporary
// SQLite database. Its file has no name, and is gone however the process ends.
import { DatabaseSync } from 'node:sqlite';
import type { KeyValue } from '@understudy/mvcc';

/**
 * - `restorable`: it is absent, and there is no reason to skip it
 * - `leased`: it had a lease at the revision, or got one before its delete
 * - `rewritten`: it was created again after its delete, whether or not it still exists
 * - `present`: it was created again, and has its old value, as after an earlier undelete
 * - `too-large`: the server refuses the transaction that would put it back
 * - `revived`: it was put back, but a client had created and deleted it just before
 */
export type Outcome = 'restorable' | 'restored' | 'leased' | 'rewritten' | 'present' | 'too-large' | 'revived';

export type OldKey = Pick<KeyValue, 'key' | 'value'>;

// Nothing is rolled back, and the one transaction is never committed: only pages that leave the cache are written.
// `recreated` is the revision at which the key was first created again, and `current` that of the version it has now.
const SCHEMA = `
  PRAGMA journal_mode = OFF;
  CREATE TABLE keys (key BLOB NOT NULL UNIQUE, outcome TEXT NOT NULL, recreated INTEGER, current INTEGER, value BLOB);
  BEGIN`;

export class KeyTable {
  readonly #db = new DatabaseSync('');
  readonly #sql = this.#db.createTagStore();

  constructor() {
    this.#db.exec(SCHEMA);
  }

  clear(): void {
    this.#db.exec('DELETE FROM keys');
  }

  /** Takes a key of the old state, or one of the changes that lead to it. A deletion has the version 0. */
  noteOld({ key, value, version, lease }: KeyValue): void {
    if (version === 0) this.remove(key);
    else if (lease !== 0n) this.#sql.run`REPLACE INTO keys VALUES (${key}, 'leased', NULL, NULL, NULL)`;
    else this.#sql.run`REPLACE INTO keys VALUES (${key}, 'restorable', NULL, NULL, ${value})`;
  }

  remove(key: Uint8Array): void {
    this.#sql.run`DELETE FROM keys WHERE key = ${key}`;
  }

  /** Takes a key that exists now, and is younger than the old state. Its value is not needed. */
  noteCurrent({ key, createRevision, modRevision }: KeyValue): void {
    this.#sql
      .run`UPDATE keys SET outcome = 'rewritten', recreated = ${createRevision}, current = ${modRevision} WHERE key = ${key}`;
  }

  /** Takes the puts after the old state, which has `revision`. A key that is younger than that was deleted in between. */
  noteLater({ key, value, createRevision, modRevision, lease }: KeyValue, revision: number): void {
    if (createRevision > revision) {
      this.#sql
        .run`UPDATE keys SET outcome = 'rewritten', recreated = ${createRevision} WHERE key = ${key} AND recreated IS NULL`;
      this.#sql
        .run`UPDATE keys SET outcome = 'present' WHERE key = ${key} AND current = ${modRevision} AND value IS ${value} AND ${Number(lease === 0n)}`;
    } else if (lease !== 0n) {
      this.#sql.run`UPDATE keys SET outcome = 'leased' WHERE key = ${key} AND outcome = 'restorable'`;
    }
  }

  /** Takes a key that was put back at `revision`, once all puts up to that one are noted. */
  noteRestored(key: Uint8Array, revision: number): Outcome {
    const row = this.#sql
      .get`UPDATE keys SET outcome = iif(recreated < ${revision}, 'revived', 'restored') WHERE key = ${key} RETURNING outcome`;
    return row?.['outcome'] as Outcome;
  }

  noteTooLarge(key: Uint8Array): void {
    this.#sql.run`UPDATE keys SET outcome = 'too-large' WHERE key = ${key}`;
  }

  /** In key order. The table must not change during the iteration. */
  *restorable(from: Uint8Array): Generator<OldKey> {
    const rows = this.#sql
      .iterate`SELECT key, value FROM keys WHERE key >= ${from} AND outcome = 'restorable' ORDER BY key`;
    for (const { key, value } of rows) yield { key: key as Uint8Array, value: value as Uint8Array };
  }

  /** In key order. */
  *outcomes(): Generator<{ readonly key: Uint8Array; readonly outcome: Outcome }> {
    for (const { key, outcome } of this.#sql.iterate`SELECT key, outcome FROM keys ORDER BY key`) {
      yield { key: key as Uint8Array, outcome: outcome as Outcome };
    }
  }

  /** The keys with this outcome; by default, all. */
  count(outcome: Outcome | null = null): number {
    const row = this.#sql.get`SELECT count(*) AS count FROM keys WHERE outcome = coalesce(${outcome}, outcome)`;
    return row?.['count'] as number;
  }

  close(): void {
    this.#db.close();
  }
}
