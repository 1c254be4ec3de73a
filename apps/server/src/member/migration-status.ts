/** What this member knows of a migration from etcd: its status, and the error for clients until the cluster is open. */
import { type Problem, problemOf } from '@understudy/membership';
import { type MigrationStatus, RpcError, StatusCode } from '@understudy/protocol';
import type { ReplicatedState } from '@understudy/state-machine';
import type { Config } from '../config/config.js';

/** What decides whether a member serves clients. */
export interface Closable {
  readonly state: ReplicatedState;
  readonly config: Pick<Config, 'awaitMigration'>;
}

/** Only a cluster at this revision can begin a migration. */
export const EMPTY_REVISION = 1;
/** ctl takes a step every second. */
const MAX_IDLE_MS = 5000;

/** etcd's Go client retries reads and resumes watches after this code, so Kubernetes does not list again. */
export const CLOSED_FOR_MIGRATION = {
  code: StatusCode.UNAVAILABLE,
  text: 'understudy: this cluster is migrating from etcd, and serves no clients before "ctl migrate cutover" has opened it',
  retryable: true,
  outcome: 'not-applied',
} as const;

/** The flag counts by itself, so a member is closed before it has applied anything, and after its directory is emptied. */
export function isClosed({ state, config }: Closable): boolean {
  const { migration } = state.ladder;
  if (migration.isClosed) return true;
  if (!config.awaitMigration || migration.record !== null) return false;
  return state.mvcc.revision === EMPTY_REVISION && state.mvcc.stats().leases === 0;
}

export function migrationProblems(member: Closable): Problem[] {
  if (!isClosed(member)) return [];
  const status = migrationStatus(member.state);
  if (status !== undefined && isRunning(status)) return [];
  const isFenced = status?.phase === 'fenced' || status?.phase === 'proven';
  return [problemOf(isFenced ? 'cutover-interrupted' : 'migration-pending', null)];
}

function isRunning({ driver, silentMs }: Pick<MigrationStatus, 'driver' | 'silentMs'>): boolean {
  return driver !== '' && silentMs <= MAX_IDLE_MS;
}

/** Throws an RpcError until the migration has opened the cluster. */
export function demandOpen({ ladder }: Pick<ReplicatedState, 'ladder'>): void {
  if (ladder.migration.isClosed) throw RpcError.from(CLOSED_FOR_MIGRATION);
}

/** Undefined if there never was a migration. */
export function migrationStatus({ ladder }: Pick<ReplicatedState, 'ladder'>): MigrationStatus | undefined {
  const { record, proof } = ladder.migration;
  if (record === null) return undefined;
  const { atMs, bumpRevision: _, ...fields } = record;
  const status = {
    ...fields,
    sourceEndpoints: [...record.sourceEndpoints],
    sourceRevision: Math.max(record.sourceRevision, record.revision),
    silentMs: Math.max(0, Date.now() - atMs),
    proof: proof === null ? undefined : { ...proof, users: [], roles: [] },
  };
  return { ...status, summary: summaryOf(status) };
}

function summaryOf(status: Omit<MigrationStatus, 'summary'>): string {
  const { phase, revision, sourceRevision, silentMs } = status;
  const etcd = `etcd ${status.sourceClusterId}`;
  if (phase === 'open') return `migrated from ${etcd} at revision ${revision}`;
  if (phase === 'aborted')
    return `the migration from ${etcd} is aborted at revision ${revision}; "ctl migrate" resumes`;
  const isRun = isRunning(status);
  if (phase === 'copying' || phase === 'following') {
    const position = `${phase} ${etcd}: revision ${revision} of ${sourceRevision}, ${sourceRevision - revision} behind`;
    return isRun ? position : `${position}; no "ctl migrate" has run for ${Math.round(silentMs / 1000)} s`;
  }
  const fenced = `${etcd} is fenced${phase === 'proven' ? `, equal at revision ${revision}` : ''}`;
  if (!isRun) return `${fenced}; run "ctl migrate cutover" again before you stop etcd, or "ctl migrate abort"`;
  return phase === 'proven' ? `${fenced}, and must be stopped` : fenced;
}
