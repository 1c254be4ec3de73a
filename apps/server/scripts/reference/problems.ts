/** The generated part of docs/reference/problems.md. Codes, severities and remedies come from `membership`. */
import { problemOf, rankProblems } from '@understudy/membership';
import { blocks, code, paragraph, sentence } from './markdown.js';

type Code = Parameters<typeof problemOf>[0];

const FAULT = '[fault](ladder.md#member-faults)';

/** A new problem does not compile until it is explained here. */
const MEANINGS: Record<Code, string> = {
  NOSPACE: 'The database is [out of space](../troubleshooting.md#out-of-space), and this alarm refuses writes.',
  CORRUPT: 'The [data of the members differs](recovery.md#members-differ), and this alarm refuses writes.',
  'members-differ':
    'The [keys of the members differ](recovery.md#members-differ). The text says whether a majority agrees.',
  'repair-blocked': 'A member has corrupt data. The text says what its repair waits for.',
  'other-cluster':
    "A member's flags name a machine of [another cluster](recovery.md#separate-clusters). On Kubernetes, the code also means that a pod does not belong to the [recorded cluster](../../deploy/helm/understudy/README.md#the-cluster-record), or that two clusters share one StatefulSet.",
  'voters-scaled-away': 'The quorum needs pods beyond `replicas`. The text says how many replicas to scale to.',
  'second-leader': "A cluster's only voter and [a copy of it](../../packages/cluster/DESIGN.md#identity) both lead.",
  'backup-missing':
    'The backup location has none of the backups that the cluster [remembers](backup.md#backup-failures).',
  'cutover-interrupted':
    'A migration has stopped writes to etcd, but has not opened this cluster. No `ctl migrate cutover` is running.',
  repairing: 'A member is repairing corrupt data from its peers.',
  unreachable: 'A member does not answer.',
  slow: 'A voter is [more than an election timeout behind](ladder.md#slow-members).',
  'disk-slow':
    "A member's last sync took over 1 s, or its last two took over 500 ms each. The problem ends with a quick sync, or after 30 s without a sync.",
  'data-lost': "A member's machine is back with an empty disk, and the leader has not removed the old member yet.",
  'disk-stalled': `A member has a ${FAULT}: a write to its disk hangs.`,
  'disk-full': `A member has a ${FAULT}: its disk is full.`,
  'disk-failed': `A member has a ${FAULT}: its disk refuses writes.`,
  'not-acknowledging': `A voter has a ${FAULT}: it answers heartbeats, but acknowledges no log entries in time.`,
  'vote-lost': `A member has a ${FAULT}: it may have forgotten a vote, so it never votes again.`,
  'standbys-unreachable': 'Standbys that are not drained have been out of contact for 5 s.',
  'quota-nearly-full': "Over 80% of the leader's [quota](sizing.md#quota) is in use.",
  'memory-nearly-full':
    'The data takes over 80% of the [memory](sizing.md#memory) that the smallest voter has for it. Writes stop at 100%.',
  'heap-nearly-full': "Over 70% of a member's heap has been in use for five minutes.",
  'few-descriptors': 'A member uses over 80% of its file descriptors. At 100% it refuses new connections.',
  'compaction-delayed':
    'The cluster is older than `--auto-compaction-retention`, but its leader has not run for that long. The text says when compaction resumes.',
  'over-size':
    'More machines vote than [`activeSize`](ladder.md#the-number-of-voters) asks for. An extra voter that leaves is not replaced.',
  'even-voters': 'Member commands have left an even number of voters, and you have not set `activeSize`.',
  'less-tolerance':
    'A member command, or its plan, ends with a lower failure tolerance than before. The status never has this problem.',
  'standby-drained':
    'A machine that you drained, replaced or removed still runs. Stop it, or run the printed command to make it a spare.',
  paused: '`ctl pause` has stopped all automatic changes of members.',
  recovering: 'A member is fetching log entries that it has lost. It counts in no quorum until it has them.',
  flapping: 'The leader raises this alarm if a member keeps becoming unreachable.',
  'no-replacement':
    'The leader raises this alarm if a voter is down for `failoverAfter`, and no machine can take its place.',
  stalled:
    'The leader raises this alarm if a learner or reader [makes no progress](ladder.md#a-learner-that-makes-no-progress) for `learnerStall`, or if a voter is `not-acknowledging`.',
  'copy-failing':
    'At least three copies of the data to a member have failed in a row. The text has the cause of the last failure. The problem ends when a copy succeeds.',
  'never-started':
    'The leader raises this alarm if a new member has not started within `learnerStall`. The text has the error of the connection.',
  'cannot-write': "The leader raises this alarm if a member's disk hangs, fails or is full.",
  'address-changed':
    'A member has a [new address](ladder.md#change-a-members-address), and needs a leader to record it.',
  'admits-more':
    "A machine's [security settings](security.md#machines-that-admit-more) are weaker than a voter's. The status names the flag to correct.",
  'refuses-clients':
    'The voters require client certificates, and a standby has a port that verifies none. Callers [get nothing](security.md#standbys) there.',
  'cannot-forward':
    'A standby has reached the client port of no voter for five seconds, so it [is not ready](ladder.md#what-a-standby-answers). It remains a spare. If it is not meant to forward, give it `--standby-mode=redirect`.',
  'same-name': 'Machines that run from a cluster folder have the same host name, so commands cannot tell them apart.',
  'machines-outdated':
    'The voters have moved away from the `machines` of the cluster folder. The remedy has [the line to write](bootstrap.md#an-outdated-list-of-machines).',
  'local-port': 'A machine of a cluster with TLS has a [plain port for local apps](security.md#standbys).',
  'certificate-expiring': 'A certificate or its CA is [close to its expiry](security.md#expiry).',
  'certificate-expired':
    'A certificate or its CA [has expired](security.md#expiry). Open connections last until they break.',
  'tls-files-unusable':
    'A certificate, key, CA or CRL file has changed and cannot be loaded. The former content is still in use.',
  'lacks-backup-flags': 'A standby lacks the backup URL or the backup key that the voters have.',
  'other-backup-key': 'A standby would encrypt backups with a key that no voter encrypts with.',
  unfit: 'A machine fails an [eligibility check](ladder.md#eligibility-checks), so it cannot become a voter.',
  'limits-cluster':
    'A machine can vote, but would limit the cluster. It is [smaller than a voter](ladder.md#smaller-machines), has other timing flags, or would stop compaction if it led.',
  'low-memory': 'The data has outgrown the [memory](sizing.md#memory) of a learner or reader.',
  'link-down': 'Two voters reach the leader, but not each other.',
  'under-size': 'The cluster is degraded, because it has fewer voters than `activeSize`.',
  'zone-majority': 'There are machines in three zones, but the loss of one zone would stop writes.',
  'needs-approval': 'A standby lacks the cluster secret, or waits for `ctl standby approve`.',
  'backup-failing': 'The last attempt at a backup failed.',
  'backup-late': 'The last good backup is older than six times `--backup-interval`.',
  'backup-not-shared':
    'A member cannot read the backups that another one writes to a [`file:` URL](backup.md#a-directory).',
  'backup-unconfigured': 'The cluster has made backups, but no running member has `--backup-url`.',
  'migration-pending':
    'The cluster refuses clients until a [migration from etcd](../move-from-etcd.md) ends, but no `ctl migrate` is running.',
  'auth-pending': 'The leader refuses clients until authentication is enabled.',
  withheld: 'An embedded server refuses writes until it has ruled out a second cluster.',
  'awaiting-start': 'A member that you added has not started yet. After `learnerStall`, this becomes `never-started`.',
  'waits-for-size':
    'A member was added to vote, but [`activeSize`](ladder.md#the-number-of-voters) was set and leaves no place for it.',
  'standbys-unused': '`activeSize` is too small to survive a failure, although enough eligible standbys are waiting.',
  'status-incomplete': "`ctl status` could not get the members' reports or the status of backups.",
  'data-set-aside':
    'A machine keeps [data that the cluster may lack](recovery.md#use-data-that-was-set-aside). The text names the folders and their size.',
  'version-pending':
    'The [cluster version](../upgrade.md) has not been raised yet, or a member tries to hold it back too late.',
};

export function problems(): string {
  const ranked = rankProblems((Object.keys(MEANINGS) as Code[]).sort().map((name) => problemOf(name, null)));
  return blocks(
    ...ranked.flatMap(({ code: name, severity, remedy }, at) => [
      severity === ranked[at - 1]?.severity ? '' : `## Severity ${code(severity)}`,
      `### ${code(name)}`,
      paragraph(MEANINGS[name as Code]),
      paragraph(remedy && sentence(remedy)),
    ]),
  );
}
