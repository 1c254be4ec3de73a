// A job queue in SQLite. A transaction is always open: commands join it, and `commit` ends it.
import { hash } from 'node:crypto';
import { join } from 'node:path';
import type { DatabaseState, LoggedCommand } from '@understudy/cluster';
import Database from 'libsql';
import AsyncDatabase from 'libsql/promise';

export type Command = { kind: 'add' | 'finish'; id: unknown; task?: unknown } | { kind: 'take'; nowMs: number };
type Job = { position: number; id: string; task: string; attempts: number; dueMs: number; done: number };

/** A job that is not finished within this time is handed out again. */
const LEASE_MS = 30_000;
const SETUP = `PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL;
  CREATE TABLE IF NOT EXISTS meta AS SELECT NULL AS checkpoint, '0' AS digest;
  CREATE TABLE IF NOT EXISTS jobs (position INTEGER PRIMARY KEY, id TEXT UNIQUE, task TEXT, attempts, dueMs, done);
  CREATE INDEX IF NOT EXISTS open_jobs ON jobs (position) WHERE NOT done;`;

const isText = (value: unknown): value is string => typeof value === 'string' && !/^$|[\0\p{Surrogate}]/u.test(value);
const columnsOf = (job: Job) => [job.position, job.id, job.task, job.attempts, job.dueMs, job.done];
const hashOf = (job?: Job) => (job ? BigInt(`0x${hash('sha256', JSON.stringify(columnsOf(job)))}`) : 0n);
const quoted = (text: string) => `'${text.replaceAll("'", "''")}'`;

export class Queue implements DatabaseState {
  readonly #file: string;
  readonly #db: Database.Database;
  readonly #statements = new Map<string, Database.Statement>();

  constructor(directory: string) {
    this.#file = join(directory, 'queue.db');
    this.#db = new Database(this.#file);
    this.#db.exec(`${SETUP} BEGIN`);
  }

  list() {
    return this.#query<Omit<Job, 'position' | 'dueMs'>>('SELECT id, task, attempts, done FROM jobs ORDER BY position');
  }

  /** An invalid command gets a result, since a throw would stop every member. */
  apply({ index, data }: LoggedCommand) {
    const command: Command = JSON.parse(Buffer.from(data).toString());
    if (command.kind === 'take') return this.#take(command.nowMs);
    const { kind, id, task } = command;
    if (!isText(id)) return { error: 'id must be text' };
    const [job] = this.#query<Job>('SELECT * FROM jobs WHERE id = ?', id);
    if (kind === 'finish') return job ? this.#put({ ...job, done: 1 }, job) : { error: 'there is no such job' };
    if (!isText(task)) return { error: 'task must be text' };
    if (!job) this.#put({ position: index, id, task, attempts: 0, dueMs: 0, done: 0 });
    return { id, isNew: !job };
  }

  /** The XOR of the hashes of all jobs. Each change updates it, so a comparison reads no job. */
  digest() {
    return this.#query<{ digest: string }>('SELECT digest FROM meta')[0]!.digest;
  }

  commit(checkpoint: Uint8Array) {
    this.#query('UPDATE meta SET checkpoint = ?', Buffer.from(checkpoint));
    this.#db.exec('COMMIT; BEGIN');
  }

  checkpoint() {
    const { checkpoint } = this.#query<{ checkpoint: ArrayBuffer | null }>('SELECT checkpoint FROM meta')[0]!;
    return checkpoint && new Uint8Array(checkpoint);
  }

  backup(file: string) {
    return this.#inBackground(`VACUUM INTO ${quoted(file)}`);
  }

  install(file: string) {
    this.#db.exec('ROLLBACK; BEGIN');
    return this.#inBackground(`${SETUP} ATTACH ${quoted(file)} AS backup; BEGIN;
      DELETE FROM jobs; INSERT INTO jobs SELECT * FROM backup.jobs;
      DELETE FROM meta; INSERT INTO meta SELECT * FROM backup.meta; COMMIT`);
  }

  close() {
    if (this.#db.inTransaction) this.#db.exec('ROLLBACK');
    this.#statements.clear();
    this.#db.close();
  }

  /** The time is part of the command, so that every member makes the same choice. */
  #take(nowMs: number) {
    const [job] = this.#query<Job>('SELECT * FROM jobs WHERE NOT done AND dueMs <= ? ORDER BY position LIMIT 1', nowMs);
    return job ? this.#put({ ...job, attempts: job.attempts + 1, dueMs: nowMs + LEASE_MS }, job) : null;
  }

  #put(job: Job, former?: Job) {
    this.#query('REPLACE INTO jobs VALUES (?, ?, ?, ?, ?, ?)', ...columnsOf(job));
    this.#query('UPDATE meta SET digest = ?', String(BigInt(this.digest()) ^ hashOf(former) ^ hashOf(job)));
    return { id: job.id, task: job.task, attempts: job.attempts };
  }

  #query<Row>(sql: string, ...values: unknown[]) {
    if (!this.#statements.has(sql)) this.#statements.set(sql, this.#db.prepare(sql));
    return this.#statements.get(sql)!.all(values) as Row[];
  }

  /** A second connection sees only what is committed. It runs on another thread, so a long copy causes no election. */
  #inBackground(sql: string): Promise<void> {
    const db = new AsyncDatabase(this.#file, {});
    return db.exec(sql).finally(() => db.close());
  }
}
