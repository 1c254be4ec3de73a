// What the commands that restore a member have in common: the flags for the member and its new cluster.

import type { RestoredMember } from '@understudy/data-dir';
import { machineName, ownHostsAmong } from '@understudy/data-dir/internal/cluster-dir';
import type { Command } from 'commander';
import { readClusterDir } from '../cluster-dir/read-cluster-dir.js';
import { badArgs } from '../exit-code.js';
import { clusterDirOf } from '../global-flags.js';
import { type Io, lineWriter } from '../io.js';
import { counted } from '../snapshots/summary.js';

export interface MemberFlags {
  name: string;
  dataDir?: string;
  initialCluster: string;
  initialAdvertisePeerUrls: string;
  initialClusterToken?: string;
}

export function addMemberFlags(command: Command, io: Io): Command {
  return command
    .hook('preAction', () => defaultsFromClusterDir(command, io))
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

/** With a cluster folder, this machine becomes the only member, under the name and URL that its server will have. */
async function defaultsFromClusterDir(command: Command, { env }: Io): Promise<void> {
  const path = clusterDirOf(command, env);
  if (path === undefined) return;
  const { machines, file, dataDir } = await readClusterDir(path);
  const isGiven = (option: keyof MemberFlags): boolean => command.getOptionValueSource(option) === 'cli';
  const set = (option: keyof MemberFlags, value: string): void => {
    if (!isGiven(option) && value !== '') command.setOptionValueWithSource(option, value, 'config');
  };
  const own = await ownHostsAmong(machines);
  // Listed machines without data would not find this one, and would bootstrap an empty cluster.
  if (own.length !== 1 && !isGiven('initialAdvertisePeerUrls')) {
    throw badArgs(
      `"machines" in ${file} must name this machine once, but has ${machines.join(', ')}; list the machines of the new cluster there, in every copy of the folder`,
    );
  }
  set('name', env['UNDERSTUDY_NAME'] || machineName());
  set('dataDir', env['UNDERSTUDY_DATA_DIR'] || dataDir);
  set('initialAdvertisePeerUrls', `https://${own[0]}:2380`);
  const { name, initialAdvertisePeerUrls } = command.opts<MemberFlags>();
  set('initialCluster', `${name}=${initialAdvertisePeerUrls}`);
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
  const source = command.getOptionValueSource('initialCluster');
  if (source === 'config') {
    lineWriter(io.stderr)(
      'Restore on no other machine. Start this one, and start the others with empty data directories: they copy its data',
    );
  }
  if (source !== 'default') return;
  lineWriter(io.stderr)(
    `Warning: without --initial-cluster, this is a cluster of one at http://localhost:2380, whatever flags the server gets. For several members, restore ${what} on each with --name, --initial-advertise-peer-urls and the same --initial-cluster`,
  );
}
