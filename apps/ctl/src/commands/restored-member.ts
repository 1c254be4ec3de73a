// What the commands that restore a member have in common: the flags for the member and its new cluster.
import type { RestoredMember } from '@understudy/data-dir';
import type { Command } from 'commander';
import { type Io, lineWriter } from '../io.js';
import { counted } from '../snapshots/summary.js';

export interface MemberFlags {
  name: string;
  dataDir?: string;
  initialCluster: string;
  initialAdvertisePeerUrls: string;
  initialClusterToken?: string;
}

export function addMemberFlags(command: Command): Command {
  return command
    .option('--name <name>', 'name of the member', 'default')
    .option('--data-dir <directory>', 'directory to create; it may be an empty volume (default: <name>.understudy)')
    .option(
      '--initial-cluster <list>',
      'name=peer-url of every member, comma separated',
      'default=http://localhost:2380',
    )
    .option('--initial-advertise-peer-urls <list>', 'peer URLs of this member', 'http://localhost:2380')
    .option('--initial-cluster-token <token>', 'distinguishes clusters with the same members');
}

/** As `restoreSnapshot` takes them. */
export function memberOptions({ name, dataDir = `${name}.understudy`, ...flags }: MemberFlags) {
  const { initialCluster, initialAdvertisePeerUrls, initialClusterToken } = flags;
  return { name, dataDir, initialCluster, initialAdvertisePeerUrls, initialClusterToken };
}

export function restoredLine({ snapshot, revision, memberId, clusterId }: RestoredMember, dataDir: string): string {
  return `Restored ${counted(snapshot.keys, 'key')} at revision ${revision} to ${dataDir}: member ${memberId} of cluster ${clusterId}`;
}

/** `what` is restored. */
export function warnOfClusterOfOne(command: Command, io: Io, what: string): void {
  if (command.getOptionValueSource('initialCluster') !== 'default') return;
  lineWriter(io.stderr)(
    `Warning: without --initial-cluster, this is a cluster of one at http://localhost:2380, whatever flags the server gets. For several members, restore ${what} on each with --name, --initial-advertise-peer-urls and the same --initial-cluster`,
  );
}
