/** One pass over a chain, up to the target: it yields the records of the history's versions, and collects the rest of the state. */
import { isDeepStrictEqual } from 'node:util';
import { encodeVersion, unpackVersions } from '@understudy/mvcc/internal';
import { damaged } from '../backup-error.js';
import { readingSnapshot, snapshotIn } from '../format/content.js';
import type { Backup } from '../format/names.js';
import type { Provenance } from '../format/notes.js';
import type { AuthContent, BackupRecord, Policy } from '../format/records.js';
import type { RestoreTarget } from './choose-chain.js';
import { type Stamp, TimeLimit } from './time-limit.js';

/** The settings may have changed anywhere between these revisions; those of `usedRevision` are restored. */
interface UnknownSettings {
  readonly fromRevision: number;
  readonly toRevision: number;
  readonly usedRevision: number;
}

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
  /** The TTLs as the restored keys last saw them. Later in the backup, a lease may end, and its id be granted again. */
  readonly attachedLeases = new Map<bigint, number>();
  /** Leases whose TTL was read only after the restored state, when the id may have been granted again. */
  readonly lateLeases = new Set<bigint>();
  readonly limit: TimeLimit;
  /** Null if the settings are exact. */
  unknownSettings: UnknownSettings | null = null;
  /** That of the last changes; null if they have none. */
  provenance: Provenance | null = null;
  readonly #lastRevision: number;
  readonly #isChecked: boolean;
  /** The backup that is being read is the last of the chain. */
  #isLast = false;
  /** The time of the records that are being read, and the revision that they have reached. */
  #stamp: Stamp = { timeMs: 0 };
  #readRevision = 0;
  /** The revision after which restored changes are not in order with the settings; null if they all are. */
  #unorderedAfter: number | null = null;
  /** An access record takes effect with the policy record that follows it. */
  #readAccess = this.access;
  /** The position of the next change within its revision. */
  #sub = 0;

  /** `isChecked`: an earlier pass has verified the snapshot in the full backup. */
  constructor({ revision = Infinity, timeMs = Infinity }: RestoreTarget, { isChecked = false } = {}) {
    this.#isChecked = isChecked;
    this.#lastRevision = revision;
    this.limit = new TimeLimit(timeMs);
  }

  /** Call it for each backup of the chain, in order. Throws BackupError `damaged`. */
  read(backup: Backup, records: AsyncIterable<BackupRecord[]>, isLast: boolean): AsyncGenerator<readonly Uint8Array[]> {
    this.#isLast = isLast;
    return backup.kind === 'full' ? this.#readFull(backup, records) : this.#readChanges(backup, records);
  }

  async *#readFull(backup: Backup, records: AsyncIterable<BackupRecord[]>): AsyncGenerator<readonly Uint8Array[]> {
    const onPolicy = (policy: Policy | null): void => {
      this.policy = policy;
    };
    const options = { lastRevision: this.#lastRevision, isChecked: this.#isChecked };
    const reading = unpackVersions(snapshotIn(records, onPolicy), options);
    const { revision, compactRevision, leases, ...access } = yield* readingSnapshot(backup, reading);
    this.revision = Math.min(revision, this.#lastRevision);
    this.timeMs = backup.timeMs;
    this.compactRevision = compactRevision;
    this.access = access;
    const wereChanged = access.authRevision > 1 || this.policy !== null;
    if (this.revision < revision && wereChanged) {
      this.unknownSettings = { fromRevision: backup.fromRevision, toRevision: revision, usedRevision: revision };
    }
    for (const { id, ttl } of leases) this.leases.set(id, ttl);
    if (this.revision < revision) for (const { id } of leases) this.lateLeases.add(id);
  }

  async *#readChanges(backup: Backup, batches: AsyncIterable<BackupRecord[]>): AsyncGenerator<Uint8Array[]> {
    const known = this.revision;
    this.provenance = null;
    this.#readRevision = known;
    this.#unorderedAfter = null;
    if (this.#isLast) for (const [id, ttl] of this.leases) this.attachedLeases.set(id, ttl);
    if (backup.baseIndex === 0) this.leases.clear();
    for await (const records of batches) {
      const changes: Uint8Array[] = [];
      for (const record of records) {
        if (record.kind !== 'change') this.#note(backup, record);
        else if (record.change.modRevision > known) this.#apply(backup, record, changes);
      }
      yield changes;
    }
    if (this.revision === backup.revision) this.#useFinalLeases();
    const { isReached, isUnknown, timeMs } = this.limit;
    if (!isReached && this.revision !== Math.min(backup.revision, this.#lastRevision)) {
      throw damaged(backup.name, `it ends at revision ${this.revision}`);
    }
    if (isUnknown || this.revision >= this.#lastRevision) return;
    this.timeMs = isReached ? timeMs : Math.min(backup.timeMs, timeMs);
  }

  #apply(backup: Backup, { change, leaseTtl }: BackupRecord & { kind: 'change' }, changes: Uint8Array[]): void {
    const { modRevision, lease } = change;
    this.#readRevision = modRevision;
    if (modRevision > this.#lastRevision || !this.limit.admits(this.#stamp, modRevision, this.#isLast)) return;
    if (this.#stamp.unordered) this.#unorderedAfter ??= this.revision;
    if (modRevision !== this.revision) {
      if (modRevision !== this.revision + 1) throw damaged(backup.name, `it lacks revision ${this.revision + 1}`);
      this.revision = modRevision;
      this.timeMs = this.#stamp.timeMs;
      this.#sub = 0;
    }
    if (lease !== 0n && this.#isLast) this.#attach(lease, leaseTtl);
    changes.push(encodeVersion({ ...change, sub: this.#sub++ }));
  }

  #note(backup: Backup, record: BackupRecord): void {
    if (record.kind === 'time') {
      // An object without provenance has no caveats either. After a restart, it starts with changes from the history.
      const isSuspect = this.provenance === null && backup.baseIndex === 0 && this.#readRevision <= backup.fromRevision;
      this.#stamp = isSuspect ? { ...record, late: true, unordered: true } : record;
    } else if (record.kind === 'provenance') this.provenance ??= record.provenance;
    else if (record.kind === 'lease') this.#setLease(record.id, record.ttl);
    else if (record.kind === 'compacted' && record.revision <= this.revision) this.compactRevision = record.revision;
    else if (record.kind === 'access') this.#readAccess = record.access;
    else if (record.kind === 'policy') this.#applySettings(this.#readAccess, record.policy);
  }

  #applySettings(access: AuthContent, policy: Policy | null): void {
    const fromRevision = this.#unorderedAfter;
    this.#unorderedAfter = null;
    const order = access.authRevision - this.access.authRevision || +access.authEnabled - +this.access.authEnabled;
    // Changes that overlap the backup before them repeat older settings.
    if (order < 0 && this.#isLast && this.limit.timeMs < Infinity) return;
    if (order === 0 && isDeepStrictEqual(policy, this.policy)) return;
    const toRevision = this.#readRevision;
    if (this.revision >= this.#lastRevision || !this.limit.admits(this.#stamp, toRevision, this.#isLast)) {
      if (fromRevision === null) return;
      // The later settings have every revocation, but they must not be what disables authentication.
      const keepsEarlier = this.access.authEnabled && !access.authEnabled;
      this.unknownSettings = { fromRevision, toRevision, usedRevision: keepsEarlier ? fromRevision : toRevision };
      if (keepsEarlier) return;
    }
    [this.access, this.policy] = [access, policy];
  }

  /** `ttl` is 0 if the lease had ended when the writer saw the change. */
  #attach(id: bigint, ttl: number): void {
    if (ttl > 0) this.attachedLeases.set(id, ttl);
    if (ttl === 0 || this.#stamp.late) this.lateLeases.add(id);
    else this.lateLeases.delete(id);
  }

  /** A lease with keys cannot end without a new revision, so the table at the end of the backup is that of its revision. */
  #useFinalLeases(): void {
    for (const id of this.lateLeases) {
      if (!this.leases.has(id)) continue;
      this.lateLeases.delete(id);
      this.attachedLeases.delete(id);
    }
  }

  #setLease(id: bigint, ttl: number): void {
    if (ttl === 0) this.leases.delete(id);
    else this.leases.set(id, ttl);
  }
}
