/** The commands of `@understudy/cluster`, each with the cluster version since which the server has it. */
import type {
  ForgetStandbys,
  PublishOutcome,
  RaiseVersion,
  RegisterStandbys,
  ReleaseStandby,
  ReserveStandby,
  SetDrain,
  SetLeave,
  SetPolicy,
  SetSilences,
  StandbyOutcome,
} from '@understudy/cluster/internal/tables';
import {
  type LadderOutcome,
  type MemberRecord,
  type TableCommand,
  tableCommands,
} from '@understudy/cluster/internal/tables';
import { type Command, tableCommand } from './command.js';

function since<Request extends object, Result extends object>(
  version: number,
  { table, ...row }: TableCommand<Request, Result>,
): Command<Request, Result> {
  return tableCommand(table)({ ...row, since: version });
}

export const publishMember: Command<MemberRecord, PublishOutcome> = {
  ...since(1, tableCommands.publishMember),
  observe: (result, { listener }) => {
    if (result.ok) listener.changed('members');
  },
};

export const setPolicy: Command<SetPolicy, LadderOutcome> = {
  ...since(1, tableCommands.setPolicy),
  apply: (request, state, entry) => {
    // Backups follow the keys by a watch, and must see earlier writes before this change.
    state.mvcc.endApply();
    return tableCommands.setPolicy.apply(request, state, entry);
  },
};

export const setDrain: Command<SetDrain, LadderOutcome> = since(1, tableCommands.setDrain);
export const setLeave: Command<SetLeave, LadderOutcome> = since(4, tableCommands.setLeave);
export const setSilences: Command<SetSilences, LadderOutcome> = since(1, tableCommands.setSilences);
export const raiseVersion: Command<RaiseVersion, LadderOutcome> = since(3, tableCommands.raiseVersion);
export const registerStandbys: Command<RegisterStandbys, StandbyOutcome> = since(1, tableCommands.registerStandbys);
export const forgetStandbys: Command<ForgetStandbys, StandbyOutcome> = since(1, tableCommands.forgetStandbys);
export const reserveStandby: Command<ReserveStandby, StandbyOutcome> = since(1, tableCommands.reserveStandby);
export const releaseStandby: Command<ReleaseStandby, StandbyOutcome> = since(1, tableCommands.releaseStandby);
