/** Renews leases as clients do, on one stream to each member that stays open. Every confirmed renewal must hold. */
import { type LeaseKeepAliveResponse, LeaseService } from '@understudy/protocol';
import type { Fleet } from '../machines/fleet.js';
import type { Machine, Peer } from '../machines/machine.js';
import type { Referee } from './referee.js';

type Send = (lease: number, sentAtMs: number) => void;

const CALL = { raw: null, timeoutMs: undefined };

export class Renewals {
  private readonly streams = new WeakMap<Peer, Send>();

  constructor(
    private readonly fleet: Fleet,
    private readonly referee: Referee,
  ) {}

  renew(machine: Machine, lease: number): void {
    const sentAtMs = this.fleet.clock.now;
    this.referee.leaseEnds.touched(lease);
    machine
      .call(async (peer) => (this.streams.get(peer) ?? this.open(peer))(lease, sentAtMs))
      // A renewal that fails promises nothing.
      .catch(() => {});
  }

  /** Opens the stream to that machine, if there is none. */
  connect(machine: Machine): void {
    machine.call(async (peer) => this.streams.get(peer) ?? this.open(peer)).catch(() => {});
  }

  private open(peer: Peer): Send {
    // Answers come in the order of the requests.
    const waiting: number[] = [];
    const sink = {
      send: (answer: object): boolean => {
        this.answered(answer as LeaseKeepAliveResponse, waiting.shift() as number);
        return true;
      },
      end: (): void => void this.streams.delete(peer),
    };
    const stream = peer.dispatcher.stream(LeaseService.methods.leaseKeepAlive, sink, { ...CALL });
    const send: Send = (lease, sentAtMs) => {
      waiting.push(sentAtMs);
      stream.onMessage({ id: BigInt(lease) });
    };
    this.streams.set(peer, send);
    return send;
  }

  private answered({ id, ttl }: LeaseKeepAliveResponse, sentAtMs: number): void {
    if (ttl <= 0) return;
    const { checks, leaseEnds, leaseKept } = this.referee;
    this.referee.count('leases renewed');
    leaseEnds.touched(Number(id));
    checks.guard(() => leaseKept.confirmed(Number(id), sentAtMs));
  }
}
