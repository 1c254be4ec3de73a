/** A binary heap of leases by time, earliest first. A revoked lease stays in it until `pop` or `keep` removes it. */
import type { Lease } from '../key-index/lease-table.js';

export class LeaseHeap {
  private times: number[] = [];
  private leases: Lease[] = [];

  get size(): number {
    return this.times.length;
  }

  /** Infinity if the heap is empty. */
  get earliestMs(): number {
    return this.times[0] ?? Number.POSITIVE_INFINITY;
  }

  push(timeMs: number, lease: Lease): void {
    let at = this.times.length;
    this.times.push(timeMs);
    this.leases.push(lease);
    while (at > 0) {
      const parent = (at - 1) >>> 1;
      if ((this.times[parent] as number) <= timeMs) break;
      this.move(parent, at);
      at = parent;
    }
    this.place(at, timeMs, lease);
  }

  /** Removes the earliest. The heap must not be empty. */
  pop(): Lease {
    const first = this.leases[0] as Lease;
    const timeMs = this.times.pop() as number;
    const lease = this.leases.pop() as Lease;
    const size = this.times.length;
    if (size === 0) return first;
    let at = 0;
    for (;;) {
      let child = 2 * at + 1;
      if (child >= size) break;
      if (child + 1 < size && (this.times[child + 1] as number) < (this.times[child] as number)) child++;
      if ((this.times[child] as number) >= timeMs) break;
      this.move(child, at);
      at = child;
    }
    this.place(at, timeMs, lease);
    return first;
  }

  clear(): void {
    this.times = [];
    this.leases = [];
  }

  /** Removes all leases that are not `wanted`. */
  keep(wanted: (lease: Lease) => boolean): void {
    const { times, leases } = this;
    this.clear();
    for (let i = 0; i < leases.length; i++) {
      const lease = leases[i] as Lease;
      if (wanted(lease)) this.push(times[i] as number, lease);
    }
  }

  private move(from: number, to: number): void {
    this.times[to] = this.times[from] as number;
    this.leases[to] = this.leases[from] as Lease;
  }

  private place(at: number, timeMs: number, lease: Lease): void {
    this.times[at] = timeMs;
    this.leases[at] = lease;
  }
}
