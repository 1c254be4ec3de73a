/** Mistakes that show only in the ordinary life of a cluster: with lost and sick disks, restores, releases and age. */
import type { Mutant } from './mutant.js';

const SERVER = 'apps/server/src';
const STATE = 'packages/state-machine/src';
const WAL = 'packages/wal-level/src';

const WEAR: readonly Omit<Mutant, 'runs'>[] = [
  {
    name: 'id-from-the-flags',
    mistake: 'machines that have all lost their disks bootstrap an empty cluster with the id of the former one',
    edits: [
      {
        file: 'packages/cluster/src/bootstrap/initial-members.ts',
        find: '.map(({ peerUrls, registration }) => `',
        replace: ".map(({ peerUrls, seat: registration = '' }) => `",
      },
    ],
  },
  {
    name: 'restore-ignores-file',
    mistake: 'members that were restored from different files take each other for one cluster',
    edits: [
      {
        file: 'packages/data-dir/src/restore-snapshot.ts',
        find: '{ hash }: SnapshotStatus,',
        replace: "_: SnapshotStatus, hash = '',",
      },
    ],
  },
  {
    name: 'wiped-takes-its-seat',
    mistake: 'a wiped machine with `--join` wants to be its former member, and ends at every start',
    edits: [{ file: 'packages/cluster/src/bootstrap/existing-cluster.ts', find: '!isVacant(own)', replace: '!own' }],
  },
  {
    name: 'standby-stays-behind',
    mistake: 'standbys do not follow a survivor that was made a new cluster',
    edits: [
      {
        file: 'packages/cluster/src/identity/followed-cluster.ts',
        find: '? successors : allowed',
        replace: '? [] : allowed',
      },
    ],
  },
  {
    name: 'votes-before-asking',
    mistake: 'former voters whose network comes up late revive a cluster that was replaced',
    edits: [
      {
        file: 'packages/cluster/src/member/identity/held-votes.ts',
        find: 'held === null && check.isNeeded()',
        replace: 'false',
      },
    ],
  },
  {
    name: 'successor-forgotten',
    mistake: 'former voters revive their cluster while its successor restarts',
    edits: [
      {
        file: 'packages/cluster/src/directory/replaced-mark.ts',
        find: 'markedId === this.#clusterId',
        replace: 'false',
      },
    ],
  },
  {
    name: 'renewal-without-quorum',
    mistake: 'a leader that wakes from a pause confirms the renewal of a lease that it no longer controls',
    edits: [{ file: `${SERVER}/lease/renew-batch.ts`, find: 'await member.node.commitBarrier();', replace: '' }],
  },
  {
    name: 'lease-begins-with-each-leader',
    mistake: 'every new leader gives a lease its whole time again',
    edits: [{ file: `${SERVER}/lease/lease-expiry.ts`, find: ', this.#formerTenureMs)', replace: ')' }],
  },
  {
    name: 'hung-disk-counts',
    mistake: 'a voter whose disk hangs counts as healthy, since it answers heartbeats',
    edits: [
      {
        file: 'packages/cluster/src/ladder/cluster-view.ts',
        find: "reader && found === 'vote-lost' ? null : found",
        replace: "found === 'disk-stalled' || found === 'not-acknowledging' ? null : found",
      },
      // The voter also lags, which alone keeps it from counting.
      { file: 'packages/membership/src/rules/quorum.ts', find: ' && !member.slowByMs', replace: '' },
    ],
  },
  {
    name: 'full-disk-counts',
    mistake: 'a voter whose disk is full counts as healthy until it stops',
    edits: [
      {
        file: 'packages/cluster/src/ladder/cluster-view.ts',
        find: "reader && found === 'vote-lost' ? null : found",
        replace: "found === 'disk-full' ? null : found",
      },
      // The leader would otherwise replace the voter within seconds, because its disk is smaller than the others.
      { file: `${SERVER}/ladder/inspection/answers.ts`, find: 'free + state.mvcc.stats().bytes', replace: 'undefined' },
    ],
  },
  {
    name: 'command-without-gate',
    mistake: 'a command that the first release stops at is proposed while that release is among the members',
    edits: [{ file: `${STATE}/commands/leases.ts`, find: 'kind: 9,\n  since: 2,', replace: 'kind: 9,\n  since: 1,' }],
  },
  {
    name: 'version-not-stored',
    mistake: 'a member that restarts has forgotten that the version of the cluster was raised',
    edits: [
      { file: 'packages/cluster/src/tables/automation-table.ts', find: "this.#dirty.add('version');", replace: '' },
    ],
  },
  {
    name: 'segment-in-32-bits',
    mistake: 'the number of the segment that has an entry loses its upper bits',
    edits: [
      {
        file: `${WAL}/segments/entry-positions.ts`,
        find: 'this.#segments[slot] = segment;',
        replace: 'this.#segments[slot] = segment >>> 0;',
      },
    ],
  },
  {
    name: 'blank-high-water-trusted',
    mistake:
      'a log that lost its records and its high-water record makes a blank one, and takes that for proof of no vote',
    edits: [
      { file: `${WAL}/wal-level.ts`, find: 'witnesses.identity === null && ', replace: '' },
      {
        file: `${WAL}/checks/recovery.ts`,
        find: 'if (state === null && highWater.counter === 0) return null;',
        replace: '',
      },
    ],
  },
];

export const WEAR_MUTANTS: readonly Mutant[] = WEAR.map((mutant) => ({ ...mutant, runs: 'lives' }));
