/** One pass over a chain, up to the target: it yields the history, and collects the rest of the state. */
import { type SnapshotChange, unpackSnapshot } from '@understudy/mvcc';
import { damaged } from '../backup-error.js';
import { awaitSnapshot, snapshotIn } from '../format/content.js';
import type { Backup } from '../format/names.js';
import { type AuthContent, type BackupRecord, type Policy, readRecords } from '../format/records.js';
import type { RestoreTarget } from './choose-chain.js';

type Content = AsyncIterable<Uint8Array>;

export class Replay {
  revision = 0;
  /** The state is that of this time. */
  timeMs = 0;
  /** compactRevision <= revision */
  compactRevision = -1;
  access: AuthContent = { authEnabled: false, authRevision: 1, users: [], roles: [] };
  policy: Policy | null = null;
  /** The TTLs of the leases that exist at the end of the last backup. */
  readonly leases = new Map<bigint, number>();
  /** Those of all other leases that the last backup may need, if the target is before its end. */
  readonly formerLeases = new Map<bigint, number>();
  readonly #lastRevision: number;
  readonly #lastTimeMs: number;
  /** The time of the records that are being read. */
  #recordsTimeMs = 0;
  /** A record after the time of the target has been read. */
  #isLate = false;
  /** The position of the next change within its revision. */
  #sub = 0;

  constructor({ revision = Infinity, timeMs = Infinity }: RestoreTarget) {
    this.#lastRevision = revision;
    this.#lastTimeMs = timeMs;
  }

  /** Call it for each backup of the chain, in order. Throws BackupError `damaged`. */
  read(backup: Backup, content: Content): AsyncGenerator<readonly SnapshotChange[]> {
    const records = readRecords(backup.name, content);
    return backup.kind === 'full' ? this.#readFull(backup, records) : this.#readChanges(backup, records);
  }

  async *#readFull(backup: Backup, records: AsyncIterable<BackupRecord[]>): AsyncGenerator<readonly SnapshotChange[]> {
    const onPolicy = (policy: Policy | null): void => {
      this.policy = policy;
    };
    const { readable, writable } = new TransformStream<readonly SnapshotChange[], readonly SnapshotChange[]>();
    const writer = writable.getWriter();
    const unpacking = unpackSnapshot(snapshotIn(records, onPolicy), (changes) => writer.write(changes));
    // After a failure, the loop below ends, and the `await` after it throws.
    void unpacking.finally(() => writer.close()).catch(() => undefined);
    for await (const changes of readable) yield changes.filter(({ modRevision }) => modRevision <= this.#lastRevision);
    const reading = unpacking.then(({ content }) => content);
    const { revision, compactRevision, leases, ...access } = await awaitSnapshot(backup, reading);
    this.revision = Math.min(revision, this.#lastRevision);
    this.timeMs = backup.timeMs;
    this.compactRevision = compactRevision;
    this.access = access;
    for (const { id, ttl } of leases) this.leases.set(id, ttl);
  }

  async *#readChanges(backup: Backup, batches: AsyncIterable<BackupRecord[]>): AsyncGenerator<SnapshotChange[]> {
    const known = this.revision;
    this.formerLeases.clear();
    if (backup.baseIndex === 0) for (const id of this.leases.keys()) this.#setLease(id, 0);
    for await (const records of batches) {
      const changes: SnapshotChange[] = [];
      for (const record of records) {
        if (record.kind !== 'change') this.#note(record);
        else if (record.change.modRevision > known) this.#apply(backup, record, changes);
      }
      yield changes;
    }
    if (this.#isLate) this.timeMs = this.#lastTimeMs;
    else if (this.revision !== Math.min(backup.revision, this.#lastRevision)) {
      throw damaged(backup.name, `it ends at revision ${this.revision}`);
    } else if (!this.#isDone) this.timeMs = Math.min(backup.timeMs, this.#lastTimeMs);
  }

  get #isDone(): boolean {
    return this.#isLate || this.revision >= this.#lastRevision;
  }

  #apply(backup: Backup, { change, leaseTtl }: BackupRecord & { kind: 'change' }, changes: SnapshotChange[]): void {
    const { modRevision, lease } = change;
    if (this.#isLate || modRevision > this.#lastRevision) return;
    if (modRevision !== this.revision) {
      if (modRevision !== this.revision + 1) throw damaged(backup.name, `it lacks revision ${this.revision + 1}`);
      this.revision = modRevision;
      this.timeMs = this.#recordsTimeMs;
      this.#sub = 0;
    }
    if (leaseTtl > 0) this.formerLeases.set(lease, leaseTtl);
    changes.push({ ...change, sub: this.#sub++ });
  }

  #note(record: BackupRecord): void {
    if (record.kind === 'time') {
      this.#recordsTimeMs = record.timeMs;
      this.#isLate ||= record.timeMs > this.#lastTimeMs;
    } else if (record.kind === 'lease') this.#setLease(record.id, record.ttl);
    else if (record.kind === 'compacted' && record.revision <= this.revision) this.compactRevision = record.revision;
    else if (record.kind === 'access' && !this.#isDone) this.access = record.access;
    else if (record.kind === 'policy' && !this.#isDone) this.policy = record.policy;
  }

  #setLease(id: bigint, ttl: number): void {
    const before = this.leases.get(id);
    if (before !== undefined) this.formerLeases.set(id, before);
    if (ttl === 0) this.leases.delete(id);
    else this.leases.set(id, ttl);
  }
}
