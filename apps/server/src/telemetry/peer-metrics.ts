/** The connections to the other members, with etcd's names and labels if etcd has the same metric. */
import type { Registry } from 'prom-client';
import { type Row, Scraped } from './scraped.js';

export interface PeerMetrics {
  /** The member id, hexadecimal. */
  readonly peer: string;
  readonly connected: boolean;
  readonly rttSeconds: number | null;
  /** Entries that the peer lacks; null if this member does not lead. */
  readonly lagEntries: number | null;
  /** The bytes sent since the peer was added, snapshots included. */
  readonly sentBytes: number;
  readonly receivedBytes: number;
  readonly failedFrames: number;
  /** Streams that ended because the peer sent what cannot be read. */
  readonly brokenStreams: number;
  readonly disconnects: number;
  /** Snapshots under way. */
  readonly snapshotsOut: number;
  readonly snapshotsIn: number;
}

/** etcd has `Local` and `Remote` for connections; `To` is the same as `Remote`. */
const CONNECTION = ['Local', 'Remote', 'To'];

/** `local` is the id of this member. */
export function peerRegistry(local: () => string, peers: () => readonly PeerMetrics[]): Registry {
  const scraped = new Scraped();
  const rows = (label: 'To' | 'From', read: (peer: PeerMetrics) => number | null) => (): Row[] =>
    peers().flatMap((peer) => {
      const value = read(peer);
      return value === null ? [] : [[{ [label]: peer.peer }, value] as const];
    });
  const connections = (read: (peer: PeerMetrics) => number) => (): Row[] =>
    peers().map((peer) => [{ Local: local(), Remote: peer.peer, To: peer.peer }, read(peer)] as const);

  scraped.gauges('etcd_network_known_peers', 'Members, this one included; always 1.', ['Local', 'Remote'], () =>
    [local(), ...peers().map(({ peer }) => peer)].map((peer) => [{ Local: local(), Remote: peer }, 1] as const),
  );
  scraped.gauges(
    'etcd_network_active_peers',
    '1 when a stream to the peer is open.',
    CONNECTION,
    connections(({ connected }) => Number(connected)),
  );
  scraped.counters(
    'etcd_network_disconnected_peers_total',
    'Streams to peers that ended.',
    CONNECTION,
    connections(({ disconnects }) => disconnects),
  );
  const to: readonly (readonly [string, string, (peer: PeerMetrics) => number])[] = [
    ['etcd_network_peer_sent_bytes_total', 'Bytes sent to peers.', ({ sentBytes }) => sentBytes],
    ['etcd_network_peer_sent_failures_total', 'Frames rejected or lost.', ({ failedFrames }) => failedFrames],
  ];
  for (const [name, help, read] of to) scraped.counters(name, help, ['To'], rows('To', read));
  const from: typeof to = [
    ['etcd_network_peer_received_bytes_total', 'Bytes received from peers.', ({ receivedBytes }) => receivedBytes],
    [
      'etcd_network_peer_received_failures_total',
      'Streams closed for a protocol error of the peer.',
      ({ brokenStreams }) => brokenStreams,
    ],
  ];
  for (const [name, help, read] of from) scraped.counters(name, help, ['From'], rows('From', read));
  const gauges: readonly (readonly [string, string, 'To' | 'From', (peer: PeerMetrics) => number | null])[] = [
    ['etcd_network_snapshot_send_inflights_total', 'Snapshots being sent.', 'To', ({ snapshotsOut }) => snapshotsOut],
    [
      'etcd_network_snapshot_receive_inflights_total',
      'Snapshots being received.',
      'From',
      ({ snapshotsIn }) => snapshotsIn,
    ],
    ['understudy_peer_round_trip_time_seconds', 'Smoothed round trip of pings.', 'To', ({ rttSeconds }) => rttSeconds],
    [
      'understudy_peer_lag_entries',
      'Entries that the peer lacks, on the leader.',
      'To',
      ({ lagEntries }) => lagEntries,
    ],
  ];
  for (const [name, help, label, read] of gauges) scraped.gauges(name, help, [label], rows(label, read));
  return scraped.registry;
}
