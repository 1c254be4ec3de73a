/**
 * Copies the history of another store into a state that nothing else changes meanwhile. Every change keeps its revision,
 * its position, its version and its lease. A revision may arrive in parts, so the host must serve no reader until the
 * copy is whole.
 *
 * A watch does not tell the time-to-live of a lease. So a lease that a key names is a placeholder, with a time-to-live
 * of 0, until `setLease` gives it one. The host must not expire leases before `dropPlaceholders`.
 */
import { keyOf } from '../contracts/key-bytes.js';
import { MvccError } from '../contracts/mvcc-error.js';
import { MAX_LEASE_TTL } from '../contracts/options.js';
import type { KeyEntry } from '../key-index/key-entry.js';
import type { Lease } from '../key-index/lease-table.js';
import { checksumOf } from '../records/version-record.js';
import { FIRST_REVISION, type KvState } from '../state/kv-state.js';
import type { WatchHub } from '../watch/watch-hub.js';
import { EtcdHash } from './etcd-hash.js';
import { encodeVersion } from './pack-snapshot.js';
import type { SnapshotChange } from './snapshot-content.js';

const PLACEHOLDER_TTL = 0;
/** The index keeps twice the position in 32 bits. */
const MAX_SUB = 2 ** 31 - 1;

export class HistoryCopy {
  constructor(
    private readonly state: KvState,
    private readonly hub: WatchHub,
  ) {}

  /**
   * Adds a change after all that were added before. Unless the other store `hasCompacted` its revision, it must be the
   * next version of its key. Returns what is wrong with it, and then changes nothing; else null.
   */
  add(change: SnapshotChange, hasCompacted: boolean): string | null {
    const { state } = this;
    const key = keyOf(change.key);
    const previous = state.index.get(key);
    const fault = this.faultOf(change, previous) ?? (hasCompacted ? null : faultOfSuccessor(change, previous));
    if (fault !== null) return fault;
    const { modRevision, sub, deleted } = change;
    this.raiseRevision(modRevision);
    if (hasCompacted) state.changeCounts.forgetBefore(modRevision);
    const record = encodeVersion(change);
    const lease = deleted ? 0n : change.lease;
    const formerLease = previous?.lease ?? null;
    if (lease !== 0n && state.leases.get(lease) === undefined) state.leases.setTtl(lease, PLACEHOLDER_TTL);
    const [createRevision, version] = deleted ? [0, 0] : [change.createRevision, change.version];
    const mark = sub * 2 + (deleted ? 1 : 0);
    state.restore(key, modRevision, mark, createRevision, version, lease, checksumOf(record), record.length);
    state.log.copied.add(modRevision, sub, record);
    if (formerLease !== null) this.dropIfUnused(formerLease);
    return null;
  }

  /** For revisions of which the other store has no change left. A lower revision is ignored. */
  raiseRevision(revision: number): void {
    const { state } = this;
    if (revision <= state.revision) return;
    if (state.log.hasOwnRecords) throw new MvccError('misuse', 'a copy into a state with unflushed requests');
    state.revision = revision;
    state.log.startAfter(revision);
    this.hub.fallBehind();
  }

  /** `ttl` is in seconds. False if no lease can have this id or this time-to-live. */
  setLease(id: bigint, ttl: number): boolean {
    const isValid = id !== 0n && Number.isInteger(ttl) && ttl > PLACEHOLDER_TTL && ttl <= MAX_LEASE_TTL;
    if (isValid) this.state.leases.setTtl(id, ttl);
    return isValid;
  }

  /** Undoes every `setLease`. */
  forgetLeases(): void {
    const { leases } = this.state;
    for (const lease of leases.all()) {
      if (lease.ttl !== PLACEHOLDER_TTL) leases.setTtl(lease.id, PLACEHOLDER_TTL);
      this.dropIfUnused(lease);
    }
  }

  /** Keys that name a lease which the other store does not have stay, and never expire, as in etcd. */
  dropPlaceholders(): void {
    const { leases } = this.state;
    for (const lease of leases.all()) {
      if (lease.ttl !== PLACEHOLDER_TTL) continue;
      for (const entry of [...leases.keysOf(lease)]) leases.attach(entry, null);
      leases.remove(lease);
    }
  }

  /** No change may be added while it is in use. See `EtcdHash` for `bumpRevision`. */
  openEtcdHash(bumpRevision = 0): EtcdHash {
    return new EtcdHash(this.state, bumpRevision);
  }

  private dropIfUnused(lease: Lease): void {
    if (lease.ttl === PLACEHOLDER_TTL && lease.keyCount === 0) this.state.leases.remove(lease);
  }

  private faultOf(change: SnapshotChange, previous: KeyEntry | undefined): string | null {
    const { key, modRevision, sub, deleted, createRevision, version } = change;
    const { revision, compacted } = this.state;
    if (key.length === 0) return 'has no key';
    if (!isWithin(modRevision, FIRST_REVISION + 1) || !isWithin(sub, 0, MAX_SUB)) return 'is out of range';
    const isAfterKey = previous === undefined || previous.main < modRevision || previous.mark >>> 1 < sub;
    if (modRevision < revision || modRevision <= compacted || !isAfterKey) return 'is out of order';
    if (deleted || (isWithin(createRevision, 1, modRevision) && isWithin(version, 1))) return null;
    return `has the create revision ${createRevision} and the version ${version}`;
  }
}

function faultOfSuccessor(change: SnapshotChange, previous: KeyEntry | undefined): string | null {
  const lives = previous?.live === true;
  if (change.deleted) return lives ? null : 'deletes a key that does not exist';
  const [created, version] = lives ? [previous.createRevision, previous.version + 1] : [change.modRevision, 1];
  if (change.createRevision === created && change.version === version) return null;
  return `is version ${change.version} since revision ${change.createRevision}, and the next is ${version} since ${created}`;
}

function isWithin(value: number, lowest: number, highest = Number.MAX_SAFE_INTEGER - 1): boolean {
  return Number.isInteger(value) && value >= lowest && value <= highest;
}
