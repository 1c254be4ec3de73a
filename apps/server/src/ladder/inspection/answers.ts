/**
 * How a member and a standby answer an inspection. They dial only machines that they know as part of their cluster, so
 * a caller cannot aim them at an address.
 */

import { DiskProbe, unconnectedVoters } from '@understudy/cluster/internal/machine';
import { type ClusterReport, formatId, parseId } from '@understudy/cluster/internal/tables';
import type { Memory } from '@understudy/mvcc';
import type { InspectedProfile, InspectRequest, InspectResponse, MachineSecurity } from '@understudy/protocol';
import type { ClientPort } from '@understudy/rpc-server';
import { withTimeout } from '@understudy/waiting';
import { tokenSchemeOf } from '../../auth/jwt-keys.js';
import type { Config } from '../../config/config.js';
import type { Environment } from '../../environment.js';
import type { Member } from '../../member/member.js';
import type { OpenMember } from '../../member/open/open-member.js';
import { listensLocally } from '../../net/address-kinds.js';
import type { PeerPort } from '../../peers/peer-port.js';
import { ownSecurity } from '../../security/own-security.js';
import { certificateFault } from './certificate-fault.js';
import { probe, type Target } from './dial-probe.js';
import { timingOf } from './timing.js';

export type Answer = (request: InspectRequest) => Promise<InspectResponse>;

export interface Ports {
  readonly peerPort: Pick<PeerPort, 'dial' | 'certificates'>;
  readonly clientPort: Pick<ClientPort, 'certificates'>;
}

/** A member whose disk hangs still reports its links. */
const FREE_BYTES_WAIT_MS = 200;

export function memberAnswer(member: Member, opened: OpenMember, { peerPort, clientPort }: Ports): Answer {
  const { state, config } = member;
  const { disk, folder } = opened.files;
  const fixed = fixedProfile(config, member.memory.own);
  const describe = ownSecurity(config, { peerPort, clientPort });
  const clusterId = formatId(member.clusterId);
  const measure = oneAtATime(async () => disk.freeBytes?.(folder).catch(() => undefined));
  const targetOf = (id: number): Target[] => {
    const kind = state.members.get(id) === undefined ? 'standby' : 'member';
    const record = state.members.get(id) ?? state.standbys.get(formatId(id));
    return record === undefined ? [] : [{ kind, id, clusterId, peerUrls: record.peerUrls }];
  };
  return async ({ dial }) => {
    const dials = await Promise.all(
      dial.flatMap(targetOf).map((target) => probe(target, peerPort.dial, timingOf(config).dialMs)),
    );
    const free = await withTimeout(measure(), FREE_BYTES_WAIT_MS);
    const diskBytes = sizeOrNone(free === undefined ? free : free + state.mvcc.stats().bytes);
    const security = describe();
    // A member that cannot write reports that as its fault.
    return {
      profile: {
        ...fixed,
        diskBytes,
        canWrite: true,
        ...tlsProfile(config, clientPort, security),
      },
      dials,
      unconnected: unconnectedVoters(opened),
      security,
    };
  };
}

export function standbyAnswer(
  { environment, peerPort, clientPort }: Ports & { readonly environment: Environment },
  config: Config,
  cluster: () => ClusterReport | null,
): Answer {
  const { disk, memoryLimit } = environment;
  const { dialMs } = timingOf(config);
  const fixed = fixedProfile(config, memoryLimit);
  const describe = ownSecurity(config, { peerPort, clientPort });
  const checkDisk = oneAtATime(async () => {
    const write = new DiskProbe(disk, config.dataDir);
    await write.run(true);
    write.close();
    const free = await disk.freeBytes?.(config.dataDir).catch(() => undefined);
    return { canWrite: write.fault === null, diskBytes: sizeOrNone(free && Math.max(0, free - config.ballastBytes)) };
  });
  return oneAtATime(async ({ dial }: InspectRequest) => {
    const { members = [], clusterId = '' } = cluster() ?? {};
    const targets = members
      .map(({ id, peerUrls }): Target => ({ kind: 'member', id: parseId(id), clusterId, peerUrls }))
      .filter(({ id }) => dial.includes(id));
    const [storage = { canWrite: false }, dials] = await Promise.all([
      withTimeout(checkDisk(), dialMs),
      Promise.all(targets.map((target) => probe(target, peerPort.dial, dialMs))),
    ]);
    return {
      profile: {
        ...fixed,
        ...storage,
        ...tlsProfile(config, clientPort, describe()),
      },
      dials,
      unconnected: [],
    };
  });
}

function fixedProfile(
  config: Config,
  memory: Memory | undefined,
): Omit<InspectedProfile, 'diskBytes' | 'canWrite' | keyof ReturnType<typeof tlsProfile>> {
  return {
    heapBytes: sizeOrNone(memory?.heapBytes),
    totalBytes: sizeOrNone(memory?.totalBytes),
    quotaBytes: sizeOrNone(config.quotaBackendBytes) ?? Number.MAX_SAFE_INTEGER,
    maxRequestBytes: config.maxRequestBytes,
    maxTxnOps: config.maxTxnOps,
    compacts: compacts(config),
    exitsOnRemoval: config.onRemoval === 'exit',
    heartbeatIntervalMs: Math.ceil(config.heartbeatIntervalMs),
    electionTimeoutMs: Math.ceil(config.electionTimeoutMs),
    tokenScheme: config.jwt === null ? 'simple' : tokenSchemeOf(config.jwt),
    issuesTokens: config.jwt === null || config.jwt.privateKey !== null || config.jwt.method.startsWith('HS'),
  };
}

function tlsProfile(
  config: Config,
  clientPort: Ports['clientPort'],
  { clients, peers, certificates }: MachineSecurity,
) {
  return {
    requiresClientCertificates: Boolean(config.clientTls?.trustedCaFile && clients?.plainUrls.every(listensLocally)),
    certificateFault: certificateFault(clientPort.certificates, config.advertiseClientUrls),
    hasPlainPeerPort: peers?.plainUrls.length !== 0,
    hasExpiredCertificate: certificates.some(({ state }) => state === 'expired'),
  };
}

function compacts({ autoCompaction, statefulSet }: Config): boolean | undefined {
  if (autoCompaction.mode !== 'off') return true;
  // A pod learns whether the default of its StatefulSet applies only when it becomes a member.
  return statefulSet?.storageDefaults?.autoCompaction === undefined ? false : undefined;
}

function sizeOrNone(bytes: number | undefined): number | undefined {
  return bytes !== undefined && bytes <= Number.MAX_SAFE_INTEGER ? Math.floor(bytes) : undefined;
}

/** Calls that overlap share the result of the first, so that work does not pile up behind a hanging disk or network. */
function oneAtATime<Args extends unknown[], T>(work: (...args: Args) => Promise<T>): (...args: Args) => Promise<T> {
  let running: Promise<T> | null = null;
  return (...args) => {
    running ??= work(...args).finally(() => {
      running = null;
    });
    return running;
  };
}
