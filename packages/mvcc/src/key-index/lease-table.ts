/** The replicated table of leases, with their time-to-live and attached keys. `Lessor` decides when they expire. */
import type { StoreWrite } from '@understudy/store';
import { bytesOf } from '../contracts/key-bytes.js';
import { MAX_LEASE_TTL } from '../contracts/options.js';
import type { Refusal } from '../contracts/outcome.js';
import { leaseKey } from '../records/record-key.js';
import { RecordKind, type RunningSum } from '../records/records-sum.js';
import { encodeLease, type LeaseRecord, stateChecksumOf } from '../records/state-record.js';
import type { KeyEntry } from './key-entry.js';
import type { KeyTable } from './key-table.js';

export interface LeaseView {
  readonly id: bigint;
  /** Seconds. */
  readonly grantedTtl: number;
  /** Seconds left at the last checkpoint; 0 if there is none. */
  readonly remainingTtl: number;
  /** Ascending. */
  readonly keys: readonly Uint8Array[];
}

/** In place of the id of a key. */
const NO_KEY = -1;

export class Lease {
  /** The id of the key that was attached last. The index entries of the keys form a list, and refer to this lease. */
  firstKey = NO_KEY;
  keyCount = 0;
  /** How often a key was attached. */
  attachments = 0;
  /** When it expires, by the lessor's clock; Infinity if this member is not the leader. */
  expiryMs = Number.POSITIVE_INFINITY;
  /** The part of `expiryMs` that a new primary has added to what the holder was promised. */
  graceMs = 0;
  /** When the time of its checkpoints is over, by the lessor's `elapse`; Infinity if it has none. */
  checkpointEndMs: number;
  /** When its next checkpoint is due, unless it is renewed before; Infinity if this member is not the leader. */
  checkpointMs = Number.POSITIVE_INFINITY;
  /** The lease is in the lessor's queue of checkpoints. */
  checkpointQueued = false;
  /** A checkpoint was proposed and may not be applied yet. */
  checkpointPending = false;
  /** Checksum of the stored record; null if none is stored. */
  stored: number | null = null;

  constructor(
    readonly id: bigint,
    /** Seconds. */
    public ttl: number,
    public remainingTtl: number,
  ) {
    this.checkpointEndMs = remainingTtl > 0 ? remainingTtl * 1_000 : Number.POSITIVE_INFINITY;
  }

  /** The time that the lease gets when a new leader takes over, in seconds. */
  get effectiveTtl(): number {
    return this.remainingTtl > 0 ? this.remainingTtl : this.ttl;
  }
}

export interface LeaseListener {
  granted(lease: Lease): void;
  checkpointed(lease: Lease): void;
}

export class LeaseTable {
  /** A checkpoint was loaded or applied since the state was opened. */
  hadCheckpoint = false;
  private readonly leases = new Map<bigint, Lease>();
  /** Leases that the next flush writes or deletes, with the checksums of their stored records. */
  private readonly changed = new Map<bigint, number | null>();
  listener: LeaseListener | null = null;
  /** The number of keys that have a lease. */
  leasedKeys = 0;

  constructor(private readonly keys: KeyTable) {}

  get size(): number {
    return this.leases.size;
  }

  get(id: bigint): Lease | undefined {
    return this.leases.get(id);
  }

  /** Ascending. As an array of integers, since it is sorted ten times as fast. */
  ids(): BigInt64Array {
    const ids = new BigInt64Array(this.leases.size);
    let at = 0;
    for (const id of this.leases.keys()) ids[at++] = id;
    return ids.sort();
  }

  all(): IterableIterator<Lease> {
    return this.leases.values();
  }

  grant(id: bigint, ttl: number, minTtl: number): Lease | Refusal {
    if (id === 0n) return { ok: false, reason: 'lease-not-found' };
    if (ttl > MAX_LEASE_TTL) return { ok: false, reason: 'lease-ttl-too-large' };
    if (this.leases.has(id)) return { ok: false, reason: 'lease-exists' };
    const lease = new Lease(id, Math.max(Math.trunc(ttl) || 0, minTtl), 0);
    this.leases.set(id, lease);
    this.markChanged(lease);
    this.listener?.granted(lease);
    return lease;
  }

