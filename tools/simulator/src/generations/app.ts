/** The app on a machine. It competes for one lock through its own server, and trusts its lease as a real client does. */
import { Compare, KVService, LeaseService, PutRequest, RequestOp } from '@understudy/protocol';
import type { Fleet } from '../machines/fleet.js';
import type { HttpClient } from '../machines/http-client.js';
import type { Machine } from '../machines/machine.js';

const KEY = Buffer.from('lock');
const STEP_MS = 1_000;
/** The chance that a holder releases the lock in a step. */
const RELEASE = 0.15;

interface Lease {
  readonly id: bigint;
  /** The lease ends with the process that was started at this time. */
  readonly startedAtMs: number | null;
  untilMs: number;
  hasLock: boolean;
}

export class App {
  /** Its call of `recover` that waits; `yield` has that option. */
  request: 'recover' | 'yield' | null = null;
  /** What the events since the last check said may be lost. */
  losses: string[] = [];
  private lease: Lease | null = null;

  constructor(
    private readonly fleet: Fleet,
    private readonly client: HttpClient,
    readonly machine: Machine,
    private readonly ttlSeconds: number,
  ) {}

  get holdsLock(): boolean {
    return this.liveLease?.hasLock === true;
  }

  get leases(): Map<string, number> {
    return new Map(this.liveLease === null ? [] : [[String(this.liveLease.id), this.ttlSeconds * 1000]]);
  }

  run(): void {
    void this.step().then(() => this.fleet.clock.after(STEP_MS, () => this.run()));
  }

  private get liveLease(): Lease | null {
    const { lease } = this;
    return lease?.startedAtMs === this.machine.startedAtMs && lease.untilMs > this.fleet.clock.now ? lease : null;
  }

  private async step(): Promise<void> {
    const { client, fleet, machine, liveLease: lease } = this;
    const { startedAtMs } = machine;
    if (startedAtMs === null) return;
    const untilMs = fleet.clock.now + this.ttlSeconds * 1000;
    if (lease === null) {
      const granted = await client.call(machine, LeaseService.methods.leaseGrant, { ttl: this.ttlSeconds });
      this.lease = granted && { id: granted.id, startedAtMs, untilMs, hasLock: false };
      return;
    }
    const renewed = await client.call(machine, LeaseService.methods.leaseKeepAlive, { id: lease.id });
    if (!renewed?.ttl || this.liveLease === null) return;
    lease.untilMs = untilMs;
    const keeps = lease.hasLock ? !fleet.random.chance(RELEASE) : await this.tryLock(lease);
    if (keeps) return;
    this.lease = null;
    await client.call(machine, LeaseService.methods.leaseRevoke, { id: lease.id });
  }

  /** Resolves with false if the outcome is unknown. */
  private async tryLock(lease: Lease): Promise<boolean> {
    const answer = await this.client.call(this.machine, KVService.methods.txn, {
      compare: [Compare.create({ key: KEY, version: 0 })],
      success: [RequestOp.create({ requestPut: PutRequest.create({ key: KEY, lease: lease.id }) })],
    });
    lease.hasLock = answer?.succeeded === true;
    return answer !== null;
  }
}
