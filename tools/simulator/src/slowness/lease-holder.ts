/**
 * The invariant `lease-survives`, checked by a client that behaves like etcd's Go client. It renews on one stream after
 * a third of the TTL, retries twice a second, and has lost a lease if no renewal is confirmed for a whole TTL.
 */
import { type LeaseKeepAliveResponse, LeaseService } from '@understudy/protocol';
import type { Client } from '../machines/client.js';
import type { Fleet } from '../machines/fleet.js';
import type { Machine, Peer } from '../machines/machine.js';
import { Violation } from '../violation.js';

type Stream = ReturnType<Peer['dispatcher']['stream']>;

const TTL_MS = 10_000;
const RETRY_MS = 500;

export class LeaseHolder {
  renewals = 0;
  /** It waits for confirmations however long they take. */
  isPatient = false;
  private readonly confirmedAtMs = new Map<bigint, number>();
  private readonly streams = new WeakMap<Peer, Stream>();

  constructor(
    private readonly fleet: Fleet,
    /** Where it renews, for as long as that machine is a voter. */
    public machine: Machine,
  ) {}

  /** Grants the leases, and renews them until the run ends. */
  async start(client: Client, count: number): Promise<void> {
    const grant = () => client.call(this.machine, LeaseService.methods.leaseGrant, { ttl: TTL_MS / 1_000 });
    for (const lease of await this.fleet.done(Promise.all(Array.from({ length: count }, grant)))) {
      if (lease === null) throw new Violation('liveness', `${this.machine.name} grants no lease`);
      this.confirmedAtMs.set(lease.id, this.fleet.clock.now);
    }
    this.tick();
  }

  private tick(): void {
    const { clock, leader } = this.fleet;
    const lost = this.unconfirmedFor(TTL_MS).length;
    if (lost > 0 && !this.isPatient)
      this.fail(`has confirmed no renewal of ${lost} of ${this.confirmedAtMs.size} leases for ${TTL_MS} ms`);
    if (leader !== null && !(this.machine.serves && this.fleet.voters.includes(this.machine.name)))
      this.machine = leader;
    const due = this.unconfirmedFor(TTL_MS / 3);
    // The next tick retries whatever fails.
    if (due.length > 0) this.machine.call(async (peer) => this.renew(peer, due)).catch(() => {});
    clock.after(RETRY_MS, () => this.tick());
  }

  private unconfirmedFor(ms: number): bigint[] {
    return [...this.confirmedAtMs].filter(([, atMs]) => this.fleet.clock.now - atMs >= ms).map(([id]) => id);
  }

  private renew(peer: Peer, ids: readonly bigint[]): void {
    const stream = this.streams.get(peer) ?? this.open(peer);
    for (const id of ids) stream.onMessage({ id });
  }

  private open(peer: Peer): Stream {
    const sink = {
      send: (answer: object): boolean => {
        this.answered(answer as LeaseKeepAliveResponse);
        return true;
      },
      // Deferred, since a stream may end while it is being opened.
      end: (): void => this.fleet.clock.after(0, () => this.streams.delete(peer)),
    };
    const stream = peer.dispatcher.stream(LeaseService.methods.leaseKeepAlive, sink, {
      raw: null,
      timeoutMs: undefined,
    });
    this.streams.set(peer, stream);
    return stream;
  }

  private answered({ id, ttl }: LeaseKeepAliveResponse): void {
    if (ttl <= 0) this.fail(`reports that lease ${id} has expired`);
    this.confirmedAtMs.set(id, this.fleet.clock.now);
    this.renewals++;
  }

  private fail(text: string): void {
    this.fleet.violated(new Violation('lease-survives', `${this.machine.name} ${text}`));
  }
}
