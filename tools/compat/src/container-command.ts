/**
 * Runs a command in an image as an engine would, with util-linux and chroot: as process 1 of its namespaces, as another
 * user than root, and on a read-only root. Needs root.
 */
import { mkdirSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

export interface Mount {
  readonly source: string;
  readonly target: string;
  readonly readOnly?: boolean;
}

export interface Container {
  /** The folder with the files of the image. */
  readonly root: string;
  readonly hostname: string;
  readonly user: number;
  readonly group: number;
  readonly supplementaryGroups?: readonly number[];
  readonly workingDir: string;
  readonly mounts: readonly Mount[];
  /** Each as NAME=value; a later one wins. */
  readonly environment: readonly string[];
  readonly command: readonly string[];
  /** What the files of its control group say. Nothing enforces it. */
  readonly memoryBytes: number;
}

/** Node reads the limit of memory from the files of version 1 or 2 of control groups, so there are both. */
const ENTER = `
  root=$1 name=$2 user=$3 groups=$4 folder=$5 bytes=$6; shift 6
  echo "$name" > /proc/sys/kernel/hostname
  mount --bind "$root" "$root"
  while [ "$1" != -- ]; do mount -o "bind,$1" "$2" "$root$3"; shift 3; done; shift
  mount -t proc proc "$root/proc"
  limits=$root/sys/fs/cgroup
  mount -t tmpfs tmpfs "$limits"
  mkdir "$limits/memory"
  for file in memory.max memory.high memory/memory.limit_in_bytes memory/memory.soft_limit_in_bytes; do
    echo "$bytes" > "$limits/$file"
  done
  mount -o remount,bind,ro "$root"
  exec chroot --userspec="$user" --groups="$groups" "$root" /usr/bin/env --chdir="$folder" -i "$@"
`;

/**
 * Makes the mount points in the image, and returns the arguments of `nsenter`. The only child of that process is process 1
 * of the container. `network` is the file of a network namespace.
 */
export function prepareContainer(network: string, container: Container): string[] {
  const { root, hostname, user, group, workingDir, memoryBytes, environment, command } = container;
  const groups = [group, ...(container.supplementaryGroups ?? [])];
  const mounts = [...container.mounts, { source: '/dev/null', target: '/dev/null' }];
  for (const folder of ['proc', 'sys/fs/cgroup']) mkdirSync(join(root, folder), { recursive: true });
  for (const mount of mounts) makeMountPoint(root, mount);
  return [
    ...[`--net=${network}`, 'unshare', '--mount', '--pid', '--uts', '--cgroup', '--kill-child', 'sh', '-ec', ENTER],
    ...['sh', root, hostname, `${user}:${group}`, groups.join(','), workingDir, String(memoryBytes)],
    ...mounts.flatMap(({ source, target, readOnly }: Mount) => [readOnly === true ? 'ro' : 'rw', source, target]),
    ...['--', ...environment, ...command],
  ];
}

function makeMountPoint(root: string, { source, target }: Mount): void {
  const point = join(root, target);
  const isFolder = statSync(source).isDirectory();
  mkdirSync(isFolder ? point : dirname(point), { recursive: true });
  if (!isFolder) writeFileSync(point, '', { flag: 'a' });
}
