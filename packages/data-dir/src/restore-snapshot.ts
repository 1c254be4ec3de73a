/**
 * Makes the data directory of a member of a new cluster from a snapshot file. The state is that of the file, the log
 * begins after it, and the members are those of the flags. All members of the new cluster must be made from the same
 * file with the same flags: the id of the cluster follows from both, so that any others refuse each other. The member
 * gets its place only when it is complete, checked and durable.
 */
import { resolve } from 'node:path';
import { promisify } from 'node:util';
import { type DataDirectory, recordRestore } from '@understudy/cluster/internal/directory';
import { bootstrapClusterId, formatId, type MemberRecord, randomId } from '@understudy/cluster/internal/tables';
import type { SnapshotStatus } from '@understudy/mvcc';
import { EMPTY_CONF_STATE, type SnapshotMeta } from '@understudy/raft-core';
import { type Inheritance, restoreState, StateDirectory } from '@understudy/state-machine';
import { WalLevel } from '@understudy/wal-level';
import { ConfigError } from './config-error.js';
import {
  type ClusterFlags,
  clusterFromFlags,
  DEFAULT_CLUSTER_TOKEN,
  namedMembers,
  refuseOtherPlace,
} from './initial-cluster.js';
import { parseUrls } from './peer-urls.js';
import { isEmptyDirectory, openRestorePlace } from './restore-place.js';

export interface RestoreOptions {
  readonly name: string;
  readonly dataDir: string;
  /** The same format as the server's flag. */
  readonly initialCluster: string;
  readonly initialAdvertisePeerUrls: string;
  /** Undefined for the server's default. */
  readonly initialClusterToken: string | undefined;
  /** False: the hash at the end of the file is not checked. */
  readonly checkHash: boolean;
  /**
   * Added to the revision; if it is not 0, the history is compacted. Use more than the number of revisions since the
   * snapshot: then clients that use an old revision get the error `compacted`. Default 0.
   */
  readonly bumpRevision?: number;
  /** For a snapshot that was made from backups. */
  readonly inherited?: Inheritance;
  /** The cluster whose backups these are, in hexadecimal. Default: the one that the snapshot names. */
  readonly sourceClusterId?: string;
}

export interface RestoredMember {
  /** Sixteen hexadecimal digits. */
  readonly memberId: string;
  readonly clusterId: string;
  readonly snapshot: SnapshotStatus;
  /** Of the restored state. */
  readonly revision: number;
}

/** The log of the new cluster begins after this entry. */
const START = { index: 1, term: 1 };

/** Rejects as `restoreSnapshot` would for its flags or its directory, for a snapshot that takes long to get. */
export async function checkRestore(options: RestoreOptions): Promise<void> {
  refuseOtherPlace(flagsOf(options));
  await isEmptyDirectory(resolve(options.dataDir));
}

/** Rejects with ConfigError if the flags or the directory cannot be used, with MvccError if the file is damaged. */
export async function restoreSnapshot(
  chunks: AsyncIterable<Uint8Array>,
  options: RestoreOptions,
): Promise<RestoredMember> {
  // Removes a slash at the end: the folder of the restore would otherwise be inside the directory.
  const dataDir = resolve(options.dataDir);
  // Checked before a large file is read.
  const flags = flagsOf(options);
  refuseOtherPlace(flags);
  const place = await openRestorePlace(dataDir);
  try {
    const built = await buildMember(place.directory, chunks, options, (status) => newCluster(flags, options, status));
    const { status, revision, memberId, clusterId } = built;
    await place.publish();
    return { memberId: formatId(memberId), clusterId: formatId(clusterId), snapshot: status, revision };
  } finally {
    await place.close();
  }
}

/** The members of a new cluster, all voters, and which of them this is. */
interface NewCluster {
  readonly members: readonly MemberRecord[];
  readonly memberId: number;
  readonly clusterId: number;
}

interface Identity extends NewCluster {
  readonly meta: SnapshotMeta;
}

/** Makes the state and the log in an empty folder. */
export async function buildMember(
  { member, state, wal }: DataDirectory,
  chunks: AsyncIterable<Uint8Array>,
  options: Pick<RestoreOptions, 'checkHash' | 'bumpRevision' | 'inherited' | 'sourceClusterId'>,
  clusterOf: (status: SnapshotStatus) => NewCluster,
): Promise<NewCluster & { readonly status: SnapshotStatus; readonly revision: number }> {
  const states = await StateDirectory.open(state);
  const { status, revision, first } = await restoreState(states.current, chunks, options, (read): Identity => {
    const cluster = clusterOf(read);
    const voters = cluster.members.map(({ id }) => id);
    return { ...cluster, meta: { ...START, confState: { ...EMPTY_CONF_STATE, voters } } };
  });
  await recordRestore(member, options.sourceClusterId ?? status.clusterId);
  await beginLog(wal, first, status.hash);
  return { ...first, status, revision };
}

function findOwn<T extends { readonly name: string }>(members: readonly T[], name: string): T {
  const own = members.find((member) => member.name === name);
  if (own === undefined) throw ConfigError.forFlag('initial-cluster', `has no member "${name}"`);
  return own;
}

function newCluster(flags: ClusterFlags, options: RestoreOptions, status: SnapshotStatus): NewCluster {
  const { members } = clusterFromFlags(flags);
  const voters = members.map(({ id }) => id);
  return { members, memberId: findOwn(members, flags.name).id, clusterId: restoredClusterId(voters, options, status) };
}

/** Never the id of the snapshot's cluster, nor that of empty machines with the same flags. */
function restoredClusterId(
  voters: readonly number[],
  { bumpRevision = 0, inherited }: RestoreOptions,
  { hash }: SnapshotStatus,
): number {
  // One member has nobody to agree with.
  if (voters.length === 1) return randomId();
  return bootstrapClusterId(voters, `restored ${hash} ${bumpRevision}${JSON.stringify(inherited) ?? ''}`);
}

/** Parses the flags as the server does. */
function flagsOf({
  name,
  initialCluster,
  initialAdvertisePeerUrls,
  initialClusterToken,
}: RestoreOptions): ClusterFlags {
  return {
    name,
    advertisePeerUrls: parseUrls(initialAdvertisePeerUrls, 'initial-advertise-peer-urls'),
    initialCluster: namedMembers(initialCluster, false),
    clusterToken: initialClusterToken ?? DEFAULT_CLUSTER_TOKEN,
  };
}

async function beginLog(directory: string, { memberId, clusterId, meta }: Identity, hash: string): Promise<void> {
  const log = await WalLevel.open({ directory }, { identity: { memberId, clusterId }, engine: 'segments' });
  try {
    await promisify(log.beginInstall).call(log, { ...meta, hash });
    const hardState = { term: meta.term, vote: 0, commit: meta.index };
    await promisify(log.append).call(log, { hardState, entries: [], snapshot: meta, mustSync: true });
  } finally {
    await promisify(log.close).call(log);
  }
}
