/** The table of all replicated commands. */

import { strict as assert } from 'node:assert';
import type { MemberRecord, PublishOutcome } from '@understudy/cluster/internal/tables';
import { changeAuth, givePassword, grantToken } from './access.js';
import { changeAlarms, clearSpaceAlarms, raiseAlarm, raiseSpaceAlarm } from './alarms.js';
import { nameBackupOwner, recordBackups } from './backups.js';
import {
  forgetStandbys,
  publishMember,
  raiseVersion,
  registerStandbys,
  releaseStandby,
  reserveStandby,
  setDrain,
  setLeave,
  setPolicy,
  setSilences,
} from './cluster.js';
import type { Command } from './command.js';
import { recordDeletions, recordEvents } from './events.js';
import { compact, compactByPolicy, deleteRange, put, txn } from './keys.js';
import { checkpointLeases, expireLease, leaseGrant, leaseRevoke } from './leases.js';
import { setMemoryLimit } from './memory.js';
import { awaitMigration, migrate } from './migration.js';
import { setRestoredRevision } from './restored-revision.js';

export const commands = {
  put,
  deleteRange,
  txn,
  compact,
  compactByPolicy,
  leaseGrant,
  leaseRevoke,
  expireLease,
  checkpointLeases,
  changeAuth,
  givePassword,
  grantToken,
  changeAlarms,
  raiseAlarm,
  raiseSpaceAlarm,
  clearSpaceAlarms,
  // An inferred type would be declared through the server, which exports `MemberRecord` too.
  publishMember: publishMember as Command<MemberRecord, PublishOutcome>,
  setMemoryLimit,
  nameBackupOwner,
  recordBackups,
  raiseVersion,
  setPolicy,
  setDrain,
  setLeave,
  setSilences,
  recordEvents,
  recordDeletions,
  registerStandbys,
  forgetStandbys,
  reserveStandby,
  releaseStandby,
  migrate,
  awaitMigration,
  setRestoredRevision,
} as const;

export type ResultOf<Row> = Row extends Command<never, infer Result> ? Result : never;

/** Indexed by kind. */
const ROWS: (Command | undefined)[] = [];
for (const row of Object.values(commands)) {
  assert.equal(ROWS[row.kind], undefined, `two commands have kind ${row.kind}`);
  ROWS[row.kind] = row as unknown as Command;
}

export function findCommand(kind: number): Command | undefined {
  return ROWS[kind];
}
