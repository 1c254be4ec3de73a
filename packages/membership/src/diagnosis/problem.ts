/**
 * Everything that can be wrong with a cluster, one row for each kind. Programs decide by `code` and `severity`; the text
 * and the remedy are for people, and may be reworded at any time.
 */
import type { AlarmKind } from '../view/alarm.js';
import { describeMember } from '../view/cluster-view.js';
import { describeFault, type MemberFault } from '../view/fault.js';

export interface Problem {
  /** A stable identifier of the kind of problem. Later releases add more. */
  readonly code: string;
  /** `critical`: writes are refused, or data is at risk or exposed. `warning`: it needs attention. `info`: it needs no action. */
  readonly severity: string;
  /** The member that has the problem; 0 for a standby or the whole cluster. */
  readonly memberId: number;
  /** The standby that has the problem; empty otherwise. */
  readonly registration: string;
  /** The name of that member or standby; empty if there is none. */
  readonly machine: string;
  readonly text: string;
  /** What to do; empty if the text says it, or if there is nothing to do. */
  readonly remedy: string;
  /** The arguments of the remedy's `ctl` command, if one command ends the problem. The remedy says when to run it. */
  readonly command?: { readonly args: string[] } | undefined;
}

const SEVERITIES = ['critical', 'warning', 'info'] as const;

/** `says` continues a sentence that begins with the machine, or is a whole sentence if there is no machine. */
type Kind = readonly [severity: (typeof SEVERITIES)[number], says: string, remedy: string, args?: string[]];

const FIX_DISK = 'Read its log, and free or replace its disk.';
const REPLACE_CERTIFICATE = 'Replace the file with a renewed one. The server reads it without a restart.';
const CHECK_MEMBER = 'Check its disk and its network, or remove it.';

