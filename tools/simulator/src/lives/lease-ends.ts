/**
 * A lease that nobody renews ends within three times its time, however often the leader changes. Only the time counts in
 * which a leader can work: leases are meant to survive an outage.
 */
import type { History } from '../checks/history.js';
import { Violation } from '../violation.js';
import { ELECTION_TIMEOUT_MS } from './setup.js';

const TIMES = 3;
/** A server raises a shorter time to live to this. */
const LEAST_TTL_MS = 2 * ELECTION_TIMEOUT_MS;
/** The leader looks for overdue leases only now and then. */
const LATE_MS = 1_000;

export class LeaseEnds {
  readonly name = 'lease-ends';
  /** By lease: the time that has counted since its grant, or since somebody last tried to renew it. */
  private readonly unusedMs = new Map<number, number>();

  constructor(private readonly history: History) {}

  touched(lease: number): void {
    this.unusedMs.delete(lease);
  }

  /** A leader has worked for so long. */
  passed(ms: number): void {
    for (const [lease, { ttl }] of this.history.reference.leases) {
      const unusedMs = (this.unusedMs.get(lease) ?? 0) + ms;
      this.unusedMs.set(lease, unusedMs);
      if (unusedMs <= TIMES * Math.max(ttl * 1_000, LEAST_TTL_MS) + LATE_MS) continue;
      throw new Violation(this.name, `lease ${lease} is for ${ttl} s, and still there after ${unusedMs} ms`);
    }
  }
}
