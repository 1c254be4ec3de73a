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
import type { RevisionRaise, SnapshotStatus } from '@understudy/mvcc';
import { EMPTY_CONF_STATE, type SnapshotMeta } from '@understudy/raft-core';
import { type Inheritance, restoreState, StateDirectory } from '@understudy/state-machine';
import { RESTORED_VERSION } from '@understudy/state-machine/internal';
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

/** The revision is raised and the history compacted, unless `bumpRevision` is 0. */
export interface RestoreOptions extends RevisionRaise {
  readonly name: string;
  readonly dataDir: string;
  /** The same format as the server's flag. */
  readonly initialCluster: string;
  readonly initialAdvertisePeerUrls: string;
  /** Undefined for the server's default. */
  readonly initialClusterToken: string | undefined;
  /** False: the hash at the end of the file is not checked. */
  readonly checkHash: boolean;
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
  /** The cluster has several members, so their first leader raises the revision. */
  readonly isRaisePending: boolean;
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
    const { status, revision, isRaisePending, memberId, clusterId } = built;
    await place.publish();
    return { memberId: formatId(memberId), clusterId: formatId(clusterId), snapshot: status, revision, isRaisePending };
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
  options: Pick<RestoreOptions, 'checkHash' | 'bumpRevision' | 'highestRevision' | 'inherited' | 'sourceClusterId'>,
  clusterOf: (status: SnapshotStatus) => NewCluster,
): Promise<NewCluster & Pick<RestoredMember, 'revision' | 'isRaisePending'> & { readonly status: SnapshotStatus }> {
  const states = await StateDirectory.open(state);
  const { status, revision, pendingSince, first } = await restoreState(
    states.current,
    chunks,
    options,
    (read): Identity => {
      const cluster = clusterOf(read);
      const voters = cluster.members.map(({ id }) => id);
      return { ...cluster, meta: { ...START, confState: { ...EMPTY_CONF_STATE, voters } } };
    },
  );
  await recordRestore(member, options.sourceClusterId ?? status.clusterId);
  await beginLog(wal, first, status.hash, pendingSince);
  return { ...first, status, revision, isRaisePending: pendingSince !== null };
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
  { bumpRevision, inherited }: RestoreOptions,
  { hash }: SnapshotStatus,
): number {
  // One member has nobody to agree with.
  if (voters.length === 1) return randomId();
  // Earlier releases restore another cluster version and raise the revision themselves, so their members must be refused.
  const raise = bumpRevision === 0 ? '0' : `by the leader ${bumpRevision ?? ''}`;
  const state = `${hash} at version ${RESTORED_VERSION} ${raise}${JSON.stringify(inherited) ?? ''}`;
  return bootstrapClusterId(voters, `restored ${state}`);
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

/** With a `format`, the releases before that cluster version refuse the directory. */
async function beginLog(
  directory: string,
  { memberId, clusterId, meta }: Identity,
  hash: string,
  format: number | null,
): Promise<void> {
  const log = await WalLevel.open({ directory }, { identity: { memberId, clusterId }, engine: 'segments' });
  try {
    await promisify(log.beginInstall).call(log, { ...meta, hash });
    const hardState = { term: meta.term, vote: 0, commit: meta.index };
    await promisify(log.append).call(log, { hardState, entries: [], snapshot: meta, mustSync: true });
    if (format !== null) await log.raiseFormat(format);
  } finally {
    await promisify(log.close).call(log);
  }
}