/** The code of an alarm or a fault is its own name. A server fills in REVISION. */
const KINDS = {
  NOSPACE: [
    'critical',
    'has found the database full, so writes are refused',
    'Run "ctl compact REVISION" to discard old versions of keys. If that frees too little, delete keys and repeat.',
  ],
  'quota-nearly-full': [
    'warning',
    'The database is nearly full',
    'Run "ctl compact REVISION" to discard old versions of keys, delete keys, or raise --quota-backend-bytes on all members.',
  ],
  'memory-nearly-full': [
    'warning',
    'The data has nearly outgrown the memory',
    'Run "ctl compact REVISION" to discard old versions of keys, delete keys, or give the voters more memory.',
  ],
  'compaction-delayed': [
    'info',
    'leads, and does not compact history yet',
    'If machines are replaced more often than the retention, shorten it, or use --auto-compaction-mode=revision.',
  ],
  'heap-nearly-full': [
    'warning',
    'will crash if its heap fills up',
    'Look for many watches or large answers, or raise --max-old-space-size in NODE_OPTIONS.',
  ],
  'few-descriptors': [
    'warning',
    'is running out of file descriptors',
    'Find the client that leaks connections, or raise the limit of open files.',
  ],
  CORRUPT: [
    'critical',
    'has other data than the rest, so writes are refused',
    'Replace this member, then run "ctl alarm disarm".',
  ],
  'members-differ': [
    'critical',
    'has other keys than another member',
    'Start any voter that is down, and finish any upgrade: a member repairs itself once a majority outvotes it. Otherwise compare them with "ctl endpoint hashkv --cluster", remove the wrong one, and add it again with an empty data directory.',
  ],
  repairing: ['warning', 'is repairing corrupt data', 'If this happens again, replace its disk.'],
  'repair-blocked': [
    'critical',
    'has corrupt data, and cannot repair it',
    'Start any member that is down, and check its free disk space. If no good copy is left, overwrite the keys that its log names and compact (if writes still succeed), or restore a backup, or run "ctl recover --salvage".',
  ],
  unreachable: ['warning', 'cannot be reached', 'Check that it runs, and the network to it.'],
  'standbys-unreachable': [
    'warning',
    '',
    'Check the machines that "ctl standby list" shows as unreachable, and their network. The leader forgets them after removeDelay, or when you run "ctl standby remove NAME".',
  ],
  flapping: ['warning', 'keeps becoming unreachable', 'Check its network and its load, or drain it.'],
  'no-replacement': [
    'warning',
    'is down, and no machine can take its place',
    'Start it again, or start a standby: a new machine with --cluster-dir or --join.',
  ],
  stalled: ['warning', 'makes no progress', CHECK_MEMBER],
  'copy-failing': [
    'warning',
    'has repeatedly failed to copy the data',
    'Check its free disk space, its log and its network. The leader keeps trying.',
  ],
  'awaiting-start': ['info', 'was added, and has not started yet', ''],
  'never-started': ['warning', 'was added and has not started', 'Start its machine, or remove it.'],
  'cannot-write': ['warning', 'cannot write', FIX_DISK],
  'disk-stalled': ['warning', describeFault('disk-stalled'), FIX_DISK],
  'disk-full': ['warning', describeFault('disk-full'), FIX_DISK],
  'disk-failed': ['warning', describeFault('disk-failed'), FIX_DISK],
  'disk-slow': ['warning', 'has a slow disk', 'Move other work off the storage, raise its limits, or replace it.'],
  'not-acknowledging': ['warning', describeFault('not-acknowledging'), CHECK_MEMBER],
  slow: [
    'warning',
    'is too far behind to count toward the failure tolerance',
    'If this lasts, check its disk, its load and its network. A faster spare takes its vote after failoverAfter.',
  ],
  'vote-lost': [
    'warning',
    describeFault('vote-lost'),
    'Remove it, and let its machine join with an empty data directory.',
  ],
  'data-lost': [
    'warning',
    'is back without its data',
    'Wait: the leader removes the old member, and the machine can then fill a free place.',
  ],
  recovering: ['warning', 'counts in no quorum until it has refetched its log', ''],
  'needs-approval': ['warning', 'is not activated', ''],
  'second-leader': [
    'critical',
    'is one of two leaders',
    'Choose the side to keep, and stop the other. Then run "ctl recover" on its directory for an independent copy, or start it with an empty one and --join.',
  ],
  'address-changed': [
    'warning',
    'has a new address that the cluster has not recorded yet',
    'Start the members with --join and their present addresses. Each updates its record once there is a leader.',
  ],
  'other-cluster': ['critical', 'is in one of several separate clusters', ''],
  'voters-scaled-away': ['critical', 'has no quorum', ''],
  'low-memory': ['warning', 'will run out of memory if the state grows', ''],
  unfit: ['warning', 'is not eligible to vote', ''],
  'limits-cluster': ['warning', 'can vote, but limits the cluster as a voter', ''],
  'link-down': [
    'warning',
    'Two voters have no connection',
    'Check the routes, firewalls and peer certificates between them.',
  ],
  'under-size': [
    'warning',
    'There are fewer voters than activeSize',
    'Start another machine with --cluster-dir or --join, or lower activeSize.',
  ],
  'over-size': ['info', 'There are more voters than activeSize', ''],
  'even-voters': ['info', 'The number of voters is even', ''],
  'less-tolerance': ['warning', '', ''],
  'standby-drained': ['info', 'is not activated, since an operator removed the member at its address', ''],
  paused: ['info', 'The automation is paused, so no failed voter is replaced', 'Run "ctl resume".', ['resume']],
  'waits-for-size': ['info', 'will wait as a learner', ''],
  'standbys-unused': ['info', 'The cluster survives no failure, while eligible standbys wait', ''],
  'zone-majority': [
    'warning',
    'The loss of one zone would stop the cluster',
    'Use an odd number of voters, and keep a machine that can vote in each of three zones.',
  ],
  'backup-failing': [
    'warning',
    'Backups are failing',
    'Check that the members can write to the backup URL. They keep trying.',
  ],
  'backup-late': [
    'warning',
    'Backups are late',
    'Check the load of the backup writer, and its bandwidth to the backup location.',
  ],
  'backup-missing': [
    'critical',
    "The backup location does not have this cluster's backups",
    'Check the mount or the bucket. If the backups are gone for good, run "ctl backup reset" to start new ones.',
    ['backup', 'reset'],
  ],
  'backup-not-shared': [
    'warning',
    'The backups may be on the disk of one machine only',
    "Copy the writer's backup directory to a volume that all members mount at that path, or use an s3: backup URL.",
  ],
  'backup-unconfigured': [
    'warning',
    'Backups have stopped',
    'Start the members with --backup-url. If backups were turned off on purpose, run "ctl backup reset".',
    ['backup', 'reset'],
  ],
  'migration-pending': [
    'warning',
    'Clients are refused until a migration from etcd opens this cluster, and none is running',
    'Run "ctl migrate --from=URL". To use the cluster without one, stop all servers, and start them with empty data directories and without --await-migration.',
  ],
  'cutover-interrupted': [
    'critical',
    'A cutover was interrupted, so neither etcd nor this cluster accepts writes',
    'Run "ctl migrate cutover" again, or "ctl migrate abort".',
  ],
  'auth-pending': [
    'warning',
    'refuses clients until authentication is enabled',
    'If this lasts, start the voters with --initial-root-password-file.',
  ],
  'admits-more': ['critical', 'admits callers whom a voter refuses', ''],
  'refuses-clients': ['warning', 'cannot forward clients whose certificates it does not verify', ''],
  'cannot-forward': [
    'warning',
    'cannot forward clients to any voter',
    "Check the firewall, its TLS flags, and the voters' --advertise-client-urls. It can still replace a voter.",
  ],
  'same-name': [
    'warning',
    'Several running machines have one name',
    'Restart all but one with another --name. Also give them --data-dir, since its default contains the name.',
  ],
  'machines-outdated': ['info', 'The list "machines" names no majority of the voters', ''],
  'local-port': ['info', 'serves local apps without TLS', ''],
  'certificate-expiring': ['warning', 'has a certificate that expires soon', REPLACE_CERTIFICATE],
  'certificate-expired': ['critical', 'has an expired certificate, so new connections fail', REPLACE_CERTIFICATE],
  'tls-files-unusable': [
    'warning',
    'cannot use its changed TLS files, and would not restart',
    'Read its log, and correct the files.',
  ],
  'lacks-backup-flags': [
    'info',
    'could not write the backups as a member',
    "Restart it with the voters' --backup-url and --backup-key-file.",
  ],
  'other-backup-key': [
    'warning',
    'has another backup key than the voters, so it could not continue their backups',
    'Give all machines the same key file, and restart those that had another one.',
  ],
  withheld: ['warning', 'refuses writes until it has ruled out a second cluster', 'If this lasts, read its log.'],
  'status-incomplete': ['info', 'This status is incomplete', 'Run the command again, or try another endpoint.'],
  'data-set-aside': [
    'info',
    'keeps data that this cluster may lack',
    'Read a copy of it with "ctl recover --discard-backed-up-writes", or delete those folders from its data directory.',
  ],
  'version-pending': ['info', '', ''],
} satisfies Record<AlarmKind | MemberFault, Kind> & Record<string, Kind>;

