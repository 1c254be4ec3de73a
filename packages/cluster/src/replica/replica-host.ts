/** What `startReplica` supplies to `runMachine`: its options, its storage, and the encoding of a standby's stream. */

import type { SnapshotMeta } from '@understudy/raft-core';
import { WalLevel } from '@understudy/wal-level';
import { connectAsStandby } from '../channel/standby-channel.js';
import { hasPeers, type LogRepairDeps, openOrRepairLog, reconcileLog } from '../directory/damage.js';
import { dataDirectoryOf } from '../directory/data-directory.js';
import { type KnownMembers, readKnownMembers } from '../directory/known-members.js';
import type { MachineHost, MemberHost } from '../machine/host.js';
import type { OpenedLog } from '../member/member-log.js';
import { formatId } from '../records/member-id.js';
import { DEFAULT_ADVICE } from '../runtime/advice.js';
import { DirectoryError } from '../runtime/errors.js';
import { ClusterStateMachine } from '../state/cluster-state-machine.js';
import type { ReplicaState } from '../state/contracts.js';
import { MAX_ENTRY_BYTES } from '../state/entries.js';
import { readVersionFile, refuseOlderCode } from '../state/older-code.js';
import { checkCodeWithPeers, newDecider } from './decide-start.js';
import type { ReplicaConfig } from './options.js';
import { type ReplicaDeps, ReplicaMember } from './replica-member.js';
import { restoreMember } from './restore.js';
import type { ReplicaEvents } from './subscriptions.js';

/** The tail stays in memory while the member is idle, so it is short. */
const LOG_OPTIONS = { engine: 'segments', tailBytes: 2 * 1024 * 1024 } as const;
const NOBODY: KnownMembers = { self: 0, members: [] };

export function replicaHost<State extends ReplicaState>(
  deps: ReplicaDeps,
  config: ReplicaConfig<State>,
  events: ReplicaEvents,
): MachineHost<ReplicaMember<State>> {
  const { url, peers, name, zone, secrets, logger, disk, dial, dataDir, heartbeatIntervalMs, electionTimeoutMs } =
    config;
  const { encryption } = deps.port;
  const onLeaderChange = (): void => void events.emit('leader');
  const namedUrls = peers.filter((peer) => peer !== url);
  return {
    logger,
    disk,
    endpoint: deps.port,
    dials: () => ({ peer: dial, client: dial }),
    options: () => ({
      dataDir,
      heartbeatIntervalMs,
      electionTimeoutMs,
      namedUrls,
      restartUrls: namedUrls,
      successors: 'recorded',
      peerUrls: [url],
      mayJoin: true,
      hasDynamicAddresses: false,
      advice: DEFAULT_ADVICE,
    }),
    newDecider: (found) => {
      const decide = newDecider(config, found);
      return encryption === null ? decide : () => encryption.checkDecision(decide);
    },
    probeIntervalMs: 2 * heartbeatIntervalMs,
    prepareMember: async () => {
      refuseOlderCode(config, { version: await readVersionFile(dataDirectoryOf(dataDir).state, disk) });
      return memberHost(deps, config);
    },
    prepareStandby: async () => ({
      description: { name, zone, peerUrls: [url], clientUrls: [], standbyOnly: false, join: namedUrls },
      connect: connectAsStandby(secrets, dial, config),
      onLeaderChange,
    }),
    onRelease: () => events.emit('status'),
    serveStandby: (mode) => mode,
    onBegin: (mode) => {
      if (mode.kind === 'peer') {
        mode.member.node.on('leader-change', onLeaderChange).on('tick', () => events.emit('status'));
        mode.member.state.on('changed', () => events.emit('state'));
      } else encryption?.followLeader(mode);
      events.emit('state');
    },
  };
}

function memberHost<State extends ReplicaState>(
  deps: ReplicaDeps,
  config: ReplicaConfig<State>,
): MemberHost<ReplicaMember<State>> {
  const { dataDir, disk, logger } = config;
  const { encryption } = deps.port;
  const repair: LogRepairDeps = {
    logger,
    refuse: (damage) =>
      new DirectoryError(
        `the log in ${dataDir} is damaged, and no quorum of other voters is known to refetch it from: ${damage}. Restore the directory from a copy, or keep what is intact with recoverReplica()`,
      ),
  };
  return {
    logOptions: LOG_OPTIONS,
    restore: (plan) => {
      const restore = (): Promise<boolean> => restoreMember(config, plan, LOG_OPTIONS);
      return encryption?.rule.whileCreatingMember(restore) ?? restore();
    },
    openLog: (wal, logOptions) =>
      openOrRepairLog({
        ...repair,
        open: (options) => WalLevel.open(wal, { ...logOptions, ...options }),
        readApplied: () => readDurable(config),
        findKnown: async () => (await readKnownMembers(dataDirectoryOf(dataDir).member, disk)) ?? NOBODY,
      }),
    checkIds: async ({ clusterId }) => {
      // A command may have been used for the first time while this member was stopped.
      if (config.commands !== undefined) await checkCodeWithPeers(config, formatId(clusterId));
    },
    openState: async (opened) => {
      const state = await openState(repair, config, opened);
      encryption?.followVersion(state, opened.log.format);
      return state;
    },
    nodeSettings: () => ({
      // The transport authenticates every stream, whichever side has dialled.
      requiresAuthentication: () => false,
      transportOptions: { secret: config.secrets[0], otherSecrets: config.secrets.slice(1) },
      nodeOptions: {
        heartbeatIntervalMs: config.heartbeatIntervalMs,
        electionTimeoutMs: config.electionTimeoutMs,
        snapshotEntries: config.snapshotCount,
        keepEntries: config.catchUpEntries,
        maxProposalBytes: MAX_ENTRY_BYTES,
        applyKeepsData: false,
      },
    }),
    serve: (start) => new ReplicaMember(deps, config, start),
  };
}

async function openState<State extends ReplicaState>(
  repair: LogRepairDeps,
  { state: factory, dataDir, disk, version, commands }: ReplicaConfig<State>,
  opened: OpenedLog,
): Promise<ClusterStateMachine<State>> {
  const { memberId } = opened.log.identity;
  const state = await ClusterStateMachine.open(factory, dataDirectoryOf(dataDir).state, disk, {
    memberId,
    version,
    commands,
  });
  try {
    const damage = await reconcileLog(repair, opened, state.durable);
    // An empty state is replaced by the snapshot of a peer.
    if (damage !== null && (state.durable.index > 0 || !hasPeers(opened.known)))
      throw stateBehindError(dataDir, damage);
    return state;
  } catch (error) {
    await state.close().catch(() => undefined);
    throw error;
  }
}

function stateBehindError(dataDir: string, damage: string): DirectoryError {
  return new DirectoryError(
    `the state in ${dataDir} is damaged or outdated: ${damage}. Restore the directory from a copy. If other members have the data, start this machine with an empty directory`,
  );
}

async function readDurable({ state: factory, dataDir, disk }: ReplicaConfig): Promise<SnapshotMeta> {
  const state = await ClusterStateMachine.open(factory, dataDirectoryOf(dataDir).state, disk);
  await state.close();
  return state.durable;
}
