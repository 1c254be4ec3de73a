/**
 * The command by which `ctl migrate` moves an etcd into this cluster, one step at a time. Only the ctl that has claimed
 * the migration last may take steps, and each is taken once, so a ctl that was paused or cut off can do no harm.
 */
import { type MigrationClaim, MigrationService, MigrationStepRequest } from '@understudy/protocol';
import type { MigrationRecord } from '../records/migration-record.js';
import { type AppliedState, type Command, command, tableCommand } from './command.js';
import { addHistory, addLeases, enterPhase, type Progress, prove } from './migration-steps.js';

export type MigrationOutcome =
  { readonly ok: true } | { readonly ok: false; readonly reason: 'migration-refused'; readonly why: string };

/** Of a change, beside its key and its value. */
const CHANGE_BYTES = 64;
const EMPTY_REVISION = 1;
/** Below this cluster version, a step must have the same effect as on a member of version 4. */
const EXTENDED_SINCE = 5;

/** Closes a cluster that was never written to, until a cutover opens it. Any other cluster is left as it is. */
export const awaitMigration = tableCommand('ladder')<object, { ok: true }>({
  kind: 81,
  since: EXTENDED_SINCE,
  codec: { encode: () => new Uint8Array(0), decode: () => ({}) },
  apply: (_request, state) => {
    if (isUnwritten(state)) state.ladder.migration.setAwaited();
    return { ok: true };
  },
});

export const migrate = command({
  kind: 80,
  since: 4,
  codec: MigrationStepRequest,
  permission: MigrationService.methods.step.permission,
  needsSpace: ({ history }) =>
    (history?.changes ?? []).reduce((bytes, { key, value }) => bytes + CHANGE_BYTES + key.length + value.length, 0),
  apply: (request, state): MigrationOutcome => {
    const why = takeStep(isExtended(state) ? request : asOfVersion4(request), state);
    return why === null ? { ok: true } : { ok: false, reason: 'migration-refused', why };
  },
  observe: (result, { listener }, { claim, proof, phase }) => {
    if (result.ok && (claim ?? proof ?? phase) !== undefined) listener.changed('ladder');
  },
});

/** Until the cluster is open, no other command changes keys or leases: those are the ones that alarms refuse too. */
export function refuseDuringMigration({ kind, needsSpace }: Command, { ladder }: AppliedState): 'migrating' | null {
  return ladder.migration.isClosed && needsSpace !== 'exempt' && kind !== migrate.kind ? 'migrating' : null;
}

function isExtended({ ladder }: AppliedState): boolean {
  return ladder.version >= EXTENDED_SINCE;
}

function isUnwritten({ mvcc }: AppliedState): boolean {
  return mvcc.revision === EMPTY_REVISION && mvcc.stats().leases === 0;
}

function asOfVersion4(request: MigrationStepRequest): MigrationStepRequest {
  const proof = request.proof && { ...request.proof, usesPinnedUsers: undefined, reach: undefined };
  return { ...request, proof, pinnedUsers: undefined };
}

/** Returns why the step is refused, or null. */
function takeStep(request: MigrationStepRequest, state: AppliedState): string | null {
  const { migration } = state.ladder;
  const { session, sequence, atMs, claim } = request;
  const { record } = migration;
  if (record?.session === session && sequence <= record.sequence) return null;
  if (record?.phase === 'open') return 'the migration from etcd is over, and this cluster is open';
  const claimed = claim === undefined ? owned(record, session) : claimMigration(claim, record, state);
  if (typeof claimed === 'string') return claimed;
  const isEarlyAbort =
    claimed.phase === 'aborted' && record?.phase === 'copying' && state.mvcc.revision === EMPTY_REVISION;
  if (isEarlyAbort && !isExtended(state)) {
    migration.setRecord(null);
    return null;
  }
  const { fault = null, ...changed } = progressOf(request, claimed, state);
  const sourceRevision = request.sourceRevision || claimed.sourceRevision;
  const next = { ...claimed, ...changed, ...(fault === null && { session, sequence, atMs, sourceRevision }) };
  migration.setRecord(next);
  if (next.phase !== 'proven' && next.phase !== 'open') migration.setProof(null);
  if (next.intent === 'follow' || next.phase === 'open') migration.pinUsers(null);
  else if (next.phase === 'fenced' && request.pinnedUsers !== undefined) migration.pinUsers(request.pinnedUsers);
  return fault;
}

function progressOf(request: MigrationStepRequest, record: MigrationRecord, state: AppliedState): Progress {
  const { history, leases, proof, phase, release } = request;
  if (history !== undefined) return addHistory(history, record, state);
  if (leases !== undefined) return addLeases(leases, record, state);
  if (proof !== undefined) return prove(proof, record, state);
  if (phase !== undefined) return enterPhase(phase, record, state);
  return release === true ? { driver: '' } : {};
}

function owned(record: MigrationRecord | null, session: string): MigrationRecord | string {
  if (record === null) return 'this cluster is not migrating from etcd';
  return record.session === session ? record : 'another ctl has taken over the migration';
}

function claimMigration(
  claim: MigrationClaim,
  record: MigrationRecord | null,
  state: AppliedState,
): MigrationRecord | string {
  const { intent, driver, sourceClusterId, sourceEndpoints } = claim;
  if (record === null) return intent === 'follow' ? begin(claim, state) : 'this cluster is not migrating from etcd';
  if (claim.previousSession !== record.session) return 'another ctl has taken over the migration';
  // Nothing was copied, so any etcd will do.
  if (intent === 'follow' && record.phase === 'aborted' && isExtended(state) && isUnwritten(state)) {
    return begin(claim, state);
  }
  if (sourceClusterId !== record.sourceClusterId) {
    return `this cluster has the data of etcd cluster ${record.sourceClusterId}, and the source is cluster ${sourceClusterId}`;
  }
  const claimed = { ...record, intent, driver, sourceEndpoints };
  const { phase } = record;
  if (intent === 'abort') return { ...claimed, phase: 'aborted' };
  if (intent === 'cutover') return phase === 'copying' || phase === 'aborted' ? `the migration is ${phase}` : claimed;
  if (intent !== 'follow') return 'the intent is unknown';
  if (phase === 'fenced' || phase === 'proven') return 'a cutover has begun';
  return phase === 'aborted' ? { ...claimed, phase: 'copying' } : claimed;
}

function begin(claim: MigrationClaim, state: AppliedState): MigrationRecord | string {
  if (!isUnwritten(state)) {
    const { mvcc } = state;
    const { keys, leases } = mvcc.stats();
    return `this cluster is not empty (revision ${mvcc.revision}, keys: ${keys}, leases: ${leases}); a migration keeps etcd's revisions, so it needs a cluster that was never written to`;
  }
  const { intent, driver, sourceClusterId, sourceEndpoints } = claim;
  const position = { revision: EMPTY_REVISION, nextSub: 0, bumpRevision: 0, sourceRevision: 0 };
  const session = { session: '', sequence: 0, atMs: 0, intent, driver };
  return { phase: 'copying', sourceClusterId, sourceEndpoints, ...position, ...session };
}
