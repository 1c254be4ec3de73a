/**
 * The conditions that keep a machine from serving: what each blocks, which probes it fails, and how the status shows it.
 * The server's dispatcher and probes, the headline of the status, and docs/reference/probes.md all read this.
 */

/** Calls that the dispatcher refuses. The server's `dispatch/gates.ts` has the methods of each. */
export type GatedCalls =
  | 'client calls'
  | 'calls that need the state'
  | 'calls for voters'
  | 'data calls'
  | 'data calls that need the leader'
  | 'data writes and lease renewals';

/** A named check of /readyz. */
export type ReadyCheck =
  | 'ready'
  | 'data_corruption'
  | 'disk_writable'
  | 'serializable_read'
  | 'linearizable_read'
  | 'non_learner'
  | 'own_cluster'
  | 'rollout';

/** /health, /health?serializable=true, grpc.health.v1 and /readyz/reader. */
export type Probe = 'health' | 'serializable' | 'grpc' | 'reader';

export type Condition = Blocking & {
  readonly meaning: string;
  /** The check of /readyz that fails. `whyNotReady()` runs the same checks. */
  readonly check?: ReadyCheck;
  readonly probes: readonly Probe[];
  /** The name by which /health?exclude= ignores it. */
  readonly excludedAs?: string;
  /** The codes under which the status lists it. */
  readonly problems?: readonly string[];
  /** Set if these problems make the whole cluster unavailable: the headline of the status. */
  readonly outage?: string;
};

type Blocking =
  /** The dispatcher refuses the call: on its `arrival`, or at its `execution`, after validation and any wait for the log. */
  | { readonly gate: 'arrival' | 'execution'; readonly blocks: GatedCalls }
  /** The call fails in Raft or in the state, which alone can tell at the right moment. */
  | {
      readonly gate?: never;
      readonly blocks?:
        | 'data writes'
        | 'writes that need space'
        | 'writes and linearizable reads'
        | 'serializable reads';
    };

