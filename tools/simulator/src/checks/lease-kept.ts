/**
 * A lease never expires earlier than its time to live after its grant or its last renewal, whichever member leads.
 */
import type { Operation } from '../state/operation.js';
import { Violation } from '../violation.js';
import type { Check } from './check.js';
import type { Carried, History } from './history.js';

interface Kept {
  readonly ttlMs: number;
  since: number;
  /** Null until it has expired. */
  expiredAt: number | null;
}

export class LeaseKept implements Check {
  readonly name = 'lease-kept';
  private readonly leases = new Map<number, Kept>();

  constructor(
    history: History,
    private readonly now: () => number,
  ) {
    history.listeners.push((operation, carried) => this.onCarried(operation, carried));
  }

  renewed(lease: number): void {
    const kept = this.leases.get(lease);
    if (kept !== undefined) kept.since = this.now();
  }

  /** A client has the answer to a renewal that it sent at `sentAt`, and counts on the lease from then on. */
  confirmed(lease: number, sentAt: number): void {
    const kept = this.leases.get(lease);
    if (kept === undefined) return;
    kept.since = Math.max(kept.since, sentAt);
    this.judge(lease, kept);
  }

  private onCarried(operation: Operation, { result }: Carried): void {
    if (!result.ok) return;
    if (operation.kind === 'grant') {
      this.leases.set(operation.lease, { ttlMs: operation.ttl * 1_000, since: this.now(), expiredAt: null });
    } else if (operation.kind === 'expire') {
      const kept = this.leases.get(operation.lease);
      if (kept === undefined) return;
      kept.expiredAt = this.now();
      this.judge(operation.lease, kept);
    }
  }

  private judge(lease: number, { expiredAt, since, ttlMs }: Kept): void {
    if (expiredAt === null || expiredAt - since >= ttlMs) return;
    const what = `${Math.round(expiredAt - since)} ms after it was renewed; it is for ${ttlMs} ms`;
    throw new Violation(this.name, `lease ${lease} expires ${what}`);
  }
}
