/** The values of /metrics that are read from a running member. */
import { formatId } from '@understudy/cluster/internal/tables';
import type { Config } from '../config/config.js';
import { nameOfAlarm } from '../maintenance/alarm-text.js';
import { clusterVersion } from '../member/api-version.js';
import type { OpenMember } from '../member/open/open-member.js';
import { stateSizes } from '../member/state-sizes.js';
import { EventLoopLag } from '../telemetry/event-loop-lag.js';
import { ServerMetrics } from '../telemetry/metrics.js';
import type { PeerMetrics } from '../telemetry/peer-metrics.js';
import type { MetricsSource } from '../telemetry/state-metrics.js';

export function openMetrics(opened: OpenMember, config: Config): ServerMetrics {
  const { node, state, disk, peerTimings: peers } = opened;
  const { lag, observe } = EventLoopLag.ofTimer();
  const metrics = new ServerMetrics(
    () => metricsSource(opened, config),
    () => peerMetrics(opened),
    { lag, disk, peers },
    { extensive: config.metrics === 'extensive' },
  );
  state.counts.onGranted = (ttl) => metrics.works.leaseTtl.observe(ttl);
  state.counts.onApplied = (command, ok, durationMs) => metrics.operations.applied(command, ok, durationMs);
  state.counts.onCompacted = (durationMs) => metrics.works.compacted(durationMs);
  const isMember = (id: number): boolean => state.members.get(id) !== undefined;
  node.on('tick', (lateMs) => {
    observe(lateMs);
    peers.retain(isMember);
    if (node.isLeader) metrics.counts.lateHeartbeats += Math.floor(lateMs / config.heartbeatIntervalMs);
  });
  node.on('leader-change', () => {
    if (node.leader !== 0) metrics.leaderChanges.inc();
  });
  return metrics;
}

function metricsSource({ id, clusterId, node, state, hasLearnerRole }: OpenMember, config: Config): MetricsSource {
  const status = node.status();
  const stats = state.mvcc.stats();
  const sizes = stateSizes(state);
  return {
    hasLeader: status.leader !== 0,
    isLeader: node.isLeader,
    isLearner: hasLearnerRole(),
    term: status.term,
    commitIndex: status.commit,
    appliedIndex: status.applied,
    durableIndex: status.durable,
    pendingProposals: status.pendingProposals,
    revision: state.mvcc.revision,
    compactedRevision: state.mvcc.compactedRevision,
    keys: stats.keys,
    watchers: stats.watches,
    leases: stats.leases,
    diskBytes: sizes.onDisk,
    recordBytes: sizes.inUse,
    totalBytes: sizes.total,
    putBytes: stats.putBytes,
    removedVersions: stats.removed,
    openReads: stats.readers,
    watchersBehind: stats.watchesBehind + stats.watchesBlocked,
    authRevision: state.mvcc.auth.revision,
    installing: status.installing,
    quotaBytes: config.quotaBackendBytes,
    memberId: formatId(id),
    clusterId: formatId(clusterId),
    alarms: state.mvcc.alarms.list().map(({ memberId, type }) => {
      return { memberId: formatId(memberId), alarm: nameOfAlarm(type) };
    }),
    clusterVersion: clusterVersion(state.members.list()).replace(/\.0$/, ''),
    applied: state.counts,
  };
}

function peerMetrics({ id, node, state, transport }: OpenMember): PeerMetrics[] {
  const snapshots = transport.snapshots();
  const lags = new Map(node.status().peers.map((peer) => [peer.id, peer.lag]));
  return state.members
    .list()
    .filter((member) => member.id !== id)
    .map((member) => {
      const peer = transport.peerDetails(member.id);
      const counters = peer?.counters;
      const underWay = (direction: 'out' | 'in'): number => {
        return snapshots.filter((snapshot) => snapshot.peer === member.id && snapshot.direction === direction).length;
      };
      const disconnects = Object.values(counters?.disconnects ?? {});
      return {
        peer: formatId(member.id),
        connected: peer?.connected === true,
        rttSeconds: peer?.rttMs === null || peer === null ? null : peer.rttMs / 1000,
        lagEntries: lags.get(member.id) ?? null,
        sentBytes: (counters?.bytesOut ?? 0) + (counters?.snapshotBytesOut ?? 0),
        receivedBytes: (counters?.bytesIn ?? 0) + (counters?.snapshotBytesIn ?? 0),
        failedFrames: (counters?.framesTurnedAway ?? 0) + (counters?.framesDropped ?? 0),
        brokenStreams: counters?.disconnects['protocol-error'] ?? 0,
        snapshotsOut: underWay('out'),
        snapshotsIn: underWay('in'),
        disconnects: disconnects.reduce((sum, count) => sum + count, 0),
      };
    });
}
