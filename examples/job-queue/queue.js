// A job queue in SQLite, as a DatabaseState. A transaction is always open: commands join it, and `commit` ends it.
import { join } from 'node:path';
import Database from 'libsql';

/** A job that is not finished within this time is handed out again. */
const LEASE_MS = 30_000;

const SETUP = `
  PRAGMA journal_mode = WAL;
  PRAGMA synchronous = FULL;
  CREATE TABLE IF NOT EXISTS checkpoint (id INTEGER PRIMARY KEY, bytes BLOB NOT NULL);
  CREATE TABLE IF NOT EXISTS jobs (
    position INTEGER PRIMARY KEY,
    id TEXT NOT NULL UNIQUE,
    task TEXT NOT NULL,
    attempts INTEGER NOT NULL DEFAULT 0,
    due_ms INTEGER NOT NULL DEFAULT 0,
    done INTEGER NOT NULL DEFAULT 0
  );
  CREATE INDEX IF NOT EXISTS open_jobs ON jobs (position) WHERE NOT done;`;

const isText = (value) => typeof value === 'string' && value !== '' && value.isWellFormed() && !value.includes('\0');

export class Queue {
  #file;
  #db;
  #statements = new Map();

  constructor(directory) {
    this.#file = join(directory, 'queue.db');
    this.#db = new Database(this.#file);
    this.#db.exec(`${SETUP} BEGIN`);
  }

  list() {
    return this.#query('SELECT id, task, attempts, done FROM jobs ORDER BY position');
  }

  /** An invalid command gets a result, since a throw would stop every member. */
  apply({ index, data }) {
    const { kind, id, task, nowMs } = JSON.parse(Buffer.from(data).toString());
    if (kind === 'take') return this.#take(nowMs);
    if (!isText(id)) return { error: 'id must be text' };
    return kind === 'add' ? this.#add(index, id, task) : this.#finish(id);
  }

  commit(checkpoint) {
    this.#query('REPLACE INTO checkpoint VALUES (1, ?)', Buffer.from(checkpoint));
    this.#db.exec('COMMIT; BEGIN');
  }

  checkpoint() {
    const [row] = this.#query('SELECT bytes FROM checkpoint');
    return row ? new Uint8Array(row.bytes) : null;
  }

  /** A second connection sees only what is committed. */
  backup(file) {
    const reader = new Database(this.#file);
    try {
      reader.prepare('VACUUM INTO ?').run([file]);
    } finally {
      reader.close();
    }
  }

  install(file) {
    this.#db.exec('ROLLBACK');
    this.#query('ATTACH ? AS backup', file);
    this.#db.exec(`
      BEGIN;
      DELETE FROM jobs;
      INSERT INTO jobs SELECT * FROM backup.jobs;
      REPLACE INTO checkpoint SELECT * FROM backup.checkpoint;
      COMMIT;
      DETACH backup;
      BEGIN`);
  }

  close() {
    if (this.#db.inTransaction) this.#db.exec('ROLLBACK');
    this.#statements.clear();
    this.#db.close();
  }

  #add(position, id, task) {
    if (!isText(task)) return { error: 'task must be text' };
    const sql = 'INSERT INTO jobs (position, id, task) VALUES (?, ?, ?) ON CONFLICT (id) DO NOTHING RETURNING id';
    return { id, isNew: this.#query(sql, position, id, task).length > 0 };
  }

  /** The time is part of the command, so that every member makes the same choice. */
  #take(nowMs) {
    const sql = `
      UPDATE jobs SET attempts = attempts + 1, due_ms = ?
      WHERE position = (SELECT min(position) FROM jobs WHERE NOT done AND due_ms <= ?)
      RETURNING id, task, attempts`;
    return this.#query(sql, nowMs + LEASE_MS, nowMs)[0] ?? null;
  }

  #finish(id) {
    const [job] = this.#query('UPDATE jobs SET done = 1 WHERE id = ? RETURNING id', id);
    return job ?? { error: 'there is no such job' };
  }

  #query(sql, ...values) {
    if (!this.#statements.has(sql)) this.#statements.set(sql, this.#db.prepare(sql));
    return this.#statements.get(sql).all(values);
  }
}
