/** What this member knows of a move from etcd: its status, and the error for clients until the cluster is open. */
import { type MigrationStatus, RpcError, StatusCode } from '@understudy/protocol';
import type { ReplicatedState } from '@understudy/state-machine';

/** ctl takes a step every second. */
const MAX_IDLE_MS = 5000;

/** etcd's Go client retries reads and resumes watches after this code, so Kubernetes does not list again. */
export const CLOSED_FOR_MIGRATION = {
  code: StatusCode.UNAVAILABLE,
  text: 'understudy: this cluster is migrating from etcd, and serves no clients before "ctl migrate cutover" has opened it',
  retryable: true,
  outcome: 'not-applied',
} as const;

/** Throws an RpcError until the migration has opened the cluster. */
export function demandOpen({ ladder }: Pick<ReplicatedState, 'ladder'>): void {
  if (ladder.migration.isClosed) throw RpcError.from(CLOSED_FOR_MIGRATION);
}

/** Undefined if there never was a move. */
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
  const { phase, revision, sourceRevision, driver, silentMs } = status;
  const etcd = `etcd ${status.sourceClusterId}`;
  if (phase === 'open') return `migrated from ${etcd} at revision ${revision}`;
  if (phase === 'aborted')
    return `the migration from ${etcd} is aborted at revision ${revision}; "ctl migrate" resumes`;
  const isRun = driver !== '' && silentMs <= MAX_IDLE_MS;
  if (phase === 'copying' || phase === 'following') {
    const position = `${phase} ${etcd}: revision ${revision} of ${sourceRevision}, ${sourceRevision - revision} behind`;
    return isRun ? position : `${position}; no "ctl migrate" has run for ${Math.round(silentMs / 1000)} s`;
  }
  const fenced = `${etcd} is fenced${phase === 'proven' ? `, equal at revision ${revision}` : ''}`;
  if (!isRun) return `${fenced}; run "ctl migrate cutover" again before you stop etcd, or "ctl migrate abort"`;
  return phase === 'proven' ? `${fenced}, and must be stopped` : fenced;
}
