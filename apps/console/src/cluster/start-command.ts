// The shell commands that start the machine of a member that was added. Pure.
import type { LadderMember, PolicyField } from '@understudy/protocol';

type Flag = readonly [name: string, value: string];

/** For a machine that has a copy of the cluster folder, in a directory named `cluster`. */
export function folderCommand(member: LadderMember): string {
  return commandLine(member, [['cluster-dir', 'cluster']]);
}

/** `shared` are the leader's flags that all machines should have. */
export function joinCommand(
  member: LadderMember,
  members: readonly LadderMember[],
  shared: readonly PolicyField[],
): string {
  const others = members.flatMap(({ started, peerUrls }) => (started ? peerUrls : []));
  return commandLine(member, [['join', others.join()], ...shared.map(({ name, value }): Flag => [name, value])]);
}

function commandLine({ name, zone, peerUrls }: LadderMember, flags: readonly Flag[]): string {
  const own: Flag[] = [
    ['name', name],
    ['zone', zone],
    ['initial-advertise-peer-urls', peerUrls.join()],
  ];
  const words = [...own.filter(([, value]) => value !== ''), ...flags].map(([flag, value]) => `--${flag}=${value}`);
  return ['understudy', ...words.map(quoted)].join(' ');
}

function quoted(word: string): string {
  return /^[\w.,:/=-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;
}
