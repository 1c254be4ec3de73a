/** Opens a member's transport: the handshake that it sends, the streams that it admits, and how it handles refusals. */

import type { RaftNode } from '@understudy/raft-node';
import { WsTransport, type WsTransportDeps, type WsTransportOptions } from '@understudy/transport-ws';
import type { WalLevel } from '@understudy/wal-level';
import type { MemberPlan } from '../bootstrap/decision.js';
import { initialDirectoriesAmong, mergeInitialDirectories } from '../identity/initial-directories.js';
import { admit } from '../peers/admission.js';
import { BootstrapIdentity } from '../peers/bootstrap-identity.js';
import { newIncarnation } from '../peers/incarnation.js';
import { acknowledgedTo, IncarnationHistory } from '../peers/incarnation-history.js';
import { type MemberRejection, rejectionByPeer } from '../peers/rejection.js';
import { formatId, loneClusterId } from '../records/member-id.js';
import type { Incarnation } from '../records/member-record.js';
import { libraryLogger } from '../runtime/logger.js';
import { hasLeft } from '../tables/has-left.js';
import type { MemberState } from '../tables/member-state.js';
import { FirstReleaseGuard } from './first-release-guard.js';
import type { LocalMachine } from './local-machine.js';

/** Most refusals end as soon as one of the two members has caught up. */
const REFUSED_RETRY_MS = 1000;

const OTHER_BOOTSTRAP =
  'a member with different data is refused: this cluster was bootstrapped or restored twice, with the same ids. Keep the machines of one of the two, and start the others with empty data directories';

export interface TransportSettings {
  /** See `LocalMember`. */
  readonly requiresAuthentication: () => boolean;
  readonly observers?: Pick<WsTransportDeps, 'onRoundTrip' | 'onSnapshotEnded'>;
  readonly transportOptions: WsTransportOptions;
}

export interface TransportSource {
  readonly log: WalLevel;
  readonly plan: MemberPlan;
  readonly state: MemberState;
  /** Called for handshakes only, as is `configIndex`. There are none until the transport has been given peers. */
  readonly node: () => Pick<RaftNode, 'isLeader' | 'leader' | 'status'>;
  /** The index of the current configuration. */
  readonly configIndex: () => number;
  /** Another member refused a stream for a permanent reason, which may not be in the log here yet. */
  readonly onRejected: (why: MemberRejection) => void;
}

interface MemberTransport {
  readonly transport: WsTransport;
  readonly incarnation: Incarnation;
  readonly bootstrap: BootstrapIdentity;
  readonly firstReleasePeers: ReadonlySet<number>;
}

/** To be called before raft-node writes to the log: handshakes contain its last index and term at its opening. */
export function openMemberTransport(
  { logger, dials, options: { electionTimeoutMs } }: LocalMachine,
  { requiresAuthentication, observers, transportOptions }: TransportSettings,
  { log, plan, state, node, configIndex, onRejected }: TransportSource,
): MemberTransport {
  const { memberId, clusterId, directoryId, bootCount } = log.identity;
  const { connect, lookup, tls } = dials().peer;
  const claim = newIncarnation(log);
  const history = new IncarnationHistory({
    logger,
    published: (id) => state.members.get(id)?.life ?? null,
    acknowledged: (id) => acknowledgedTo(node(), id),
  });
  const bootstrap = new BootstrapIdentity(
    {
      own: log.identity,
      hasLeft: (id) => hasLeft(id, state),
      onWiped: () => onRejected('other-directory'),
      onOtherBootstrap: (id) => logger.error({ code: 'other-cluster', member: formatId(id) }, OTHER_BOOTSTRAP),
    },
    mergeInitialDirectories(plan.founders ?? {}, initialDirectoriesAmong(state.members.list())),
  );
  const releases = new FirstReleaseGuard({
    state,
    logger,
    transport: () => transport,
    stopMember: () => onRejected('first-release'),
  });
  const member = { plan, state, witness: history, founding: bootstrap, releases };
  const stalledAfterMs = Math.max(5 * electionTimeoutMs, 5000);
  // A dial with TLS takes up to four round trips, and an election timeout has at least five.
  const dialTimeoutMs = Math.max(electionTimeoutMs, 2000);
  const transport: WsTransport = new WsTransport(
    {
      identity: { clusterId, memberId, directoryId, bootCount, life: claim },
      configIndex,
      founding: () => bootstrap.text,
      admit: (hello) =>
        admit(
          {
            ...member,
            configIndex: configIndex(),
            leader: node().leader,
            requiresAuthentication: requiresAuthentication(),
          },
          hello,
        ),
      onGreeted: (hello) => {
        history.greeted(hello);
        bootstrap.greeted(hello);
      },
      onParted: (hello) => history.parted(hello),
      onOtherCluster: (hello) => {
        if (hasStartedAlone(clusterId, state) && bootstrap.hasGrownFromThisMember(hello)) onRejected('other-directory');
      },
      ...observers,
      onRefused: (refusal) => {
        releases.noteRefusal(refusal);
        const why = rejectionByPeer(refusal);
        if (why !== null) onRejected(why);
      },
      logger: libraryLogger(logger),
      ...(connect === undefined ? {} : { connect }),
      ...(lookup === undefined ? {} : { lookup }),
    },
    {
      ...transportOptions,
      pingTimeoutMs: stalledAfterMs,
      backPressureTimeoutMs: stalledAfterMs,
      connectTimeoutMs: dialTimeoutMs,
      handshakeTimeoutMs: dialTimeoutMs,
      // Short enough to reconnect to a peer long before an election would be over.
      backoffMaxMs: Math.min(Math.max(Math.floor(electionTimeoutMs / 4), 50), 2000),
      // The peers of a member that restarts are in their backoff, so it does not wait for them to dial.
      dialStaggerMs: 0,
      refusedRetryMs: REFUSED_RETRY_MS,
      ...(tls === undefined ? {} : { tls }),
    },
  );
  return {
    transport,
    bootstrap,
    incarnation: { bootCount, lifeId: claim.lifeId },
    firstReleasePeers: releases.refused,
  };
}

/** Whether the only member has started this cluster without being asked to. It may then have lost the disk of another. */
function hasStartedAlone(clusterId: number, state: MemberState): boolean {
  const members = state.members.list();
  return members.length === 1 && members.every((only) => loneClusterId(only) === clusterId);
}