/** A member, by its id, or a standby, by its registration. */
type Machine = { readonly name: string } & ({ readonly id: number } | { readonly registration: string });

/**
 * Creates a problem with the severity, text and remedy of its code. `machine` is null for a problem of the whole
 * cluster. `detail` is added to the text, such as a cause.
 */
export function problemOf(code: keyof typeof KINDS, machine: Machine | null, detail = ''): Problem {
  const [severity, says, remedy, args]: Kind = KINDS[code];
  const sentence = machine === null ? says : `${labelOf(machine)} ${says}`;
  return {
    code,
    severity,
    memberId: machine !== null && 'id' in machine ? machine.id : 0,
    registration: machine === null || 'id' in machine ? '' : machine.registration,
    machine: machine?.name ?? '',
    text: [sentence, detail].filter((part) => part !== '').join(': '),
    remedy,
    ...(args && { command: { args: [...args] } }),
  };
}

function labelOf(machine: Machine): string {
  return 'id' in machine ? machine.name || describeMember(machine) : `standby ${machine.name}`;
}

/**
 * Sorts problems, the most severe first. If several observers report one problem of a member, the first report is kept.
 */
export function rankProblems(problems: readonly Problem[]): Problem[] {
  const rank = ({ severity }: Problem): number => (SEVERITIES as readonly string[]).indexOf(severity);
  const isFirst = ({ code, memberId }: Problem, at: number): boolean =>
    memberId === 0 || problems.findIndex((other) => other.code === code && other.memberId === memberId) === at;
  return problems.filter(isFirst).sort((a, b) => rank(a) - rank(b));
}
