/** The keys that a user may read, or may write: in ranges, and on leases. It is valid until a user or a role changes. */
import { lowerBound } from '../collections/sorted-list.js';
import { endOf, keyOf } from '../contracts/key-bytes.js';
import type { Lease, LeaseTable } from '../key-index/lease-table.js';
import type { Permission } from './auth-record.js';

interface Span {
  readonly from: string;
  /** Exclusive; above `from`. */
  readonly to: string;
}

/** For a lease with fewer keys, the result of a check is not worth its memory. */
const MANY_KEYS = 16;

interface LeaseCheck {
  /** The lease's `attachments` when it was checked. */
  readonly attachments: number;
  /** A key that is not permitted; null if all were. */
  readonly denied: string | null;
}

export class PermittedKeys {
  private readonly spans: KeySpans;
  private readonly checks = new WeakMap<Lease, LeaseCheck>();

  constructor(permissions: readonly Permission[]) {
    this.spans = new KeySpans(permissions.map(({ key, rangeEnd }) => spanOf(key, rangeEnd)));
  }

  /** A request whose range is empty still needs permission for its first key. */
  hasRange(key: Uint8Array, rangeEnd: Uint8Array): boolean {
    const { from, to } = spanOf(key, rangeEnd);
    return this.spans.covers(from, to > from ? to : `${from}\0`);
  }

  /** Every put with a lease asks this. So only the keys that were attached since the last time are checked. */
  hasAllOf(lease: Lease, leases: LeaseTable, isAttached: (key: string) => boolean): boolean {
    const last = this.checks.get(lease);
    if (last !== undefined && last.denied !== null && isAttached(last.denied)) return false;
    let unchecked = lease.attachments - (last?.denied === null ? last.attachments : 0);
    let denied: string | null = null;
    for (const { key } of leases.keysOf(lease)) {
      if (unchecked-- === 0) break;
      if (this.spans.covers(key, `${key}\0`)) continue;
      denied = key;
      break;
    }
    if (lease.keyCount >= MANY_KEYS) this.checks.set(lease, { attachments: lease.attachments, denied });
    return denied === null;
  }
}

function spanOf(key: Uint8Array, rangeEnd: Uint8Array): Span {
  const from = keyOf(key);
  return { from, to: rangeEnd.length === 0 ? `${from}\0` : endOf(rangeEnd) };
}

/** A set of key ranges. Overlapping and adjacent ranges are merged, so that several of them can cover one range. */
class KeySpans {
  /** Ascending, neither overlapping nor adjacent. */
  private readonly merged: readonly Span[];

  constructor(spans: readonly Span[]) {
    const sorted = spans.filter(({ from, to }) => from < to).sort((a, b) => (a.from < b.from ? -1 : 1));
    const merged: Span[] = [];
    for (const span of sorted) {
      const last = merged[merged.length - 1];
      if (last === undefined || span.from > last.to) merged.push(span);
      else if (span.to > last.to) merged[merged.length - 1] = { from: last.from, to: span.to };
    }
    this.merged = merged;
  }

  /** Whether all keys in [from, to) are in the set. */
  covers(from: string, to: string): boolean {
    const span = this.merged[lowerBound(this.merged, (each) => each.from <= from) - 1];
    return span !== undefined && from < span.to && to <= span.to;
  }
}