  /** For a copy: adds the lease if there is none. The lessor learns of it when it is promoted. */
  setTtl(id: bigint, ttl: number): void {
    const lease = this.leases.get(id) ?? new Lease(id, ttl, 0);
    lease.ttl = ttl;
    this.leases.set(id, lease);
    this.markChanged(lease);
  }

  /** The keys must have been deleted. */
  remove(lease: Lease): void {
    this.markChanged(lease);
    this.leases.delete(lease.id);
  }

  checkpoint(lease: Lease, remainingTtl: number): void {
    lease.remainingTtl = Math.max(0, Math.trunc(remainingTtl) || 0);
    lease.checkpointPending = false;
    this.hadCheckpoint = true;
    this.markChanged(lease);
    this.listener?.checkpointed(lease);
  }

  /** Adds a stored lease while opening. */
  restore(record: LeaseRecord, checksum: number): void {
    const lease = new Lease(record.id, record.ttl, record.remainingTtl);
    lease.stored = checksum;
    this.hadCheckpoint ||= record.remainingTtl > 0;
    this.leases.set(lease.id, lease);
  }

  /** Attaches the key to `lease`, or detaches it. */
  attach(entry: KeyEntry, lease: Lease | null): void {
    if (entry.lease === lease) return;
    if (entry.lease !== null) this.unlink(entry, entry.lease);
    entry.lease = lease;
    if (lease !== null) this.link(entry, lease);
  }

  /** The keys of a lease, the last attached first. None may be attached or detached meanwhile. */
  *keysOf(lease: Lease): Generator<KeyEntry> {
    for (let id = lease.firstKey; id !== NO_KEY;) {
      const entry = this.keys.entry(id);
      id = entry.nextOnLease;
      yield entry;
    }
  }

  view(lease: Lease, withKeys: boolean): LeaseView {
    const keys = withKeys ? Array.from(this.keysOf(lease), ({ key }) => key).sort() : [];
    return { id: lease.id, grantedTtl: lease.ttl, remainingTtl: lease.remainingTtl, keys: keys.map(bytesOf) };
  }

  /** Adds the changed leases to a flush and to the sum. */
  collect(prefix: number, writes: StoreWrite[], sum: RunningSum): void {
    for (const [id, stored] of this.changed) {
      const major = Number(BigInt.asUintN(32, id >> 32n));
      const minor = Number(BigInt.asUintN(32, id));
      if (stored !== null) sum.subtract(RecordKind.lease, major, minor, stored);
      const lease = this.leases.get(id);
      if (lease !== undefined) {
        const value = encodeLease(lease);
        lease.stored = stateChecksumOf(value);
        sum.add(RecordKind.lease, major, minor, lease.stored);
        writes.push({ type: 'put', key: leaseKey(prefix, id), value });
      } else if (stored !== null) {
        writes.push({ type: 'del', key: leaseKey(prefix, id) });
      }
    }
    this.changed.clear();
  }

  private link(entry: KeyEntry, lease: Lease): void {
    entry.previousOnLease = NO_KEY;
    entry.nextOnLease = lease.firstKey;
    if (lease.firstKey !== NO_KEY) this.keys.entry(lease.firstKey).previousOnLease = entry.id;
    lease.firstKey = entry.id;
    lease.keyCount++;
    lease.attachments++;
    this.leasedKeys++;
  }

  private unlink({ previousOnLease, nextOnLease }: KeyEntry, lease: Lease): void {
    if (previousOnLease === NO_KEY) lease.firstKey = nextOnLease;
    else this.keys.entry(previousOnLease).nextOnLease = nextOnLease;
    if (nextOnLease !== NO_KEY) this.keys.entry(nextOnLease).previousOnLease = previousOnLease;
    lease.keyCount--;
    this.leasedKeys--;
  }

  /** The next flush writes the lease. */
  markChanged(lease: Lease): void {
    // If a lease with this id was revoked since the last flush, the stored record is that one's.
    if (!this.changed.has(lease.id)) this.changed.set(lease.id, lease.stored);
  }
}