/** If several hold, the first one gives the reason. */
export const CONDITIONS = {
  stopping: {
    meaning: 'the member shuts down or changes its role',
    check: 'ready',
    probes: ['health', 'serializable', 'grpc', 'reader'],
  },
  unregistered: {
    meaning: 'a standby is not registered with a leader',
    check: 'ready',
    probes: ['health', 'serializable'],
  },
  'cannot-forward': {
    meaning: 'a standby reaches the client port of no voter',
    check: 'ready',
    probes: ['health', 'serializable'],
    problems: ['cannot-forward'],
  },
  'no-data': {
    meaning: 'a new member has not received the data yet, and does not forward',
    gate: 'arrival',
    blocks: 'client calls',
    check: 'serializable_read',
    probes: ['health', 'serializable', 'grpc', 'reader'],
  },
  'not-reader': {
    meaning: 'the member is not a reader',
    probes: ['reader'],
  },
  'state-lost': {
    meaning: "the member's whole state is being replaced, since it is damaged or differs from that of a majority",
    gate: 'execution',
    blocks: 'calls that need the state',
    check: 'data_corruption',
    probes: ['health', 'grpc', 'reader'],
    problems: ['repairing', 'repair-blocked'],
  },
  'state-corrupt': {
    meaning: 'corruption stops the member from applying entries, or it lacks records while a peer is healthy',
    check: 'data_corruption',
    probes: ['health', 'grpc', 'reader'],
    problems: ['repairing', 'repair-blocked'],
  },
  'no-leader': {
    meaning: 'the member knows no leader, which also causes `no-quorum`',
    blocks: 'writes and linearizable reads',
    check: 'linearizable_read',
    probes: ['health', 'grpc'],
  },
  learner: {
    meaning: 'the member is a reader, or a learner that only an operator may promote',
    gate: 'arrival',
    blocks: 'calls for voters',
    check: 'non_learner',
    probes: ['health', 'grpc'],
  },
  'disk-stalled': {
    meaning: 'a write to the disk hangs',
    check: 'disk_writable',
    probes: ['health', 'grpc'],
    problems: ['disk-stalled'],
  },
  'disk-failed': {
    meaning: 'a write to the disk has failed',
    check: 'disk_writable',
    probes: ['health', 'grpc'],
    problems: ['disk-failed'],
  },
  'disk-full': {
    meaning: 'the disk is full',
    blocks: 'writes that need space',
    check: 'disk_writable',
    probes: ['health', 'serializable', 'grpc'],
    excludedAs: 'NOSPACE',
    problems: ['disk-full'],
  },
  NOSPACE: {
    meaning: 'the database is full',
    blocks: 'writes that need space',
    probes: ['health', 'serializable', 'grpc'],
    excludedAs: 'NOSPACE',
    problems: ['NOSPACE'],
    outage: 'The database is full (NOSPACE): writes are refused.',
  },
  CORRUPT: {
    meaning: "the members' data differs",
    blocks: 'data writes',
    check: 'data_corruption',
    probes: ['health', 'serializable', 'grpc'],
    excludedAs: 'CORRUPT',
    problems: ['CORRUPT'],
    outage: "The members' data differs (CORRUPT): writes are refused.",
  },
  migrating: {
    meaning: 'a migration from etcd has not opened the cluster yet',
    gate: 'execution',
    blocks: 'data calls',
    probes: ['grpc', 'reader'],
    problems: ['migration-pending', 'cutover-interrupted'],
    outage: 'Clients are refused until the migration from etcd is complete.',
  },
  'revision-pending': {
    meaning: 'several members were restored, and no leader has raised their revision yet',
    gate: 'execution',
    blocks: 'data calls',
    check: 'serializable_read',
    probes: ['health', 'serializable', 'grpc', 'reader'],
  },
  stale: {
    meaning: 'a learner or reader is beyond `--max-staleness`',
    blocks: 'serializable reads',
    probes: ['reader'],
  },
  'second-leader': {
    meaning: 'the member is the only voter, and its flags name a copy of it that leads more voters',
    gate: 'execution',
    blocks: 'data calls that need the leader',
    check: 'linearizable_read',
    probes: ['health', 'grpc', 'reader'],
    problems: ['second-leader'],
  },
  'no-quorum': {
    meaning: 'no quorum confirms a read in time',
    blocks: 'writes and linearizable reads',
    check: 'linearizable_read',
    probes: ['health', 'grpc', 'reader'],
  },
  'auth-pending': {
    meaning: 'the flags require authentication, which is not enabled yet',
    gate: 'arrival',
    blocks: 'client calls',
    check: 'linearizable_read',
    probes: ['health', 'grpc', 'reader'],
    problems: ['auth-pending'],
    outage: 'Clients are refused until authentication is enabled.',
  },
  'cluster-unconfirmed': {
    meaning: 'a pod or an embedded copy has not confirmed that its cluster is the one to serve',
    check: 'own_cluster',
    probes: [],
    problems: ['other-cluster', 'voters-scaled-away'],
  },
  withheld: {
    meaning: 'an embedded copy cannot rule out that another cluster accepts writes',
    gate: 'execution',
    blocks: 'data writes and lease renewals',
    check: 'own_cluster',
    probes: ['health', 'grpc'],
    problems: ['withheld'],
  },
  rollout: {
    meaning: 'since this machine started, no leader has said that the next one may stop',
    check: 'rollout',
    probes: [],
  },
} as const satisfies Record<string, Condition>;

export type ConditionCode = keyof typeof CONDITIONS;

/** The rows of the table, in its order. */
export function listConditions(): (Condition & { readonly code: ConditionCode })[] {
  return Object.entries(CONDITIONS).map(([code, row]) => ({ ...row, code: code as ConditionCode }));
}

/** The headline of the status, if a problem with this code makes the cluster unavailable. */
export function outageOf(problemCode: string): string | undefined {
  return listConditions().find(({ problems }) => problems?.includes(problemCode))?.outage;
}
