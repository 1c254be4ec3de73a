/** Round trips to peers and snapshots sent to them or received, as metrics with etcd's names. */
import { formatId } from '@understudy/cluster/internal/tables';
import type { EndedSnapshot } from '@understudy/transport-ws';
import { Counter, Histogram, Registry } from 'prom-client';
import { doubling } from './doubling.js';

/** The part of the metric names, and the label for the peer, for each direction of a snapshot. */
const DIRECTIONS = {
  out: { verb: 'send', label: 'To' },
  in: { verb: 'receive', label: 'From' },
} as const;

interface SnapshotMetrics {
  readonly success: Counter;
  readonly failures: Counter;
  readonly duration: Histogram;
}

export class PeerTimings {
  readonly registry = new Registry();
  readonly #registers = [this.registry];
  readonly #roundTrips = new Histogram({
    name: 'etcd_network_peer_round_trip_time_seconds',
    help: 'Round trips of pings.',
    labelNames: ['To'],
    buckets: doubling(0.0001, 16),
    registers: this.#registers,
  });
  readonly #snapshots = { out: this.#snapshotMetrics('out'), in: this.#snapshotMetrics('in') };
  /** By peer. Pings are rare, so the transport's smoothed value follows a change only after minutes. */
  readonly lastRoundTripMs = new Map<number, number>();
  readonly #peers = new Set<number>();

  roundTrip(peer: number, durationMs: number): void {
    this.#peers.add(peer);
    this.lastRoundTripMs.set(peer, durationMs);
    this.#roundTrips.observe({ To: formatId(peer) }, durationMs / 1000);
  }

  snapshotEnded({ peer, direction, ok, elapsedMs }: EndedSnapshot): void {
    const { success, failures, duration } = this.#snapshots[direction];
    const labels = { [DIRECTIONS[direction].label]: formatId(peer) };
    this.#peers.add(peer);
    (ok ? success : failures).inc(labels);
    if (ok) duration.observe(labels, elapsedMs / 1000);
  }

  /** Drops the series of former members. */
  retain(isMember: (peer: number) => boolean): void {
    for (const peer of this.#peers) {
      if (isMember(peer)) continue;
      this.#peers.delete(peer);
      this.lastRoundTripMs.delete(peer);
      const snapshots = Object.values(this.#snapshots).flatMap((one) => [one.success, one.failures, one.duration]);
      for (const metric of [this.#roundTrips, ...snapshots]) metric.remove(formatId(peer));
    }
  }

  #snapshotMetrics(direction: keyof typeof DIRECTIONS): SnapshotMetrics {
    const { verb, label } = DIRECTIONS[direction];
    const about = direction === 'out' ? 'Snapshots sent to a peer' : 'Snapshots received from a peer';
    const common = { labelNames: [label], registers: this.#registers };
    return {
      success: new Counter({ name: `etcd_network_snapshot_${verb}_success`, help: `${about}.`, ...common }),
      failures: new Counter({
        name: `etcd_network_snapshot_${verb}_failures`,
        help: `${about}, that failed.`,
        ...common,
      }),
      duration: new Histogram({
        name: `etcd_network_snapshot_${verb}_total_duration_seconds`,
        help: `${about}, from the dial to the last answer.`,
        buckets: doubling(0.1, 10),
        ...common,
      }),
    };
  }
}
